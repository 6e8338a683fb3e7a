//! Formats text for people. Every layer that writes a sentence uses these forms.

mod duration;
mod wrap;

pub use duration::{exact, rounded};
pub use wrap::{WIDTH, hanging, paragraph, wrap, wrap_name};
