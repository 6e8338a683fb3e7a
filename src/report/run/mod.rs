//! Output of `hadr run`.

pub mod json;
pub(crate) mod metrics;
pub mod page;
pub mod text;
