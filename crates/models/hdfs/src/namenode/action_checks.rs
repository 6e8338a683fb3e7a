//! Checks that a NameNode's state permits the calls that it executes and the edits that it purges.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::namenode::checkpoint::Retention;
use crate::protocol::namenode::transition::HaState;

pub(super) const fn read(state: HaState) -> Checked {
    require(
        invariants::NAMENODE_SERVES_IN_ITS_ROLE,
        matches!(state, HaState::Active | HaState::Observer),
    )
}

pub(super) fn write(state: HaState, in_safe_mode: bool) -> Checked {
    require(invariants::NAMENODE_SERVES_IN_ITS_ROLE, state == HaState::Active && !in_safe_mode)
}

/// A request to delete old edits.
pub(super) struct Purge<'a> {
    pub(super) by: HaState,
    pub(super) first_kept: u64,
    /// The txids of the stored images, oldest first.
    pub(super) images: &'a [u64],
    /// The first txids of the finalized local segments.
    pub(super) segments: &'a [u64],
}

/// Every retained image needs the edits after it, and a lagging standby needs the extra ones.
pub(super) fn purge(purge: &Purge<'_>, configured: &Retention) -> Checked {
    let retained = purge.images.iter().rev().take(configured.images.max(1));
    let needed = retained.min().map_or(0, |txid| txid + 1);
    let extra = purge.first_kept..needed;
    let extra_segments = purge.segments.iter().filter(|first| extra.contains(first)).count();
    let keeps_extra = purge.first_kept <= needed.saturating_sub(configured.extra_edits)
        || configured.extra_segments_max <= extra_segments;
    require(
        invariants::NAMENODE_KEEPS_NEEDED_EDITS,
        purge.by == HaState::Active && purge.first_kept <= needed && keeps_extra,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn observer_reads_and_only_active_writes() {
        assert_eq!([read(HaState::Observer), write(HaState::Active, false)], [Ok(()); 2]);
        let wrong =
            [read(HaState::Standby), write(HaState::Observer, false), write(HaState::Active, true)];
        assert_eq!(wrong, [Err(invariants::NAMENODE_SERVES_IN_ITS_ROLE); 3]);
    }

    #[test]
    fn purge_respects_older_image_and_extra_edits() {
        let check = |by, first_kept, extra_segments_max| {
            let request = Purge { by, first_kept, images: &[50, 100, 200], segments: &[81, 91] };
            purge(&request, &Retention { images: 2, extra_edits: 30, extra_segments_max })
        };
        for (highest, segments_max) in [(71, 9), (91, 1), (101, 0)] {
            assert_eq!(check(HaState::Active, highest, segments_max), Ok(()));
            assert_eq!(
                check(HaState::Active, highest + 1, segments_max),
                Err(invariants::NAMENODE_KEEPS_NEEDED_EDITS)
            );
        }
        assert_eq!(check(HaState::Standby, 1, 9), Err(invariants::NAMENODE_KEEPS_NEEDED_EDITS));
    }
}
