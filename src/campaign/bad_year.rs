//! Bad year: many years of a design, put together from the runs of its disasters.
//!
//! Each disaster strikes after exponential times about the mean that its file gives, and a strike
//! is one of its runs. A mean year tells what to expect; bad years are what objectives fail in.
//!
//! Here: the draws, and what a bad year is.
//! Never here: a simulation; how often anything strikes (the disaster's file).
//! Modelled on: Monte Carlo of alternating renewal processes, as for RAID (Elerath and Pecht 2007).

use crate::engine::dice::{Address, Purpose, below, weather};
use crate::engine::distributions::exponential;
use crate::engine::time::SimDuration;

/// Enough for one year in a hundred.
const YEARS: usize = 10_000;
const STRIKES: Purpose = Purpose::named("campaign/strikes");

/// A disaster: the mean time from one to the next, and what each of its runs cost.
pub(super) type Strikes = (SimDuration, Vec<SimDuration>);

/// What one year in twenty costs at least, if a year is so long.
pub(super) fn bad_year(disasters: &[Strikes], year: SimDuration) -> SimDuration {
    let mut years = vec![SimDuration::ZERO; YEARS];
    for (nth, (every, runs)) in (0..).zip(disasters).filter(|(_, of)| !of.1.is_empty()) {
        let mut words = weather(Address { seed: 0, lineage: 0, entity: nth }, STRIKES, 0);
        let (mut at, mut since) = (0, SimDuration::ZERO); // which year, and how far into it
        loop {
            let next = since.saturating_add(exponential(*every, words.word()));
            at += next.as_nanos() / year.as_nanos();
            since = SimDuration::from_nanos(next.as_nanos() % year.as_nanos());
            let of = usize::try_from(at).unwrap_or(YEARS);
            let Some(away) = years.get_mut(of) else { break };
            let run = below(words.word(), runs.len() as u64);
            *away = away.saturating_add(runs[usize::try_from(run).expect("below a length")]);
        }
    }
    years.sort_unstable();
    years[YEARS * 19 / 20]
}

#[cfg(test)]
mod tests {
    use super::*;

    const YEAR: SimDuration = SimDuration::from_secs(31_557_600);

    /// Strikes of a second each are counted by a Poisson distribution: with a mean of 3, 91.6 % of
    /// all years have 5 at most and 96.6 % have 6; with one of 0.04, 96.1 % have none.
    #[test]
    fn a_bad_year_is_a_quantile_of_the_poisson_distribution() {
        let second = SimDuration::from_secs(1);
        let of = |every| bad_year(&[(every, vec![second])], YEAR);
        assert_eq!(of(YEAR.scaled(1, 3)), second.times(6));
        assert_eq!(of(YEAR.times(25)), SimDuration::ZERO);
        assert_eq!(of(YEAR.times(10)), second);
        // Two disasters strike as often as one with the sum of their rates.
        let both = [YEAR, YEAR.scaled(1, 2)].map(|every| (every, vec![second]));
        assert_eq!(bad_year(&both, YEAR), second.times(6));
        assert_eq!(bad_year(&[], YEAR), SimDuration::ZERO);
    }
}
