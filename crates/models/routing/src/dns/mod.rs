//! DNS failover: a name that resolves to the first healthy server, as with Amazon Route 53 failover
//! records.

pub mod keys;
pub(crate) mod server;
pub mod system;
