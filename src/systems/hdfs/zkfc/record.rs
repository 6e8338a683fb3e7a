//! Record: what a controller writes into history, and the marks of its steps.
//!
//! Here: names of notes with their fields, marks with the phases they end, the claim to the lock.
//! Never here: a reader of them.
//! Modelled on: the log lines of `ZKFailoverController` and `ActiveStandbyElector`.

use super::Life;
use crate::engine::ctx::Ctx;
use crate::engine::process::Mark;
use crate::history::{Fact, NoteName, Role, Term};
use crate::protocols::elector::health::ServiceState;
use crate::systems::{MarkSpec, NoteSpec};

/// A claim to the nameservice's lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Claim {
    /// The session that owns the lock node.
    term: Term,
}

pub(super) const HEALTH: NoteName = NoteName::named("zkfc/health");
pub(super) const WON: NoteName = NoteName::named("elector/won");
pub(super) const QUIT: NoteName = NoteName::named("elector/quit");
pub(super) const NEUTRAL: NoteName = NoteName::named("elector/neutral");
pub(super) const BREADCRUMB: NoteName = NoteName::named("elector/breadcrumb");
pub(super) const SHOULD_FENCE: NoteName = NoteName::named("zkfc/should-fence");
pub(super) const FENCED: NoteName = NoteName::named("zkfc/fenced");
pub(super) const FENCE_FAILED: NoteName = NoteName::named("zkfc/fence-failed");
pub(super) const PROMOTED: NoteName = NoteName::named("zkfc/promoted");
pub(super) const NOT_PROMOTED: NoteName = NoteName::named("zkfc/not-promoted");
pub(super) const DEMOTED: NoteName = NoteName::named("zkfc/demoted");
pub(super) const CHANGED: NoteName = NoteName::named("zkfc/state-changed");
pub(super) const CEDED: NoteName = NoteName::named("zkfc/ceded");
pub(super) const FATAL: NoteName = NoteName::named("zkfc/fatal");

const fn note(name: &'static str, phrase: &'static str, headline: bool) -> NoteSpec {
    NoteSpec { name, phrase, headline }
}

/// Every note. The first field is the NameNode in question.
pub const NOTES: &[NoteSpec] = &[
    note("zkfc/health", "marked {0p} as {1:unknown|not responding|healthy|unhealthy}", true),
    note("elector/won", "acquired the election lock for {0p}", true),
    note("elector/quit", "left the election; {0p} {1:does not need|needs} fencing", true),
    note(
        "elector/neutral",
        "entered neutral mode (active NameNode unknown); {0p} keeps its state",
        false,
    ),
    note("elector/breadcrumb", "recorded {0p} in the breadcrumb znode", false),
    note("zkfc/should-fence", "started fencing {0p}", true),
    note(
        "zkfc/fenced",
        "fenced {0p} {1:gracefully|with the first method|with the second method|with a later \
         method}",
        true,
    ),
    note("zkfc/fence-failed", "failed to fence the old active NameNode; will retry", true),
    note("zkfc/promoted", "transitioned {0p} to active", true),
    note("zkfc/not-promoted", "failed to transition {0p} to active", true),
    note("zkfc/demoted", "{1:failed to transition|transitioned} {0p} to standby", false),
    note("zkfc/state-changed", "found {0p} in an unexpected HA state", true),
    note(
        "zkfc/ceded",
        "ceded the active role for {2s} s; {0p} {1:was not demoted|is standby}",
        true,
    ),
    note("zkfc/fatal", "hit a fatal error and stopped managing {0p}", true),
];

/// Attempts in vain, which would else count as the way to the next lock.
pub const MILESTONES: &[(NoteName, &str)] =
    &[(FENCE_FAILED, "failed fencing"), (NOT_PROMOTED, "failed promotion")];

pub(super) const NOT_RESPONDING_QUIT: Mark = Mark::named("zkfc/not-responding-quit");
pub(super) const LOCK_ACQUIRED: Mark = Mark::named("elector/lock-acquired");
pub(super) const FENCING: Mark = Mark::named("zkfc/fencing");
pub(super) const FENCED_MARK: Mark = Mark::named("zkfc/fenced");
pub(super) const BREADCRUMB_WRITTEN: Mark = Mark::named("elector/breadcrumb-written");
pub(super) const PROMOTING: Mark = Mark::named("zkfc/transition-to-active:sent");

/// Every mark.
pub const MARKS: &[MarkSpec] = &[
    MarkSpec {
        name: "zkfc/not-responding-quit",
        ends_phase: Some("detection"),
        meaning: "a ZKFC leaves the election because its NameNode must be fenced",
    },
    MarkSpec {
        name: "elector/lock-acquired",
        ends_phase: Some("lock"),
        meaning: "a ZKFC acquires the election lock",
    },
    MarkSpec {
        name: "zkfc/fencing",
        ends_phase: None,
        meaning: "a ZKFC starts fencing the old active NameNode",
    },
    MarkSpec {
        name: "zkfc/fenced",
        ends_phase: Some("fencing"),
        meaning: "the old active NameNode has been fenced",
    },
    MarkSpec {
        name: "elector/breadcrumb-written",
        ends_phase: None,
        meaning: "a ZKFC has recorded its NameNode in the breadcrumb znode",
    },
    MarkSpec {
        name: "zkfc/transition-to-active:sent",
        ends_phase: None,
        meaning: "a ZKFC sends transitionToActive to its NameNode",
    },
];

impl Life {
    /// The local NameNode, as the field of a note.
    pub(super) fn me(&self) -> u64 {
        self.settings.local().namenode.process.0.into()
    }

    pub(super) fn note(&self, name: NoteName, fields: [u64; 4], ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Noted { name, fields });
    }

    pub(super) fn tell_belief(&mut self, ctx: &mut Ctx<'_>) {
        let state = self.controller.service_state();
        if state != std::mem::replace(&mut self.belief, state) {
            let process = self.settings.local().namenode.process;
            let role = match state {
                ServiceState::Active => Some(Role::Active),
                ServiceState::Standby => Some(Role::Standby),
                ServiceState::Initializing | ServiceState::Observer => None,
            };
            ctx.note(Fact::Believed { process, role });
        }
    }

    pub(super) fn claim(&mut self, term: Term, ctx: &mut Ctx<'_>) {
        if self.claim.is_none() {
            self.claim = Some(Claim { term });
            let resource = self.settings.resource;
            ctx.note(Fact::RoleClaimed { resource, role: Role::Controller, term });
        }
    }

    pub(super) fn disclaim(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(Claim { term }) = self.claim.take() {
            let resource = self.settings.resource;
            ctx.note(Fact::RoleLost { resource, role: Role::Controller, term });
        }
    }
}
