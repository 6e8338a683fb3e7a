//! The placeholder process for a virtual IP address.

use crate::engine::ctx::Ctx;
use crate::engine::process::{Input, Process};

/// A virtual address. It is unassigned until a server calls `Ctx::take_address`.
#[derive(Clone, Debug)]
pub struct Address;

impl Process for Address {
    fn step(&mut self, _input: Input, _ctx: &mut Ctx<'_>) {}
}
