//! Loads the scenario to fuzz, warms it up without faults and runs the campaign's batches.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use hadr_campaign::pool::{Panicked, Pool};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_faults::draw::{Rare, final_supervision};
use hadr_faults::{Fault, Kind};
use hadr_fuzz::accepted::{Accepted, beyond_promises, exceeded};
use hadr_fuzz::aimed::run_aimed;
use hadr_fuzz::batch::BatchSummary;
use hadr_fuzz::cause::{CauseGroup, Causes};
use hadr_fuzz::finding::CaseRunner;
use hadr_fuzz::neighbours::NeighbourReport;
use hadr_fuzz::shrink::Case;
use hadr_fuzz::triage::Triage;
use hadr_fuzz::{AbortedRun, Depth, FailingRun, FuzzReport, Search};
use hadr_integrations::known_bugs;
use hadr_integrations::simplifications::scripts;
use hadr_oracle::sometimes::HEALED;
use hadr_report::fuzz::causes::Acceptance;
use hadr_runner::{Session, Watch};
use hadr_scenario::model::Finding;
use hadr_scenario::{DataDamage, Override, Scenario, Vocabulary};

use super::runbook::{has_untested_step, is_in_every_run};
use super::{accepted, external};
use crate::error::{Error, catch_panic};
use crate::load::read_scenario_with;
use crate::run_spec::{check_bug_names, merge_bug_names};

/// The arguments of [`FuzzTarget::open`], which become the fields of the same names.
pub(crate) struct TargetSpec<'a> {
    pub(crate) file: &'a str,
    pub(crate) sets: &'a [String],
    pub(crate) injected_bugs: &'a [String],
    pub(crate) reproduce: String,
    pub(crate) folder: &'a Path,
}

/// A scenario to fuzz, with the settings of its campaign.
#[derive(Clone)]
pub(crate) struct FuzzTarget {
    pub(crate) file: String,
    pub(crate) sets: Vec<Override>,
    pub(crate) injected_bugs: Vec<String>,
    pub(crate) registry: Arc<Registry>,
    pub(crate) vocabulary: Vocabulary,
    /// The command that reproduces the campaign.
    pub(crate) reproduce: String,
    /// Where its findings are written.
    pub(crate) folder: PathBuf,
    pub(crate) accepted: Vec<Accepted>,
    /// Replaces the default event limit of a run.
    pub(crate) events_max: Option<u64>,
}

/// The results of a campaign or of one batch.
#[derive(Default)]
pub(crate) struct Searched {
    pub(crate) report: FuzzReport,
    pub(crate) causes: Causes,
}

impl Searched {
    pub(crate) fn summary(&self) -> BatchSummary {
        BatchSummary::of(&self.report).with_causes(self.causes.clone())
    }

    pub(crate) fn add(&mut self, batch: &BatchSummary, found: Vec<FailingRun>) {
        self.causes.add(batch.causes(), (self.report.runs, self.report.events));
        self.report.add(batch, found);
    }

    fn lacks_finding_of(&self, batch: &BatchSummary) -> bool {
        batch.has_new_finding(&self.report) || batch.causes().has_new(&self.causes)
    }

    /// The first run of each cause that is not accepted.
    pub(crate) fn findings(&self) -> Vec<(FailingRun, CauseGroup)> {
        let with_run = |mut group: CauseGroup| {
            (group.first.take().expect("a batch with a new cause is rerun"), group)
        };
        self.causes.findings().into_iter().map(with_run).collect()
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct SearchOptions<'a> {
    pub(crate) base_seed: u64,
    pub(crate) runs: u64,
    /// Runs per batch.
    pub(crate) batch_runs: u64,
    pub(crate) guided: bool,
    pub(crate) first: bool,
    /// Enumerates faults systematically instead of sampling them.
    pub(crate) sweep: Option<Depth>,
    /// Opt-in fault kinds, in any order.
    pub(crate) also: &'a [Rare],
}

/// The default number of runs per independent batch.
pub(crate) const BATCH_RUNS: u64 = 65_536;

impl SearchOptions<'_> {
    pub(crate) const fn batches(self) -> u64 {
        match self.sweep {
            None => self.runs.div_ceil(self.batch_runs),
            Some(depth) => depth.batches(),
        }
    }
}

/// A liveness violation shows only after its grace period, up to twenty minutes after the last
/// heal.
const HORIZON_MIN: SimDuration = SimDuration::from_secs(1_500);
pub(super) const HORIZON: &[&str] = &["run", "horizon"];

/// A schedule has exact times, so that its saved file repeats the run.
pub(super) fn no_jitter() -> Override {
    Override::new(&["run", "jitter"], "0s")
}

/// The faults of a finding, without those of every run and the fuzzer's supervisor.
fn generated_faults(finding: &Scenario) -> Vec<Fault> {
    let released = Fault {
        name: hadr_migrate::findings::OLD_SUPERVISOR_NAME.to_string(),
        ..final_supervision()
    };
    let is_generated = |fault: &&Fault| {
        !is_in_every_run(fault, finding) && ![&released, &final_supervision()].contains(fault)
    };
    let mut plan: Vec<Fault> = finding.faults.iter().filter(is_generated).cloned().collect();
    for changed in plan.iter_mut().filter(|fault| fault.name == final_supervision().name) {
        // The fuzzer adds its own supervisor under this name.
        changed.name.push_str(" as written");
    }
    plan
}

impl FuzzTarget {
    /// Loads the design and raises its horizon to `HORIZON_MIN`, unless `--set` specifies one.
    pub(crate) fn open(spec: TargetSpec<'_>, registry: Registry) -> Result<FuzzTarget, Error> {
        check_bug_names(spec.injected_bugs, &registry)?;
        let mut target = FuzzTarget {
            file: spec.file.to_string(),
            sets: Override::all_written(spec.sets),
            injected_bugs: spec.injected_bugs.to_vec(),
            vocabulary: Vocabulary::of(&registry),
            registry: Arc::new(registry),
            reproduce: spec.reproduce,
            folder: spec.folder.to_path_buf(),
            accepted: beyond_promises(),
            events_max: None,
        };
        target.injected_bugs =
            merge_bug_names(&target.as_written()?.injected_bugs, &target.injected_bugs);
        // The simulated servers keep their data, so no property could show its loss.
        if target.read(&[])?.faults.iter().any(|fault| DataDamage::of(fault).is_some()) {
            return Err(Error::InvalidInput(format!(
                "{}: the effect of destroy-data and detect-corruption is computed, so it cannot be \
                 fuzzed; use `hadr compare`, or remove the faults with --set 'fault=[]'",
                target.file
            )));
        }
        let is_set = target.sets.iter().any(|set| set.is_within(HORIZON));
        if !is_set && target.read(&[])?.run.horizon < HORIZON_MIN {
            target
                .sets
                .push(Override::new(HORIZON, format!("{}s", HORIZON_MIN.as_millis() / 1_000)));
        }
        Ok(target)
    }

    /// Adds the entries of a file of accepted findings.
    pub(crate) fn accept(&mut self, file: &str) -> Result<(), Error> {
        let entries = accepted::read(file, &self.read(&[])?.name)?;
        self.accepted.splice(..0, entries);
        Ok(())
    }

    /// The accepted findings, and how often each occurred.
    pub(crate) fn acceptance<'a>(&'a self, searched: &'a Searched) -> Acceptance<'a> {
        Acceptance {
            accepted: &self.accepted,
            causes: &searched.causes,
            runs: searched.report.runs,
            file: &self.file,
            reproduce: &self.reproduce,
        }
    }

    /// The indices of the accepted findings that occurred significantly more often than they may.
    pub(crate) fn exceeded(&self, searched: &Searched) -> Vec<usize> {
        exceeded(&self.accepted, &searched.causes, searched.report.runs)
    }

    /// The first run of each cause that is not accepted, or that has exceeded its share.
    pub(crate) fn findings(&self, searched: &Searched) -> Vec<(FailingRun, CauseGroup)> {
        let too_frequent = self.exceeded(searched).into_iter().filter_map(|index| {
            let mut group =
                searched.causes.accepted_by(index).find(|it| it.first.is_some())?.clone();
            group.runs = searched.causes.accepted_runs(index);
            Some((group.first.take()?, group))
        });
        searched.findings().into_iter().chain(too_frequent).collect()
    }

    /// The reason, if any, why a campaign without findings is inconclusive.
    pub(crate) fn inconclusive_reason(
        &self,
        searched: &FuzzReport,
    ) -> Result<Option<&'static str>, Error> {
        let scenario = self.read(&[])?;
        let fault_free = || self.warm(&[], 0);
        // Such a design reaches the event limit before a failure to recover can be detected.
        let is_busy = 0 < searched.given_up
            && fault_free().is_some_and(|run| !run.stays_within_event_limit(HORIZON_MIN));
        let reasons = [
            (scenario.loads.is_empty(), "the design has no workload to detect an outage"),
            (searched.hits.is_empty(), "no fault was injected"),
            (!searched.reached.contains_key(HEALED), "every run ended with a fault still active"),
            (
                fault_free().is_some_and(Session::has_idle_service),
                "a service received no requests; raise its workload rate",
            ),
            (
                is_busy,
                "the event limit is reached within 25 min; lower the load or raise --max-events",
            ),
            (
                0 < searched.given_up,
                "some runs were aborted at the event limit; raise --max-events",
            ),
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
            (has_untested_step(&scenario, searched), "a runbook step had no fault; raise --runs"),
            (
                external::lacks_handover(&scenario, searched),
                "in every run, only one copy of the program acted as the leader; if the copies \
                 share an ID, put {hadr.name} in their arguments, or else raise --runs",
            ),
        ];
        Ok(reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason)))
    }

    /// Like `inconclusive_reason`, but also considers that a run ends at an accepted violation.
    pub(crate) fn doubt(&self, searched: &Searched) -> Result<Option<&'static str>, Error> {
        let accepted = (0..self.accepted.len()).map(|index| searched.causes.accepted_runs(index));
        if 9 * searched.report.runs < 10 * accepted.sum::<u64>() {
            return Ok(Some("over 90% of runs ended at an accepted finding; fix or avoid it"));
        }
        self.inconclusive_reason(&searched.report)
    }

    /// Loads the scenario with additional overrides and `run.jitter` set to zero.
    pub(crate) fn read(&self, sets: &[Override]) -> Result<Scenario, Error> {
        let mut all = self.sets.clone();
        all.push(no_jitter());
        all.extend(sets.iter().cloned());
        let scenario = read_scenario_with(&self.file, &all, &self.vocabulary)?;
        Ok(Scenario { injected_bugs: self.injected_bugs.clone(), ..(*scenario).clone() })
    }

    /// Loads the scenario with only the injected bugs that its file names.
    pub(crate) fn as_written(&self) -> Result<Arc<Scenario>, Error> {
        read_scenario_with(&self.file, &self.sets, &self.vocabulary)
    }

    /// Adds overrides that patch the known upstream bugs.
    pub(crate) fn patch_known_bugs(&mut self) -> Result<(), Error> {
        let patches = self.vocabulary.patched(&self.read(&[])?);
        self.sets.extend(patches);
        Ok(())
    }

    /// Loads the scenario, keeping only the faults that set it up or start a fuzzed runbook.
    pub(crate) fn fault_free(&self, sets: &[Override]) -> Result<Arc<Scenario>, Error> {
        let mut scenario = self.read(sets)?;
        let kept = scenario.faults.iter().filter(|fault| is_in_every_run(fault, &scenario));
        scenario.faults = kept.cloned().collect();
        Ok(Arc::new(scenario))
    }

    /// Prepends the set-up steps and the supervisor to a generated schedule.
    pub(crate) fn full_schedule(&self, plan: &[Fault]) -> Result<Vec<Fault>, Error> {
        Ok([&self.fault_free(&[])?.faults[..], &[final_supervision()], plan].concat())
    }

    /// Retries the finding with up to `runs` other fault timings, until one violates its property.
    pub(crate) fn vary_timings(
        &self,
        finding: &Finding,
        runs: u64,
        pool: &Pool<'_>,
    ) -> Result<NeighbourReport, Error> {
        let (scenario, fault_free) = (self.read(&[])?, self.fault_free(&[])?);
        let warm = |seed| {
            Session::warm(fault_free.clone(), self.registry.clone(), seed)
                .expect("it was run before")
        };
        let search = Search {
            warm: &warm,
            honest: None,
            known: vec![generated_faults(&scenario)],
            palette: &scenario.fault_space(&self.vocabulary),
            root: finding.seed,
            runs,
            guided: false,
            first: false,
        };
        search.neighbours(&finding.property, pool).map_err(|aborted| self.store_aborted(&aborted))
    }

    /// Whether the scenario's own faults reach the event limit when run as the fuzzer does, which
    /// fast-forwards more than a traced run.
    pub(crate) fn reaches_event_limit(&self, seed: u64) -> Result<bool, Error> {
        let case = Case { sets: Vec::new(), plan: generated_faults(&self.read(&[])?) };
        let warm = |sets: &[Override]| self.warm(sets, seed);
        catch_panic(self.reproduce.clone(), || {
            Ok(CaseRunner::new(&warm).judge(&case).is_some_and(|run| run.given_up))
        })
    }

    /// Returns a warmed-up session, or `None` if the overrides make the scenario invalid.
    pub(crate) fn warm(&self, sets: &[Override], seed: u64) -> Option<Session> {
        self.warm_scenario(self.fault_free(sets).ok()?, seed)
    }

    fn warm_scenario(&self, scenario: Arc<Scenario>, seed: u64) -> Option<Session> {
        let mut session = Session::warm(scenario, self.registry.clone(), seed).ok()?;
        if let Some(events) = self.events_max {
            session.limit_further_events(events);
        }
        Some(session)
    }

    /// The message kinds sent during a rolling restart. Frequent kinds are repeated so that they
    /// are sampled more often.
    fn observed_message_kinds(&self, seed: u64) -> Result<Vec<String>, Error> {
        let restarts = toml_edit::InlineTable::from_iter([
            ("kind", "restart"),
            ("target", "everything"),
            ("at", "1s"),
            ("down", "3s"),
            ("pause", "12s"),
        ]);
        let plan = self
            .read(&[Override::new(&["fault"], toml_edit::Array::from_iter([restarts]))])?
            .faults;
        let mut scenario = self.fault_free(&[])?;
        Arc::make_mut(&mut scenario).faults.extend(plan.iter().cloned());
        let watch = Watch { census: true, ..Watch::default() };
        let session = Session::open(scenario, self.registry.clone(), seed, watch);
        let bad = |reason| Error::build(&self.file, reason);
        let session = session.map_err(bad)?;
        let message_counts =
            catch_unwind(AssertUnwindSafe(|| session.finish().census)).map_err(|cause| {
                let panicked = Panicked::of(0, cause.as_ref());
                self.store_aborted(&AbortedRun::of(seed, &plan, panicked))
            })?;
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        // Skip unregistered interfaces, because a saved finding could not name their messages.
        for row in
            message_counts.into_iter().filter(|row| self.vocabulary.messages.contains(&row.kind))
        {
            *counts.entry(row.kind).or_default() += row.count;
        }
        let weighted = |(kind, count): (String, u64)| {
            std::iter::repeat_n(kind, usize::try_from(count.ilog2()).expect("a logarithm") + 1)
        };
        Ok(counts.into_iter().flat_map(weighted).collect())
    }

    /// Searches for fault schedules that violate a property.
    pub(crate) fn search(
        &self,
        options: SearchOptions<'_>,
        pool: &Pool<'_>,
    ) -> Result<Searched, Error> {
        self.search_with_batches(&[], options, pool)
    }

    /// Like `search`, but reuses batch results from shards. Only batches with new findings are
    /// rerun.
    pub(crate) fn search_with_batches(
        &self,
        batches: &[BatchSummary],
        options: SearchOptions<'_>,
        pool: &Pool<'_>,
    ) -> Result<Searched, Error> {
        let (mut searched, mut known) = (Searched::default(), batches.iter());
        for nth in 0..options.batches() {
            let saved = known.next();
            if let Some(batch) = saved.filter(|batch| !searched.lacks_finding_of(batch)) {
                searched.add(batch, Vec::new());
            } else {
                let batch = self.batch(nth, options, pool);
                let batch = batch.inspect_err(|_| {
                    self.store_after_failure(&searched.report.breaking, pool.jobs)
                })?;
                searched.add(&batch.summary(), batch.report.found);
                searched.report.circling.extend(batch.report.circling);
                searched.report.breaking.extend(batch.report.breaking);
            }
            let is_stopped = pool.stop.load(Ordering::Relaxed);
            if !is_stopped && saved.is_some_and(|batch| searched.lacks_finding_of(batch)) {
                return Err(Error::InvalidInput(format!(
                    "a finding in batch {nth} of the shards did not reproduce; use the same \
                     build of hadr and check that custom processes are deterministic"
                )));
            }
            if is_stopped || options.first && !searched.report.found.is_empty() {
                break;
            }
        }
        Ok(searched)
    }

    /// Runs one independent batch.
    pub(crate) fn batch(
        &self,
        nth: u64,
        options: SearchOptions<'_>,
        pool: &Pool<'_>,
    ) -> Result<Searched, Error> {
        let scenario = self.read(&[])?;
        let fault_free = self.fault_free(&[])?;
        let opened = Session::open(
            fault_free.clone(),
            self.registry.clone(),
            options.base_seed,
            Watch::default(),
        );
        let opened = opened.map_err(|reason| Error::build(&self.file, reason))?;
        let mut fault_space = scenario.fault_space(&self.vocabulary);
        fault_space.commands.extend(scripts::fencing_faults(&scenario));
        fault_space.commands.extend(external::fencing_faults(&scenario));
        self.aim_at_runbook(&mut fault_space, options.base_seed)?;
        let mut accepts = opened.fault_filter();
        fault_space.commands.retain(|(command, arguments)| {
            accepts(&Kind::Admin { command: command.clone(), arguments: arguments.clone() })
        });
        fault_space.messages = self.observed_message_kinds(options.base_seed)?;
        fault_space.also =
            Rare::ALL.into_iter().filter(|rare| options.also.contains(rare)).collect();
        if fault_space.also.contains(&Rare::Typo) {
            fault_space.typos = opened.effective_misconfigurations(&fault_space.typos);
        }
        let warm_of = |scenario: Arc<Scenario>| {
            move |seed| self.warm_scenario(scenario.clone(), seed).expect("it was built before")
        };
        let with_bugs = |bugs: &[String]| {
            warm_of(Arc::new(Scenario { injected_bugs: bugs.to_vec(), ..(*fault_free).clone() }))
        };
        let (warm, without_bugs) = (with_bugs(&self.injected_bugs), with_bugs(&[]));
        let with_bugs = |bugs: &[String], seed| with_bugs(bugs)(seed);
        let patches = self.vocabulary.patched(&scenario);
        let patched = warm_of(self.fault_free(&patches)?);
        let known_bugs = known_bugs::of_design(&scenario);
        let with_fixes = |bugs: &[String], seed| with_bugs(&known_bugs::fixes(bugs), seed);
        let accepted = Vec::from_iter(self.accepted.iter().map(|entry| entry.cause.clone()));
        let mut triage = Triage::default();
        triage.accepted = &accepted;
        if !self.injected_bugs.is_empty() {
            triage.injected = Some((&self.injected_bugs, &with_bugs));
        }
        if !patches.is_empty() {
            triage.patched = Some(&patched);
            triage.known_bugs = Some((&known_bugs, &with_fixes));
        }
        let SearchOptions { base_seed, runs, batch_runs, guided, first, sweep, .. } = options;
        let (base_seed, runs) = match sweep {
            None => (base_seed.wrapping_add(nth << 32), batch_runs.min(runs - nth * batch_runs)),
            Some(_) => (base_seed, runs),
        };
        let aimed = self.aimed_schedules(&fault_space.messages)?;
        let search = Search {
            warm: &warm,
            honest: if self.injected_bugs.is_empty() { None } else { Some(&without_bugs) },
            known: vec![generated_faults(&scenario)],
            palette: &fault_space,
            root: base_seed,
            runs,
            guided,
            first,
        };
        let searched = match sweep {
            None if guided => run_aimed(&search, &aimed, &triage, pool),
            None => search.run_triaged(Some(&triage), pool),
            Some(_) => search.sweep_triaged(nth, Some(&triage), pool),
        };
        searched
            .map(|(report, causes)| Searched { report, causes })
            .inspect_err(|aborted| self.store_after_failure(&aborted.breaking, pool.jobs))
            .map_err(|aborted| self.store_aborted(&aborted))
    }
}
