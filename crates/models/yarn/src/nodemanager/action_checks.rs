//! Checks that a NodeManager starts only containers that its ResourceManager knows of.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;

/// `registered_with` and `issuer` identify a ResourceManager's period as the active one.
pub(super) fn may_start(registered_with: Option<u64>, issuer: u64) -> Checked {
    require(invariants::NODEMANAGER_STARTS_CURRENT_CONTAINERS, registered_with == Some(issuer))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_a_container_of_another_resourcemanager() {
        assert_eq!(
            [None, Some(2), Some(1)].map(|it| may_start(it, 1).is_ok()),
            [false, false, true]
        );
    }
}
