//! Assesses one cluster: its dependencies, risks, recovery figures, improvements and DR options.

pub(crate) mod advice;
pub(crate) mod changes;
mod cluster;
pub mod cluster_settings;
pub mod config_files;
pub(crate) mod containers;
pub mod degradation;
pub mod dr;
pub(crate) mod failures;
mod fixes;
pub(crate) mod fragments;
pub mod inspection;
pub mod outcome;
pub(crate) mod pauses;
mod revision;
mod risks;
pub(crate) mod rollout;
mod simulator;
mod trades;

use std::ops::Range;

use hadr_campaign::assessment::Targets;
use hadr_campaign::internal::{Evaluator, untested_systems};
use hadr_campaign::pool::Panicked;
use hadr_check::internal::sole_servers;
use hadr_check::{CheckReport, Severity};
use hadr_scenario::Diagnostic;
use hadr_systems::graph::{DependencyGraph, Impact};
use hadr_systems::notes::{Note, NoteKind, Notes};
use hadr_systems::{dependencies, graph};

use self::advice::Advice;
use self::cluster::Cluster;
use self::dr::{DrInputs, DrStudy};
use self::failures::StandardFailure;
use self::outcome::Outcome;
use self::simulator::Simulator;
use crate::inspection::Inspection;

/// The reason why an assessment produced no result.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Load(#[from] Diagnostic),
    /// The cluster does not suit the options.
    #[error("{0}")]
    InvalidInput(String),
    #[error(transparent)]
    Panic(#[from] Panicked),
}

/// Everything that `hadr assess` reports.
pub struct ClusterAssessment<'a> {
    pub inspection: &'a Inspection,
    pub graph: DependencyGraph,
    /// What the loss of each site, rack, host or daemon stops, worst first.
    pub impacts: Vec<Impact>,
    /// The findings, ranked and with their simulated consequences.
    pub risks: CheckReport,
    pub targets: Targets,
    pub failures: Vec<StandardFailure>,
    /// By failure.
    pub outcomes: Vec<Outcome>,
    /// The systems without a workload, and the failure classes that have a target but no failure.
    pub untested: Vec<String>,
    pub advice: Advice,
    pub dr: Option<DrStudy>,
    pub notes: Notes,
    pub seeds: Range<u64>,
    pub reproduce: String,
}

/// What the user asks about a cluster.
pub struct Request {
    pub targets: Targets,
    pub seeds: Range<u64>,
    /// Whether a failure that always needs an operator may get fewer seeds.
    pub may_stop_early: bool,
    /// `None` leaves out the DR designs.
    pub dr: Option<DrInputs>,
    /// The equivalent command line.
    pub reproduce: String,
}

/// Checks a cluster, simulates the standard failures and searches for improvements.
///
/// # Errors
/// Fails if the cluster cannot be loaded with the probes, does not suit `--dr`, or a run panics.
pub fn assess<'a>(
    inspection: &'a Inspection,
    Request { targets, seeds, may_stop_early, dr, reproduce }: Request,
    evaluator: &Evaluator<'_>,
) -> Result<ClusterAssessment<'a>, Error> {
    let whole_cluster = &inspection.scenario;
    let simulator =
        &Simulator { evaluator, whole_cluster, targets, seeds: seeds.clone(), may_stop_early };
    let cluster = Cluster::new(inspection, &evaluator.registry)?;
    let scenario = cluster.scenario()?;
    let dr = dr.map(|inputs| dr::study(&cluster, inputs, targets, simulator)).transpose()?;
    let graph = dependencies::graph(&cluster.design(), &inspection.report);
    let mut impacts = graph.impacts();
    let failures = failures::applicable(&cluster.design(), &scenario, &impacts)?;
    // The real service may well be redundant. The report lists these servers as assumed.
    let invented = inspection.source.coverage().invented_hosts;
    impacts.retain(|impact| impact.kind != graph::Kind::Host || !invented.contains(&impact.name));
    let mut risks = risks::ranked(&cluster, simulator)?;
    let all = Vec::from_iter(&failures);
    let mut outcomes = simulator.measure("simulating failures", &scenario, &all, seeds.clone())?;
    let search = advice::Search { cluster: &cluster, simulator, failures: &all, targets };
    let advice = search.advise(&risks, &mut outcomes)?;

    inspection.source.complete_findings(&mut risks);

    let mut untested = untested_systems(&scenario, &scenario);
    if failures::is_stand_in(&cluster.design(), "namenode") {
        untested.push("HDFS (pass hdfs-site.xml)".to_string());
    }
    let is_tested = |class: &_| {
        outcomes.iter().any(|outcome| outcome.class == *class)
            || dr.iter().any(|dr| dr.assessment.classes.contains(class))
    };
    let classes = targets.named_classes().filter(|class| !is_tested(class));
    untested.extend(classes.map(|class| format!("{} failures", class.name())));

    let mut notes = Notes::of_scenario(&scenario, &evaluator.registry);
    notes.extend(outcomes.iter().flat_map(|outcome| outcome.notes.clone()));
    let sole = sole_servers(&cluster.design()).into_iter().map(|sole| sole.rule);
    let unmodelled = inspection.lost_by_import()?.into_iter().map(|finding| finding.rule);
    notes.extend(unmodelled.chain(sole).map(|rule| {
        let text = format!("the figures assume that this is fixed: {}", rule.title);
        Note::new(NoteKind::Simplification, text)
    }));
    notes.extend(dr.iter().flat_map(|study| study.notes.clone()));
    notes.extend(cluster.assumptions(&scenario));
    Ok(ClusterAssessment {
        inspection,
        graph,
        impacts,
        risks,
        targets,
        failures,
        outcomes,
        untested,
        advice,
        dr,
        notes,
        seeds,
        reproduce,
    })
}

impl ClusterAssessment<'_> {
    /// Whether the unchanged cluster has no critical risk and meets the targets, as must one of any
    /// DR designs. `None` if the runs cannot tell.
    pub fn passes(&self) -> Option<bool> {
        let mut results = Vec::from_iter(self.outcomes.iter().map(|one| one.meets(&self.targets)));
        results.push(Some(self.risks.count(Severity::Lethal) == 0));
        results.extend(self.dr.as_ref().map(DrStudy::passes));
        results.extend((self.outcomes.is_empty() || !self.untested.is_empty()).then_some(None));
        all_hold(&results)
    }
}

/// A conjunction in which `None` is undecided.
fn all_hold(results: &[Option<bool>]) -> Option<bool> {
    match results.contains(&Some(false)) {
        true => Some(false),
        false => (!results.contains(&None)).then_some(true),
    }
}
