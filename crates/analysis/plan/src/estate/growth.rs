//! How fast the data grows, and the later year for which a design is sized.

use hadr_core::engine::random::floats::{log, pow};
use hadr_core::engine::time::SimDuration;
use hadr_recovery::volumes::seconds;

use super::Estate;
use super::keys::top;
use super::table::Fields;
use super::values::Read;
use crate::arithmetic::from_seconds;

const YEAR_S: f64 = 365.0 * 86_400.0;
/// Beyond this, volumes could leave the range that scenarios accept.
const FACTOR_MAX: f64 = 100.0;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Growth {
    /// The share by which the data and its daily change grow each year.
    pub(crate) per_year: f64,
    pub(crate) horizon: SimDuration,
}

impl Growth {
    pub(super) fn read(estate: Fields<'_>) -> Read<Growth> {
        let per_year = estate.optional(&top::GROWTH)?;
        if per_year.is_none() && estate.node_of(&top::HORIZON).is_some() {
            let error = estate.error(&top::HORIZON, "a `horizon` needs the data's `growth`");
            return Err(error.hint("add a line such as growth = \"30%\""));
        }

        let horizon = estate.optional(&top::HORIZON)?.unwrap_or_default();
        let growth = Growth { per_year: per_year.unwrap_or_default(), horizon };
        if FACTOR_MAX < growth.factor() {
            let message = format!("by then, the data would grow more than {FACTOR_MAX} times");
            return Err(estate.error(&top::HORIZON, message).hint("choose a nearer horizon"));
        }
        Ok(growth)
    }

    /// The volumes at the horizon, as a multiple of today's.
    pub(crate) fn factor(self) -> f64 {
        pow(1.0 + self.per_year, seconds(self.horizon) / YEAR_S)
    }

    /// The time from today until the volumes are `factor` times those at the horizon.
    pub(crate) fn time_until(self, factor: f64) -> Option<SimDuration> {
        let years = (0.0 < self.per_year).then(|| log(factor) / log(1.0 + self.per_year))?;
        Some(self.horizon.saturating_add(from_seconds(years * YEAR_S)))
    }
}

impl Estate {
    /// Multiplies each application's data and daily change.
    pub(crate) fn grow(&mut self, factor: f64) {
        for application in &mut self.applications {
            application.data_tb *= factor;
            application.daily_change_tb *= factor;
        }
    }
}
