//! What the user has declared about the programs' writes.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::ResourceName;
use hadr_core::model::Placed;

use crate::events::{POLICY, note};
use crate::keys::{FENCING_TOKEN, MAX_OVERLAP, ROTATION};

#[derive(Clone, Copy)]
pub(crate) struct Policy {
    pub(crate) has_token: bool,
    overlap_max: SimDuration,
    rotates: bool,
}

impl Policy {
    pub(crate) fn of(program: &Placed) -> Policy {
        Policy {
            has_token: program.config.get(FENCING_TOKEN),
            overlap_max: program.config.get(MAX_OVERLAP),
            rotates: program.config.get(ROTATION),
        }
    }

    /// Checkers read only the history, so the declaration must be there.
    pub(crate) fn record(self, group: ResourceName, ctx: &mut Ctx<'_>) {
        let Policy { has_token, overlap_max, rotates } = self;
        let fields = [group.0.into(), has_token.into(), overlap_max.as_millis(), rotates.into()];
        note(POLICY, fields, ctx);
    }
}
