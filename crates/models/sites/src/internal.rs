//! Items that only sibling crates use. They are not part of hadr's API.

pub use crate::hdfs_application::add_address_cache;
pub use crate::services::{Prerequisite, SERVICES, Service, parse_list};
