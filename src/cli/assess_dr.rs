//! The flags of `hadr assess` that describe the data and the link to another site.

use std::ops::RangeInclusive;

use clap::Args;
use hadr_assess::dr::DrInputs;
use hadr_plan::estate::units;
use hadr_scenario::syntax::notation;

const HEADING: &str = "Disaster recovery";

#[derive(Args)]
pub(super) struct DrArgs {
    /// Also compare DR designs that use this cluster's settings
    #[arg(long, help_heading = HEADING)]
    dr: bool,

    /// Data before replication, in GB, TB or PB [default: 500TB]
    #[arg(long, value_name = "SIZE", value_parser = size, requires = "dr", help_heading = HEADING)]
    data_size: Option<f64>,

    /// New and changed data per day [default: 5TB]
    #[arg(long, value_name = "SIZE", value_parser = size, requires = "dr", help_heading = HEADING)]
    daily_change: Option<f64>,

    /// Distance to the remote site [default: 1000km]
    #[arg(long, value_name = "KM", value_parser = km, requires = "dr", help_heading = HEADING)]
    distance: Option<u64>,

    /// Bandwidth for replication, in Mbit/s or Gbit/s [default: 5Gbit/s]
    #[arg(long, value_name = "RATE", value_parser = rate, requires = "dr", help_heading = HEADING)]
    bandwidth: Option<f64>,
}

impl DrArgs {
    pub(super) fn inputs(&self) -> Option<DrInputs> {
        self.dr.then_some(DrInputs {
            stored_tb: self.data_size,
            changed_tb_per_day: self.daily_change,
            distance_km: self.distance,
            bandwidth_gbit_s: self.bandwidth,
        })
    }

    /// The same flags, for a command line.
    pub(super) fn words(&self) -> Vec<String> {
        let flags = [
            self.dr.then(|| "--dr".to_string()),
            self.data_size.map(|size| format!("--data-size {size}TB")),
            self.daily_change.map(|size| format!("--daily-change {size}TB")),
            self.distance.map(|distance| format!("--distance {distance}km")),
            self.bandwidth.map(|rate| format!("--bandwidth {rate}Gbit/s")),
        ];
        flags.iter().flatten().flat_map(|flag| flag.split(' ')).map(String::from).collect()
    }
}

const RANGE: RangeInclusive<f64> = 1e-3..=1e6;

/// Parses a quantity like that of an estate, and refuses one with two readings.
fn quantity(text: &str, parse: fn(&str) -> Option<f64>, expected: &str) -> Result<f64, String> {
    let Some(value) = parse(text).filter(|value| RANGE.contains(value)) else {
        let cause = notation::refusal_cause(text, |text| parse(text).is_some());
        return Err(cause.map_or(expected.to_string(), |cause| format!("{expected}; {cause}")));
    };
    notation::ambiguity(text).map_or(Ok(value), Err)
}

/// Returns terabytes.
fn size(text: &str) -> Result<f64, String> {
    quantity(
        text,
        units::size_tb,
        "expected a size from 1GB to 1000PB with its unit, such as 200TB",
    )
}

/// Returns gigabits per second.
fn rate(text: &str) -> Result<f64, String> {
    let expected = "expected a rate from 1Mbit/s to 1000000Gbit/s with its unit, such as 10Gbit/s";
    quantity(text, units::rate_gbit_s, expected)
}

fn km(text: &str) -> Result<u64, &'static str> {
    let distance = text.trim_end_matches("km").trim().parse().ok();
    distance
        .filter(|distance| (1..=20_000).contains(distance))
        .ok_or("expected whole kilometres from 1 to 20000, such as 400km")
}
