//! Judges the recovery of each partition, shard, region and block in a fuzzed run, and notes what
//! is still blocked at the deadline.
//!
//! Requests alone would let one working partition hide a dead one.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_oracle::role::led_again;
use hadr_oracle::service::{acked_writes, returns};
use hadr_oracle::{AFTER_HEALING, GRACE, Gap, Violation, to_milliseconds};
use hadr_status::{Shortfall, Store};

use super::mechanisms::{self, Mechanism};
use super::view::SessionView;
use crate::Session;

/// The interval between probes is this fraction of the time since the heal.
const INTERVAL_DIVISOR: u64 = 8;
/// More would bury the first.
const WAITS_MAX: usize = 3;

/// The unavailable data, by service.
pub(super) type Shortfalls = BTreeMap<String, Vec<(Store, Shortfall)>>;

#[derive(Clone, Default)]
pub(crate) struct Liveness {
    healed: Option<SimTime>,
    /// Whether all data has been available at once since the heal.
    has_recovered: bool,
    next_probe: SimTime,
    /// A run continues after the deadline, and may recover before it ends.
    at_deadline: Option<Blockers>,
}

/// What keeps services from working at one instant.
#[derive(Clone)]
struct Blockers {
    /// The services with unavailable data.
    partial: Vec<String>,
    waits: Vec<String>,
    mechanisms: BTreeSet<Mechanism>,
}

impl Liveness {
    pub(crate) const fn on_healed(&mut self, at: SimTime) {
        self.healed = Some(at);
    }

    fn deadline(&self) -> Option<SimTime> {
        self.healed.map(|healed| healed + GRACE)
    }
}

fn is_liveness(violation: &Violation) -> bool {
    let mut all = AFTER_HEALING.iter().chain([&led_again::PROPERTY]);
    all.any(|property| property.name == violation.property)
}

impl Session {
    /// Called at the heal and at every whole second.
    pub(super) fn check_liveness(&mut self) {
        let (now, liveness) = (self.now(), &self.liveness);
        let Some(healed) = liveness.healed.filter(|_| liveness.at_deadline.is_none()) else {
            return;
        };
        if healed + GRACE <= now {
            let blockers = self.blockers();
            self.liveness.has_recovered |= blockers.partial.is_empty();
            self.liveness.at_deadline = Some(blockers);
        } else if !liveness.has_recovered && liveness.next_probe <= now {
            self.liveness.has_recovered = self.shortfalls().is_empty();
            let interval = now.since(healed).scaled(1, INTERVAL_DIVISOR);
            self.liveness.next_probe = now + interval.max(SimDuration::from_secs(1));
        }
    }

    /// Whether a fuzzed run must continue, to see if all data becomes available in time.
    pub(crate) fn awaits_data(&self) -> bool {
        let Liveness { healed, has_recovered, at_deadline, .. } = &self.liveness;
        healed.is_some() && !has_recovered && at_deadline.is_none() && self.is_fuzzed()
    }

    fn shortfalls(&mut self) -> Shortfalls {
        let mut outages = std::mem::take(&mut self.partial_outages);
        let found = outages.find(&SessionView(self));
        self.partial_outages = outages;
        found
    }

    fn blockers(&mut self) -> Blockers {
        let shortfalls = self.shortfalls();
        let found = mechanisms::find(&SessionView(self), &shortfalls);
        let mut waits = Vec::new();
        let of_services = self.names.services.iter().flat_map(|service| {
            let own = shortfalls.get(service).map_or(&[][..], Vec::as_slice);
            self.waits_of(service, own).into_iter().map(|wait| wait.what)
        });
        for wait in of_services.chain(found.iter().filter_map(|(_, wait)| wait.clone())) {
            if !waits.contains(&wait) {
                waits.push(wait);
            }
        }
        let mechanisms = found.into_iter().map(|(mechanism, _)| mechanism).collect();
        Blockers { partial: shortfalls.into_keys().collect(), waits, mechanisms }
    }

    /// Completes the result of a fuzzed run that ended at `end`. Returns the mechanisms behind each
    /// violated property.
    pub(crate) fn judge_liveness(
        &mut self,
        end: SimTime,
        violations: &mut Vec<Violation>,
        gaps: &mut Vec<Gap>,
    ) -> Vec<(&'static str, Mechanism)> {
        if !self.is_fuzzed() {
            return Vec::new();
        }
        let is_reported = violations.iter().any(|found| found.property == returns::PROPERTY.name);
        if let Some(violation) = self.unavailable_data(end).filter(|_| !is_reported) {
            let index = violations.partition_point(|found| found.at <= violation.at);
            violations.insert(index, violation);
        } else if violations.is_empty() && self.awaits_data() {
            let what = "data was unavailable when the run ended; increase run.horizon".to_string();
            gaps.push(Gap::Unseen { what });
        }

        let (mut at_end, mut found) = (None, Vec::new());
        for violation in violations {
            let is_loss = violation.property == acked_writes::PROPERTY.name;
            if !is_liveness(violation) {
                let known =
                    [self.mechanism_of_wipe(), self.mechanism_of_stale_read(violation.property)];
                found.extend(known.into_iter().flatten().map(|it| (violation.property, it)));
            }
            if !is_loss && !is_liveness(violation) {
                continue;
            }
            let is_at_deadline = !is_loss && Some(violation.at) == self.liveness.deadline();
            let blockers = match self.liveness.at_deadline.clone().filter(|_| is_at_deadline) {
                Some(blockers) => blockers,
                None => at_end.get_or_insert_with(|| self.blockers()).clone(),
            };
            let mechanisms = blockers.mechanisms.iter();
            let mechanisms = mechanisms.filter(|it| !is_loss || it.can_lose_data());
            found.extend(mechanisms.map(|mechanism| (violation.property, *mechanism)));
            if !is_loss && !blockers.waits.is_empty() {
                let waits = &blockers.waits[..blockers.waits.len().min(WAITS_MAX)];
                violation.claim += &format!("; still waiting for {}", waits.join(", and for "));
            }
        }
        found
    }

    /// The known mechanisms that the servers' state shows now, or showed at the deadline.
    pub(crate) fn mechanisms_at_work(&mut self) -> BTreeSet<Mechanism> {
        let mut found = self.blockers().mechanisms;
        found.extend(self.liveness.at_deadline.iter().flat_map(|earlier| &earlier.mechanisms));
        found
    }

    fn unavailable_data(&self, end: SimTime) -> Option<Violation> {
        let Liveness { healed, has_recovered, at_deadline, .. } = &self.liveness;
        let deadline = self.liveness.deadline().filter(|due| *due <= end && !has_recovered)?;
        let service = at_deadline.as_ref()?.partial.first()?;
        let claim = format!(
            "{service} could not use all of its data between {} s, when all temporary faults had \
             ended, and {} s",
            to_milliseconds((*healed)?),
            to_milliseconds(deadline)
        );
        Some(Violation { property: returns::PROPERTY.name, at: deadline, claim, evidence: vec![] })
    }
}
