//! Decides whether each copy has caught up after the faults, and keeps a run going until it knows.

use std::collections::BTreeMap;

use hadr_core::engine::core::Lifecycle;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Placed;
use hadr_faults::Kind;
use hadr_measure::evidence::MirrorLag;
use hadr_oracle::service::acked_writes;
use hadr_oracle::{Gap, Property, Violation, to_milliseconds};

use super::ledger::{Cause, Ledger};
use super::process_of;
use crate::Session;

pub(crate) const CATCHES_UP: Property = Property {
    name: "copy/catches-up",
    meaning: "after the faults have ended, an asynchronous copy receives every write that its \
              source has acknowledged",
    source: "HBASE-26093; docs/reference/recovery-arithmetic.md",
};

/// The state of the copies when the load stopped. They continue during the audit.
#[derive(Default)]
pub(crate) struct CopyResults {
    pub(crate) lags: Vec<MirrorLag>,
    /// Each with whether it has a known cause.
    violations: Vec<(Violation, bool)>,
    gaps: Vec<Gap>,
}

impl CopyResults {
    pub(crate) const fn has_violations(&self) -> bool {
        !self.violations.is_empty()
    }

    /// Call after the audit.
    pub(crate) fn report(&mut self, violations: &mut Vec<Violation>, gaps: &mut Vec<Gap>) {
        // A copy cannot receive what its source has lost, and the audit has reported that loss.
        let has_lost_writes =
            violations.iter().any(|it| it.property == acked_writes::PROPERTY.name);
        for (violation, has_cause) in self.violations.drain(..) {
            if has_cause || !has_lost_writes {
                violations.push(violation);
            }
        }
        gaps.append(&mut self.gaps);
    }
}

impl Session {
    /// Whether the run must continue for a copy. No client would notice one that is behind.
    pub(crate) fn awaits_copy(&self) -> bool {
        !self.is_failed_over() && self.has_undecided_copy()
    }

    /// Whether more time could change the property's result for a copy, or an objective's.
    fn has_undecided_copy(&self) -> bool {
        let now = self.now();
        self.deliveries.copies.values().any(|copy| {
            let is_limited = || self.has_objective(copy) && self.should_be_copying(copy);
            match copy.is_behind(now) {
                true => !copy.is_stalled(now) && (self.must_catch_up(copy) || is_limited()),
                // A periodic job that can never run again looks healthy until its cycle is over.
                false => copy.is_in_first_cycle(now) && is_limited(),
            }
        })
    }

    fn has_objective(&self, copy: &Ledger) -> bool {
        let bounds = self.scenario.objectives.iter().chain(&self.scenario.expect.measures);
        bounds.filter(|bound| bound.measure.is_of_copies()).any(|limit| {
            let placed = self.population.of_process(copy.spec.process);
            limit
                .copy
                .as_deref()
                .is_none_or(|name| placed.is_some_and(|it| it.name == name || it.role == name))
        })
    }

    fn is_failed_over(&self) -> bool {
        self.deliveries.takeovers().next().is_some()
    }

    /// After a site failover, only the copies from the site that took over have a duty.
    fn is_suspended(&self, copy: &Ledger) -> bool {
        let source = copy.last_due.and_then(|(_, source)| self.population.of_process(source));
        let has_source = |server: &Placed| {
            source.is_some_and(|source| match source.group {
                Some(_) => source.group == server.group,
                // The servers of a database have no group.
                None => self.site_of(source.process) == self.site_of(server.process),
            })
        };
        let mut takeovers =
            self.deliveries.takeovers().flat_map(|it| self.population.of_process(it));
        self.is_failed_over() && !takeovers.any(has_source)
    }

    fn site_of(&self, process: ProcessId) -> Option<usize> {
        let rack = self.population.of_process(process)?.rack;
        Some(self.scenario.topology.racks.get(rack.0 as usize)?.site)
    }

    /// Waits for the copies in a fork of a run that has failed over. In the run itself, other jobs
    /// would meanwhile bring the writes that were left behind, and the audit would miss the loss.
    fn continued_for_copies(&self) -> Option<Session> {
        let can_wait = |run: &Session| {
            run.now() < run.horizon() && run.world.limit_hit().is_none() && run.has_undecided_copy()
        };
        // The fuzzer ignores the copies of a run that has another violation.
        let is_ignored = self.ends_when_violated && self.oracle.violated();
        let mut fork =
            (self.is_failed_over() && !is_ignored && can_wait(self)).then(|| self.clone())?;
        while can_wait(&fork) {
            fork.advance(fork.horizon().min(fork.now() + SimDuration::from_secs(1)));
        }
        Some(fork)
    }

    /// Call before the audit.
    pub(crate) fn judge_copies(&self) -> CopyResults {
        let (fork, mut results) = (self.continued_for_copies(), CopyResults::default());
        for (process, copy) in self.deliveries.copies.iter() {
            if copy.has_started && copy.last_due.is_some() {
                let run = fork.as_ref().filter(|_| self.should_be_copying(copy)).unwrap_or(self);
                run.judge_copy(&run.deliveries.copies[process], self.now(), &mut results);
            }
        }
        results
    }

    /// `end` is the end of the run of which this may be a fork.
    fn judge_copy(&self, copy: &Ledger, end: SimTime, results: &mut CopyResults) {
        let (now, mut lag) = (self.now(), self.lag_of(copy));
        if self.must_catch_up(copy) {
            lag.is_stalled = copy.is_stalled(now);
            if let Some(claim) = claim(copy, &lag) {
                let property = CATCHES_UP.name;
                let violation = Violation { property, at: end, claim, evidence: Vec::new() };
                results.violations.push((violation, lag.cause.is_some()));
            } else if copy.is_behind(now) && !copy.is_advancing(now) {
                let name = &lag.mirror;
                let what = format!("the run ended before {name} resumed; increase run.horizon");
                results.gaps.push(Gap::Unseen { what });
            }
        } else if self.should_be_copying(copy) {
            // Without an objective, the run does not wait for a copy that a permanent fault holds
            // up, but its lag would keep growing.
            lag.is_stalled = copy.is_behind(now) && !copy.is_advancing(now);
        }
        results.lags.push(lag);
    }

    fn lag_of(&self, copy: &Ledger) -> MirrorLag {
        let (process, mut lag) = (copy.spec.process, copy.measured());
        self.world.process_name(process).clone_into(&mut lag.mirror);
        let placed = self.population.of_process(process);
        lag.role = placed.map(|placed| placed.role.clone()).unwrap_or_default();
        lag.is_local =
            copy.first_source.is_some_and(|it| self.site_of(it) == self.site_of(process));
        lag.is_down = !copy.spec.workers.iter().any(|worker| self.world.is_alive(*worker));
        lag.is_stopped = copy.is_stopped() || self.is_suspended(copy);
        lag.is_lower_bound = copy.is_in_first_cycle(self.now()) && self.should_be_copying(copy);

        // A copy that fails only because its source has died needs no explanation.
        let has_source = copy.last_due.is_some_and(|(_, source)| self.world.is_alive(source));
        let is_lacking =
            copy.is_behind(self.now()) && (has_source || lag.is_unusual(lag.lag_at_end));
        lag.cause = self.cause_of(copy).filter(|_| is_lacking || 0 < lag.never_copied);
        lag
    }

    /// A sentence without its full stop.
    fn cause_of(&self, copy: &Ledger) -> Option<String> {
        let name = |process| self.world.process_name(process);
        let reported = |Cause { by, event, values: [first, second], .. }: Cause| {
            let spec = self.registry.events().find(|spec| spec.event_name() == event)?;
            let phrase = spec.render([first, second, 0, 0], |id| name(process_of(id)).to_owned());
            Some(format!("{} {phrase}", name(by)))
        };
        let deposed = |source| format!("it follows {}, which was replaced", name(source));
        let ended = |worker: &ProcessId| match self.lifecycle_of(*worker)? {
            Lifecycle::Exited(reason) => Some(format!("{} exited: {reason}", name(*worker))),
            Lifecycle::Killed | Lifecycle::Stopped => Some(format!("{} is down", name(*worker))),
            Lifecycle::Started | Lifecycle::Resumed => None,
        };
        let all_ended = copy.spec.workers.iter().map(ended).reduce(|all, one| one.and(all));
        all_ended
            .flatten()
            .or_else(|| copy.cause().and_then(reported))
            .or_else(|| copy.deposed_source().map(deposed))
    }

    fn lifecycle_of(&self, process: ProcessId) -> Option<Lifecycle> {
        self.transitions.iter().rfind(|change| change.process == process).map(|change| change.life)
    }

    /// Whether nothing that the scenario did excuses the copy.
    fn must_catch_up(&self, copy: &Ledger) -> bool {
        self.should_be_copying(copy) && !self.is_cut_off(copy)
    }

    fn should_be_copying(&self, copy: &Ledger) -> bool {
        self.injector.all_over()
            && copy.has_working_source()
            && !copy.is_stopped()
            && !self.is_suspended(copy)
    }

    /// Whether a fault is still at work, or has destroyed something that the copy may need.
    fn is_cut_off(&self, copy: &Ledger) -> bool {
        // A clock stays wrong after a jump, which counts as over unless the scenario says never.
        let mut faults = self.injector.lasting_faults();
        faults.retain(|fault| {
            let is_over = matches!(fault.kind, Kind::ClockJump { .. }) && self.injector.all_heal();
            // These can slow a copy down, but cannot stop it.
            let is_harmless =
                matches!(fault.kind, Kind::Supervise | Kind::ClockDrift { .. } | Kind::Slow { .. });
            !is_over && !is_harmless
        });
        let is_hit =
            |process| faults.iter().any(|it| it.hits(process, self.world.host_of(process)));
        let is_lost = |process| is_hit(process) || self.disks.is_erased(process);
        // A worker that was killed without a fault has been fenced.
        let is_gone = |worker: &ProcessId| {
            is_lost(*worker) || self.lifecycle_of(*worker) == Some(Lifecycle::Killed)
        };
        if copy.spec.workers.iter().all(is_gone) {
            return true;
        }

        let is_server =
            |it: &&Placed| it.load.is_none() && !copy.spec.workers.contains(&it.process);
        let mut surplus_by_role = BTreeMap::new();
        for server in self.population.all().iter().filter(is_server) {
            // A server that runs under a lasting fault can keep its work without doing it.
            // One that is silent altogether is simply lost.
            let host = self.world.host_of(server.process);
            let is_silent = faults.iter().any(|fault| {
                matches!(fault.kind, Kind::Stop | Kind::Freeze | Kind::Silence)
                    && fault.hits(server.process, host)
            });
            if is_hit(server.process) && self.world.is_alive(server.process) && !is_silent {
                return true;
            }
            let surplus = surplus_by_role.entry((&server.role, &server.group)).or_insert(0);
            *surplus += if is_lost(server.process) { -1 } else { 1 };
        }
        // Only the loss of a minority must be tolerated.
        surplus_by_role.into_values().any(|surplus: i64| surplus <= 0)
    }
}

/// `None` unless the copy has stalled or has passed over writes.
fn claim(copy: &Ledger, lag: &MirrorLag) -> Option<String> {
    let count = |count: u64| format!("{count} {}{}", lag.unit, if count == 1 { "" } else { "s" });
    let mut claim = match copy.idle_since().filter(|_| lag.is_stalled) {
        Some(since) => format!(
            "{} lacks {}, and has not caught up on any since {} s",
            lag.mirror,
            count(lag.backlog_at_end),
            to_milliseconds(since)
        ),
        None if 0 < lag.never_copied => format!(
            "{} passed over {}, which its target will never receive",
            lag.mirror,
            count(lag.never_copied)
        ),
        None => return None,
    };
    if let Some(cause) = &lag.cause {
        claim += &format!(": {cause}");
    } else if lag.is_stalled && copy.copies_newer_writes() {
        claim += ", although it copies newer ones";
    }
    Some(claim)
}
