//! Output of `hadr compare`.

mod annotate;
pub(super) mod annual;
pub(super) mod answer;
mod brief;
pub mod ci;
mod conclusion;
pub(super) mod decision;
pub(crate) mod figures;
mod impact;
pub mod json;
pub mod notes;
pub mod overview;
pub mod page;
mod phase_columns;
pub mod planes;
mod planes_text;
pub mod results;
pub(super) mod risks;
pub mod runs_csv;
mod sentences;
pub mod table;
pub mod text;
mod wording;
