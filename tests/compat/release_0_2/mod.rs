//! The API and examples of release 0.2.0 (commit 2014e327).

mod paths;

#[path = "examples/flow_resumes.rs"]
mod flow_resumes;
#[path = "examples/fork_at_a_mark.rs"]
mod fork_at_a_mark;
#[path = "examples/gate_found_open.rs"]
mod gate_found_open;
#[path = "examples/lock_on_the_path.rs"]
mod lock_on_the_path;
#[path = "examples/my_controller/main.rs"]
mod my_controller;
#[path = "examples/my_predictor.rs"]
mod my_predictor;
#[path = "examples/my_zkfc.rs"]
mod my_zkfc;
#[path = "examples/power_cut.rs"]
mod power_cut;
