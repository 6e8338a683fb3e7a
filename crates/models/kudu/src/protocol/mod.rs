//! How the leader Kudu master places and replaces tablet replicas.
//!
//! Follows Kudu `master/placement_policy.cc` and `consensus/quorum_util.cc` (22028a2).

pub mod placement;
pub mod replacement;
