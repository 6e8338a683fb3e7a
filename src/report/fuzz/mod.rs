//! Output of `hadr fuzz`.

pub(crate) mod causes;
pub mod json;
pub(crate) mod runbook;
pub mod scores;
pub mod text;
