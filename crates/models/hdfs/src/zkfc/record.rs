//! ZKFC history events and tracepoints, based on the log messages of `ZKFailoverController` and
//! `ActiveStandbyElector`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tracepoint;
use hadr_core::history::{EventName, HistoryEvent, Role, Term};
use hadr_core::model::{EventSpec, TracepointSpec};
use hadr_elector::health::ServiceState;

use super::ZkfcState;

/// A claim to the nameservice's lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Claim {
    /// The session that owns the lock node.
    term: Term,
}

pub(super) const HEALTH: EventName = EventName::named("zkfc/health");
pub(super) const WON: EventName = EventName::named("elector/won");
pub(super) const QUIT: EventName = EventName::named("elector/quit");
pub const NEUTRAL: EventName = EventName::named("elector/neutral");
pub(super) const BREADCRUMB: EventName = EventName::named("elector/breadcrumb");
pub const SHOULD_FENCE: EventName = EventName::named("zkfc/should-fence");
pub(super) const FENCED: EventName = EventName::named("zkfc/fenced");
pub(super) const FENCE_FAILED: EventName = EventName::named("zkfc/fence-failed");
pub(super) const PROMOTED: EventName = EventName::named("zkfc/promoted");
pub(super) const NOT_PROMOTED: EventName = EventName::named("zkfc/not-promoted");
pub(super) const DEMOTED: EventName = EventName::named("zkfc/demoted");
pub(super) const CHANGED: EventName = EventName::named("zkfc/state-changed");
pub(super) const CEDED: EventName = EventName::named("zkfc/ceded");
pub(super) const FATAL: EventName = EventName::named("zkfc/fatal");

const fn event_spec(name: &'static str, phrase: &'static str, headline: bool) -> EventSpec {
    EventSpec { name, phrase, headline }
}

/// All ZKFC events. The first field is the NameNode concerned.
pub const EVENTS: &[EventSpec] = &[
    event_spec("zkfc/health", "marked {0p} as {1:unknown|not responding|healthy|unhealthy}", true),
    event_spec("elector/won", "acquired the election lock for {0p}", true),
    event_spec("elector/quit", "left the election; {0p} {1:does not need|needs} fencing", true),
    event_spec(
        "elector/neutral",
        "entered neutral mode (active NameNode unknown); {0p} keeps its state",
        false,
    ),
    event_spec("elector/breadcrumb", "recorded {0p} in the breadcrumb znode", false),
    event_spec("zkfc/should-fence", "started fencing {0p}", true),
    event_spec(
        "zkfc/fenced",
        "fenced {0p} {1:gracefully|with the first method|with the second method|with a later \
         method}",
        true,
    ),
    event_spec("zkfc/fence-failed", "failed to fence the old active NameNode; will retry", true),
    event_spec("zkfc/promoted", "transitioned {0p} to active", true),
    event_spec("zkfc/not-promoted", "failed to transition {0p} to active", true),
    event_spec("zkfc/demoted", "{1:failed to transition|transitioned} {0p} to standby", false),
    event_spec("zkfc/state-changed", "found {0p} in an unexpected HA state", true),
    event_spec(
        "zkfc/ceded",
        "ceded the active role for {2s} s; {0p} {1:was not demoted|is standby}",
        true,
    ),
    event_spec("zkfc/fatal", "hit a fatal error and stopped managing {0p}", true),
];

/// Gives failed attempts their own phases, so that their time is not attributed to the next lock
/// acquisition.
pub const MILESTONES: &[(EventName, &str)] =
    &[(FENCE_FAILED, "failed fencing"), (NOT_PROMOTED, "failed promotion")];

pub(super) const NOT_RESPONDING_QUIT: Tracepoint = Tracepoint::named("zkfc/not-responding-quit");
pub(super) const LOCK_ACQUIRED: Tracepoint = Tracepoint::named("elector/lock-acquired");
pub(super) const FENCING: Tracepoint = Tracepoint::named("zkfc/fencing");
pub(super) const FENCED_TRACEPOINT: Tracepoint = Tracepoint::named("zkfc/fenced");
pub(super) const BREADCRUMB_WRITTEN: Tracepoint = Tracepoint::named("elector/breadcrumb-written");
pub(super) const PROMOTING: Tracepoint = Tracepoint::named("zkfc/transition-to-active:sent");

pub const TRACEPOINTS: &[TracepointSpec] = &[
    TracepointSpec {
        name: "zkfc/not-responding-quit",
        ends_phase: Some("detection"),
        meaning: "a ZKFC leaves the election because its NameNode must be fenced",
    },
    TracepointSpec {
        name: "elector/lock-acquired",
        ends_phase: Some("lock"),
        meaning: "a ZKFC acquires the election lock",
    },
    TracepointSpec {
        name: "zkfc/fencing",
        ends_phase: None,
        meaning: "a ZKFC starts fencing the old active NameNode",
    },
    TracepointSpec {
        name: "zkfc/fenced",
        ends_phase: Some("fencing"),
        meaning: "the old active NameNode has been fenced",
    },
    TracepointSpec {
        name: "elector/breadcrumb-written",
        ends_phase: None,
        meaning: "a ZKFC has recorded its NameNode in the breadcrumb znode",
    },
    TracepointSpec {
        name: "zkfc/transition-to-active:sent",
        ends_phase: None,
        meaning: "a ZKFC sends transitionToActive to its NameNode",
    },
];

impl ZkfcState {
    /// The local NameNode's process id, as an event field.
    pub(super) fn local_namenode_id(&self) -> u64 {
        self.settings.local().namenode.process.0.into()
    }

    pub(super) fn record_event(&self, name: EventName, fields: [u64; 4], ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::Noted { name, fields });
    }

    pub(super) fn record_service_state(&mut self, ctx: &mut Ctx<'_>) {
        let state = self.controller.service_state();
        if state != std::mem::replace(&mut self.recorded_state, state) {
            let process = self.settings.local().namenode.process;
            let role = match state {
                ServiceState::Active => Some(Role::Active),
                ServiceState::Standby => Some(Role::Standby),
                ServiceState::Initializing | ServiceState::Observer => None,
            };
            ctx.record(HistoryEvent::Believed { process, role });
        }
    }

    pub(super) fn claim(&mut self, term: Term, ctx: &mut Ctx<'_>) {
        if self.claim.is_none() {
            self.claim = Some(Claim { term });
            let resource = self.settings.resource;
            ctx.record(HistoryEvent::RoleClaimed { resource, role: Role::Controller, term });
        }
    }

    pub(super) fn release_claim(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(Claim { term }) = self.claim.take() {
            let resource = self.settings.resource;
            ctx.record(HistoryEvent::RoleLost { resource, role: Role::Controller, term });
        }
    }
}
