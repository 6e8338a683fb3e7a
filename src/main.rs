//! The `hadr` binary, with the built-in systems.

use std::process::ExitCode;

use hadr_allocator as _;

fn main() -> ExitCode {
    hadr::cli::run(hadr::systems::Registry::builtin())
}
