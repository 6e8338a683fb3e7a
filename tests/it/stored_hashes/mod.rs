//! Shard files identify their inputs by hashes of the `Debug` output of faults and hazards.
//!
//! The expected hashes were written by release 0.1.0. If a test fails after a rename, restore the
//! old `Debug` output: with a different hash, stored shards can no longer be merged or resumed.

use std::collections::BTreeSet;

use hadr_migrate::aliases::standard_name;
use hadr_scenario::definition::format::KINDS;
use serde_json::Value;

use crate::cli::{Folder, outcome};

fn fixture(name: &str) -> String {
    format!("{}/tests/it/stored_hashes/{name}.toml", env!("CARGO_MANIFEST_DIR"))
}

/// The input hashes in the header of a shard that has no runs.
fn stored_hashes(command: &str, arguments: &[&str]) -> Vec<u64> {
    let (folder, design) = (Folder::new(), fixture("design"));
    let out = folder.path("out").display().to_string();
    let shard = ["--runs", "2", "--shard", "3/3", "--out", &out];
    let (_, stderr, status) = outcome(&[&[command, &design], arguments, &shard].concat());
    assert_eq!(status, 0, "{stderr}");
    let text = folder.read("out/shard-3-of-3.jsonl");
    let header: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
    let inputs = header["asked"]["inputs"].as_array().unwrap();
    inputs.iter().map(|hash| hash.as_u64().unwrap()).collect()
}

/// Give a new fault kind a new file, so that the released hashes stay unchanged.
const DISASTERS: &[(&str, u64)] = &[
    ("kinds", 16317605468932724463),
    ("triggers", 14081625561819519781),
    ("ends", 16969526908116434336),
    ("targets", 2072624499094362800),
    ("dns", 5076752020630745899),
];

#[test]
fn fault_hashes_match_the_release() {
    for &(name, hash) in DISASTERS {
        assert_eq!(stored_hashes("compare", &[&fixture(name)]), [hash], "{name}");
    }
}

#[test]
fn hazard_hashes_match_the_release() {
    let custom = stored_hashes("years", &["--hazards", &fixture("hazards")]);
    assert_eq!(custom, [16569099208479489214, 6501484341711296320]);
    assert_eq!(stored_hashes("years", &[]), [16569099208479489214, 3378097792983693311]);
}

#[test]
fn every_fault_kind_is_pinned() {
    let mut missing = BTreeSet::from_iter(KINDS.iter().copied());
    for (name, _) in DISASTERS {
        let text = String::from_utf8(std::fs::read(fixture(name)).unwrap()).unwrap();
        let disaster: toml::Table = toml::from_str(&text).unwrap();
        for fault in disaster["fault"].as_array().unwrap() {
            missing.remove(standard_name("faults", fault["kind"].as_str().unwrap()));
        }
    }
    assert!(missing.is_empty(), "{missing:?}");
}
