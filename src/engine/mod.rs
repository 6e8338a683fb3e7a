//! Engine: time, the event list, draws, network, disks, resources and the process contract.
//!
//! Here: everything an operating system, a wire and a clock do to a process.
//! Never here: a protocol's or a system's word, files, threads, wall clock, printing.
//! Modelled on: docs/architecture.md, "engine".

pub mod cause;
pub mod census;
mod clock;
pub mod config;
pub mod control;
pub mod core;
pub mod ctx;
mod death;
pub mod dice;
pub mod digest;
mod directory;
pub mod disk;
mod dispatch;
pub mod distributions;
mod event;
pub mod event_list;
pub mod floats;
pub mod flow;
mod held;
mod host;
pub mod id;
pub mod impair;
pub mod intercept;
pub mod limits;
pub mod log;
pub mod net;
pub mod note;
mod places;
pub mod process;
mod resource;
mod rest;
mod slab;
mod stacks;
mod tcp;
pub mod time;
pub mod trace;
pub mod trigger;
pub mod volume;
mod wire;
pub mod world;

pub use ctx::Ctx;
pub use dice::{Noise, Purpose, Ratio, Words, below};
pub use distributions::Latency;
pub use flow::FlowProgress;
pub use log::Log;
pub use process::{
    CloneBox, Conn, ConnEvent, DiskOutcome, Gate, Input, Interface, Mark, Port, Process, Resource,
    Slot, Tag, Timer,
};
pub use rest::Pings;
pub use tcp::KEEP_ALIVE;
pub use tcp::address::Claim;
pub use tcp::ipvs::{Scheduler, Standing, VirtualServer};
pub use tcp::name::Lifetime;
pub use time::{LocalTime, Monotonic, SimDuration, SimTime, Wall};
pub use volume::{FileName, Record};
pub use world::{HostOptions, ProcessOptions, World};
