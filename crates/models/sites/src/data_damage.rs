//! Commands that mark the moment at which all data is destroyed, or found to be corrupt.
//!
//! They change no server. Retention and restores take days, so the recovery arithmetic computes
//! their effect. The scenario reader checks their arguments.

use hadr_core::model::CommandSpec;

const DESTROY: CommandSpec = CommandSpec {
    name: "destroy-data",
    meaning: "clusters|credentials: destroys all data, replicas and snapshots; `credentials` also \
              destroys mutable backups (computed)",
    aimed: false,
    tried: ("", &[]),
    give: |_, _, _| Ok(true),
};

const DETECT_CORRUPTION: CommandSpec = CommandSpec {
    name: "detect-corruption",
    meaning: "[DELAY]: finds that all data and its replicas have been corrupt for DELAY, by \
              default recovery.detect_corruption (computed)",
    ..DESTROY
};

pub(super) const COMMANDS: [CommandSpec; 2] = [DESTROY, DETECT_CORRUPTION];
