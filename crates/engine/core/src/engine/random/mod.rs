//! Random values that are identical on every platform.

pub mod distributions;
pub mod floats;
pub mod rng;
