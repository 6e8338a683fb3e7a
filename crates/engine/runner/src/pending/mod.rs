//! Keeps a run going while a fault has a delayed consequence pending, or reports that it could not.
//!
//! Caches, tickets and open files hide the loss of a dependency from clients until a timer fires.
//! Each system's rules name these timers. They read the cluster's state rather than the fault plan,
//! so they also cover a daemon that exits as the result of another failure.

mod situation;

use hadr_core::collections::OrdMap;
use hadr_core::engine::core::Lifecycle;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Arrival;
use hadr_measure::rto_level::RtoLevel;
use hadr_oracle::Gap;

pub use self::situation::Situation;
use crate::{Record, Session};

/// Time for a request to fail after the consequence, besides the wait for that request.
const MARGIN: SimDuration = SimDuration::from_secs(10);

/// Something that may still disturb clients if the cluster stays as it is.
#[derive(Clone, Copy, Debug)]
pub struct Consequence {
    delay: SimDuration,
    what: &'static str,
}

impl Consequence {
    /// `delay` is the longest time from the cause. `what` is a noun phrase.
    pub const fn after(delay: SimDuration, what: &'static str) -> Consequence {
        Consequence { delay, what }
    }
}

/// Finds one kind of consequence.
pub type Rule = fn(&Situation<'_>) -> Option<Consequence>;

/// The consequences that a run ended too early to see, each with the time by which it would have.
pub(crate) struct Unseen(Vec<(SimTime, &'static str)>);

impl Session {
    /// Whether a healthy service does not yet show that the design tolerates its faults.
    pub(crate) fn awaits_consequence(&self) -> bool {
        let last_due = || {
            // A role change can end a rule's condition before any request has shown its effect.
            let changed = self.injector.last_watched_fault().and(self.active_changed_at);
            let noticed = changed.zip(self.time_to_notice()).map(|(at, time)| at + time);
            let due = self.consequences().first().map(|(due, _)| *due);
            due.max(noticed).unwrap_or(SimTime::START)
        };
        self.now() < *self.consequences_due.get_or_init(last_due)
    }

    /// How long clients take to notice a failure. `None` without clients.
    fn time_to_notice(&self) -> Option<SimDuration> {
        let gaps = self.scenario.loads.iter().map(|load| match load.arrival {
            Arrival::Open { mean_gap: gap } | Arrival::Closed { pace: gap } => gap,
        });
        gaps.max().map(|gap| gap + MARGIN.min(self.scenario.run.stability))
    }

    /// Latest first.
    fn consequences(&self) -> Vec<(SimTime, &'static str)> {
        let Some((fault, notice)) = self.injector.last_watched_fault().zip(self.time_to_notice())
        else {
            return Vec::new();
        };
        let exit = self.last_exit_since(fault);
        let since = exit.unwrap_or(fault) + notice;

        let situation = Situation::of(self);
        let rules = self.registry.facts().rows::<Rule>().iter();
        let found = rules.filter_map(|rule| rule(&situation));
        let mut all =
            Vec::from_iter(found.map(|Consequence { delay, what }| (since + delay, what)));
        // The exit may be the consequence itself, after which its rule no longer applies.
        all.extend(exit.map(|_| (since, "clients could notice the exit of a daemon")));
        all.sort_unstable_by(|one, other| other.cmp(one));
        all
    }

    /// Only a daemon's first exit counts, or one that is restarted in a loop would keep the run
    /// going for ever.
    fn last_exit_since(&self, fault: SimTime) -> Option<SimTime> {
        let mut exits = OrdMap::new();
        for change in self.transitions.iter().filter(|change| fault <= change.at) {
            if let Lifecycle::Exited(_) = change.life {
                exits.entry(change.process).or_insert(change.at);
            }
        }
        exits.values().copied().max()
    }

    /// Starts measuring how fast the disks with a capacity fill.
    pub(crate) fn note_disk_usage(&mut self) {
        let processes = self.population.all().iter().map(|placed| placed.process);
        let used = processes.filter_map(|one| Some((one, self.world.disk_usage(one)?.0)));
        self.disk_usage_at_fault = used.collect();
    }

    /// Call before the audit, which advances the time.
    pub(crate) fn unseen_consequences(&self) -> Unseen {
        Unseen(self.consequences().into_iter().filter(|(due, _)| self.now() < *due).collect())
    }

    /// Makes the run inconclusive, unless every service is already down.
    pub(crate) fn report_unseen(&self, Unseen(unseen): Unseen, record: &mut Record) {
        if record.measurements(RtoLevel::Service).all(|service| service.measure.rto.censored()) {
            return;
        }

        let run = &self.scenario.run;
        for (due, what) in unseen {
            // Another seed may inject the fault later, and a recovery takes a window to confirm.
            let needed = due.since(SimTime::START + run.warm_up) + run.jitter + run.stability;
            let (count, unit, unit_s) = match needed.as_millis().div_ceil(60_000) {
                minutes @ ..=180 => (minutes, "m", 60),
                minutes => (minutes.div_ceil(60), "h", 3_600),
            };
            let text = format!("the run ended before {what}; set run.horizon to {count}{unit}");
            let horizon = SimDuration::from_secs(unit_s).times(count);

            record.gaps.push(Gap::Unseen { what: text.clone() });
            let evidence = &mut record.evidence;
            evidence.pending.push(text);
            evidence.horizon_needed = evidence.horizon_needed.max(Some(horizon));
        }
    }
}
