//! Separates the time in which a service is down from the time in which it is only degraded.

use hadr_core::engine::time::{SimDuration, SimTime};
use serde::{Deserialize, Serialize};

use crate::{Rto, ServiceMeasure};

/// A period in which a service, or a part of it, is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Interruption {
    /// The fault, for the first interruption that it causes. Otherwise the first affected request.
    pub from: SimTime,
    pub to: SimTime,
    /// Whether the run ended before recovery was confirmed.
    pub is_open: bool,
    /// Whether other requests were still served.
    pub is_partial: bool,
}

impl Interruption {
    pub fn length(&self) -> SimDuration {
        self.to.since(self.from)
    }
}

/// The requests that succeeded late while the service was up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Degradation {
    /// Their share of the requests in `duration`, in millionths, for the real cluster's size.
    pub share_ppm: u64,
    /// Their median delay beyond the usual latency.
    pub added_delay: SimDuration,
    pub duration: SimDuration,
    /// Whether it lasted to the end of the run.
    pub is_open: bool,
}

/// One service in one run, measured against the service level.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ServiceLevel {
    /// Disjoint and in order of time.
    pub interruptions: Vec<Interruption>,
    pub degradation: Option<Degradation>,
    /// The time after the warm-up in which the service had no running client.
    pub unobserved: SimDuration,
    /// What the service was waiting for when the run ended, if it was down.
    pub waiting_for: Vec<String>,
}

impl ServiceLevel {
    /// Counts every outage as an interruption, for stored runs that lack this measurement.
    pub fn of_outages(measure: &ServiceMeasure) -> ServiceLevel {
        let mut level = ServiceLevel::default();
        for outage in &measure.outages {
            level.add(Interruption {
                from: outage.onset,
                to: outage.onset + outage.rto.span(),
                is_open: outage.rto.censored(),
                is_partial: false,
            });
        }
        level
    }

    /// Adds a period in which some of the data was unavailable, whether or not a request needed it.
    pub fn add_partial_outage(&mut self, from: SimTime, to: SimTime, is_open: bool) {
        self.add(Interruption { from, to, is_open, is_partial: true });
    }

    fn add(&mut self, new: Interruption) {
        let first = self.interruptions.partition_point(|other| other.to < new.from);
        let after = self.interruptions.partition_point(|other| other.from <= new.to);
        let merged = self.interruptions.drain(first..after).fold(new, |one, other| Interruption {
            from: one.from.min(other.from),
            to: one.to.max(other.to),
            is_open: one.is_open || other.is_open,
            is_partial: if other.length() < one.length().scaled(1, 2) { one } else { other }
                .is_partial,
        });
        self.interruptions.insert(first, merged);
    }

    /// Whether the run ended with the service down.
    pub fn is_down(&self) -> bool {
        self.interruptions.iter().any(|interruption| interruption.is_open)
    }

    /// The index of the unfinished interruption, or else of the longest.
    pub fn worst(&self) -> Option<usize> {
        let all = self.interruptions.iter().enumerate().rev();
        all.max_by_key(|(_, one)| (one.is_open, one.length())).map(|(index, _)| index)
    }

    /// The length of the longest interruption.
    pub fn rto(&self) -> Rto {
        self.censored(self.interruptions.iter().map(Interruption::length).max().unwrap_or_default())
    }

    /// The sum of all interruptions, to which targets apply.
    pub fn downtime(&self) -> Rto {
        let lengths = self.interruptions.iter().map(Interruption::length);
        self.censored(lengths.fold(SimDuration::ZERO, SimDuration::saturating_add))
    }

    fn censored(&self, span: SimDuration) -> Rto {
        if self.is_down() { Rto::LongerThan(span) } else { Rto::Lasted(span) }
    }
}
