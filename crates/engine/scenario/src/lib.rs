//! The scenario file format, its validation, and import of upstream configuration.
//!
//! Files are parsed into trees with source positions, so that diagnostics can give a line and
//! column.

#[doc(hidden)]
pub mod aliases;
pub mod assumptions;
pub mod backup;
mod data_damage;
pub mod definition;
mod disaster;
pub mod disk_space;
mod fault_space;
#[doc(hidden)]
pub mod ignored;
pub mod internal;
mod leader;
mod mode;
pub mod model;
#[doc(hidden)]
pub mod neutral_targets;
pub mod reader;
pub mod recovery;
#[doc(hidden)]
pub mod redact;
mod releases;
#[doc(hidden)]
pub mod serialize;
mod shrink;
pub mod syntax;
pub mod vocabulary;
#[doc(hidden)]
pub mod warm_up;

pub use model::{Disaster, Scenario};
pub use reader::raw_settings::{RawSetting, SourceSpan};
pub use reader::read::{Document, Loaded, load};
pub use syntax::diagnostic::Diagnostic;
pub use syntax::source::FileReader;
pub use vocabulary::Vocabulary;
