//! Checks that the controllers give no pod or volume a second user.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::objects::{Node, Phase};

/// A Terminating pod may still be running.
pub(super) fn may_replace_pod(old: Phase) -> Checked {
    require(invariants::KUBE_REPLACES_ONLY_DELETED_PODS, old == Phase::Deleted)
}

/// A mounted volume is taken only from a node that an operator or a long silence has written off.
pub(super) const fn may_detach(is_in_use: bool, node: Node, is_overdue: bool) -> Checked {
    let is_given_up = node.is_out_of_service || is_overdue && !node.is_ready;
    require(invariants::KUBE_DETACHES_ONLY_UNUSED_VOLUMES, !is_in_use || is_given_up)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_replacing_a_terminating_pod() {
        assert!(may_replace_pod(Phase::Terminating).is_err());
        assert_eq!(may_replace_pod(Phase::Deleted), Ok(()));
    }

    #[test]
    fn rejects_detaching_a_mounted_volume_early() {
        let silent = Node { is_ready: false, is_tainted: true, ..Node::default() };
        assert!(may_detach(true, silent, false).is_err());
        assert!(may_detach(true, silent, true).is_ok() && may_detach(false, silent, false).is_ok());
    }
}
