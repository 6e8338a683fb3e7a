//! The deterministic simulation engine, the history it records, and the interface for models.

pub mod collections;
pub mod engine;
pub mod history;
pub mod model;
pub mod mutations;
pub mod protocol;
pub mod rpc;

pub use engine::network::tcp::stalled::StalledConnection;
pub use engine::process_log::LogLine;

// TEMP: call the methods of the same names on `World` and `Ctx`, and delete the rest of this file.
pub const fn set_think_time_min(world: &mut engine::World, min: engine::SimDuration) {
    world.set_think_time_min(min);
}
pub fn stalled_connections(world: &engine::World) -> Vec<StalledConnection> {
    world.stalled_connections()
}
pub fn is_half_open(
    world: &engine::World,
    server: engine::id::ProcessId,
    client: engine::id::ProcessId,
) -> bool {
    world.is_half_open(server, client)
}
pub fn keep_log_lines(world: &mut engine::World) {
    world.keep_log_lines();
}
pub fn log_lines(world: &engine::World) -> &[LogLine] {
    world.log_lines()
}
pub fn log_line(ctx: &mut engine::Ctx<'_>, text: &str) {
    ctx.log_line(text);
}
