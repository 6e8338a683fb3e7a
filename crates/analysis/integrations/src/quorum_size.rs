//! Rules for the quorums and server lists of any system.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use hadr_check::{Design, Finding, Rule, Severity};
use hadr_import::host_and_port;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::{RawSetting, Scenario, Vocabulary};

/// Production quorums have three to nine voters. The margin allows for research designs.
pub(crate) const VOTERS_MAX: usize = 25;

/// The voters of one role and group.
pub struct OversizedQuorum<'a> {
    pub role: &'a str,
    pub group: Option<&'a str>,
    pub voters: usize,
}

impl fmt::Display for OversizedQuorum<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the {} quorum", self.role)?;
        self.group.map_or(Ok(()), |group| write!(f, " of {group}"))?;
        write!(f, " has {} voters", self.voters)
    }
}

pub fn oversized_quorums<'a>(
    scenario: &'a Scenario,
    vocabulary: &Vocabulary,
) -> Vec<OversizedQuorum<'a>> {
    let processes = &scenario.topology.processes;
    let mut voters = BTreeMap::new();
    for process in processes.iter().filter(|process| votes(process, scenario, vocabulary)) {
        *voters.entry((process.role.as_str(), process.group.as_deref())).or_insert(0) += 1;
    }
    let oversized = voters.into_iter().filter(|(_, voters)| VOTERS_MAX < *voters);
    oversized.map(|((role, group), voters)| OversizedQuorum { role, group, voters }).collect()
}

/// Returns a server's effective value of a key.
type Setting<'a> = &'a dyn Fn(&str) -> String;

/// A role whose servers form a quorum.
pub(crate) struct Voters {
    pub(crate) role: &'static str,
    /// Decides from a server's effective settings whether it votes.
    pub(crate) votes: fn(Setting<'_>) -> bool,
    /// What to do if there are too many.
    pub(crate) fix: &'static str,
}

impl Voters {
    /// Every server of the role votes.
    pub(crate) const fn all(role: &'static str) -> Voters {
        Voters { role, votes: |_| true, fix: "Run three or five voters." }
    }
}

fn votes(process: &ProcessSpec, scenario: &Scenario, vocabulary: &Vocabulary) -> bool {
    let setting = |key: &str| scenario.effective_value(process, key, vocabulary).text;
    voters_of(&process.role).is_some_and(|voters| (voters.votes)(&setting))
}

fn voters_of(role: &str) -> Option<&'static Voters> {
    crate::rows(|system| system.voters).find(|voters| voters.role == role)
}

pub(crate) const LISTED_TWICE: Rule = Rule {
    id: "voters/listed-twice",
    severity: Severity::Warning,
    title: "a server is listed twice",
    because: "a repeated address adds no redundancy, and usually stands in place of another server",
};
pub(crate) const TOO_MANY: Rule = Rule {
    id: "voters/too-many",
    severity: Severity::Warning,
    title: "a quorum has more than 25 voters",
    because: "each decision waits for a majority, so every voter adds traffic and latency; \
              production quorums have three to nine",
};

pub(crate) fn too_many(design: &Design<'_>) -> Vec<Finding> {
    let oversized = oversized_quorums(design.scenario, design.words);
    let findings = oversized.iter().filter_map(|quorum| {
        Some(Finding::about(&TOO_MANY, design.first_of(&[quorum.role])).explain(
            format!("Elections and commits are slow, and so is the simulation, because {quorum}."),
            voters_of(quorum.role)?.fix,
        ))
    });
    findings.collect()
}

pub(crate) fn repeated_addresses(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    for (key, port) in crate::rows(|system| system.address_lists) {
        found.extend(design.all_of(key).filter_map(|list| listed_twice(list, port)));
    }
    found
}

fn listed_twice(list: &RawSetting, default_port: &str) -> Option<Finding> {
    let items = list
        .value
        .split([',', ';'])
        .filter_map(|item| item.rsplit("://").next()?.split('/').next());
    let addresses = items.map(host_and_port).filter(|(host, _)| !host.is_empty());
    let mut addresses = addresses.map(|(host, port)| {
        format!("{}:{}", list.host(host).to_lowercase(), port.unwrap_or(default_port))
    });
    let mut seen = BTreeSet::new();
    let address = addresses.find(|address| !seen.insert(address.clone()))?;
    Some(Finding::about(&LISTED_TWICE, Some(list)).naming([&address]).explain(
        format!("{address} appears more than once, so the list has fewer servers than entries."),
        "Replace the repeated address with that of the missing server.",
    ))
}

/// Whether one more voter, or two, would tolerate another failure in a quorum of sensible size.
pub(crate) fn is_badly_sized(voters: usize) -> bool {
    (1..=VOTERS_MAX).contains(&voters) && (voters == 1 || voters.is_multiple_of(2))
}
