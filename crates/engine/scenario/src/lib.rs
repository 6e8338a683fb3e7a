//! The scenario file format, its validation, and import of upstream configuration.
//!
//! Files are parsed into trees with source positions, so that diagnostics can give a line and
//! column.

pub mod assumptions;
pub mod backup;
mod data_damage;
pub mod definition;
mod disaster;
pub mod disk_space;
mod fault_space;
pub mod ignored;
mod key_index;
pub mod leader;
mod mode;
pub mod model;
pub mod neutral_targets;
pub mod reader;
pub mod recovery;
pub mod redact;
pub mod serialize;
mod shrink;
pub mod syntax;
pub mod vocabulary;
pub mod warm_up;

pub use data_damage::{DataDamage, corruption_delay};
pub use fault_space::smallest_group;
pub use model::{Disaster, Scenario};
pub use reader::raw_settings::{RawSetting, SourceSpan};
pub use reader::read::{Document, Loaded, load};
pub use reader::request::{Reading, Request};
pub use reader::runbook::{RunbookList, client_restart_time, fuzzed_runbook};
pub use reader::upstream_values::{
    NEVER, NegativeValue, negative_equivalent, normalize_hive_duration, upstream_equivalent,
    upstream_integer,
};
pub use syntax::diagnostic::Diagnostic;
pub use syntax::overrides::Override;
pub use syntax::source::FileReader;
pub use vocabulary::Vocabulary;
