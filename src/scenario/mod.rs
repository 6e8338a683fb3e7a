//! The scenario file format, its validation, and import of upstream configuration.
//!
//! Files are parsed into trees with source positions, so that diagnostics can give a line and
//! column.

pub(crate) mod aliases;
pub mod bounds;
pub mod cities;
pub mod diagnostic;
mod disaster;
mod fault_format;
mod fault_kinds;
mod fault_space;
mod fields;
pub mod format;
pub mod hazards;
pub mod import;
pub mod json;
pub mod model;
pub mod overlay;
mod plan;
pub mod prices;
pub mod raw_settings;
pub mod read;
pub mod schema;
pub mod serialize;
mod settings;
pub mod shape;
mod shrink;
pub mod source;
mod spelling;
mod suffix;
mod topology;
pub mod tree;
pub mod vocabulary;

pub use diagnostic::Diagnostic;
pub use model::{Disaster, Scenario};
pub use raw_settings::{RawSetting, SourceSpan};
pub use read::{Document, Loaded, load};
pub use source::FileReader;
pub use vocabulary::Vocabulary;

pub use crate::systems::hdfs::fencing::methods as fencing;
pub use crate::systems::hdfs::file_system::linear_retry;
pub use crate::systems::hdfs::namenode_roles::directories;
