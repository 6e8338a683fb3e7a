//! Formats text for people. Every layer that writes a sentence uses these forms.

mod duration;
mod wrap;

pub use duration::{exact, rounded};
pub use wrap::{WIDTH, hanging, paragraph, wrap, wrap_name};

/// `1 outage`, `2 outages`.
pub fn plural<N: std::fmt::Display + PartialEq + From<u8>>(n: N, noun: &str) -> String {
    if n == N::from(1) { format!("1 {noun}") } else { format!("{n} {noun}s") }
}
