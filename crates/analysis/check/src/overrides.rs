//! Builds and inspects the overrides of reproductions and fixes.

use hadr_scenario::Override;
use toml_edit::Value;

use crate::design::{Design, Origin};

/// A count as TOML holds it. One that is too large for that is too large for any setting.
pub fn integer(count: impl TryInto<i64>) -> i64 {
    count.try_into().unwrap_or(i64::MAX)
}

/// Sets a duration in `[run]`.
pub fn run_setting(key: &str, duration: &str) -> Override {
    Override::new(&["run", key], duration)
}

pub fn role_count(role: &str, count: usize) -> Override {
    Override::new(&["topology", "roles", role], integer(count))
}

/// Sets an upstream key for one process or role.
pub fn process_setting(name: &str, key: &str, value: impl Into<Value>) -> Override {
    Override::new(&["override", name, key], value)
}

/// Whether the override sets something in this top-level table.
pub fn is_in(set: &Override, table: &str) -> bool {
    set.path().first().is_some_and(|first| first == table)
}

/// The section, key and value, if the override sets an upstream key in `[config]`.
pub fn as_config(set: &Override) -> Option<(String, String, String)> {
    let [table, section, key] = <[String; 3]>::try_from(set.path()).ok()?;
    (table == "config").then_some((section, key, set.value(0)?.scalar()?))
}

/// Overrides that add `count` processes on new hosts. `None` if the role is a list, which a count
/// would replace, or if its processes have groups, which the new ones would lack.
pub fn add_processes(
    design: &Design<'_>,
    role: &'static str,
    count: usize,
) -> Option<Vec<Override>> {
    let counted = design.all_of(role).find_map(|setting| setting.value.parse::<usize>().ok());
    let is_list = design.all_of(role).any(|setting| setting.value.is_empty());
    let has_groups =
        counted.is_none() && design.of_role(role).any(|process| process.group.is_some());
    (!is_list && !has_groups).then(|| vec![role_count(role, counted.unwrap_or(0) + count)])
}

/// The override that adds a second process. Imported processes are on explicit hosts and are not
/// counted in `roles`.
pub fn add_second(design: &Design<'_>, role: &str) -> Override {
    let count = if design.origin == Origin::Scenario { 2 } else { 1 };
    role_count(role, count)
}
