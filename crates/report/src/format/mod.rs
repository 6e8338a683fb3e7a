//! Formatting that all reports share: numbers, columns, colours, labels, CSV and HTML.

pub mod columns;
pub(crate) mod csv_table;
pub mod decimal;
pub(super) mod html;
pub(crate) mod labels;
pub(crate) mod markdown;
pub mod paint;
