//! Output of `hadr fuzz`.

pub mod causes;
pub mod json;
pub mod programs;
pub mod runbook;
pub mod scores;
pub mod text;
