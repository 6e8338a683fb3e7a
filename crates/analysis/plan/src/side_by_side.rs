//! Today's protection and each design for one estate, as `hadr compare` shows them.
//!
//! A design is sized by the search of a plan that is restricted to it. It is then measured under
//! every disaster, and judged by the estate's own targets even if it was sized for relaxed ones.

use std::collections::BTreeSet;
use std::ops::Range;

use hadr_campaign::Grade;
use hadr_campaign::assessment::{ClassTargets, TargetVerdict};
use hadr_core::engine::time::SimDuration;
use hadr_recovery::volumes::times;
use hadr_recovery::year::annual_rate;
use hadr_recovery::{Figure, Seconds};
use serde::Serialize;

use crate::choice::Candidate;
use crate::constraints::{Constraints, Evidence};
use crate::cost::Costs;
use crate::describe::{self, Answer, WhatIfs};
use crate::design::{System, Timeouts};
use crate::estate::{Estate, Target, Targets};
use crate::finalist::Finalist;
use crate::outcome::{ApplicationPlan, Assumed, DisasterResult, Outcome, Plan, Rejection, Today};
use crate::planner::{Effort, Planner};
use crate::search::{Query, Search};
use crate::simulator::Simulator;
use crate::verdicts::{Rule, survey};
use crate::{DesignKind, Disaster, Environment, PlanError, Sampling, production, today};

pub struct SideBySide {
    /// Today's verdicts, the currency and the assumptions. It has no plan.
    pub context: Outcome,
    pub first_seed: u64,
    /// Today, and then each of [`DesignKind::ALL`].
    pub rows: Vec<Row>,
    /// The least that a plan adds if each application may have another protection.
    pub least_added_cost: Option<u64>,
}

pub struct Row {
    /// `None` for today's protection.
    pub design: Option<DesignKind>,
    pub assumed: Vec<Assumed>,
    /// False if no application can get the design. It then has no survey, and counts as missed.
    pub is_applicable: bool,
    /// On the estate's own targets.
    pub verdict: TargetVerdict,
    /// `None` if the design cannot be built even without targets.
    pub survey: Option<Survey>,
}

pub struct Survey {
    /// With a result for every disaster, whether it has a target or not.
    pub plan: Plan,
    /// In the order of the applications and their disasters.
    pub misses: Vec<Rejection>,
    pub skipped_fence: Option<SkippedFence>,
    pub outages: Vec<RatedOutage>,
}

/// What a long isolation does if staff do not close the isolated site before the failover.
#[derive(Clone, Debug, Serialize)]
pub struct SkippedFence {
    /// Those whose sites then diverge.
    pub applications: Vec<String>,
    /// The worst loss of any of them.
    pub rpo: Figure,
}

/// A disaster that has an assumed frequency.
#[derive(Clone, Debug, Serialize)]
pub struct RatedOutage {
    pub disaster: Disaster,
    pub per_year: f64,
    /// Until the last application is back.
    pub rto: Figure,
}

impl RatedOutage {
    pub fn annual_downtime(&self) -> Option<SimDuration> {
        Some(times(self.rto.s?.0, self.per_year))
    }
}

impl Survey {
    pub fn results(&self) -> impl Iterator<Item = &DisasterResult> {
        self.plan.applications.iter().flat_map(|application| &application.results)
    }

    /// The worst RTO and RPO of any application after the loss of the production site.
    pub fn site_loss(&self) -> [Figure; 2] {
        let results = || self.results().filter(|it| it.disaster == Disaster::SiteLoss);
        let worst =
            [results().map(|it| it.rto.figure).max(), results().map(|it| it.rpo.figure).max()];
        worst.map(|figure| figure.expect("every design is tested under a site loss"))
    }

    /// Whether some disaster destroys an application's data.
    pub fn loses_data(&self) -> bool {
        self.results().any(|result| result.rpo.figure == Figure::PERMANENT)
    }

    /// The worst under any disaster.
    pub fn split_brain(&self) -> Grade {
        self.results().map(|result| result.figures.split_brain).max().unwrap_or_default()
    }

    /// The median latency of the slowest kind of write.
    pub fn write_p50(&self) -> Option<Seconds> {
        let latencies = self.plan.applications.iter().flat_map(|it| &it.write_latency);
        latencies.map(|latency| latency.p50_s).max()
    }

    /// The time in a year for which some application is down after any disaster but those in
    /// `except`. `None` if an RTO is unknown.
    pub fn annual_downtime(&self, except: &BTreeSet<Disaster>) -> Option<Seconds> {
        let counted = self.outages.iter().filter(|it| !except.contains(&it.disaster));
        let mut each = counted.map(RatedOutage::annual_downtime);
        each.try_fold(SimDuration::ZERO, |sum, own| Some(sum.saturating_add(own?))).map(Seconds)
    }
}

/// A design that has been sized for `targets`.
struct Sized<'a> {
    estate: &'a Estate,
    costs: &'a Costs,
    candidate: &'a Candidate,
    targets: &'a [Targets],
    constraints: &'a Constraints,
}

/// Without `--runs` or `--max-runs`, a design gets only its screening runs, unless one misses.
///
/// # Errors
/// Fails as [`crate::plan`] does.
pub fn side_by_side(
    estate: &Estate,
    sampling: &Sampling,
    environment: &Environment<'_>,
) -> Result<SideBySide, PlanError> {
    let (mut simulator, rule) = (Simulator::new(environment, sampling.confidence), sampling.rule());
    let confirms = sampling.runs.or(sampling.max_runs).is_some();
    let effort = if confirms { Effort::Confirmation } else { Effort::Screening };
    let seeds = |is_confirmed| match is_confirmed {
        true => rule.fresh_seeds(rule.runs),
        false => rule.screening_seeds(),
    };

    let (costs, none) = (&Costs::of(estate, &simulator.vocabulary)?, &Constraints::default());
    let candidate = &today::candidate(estate, costs);
    let today = today::judge(estate, candidate, (&rule, confirms), &mut simulator)?;
    let own = &estate.targets();
    let sized = Sized { estate, costs, candidate, targets: own, constraints: none };
    let mut survey = sized.survey((&rule, seeds(confirms)), &mut simulator)?;
    // This row lacks even the changes that production needs.
    for shown in &mut survey.plan.applications {
        let own = estate.applications.iter().filter(|it| it.name == shown.name);
        own.for_each(|application| production::show_worst(application, &mut shown.results));
    }
    let mut rows = vec![Row {
        design: None,
        assumed: Vec::new(),
        is_applicable: true,
        verdict: today.verdict,
        survey: Some(survey),
    }];

    for kind in DesignKind::ALL {
        let (estate, assumed) = &estate.restricted_to(kind);
        let mut row = Row {
            design: Some(kind),
            assumed: assumed.clone(),
            is_applicable: estate.suits(kind),
            verdict: TargetVerdict::Missed,
            survey: None,
        };
        if !row.is_applicable {
            rows.push(row);
            continue;
        }

        let costs = &Costs::of(estate, &simulator.vocabulary)?;
        let mut planner = Planner::new((estate, costs), &mut simulator, (rule, effort), &today);
        let (winner, constraints) = (planner.find()?, &planner.into_constraints());
        if let Some(winner) = winner {
            let (candidate, targets) = (&winner.candidate, &winner.targets[..]);
            let sized = Sized { estate, costs, candidate, targets, constraints };
            let survey = sized.survey((&rule, seeds(winner.has_fresh_runs)), &mut simulator)?;
            let worst = survey.misses.iter().map(|miss| miss.verdict).max();
            // A margin or the first copy can need other targets although no figure misses.
            let otherwise =
                if targets == own { survey.plan.verdict } else { TargetVerdict::Missed };
            (row.verdict, row.survey) = (worst.unwrap_or(otherwise), Some(survey));
        }
        rows.push(row);
    }

    // A verdict or headroom that concerns other targets would mislead.
    for Row { verdict, survey, .. } in &mut rows {
        if let Some(Survey { plan, .. }) = survey {
            plan.verdict = *verdict;
            plan.headroom.take_if(|_| verdict.is_met() != Some(true));
        }
    }

    let timeouts = [Timeouts::Default, Timeouts::Tuned];
    let search = Search::new(estate, costs, none, Evidence::ArithmeticOnly, timeouts);
    let least_cost = search.estimate(Query::of(own), u64::MAX);
    Ok(SideBySide {
        least_added_cost: least_cost.map(|cost| cost.saturating_sub(today.annual_cost)),
        first_seed: rule.first_seed,
        context: context(estate, today, (&rule, &simulator)),
        rows,
    })
}

fn context(estate: &Estate, today: Today, runs: (&Rule, &Simulator<'_>)) -> Outcome {
    let mut outcome = describe::without_plan(estate, today, runs);
    outcome.notes.extend(describe::assumed_links(estate));
    outcome
}

impl Sized<'_> {
    fn survey(
        &self,
        (rule, seeds): (&Rule, Range<u64>),
        simulator: &mut Simulator<'_>,
    ) -> Result<Survey, PlanError> {
        let Sized { estate, costs, candidate, targets, constraints } = *self;
        let covering = Vec::from_iter(targets.iter().map(|it| it.covering(ClassTargets::CLASSES)));
        let mut finalist = Finalist::new(estate, candidate, &covering, constraints);
        for part in &mut finalist.parts {
            // The limit on the first copy stays, because it decides whether disks are paid for.
            let first_copy = part.targets.get(Target::FIRST_COPY);
            part.targets = part.deployment.application.targets;
            part.targets.set(Target::FIRST_COPY, first_copy);
        }

        let (results, misses) = survey(&finalist, (rule, seeds), simulator)?;
        let timeouts = [candidate.setup.timeouts; 2];
        let plan = describe::plan(&Answer {
            finalist: &finalist,
            results: &results,
            search: &Search::new(estate, costs, constraints, Evidence::All, timeouts),
            rule,
            what_ifs: &WhatIfs::default(),
            is_final: false,
        });
        let skipped_fence = skipped_fence(&finalist, rule.screening_seeds(), simulator)?;
        let outages = rated_outages(&plan.applications, simulator)?;
        Ok(Survey { plan, misses, skipped_fence, outages })
    }
}

/// `None` if no application relies on that step, or none diverges without it.
fn skipped_fence(
    finalist: &Finalist<'_>,
    seeds: Range<u64>,
    simulator: &mut Simulator<'_>,
) -> Result<Option<SkippedFence>, PlanError> {
    let mut diverged = Vec::new();
    for part in &finalist.parts {
        let deployment = &part.deployment;
        if deployment.choice.is_replicated() && !deployment.has_leases() {
            let (part, disaster) = (&part.without_on_site_fence(), &[Disaster::LongIsolation]);
            let figures = simulator.figures("comparing", part, disaster, seeds.clone())?.remove(0);
            if figures.split_brain == Grade::Divergence {
                diverged.push((deployment.application.name.clone(), figures.rpo));
            }
        }
    }
    let rpo = diverged.iter().map(|(_, rpo)| *rpo).max();
    let applications = diverged.into_iter().map(|(name, _)| name).collect();
    Ok(rpo.map(|rpo| SkippedFence { applications, rpo }))
}

/// The RTO of an application under a disaster, if that applies to it.
fn rto_under(application: &ApplicationPlan, disaster: Disaster) -> Option<Figure> {
    let result = |disaster| application.results.iter().find(|it| it.disaster == disaster);
    let has_files = application.systems.has(System::Hdfs);
    match result(disaster) {
        // Without snapshots, deleted files are restored as after ransomware, onto the same servers.
        None if disaster == Disaster::FilesDeleted && has_files => {
            let rto = &result(Disaster::Ransomware)?.rto;
            let cleaning = rto.phases.iter().filter(|phase| phase.kind.is_cleaning());
            let rest = cleaning.fold(rto.figure.s, |rest, phase| {
                rest.map(|rest| Seconds(rest.0.saturating_sub(phase.s.0)))
            });
            Some(Figure { s: rest, ..rto.figure })
        }
        own => own.map(|result| result.rto.figure),
    }
}

fn rated_outages(
    applications: &[ApplicationPlan],
    simulator: &mut Simulator<'_>,
) -> Result<Vec<RatedOutage>, PlanError> {
    let tested = applications.iter().flat_map(|it| &it.results).map(|result| result.disaster);
    let mut outages = Vec::new();
    for disaster in BTreeSet::from_iter(tested.chain([Disaster::FilesDeleted])) {
        let rto = applications.iter().filter_map(|it| rto_under(it, disaster)).max();
        if let Some((rto, every)) = rto.zip(simulator.every(disaster)?) {
            outages.push(RatedOutage { disaster, per_year: annual_rate(every), rto });
        }
    }
    Ok(outages)
}
