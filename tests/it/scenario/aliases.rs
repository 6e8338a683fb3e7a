//! Old and new names are interchangeable in input, and output uses the new ones.

use hadr_integrations::hadoop;
use hadr_migrate::aliases::ALIASES;
use hadr_scenario::assumptions::price_list::{PRICES, PriceList};
use hadr_scenario::definition::format::KINDS;
use hadr_scenario::definition::schema::schema;
use hadr_scenario::reader::bounds::MEASURES;
use hadr_scenario::syntax::overlay::overlay;
use hadr_scenario::{Diagnostic, Document, Override, Scenario, Vocabulary, load, serialize};
use serde_json::{Value, json};

use super::Files;

/// A scenario in which each renamed name is written as `<old|new>`.
const TEMPLATE: &str = r#"
name = "aliases"
<plants|inject_bugs> = []
run.<noticeable|outage_threshold> = "2s"
topology.roles = { journalnode = 3, namenode = 2 }
config.hdfs.profile = "hadoop-3.4-<mended|patched>"
config.hdfs.hadr.datanode.<stands-for|nodes-per-process> = 2
override.nn1."hadr.namenode.<http-elsewhere|wrong-http-address>" = true
expect.<moments|events>."zkfc/fenced" = "< 9s"
expect.measures.<half_there|partial_writes> = 0
expect.measures."hdfs-meta-write.<dual_belief|dual_active>_p99" = "< 1s"

[[fault]]
kind = "<cut|network-partition>"
target = "nn1"
on = { <mark|tracepoint> = "engine/disk-write" }
until = { <note|event> = "zkfc/fenced" }
<give_up|target_timeout> = "5s"

[[fault]]
kind = "<typo|misconfigure>"
target = "nn1"
key = "hadr.namenode.<http-elsewhere|wrong-http-address>"
value = true
at = "1s"
for = "1s"

[[fault]]
kind = "admin"
command = "<sites-return|site-failback>"
at = "2s"
"#;

/// The template with old names and with new names.
fn spellings(template: &str) -> [String; 2] {
    [0, 1].map(|side| {
        let mut text = template.to_string();
        while let Some(bar) = text.find('|') {
            let (start, end) =
                (text[..bar].rfind('<').unwrap(), bar + text[bar..].find('>').unwrap());
            let name = [&text[start + 1..bar], &text[bar + 1..end]][side].to_string();
            text.replace_range(start..=end, &name);
        }
        text
    })
}

fn vocabulary() -> Vocabulary {
    Vocabulary::of(&hadr_integrations::registry())
}

/// Reads `text`, which may include `old.toml` and `new.toml`.
fn read(text: &str, sets: &[&str]) -> Result<Scenario, Diagnostic> {
    let [old, new] = spellings(TEMPLATE);
    let files = Files::of(&[("a.toml", text), ("old.toml", &old), ("new.toml", &new)]);
    let sets = Vec::from_iter(sets.iter().map(ToString::to_string));
    match load("a.toml", &sets, &files, &vocabulary())?.document {
        Document::Scenario(scenario) => Ok(*scenario),
        Document::Disaster(_) => panic!("expected a scenario"),
    }
}

#[test]
fn both_spellings_give_the_same_scenario() {
    let [old, new] = spellings(TEMPLATE);
    let json = serde_json::to_string(&new.parse::<toml::Table>().unwrap()).unwrap();
    let expected = read(&old, &[]).unwrap();
    for text in [&*new, &json, "include = ['old.toml', 'new.toml']"] {
        assert_eq!(read(text, &[]).unwrap(), expected);
    }
}

#[test]
fn either_spelling_overrides_the_other() {
    let files = spellings(TEMPLATE);
    for set in [
        "run.<noticeable|outage_threshold>=7s",
        "run={ <noticeable|outage_threshold> = '7s' }",
        "fault.0.kind=<silence|isolate>",
        "fault.0.<give_up|target_timeout>=7s",
        "fault=[{ kind = '<disk-lie|disk-fake-sync>', target = 'nn1', at = '1s', for = '1s' }]",
        "config.hdfs.hadr.datanode.<stands-for|nodes-per-process>=7",
        "override.nn2.profile=hadoop-3.4-<mended|patched>",
        "expect.measures.<half_there|partial_writes>=7",
    ] {
        let [old, new] = spellings(set);
        let expected = read(&files[0], &[&old]).unwrap();
        assert_ne!(read(&files[0], &[]).unwrap(), expected, "{set}");
        assert_eq!(read(&files[0], &[&new]).unwrap(), expected, "{set}");
        assert_eq!(read(&files[1], &[&old]).unwrap(), expected, "{set}");
    }
    for text in spellings("include = '<new|old>.toml'\nrun.<noticeable|outage_threshold> = '7s'") {
        assert_eq!(read(&text, &[]).unwrap().run.outage_threshold.as_nanos(), 7_000_000_000);
        let restored = read(&text, &["run=@new.toml", "expect.events=@old.toml"]);
        assert_eq!(restored, read(&files[0], &[]));
    }
}

#[test]
fn objectives_accept_both_spellings() {
    let [old, new] =
        spellings("include = 'old.toml'\nobjectives = ['<dual_belief|dual_active>_max = 0']")
            .map(|text| read(&text, &[]).unwrap());
    assert_eq!((old.hash, old.objectives[0].measure), (new.hash, new.objectives[0].measure));
}

#[test]
fn names_chosen_by_the_user_are_not_converted() {
    let scenario = read("include = 'new.toml'", &["fault.0.name=isolate"]).unwrap();
    assert_eq!(scenario.faults[0].name, "isolate");
}

#[test]
fn rejects_both_spellings_in_one_table() {
    let error = read("[run]\noutage_threshold = '1s'\nnoticeable = '2s'", &[]).unwrap_err();
    assert_eq!(error.claim, "both \"outage_threshold\" and its old name \"noticeable\" are set");
    assert_eq!(error.line, 3);
    let error = PriceList::read(&format!("{PRICES}mwh = 1\n")).unwrap_err();
    assert_eq!(error.claim, "both \"price_per_mwh\" and its old name \"mwh\" are set");
}

#[test]
fn errors_use_standard_names() {
    for (set, name) in [
        ("run.outage_treshold=1s", "\"outage_threshold\"?"),
        ("fault.0.kind=isolat", "\"isolate\"?"),
        ("fault.0.times=2", "`network-partition`"),
        ("fault.2.command=site-fallback", "\"site-failback\"?"),
        ("config.hdfs.profile=hadoop-3.4-patch", "\"hadoop-3.4-patched\"?"),
        ("config.hdfs.hadr.datanode.nodes-per-proces=1", "nodes-per-process\"?"),
        ("config.hdfs.hadr.datanode.stands-for=x", "nodes-per-process:"),
        ("objectives=['partial_write = 0']", "\"partial_writes\"?"),
    ] {
        let error = read("include = 'old.toml'", &[set]).unwrap_err().to_string();
        assert!(error.contains(name), "{error}");
    }
    let error = PriceList::read(&format!("{PRICES}x = 1\n")).unwrap_err().claim;
    assert!(error.ends_with("of `price_per_mwh`, `overhead_percent`, `g_co2_per_kwh`"), "{error}");
}

#[test]
fn written_files_use_new_names_and_hashed_lists_keep_old_ones() {
    let [old, _] = spellings(TEMPLATE);
    let faults = read(&old, &[]).unwrap().faults;
    let (_, list) = serialize::as_override(&faults, &vocabulary()).hashed();
    let tables = serialize::tables(&faults, &vocabulary());
    for line in
        TEMPLATE.lines().skip_while(|line| *line != "[[fault]]").filter(|line| line.contains('|'))
    {
        let [old, new] = spellings(line);
        assert!(list.contains(&old) && tables.contains(&new), "{line}");
    }
    let sets = [Override::written("run.noticeable=7s")];
    let head =
        overlay(("old.toml", "old.toml"), &sets, &Files::of(&[("old.toml", &old)]), &vocabulary())
            .unwrap();
    assert_eq!(head, "include = \"old.toml\"\nrun.outage_threshold = \"7s\"\n");
    assert_eq!(read(&(head + &tables), &[]).unwrap().faults, faults);
}

#[test]
fn import_accepts_both_spellings_and_writes_the_new_one() {
    let profiles = spellings("hadoop-3.4-<mended|patched>");
    let keys = spellings("hadr.datanode.<stands-for|nodes-per-process>");
    for (profile, key) in profiles.iter().zip(&keys) {
        let xml = format!(
            "<configuration><property name='fs.defaultFS' value='hdfs://a:8020'/>\
             <property name='{key}' value='2'/></configuration>"
        );
        let (hdfs_site, profile) = (vec!["a.xml".to_string()], Some(profile.clone()));
        let files = hadoop::Files { hdfs_site, profile, ..hadoop::Files::default() };
        let toml =
            hadoop::import(&files, &Files::of(&[("a.xml", &xml)]), &vocabulary()).unwrap().toml;
        assert!(toml.contains(&profiles[1]) && toml.contains(&format!("\"{}\" = 2", keys[1])));
    }
}

#[test]
fn schema_has_only_standard_names() {
    let root: Value = serde_json::from_str(&schema(&vocabulary())).unwrap();
    for path in [
        "/<plants|inject_bugs>",
        "/config/properties/hdfs/properties/hadr.datanode.<stands-for|nodes-per-process>",
    ] {
        let is_listed = spellings(path).map(|path| root["properties"].pointer(&path).is_some());
        assert_eq!(is_listed, [false, true], "{path}");
    }
    let kind = &root["properties"]["fault"]["items"]["properties"]["kind"];
    let valid = kind["enum"].as_array().unwrap();
    assert!(!valid.contains(&json!("silence")) && valid.contains(&json!("isolate")));
}

#[test]
fn standard_names_are_registered_and_old_names_hide_nothing() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let keys = vocabulary.sections.iter().flat_map(|section| section.keys);
    let profiles = vocabulary.sections.iter().flat_map(|section| section.profiles);
    for (topic, names) in [
        ("faults", KINDS.to_vec()),
        ("measures", MEASURES.iter().map(|measure| measure.0).collect()),
        ("commands", vocabulary.commands.iter().map(|command| command.name).collect()),
        ("keys", keys.map(|key| key.name()).collect()),
        ("profiles", profiles.map(|profile| profile.0).collect()),
    ] {
        for alias in ALIASES.iter().filter(|alias| alias.topic == topic) {
            assert!(names.contains(&alias.new) && !names.contains(&alias.old), "{alias:?}");
        }
    }
}
