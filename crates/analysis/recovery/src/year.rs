//! The length of a year, and the conversions between durations, rates and availability.
#![expect(clippy::float_arithmetic, reason = "rates")]

use hadr_core::engine::time::SimDuration;

pub const YEAR: SimDuration = SimDuration::from_secs(31_557_600);

/// Converts annual downtime to availability in parts per million, rounded down.
pub fn available_ppm(downtime: SimDuration) -> u64 {
    let downtime = (u128::from(downtime.as_nanos()) * 1_000_000).div_ceil(YEAR.as_nanos().into());
    1_000_000_u64.saturating_sub(u64::try_from(downtime).unwrap_or(u64::MAX))
}

#[expect(clippy::cast_precision_loss, reason = "years are below 2^55 ns")]
pub fn float(n: u64) -> f64 {
    n as f64
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a float of nanoseconds saturates"
)]
pub const fn span(ns: f64) -> SimDuration {
    SimDuration::from_nanos(ns as u64)
}

/// Converts a mean interval to a rate per year.
pub fn annual_rate(every: SimDuration) -> f64 {
    float(YEAR.as_nanos()) / float(every.as_nanos().max(1))
}
