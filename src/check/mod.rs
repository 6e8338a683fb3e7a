//! Check: what a configuration will do one day, said before it does.
//!
//! Data flows one way: a design is read, families of rules look at it and leave findings, a
//! finding's drill is run if somebody asks for proof.
//!
//! Here: the list of families; what a check returns.
//! Never here: files, output, a rule.
//! Modelled on: clippy's lints with their explanations; fault trees' minimal cut sets.

mod clients;
pub mod cuts;
mod data;
pub mod design;
mod disks;
pub mod drill;
mod extents;
mod failover;
mod fencing;
pub mod finding;
mod keys;
mod names;
mod need;
mod places;
mod statements;
mod stock;
mod timeouts;
mod tried;
mod voters;

pub use cuts::Goal;
pub use design::{Design, Origin};
pub use drill::{Drill, Proof, Run, Told};
pub use finding::{Finding, Rule, Severity};

use std::collections::BTreeSet;

use crate::scenario::Scenario;
pub use crate::scenario::Spot;

/// Rules that look at one thing.
pub struct Family {
    /// Its rules' ids begin with it.
    pub name: &'static str,
    /// What they look at.
    pub about: &'static str,
    /// The rules.
    pub rules: &'static [&'static Rule],
    find: fn(&Design<'_>) -> Vec<Finding>,
}

/// All of them, in the order in which they are documented.
pub const FAMILIES: &[Family] = &[
    fencing::FAMILY,
    failover::FAMILY,
    voters::FAMILY,
    places::FAMILY,
    timeouts::FAMILY,
    clients::FAMILY,
    disks::FAMILY,
    names::FAMILY,
    data::FAMILY,
    statements::FAMILY,
    keys::FAMILY,
    stock::FAMILY,
];

/// What was found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checked {
    /// What the design is, in a line.
    pub design: String,
    /// The gravest first, then in the order of the files.
    pub findings: Vec<Finding>,
    /// What may not be lost together.
    pub goals: Vec<Goal>,
}

/// Looks at a design.
pub fn check(design: &Design<'_>) -> Checked {
    let mut findings: Vec<Finding> =
        FAMILIES.iter().flat_map(|family| (family.find)(design)).collect();
    // Of a value that nobody can read nothing else is true.
    let is_unread = |one: &Finding| one.rule == &keys::NO_NUMBER;
    let unread = findings.iter().filter(|one| is_unread(one)).map(|one| one.wrote.clone());
    let unread: Vec<Option<String>> = unread.collect();
    findings.retain(|one| is_unread(one) || !unread.contains(&one.wrote));
    findings.sort_by(|one, other| {
        let rank = |one: &Finding| {
            (std::cmp::Reverse(one.rule.severity), one.at.is_none(), one.at.clone())
        };
        rank(one).cmp(&rank(other))
    });
    // A drill brings its own clients, and what is said of one of the design's would name nobody.
    let Scenario { topology, settings, .. } = design.scenario;
    let mut clients = topology.processes.iter().filter(|process| process.load.is_some());
    let is_named = |name: &String| {
        settings.overrides.contains_key(name)
            || topology.domains.iter().any(|domain| domain.named.contains(name))
    };
    // Most drills count on a successor, and an observer is none.
    let lacks_successor = design.called().iter().any(|service| service.namenodes.len() < 2);
    if lacks_successor || clients.any(|client| is_named(&client.name)) {
        findings.iter_mut().for_each(|finding| finding.drill = None);
    }
    // Or on one active NameNode, with all its journals.
    let ends_all = |one: &Finding| {
        [&disks::FEW_DIRECTORIES, &disks::NO_QUEUE, &failover::TWO_LOCKS, &failover::ALL_OBSERVE]
            .contains(&one.rule)
    };
    if findings.iter().any(ends_all) {
        findings.iter_mut().filter(|one| !ends_all(one)).for_each(|one| one.drill = None);
    }
    statements::drop_drills_without_successor(design, &mut findings);
    for drill in findings.iter_mut().filter_map(|finding| finding.drill.as_mut()) {
        fit(drill, design);
    }
    // Two nameservices that read the same words need to hear of them once.
    let mut told = BTreeSet::new();
    findings.retain(|one| {
        told.insert((one.rule.id, one.at.clone(), one.consequence.clone(), one.instead.clone()))
    });
    Checked { design: design.summary(), findings, goals: cuts::goals(design) }
}

/// What every drill needs in this design, whichever rule made it.
fn fit(drill: &mut Drill, design: &Design<'_>) {
    failover::promotions(design).iter().for_each(|command| drill.begin_with(command));
    let Some(advice) = &mut drill.advice else { return };
    *advice = advice.iter().flat_map(|set| design.for_everybody(set)).collect();
    if drill.shows == drill::Shows::Outage && stock::clients_wait_for_tcp(design) {
        advice.push("run.horizon=30m".to_string());
    }
}

impl Checked {
    /// How many findings are so grave.
    pub fn count(&self, severity: Severity) -> usize {
        self.findings.iter().filter(|finding| finding.rule.severity == severity).count()
    }

    /// Runs the drill of one finding, if it has one that no other finding masks.
    ///
    /// # Errors
    /// What the runs refuse.
    pub fn prove(&self, finding: usize, run: Run<'_>) -> Result<Option<Proof>, String> {
        let Some(drill) = &self.findings[finding].drill else { return Ok(None) };
        let others = self.findings.iter().enumerate().filter(|(at, _)| *at != finding);
        let others = others.filter_map(|(_, other)| other.drill.as_ref());
        let changes: Vec<String> = others.flat_map(Drill::changes).cloned().collect();
        drill.prove(&changes, run)
    }
}
