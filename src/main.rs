//! Main: the `hadr` command, with the systems that come with it.
//!
//! Here: one call, and the allocator.
//! Never here: anything that a library's user could not call.
//! Modelled on: DESIGN, Registry.

use std::process::ExitCode;

/// A search forks and drops small worlds all the time: with glibc's it takes a twelfth longer.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    hadr::cli::run(hadr::systems::Registry::builtin())
}
