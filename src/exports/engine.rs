//! The simulation engine.

pub use hadr_core::engine::*;
#[doc(hidden)]
pub use hadr_core::engine::{
    BackendStatus as Standing, CounterRng as Noise, RandomSource as Words, Tracepoint as Mark,
};
pub mod cause {
    pub use hadr_core::engine::cause::*;
    #[doc(hidden)]
    pub use hadr_core::engine::cause::{
        EventKind as What, RecordingGap as Unkept, TracepointHit as Passed,
    };
}
#[doc(hidden)]
pub mod census {
    #[doc(hidden)]
    pub use hadr_core::engine::network::message_counts::MessageCountRow as CensusRow;
    pub use hadr_core::engine::network::message_counts::*;
}
pub mod config {
    pub use hadr_core::engine::config::*;
    #[doc(hidden)]
    pub use hadr_core::engine::config::{
        RandomDuration as DrawnSpan, parse_duration as parse_span,
    };
}
pub mod core {
    pub use hadr_core::engine::core::*;
    #[doc(hidden)]
    pub use hadr_core::engine::core::{
        InvariantViolation as Broken, Lifecycle as Life, LifecycleEvent as Turn,
    };
}
#[doc(hidden)]
pub mod dice {
    pub use hadr_core::engine::random::rng::*;
    #[doc(hidden)]
    pub use hadr_core::engine::random::rng::{
        CounterRng as Noise, EnvironmentRng as Weather, RandomSource as Words,
        environment_rng as weather, environment_word as weather_word,
    };
}
pub use hadr_core::engine::network::{flow, impair};
pub use hadr_core::engine::queue::event_list;
pub use hadr_core::engine::random::{distributions, floats};
pub use hadr_core::engine::storage::disk;
pub mod intercept {
    #[doc(hidden)]
    pub use hadr_core::engine::network::intercept::MessageFault as Mishap;
    pub use hadr_core::engine::network::intercept::*;
}
pub use hadr_core::engine::storage::log;
pub mod net {
    #[doc(hidden)]
    pub use hadr_core::engine::network::net::PartitionId as CutId;
    pub use hadr_core::engine::network::net::*;
}
#[doc(hidden)]
pub mod note {
    #[doc(hidden)]
    pub use hadr_core::engine::encoded_event::EncodedEvent as Note;
    pub use hadr_core::engine::encoded_event::*;
}
pub mod process {
    pub use hadr_core::engine::process::*;
    #[doc(hidden)]
    pub use hadr_core::engine::process::{RpcRole as Turn, Tracepoint as Mark};
}
pub mod trace {
    #[doc(hidden)]
    pub use hadr_core::engine::trace::TracedMessage as Letter;
    pub use hadr_core::engine::trace::*;
}
pub mod trigger {
    pub use hadr_core::engine::trigger::*;
    #[doc(hidden)]
    pub use hadr_core::engine::trigger::{
        TracepointRecord as Passed, TracepointTrigger as MarkTrigger, TriggerHit as MarkHit,
    };
}
pub use hadr_core::engine::storage::volume;
pub mod world {
    #[doc(hidden)]
    pub use hadr_core::engine::world::Slowdown as Pace;
    pub use hadr_core::engine::world::*;
}
