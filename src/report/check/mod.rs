//! Output of `hadr check`.

pub mod json;
pub mod text;
