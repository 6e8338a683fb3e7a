//! A simulated process that is controlled by an external program over a pipe.
//!
//! docs/reference/pipe-protocol.md lists all inputs and effects.

pub use hadr_pipe::{Piped, PipedOptions, ProgramFailed};
