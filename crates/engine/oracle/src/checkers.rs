//! The set of all checkers, and dispatch of history events to those subscribed to their kind.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::time::SimTime;
use hadr_core::history::HistoryEvent;

use super::{
    Checker, Findings, Gap, Property, copies, log, process, role, service, session, state, writers,
};

/// Generates one field per checker instead of a list of trait objects, whose indirect calls are
/// poorly predicted (docs/performance.md).
macro_rules! checkers {
    ($($name:ident: $checker:ty,)*) => {
        #[derive(Clone, Debug, Default)]
        pub(super) struct Checkers {
            $($name: $checker,)*
        }

        impl Checkers {
            #[inline(always)]
            pub(super) fn observe(
                &mut self,
                entry: &Stamped,
                event: &HistoryEvent,
                to: &mut Findings,
            ) {
                let kind = 1 << entry.note.kind;
                $(if const { bits(<$checker>::OBSERVED_KINDS) } & kind != 0 {
                    self.$name.observe(entry, event, to);
                })*
            }

            pub(super) fn await_any(&self, now: SimTime) -> bool {
                $(self.$name.awaits(now).is_some())||*
            }

            pub(super) fn finish(&mut self, end: SimTime, findings: &mut Findings) {
                $(finish(&mut self.$name, end, findings);)*
            }
        }
    };
}

checkers! {
    applied_survives: log::applied_survives::AppliedSurvives,
    committed_survives: log::committed_survives::CommittedSurvives,
    complete: log::complete::Complete,
    confirmed_is_durable: log::confirmed_is_durable::ConfirmedIsDurable,
    fenced_copy: log::fenced_copy::FencedCopy,
    ids_unique: log::ids_unique::IdsUnique,
    matching: log::matching::LogMatching,
    monotone_terms: log::monotone_terms::MonotoneTerms,
    one_writer: log::one_writer::OneWriter,
    promises: log::promises::Promises,
    full_timeout: process::patient::FullTimeout,
    rejoins: process::rejoins::Rejoins,
    restarts: process::restarts::Restarts,
    belief: role::belief::Belief,
    no_flapping: role::calm::NoFlapping,
    eventual_leader: role::led_again::EventualLeader,
    one_effect: role::one_effect::OneEffect,
    standby_survives: role::outlives::StandbySurvives,
    acked_writes: service::acked_writes::AckedWrites,
    linearizable: service::linearizable::Linearizable,
    at_most_once: service::once::AtMostOnce,
    recovers: service::returns::Recovers,
    atomicity: service::whole::Atomicity,
    consistent_reads: session::consistent_reads::ConsistentReads,
    ephemerals: session::ephemerals::Ephemerals,
    monotone: session::monotone::Monotone,
    converges: state::Converges,
    copies: copies::ReplicasCounted,
    writers: writers::Writers,
}

fn finish(checker: &mut impl Checker, end: SimTime, findings: &mut Findings) {
    checker.finish(end, findings);
    if let Some(Property { name, .. }) = checker.awaits(end) {
        let what = format!("{name}: the run ended within the grace period; increase run.horizon");
        findings.gaps.push(Gap::Unseen { what });
    }
}

/// Returns a mask with one bit per event kind.
const fn bits(kinds: &[u16]) -> u64 {
    match kinds {
        [] => 0,
        [kind, others @ ..] => 1 << *kind | bits(others),
    }
}
