//! Check: each finding that a scenario can show is shown by it, and its advice makes it vanish.
//!
//! Here: a design for every rule, its drill run as it is and with the change made.
//! Never here: what real deployments contain (`field`).
//! Modelled on: mutation testing turned round.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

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

/// Where a rule applies.
enum Case {
    /// A scenario with this set over it.
    Set(&'static str, &'static [&'static str]),
    /// A folder of tests/field.
    Field(&'static str),
    /// The files of a sound cluster with these lines over them.
    Lines(&'static [&'static str]),
    /// Files of Metastores and their database: names and texts.
    Stack(&'static [(&'static str, &'static str)]),
}

use Case::{Field, Lines, Set, Stack};

const BASE: &str = "scenarios/cases/base.toml";
const DATA: &str = "scenarios/cases/data/base.toml";
const STACK: &str = "scenarios/cases/impala/base.toml";
const METASTORES: &str = "scenarios/cases/metastore/base.toml";
const NFS: &str = "scenarios/architectures/nfs-no-fencing.toml";
const FOUR_DATABASES: &str = "<configuration>\
    <property><name>hive.metastore.uris</name><value>thrift://m:9083</value></property>\
    <property><name>javax.jdo.option.ConnectionURL</name>\
    <value>jdbc:mysql://a:3306,b:3306,c:3306,d:3306/hive</value></property></configuration>";
const FOUR_MEMBERS: &str = "[mysqld]\ngroup_replication_group_name = a\n\
                            group_replication_group_seeds = a:1,b:1,c:1,d:1\n";
const TRANSACTIONS: &str = "<configuration>\
    <property><name>hive.metastore.uris</name><value>thrift://m:9083</value></property>\
    <property><name>hive.txn.manager</name>\
    <value>org.apache.hadoop.hive.ql.lockmgr.DbTxnManager</value></property></configuration>";
const INSERTS: &str = "workload=[{service=\"hive-insert\",clients=2,pace=\"30s\"}]";
const KEY: &str = "config.hdfs.dfs.ha.fencing.ssh.private-key-files=/k";

/// One design for each rule that a scenario can show.
const CASES: &[(&str, Case)] = &[
    ("fencing/missing", Set(BASE, &["config.hdfs.dfs.ha.fencing.methods=\"\""])),
    (
        "fencing/unreadable",
        Set(BASE, &["config.hdfs.dfs.ha.fencing.methods=\"sshfence shell(/bin/true)\""]),
    ),
    ("fencing/always-fails", Set(BASE, &["config.hdfs.dfs.ha.fencing.methods=shell(/bin/false)"])),
    ("fencing/ssh-alone", Set(BASE, &["config.hdfs.dfs.ha.fencing.methods=sshfence", KEY])),
    ("fencing/ssh-without-key", Set(BASE, &["config.hdfs.dfs.ha.fencing.methods=sshfence"])),
    ("fencing/shared-directory-unfenced", Set(NFS, &[])),
    ("fencing/nobody-fenced", Set(BASE, &[])),
    // Of two nameservices, one is fenced otherwise; each has an active NameNode.
    ("fencing/ssh-alone", Lines(&["NS2", "dfs.ha.fencing.methods.ns2 = sshfence"])),
    ("fencing/nobody-fenced", Lines(&["NS2", "dfs.ha.fencing.methods.ns1 = shell(/bin/true)"])),
    (
        "failover/manual",
        Set(
            BASE,
            &["topology.roles.zkfc=0", "config.hdfs.dfs.ha.automatic-failover.enabled=false"],
        ),
    ),
    ("failover/one-namenode", Set("scenarios/architectures/secondary-namenode.toml", &[])),
    ("failover/zookeeper-unreachable", Field("01-two-of-everything")),
    (
        "failover/waits-for-safe-mode",
        Set(BASE, &["config.hdfs.dfs.ha.nn.not-become-active-in-safemode=true"]),
    ),
    ("voters/journals-without-spare", Set(BASE, &["topology.roles.journalnode=2"])),
    ("voters/journals-even", Set(BASE, &["topology.roles.journalnode=4"])),
    ("voters/zookeeper-without-spare", Set(BASE, &["topology.roles.zookeeper=1"])),
    ("voters/zookeeper-even", Set(BASE, &["topology.roles.zookeeper=4"])),
    ("places/one-host", Field("26-one-zookeeper-beside-a-namenode")),
    (
        "places/one-rack",
        Set(BASE, &["topology.roles.journalnode.on=[\"rack:a\",\"rack:a\",\"rack:b\"]"]),
    ),
    (
        "places/one-site",
        Set(BASE, &["topology.site=[{name=\"x\",racks=[\"a\"]},{name=\"y\",racks=[\"b\",\"c\"]}]"]),
    ),
    (
        "places/one-domain",
        Set(BASE, &["topology.domain=[{name=\"feed\",holds=[\"rack:a\",\"host:jn2\"]}]"]),
    ),
    ("places/zookeeper-together", Set(BASE, &["topology.roles.zookeeper.on=[\"rack:c\"]"])),
    (
        "timeouts/session-out-of-range",
        Set(BASE, &["config.hdfs.ha.zookeeper.session-timeout.ms=1000"]),
    ),
    ("timeouts/session-short", Set(BASE, &["config.hdfs.ha.zookeeper.session-timeout.ms=4900"])),
    (
        "timeouts/session-short",
        Lines(&["zoo.tickTime = 200", "ha.zookeeper.session-timeout.ms = 4000"]),
    ),
    (
        "timeouts/health-check-short",
        Set(BASE, &["config.hdfs.ha.health-monitor.rpc-timeout.ms=5000"]),
    ),
    ("timeouts/health-check-endless", Lines(&["ha.health-monitor.rpc-timeout.ms = 0"])),
    (
        "timeouts/journal-write-short",
        Set(BASE, &["config.hdfs.dfs.qjournal.write-txns.timeout.ms=3000"]),
    ),
    ("timeouts/rpc-before-journal", Set(BASE, &["config.core.ipc.client.rpc-timeout.ms=10000"])),
    ("timeouts/rpc-before-journal", Set(BASE, &["config.core.ipc.client.rpc-timeout.ms=60000"])),
    ("timeouts/retry-slow", Field("13-patient-connections")),
    ("clients/impatient", Set(BASE, &["config.hdfs.dfs.client.failover.max.attempts=3"])),
    ("disks/zookeeper-without-sync", Set(BASE, &["config.zookeeper.forceSync=no"])),
    ("disks/temporary-directory", Field("28-masters-hold-the-voters")),
    (
        "disks/few-edits-kept",
        Set(
            BASE,
            &[
                "topology.roles.namenode=3",
                "topology.roles.zkfc=3",
                "config.hdfs.dfs.namenode.num.extra.edits.retained=0",
            ],
        ),
    ),
    ("stock/standby-behind", Set(BASE, &[])),
    ("stock/edits-beside-images", Field("47-over-a-cluster")),
    ("stock/clients-wait", Set(BASE, &[])),
    ("data/racks-unknown", Set(DATA, &["config.core.net.topology.script.file.name=\"\""])),
    ("data/blocks-in-memory", Set(DATA, &[])),
    ("data/silent-datanode", Set(DATA, &[])),
    ("statements/one-metastore", Set(STACK, &["topology.roles.metastore=1"])),
    ("statements/one-database", Set(STACK, &[])),
    ("statements/patient-clients", Set(STACK, &[])),
    (
        "statements/patient-clients",
        Set(STACK, &["config.hive.metastore.client.socket.timeout=180s"]),
    ),
    ("statements/one-catalogd", Set(STACK, &[])),
    (
        "statements/commits-soon-alone",
        Set(
            METASTORES,
            &[
                "config.mysql.rpl_semi_sync_master_enabled=ON",
                "config.mysql.rpl_semi_sync_master_timeout=1000",
            ],
        ),
    ),
    (
        "statements/relay-log-thrown-away",
        Set(
            METASTORES,
            &["config.mysql.rpl_semi_sync_master_enabled=ON", "topology.roles.database-manager=1"],
        ),
    ),
    (
        "statements/namenode-sought-anew",
        Set(BASE, &["topology.roles.metastore=2", "topology.roles.database=1"]),
    ),
    ("statements/locks-kept-for-ever", Set(METASTORES, &[INSERTS])),
    ("statements/locks-kept-for-ever", Stack(&[("hive-site.xml", TRANSACTIONS)])),
    ("statements/old-primary-writes", Set(METASTORES, &[])),
    (
        "statements/name-kept-for-ever",
        Set(
            METASTORES,
            &["topology.roles.metastore-name=1", "config.hive.networkaddress.cache.ttl=-1"],
        ),
    ),
    ("statements/database-waited-for-ever", Set(METASTORES, &[])),
    ("statements/no-redispatch", Set(METASTORES, &["topology.roles.metastore-proxy=1"])),
    ("statements/commits-do-not-wait", Set(METASTORES, &[])),
    (
        "statements/commits-do-not-wait",
        Set("scenarios/architectures/database/mysql-async.toml", &[]),
    ),
    ("stock/standby-behind", Set("scenarios/architectures/sites/warm-standby.toml", &[])),
    ("statements/replicas-are-no-backup", Set(METASTORES, &[])),
    ("statements/one-statestored", Set(STACK, &[])),
    (
        "statements/even-group",
        Stack(&[("hive-site.xml", FOUR_DATABASES), ("my.cnf", FOUR_MEMBERS)]),
    ),
    (
        "statements/unchecked-servers",
        Set(METASTORES, &["topology.roles.metastore-proxy=1", "config.haproxy.check=no"]),
    ),
    ("disks/shared-directory", Field("52-a-directory-for-two")),
    ("disks/one-replica", Field("38-two-sites-by-rsync")),
    ("fencing/script-unknown", Field("13-patient-connections")),
    ("fencing/script-unknown", Lines(&["dfs.ha.fencing.methods = shell(x)\nshell(/bin/true)"])),
    ("names/addresses-move", Field("19-pods")),
    (
        "timeouts/session-of-hadoop-2",
        Lines(&["zoo.tickTime = 6000", "zoo.minSessionTimeout = 10000"]),
    ),
    ("timeouts/session-unlimited", Lines(&["zoo.maxSessionTimeout = 3600000"])),
    (
        "timeouts/image-slow",
        Lines(&["dfs.image.transfer-bootstrap-standby.bandwidthPerSec = 1048576"]),
    ),
    ("timeouts/image-slow", Lines(&["dfs.image.transfer.bandwidthPerSec = 1048576"])),
    ("statements/rare-checks", Set(METASTORES, &["topology.roles.metastore-lvs=1"])),
    (
        "statements/rare-checks",
        Set(
            METASTORES,
            &[
                "topology.roles.metastore-lvs=2",
                "topology.roles.metastore-address=1",
                "config.keepalived.delay_loop=21",
            ],
        ),
    ),
    // Whichever of them is active at first.
    ("clients/one-namenode", Lines(&["fs.defaultFS = hdfs://h1:8020"])),
    ("clients/one-namenode", Lines(&["fs.defaultFS = hdfs://h2:8020"])),
    ("voters/servers-ignored", Field("05-five-lone-zookeepers")),
    ("voters/servers-ignored", Lines(&["!zoo.server.1", "!zoo.server.2", "!zoo.server.3"])),
    ("voters/one-outweighs-all", Field("42-ten-votes-for-one")),
    // The last server of zoo.cfg is placed first, beside a NameNode.
    (
        "voters/one-outweighs-all",
        Lines(&["zoo.server.3 = h1:2888:3888", "zoo.group.1 = 1:2:3", "zoo.weight.3 = 2"]),
    ),
    ("disks/zookeeper-trusts-empty", Lines(&["zoo.snapshot.trust.empty = true"])),
    ("keys/misspelt", Lines(&["ha.zookeeper.session.timeout.ms = 20000"])),
    ("keys/misspelt", Lines(&["ha.health-monitor.check-intervall.ms = 2000"])),
    ("keys/misspelt", Lines(&["ipc.client.connect.time-out = 5000"])),
    ("keys/misspelt", Lines(&["dfs.ha.tail-edit.period = 10"])),
    // To Hadoop a blank behind a name is nothing: the key stands twice.
    (
        "keys/overruled",
        Lines(&["ipc.client.connect.timeout = 5000", "ipc.client.connect.timeout  = 30000"]),
    ),
    ("statements/dropped-without-a-word", Set(METASTORES, &["topology.roles.metastore-lvs=1"])),
];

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
    let pool = Pool { jobs: None, progress: &|_| {}, stop: &AtomicBool::new(false) };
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

/// The list of rules as documentation.
fn page() -> String {
    let mut page = String::from(
        "# What `hadr check` looks for

Made from the rules themselves; `hadr list checks` prints them in short.

* *Lethal*: it cannot work as written, or one ordinary failure ends the service until a person acts,
  or loses what was acknowledged.
* *Warning*: a failure costs more than it must, or the next one finds no spare.
* *Note*: as upstream ships it, and not what most people think.

`--prove` runs the scenario behind a finding, and once more with the advice carried out, or, where
no scenario can express that, without its last fault. A finding goes without proof where another one
masks it: the consequence comes without that fault too, or the other one's advice alone ends it. It
goes without its scenario where the files lack what that needs: a NameNode, say, beside a zoo.cfg;
and in a design that speaks of one of its clients by name. A misspelt or overruled line has one only
if it sets a timer that every failover feels (the session, the pace of health checks or of tailing,
the time-out of a connect): the run must be that of the value that counts, and another one once the
line is heard. That Hadoop passes the line over, the run takes from the import.

Three proofs show what a fault does that stands for the line, and do not depend on the line itself:
`disks/temporary-directory` (a disk is wiped), `stock/edits-beside-images` (it stalls), and
`names/addresses-move` (old addresses are kept for 30 s, and then for 5).

Rules without a tick have no scenario: a process fails while it reads its files, or the cost depends
on who answers to a name, or on a program that writes a file. They were
[tried](findings/unshown_rules.py) on the daemons of Hadoop 3.4.1 and ZooKeeper 3.8.4 themselves
(or [their classes](findings/keys_of_releases.py) were searched), and each finding says so:

",
    );
    for rule in FAMILIES.iter().flat_map(|family| family.rules) {
        page.extend(rule.tried().map(|outcome| format!("* `{}`: {outcome}.\n", rule.id)));
    }
    for family in FAMILIES {
        page.push_str(&format!("\n## {}: {}\n\n", family.name, family.about));
        page.push_str("| rule | | finds | because | shown |\n|---|---|---|---|---|\n");
        for rule in family.rules {
            let shown = if rule.shown { "✓" } else { "" };
            let (severity, title) = (word(rule.severity), rule.title);
            let row =
                format!("| `{}` | {severity} | {title} | {} | {shown} |\n", rule.id, rule.because);
            page.push_str(&row);
        }
    }
    page.push_str(NOT_FOUND);
    page
}

/// What the files do not show.
const NOT_FOUND: &str = "
## What it cannot see

Of the catalogue of misconfigurations C01 to C20 these are in none of the files: restarts of all
JournalNodes at once (C15; see `scenarios/cases/jn-rolling-restart.toml`) and forced promotions in a
runbook (C16). C12, C17 and C18 are about systems that are not modelled. A rack stands for its
switch; what several share is a `[[topology.domain]]`. What runs where is known from addresses; that
two hosts are virtual machines of one is not, until such a domain says so.
";

#[test]
fn the_documentation_is_made_of_the_rules() {
    expect_file!["../../docs/CHECKS.md"].assert_eq(&page());
}

#[test]
fn every_rule_that_can_be_shown_has_a_design_that_shows_it() {
    let rules = FAMILIES.iter().flat_map(|family| family.rules);
    let shown: BTreeSet<&str> = rules.filter(|rule| rule.shown).map(|rule| rule.id).collect();
    assert_eq!(shown, CASES.iter().map(|case| case.0).collect());
    for family in FAMILIES {
        let own = |id: &str| id.strip_prefix(family.name).is_some_and(|id| id.starts_with('/'));
        assert!(family.rules.iter().all(|rule| own(rule.id)), "{}", family.name);
        assert!(family.rules.iter().all(|rule| rule.shown != rule.tried().is_some()));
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
