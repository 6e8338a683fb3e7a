//! Output of `hadr fuzz`.

pub(crate) mod causes;
pub mod json;
pub mod scores;
pub mod text;
