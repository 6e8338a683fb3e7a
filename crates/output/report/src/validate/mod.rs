//! Output of `hadr validate`.

pub mod json;
pub mod table;
