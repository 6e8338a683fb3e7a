//! Asks servers to dump their state at the end of a run, like `dumpDb` or `oiv`.

use crate::engine::id::ProcessId;
use crate::engine::process::Interface;
use crate::engine::world::World;

/// A request that a server record its contents as `State` and `Owned` history events.
#[derive(Clone, Copy, Debug)]
pub struct Inspection;

impl Interface for Inspection {
    const NAME: &'static str = "Inspection";
    type Message = Inspection;

    fn kind(_inspection: &Inspection) -> &'static str {
        "inspect"
    }

    fn bytes(_inspection: &Inspection) -> u32 {
        0 // not on the wire
    }
}

/// Sends an inspection request. Returns `false` if the process is not alive.
pub fn inspect(world: &mut World, process: ProcessId) -> bool {
    world.command::<Inspection>(process, Inspection)
}
