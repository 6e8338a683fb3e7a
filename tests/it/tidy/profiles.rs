//! Checks the build profiles in `Cargo.toml`.

use toml::{Table, Value};

use super::{assert_no_problems, file};

/// A profile inherits the per-package settings of its parent, and `"*"` does not override them.
#[test]
fn packaged_profile_optimizes_every_crate() {
    let manifest: Table = file("Cargo.toml").parse().unwrap();
    let exceptions = |profile: &str| manifest["profile"][profile]["package"].as_table().unwrap();
    let level = |name: &str| exceptions("packaged").get(name)?.get("opt-level");
    let names = exceptions("release").keys();
    let unoptimized = names.filter(|name| level(name) != Some(&Value::Integer(3)));
    assert_no_problems(&Vec::from_iter(unoptimized.cloned()));
}
