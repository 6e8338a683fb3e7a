//! The flags of `hadr compare` that state what a design must achieve.

use clap::Args;
use hadr_campaign::assessment::Targets;
use hadr_core::engine::config::parse_duration;
use hadr_core::engine::time::SimDuration;

#[derive(Args)]
pub(super) struct TargetArgs {
    /// Longest acceptable recovery time, such as 30m
    ///
    /// With a target, hadr recommends the cheapest design that meets it, for each failure class
    /// and overall. The exit status is 1 if no design meets the targets in every class.
    #[arg(long, value_name = "DURATION", value_parser = duration, allow_hyphen_values = true,
          help_heading = "Evaluation")]
    rto: Option<SimDuration>,

    /// Largest acceptable data loss, such as 5m or 0
    #[arg(long, value_name = "DURATION", value_parser = duration, allow_hyphen_values = true,
          help_heading = "Evaluation")]
    rpo: Option<SimDuration>,

    /// Cost of one hour of downtime, in the currency of the prices
    #[arg(long, value_name = "AMOUNT", value_parser = amount, allow_hyphen_values = true,
          help_heading = "Evaluation")]
    downtime_cost: Option<f64>,
}

impl TargetArgs {
    pub(super) fn targets(&self) -> Targets {
        Targets::new(self.rto, self.rpo, self.downtime_cost)
    }
}

pub(super) fn duration(text: &str) -> Result<SimDuration, String> {
    if text == "0" { Ok(SimDuration::ZERO) } else { parse_duration(text, None) }
}

fn amount(text: &str) -> Result<f64, String> {
    let amount = text.replace('_', "").parse().ok().filter(|one| (0.0..=1e12).contains(one));
    amount.ok_or_else(|| "expected a number from 0 to 1e12, such as 50000".to_owned())
}
