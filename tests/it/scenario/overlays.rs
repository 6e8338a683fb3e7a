//! Settings that a user applies over a design must take effect or be reported as unused.
//!
//! See docs/reference/scenarios.md.

use hadr_scenario::{Document, Scenario, Vocabulary, load};

use super::Files;

const FENCING: &str = "dfs.ha.fencing.methods";

/// Loads a two-city design with one `--set`, which may refer to `mine.toml`. Also returns the
/// unused keys.
fn overlaid(set: &str, mine: &str) -> Result<(Scenario, Vec<String>), String> {
    let design = format!(
        "topology.site = [{{ name = 'a', region = 'frankfurt' }}, \
                          {{ name = 'b', region = 'singapore' }}]\n\
         topology.roles.namenode = {{ count = 1, group = 'data' }}\n\
         config.hdfs.{FENCING} = 'shell(true)'"
    );
    let files = Files::of(&[("design.toml", &design), ("mine.toml", mine)]);
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let loaded = load("design.toml", &[set.into()], &files, &vocabulary)
        .map_err(|error| error.to_string())?;
    let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
    Ok((*scenario, loaded.unused))
}

#[test]
fn sole_nameservice_keys_apply_to_design() {
    let mine = |groups: &str| {
        format!("topology.roles.namenode = [{groups}]\nconfig.hdfs.{FENCING}.bank = 'sshfence'")
    };
    let (scenario, _) = overlaid("config=@mine.toml", &mine("{ group = 'bank' }")).unwrap();
    assert_eq!(scenario.settings.families["hadoop"].keys[FENCING], "sshfence");
    let two = overlaid("config=@mine.toml", &mine("{ group = 'bank' }, { group = 'lab' }"));
    assert!(two.unwrap_err().starts_with("mine.toml:2:"));
}

#[test]
fn reports_key_overridden_by_other_section() {
    let in_core = format!("config.core.{FENCING}='sshfence'");
    assert!(overlaid(&in_core, "").unwrap_err().contains("[config.hdfs] overrides this key"));
    let (_, unused) = overlaid("config=@mine.toml", &in_core).unwrap();
    assert_eq!(unused, [format!("mine.toml:1: {FENCING}, overridden by [config.hdfs]")]);
}

#[test]
fn city_latency_survives_overrides_and_typos_are_caught() {
    let latency = |set| overlaid(set, "").unwrap().0.topology.network.between((0, 1)).latency;
    assert_eq!(
        latency("network.pair=[{ between = ['a', 'b'], bandwidth = '1g' }]"),
        latency("name=x")
    );
    assert!(overlaid("topology.site.1.region=hangzhou", "").is_ok(), "it is not guangzhou");
    for region in ["Singapore", "singapor"] {
        let error = overlaid(&format!("topology.site.1.region={region}"), "").unwrap_err();
        assert!(error.contains("did you mean \"singapore\""), "{error}");
    }
}

#[test]
fn field_configs_apply_over_design() {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let folders = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/field")).unwrap();
    let names = folders.map(|folder| folder.unwrap().file_name().into_string().unwrap());
    let numbered = names.filter(|name| name.starts_with(|c: char| c.is_ascii_digit()));
    let imported = numbered.filter_map(|name| crate::field::import_folder(&name, &vocabulary).ok());
    let overlaid = imported.map(|mine| overlaid("config=@mine.toml", &mine.toml).unwrap());
    assert!(20 < overlaid.count());
}
