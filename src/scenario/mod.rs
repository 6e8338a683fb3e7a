//! Scenario: the file format, its validation, and import of upstream configuration.
//!
//! Here: trees with spans, typed scenarios, complaints with line and column.
//! Never here: running anything.
//! Modelled on: rust-analyzer's configuration, miette's spans.

pub(crate) mod aliases;
pub mod bounds;
pub mod cities;
pub mod complaint;
mod fault_format;
mod fields;
pub mod format;
pub mod hazards;
pub mod import;
pub mod json;
mod kinds;
pub mod model;
pub mod overlay;
mod palette;
mod plan;
pub mod prices;
pub mod read;
pub mod said;
pub mod schema;
mod settings;
pub mod shape;
mod smaller;
pub mod source;
mod spelling;
mod suffix;
mod topology;
pub mod tree;
mod under;
pub mod vocabulary;
pub mod written;

pub use complaint::Complaint;
pub use model::{Disaster, Scenario};
pub use read::{Document, Loaded, load};
pub use said::{Said, Spot};
pub use source::FileReader;
pub use vocabulary::Vocabulary;

pub use crate::systems::hdfs::fencing::methods as fencing;
pub use crate::systems::hdfs::file_system::linear_retry;
pub use crate::systems::hdfs::namenode_roles::directories;
