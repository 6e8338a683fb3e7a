//! For the other crates of this workspace. `hadr` does not export it.

use crate::PathImport;
pub use crate::containers::{NEXT_FILE, Operation, Spelling, spell};
pub use crate::copies::{CheckedCopy, copies, prefer_copy};
pub use crate::coverage::{
    ASSUMED_SERVER, AssumedServers, Coverage, EPHEMERAL_STORAGE, MINIMUM_COUNT, Manager, NO_SEEDS,
    OPENSEARCH, SET_BY_SCRIPT, STAND_IN, UnassessedService, ZEN_DISCOVERY,
};
pub use crate::discover::BROKEN_LINK;
pub use crate::flags::INVENTORY;
pub use crate::inventory::{
    Basis, Contradiction, Fact, Fate, Guess, Inventory, Location, SimulatedServer, StandIn,
};
pub use crate::kubernetes::LIVENESS_TIMEOUT;
pub use crate::pasting::{Paste, import_pasted};
pub use crate::secrets::REDACTED;

/// The services that an import leaves out, and the servers that it assumes.
pub const fn coverage(import: &PathImport) -> &Coverage {
    &import.coverage
}
