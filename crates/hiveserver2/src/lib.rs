//! The HiveServer2 model.

pub mod system;
