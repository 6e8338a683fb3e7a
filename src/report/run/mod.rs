//! Output of `hadr run`.

pub mod json;
pub mod page;
pub mod text;
