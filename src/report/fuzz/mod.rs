//! Output of `hadr fuzz`.

pub mod json;
pub mod scores;
pub mod text;
