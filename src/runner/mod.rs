//! Runner: the only place that assembles and runs a world.
//!
//! Here: `Session`: open, advance, fork, finish.
//! Never here: loops over seeds, files, output.
//! Modelled on: madsim's runtime handle.

mod assemble;
pub mod behaviour;
mod claims;
mod finish;
mod injuries;
pub mod lineage;
mod moments;
pub mod objectives;
mod paths;
pub mod record;
#[cfg(test)]
pub(crate) mod sample;
pub mod search;
pub mod session;
mod story;
mod targets;
pub mod trace;
mod trunk;
pub mod warm;
mod words;

pub use crate::systems::piped::ProgramFailed;
pub use assemble::check_commands;
pub use finish::Watched;
pub use lineage::Lineage;
pub use record::Record;
pub use search::Judged;
pub use session::{Session, Watch};
pub use trace::Trace;
pub use trunk::Trunk;
