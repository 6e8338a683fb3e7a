//! Formatting that all reports share: numbers, columns, colours, labels, CSV and Markdown.

pub mod columns;
pub(crate) mod csv_table;
pub mod decimal;
pub(crate) mod labels;
pub(crate) mod markdown;
pub mod paint;
