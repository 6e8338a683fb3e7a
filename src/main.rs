//! The `hadr` binary, with the built-in systems.

use std::process::ExitCode;

/// Fuzzing constantly forks and drops small worlds, and takes about 8 % longer with glibc's
/// allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    hadr::cli::run(hadr::systems::Registry::builtin())
}
