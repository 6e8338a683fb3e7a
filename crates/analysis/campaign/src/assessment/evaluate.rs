//! Assesses the runs of a comparison, and adds runs until its recommendation is decided.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_core::model::Registry;
use hadr_faults::Fault;
use hadr_runner::is_hypothetical;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::{Gap, Record, Violation};
use hadr_runner::run_cache::RunCache;
use hadr_runner::write_latency::WriteLatencies;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::{Disaster, Scenario};

use super::{
    Assessment, CellAssessment, DesignAssessment, Targets, UnmetObjective, assumptions, recommend,
    sampling, sensitivity, split_brain, tier, trade_off, untested,
};
use crate::case::Case;
use crate::compare::{Cell, Comparison};
use crate::evaluator::Evaluator;
use crate::pool::Panicked;
use crate::summary::Summary;
use hadr_recovery::RecoveryModel;
use hadr_recovery::cost::{data_sites, itemized_cost};
use hadr_recovery::volumes::Volumes;

/// A finished comparison and what it was made from.
pub struct Study<'a> {
    pub comparison: &'a Comparison,
    /// By cell.
    pub scenarios: &'a [Option<Arc<Scenario>>],
    pub designs: Vec<&'a Scenario>,
    pub disasters: &'a [Disaster],
    pub prices: &'a PriceList,
    pub targets: Targets,
    /// False if another release made the runs. Nothing is then repeated, and latency is unknown.
    pub may_simulate: bool,
    pub registry: Arc<Registry>,
    pub cache: &'a RunCache,
}

/// An assessment, and the runs and inputs that it rests on.
pub struct Assessed {
    pub assessment: Assessment,
    /// The runs as they were simulated, with those that the targets added.
    pub simulated: Comparison,
    /// The same runs with their computed phases, as runs.csv lists them.
    pub reported: Comparison,
    /// By cell; `None` without faults.
    pub cases: Vec<Option<Case>>,
}

/// The assumptions that sensitivity analysis varies.
#[derive(Clone)]
pub(super) struct Inputs {
    pub(super) prices: PriceList,
    /// By design.
    pub(super) volumes: Vec<Volumes>,
    /// By cell; `None` without faults.
    pub(super) models: Vec<Option<RecoveryModel>>,
    pub(super) frequency_factor: f64,
    /// False while the cells keep their RTO and RPO.
    pub(super) are_models_changed: bool,
}

/// The missed and the undecided objectives.
type Unmet = (Vec<Violation>, Vec<Gap>);

/// Checks `objectives` on the `simulated` runs of a cell, with their computed phases.
fn check(objectives: &Objectives, case: &Case, simulated: &[Record]) -> Unmet {
    if simulated.is_empty() {
        return Unmet::default();
    }
    let reported = simulated.iter().map(|run| case.model.reported(run, &Objectives::default()));
    match objectives.of_design(&Vec::from_iter(reported)) {
        unmet if unmet == Unmet::default() => (case.missed_by_estimates(objectives), Vec::new()),
        unmet => unmet,
    }
}

fn describe((missed, undecided): Unmet) -> impl Iterator<Item = UnmetObjective> {
    let missed = missed.into_iter().map(|violation| (violation.claim, false));
    let all = missed.chain(undecided.into_iter().map(|gap| (gap.to_string(), true)));
    all.map(|(text, undecided)| UnmetObjective { class: None, disaster: None, text, undecided })
}

/// Runs each design once without faults, verifies the runs and assesses them. With `max_runs`, it
/// first adds runs to the cells that decide the recommendation. `add_runs` receives the number that
/// each cell needs, and adds fewer to stop.
///
/// # Errors
/// Returns the error of `add_runs`, or that which `on_panic` makes of a panic.
pub fn assess_study<E>(
    study: &Study<'_>,
    evaluator: &Evaluator<'_>,
    max_runs: Option<u64>,
    mut add_runs: impl FnMut(&mut Comparison, &[u64]) -> Result<(), E>,
    on_panic: impl Fn(Panicked) -> E,
) -> Result<Assessed, E> {
    let plan = &study.comparison.plan;
    let latencies = evaluator.each("latency probes", study.designs.len(), |at| {
        let measure = || study.cache.write_latencies(study.designs[at], &study.registry, plan.root);
        if study.may_simulate { measure() } else { WriteLatencies::default() }
    });
    let latencies = latencies.map_err(&on_panic)?;

    let mut simulated = study.comparison.clone();
    let mut cases = study.cases();
    let mut is_stopped = false;
    let (inputs, observed, cells) = loop {
        let additions = cases.iter_mut().zip(&simulated.records).filter_map(|(case, records)| {
            let new = &records[case.as_ref()?.runs.count()..];
            Some((case.as_mut()?, new))
        });
        evaluator.verify("repair trials", additions).map_err(&on_panic)?;

        let inputs = study.inputs(&cases);
        let designs = study.designs.iter().zip(&latencies);
        let observed =
            designs.map(|(design, latency)| study.observe(design, latency, &simulated, &cases));
        let observed = Vec::from_iter(observed);
        let cells = study.cells(&inputs, &cases);
        let interim = study.assess(&inputs, cells.clone(), &observed, max_runs);

        let wanted = sampling::next_counts(&interim, &simulated.run_counts());
        let Some(wanted) = wanted.filter(|_| !is_stopped) else { break (inputs, observed, cells) };
        add_runs(&mut simulated, &wanted)?;
        is_stopped = simulated.run_counts().iter().zip(&wanted).any(|(has, needs)| has < needs);
    };

    let described = cells.iter().cloned().zip(&plan.cells).zip(&cases);
    let described = described
        .map(|((assessed, cell), case)| assessed.describe(cell, case.as_ref(), &study.targets));
    let mut assessment = study.assess(&inputs, described.collect(), &observed, max_runs);
    let vary = |inputs: &Inputs| {
        let changed = inputs.are_models_changed.then(|| study.cells(inputs, &cases));
        study.assess(inputs, changed.unwrap_or_else(|| cells.clone()), &observed, None)
    };
    assessment.sensitivity = sensitivity::analyse(&assessment, &inputs, vary);
    assessment.assumptions = assumptions::list(study, &inputs, &assessment);

    let reported = assessment.add_statistics(&simulated, &cases);
    for (design, latencies) in study.designs.iter().zip(&latencies) {
        assessment.add_latency_objectives(design, latencies);
    }
    assessment.add_annual_figures(&simulated, &cases);
    Ok(Assessed { assessment, simulated, reported, cases })
}

impl Study<'_> {
    /// Whether the designs serve one system. Kafka is no step up from HDFS, whatever it costs.
    fn are_alternatives(&self) -> bool {
        let systems = self.designs.iter().map(|design| {
            BTreeSet::from_iter(design.loads.iter().map(|load| load.service.split('-').next()))
        });
        systems.reduce(|shared, own| &shared & &own).is_some_and(|shared| !shared.is_empty())
    }

    /// By cell; `None` without faults.
    fn cases(&self) -> Vec<Option<Case>> {
        let cells = &self.comparison.plan.cells;
        let model = |cell: &Cell| {
            let design = self.designs.iter().find(|design| design.name == cell.architecture)?;
            let disaster = self.disasters.iter().find(|disaster| disaster.name == cell.disaster);
            let faults = disaster.map_or(&design.faults, |disaster| &disaster.faults);
            let has_faults = !faults.iter().all(Fault::is_setup);
            has_faults.then(|| RecoveryModel::new(design, faults, self.prices, &self.registry))
        };
        let mut models = Vec::from_iter(cells.iter().map(model));
        // A disaster has one class: the narrowest among the designs to which it applies.
        let mut classes = BTreeMap::new();
        for (cell, model) in cells.iter().zip(&models).filter(|(cell, _)| cell.scenario.is_ok()) {
            let is_shared = self.disasters.iter().any(|disaster| disaster.name == cell.disaster);
            if let Some(model) = model.as_ref().filter(|_| is_shared) {
                let class = classes.entry(&cell.disaster).or_insert(model.failure.class);
                *class = model.failure.class.min(*class);
            }
        }
        for (cell, model) in cells.iter().zip(&mut models) {
            if let (Some(model), Some(class)) = (model, classes.get(&cell.disaster)) {
                model.failure.class = *class;
            }
        }

        let cases = models.into_iter().enumerate().map(|(index, model)| {
            let case = Case::new(self.scenarios.get(index).cloned().flatten(), model?);
            Some(if self.may_simulate { case } else { case.without_repeats() })
        });
        cases.collect()
    }

    fn inputs(&self, cases: &[Option<Case>]) -> Inputs {
        Inputs {
            prices: self.prices.clone(),
            volumes: self.designs.iter().map(|design| Volumes::of(design, self.prices)).collect(),
            models: cases.iter().map(|case| Some(case.as_ref()?.model.clone())).collect(),
            frequency_factor: 1.0,
            are_models_changed: false,
        }
    }

    fn cells(&self, inputs: &Inputs, cases: &[Option<Case>]) -> Vec<CellAssessment> {
        let cells = self.comparison.plan.cells.iter().enumerate().map(|(at, cell)| {
            match cases[at].as_ref().zip(inputs.models[at].as_ref()) {
                Some((case, model)) => CellAssessment::judge(cell, case, model, &self.targets),
                None => CellAssessment::blank(cell, None, &self.comparison.records[at]),
            }
        });
        cells.collect()
    }

    /// The parts of a design's assessment that sensitivity analysis leaves unchanged.
    fn observe(
        &self,
        design: &Scenario,
        latencies: &WriteLatencies,
        simulated: &Comparison,
        cases: &[Option<Case>],
    ) -> DesignAssessment {
        // A design without objectives, such as the baseline, is held to those of another.
        let mut sources = [design].into_iter().chain(self.designs.iter().copied());
        let source = sources.find(|source| !source.objectives.is_empty()).unwrap_or(design);
        let mut objectives = Vec::from_iter(describe(latencies.check(&source.objectives)));
        let mut split_brain = Vec::new();
        let cells = self.comparison.plan.cells.iter().enumerate();
        for (at, cell) in cells.filter(|(_, cell)| cell.architecture == design.name) {
            let Some(case @ Case { model, runs, .. }) = &cases[at] else { continue };
            split_brain.extend(split_brain::risk(&cell.disaster, model, runs.records()));
            if source.objectives.is_empty() {
                continue;
            }
            let unmet = describe(check(&Objectives::by(source), case, &simulated.records[at]));
            objectives.extend(unmet.map(|objective| UnmetObjective {
                class: Some(model.failure.class),
                disaster: Some(cell.disaster.clone()),
                ..objective
            }));
        }
        split_brain.sort_by_key(|risk| Reverse((risk.grade, risk.runs)));

        let mut alternatives =
            if self.are_alternatives() { self.designs.clone() } else { Vec::new() };
        alternatives.retain(|other| !is_hypothetical(other, &self.registry));
        DesignAssessment {
            untested_services: untested::services_of(design, &alternatives),
            architecture: design.name.clone(),
            split_brain,
            hypothetical: is_hypothetical(design, &self.registry),
            objectives,
            ..DesignAssessment::default()
        }
        .with_latencies(latencies)
    }

    /// A tier describes disaster recovery, so short figures alone do not earn one.
    fn with_earned_tier<'a>(
        &self,
        mut assessed: DesignAssessment,
        design: &Scenario,
        volumes: &Volumes,
        cells: impl Iterator<Item = (&'a CellAssessment, &'a Option<RecoveryModel>)>,
    ) -> DesignAssessment {
        let has_remote_backup = volumes.backups.iter().any(|backup| backup.link.is_some());
        let has_second_site = 1 < data_sites(design, self.prices).len() || has_remote_backup;

        let own =
            cells.filter(|(cell, _)| cell.architecture == design.name && cell.rpo().is_some());
        let mut models = own.filter_map(|(_, model)| model.as_ref());
        // Neither waiting for a site to return nor losing a standby tests a recovery.
        let is_recovery_tested = models.any(|model| model.loses_site() && model.loses_serving_site);

        if !has_second_site {
            assessed.tier = assessed.site_loss.as_ref().map(|_| 0);
            assessed.headline.tier = assessed.tier;
        } else if !is_recovery_tested {
            (assessed.tier, assessed.headline.tier) = (None, None);
        }
        assessed
    }

    #[expect(clippy::float_arithmetic, reason = "frequencies are scaled by a factor")]
    fn assess(
        &self,
        inputs: &Inputs,
        mut cells: Vec<CellAssessment>,
        observed: &[DesignAssessment],
        max_runs: Option<u64>,
    ) -> Assessment {
        for cell in &mut cells {
            cell.per_year = cell.per_year.map(|rate| rate * inputs.frequency_factor);
        }

        let designs = self.designs.iter().zip(observed).zip(&inputs.volumes);
        let designs = Vec::from_iter(designs.map(|((design, observed), volumes)| {
            let cost = itemized_cost(design, &inputs.prices, volumes);
            let assessed =
                observed.clone().with_figures(&cells, volumes, cost, self.targets.confidence);
            self.with_earned_tier(assessed, design, volumes, cells.iter().zip(&inputs.models))
        }));

        let classes =
            designs.iter().flat_map(|design| &design.classes).map(|figures| figures.class);
        let classes = Vec::from_iter(BTreeSet::from_iter(classes));
        let has_objectives = self.designs.iter().any(|design| !design.objectives.is_empty());
        let mut assessment = Assessment {
            no_fault_injected: classes.is_empty(),
            inject_command: None,
            currency: self.prices.currency.clone(),
            targets: self.targets,
            has_objectives,
            tier_scale: tier::SCALE,
            restore_limits: Vec::new(),
            recommendation: None,
            trade_off: if self.are_alternatives() {
                trade_off::steps(&designs)
            } else {
                Vec::new()
            },
            sensitivity: Vec::new(),
            assumptions: Vec::new(),
            statistics: Summary::default(),
            totals_scope: None,
            classes,
            cells,
            designs,
        };

        assessment.restore_limits = recommend::restore_limits(&assessment);
        assessment.recommendation = recommend::answer(&assessment, max_runs);
        assessment
    }
}
