//! Design: what a search runs, read from a scenario file.
//!
//! Here: the scenario without the faults that injure, its warm runs, a search over it.
//! Never here: flags, files that are written.
//! Modelled on: `hadr check --prove`, which sets over a design what anybody could.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::super::common::{SetArgs, read_scenario};
use super::super::which::{check_plants, planted};
use super::super::{Failure, caught};
use crate::campaign::finding::Workbench;
use crate::campaign::fuzz::about::About;
use crate::campaign::fuzz::leg::Leg;
use crate::campaign::fuzz::{Aborted, Depth, Search, Searched};
use crate::campaign::pool::{Panicked, Pool};
use crate::campaign::shrink::Case;
use crate::engine::time::SimDuration;
use crate::faults::draw::{Rare, looked_after};
use crate::faults::{Fault, Kind};
use crate::oracle::sometimes::HEALED;
use crate::runner::{Session, Watch};
use crate::scenario::model::Finding;
use crate::scenario::{Scenario, Vocabulary};
use crate::systems::Registry;

/// A scenario to be searched.
#[derive(Clone)]
pub(super) struct Design {
    pub(super) file: String,
    pub(super) set: SetArgs,
    pub(super) plants: Vec<String>,
    pub(super) registry: Arc<Registry>,
    pub(super) words: Vocabulary,
    /// The command that repeats it.
    pub(super) reproduce: String,
    /// Where its findings are written.
    pub(super) folder: PathBuf,
}

/// What a search is told.
#[derive(Clone, Copy, Debug)]
pub(super) struct Manner<'a> {
    pub(super) root: u64,
    pub(super) runs: u64,
    /// Of one leg.
    pub(super) leg_runs: u64,
    pub(super) guided: bool,
    pub(super) first: bool,
    /// Systematic instead of drawn.
    pub(super) sweep: Option<Depth>,
    /// What is drawn beside the usual kinds, in any order.
    pub(super) also: &'a [Rare],
}

/// After so many runs a search begins anew, unless it is told otherwise.
pub(super) const LEG_RUNS: u64 = 65_536;

impl Manner<'_> {
    pub(super) const fn legs(self) -> u64 {
        match self.sweep {
            None => self.runs.div_ceil(self.leg_runs),
            Some(depth) => depth.legs(),
        }
    }
}

/// What is stuck shows only when its grace is over: twenty minutes after the last heal at most.
const HORIZON_MIN: SimDuration = SimDuration::from_secs(1_500);
const HORIZON: &str = "run.horizon=";

/// What a search has added to the plan of a finding.
fn drawn(finding: &Scenario) -> Vec<Fault> {
    let is_drawn = |fault: &&Fault| !fault.brings_up() && **fault != looked_after();
    let mut plan: Vec<Fault> = finding.faults.iter().filter(is_drawn).cloned().collect();
    for changed in plan.iter_mut().filter(|fault| fault.name == looked_after().name) {
        changed.name.push_str(" as written"); // a search adds its own
    }
    plan
}

impl Design {
    /// With a horizon that is far enough, unless one is set.
    pub(super) fn open(
        (file, set): (&str, SetArgs),
        plants: &[String],
        registry: Registry,
        (reproduce, folder): (String, &Path),
    ) -> Result<Design, Failure> {
        check_plants(plants, &registry)?;
        let (words, registry) = (Vocabulary::of(&registry), Arc::new(registry));
        let (file, plants, folder) = (file.to_string(), plants.to_vec(), folder.to_path_buf());
        let mut design = Design { file, set, plants, registry, words, reproduce, folder };
        design.plants = planted(&design.as_written()?.plants, &design.plants);
        let is_set = design.set.sets.iter().any(|set| set.starts_with(HORIZON));
        if !is_set && design.read(&[])?.run.horizon < HORIZON_MIN {
            design.set.sets.push(format!("{HORIZON}{}s", HORIZON_MIN.as_millis() / 1_000));
        }
        Ok(design)
    }

    /// Why it says little if a search has found nothing.
    pub(super) fn doubt(&self, searched: &Searched) -> Result<Option<&'static str>, Failure> {
        let scenario = self.read(&[])?;
        let calm = || self.warm(&[], 0);
        // There a run in which something stays away is given up before that is overdue.
        let is_busy = 0 < searched.given_up && calm().is_some_and(|run| !run.lasts(HORIZON_MIN));
        let doubts = [
            (scenario.loads.is_empty(), "the design has no workload to detect an outage"),
            (searched.hits.is_empty(), "no fault was injected"),
            (!searched.reached.contains_key(HEALED), "every run ended with a fault still active"),
            (
                calm().is_some_and(Session::goes_unasked),
                "a service received no requests; raise its workload rate",
            ),
            (is_busy, "the event limit is reached within 25 min; lower the workload rate"),
            (searched.runs < 2 * searched.given_up, "most runs were aborted at the event limit"),
            (searched.runs < 2 * searched.unaudited, "most runs could not read back every write"),
            (searched.runs < 2 * searched.excused, "most runs also fail without the injected bugs"),
            (
                searched.runs < 100 * searched.unchecked,
                "a checker reached its limit in over 1% of runs",
            ),
            (
                scenario.run.horizon < HORIZON_MIN,
                "detecting a failure to recover needs a run.horizon of at least 25m",
            ),
            (
                searched.runs < 10 * searched.undecided,
                "over 10% of runs ended with a liveness check pending; increase run.horizon",
            ),
        ];
        Ok(doubts.into_iter().find_map(|(is_so, why)| is_so.then_some(why)))
    }

    /// With more set over it, and the clock without jitter.
    pub(super) fn read(&self, sets: &[String]) -> Result<Scenario, Failure> {
        let mut all = self.set.clone();
        all.sets.push("run.jitter=0s".to_string());
        all.sets.extend(sets.iter().cloned());
        let scenario = read_scenario(&self.file, &all, &self.words)?;
        Ok(Scenario { plants: self.plants.clone(), ..(*scenario).clone() })
    }

    /// With the plants that its file names.
    pub(super) fn as_written(&self) -> Result<Arc<Scenario>, Failure> {
        read_scenario(&self.file, &self.set, &self.words)
    }

    /// What its releases are known to do wrong is left out from now on.
    pub(super) fn leave_out_known(&mut self) -> Result<(), Failure> {
        let mended = self.words.mended(&self.read(&[])?);
        self.set.sets.extend(mended);
        Ok(())
    }

    /// The same without the faults that injure.
    pub(super) fn calm(&self, sets: &[String]) -> Result<Arc<Scenario>, Failure> {
        let mut scenario = self.read(sets)?;
        scenario.faults.retain(Fault::brings_up);
        Ok(Arc::new(scenario))
    }

    /// A drawn plan with what brings the design up, and who looks after it.
    pub(super) fn whole(&self, plan: &[Fault]) -> Result<Vec<Fault>, Failure> {
        Ok([&self.calm(&[])?.faults[..], &[looked_after()], plan].concat())
    }

    /// So many runs with its own faults at other moments, until one breaks that property.
    pub(super) fn about(
        &self,
        finding: &Finding,
        runs: u64,
        pool: &Pool<'_>,
    ) -> Result<About, Failure> {
        let (scenario, calm) = (self.read(&[])?, self.calm(&[])?);
        let warm = |seed| {
            Session::warm(calm.clone(), self.registry.clone(), seed).expect("it was run before")
        };
        let search = Search {
            warm: &warm,
            honest: None,
            known: vec![drawn(&scenario)],
            palette: &scenario.palette(&self.words),
            root: finding.seed,
            runs,
            guided: false,
            first: false,
        };
        search.about(&finding.property, pool).map_err(|aborted| self.store_aborted(&aborted))
    }

    /// Whether a search gives up the run of its own faults, in which more rests than in one that
    /// explains.
    pub(super) fn gives_up(&self, seed: u64) -> Result<bool, Failure> {
        let case = Case { sets: Vec::new(), plan: drawn(&self.read(&[])?) };
        let warm = |sets: &[String]| self.warm(sets, seed);
        caught(self.reproduce.clone(), || {
            Ok(Workbench::new(&warm).judge(&case).is_some_and(|run| run.given_up))
        })
    }

    /// A warm run under a seed; `None`: what is set makes no scenario.
    pub(super) fn warm(&self, sets: &[String], seed: u64) -> Option<Session> {
        Session::warm(self.calm(sets).ok()?, self.registry.clone(), seed).ok()
    }

    /// Kinds of message that somebody sends when each daemon is restarted in turn; what is said
    /// often stands there several times, to be drawn more often.
    fn heard(&self, seed: u64) -> Result<Vec<String>, Failure> {
        let restarts =
            "{kind=\"restart\",target=\"everything\",at=\"1s\",down=\"3s\",pause=\"12s\"}";
        let plan = self.read(&[format!("fault=[{restarts}]")])?.faults;
        let mut scenario = self.calm(&[])?;
        Arc::make_mut(&mut scenario).faults.extend(plan.iter().cloned());
        let watch = Watch { census: true, ..Watch::default() };
        let session = Session::open(scenario, self.registry.clone(), seed, watch);
        let bad = |why| Failure::BadInput(format!("{}: {why}", self.file));
        let session = session.map_err(bad)?;
        let census =
            catch_unwind(AssertUnwindSafe(|| session.finish().census)).map_err(|cause| {
                let panicked = Panicked::of(0, cause.as_ref());
                self.store_aborted(&Aborted::of(seed, &plan, panicked))
            })?;
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        // A finding has to name them: those of an interface that nobody has registered stay out.
        for row in census.into_iter().filter(|row| self.words.messages.contains(&row.kind)) {
            *counts.entry(row.kind).or_default() += row.count;
        }
        let tickets = |(kind, count): (String, u64)| {
            std::iter::repeat_n(kind, usize::try_from(count.ilog2()).expect("a logarithm") + 1)
        };
        Ok(counts.into_iter().flat_map(tickets).collect())
    }

    /// Looks for faults that break it.
    pub(super) fn search(&self, how: Manner<'_>, pool: &Pool<'_>) -> Result<Searched, Failure> {
        self.search_knowing(&[], how, pool)
    }

    /// The same, where the first legs have run elsewhere.
    pub(super) fn search_knowing(
        &self,
        legs: &[Leg],
        how: Manner<'_>,
        pool: &Pool<'_>,
    ) -> Result<Searched, Failure> {
        let (mut searched, mut known) = (Searched::default(), legs.iter());
        for nth in 0..how.legs() {
            let told = known.next();
            if let Some(leg) = told.filter(|leg| !leg.has_news(&searched)) {
                searched.add(leg, Vec::new());
            } else {
                let leg = self.leg(nth, how, pool);
                let leg = leg.inspect_err(|_| self.rescue(&searched.breaking, pool.jobs))?;
                searched.add(&Leg::of(&leg), leg.found);
                searched.circling.extend(leg.circling);
                searched.breaking.extend(leg.breaking);
            }
            let is_stopped = pool.stop.load(Ordering::Relaxed);
            if !is_stopped && told.is_some_and(|leg| leg.has_news(&searched)) {
                return Err(Failure::BadInput(format!(
                    "a finding in batch {nth} of the shards did not reproduce; use the same \
                     build of hadr and check that custom processes are deterministic"
                )));
            }
            if is_stopped || how.first && !searched.found.is_empty() {
                break;
            }
        }
        Ok(searched)
    }

    /// One leg of a search.
    pub(super) fn leg(
        &self,
        nth: u64,
        how: Manner<'_>,
        pool: &Pool<'_>,
    ) -> Result<Searched, Failure> {
        let scenario = self.read(&[])?;
        let calm = self.calm(&[])?;
        let opened = Session::open(calm.clone(), self.registry.clone(), how.root, Watch::default());
        let opened = opened.map_err(|why| Failure::BadInput(format!("{}: {why}", self.file)))?;
        let mut palette = scenario.palette(&self.words);
        palette.commands.retain(|(command, arguments)| {
            opened.takes(&Kind::Admin { command: command.clone(), arguments: arguments.clone() })
        });
        palette.messages = self.heard(how.root)?;
        palette.also = Rare::ALL.into_iter().filter(|rare| how.also.contains(rare)).collect();
        if palette.also.contains(&Rare::Typo) {
            palette.typos = opened.aimed(&palette.typos);
        }
        let warm_of = |scenario: Arc<Scenario>| {
            move |seed| {
                let session = Session::warm(scenario.clone(), self.registry.clone(), seed);
                session.expect("it was built before")
            }
        };
        let honest = warm_of(Arc::new(Scenario { plants: Vec::new(), ..(*calm).clone() }));
        let warm = warm_of(calm);
        let Manner { root, runs, leg_runs, guided, first, sweep, .. } = how;
        let (root, runs) = match sweep {
            None => (root.wrapping_add(nth << 32), leg_runs.min(runs - nth * leg_runs)),
            Some(_) => (root, runs),
        };
        let search = Search {
            warm: &warm,
            honest: if self.plants.is_empty() { None } else { Some(&honest) },
            known: vec![drawn(&scenario)],
            palette: &palette,
            root,
            runs,
            guided,
            first,
        };
        let searched = match sweep {
            None => search.run(pool),
            Some(_) => search.sweep(nth, pool),
        };
        searched
            .inspect_err(|aborted| self.rescue(&aborted.breaking, pool.jobs))
            .map_err(|aborted| self.store_aborted(&aborted))
    }
}
