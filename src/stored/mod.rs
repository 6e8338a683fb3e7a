//! The input files of stored runs, manifests and shards.

mod first_release;
pub(crate) mod snapshot;
