//! Output of `hadr compare`.

pub(super) mod annual;
pub(crate) mod brief;
pub(super) mod decision;
pub mod json;
pub mod overview;
pub mod page;
pub(super) mod risks;
pub mod runs_csv;
pub mod table;
pub mod text;
