//! Fuzz: many runs of one design under drawn faults, in search of a property that breaks.
//!
//! The search goes in rounds. What a round tries depends on the seed and on what earlier rounds
//! saw, never on threads: its runs are made in any order and looked at in one. A branch is a run
//! with many futures, each of which parts from it as late as it can.
//!
//! Here: rounds, branches, what is learnt of a run.
//! Never here: drawing a fault (`faults::draw`), making a finding small (`shrink`), files.
//! Modelled on: AFL; Antithesis' and moonpool's branches; FoundationDB's campaigns.

pub mod about;
mod corpus;
pub mod leg;
mod sweep;
mod ways;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::Ordering;

use self::corpus::{Corpus, Kept};
pub use self::sweep::Depth;
use self::ways::Way;
use super::pool::{Panicked, Pool};
use crate::engine::time::{SimDuration, SimTime};
use crate::faults::draw::{Drawer, Moment, Palette, looked_after};
use crate::faults::{End, Fate, Fault, Group, Trigger};
use crate::oracle::sometimes::GOALS;
use crate::oracle::{Gap, Violation};
use crate::runner::behaviour::{Behaviour, Hit};
use crate::runner::{Judged, Session, Trunk};

/// Grows when a search draws or judges otherwise: what an older one has stored counts no more.
pub const VERSION: u64 = 11;

/// Branches in a round.
const BRANCHES: u64 = 32;
/// Futures of a branch: so many runs are made at a time.
pub const FUTURES: u64 = 16;
/// One branch in so many parts at a step that few runs take.
const AT_A_STEP: u64 = 3;
/// Who plays a part by then plays it in this design, however short the warm-up.
const CAST_BY: SimDuration = SimDuration::from_secs(60);
/// Of the runs that it gives up, a search keeps the first so many; one that it makes twice, once.
const CIRCLING_MAX: usize = 256;
/// Likewise of those that break a property; and the first that breaks each.
const BREAKING_MAX: usize = 32;

/// What is searched, and how.
pub struct Search<'a> {
    /// A warm run of the design under a seed.
    pub warm: &'a (dyn Fn(u64) -> Session + Sync),
    /// The same without the bugs that are planted: what breaks this too says nothing of them.
    pub honest: Option<&'a (dyn Fn(u64) -> Session + Sync)>,
    /// Plans to begin with.
    pub known: Vec<Vec<Fault>>,
    /// What its plans are made of.
    pub palette: &'a Palette,
    /// Of every draw.
    pub root: u64,
    /// How many runs at most.
    pub runs: u64,
    /// Whether runs that went somewhere new are gone on from.
    pub guided: bool,
    /// Whether the search ends with the first branch that found something.
    pub first: bool,
}

/// A run that broke a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// Which run of the search it was, from 1.
    pub run: u64,
    /// Events of the search up to its end.
    pub events: u64,
    /// Its seed.
    pub seed: u64,
    /// Its faults, but for the last act.
    pub plan: Vec<Fault>,
    /// What broke first.
    pub violation: Violation,
}

/// A run that did not come to its end, and ended the search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Aborted {
    /// Its seed.
    pub seed: u64,
    /// Its faults, but for the last act.
    pub plan: Vec<Fault>,
    /// It was the same once more, without the bugs that are planted.
    pub is_unplanted: bool,
    /// What it said, and who is to blame.
    pub panicked: Panicked,
    /// [`Searched::breaking`] of the branches before it.
    pub breaking: Vec<Found>,
}

impl Aborted {
    /// Of a run under this seed and plan.
    pub fn of(seed: u64, plan: &[Fault], panicked: Panicked) -> Aborted {
        Aborted { seed, plan: plan.to_vec(), is_unplanted: false, panicked, breaking: Vec::new() }
    }

    fn after(self, searched: &Searched) -> Aborted {
        Aborted { breaking: searched.breaking.clone(), ..self }
    }
}

/// A run that was given up for too many events: nobody knows whether it would have come to rest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Circling {
    /// Its seed.
    pub seed: u64,
    /// Its faults, but for the last act.
    pub plan: Vec<Fault>,
}

/// What a search saw.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Searched {
    /// Runs made.
    pub runs: u64,
    /// Events in them.
    pub events: u64,
    /// Runs that were given up, since they had too many.
    pub given_up: u64,
    /// The first of them in each leg that was run here.
    pub circling: Vec<Circling>,
    /// Runs in which a checker gave up.
    pub unchecked: u64,
    /// Runs in which acknowledged writes were not read back: their clients had died, say.
    pub unaudited: u64,
    /// Runs that came to their horizon while a property still waited for something.
    pub undecided: u64,
    /// Runs that break a property without the planted bugs too, and are no findings.
    pub excused: u64,
    /// Simulated time in them.
    pub simulated: SimDuration,
    /// Different features of behaviour; of several legs, the most that one saw.
    pub features: usize,
    /// The first finding of each property.
    pub found: Vec<Found>,
    /// The first violating runs in each leg that was run here, counted within their legs. Two that
    /// break one property may have two causes.
    pub breaking: Vec<Found>,
    /// Violating runs by property.
    pub violating: BTreeMap<&'static str, u64>,
    /// How often each kind struck in each phase.
    pub hits: BTreeMap<Hit, u64>,
    /// How often each kind never struck.
    pub missed: BTreeMap<&'static str, u64>,
    /// Runs that came to each of the goals that should be reached sometimes.
    pub reached: BTreeMap<&'static str, u64>,
}

impl Searched {
    /// Every goal with the runs that came to it.
    pub fn goals(&self) -> impl Iterator<Item = (&'static str, u64)> {
        GOALS.iter().map(|(goal, _)| (*goal, self.reached.get(goal).copied().unwrap_or_default()))
    }
}

/// Runs of one seed whose plans begin alike.
struct Branch {
    seed: u64,
    /// What they were made from.
    plan: Vec<Fault>,
    /// The whole plan of each.
    futures: Vec<Vec<Fault>>,
}

impl Branch {
    /// Each future has all of the plan, and more.
    fn adding(seed: u64, plan: Vec<Fault>, more: impl Iterator<Item = Vec<Fault>>) -> Branch {
        let futures = more.map(|more| [plan.clone(), more].concat()).collect();
        Branch { seed, plan, futures }
    }
}

/// One run of a branch.
struct Tried {
    seed: u64,
    plan: Vec<Fault>,
    zero: SimTime,
    judged: Judged,
    /// It breaks something without a planted bug as well.
    is_excused: bool,
}

impl Search<'_> {
    /// Searches until the runs are used up, something is found, or somebody stops it.
    ///
    /// # Errors
    /// The first run that panicked.
    pub fn run(&self, pool: &Pool<'_>) -> Result<Searched, Aborted> {
        let mut searched = Searched::default();
        let mut corpus = Corpus::knowing(self.root, &self.known);
        // Nobody waits for steps that no run has taken yet.
        let none = (Vec::new(), Vec::new());
        let mut reached = Palette { steps: none.0, crash_points: none.1, ..self.palette.clone() };
        let calm = (self.warm)(self.root);
        reached.messages.retain(|message| calm.may_say(message));
        // Nor does anybody aim at a part that nobody plays in this design.
        let later = caught(self.root, &[], || {
            let mut later = calm.clone();
            later.advance(calm.now() + CAST_BY);
            later
        })?;
        for groups in
            reached.expendable.iter_mut().chain([&mut reached.targets, &mut reached.others])
        {
            groups.retain(|group| calm.has_somebody_in(group) || later.has_somebody_in(group));
        }
        reached.expendable.retain(|groups| !groups.is_empty());
        let mut round = 0;
        while searched.runs < self.runs && !pool.stop.load(Ordering::Relaxed) {
            let left = (self.runs - searched.runs).div_ceil(FUTURES).min(BRANCHES);
            let branches: Vec<Branch> = (0..left)
                .map(|nth| self.branch((&reached, &corpus), &calm, round * BRANCHES + nth))
                .collect();
            for tried in self.round(&branches, searched.runs, pool) {
                let tried = tried.map_err(|aborted| aborted.after(&searched))?;
                self.reach(&mut reached, &tried.judged.behaviour);
                Search::learn(tried, &mut corpus, &mut searched);
            }
            round += 1;
            if self.first && !searched.found.is_empty() {
                break;
            }
        }
        searched.features = corpus.features();
        Ok(searched)
    }

    /// Takes up the steps that a run has taken first.
    fn reach(&self, reached: &mut Palette, behaviour: &Behaviour) {
        for step in &self.palette.steps {
            if behaviour.has_step(step) && !reached.steps.contains(step) {
                reached.steps.push(step.clone());
                if let Trigger::Mark { mark, .. } = step {
                    reached.crash_points.push(mark.clone());
                }
            }
        }
    }

    /// A finding ends it behind its branch, and so does whoever stops the search: a whole round of
    /// a large design takes minutes. So many runs were `made` before.
    fn round(
        &self,
        branches: &[Branch],
        made: u64,
        pool: &Pool<'_>,
    ) -> Vec<Result<Tried, Aborted>> {
        let finds = |run: &Tried| !(run.is_excused || run.judged.violations.is_empty());
        let is_last = |branch: &Result<Vec<Tried>, Aborted>| match branch {
            Ok(runs) => self.first && runs.iter().any(finds),
            Err(_) => true,
        };
        let progress = |_| (pool.progress)(usize::try_from(made).unwrap_or(usize::MAX));
        let round = Pool { progress: &progress, ..*pool };
        let tried = round.run_until(branches.len(), |nth| self.explore(&branches[nth]), is_last);
        let tried = tried.expect("a branch catches the panics of its runs");
        let runs = |branch: Result<Vec<Tried>, Aborted>| match branch {
            Ok(runs) => runs.into_iter().map(Ok).collect(),
            Err(aborted) => vec![Err(aborted)],
        };
        tried.into_iter().flat_map(runs).collect()
    }

    fn branch(
        &self,
        (palette, corpus): (&Palette, &Corpus),
        calm: &Session,
        ordinal: u64,
    ) -> Branch {
        let mut draws = Drawer::new(palette, self.root, ordinal);
        let named = |by| Group::Process(calm.world().process_name(by).to_string());
        // Who is gone for good comes last, and is drawn anew.
        let past = |plan: &[Fault]| -> Vec<Fault> {
            plan.iter().filter(|fault| fault.until != End::Tolerated).cloned().collect()
        };
        if self.guided
            && ordinal.is_multiple_of(AT_A_STEP)
            && let Some(Way { seed, plan, step }) = corpus.ways.pick(&mut draws)
        {
            let plan = past(plan);
            let moment = Moment { at: step.at.since(calm.now()), by: named(step.by) };
            let more = (0..FUTURES).map(|_| draws.plan_against(&plan, &moment));
            return Branch::adding(*seed, plan.clone(), more);
        }
        let kept = if self.guided && draws.below(4) != 0 { corpus.pick(&mut draws) } else { None };
        let Some(kept) = kept else {
            let more = (0..FUTURES).map(|_| draws.plan(&[], SimDuration::ZERO));
            return Branch::adding(self.root.wrapping_add(ordinal), Vec::new(), more);
        };
        let Kept { seed, plan, sightings, .. } = kept;
        if !sightings.is_empty() && draws.below(3) != 0 {
            let moment = |_| {
                let sighting = draws.pick(sightings);
                let by = named(sighting.by);
                Moment { at: draws.about(sighting.at.since(calm.now())), by }
            };
            let moments: Vec<Moment> = (0..FUTURES).map(moment).collect();
            let plan = past(plan);
            let more = moments.iter().map(|moment| draws.plan_at(&plan, moment));
            return Branch::adding(*seed, plan.clone(), more);
        }
        let other = corpus.pick(&mut draws).map_or(&plan[..], |other| &other.plan);
        let futures = (0..FUTURES).map(|nth| match nth % 4 {
            3 => draws.spliced(plan, other),
            _ => draws.changed(plan, SimDuration::ZERO),
        });
        Branch { seed: *seed, futures: futures.collect(), plan: plan.clone() }
    }

    fn explore(&self, branch: &Branch) -> Result<Vec<Tried>, Aborted> {
        let seed = branch.seed;
        let mut warm = caught(seed, &branch.plan, || (self.warm)(seed))?;
        warm.add_faults(&[looked_after()]);
        let zero = warm.now();
        // Armed while the plan is open, that last act needs a fault to end before it. So a run
        // without faults goes on to its horizon, and shows a sweep all its steps.
        warm.advance(zero);
        let mut trunk = Trunk::new(warm, &branch.plan);
        let mut futures = Vec::from_iter(branch.futures.iter().enumerate());
        futures.sort_by_cached_key(|(_, plan)| trunk.parts_at(plan));
        let run = |(nth, plan): (usize, &Vec<Fault>)| {
            let judged = caught(seed, plan, || trunk.fork(plan).judge())?;
            let is_excused = !judged.violations.is_empty()
                && caught(seed, plan, || self.breaks_honest(seed, plan))
                    .map_err(|aborted| Aborted { is_unplanted: true, ..aborted })?;
            Ok((nth, Tried { seed, plan: plan.clone(), zero, judged, is_excused }))
        };
        let tried: BTreeMap<_, _> = futures.into_iter().map(run).collect::<Result<_, _>>()?;
        Ok(tried.into_values().collect())
    }

    fn breaks_honest(&self, seed: u64, plan: &[Fault]) -> bool {
        self.honest.is_some_and(|warm| {
            let mut run = warm(seed);
            run.add_faults(&[looked_after()]);
            run.add_faults(plan);
            !run.judge().violations.is_empty()
        })
    }

    fn learn(tried: Tried, corpus: &mut Corpus, searched: &mut Searched) {
        let Tried { seed, plan, zero, judged, is_excused } = tried;
        searched.runs += 1;
        searched.events += judged.events;
        searched.given_up += u64::from(judged.given_up);
        let gave_up = |gap: &Gap| matches!(gap, Gap::CheckerGaveUp { .. });
        searched.unchecked += u64::from(judged.gaps.iter().any(gave_up));
        let unread = |gap: &Gap| matches!(gap, Gap::AuditIncomplete { .. });
        searched.unaudited += u64::from(judged.gaps.iter().any(unread));
        let unseen = judged.gaps.iter().any(|gap| matches!(gap, Gap::Unseen { .. }));
        searched.undecided += u64::from(unseen && !judged.given_up && judged.violations.is_empty());
        searched.excused += u64::from(is_excused);
        searched.simulated += judged.ended_at.since(zero);
        for hit in judged.behaviour.hits() {
            *searched.hits.entry(*hit).or_default() += 1;
        }
        for goal in judged.reached.goals() {
            *searched.reached.entry(goal).or_default() += 1;
        }
        for (injury, fault) in judged.fates_of(&plan) {
            if matches!(injury.fate, Fate::NeverStruck(_)) {
                *searched.missed.entry(fault.kind.name()).or_default() += 1;
            }
        }
        if is_excused {
            return;
        }
        let broken: BTreeSet<_> = judged.violations.iter().map(|found| found.property).collect();
        for property in broken {
            *searched.violating.entry(property).or_default() += 1;
        }
        if let Some(violation) = judged.violations.first() {
            let (run, events) = (searched.runs, searched.events);
            let found = Found { run, events, seed, plan, violation: violation.clone() };
            let is_same = |kept: &Found| kept.seed == seed && kept.plan == found.plan;
            let is_first = !searched.has_found(violation.property);
            let has_room = is_first || searched.breaking.len() < BREAKING_MAX;
            if has_room && !searched.breaking.iter().any(is_same) {
                searched.breaking.push(found.clone());
            }
            if is_first {
                searched.found.push(found);
            }
            return; // nobody goes on from there
        }
        if judged.given_up {
            let run = Circling { seed, plan };
            if searched.circling.len() < CIRCLING_MAX && !searched.circling.contains(&run) {
                searched.circling.push(run);
            }
            return;
        }
        let struck = judged.fates_of(&plan).filter(|of| matches!(of.0.fate, Fate::Struck { .. }));
        let struck: Vec<Fault> = struck.map(|of| of.1.clone()).collect();
        corpus.ways.learn(judged.behaviour.steps(), seed, &struck);
        corpus.learn(judged.behaviour.features(), seed, struck);
    }
}

/// A panic is worth little without the faults that led to it.
fn caught<T>(seed: u64, plan: &[Fault], run: impl FnOnce() -> T) -> Result<T, Aborted> {
    catch_unwind(AssertUnwindSafe(run))
        .map_err(|cause| Aborted::of(seed, plan, Panicked::of(0, cause.as_ref())))
}
