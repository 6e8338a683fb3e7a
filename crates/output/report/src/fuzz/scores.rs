//! Renders a Markdown table of how quickly fuzzing finds each injected bug.
//!
//! Values are medians over base seeds. See docs/reference/injected-bugs.md.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use serde_json::Value;

/// The result of one fuzzing campaign for an injected bug.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CampaignResult {
    /// Runs until the bug was found, or all runs if it was not.
    pub runs: u64,
    /// Events simulated in those runs.
    pub events: u64,
    /// The violated property, if any.
    pub property: Option<String>,
    /// The number of faults in the minimised schedule.
    pub faults: u64,
}

impl From<&Value> for CampaignResult {
    fn from(value: &Value) -> CampaignResult {
        let number = |name: &str| value[name].as_u64().unwrap_or_default();
        CampaignResult {
            runs: number("runs"),
            events: number("events"),
            property: value["property"].as_str().map(str::to_string),
            faults: number("faults"),
        }
    }
}

/// The description of a known bug.
#[derive(Clone, Copy, Debug)]
pub struct Row<'a> {
    /// The upstream issue id.
    pub name: &'a str,
    /// A summary of the faulty behaviour.
    pub meaning: &'a str,
    /// The estimated difficulty of finding it.
    pub difficulty: &'a str,
}

/// The lower median. Callers pass `u64::MAX` for campaigns that found nothing.
fn median(mut values: Vec<u64>) -> u64 {
    values.sort_unstable();
    values.get(values.len().saturating_sub(1) / 2).copied().unwrap_or_default()
}

/// Renders one row per injected bug.
pub fn table(rows: &[Row<'_>], campaigns: &BTreeMap<&str, Vec<CampaignResult>>) -> String {
    let mut out = String::from(
        "| injected bug | difficulty | detected by | found | median runs | median events \
         | fewest faults |\n|---|---|---|---|---|---|---|\n",
    );
    for Row { name, meaning, difficulty } in rows {
        let Some(campaigns) = campaigns.get(name) else { continue };
        let found: Vec<&CampaignResult> =
            campaigns.iter().filter(|campaign| campaign.property.is_some()).collect();
        let of = |read: fn(&CampaignResult) -> u64| {
            let missed = campaigns.len() - found.len();
            let values = found.iter().map(|campaign| read(campaign)).chain(vec![u64::MAX; missed]);
            match median(values.collect()) {
                u64::MAX => "-".to_string(),
                value => value.to_string(),
            }
        };
        let properties: BTreeSet<&str> =
            found.iter().filter_map(|campaign| campaign.property.as_deref()).collect();
        let properties: Vec<String> = properties.iter().map(|name| format!("`{name}`")).collect();
        let least = found.iter().map(|campaign| campaign.faults).min();
        let least = least.map_or("-".to_string(), |faults| faults.to_string());
        let _ = writeln!(
            out,
            "| `{name}`: {meaning} | {difficulty} | {} | {} of {} | {} | {} | {least} |",
            properties.join(", "),
            found.len(),
            campaigns.len(),
            of(|campaign| campaign.runs),
            of(|campaign| campaign.events),
        );
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsuccessful_campaigns_sort_last_in_median() {
        let campaign = |runs, found: bool| CampaignResult {
            runs,
            events: runs * 10,
            property: found.then(|| "log/matching".to_string()),
            faults: 2,
        };
        let campaigns = BTreeMap::from([
            ("A-1", vec![campaign(900, false), campaign(5, true), campaign(7, true)]),
            ("A-2", vec![campaign(900, false), campaign(900, false), campaign(7, true)]),
        ]);
        let row = |name| Row { name, meaning: "forgets", difficulty: "F1" };
        let markdown = table(&[row("A-1"), row("A-2"), row("A-3")], &campaigns);
        assert!(
            markdown.contains("| `A-1`: forgets | F1 | `log/matching` | 2 of 3 | 7 | 70 | 2 |")
        );
        assert!(markdown.contains("| 1 of 3 | - | - | 2 |") && !markdown.contains("A-3"));
    }
}
