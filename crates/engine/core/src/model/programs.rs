//! The commands of external programs.
//!
//! They reach a role's builder through the registry and never through a scenario, so that opening a
//! file cannot execute anything.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::{Build, Registry};

/// The role whose processes are external programs.
pub const EXTERNAL_ROLE: &str = "external";

/// The program and arguments for each name.
pub type Programs = BTreeMap<String, Arc<[String]>>;

pub fn add(registry: &mut Registry, name: &str, command: Vec<String>) {
    registry.programs.insert(name.to_string(), command.into());
}

pub const fn of_registry(registry: &Registry) -> &Programs {
    &registry.programs
}

pub const fn provide<'a>(build: &mut Build<'a>, registry: &'a Registry) {
    build.programs = Some(&registry.programs);
}

pub fn command(build: &Build<'_>, name: &str) -> Option<Arc<[String]>> {
    build.programs?.get(name).cloned()
}
