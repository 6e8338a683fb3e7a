//! Own: what an architect lays over a design is heard, or is said not to be.
//!
//! Here: suffixes of another cluster, overruled sections, lines between cities.
//! Never here: how files are read one over the other (`scenario::source`).
//! Modelled on: docs/reference/scenarios.md, "Including and setting".

use hadr::scenario::{Document, Scenario, Vocabulary, load};
use hadr::systems::Registry;

use super::Files;

const FENCING: &str = "dfs.ha.fencing.methods";

/// Two sites in cities, under one `--set`; and the keys that are not read.
fn laid(set: &str, mine: &str) -> Result<(Scenario, Vec<String>), String> {
    let design = format!(
        "topology.site = [{{ name = 'a', region = 'frankfurt' }}, \
                          {{ name = 'b', region = 'singapore' }}]\n\
         topology.roles.namenode = {{ count = 1, group = 'data' }}\n\
         config.hdfs.{FENCING} = 'shell(true)'"
    );
    let files = Files::of(&[("design.toml", &design), ("mine.toml", mine)]);
    let words = Vocabulary::of(&Registry::builtin());
    let loaded =
        load("design.toml", &[set.into()], &files, &words).map_err(|why| why.to_string())?;
    let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
    Ok((*scenario, loaded.unused))
}

#[test]
fn a_key_of_the_only_nameservice_holds_for_the_designs() {
    let mine = |groups: &str| {
        format!("topology.roles.namenode = [{groups}]\nconfig.hdfs.{FENCING}.bank = 'sshfence'")
    };
    let (scenario, _) = laid("config=@mine.toml", &mine("{ group = 'bank' }")).unwrap();
    assert_eq!(scenario.settings.families["hadoop"].keys[FENCING], "sshfence");
    let two = laid("config=@mine.toml", &mine("{ group = 'bank' }, { group = 'lab' }"));
    assert!(two.unwrap_err().starts_with("mine.toml:2:"));
}

#[test]
fn a_key_that_another_section_overrules_is_told() {
    let in_core = format!("config.core.{FENCING}='sshfence'");
    assert!(laid(&in_core, "").unwrap_err().contains("[config.hdfs] overrides this key"));
    let (_, unused) = laid("config=@mine.toml", &in_core).unwrap();
    assert_eq!(unused, [format!("mine.toml:1: {FENCING}, overridden by [config.hdfs]")]);
}

#[test]
fn a_line_keeps_its_length_whatever_its_width_and_a_city_its_spelling() {
    let line = |set| laid(set, "").unwrap().0.topology.network.between((0, 1)).latency;
    assert_eq!(line("network.pair=[{ between = ['a', 'b'], bandwidth = '1g' }]"), line("name=x"));
    assert!(laid("topology.site.1.region=hangzhou", "").is_ok(), "it is not guangzhou");
    for region in ["Singapore", "singapor"] {
        let said = laid(&format!("topology.site.1.region={region}"), "").unwrap_err();
        assert!(said.contains("did you mean \"singapore\""), "{said}");
    }
}

#[test]
fn every_deployment_of_the_field_can_be_laid_over_a_design() {
    let words = Vocabulary::of(&Registry::builtin());
    let folders = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/field")).unwrap();
    let names = folders.map(|folder| folder.unwrap().file_name().into_string().unwrap());
    let numbered = names.filter(|name| name.starts_with(|c: char| c.is_ascii_digit()));
    let imported = numbered.filter_map(|name| crate::field::import_folder(&name, &words).ok());
    let laid = imported.map(|mine| laid("config=@mine.toml", &mine.toml).unwrap());
    assert!(20 < laid.count());
}
