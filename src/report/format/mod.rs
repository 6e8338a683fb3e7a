//! Formatting that all reports share: numbers, columns, colours, labels and HTML.

pub mod columns;
pub mod decimal;
pub(super) mod html;
pub(crate) mod labels;
pub(crate) mod markdown;
pub mod paint;
