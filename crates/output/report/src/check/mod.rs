//! Output of `hadr check`.

pub mod coverage;
pub mod import_summary;
pub mod json;
pub mod text;
