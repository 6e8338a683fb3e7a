//! Keys and limits that several of this family's rules use.

use hadr_core::engine::time::SimDuration;

pub(crate) const DATABASE_URL: &str = "javax.jdo.option.ConnectionURL";
pub(crate) const SOCKET_TIMEOUT: &str = "metastore.client.socket.timeout";
/// The longest timeout that is acceptable for interactive use.
pub(crate) const TIMEOUT_MAX: SimDuration = SimDuration::from_secs(120);
