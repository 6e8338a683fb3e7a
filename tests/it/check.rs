//! Check: each finding that a scenario can show is shown by it, and its advice makes it vanish.
//!
//! Here: the drill of every rule run as it is and with the change made.
//! Never here: what real deployments contain (`field`).
//! Modelled on: mutation testing turned round.

mod cases;

use std::collections::BTreeSet;
use std::sync::Arc;

use expect_test::expect_file;

use hadr::campaign::pool::Pool;
use hadr::check::{Design, FAMILIES, Finding, Origin, check};
use hadr::report::check_text::word;
use hadr::runner::{Record, Session, Watch};
use hadr::scenario::import::Imported;
use hadr::scenario::{Document, Loaded, Said, Scenario, Vocabulary, load};
use hadr::systems::Registry;

use crate::cases::Disk;
use crate::scenario::import_stack::import_files;
use crate::{check_lines, field};
use cases::Case::{self, Field, Lines, Set, Stack};
use cases::{BALANCED, BASE, CASES, INSERTS, KEY, METASTORES, PATIENT};

type Read<'a> = Box<dyn Fn(&[String]) -> Result<(Scenario, Vec<Said>), String> + Sync + 'a>;

/// How a case is read, and where it comes from.
fn reader<'a>(case: &'a Case, words: &'a Vocabulary) -> (Read<'a>, Origin) {
    match case {
        Set(path, sets) => {
            let path = format!("{}/{path}", env!("CARGO_MANIFEST_DIR"));
            let read = move |more: &[String]| {
                let sets = sets.iter().map(ToString::to_string).chain(more.iter().cloned());
                let sets: Vec<String> = sets.collect();
                let loaded = load(&path, &sets, &Disk, words).map_err(|why| why.to_string())?;
                match loaded {
                    Loaded { document: Document::Scenario(scenario), said, .. } => {
                        Ok((*scenario, said))
                    }
                    Loaded { document: Document::Disaster(_), .. } => Err("a disaster".to_string()),
                }
            };
            (Box::new(read), Origin::Scenario)
        }
        Field(name) => of_files(field::import_folder(name, words).expect("an import"), words),
        Stack(files) => of_files(import_files(files).expect("an import").0, words),
        Lines(changes) => of_files(check_lines::import_lines(changes, words), words),
    }
}

fn of_files(imported: Imported, words: &Vocabulary) -> (Read<'_>, Origin) {
    let read =
        move |more: &[String]| Ok((field::read(&imported, more, words)?, imported.said.clone()));
    (Box::new(read), Origin::Upstream)
}

/// Runs the drill of a rule in its design; what is wrong with the proof.
fn proved(id: &str, case: &Case, registry: &Arc<Registry>, words: &Vocabulary) -> Option<String> {
    let (read, origin) = reader(case, words);
    let (scenario, said) = read(&[]).unwrap_or_else(|why| panic!("{id}: {why}"));
    let checked = check(&Design { scenario: &scenario, said: &said, words, origin });
    let is = |finding: &&Finding| finding.rule.id == id;
    let Some(finding) = checked.findings.iter().position(|finding| is(&finding)) else {
        return Some(format!("{id}: not found"));
    };
    let run = |sets: &[String]| -> Result<Record, String> {
        let (scenario, _) = read(sets)?;
        let watch = Watch { story: true, ..Watch::default() };
        Ok(Session::open(Arc::new(scenario), registry.clone(), 7, watch)?.finish())
    };
    match checked.prove(finding, &run) {
        Err(why) => Some(format!("{id}: {why}")),
        Ok(None) => Some(format!("{id}: no proof")),
        Ok(Some(proof)) if proof.holds() => None,
        Ok(Some(proof)) => Some(format!("{id}: {proof:#?}")),
    }
}

/// The proofs of the rules of some families, on all cores.
fn prove(families: &[&str]) {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let family = |id: &str| id.split('/').next().unwrap_or_default().to_string();
    let cases: Vec<_> = CASES.iter().filter(|(id, _)| families.contains(&&*family(id))).collect();
    let pool = Pool::of(None);
    let wrong = pool.run(cases.len(), |at| proved(cases[at].0, &cases[at].1, &registry, &words));
    let wrong: Vec<String> = wrong.expect("no run panics").into_iter().flatten().collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn locks_are_no_danger_where_nobody_takes_them_or_somebody_looks() {
    const THREADS: &str = "config.hive.metastore.housekeeping.threads.on=true";
    const LEASE: &str = "config.hive.metastore.housekeeping.leader.election=lock";
    let words = Vocabulary::of(&Registry::builtin());
    let is_found = |sets: &'static [&'static str]| {
        let (scenario, said) = reader(&Set(METASTORES, sets), &words).0(&[]).expect("a design");
        let design =
            Design { scenario: &scenario, said: &said, words: &words, origin: Origin::Scenario };
        check(&design).findings.iter().any(|one| one.rule.id == "statements/locks-kept-for-ever")
    };
    assert!(!is_found(&[]) && !is_found(&[INSERTS, THREADS]) && !is_found(&[INSERTS, LEASE]));
    assert!(is_found(&[INSERTS, LEASE, "topology.roles.metastore=1"]), "nobody waits for it");
}

#[test]
fn a_server_that_is_still_to_join_has_no_vote() {
    let words = Vocabulary::of(&Registry::builtin());
    let is_even = |sets: &'static [&'static str]| {
        let case = Set("scenarios/cases/zookeeper/server-replaced.toml", sets);
        let (scenario, said) = reader(&case, &words).0(&[]).expect("a design");
        let design =
            Design { scenario: &scenario, said: &said, words: &words, origin: Origin::Scenario };
        check(&design).findings.iter().any(|one| one.rule.id.starts_with("voters/"))
    };
    assert!(!is_even(&[]) && is_even(&["config.zookeeper.hadr.ensemble.joiners=''"]));
}

/// The list of rules as documentation.
fn page() -> String {
    let mut page = String::from(INTRODUCTION);
    for family in FAMILIES {
        page.push_str(&format!("\n### `{}`: {}\n\n", family.name, family.about));
        page.push_str("| Rule | Severity | Finding | Reason |\n|---|---|---|---|\n");
        for rule in family.rules {
            let (severity, title) = (word(rule.severity).replace("lethal", "critical"), rule.title);
            let row = format!("| `{}` | {severity} | {title} | {} |\n", rule.id, rule.because);
            page.push_str(&row);
        }
    }
    page.push_str(PROOFS);
    for rule in FAMILIES.iter().flat_map(|family| family.rules) {
        page.extend(rule.tried().map(|outcome| format!("- `{}`: {outcome}.\n", rule.id)));
    }
    page.push_str(NOT_FOUND);
    page
}

const INTRODUCTION: &str = "\
# Configuration checks

<!-- Generated by tests/it/check.rs. Run its tests with UPDATE_EXPECT=1 to update this page. -->

This page lists the rules of `hadr check` and explains [what a proof shows](#proofs).
`hadr list checks` prints a short list. To get started, see
[Check a cluster](../guides/check-a-cluster.md).

## Severities

- **critical** (`lethal` in JSON): the configuration cannot work, or one ordinary failure loses
  acknowledged data or causes an outage that needs an operator.
- **warning**: a failure has more impact than necessary, or leaves no redundancy for the next one.
- **note**: an upstream default or behaviour that operators often do not expect.

## Rules

Class names in parentheses refer to the upstream source. The failover controller is Hadoop's ZKFC.
";

const PROOFS: &str = "
## Proofs

`--prove` simulates a scenario that triggers the finding, then repeats it with the fix applied.
If that fix is not enough, it also applies the fixes of the other findings. If a scenario cannot
express the fix, the second run omits the last fault instead.

For an ignored setting, the run must be identical to a run with the effective value, and must
change when the setting is applied. The importer decides that Hadoop ignores the setting; the
proof does not test that decision.

### Findings without a proof

No proof is shown when another problem masks the finding:

- The impact also occurs without the last fault.
- The fixes of the other findings are enough to remove the impact.
- The impact appears only after the other findings are fixed. For example, a short health check
  timeout cannot cause a failover if no NameNode ever becomes active.

A finding cannot be simulated in these cases:

- The files lack a component that the scenario needs. For example, `zoo.cfg` alone defines no
  NameNode.
- The design refers to one of its clients by name, or its only other NameNode is an observer.
- The scenario creates tables, and the JDBC URL omits some database servers.
- The key is misspelt or overridden, and is not a timer that affects every failover. Those timers
  are the session timeout, health check interval, edit tailing period and connect timeout.
- The key has an undefined suffix and is not a service RPC address.
- The key belongs to another release, and the models of that release do not read it.

### Proofs that substitute a fault for the setting

These proofs inject the failure that the setting would cause. They show its impact, but not that
the setting causes it.

| Rule | Injected fault |
|---|---|
| `disks/temporary-directory` | Disks are wiped |
| `stock/edits-beside-images` | The disk stalls |
| `names/addresses-move` | Old addresses stay cached for 30 s, or for 5 s with the fix |
| `failover/zookeeper-unreachable` | The failover controllers are killed |
| `names/port-of-nobody` | The failover controllers or JournalNodes are killed |
| `names/port-taken` | The failover controllers or the standby NameNode are killed |
| `keys/not-a-number` | The daemons stay down |

`keys/not-a-number` has a proof only for the 31 duration keys that stopped real daemons at
start-up. A misspelt proxy provider is simulated as a class name without a package.

## Rules tested on the real software

Simulation adds little evidence when a process fails while parsing its configuration, or when the
outcome depends on name resolution or an external program. These rules were therefore
[tested](../findings/tried_lines.py) on Hadoop 3.4.1 and ZooKeeper 3.8.4, or checked by
[searching the releases' classes](../findings/keys_of_releases.py). Findings show the result
under `tested`.

";

/// What the files do not show.
const NOT_FOUND: &str = "
## Limits

- Configuration files do not show operating procedures, such as forced promotions in a runbook or
  restarting all JournalNodes at once. `builtin/cases/jn-rolling-restart.toml` simulates
  JournalNode restarts.
- Only [modelled systems](../systems/README.md) are checked.
- Each rack is assumed to have its own switch. Declare equipment that racks share as a
  `[[topology.domain]]`.
- Placement is inferred from addresses. Virtual machines on one physical host count as independent
  unless a `[[topology.domain]]` groups them.
";

#[test]
fn the_documentation_is_made_of_the_rules() {
    expect_file!["../../docs/reference/checks.md"].assert_eq(&page());
}

#[test]
fn every_rule_that_can_be_shown_has_a_design_that_shows_it() {
    let rules = FAMILIES.iter().flat_map(|family| family.rules);
    let shown: BTreeSet<&str> = rules.map(|rule| rule.id).collect();
    assert_eq!(shown, CASES.iter().map(|case| case.0).collect());
    for family in FAMILIES {
        let own = |id: &str| id.strip_prefix(family.name).is_some_and(|id| id.starts_with('/'));
        assert!(family.rules.iter().all(|rule| own(rule.id)), "{}", family.name);
    }
}

/// What is wrong with the designs that come with the program is known, and is true.
#[test]
fn nothing_false_is_said_of_the_built_in_designs() {
    let words = &Vocabulary::of(&Registry::builtin());
    let mut page = String::new();
    for folder in ["sites", "database", "hms", "membership", ""] {
        let path = format!("scenarios/architectures/{folder}");
        let files = std::fs::read_dir(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap();
        let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.filter(|name| name.ends_with(".toml")).collect();
        names.sort();
        for name in names.iter().filter(|name| *name != "base.toml") {
            let path = format!("{}/{path}/{name}", env!("CARGO_MANIFEST_DIR"));
            let loaded = load(&path, &[], &Disk, words).unwrap_or_else(|why| panic!("{why}"));
            let Document::Scenario(scenario) = loaded.document else { panic!("{path}") };
            let origin = Origin::Scenario;
            let design = Design { scenario: &scenario, said: &loaded.said, words, origin };
            let found = check(&design).findings.into_iter();
            let found: Vec<&str> = found.map(|finding| finding.rule.id).collect();
            page.push_str(&format!("{folder}/{name}: {}\n", found.join(", ")));
        }
    }
    expect_file!["golden/weak-points.txt"].assert_eq(&page);
}

#[test]
fn controllers_need_a_list_of_servers_which_may_be_their_nameservices_own() {
    let registry = Arc::new(Registry::builtin());
    let (id, words) = ("failover/zookeeper-unreachable", Vocabulary::of(&registry));
    assert_eq!(proved(id, &Lines(&["!ha.zookeeper.quorum"]), &registry, &words), None);
    let own = Lines(&["!ha.zookeeper.quorum", "ha.zookeeper.quorum.ns1 = z1:2181,z2:2181,z3:2181"]);
    assert_eq!(proved(id, &own, &registry, &words), Some(format!("{id}: not found")));
}

#[test]
fn a_list_of_one_server_is_imported_and_ends_the_failover_with_it() {
    const ONE: &str = "ha.zookeeper.quorum = h1:2181";
    const CASE: Case = Lines(&[ONE, "zoo.server.1 = h1:2888:3888"]);
    let registry = Arc::new(Registry::builtin());
    let words = &Vocabulary::of(&registry);
    for id in ["failover/zookeeper-left-out", "places/one-host"] {
        assert_eq!(proved(id, &CASE, &registry, words), None);
    }
    // Of two nameservices only the one whose list it is.
    let case = Lines(&["NS2", "ha.zookeeper.quorum.ns2 = z2:2181,z2:2181"]);
    let (read, origin) = reader(&case, words);
    let (scenario, said) = &read(&[]).expect("a design");
    let goals = check(&Design { scenario, said, words, origin }).goals;
    let alone = goals.iter().flat_map(|goal| {
        let cuts = goal.cuts.iter().filter(|cut| cut.any == 1);
        cuts.map(|cut| (goal.name, goal.of.as_deref(), cut.of.join(",")))
    });
    assert_eq!(Vec::from_iter(alone), [("failover", Some("ns2"), "z2".to_string())]);
}

/// That the goal does end with it shows the drill of `places/one-domain`.
#[test]
fn a_cut_set_names_the_switch_that_holds_it() {
    const SWITCHES: &str = r#"topology.domain=[{name="wide",holds=["rack:a","host:jn2"]},
                                               {name="narrow",holds=["rack:c"]}]"#;
    let words = &Vocabulary::of(&Registry::builtin());
    let (read, origin) = reader(&Set(BASE, &[SWITCHES]), words);
    let (scenario, said) = &read(&[]).expect("a design");
    let writing = check(&Design { scenario, said, words, origin }).goals.remove(0);
    let cuts = writing.cuts.iter().map(|cut| (cut.of.join(","), cut.domains.join(",")));
    let expected = [("jn1,jn2,jn3", "wide"), ("nn1,nn2", "")];
    assert_eq!(Vec::from_iter(cuts), expected.map(|(of, by)| (of.to_string(), by.to_string())));
}

#[test]
fn a_misspelt_provider_is_no_class() {
    const TYPO: &str = "dfs.client.failover.proxy.provider.ns1 = \
                        org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvder";
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    assert_eq!(proved("clients/no-proxy-provider", &Lines(&[TYPO]), &registry, &words), None);
}

#[test]
fn a_method_that_always_fails_is_no_fallback() {
    let registry = Arc::new(Registry::builtin());
    let case = Set(BASE, &[r#"config.hdfs.dfs.ha.fencing.methods="sshfence\nshell(false)""#, KEY]);
    assert_eq!(proved("fencing/ssh-alone", &case, &registry, &Vocabulary::of(&registry)), None);
}

#[test]
fn what_only_the_controllers_are_told_is_found_and_mended_there() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let case = Set(BASE, &["override.zkfc.dfs.ha.fencing.methods=sshfence", KEY]);
    assert_eq!(proved("fencing/ssh-alone", &case, &registry, &words), None);
    let case = Set(BASE, &["override.nn1.dfs.ha.fencing.methods=sshfence", KEY]);
    let unheard = proved("fencing/ssh-alone", &case, &registry, &words);
    assert_eq!(unheard.as_deref(), Some("fencing/ssh-alone: not found"));
}

/// Without a fencing method nobody is ever served: a wiped disk adds nothing to that.
#[test]
fn what_would_happen_anyway_is_no_proof() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let (id, masked) = (
        "disks/temporary-directory",
        Lines(&["!dfs.journalnode.edits.dir", "!dfs.ha.fencing.methods"]),
    );
    assert_eq!(proved(id, &masked, &registry, &words), Some(format!("{id}: no proof")));
}

#[test]
fn fencing_is_shown() {
    prove(&["fencing"]);
}

#[test]
fn failover_and_clients_are_shown() {
    prove(&["failover", "clients"]);
}

#[test]
fn voters_and_places_are_shown() {
    prove(&["voters", "places"]);
}

#[test]
fn time_outs_are_shown() {
    prove(&["timeouts"]);
}

#[test]
fn what_statements_need_is_shown() {
    prove(&["statements"]);
}

#[test]
fn disks_and_stock_values_are_shown() {
    prove(&["disks", "stock"]);
}

#[test]
fn names_and_data_are_shown() {
    prove(&["names", "data"]);
}

#[test]
fn lines_that_nobody_hears_are_shown() {
    prove(&["keys"]);
}

#[test]
fn what_another_line_mends_is_not_found_and_what_it_hides_is_not_proved() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let nobody_active =
        Lines(&["!dfs.ha.fencing.methods", "ha.health-monitor.rpc-timeout.ms = 8000"]);
    for (id, case, outcome) in [
        ("statements/patient-clients", Set(BALANCED, &[PATIENT]), "not found"),
        ("voters/oracle", Lines(&["zoo.oraclePath = /mastership"]), "not found"),
        ("timeouts/health-check-short", nobody_active, "no proof"),
    ] {
        assert_eq!(proved(id, &case, &registry, &words), Some(format!("{id}: {outcome}")));
    }
}

/// Real files have several mistakes. One may mend or mask another, but never refute its proof.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn no_proof_fails_beside_the_lines_of_another_rule() {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let lines = || {
        CASES.iter().filter_map(
            |(id, case)| if let Lines(lines) = case { Some((*id, *lines)) } else { None },
        )
    };
    let pairs = lines().flat_map(|(id, own)| {
        lines().map(move |(_, other)| {
            let other = other.iter().filter(|line| !own.contains(line));
            (id, &*Vec::from_iter(other.chain(own).copied()).leak())
        })
    });
    let pairs = Vec::from_iter(pairs);
    let pool = Pool::of(None);
    let wrong = pool.run(pairs.len(), |at| {
        let (id, lines) = pairs[at];
        let why = proved(id, &Lines(lines), &registry, &words)?;
        (!why.ends_with("not found") && !why.ends_with("no proof"))
            .then(|| format!("{lines:?} {why}"))
    });
    let wrong: Vec<String> = wrong.expect("no run panics").into_iter().flatten().collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}
