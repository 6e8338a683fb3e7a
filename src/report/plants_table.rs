//! Plants, as a table of Markdown: how soon each historic bug was found.
//!
//! Here: medians over roots.
//! Never here: searching.
//! Modelled on: mutation scores; docs/reference/injected-bugs.md.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use serde_json::Value;

/// What one search for a planted bug came to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hunt {
    /// Up to the one that found it, or all.
    pub runs: u64,
    /// Events up to there.
    pub events: u64,
    /// What broke; none: nothing did.
    pub property: Option<String>,
    /// In the smallest plan.
    pub faults: u64,
}

impl From<&Value> for Hunt {
    fn from(value: &Value) -> Hunt {
        let number = |name: &str| value[name].as_u64().unwrap_or_default();
        Hunt {
            runs: number("runs"),
            events: number("events"),
            property: value["property"].as_str().map(str::to_string),
            faults: number("faults"),
        }
    }
}

/// A historic bug, as its row says it.
#[derive(Clone, Copy, Debug)]
pub struct Row<'a> {
    /// Its issue.
    pub name: &'a str,
    /// What it does.
    pub meaning: &'a str,
    /// How hard the catalogue takes it to be.
    pub difficulty: &'a str,
}

/// The lower middle; those that found nothing count as the longest.
fn median(mut values: Vec<u64>) -> u64 {
    values.sort_unstable();
    values.get(values.len().saturating_sub(1) / 2).copied().unwrap_or_default()
}

/// One row a plant.
pub fn table(rows: &[Row<'_>], hunts: &BTreeMap<&str, Vec<Hunt>>) -> String {
    let mut out = String::from(
        "| injected bug | difficulty | detected by | found | median runs | median events \
         | fewest faults |\n|---|---|---|---|---|---|---|\n",
    );
    for Row { name, meaning, difficulty } in rows {
        let Some(hunts) = hunts.get(name) else { continue };
        let found: Vec<&Hunt> = hunts.iter().filter(|hunt| hunt.property.is_some()).collect();
        let of = |read: fn(&Hunt) -> u64| {
            let missed = hunts.len() - found.len();
            let values = found.iter().map(|hunt| read(hunt)).chain(vec![u64::MAX; missed]);
            match median(values.collect()) {
                u64::MAX => "-".to_string(),
                value => value.to_string(),
            }
        };
        let properties: BTreeSet<&str> =
            found.iter().filter_map(|hunt| hunt.property.as_deref()).collect();
        let properties: Vec<String> = properties.iter().map(|name| format!("`{name}`")).collect();
        let least = found.iter().map(|hunt| hunt.faults).min();
        let least = least.map_or("-".to_string(), |faults| faults.to_string());
        let _ = writeln!(
            out,
            "| `{name}`: {meaning} | {difficulty} | {} | {} of {} | {} | {} | {least} |",
            properties.join(", "),
            found.len(),
            hunts.len(),
            of(|hunt| hunt.runs),
            of(|hunt| hunt.events),
        );
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_that_found_nothing_counts_as_the_longest() {
        let hunt = |runs, found: bool| Hunt {
            runs,
            events: runs * 10,
            property: found.then(|| "log/matching".to_string()),
            faults: 2,
        };
        let hunts = BTreeMap::from([
            ("A-1", vec![hunt(900, false), hunt(5, true), hunt(7, true)]),
            ("A-2", vec![hunt(900, false), hunt(900, false), hunt(7, true)]),
        ]);
        let row = |name| Row { name, meaning: "forgets", difficulty: "F1" };
        let told = table(&[row("A-1"), row("A-2"), row("A-3")], &hunts);
        assert!(told.contains("| `A-1`: forgets | F1 | `log/matching` | 2 of 3 | 7 | 70 | 2 |"));
        assert!(told.contains("| 1 of 3 | - | - | 2 |") && !told.contains("A-3"));
    }
}
