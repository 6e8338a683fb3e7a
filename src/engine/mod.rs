//! The simulation engine: time, events, randomness, network, disks, resources and the `Process`
//! trait.
//!
//! It is independent of any modelled system and uses no real files, threads, clock or terminal. See
//! docs/architecture.md.

mod bandwidth;
pub mod cause;
mod clock;
pub mod config;
pub mod control;
pub mod core;
pub mod ctx;
pub mod digest;
mod directory;
pub mod disk;
mod dispatch;
pub mod distributions;
mod effects;
pub mod encoded_event;
mod event;
pub mod event_list;
mod fast_forward;
pub mod floats;
pub mod flow;
mod host;
pub mod id;
pub mod impair;
pub mod intercept;
pub mod limits;
pub mod log;
pub mod message_counts;
pub mod net;
pub mod process;
mod resource;
pub mod rng;
mod slab;
mod stacks;
mod tcp;
mod termination;
pub mod time;
mod topology;
pub mod trace;
pub mod trigger;
pub mod volume;
pub mod world;

pub use ctx::Ctx;
pub use distributions::Latency;
pub use fast_forward::Pings;
pub use flow::FlowProgress;
pub use log::Log;
pub use process::{
    CloneBox, Conn, ConnEvent, DiskOutcome, Gate, Input, Interface, Port, Process, Resource, Slot,
    Tag, Timer, Tracepoint,
};
pub use rng::{CounterRng, Purpose, RandomSource, Ratio, below};
pub use tcp::KEEP_ALIVE;
pub use tcp::address::Claim;
pub use tcp::dns::Lifetime;
pub use tcp::ipvs::{BackendStatus, Scheduler, VirtualServer};
pub use time::{LocalTime, Monotonic, SimDuration, SimTime, Wall};
pub use volume::{FileName, Record};
pub use world::{HostOptions, ProcessOptions, World};
