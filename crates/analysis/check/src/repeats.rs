//! One mistake in the files of several hosts.
//!
//! A report has a finding for each place, since each file needs its own annotation and edit. Text
//! and totals present the findings of one mistake together.

use std::collections::BTreeMap;

use hadr_scenario::RawSetting;

use crate::finding::{Finding, Severity};

/// The findings that differ only in their files.
pub struct Mistake<'a> {
    /// The first of `places`.
    pub finding: &'a Finding,
    pub places: Vec<&'a Finding>,
}

/// Groups findings, in the order of their first places.
pub fn mistakes(findings: &[Finding]) -> Vec<Mistake<'_>> {
    let mut mistakes: Vec<Mistake<'_>> = Vec::new();
    // The nth such finding in one file repeats the nth in another. One Compose file may have the
    // same line for several servers.
    let (mut seen_in_file, mut indexes) = (BTreeMap::<_, Vec<&Finding>>::new(), BTreeMap::new());
    for finding in findings {
        let text = (finding.rule.id, &finding.consequence, &finding.instead);
        let file = finding.at.as_ref().map(|at| &at.file);
        let seen = seen_in_file.entry((text, file)).or_default();
        let is_repeated = |other: &&Finding| other.wrote == finding.wrote && other.at != finding.at;
        let nth = seen.iter().position(is_repeated).unwrap_or(seen.len());
        seen.extend((nth == seen.len()).then_some(finding));
        let index = *indexes.entry((text, nth, file.is_some())).or_insert(mistakes.len());
        match mistakes.get_mut(index) {
            Some(mistake) => mistake.places.push(finding),
            None => mistakes.push(Mistake { finding, places: vec![finding] }),
        }
    }
    mistakes
}

/// The number of mistakes with this severity.
pub fn count_mistakes(findings: &[Finding], severity: Severity) -> usize {
    mistakes(findings).iter().filter(|mistake| mistake.finding.rule.severity == severity).count()
}

/// Repeats each finding for the other servers' files that have the same setting. A rule about the
/// whole cluster cites only the first. Call this after the proofs, which the copies share.
pub fn cite_all_files(findings: &mut Vec<Finding>, said: &[RawSetting]) {
    let mut all = Vec::new();
    for finding in &*findings {
        all.push(finding.clone());
        let is_cited = |setting: &&RawSetting| {
            let wrote = || Finding::about(finding.rule, Some(setting)).wrote;
            finding.at.as_ref() == Some(&setting.at) && finding.wrote == wrote()
        };
        let Some(cited) = said.iter().find(is_cited) else { continue };
        // Kafka's settings are restricted to a server, and others to a kind of process.
        let repeats = said.iter().filter(|other| {
            other.counts
                && other.at != cited.at
                && (other.family, &other.key, &other.value)
                    == (cited.family, &cited.key, &cited.value)
                && (other.only == cited.only || cited.family == Some("kafka"))
        });
        for other in repeats {
            let is_same =
                |it: &Finding| it.rule == finding.rule && it.at.as_ref() == Some(&other.at);
            if !findings.iter().chain(&all).any(is_same) {
                all.push(Finding { at: Some(other.at.clone()), ..finding.clone() });
            }
        }
    }
    *findings = all;
}
