//! Sessions, fault injection and tracing.

pub use hadr_runner::{
    CheckedRun, Lineage, ProgramFailed, Record, Session, SharedPrefix, Trace, Watch, Watched,
    check_commands, coverage, is_hypothetical, lineage, livelock, monitor, piped, run_cache,
    session, warm, write_latency,
};
#[doc(hidden)]
pub use hadr_runner::{CheckedRun as Judged, SharedPrefix as Trunk};
#[doc(hidden)]
pub mod behaviour {
    pub use hadr_runner::coverage::*;
    #[doc(hidden)]
    pub use hadr_runner::coverage::{
        Coverage as Behaviour, FaultPhase as Hit, FeatureHit as Sighting, InjectedFault as Strike,
        RiskFactors as Strain,
    };
}
pub mod objectives {
    #[doc(hidden)]
    pub use hadr_runner::objectives::Objectives as Asked;
    pub use hadr_runner::objectives::*;
}
pub mod record {
    pub use hadr_runner::record::*;
    #[doc(hidden)]
    pub use hadr_runner::record::{
        EventRecord as MomentRecord, MessageCountRow as CensusRow, Occurrence as Moment,
    };
}
pub mod search {
    #[doc(hidden)]
    pub use hadr_runner::search::CheckedRun as Judged;
    pub use hadr_runner::search::*;
}
pub mod trace {
    pub use hadr_runner::trace::*;
    #[doc(hidden)]
    pub use hadr_runner::trace::{
        PathSegment as Leg, RequestResult as Heard, StateInterval as Spell, TraceFilter as Wanted,
    };
}
