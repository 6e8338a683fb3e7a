//! Output of `hadr assess`.

pub mod ci;
mod diagram;
pub mod dot;
mod dr;
mod headline;
pub mod json;
mod leftovers;
pub mod page;
mod placement;
mod rows;
pub mod text;
mod wording;

/// The files that every assessment writes.
pub const FILES: [&str; 3] = ["report.html", "assessment.json", "dependencies.dot"];
