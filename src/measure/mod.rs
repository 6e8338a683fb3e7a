//! Measure: outages, loss, split brain, quantiles and intervals.
//!
//! Here: definitions in words at the top of each file; floats only here and in report.
//! Never here: a replication flow's schedule or lag; protocol or system types.
//! Modelled on: hyperfine, order-statistic intervals.

pub mod agreement;
pub mod failover;
pub mod interval;
pub mod latency;
pub mod loss;
pub mod mean;
pub mod outage;
pub mod quantile;
mod silence;
pub mod split_brain;
mod staleness;
pub mod survival;

use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Fact, OpId, Outcome, Position, ResourceName, ServiceName};

pub use failover::Failover;
pub use loss::Loss;
pub use outage::{Good, Outage, Rto};
pub use split_brain::{Moment, SplitBrain};

/// What is measured, and by which windows.
#[derive(Clone, Debug)]
pub struct Setup {
    /// Number of services; their names are `0..services`.
    pub services: u32,
    /// Number of resources; their names are `0..resources`.
    pub resources: u32,
    /// Outages parted by less are one; a run ends no sooner after the last of them.
    pub stability: SimDuration,
    /// The least noticeable delay.
    pub noticeable_min: SimDuration,
    /// The onset of every outage, in place of the fault that struck last.
    pub measure_from: Option<SimTime>,
    /// The end of the warm-up: requests invoked before are no part of an outage, nor of what is
    /// noticeable. (Their writes are part of the audit.)
    pub since: SimTime,
}

impl Setup {
    /// The windows of the definition: stability 30 s, noticeable delay of at least 1 s.
    pub fn new(services: u32, resources: u32) -> Setup {
        Setup {
            services,
            resources,
            stability: SimDuration::from_secs(30),
            noticeable_min: SimDuration::from_secs(1),
            measure_from: None,
            since: SimTime::START,
        }
    }
}

/// All measures of one run, fed online with its history.
#[derive(Clone, Debug)]
pub struct Measures {
    stability: SimDuration,
    since: SimTime,
    disturbed: Option<SimTime>,
    /// Requests that are open before anything is measured.
    early: OrdMap<OpId, (ServiceName, ProcessId, SimTime)>,
    /// Of open requests that are not the first thread's.
    threads: OrdMap<OpId, u32>,
    services: Vec<outage::Tracker>,
    losses: Vec<loss::Tracker>,
    silences: Vec<silence::Tracker>,
    staleness: staleness::Tracker,
    resources: Vec<split_brain::Tracker>,
    failovers: failover::Tracker,
}

/// What one service's clients went through.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ServiceMeasure {
    /// A request that takes longer is bad.
    pub noticeable: SimDuration,
    /// Every outage, in order of time.
    pub outages: Vec<Outage>,
    /// The longest outage's; zero if nobody noticed anything.
    pub rto: Rto,
    /// Which of `outages` that is.
    pub worst: Option<usize>,
    /// From the worst outage's onset to the end of the first good request that was invoked after
    /// the onset and no sooner than the outage's first bad request.
    pub rto_first: Option<SimDuration>,
    /// The longest gap between acknowledgements around the onset.
    pub ack_gap: Option<SimDuration>,
    /// The longest time that each client went without an acknowledgement, ascending; each thread of
    /// a closed loop is one.
    pub silences: Vec<SimDuration>,
    /// How long ago what a read showed had been replaced, at most; none: nobody reads what others
    /// write.
    #[serde(default)]
    pub staleness: Option<SimDuration>,
    /// The length of the union of bad intervals, gaps not included.
    pub unavailable: SimDuration,
    /// Data were damaged and repaired: an outage, though requests were served meanwhile.
    #[serde(default)]
    pub damaged: bool,
    /// Somebody was served in the last stability window, be it within an outage of others.
    #[serde(default)]
    pub served_at_end: bool,
    /// Requests served.
    pub acked: u64,
    /// Requests answered with failure.
    pub failed: u64,
    /// Requests whose outcome the client never heard, those open at the end included.
    pub unknown: u64,
    /// The mean span between two invocations: no onset or end is known more finely.
    pub resolution: Option<SimDuration>,
    /// What the audit found; `None` if no write was acknowledged.
    pub loss: Option<Loss>,
}

impl ServiceMeasure {
    /// The RTO if outages with no good request between them were one, where that is more: a later
    /// fault has become the onset of the rest, since nobody asked for a stability window.
    pub fn unbroken(&self) -> Option<SimDuration> {
        let chains = self.outages.split_inclusive(|outage| outage.ended_by.is_some());
        let spans = chains.filter_map(|chain| Some(chain.last()?.to.since(chain[0].onset)));
        spans.max().filter(|span| self.rto.span() < *span)
    }

    /// All requests, however they ended; zero if nobody calls the service.
    pub const fn requests(&self) -> u64 {
        self.acked + self.failed + self.unknown
    }
}

/// Everything that was measured in one run; services and resources by their dense names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// By `ServiceName`.
    pub services: Vec<ServiceMeasure>,
    /// By `ResourceName`.
    pub split_brain: Vec<SplitBrain>,
    /// In order of time.
    pub failovers: Vec<Failover>,
}

impl Measures {
    /// Nothing seen yet.
    pub fn new(setup: &Setup) -> Measures {
        let Setup { services, resources, .. } = *setup;
        Measures {
            stability: setup.stability,
            since: setup.since,
            disturbed: None,
            early: OrdMap::new(),
            threads: OrdMap::new(),
            services: (0..services).map(|_| outage::Tracker::new(setup)).collect(),
            losses: (0..services).map(|_| loss::Tracker::default()).collect(),
            silences: (0..services).map(|_| silence::Tracker::default()).collect(),
            staleness: staleness::Tracker::new(setup.since),
            resources: (0..resources).map(|_| split_brain::Tracker::default()).collect(),
            failovers: failover::Tracker::default(),
        }
    }

    /// Measuring begins: whoever waits for an answer waits from now on.
    fn begin(&mut self) {
        while let Some((op, (service, by, _))) = self.early.pop_first() {
            self.invoked(self.since, by, service, op);
        }
    }

    fn invoked(&mut self, at: SimTime, by: ProcessId, service: ServiceName, op: OpId) {
        let service = service.0 as usize;
        if let Some(tracker) = self.services.get_mut(service) {
            tracker.invoked(at, by, op);
            let thread = self.threads.get(&op).copied().unwrap_or(0);
            self.silences[service].invoked(at, (by, thread));
        }
    }

    /// One more entry of the history, in order of time, and what it says.
    #[inline(always)]
    pub fn observe(&mut self, entry: &Stamped, fact: &Fact) {
        if !self.early.is_empty() && self.since <= entry.at {
            self.begin();
        }
        if let Fact::Acknowledged { resource, position, .. } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.acknowledged(entry, position);
            }
        } else if let Fact::RoleWrote { resource, position, .. } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.wrote(entry, position);
            }
        } else if let Fact::Invoked { service, op, write, bytes, content: _ } = *fact {
            if self.since <= entry.at {
                self.invoked(entry.at, entry.by, service, op);
            } else {
                self.early.insert(op, (service, entry.by, entry.at));
            }
            if let (true, Some(loss)) = (write, self.losses.get_mut(service.0 as usize)) {
                loss.invoked(op, bytes);
            }
        } else if let Fact::Ended { service, op, outcome } = *fact {
            let (early, thread) = (self.early.remove(&op), self.threads.remove(&op).unwrap_or(0));
            if let Some(tracker) = self.services.get_mut(service.0 as usize) {
                if let (Some((.., invoked)), Outcome::Served) = (early, outcome) {
                    tracker.warmed(invoked, entry.at);
                }
                tracker.ended(entry, op, outcome);
                if let Outcome::Served | Outcome::Refused = outcome {
                    self.silences[service.0 as usize].served(entry.at, (entry.by, thread));
                }
            }
            if let Some(loss) = self.losses.get_mut(service.0 as usize) {
                loss.ended(entry.at, op, outcome);
            }
            self.staleness.ended(entry.at, service, op, outcome);
        } else if let Fact::Threaded { op, thread } = *fact {
            self.threads.insert(op, thread);
        } else if let Fact::Touched { op, object, action, content } = *fact {
            self.staleness.touched(entry.at, op, (object, action), content);
        } else if let Fact::Answered { op, content, .. } = *fact {
            self.staleness.answered(op, content);
        } else if let Fact::Collided { resource, position } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.collided(entry, position);
            }
        } else if let Fact::Truncated { resource, position } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.truncated(entry.by, position);
            }
        } else if let Fact::Promised { resource, term } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.promised(term);
            }
        } else if let Fact::Formatted { resource } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.formatted();
            }
        } else if let Fact::Started { intact: false } = *fact {
            self.resources.iter_mut().for_each(|tracker| tracker.has_forgotten(entry.by));
        } else if let Fact::Led { resource, to } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.led(&Stamped { by: to, ..*entry });
            }
        } else if let Fact::Reached { resource, holder, write } = *fact {
            let entry = Stamped { by: holder, ..*entry };
            match self.resource(resource) {
                Some(tracker) if write => tracker.acknowledged(&entry, Position(0)),
                Some(tracker) => tracker.served(&entry),
                None => {}
            }
        } else if let Fact::RoleServed { resource, .. } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.served(entry);
            }
        } else if let Fact::Audited { service, op, present } = *fact {
            if let Some(loss) = self.losses.get_mut(service.0 as usize) {
                loss.audited(op, present);
            }
        } else if let Fact::Repaired { service, after } = *fact {
            if let Some(tracker) = self.services.get_mut(service.0 as usize) {
                tracker
                    .repaired(entry, SimTime::START + entry.at.since_start().saturating_sub(after));
            }
        } else if let Fact::Found { service, op, parts, of } = *fact {
            if let Some(loss) = self.losses.get_mut(service.0 as usize) {
                loss.found(op, (parts, of));
            }
        } else if let Fact::RoleClaimed { resource, role, term } = *fact {
            if let Some(tracker) = self.resource(resource) {
                tracker.claimed(entry, role, term);
            }
            self.failovers.claimed(entry, resource, role);
        } else if let Fact::RoleLost { resource, role, .. } = *fact
            && let Some(tracker) = self.resource(resource)
        {
            tracker.lost(entry, role);
        }
    }

    /// A fault struck: from here on outages have an onset.
    pub fn fault_struck(&mut self, at: SimTime) {
        if self.since <= at {
            self.begin();
        }
        self.disturbed = self.disturbed.max(Some(at));
        for tracker in &mut self.services {
            tracker.struck(at);
        }
        self.silences.iter_mut().for_each(silence::Tracker::struck);
    }

    /// A process ended; if it is a client, nobody waits for its requests any more.
    pub fn process_ended(&mut self, process: ProcessId, at: SimTime) {
        self.early.retain(|_, (_, by, _)| *by != process);
        self.services.iter_mut().for_each(|tracker| tracker.died(process, at));
    }

    /// It was stopped: nor until it goes on.
    pub fn process_stopped(&mut self, process: ProcessId, at: SimTime) {
        self.early.retain(|_, (_, by, _)| *by != process);
        self.services.iter_mut().for_each(|tracker| tracker.stopped(process, at));
    }

    /// It goes on, and waits again.
    pub fn process_resumed(&mut self, process: ProcessId, at: SimTime) {
        self.services.iter_mut().for_each(|tracker| tracker.resumed(process, at));
    }

    /// A fault ended; no onset, but the service has to be watched for a stability window more.
    pub fn fault_healed(&mut self, at: SimTime) {
        self.disturbed = self.disturbed.max(Some(at));
    }

    /// The clients begin no more requests: their outages' horizon. What follows is the audit.
    pub fn load_stopped(&mut self, at: SimTime) {
        for tracker in &mut self.services {
            tracker.load_stopped(at);
        }
        self.silences.iter_mut().for_each(|tracker| tracker.load_stopped(at));
    }

    /// Clients begin to read back what was acknowledged until now.
    pub fn audit_began(&mut self, at: SimTime) {
        for loss in &mut self.losses {
            loss.audit_began(at);
        }
    }

    /// Whether every service has been good for a stability window that no fault disturbed, and
    /// to each of its clients: the run may end as far as the measures go.
    pub fn settled(&self, now: SimTime) -> bool {
        let all_served = |at| self.services.iter().all(|service| service.all_served_since(at));
        self.may_settle_by(now)
            && self.disturbed.is_none_or(all_served)
            && self.services.iter().all(|service| service.settled(now))
    }

    /// `false`: whatever is noted until then, nothing is settled.
    pub fn may_settle_by(&self, then: SimTime) -> bool {
        self.disturbed.is_none_or(|at| at + self.stability <= then)
    }

    /// When somebody first asked for a service since measuring began.
    pub fn first_asked(&self, service: ServiceName) -> Option<SimTime> {
        self.services.get(service.0 as usize)?.first_asked()
    }

    /// Whether a service had served anybody when measuring began.
    pub fn was_warm(&self, service: ServiceName) -> bool {
        self.services.get(service.0 as usize).is_some_and(outage::Tracker::was_warm)
    }

    /// Whether every service answers, well or not, and for so long nothing was disturbed and no
    /// role changed hands: a design that lost a server for good may never be better.
    pub fn limps(&self, now: SimTime, long: SimDuration) -> bool {
        let last = self.disturbed.max(self.failovers.last());
        last.is_none_or(|last| last + long <= now)
            && self.services.iter().all(|service| service.answers_since(last))
    }

    /// How long a request of this service may take before anyone notices, so far as is known.
    pub fn noticeable(&self, service: ServiceName) -> Option<SimDuration> {
        self.services.get(service.0 as usize).map(outage::Tracker::noticeable)
    }

    /// The run ended: what was open stays open, to the horizon: `end`, or where the load stopped.
    pub fn finish(self, end: SimTime) -> Measured {
        let services = self.services.into_iter().zip(self.losses).zip(self.silences);
        let measure = |(name, ((outages, loss), silences)): (_, ((outage::Tracker, _), _))| {
            let silences: silence::Tracker = silences;
            ServiceMeasure {
                silences: silences.finish(end),
                staleness: self.staleness.worst(name),
                ..outages.finish(end, loss)
            }
        };
        Measured {
            services: (0..).map(ServiceName).zip(services).map(measure).collect(),
            split_brain: self.resources.into_iter().map(|one| one.finish(end)).collect(),
            failovers: self.failovers.finish(),
        }
    }

    fn resource(&mut self, resource: ResourceName) -> Option<&mut split_brain::Tracker> {
        self.resources.get_mut(resource.0 as usize)
    }
}
