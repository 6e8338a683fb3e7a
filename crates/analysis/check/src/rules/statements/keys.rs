//! Keys and limits that several of this family's rules use.

use hadr_core::engine::time::SimDuration;

pub(super) const DATABASE_URL: &str = "javax.jdo.option.ConnectionURL";
pub(super) const SOCKET_TIMEOUT: &str = "metastore.client.socket.timeout";
/// The longest timeout that is acceptable for interactive use.
pub(super) const TIMEOUT_MAX: SimDuration = SimDuration::from_secs(120);
/// Options that list the voting members of a database group.
pub(super) const GROUPS: [&str; 2] = ["group_replication_group_seeds", "wsrep_cluster_address"];
