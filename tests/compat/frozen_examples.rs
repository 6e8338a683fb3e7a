//! The Rust examples of the last release must compile, unchanged, against today's `hadr` crate.
//!
//! Cargo builds this target only when it is named, so Clippy never reads the frozen files.

#![allow(warnings, reason = "the frozen files cannot be corrected, and nothing calls them")]

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/documentation.rs"]
mod documentation;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/flow_resumes.rs"]
mod flow_resumes;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/fork_at_a_mark.rs"]
mod fork_at_a_mark;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/gate_found_open.rs"]
mod gate_found_open;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/lock_on_the_path.rs"]
mod lock_on_the_path;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/my_controller/main.rs"]
mod my_controller;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/my_predictor.rs"]
mod my_predictor;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/my_zkfc.rs"]
mod my_zkfc;

#[rustfmt::skip]
#[path = "corpus/3b570256/rust/examples/power_cut.rs"]
mod power_cut;
