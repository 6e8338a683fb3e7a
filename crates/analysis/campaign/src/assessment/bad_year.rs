//! Estimates the 95th percentile of annual downtime by resampling disaster runs.
//!
//! Each disaster is a Poisson process conditioned on its expected total count, so that sampling
//! noise does not decide the result for rates near once in 20 years. Each occurrence takes the
//! downtime of a random run. Compare the Monte Carlo RAID model of Elerath and Pecht (2007).

use hadr_core::engine::digest::hash;
use hadr_core::engine::random::rng::{Address, Purpose, below, environment_rng};
use hadr_core::engine::time::SimDuration;

/// Enough samples to resolve one year in a hundred.
const YEARS: usize = 10_000;
const OCCURRENCES: Purpose = Purpose::named("campaign/strikes");

/// (name, mean time between occurrences, downtime of each run).
pub(super) type DisasterSamples<'a> = (&'a str, SimDuration, Vec<SimDuration>);

/// The downtime reached in one year out of 20. `year` is the length of a year.
pub(super) fn p95_annual_downtime(
    disasters: &[DisasterSamples<'_>],
    year: SimDuration,
) -> SimDuration {
    let mut years = vec![SimDuration::ZERO; YEARS];
    for (name, every, runs) in disasters.iter().filter(|(_, _, runs)| !runs.is_empty()) {
        let address = Address { seed: hash(name.as_bytes()), lineage: 0, entity: 0 };
        let mut rng = environment_rng(address, OCCURRENCES, 0);
        let mut sample = |len: usize| {
            usize::try_from(below(rng.word(), len as u64)).expect("it is below a length")
        };
        let all = u128::from(year.as_nanos()) * YEARS as u128;
        for _ in 0..all / u128::from(every.as_nanos().max(1)) {
            let downtime = &mut years[sample(YEARS)];
            *downtime = downtime.saturating_add(runs[sample(runs.len())]);
        }
    }
    years.sort_unstable();
    years[YEARS * 19 / 20]
}

#[cfg(test)]
mod tests {
    use super::*;

    const YEAR: SimDuration = SimDuration::from_secs(31_557_600);

    /// With one second per occurrence, downtime is Poisson-distributed. For a mean of 3, 91.6% of
    /// years have at most 5 and 96.6% at most 6. For 0.04, 96.1% have none.
    #[test]
    fn p95_year_matches_poisson_quantile() {
        let second = SimDuration::from_secs(1);
        let p95 = |every| p95_annual_downtime(&[("fire", every, vec![second])], YEAR);
        assert_eq!(p95(YEAR.scaled(1, 3)), second.times(6));
        assert_eq!(p95(YEAR.times(25)), SimDuration::ZERO);
        assert_eq!(p95(YEAR.times(10)), second);
        // The rates of two disasters add up.
        let both = [("fire", YEAR, vec![second]), ("flood", YEAR.scaled(1, 2), vec![second])];
        assert_eq!(p95_annual_downtime(&both, YEAR), second.times(6));
        assert_eq!(p95_annual_downtime(&[], YEAR), SimDuration::ZERO);
    }

    /// At once in 20 years, 95.1% of years have no occurrence. At once in 19, 94.9% have none.
    #[test]
    fn p95_year_is_independent_of_disaster_name() {
        let second = SimDuration::from_secs(1);
        for name in (0..50).map(|nth| format!("fire {nth}")) {
            let p95 =
                |years| p95_annual_downtime(&[(&name, YEAR.times(years), vec![second])], YEAR);
            assert_eq!([20, 19].map(p95), [SimDuration::ZERO, second], "{name}");
        }
    }
}
