//! Separates the time in which a service is down from the time in which it is only degraded.

mod delays;
mod late;
pub(crate) mod log;
pub(crate) mod periods;

use hadr_core::collections::OrdSet;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{SimDuration, SimTime};
use serde::{Deserialize, Serialize};

use crate::phase::Phase;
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
    /// The event in which the last affected request ended, if one did.
    pub ended_by: Option<EventId>,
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
    /// Their share of the requests in `duration`, in millionths.
    pub share_ppm: u64,
    /// The part of that share that waited for a failed replica. It shrinks as the cluster grows.
    pub bypass_share_ppm: u64,
    /// Their median delay beyond the usual latency.
    pub added_delay: SimDuration,
    pub duration: SimDuration,
    /// Whether it lasted to the end of the run.
    pub is_open: bool,
}

/// A wait for a failed replica, after which a request turned to another.
#[derive(Clone, Copy, Debug)]
pub struct Bypass {
    /// `None` if a server waited, on behalf of any client.
    client: Option<ProcessId>,
    from: SimTime,
    to: SimTime,
}

impl Bypass {
    pub const fn new(client: Option<ProcessId>, from: SimTime, to: SimTime) -> Bypass {
        Bypass { client, from, to }
    }
}

/// What happened around one service's requests. Each list is in order of time.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Circumstances {
    /// The ends of faults, and the process starts that follow them.
    pub heals: Vec<SimTime>,
    /// Of the resources on which the service depends.
    pub failovers: Vec<SimTime>,
    pub bypasses: Vec<Bypass>,
    /// The clients that start anew for each request, and therefore all behave alike.
    pub fresh_clients: OrdSet<ProcessId>,
    /// `None` if the faults reach as many requests in the real cluster as in the simulated one.
    pub real_reach: Option<RealReach>,
}

/// How many requests meet the failed replicas in the real cluster, of which the simulated servers
/// may be a sample.
#[derive(Clone, Copy, Debug)]
pub struct RealReach {
    /// The real share of such requests, in millionths of the simulated share.
    pub scale_ppm: u64,
    /// What the placement of replicas allows, in millionths. A few requests cannot show it.
    pub share_max_ppm: u64,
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
    /// Whether interruptions were still recurring when the run ended, so that their sum is open.
    pub recurs: bool,
    /// What the service was waiting for when the run ended, if it was down.
    pub waiting_for: Vec<String>,
    /// Of the longest interruption, if they differ from those of full recovery.
    #[serde(serialize_with = "crate::phase::as_arrays")]
    pub phases: Vec<Phase>,
}

impl ServiceLevel {
    /// A recurring delay of this length or more is an outage.
    pub const DELAY_MAX: SimDuration = SimDuration::from_secs(60);
    /// The service level in one line.
    pub const DEFINITION: &str =
        "down = requests fail, stall or mostly take over 60 s; degraded = other delays";

    /// Counts every outage as an interruption, for stored runs that lack this measurement.
    pub fn of_outages(measure: &ServiceMeasure) -> ServiceLevel {
        let mut level = ServiceLevel::default();
        for outage in &measure.outages {
            level.add(Interruption {
                from: outage.onset,
                to: outage.onset + outage.rto.span(),
                is_open: outage.rto.censored(),
                is_partial: false,
                ended_by: outage.ended_by,
            });
        }
        level
    }

    /// Adds a period in which some of the data was unavailable, whether or not a request needed it.
    pub fn add_partial_outage(&mut self, from: SimTime, to: SimTime, is_open: bool) {
        self.add(Interruption { from, to, is_open, is_partial: true, ended_by: None });
    }

    fn add(&mut self, new: Interruption) {
        let first = self.interruptions.partition_point(|other| other.to < new.from);
        let after = self.interruptions.partition_point(|other| other.from <= new.to);
        let merged = self.interruptions.drain(first..after).fold(new, |one, other| Interruption {
            from: one.from.min(other.from),
            to: one.to.max(other.to),
            is_open: one.is_open || other.is_open,
            // What the clients saw describes the whole, unless it is the smaller part.
            ..if other.length() < one.length().scaled(1, 2) { one } else { other }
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

    /// The longest partial outage that only the servers showed.
    pub fn unnoticed_outage(&self) -> Option<Rto> {
        let unnoticed =
            self.interruptions.iter().filter(|one| one.is_partial && one.ended_by.is_none());
        unnoticed
            .map(|one| if one.is_open { Rto::LongerThan } else { Rto::Lasted }(one.length()))
            .max()
    }

    /// The part of a period that interruptions cover.
    pub fn downtime_between(&self, from: SimTime, to: SimTime) -> SimDuration {
        let within = |one: &Interruption| one.to.clamp(from, to).since(one.from.clamp(from, to));
        self.interruptions.iter().fold(SimDuration::ZERO, |sum, one| sum + within(one))
    }

    fn censored(&self, span: SimDuration) -> Rto {
        if self.is_down() { Rto::LongerThan(span) } else { Rto::Lasted(span) }
    }
}
