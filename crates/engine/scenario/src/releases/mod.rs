//! Keeps the files of earlier releases loading.

pub(crate) mod later_keys;
pub(crate) mod repurposed;
