//! Year: what users miss in a year if each disaster strikes as often as its file says.
//!
//! Each disaster contributes its rate times the mean of its runs: the time without service, the
//! age of what is lost. By chance disasters hardly ever meet; those that come in bursts are
//! disasters of their own, with their own rate (`both-namenodes`). What never came back within a
//! run counts until the run's end, and the sum is a lower bound.
//!
//! Here: the sums, with 95 % intervals that come of the runs (not of the rates).
//! Never here: how often anything strikes (the disaster's file); overlaps (`long_horizon`).
//! Modelled on: alternating renewal processes.
#![expect(clippy::float_arithmetic, reason = "measure: means of spans")]

use std::collections::BTreeMap;

use super::bad_year::bad_year;
use super::compare::{Cell, Comparison, telling};
use crate::engine::time::SimDuration;
use crate::measure::mean::Mean;
use crate::runner::record::Record;

pub(super) const YEAR: SimDuration = SimDuration::from_secs(31_557_600);

/// One service of one design.
#[derive(Clone, Debug, PartialEq)]
pub struct Year {
    /// The design's name.
    pub architecture: String,
    /// The service's.
    pub service: String,
    /// Without service in a mean year.
    pub away: SimDuration,
    /// That may be wrong by so much, as far as the runs go.
    pub give_or_take: SimDuration,
    /// In one year of twenty it is that or more.
    pub away_in_a_bad_year: SimDuration,
    /// It is longer: some run ended before its service was back.
    pub at_least: bool,
    /// What contributes most.
    pub mostly: String,
    /// Acknowledged writes of so long are lost in a mean year, those from after a fault too.
    pub lost: SimDuration,
    /// Or more: all that a run had written is gone, or its audit could not look at everything.
    pub lost_at_least: bool,
    /// Writes of it were looked for at all: else `lost` says nothing.
    pub is_audited: bool,
    /// What each disaster that has a rate contributes to both together, and whether some run of it
    /// ended before the service was back.
    pub parts: Vec<(String, SimDuration, bool)>,
}

/// Where a design shows a split brain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Split {
    /// Under which disaster.
    pub disaster: String,
    /// What two hold at once.
    pub resource: String,
    /// Other disasters under which it has one, and which have no rate: they are in no count.
    pub unrated: Vec<String>,
}

impl Year {
    /// The share of the year with service, in millionths; all of it only if nobody ever waited.
    pub fn available_ppm(&self) -> u64 {
        available_ppm(self.away)
    }
}

pub(super) fn available_ppm(away: SimDuration) -> u64 {
    let away = (u128::from(away.as_nanos()) * 1_000_000).div_ceil(YEAR.as_nanos().into());
    1_000_000_u64.saturating_sub(u64::try_from(away).unwrap_or(u64::MAX))
}

#[expect(clippy::cast_precision_loss, reason = "years are below 2^55 ns")]
pub(super) fn float(n: u64) -> f64 {
    n as f64
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a float of nanoseconds saturates"
)]
pub(super) const fn span(ns: f64) -> SimDuration {
    SimDuration::from_nanos(ns as u64)
}

/// How often in a year.
pub(super) fn a_year(every: SimDuration) -> f64 {
    float(YEAR.as_nanos()) / float(every.as_nanos().max(1))
}

/// Half of the 95 % interval of a sum of means; of each its factor, and its values with their
/// seeds. Cells share their seeds, so what is independent is a seed with all its runs. None: there
/// is only one.
pub(super) fn doubt_of_sum(
    terms: impl IntoIterator<Item = (f64, Vec<(u64, f64)>)>,
) -> Option<SimDuration> {
    // What each seed adds to the sum, beyond the mean. Cells may have ended early.
    let mut beyond: BTreeMap<u64, f64> = BTreeMap::new();
    for (factor, each) in terms {
        let mean = Mean::of(&Vec::from_iter(each.iter().map(|(_, value)| *value))).value;
        let weight = factor / float(each.len() as u64);
        for (seed, value) in each {
            *beyond.entry(seed).or_default() += weight * (value - mean);
        }
    }
    let (seeds, beyond) = (beyond.len() as u64, Vec::from_iter(beyond.into_values()));
    (1 < seeds).then(|| span(float(seeds) * Mean::of(&beyond).give_or_take))
}

/// In order of designs, then services; empty if no disaster says how often it strikes.
pub fn years(comparison: &Comparison) -> Vec<Year> {
    let cells: Vec<(&Cell, &Vec<Record>)> =
        comparison.plan.cells.iter().zip(&comparison.records).collect();
    let struck = || cells.iter().filter_map(|(cell, records)| Some((cell, records, cell.every?)));
    let mut known: Vec<(&str, &str)> = Vec::new();
    // Who was never harmed has no year, not one without a fault.
    for (cell, records, _) in struck().filter(|of| !of.1.iter().all(Record::went_unharmed)) {
        for service in records.iter().flat_map(|record| &record.services) {
            let one = (cell.architecture.as_str(), service.name.as_str());
            if !known.contains(&one) {
                known.push(one);
            }
        }
    }
    let order = |architecture: &str| cells.iter().position(|c| c.0.architecture == architecture);
    known.sort_by_key(|(architecture, _)| order(architecture));

    let year = |(architecture, service): (&str, &str)| {
        let (mut away, mut terms, mut parts) = (0.0, Vec::new(), Vec::new());
        let (mut lost, mut lost_at_least, mut is_audited) = (0.0, false, false);
        let (mut most, mut strikes) = ((0.0, ""), Vec::new());
        for (cell, records, every) in struck().filter(|of| of.0.architecture == architecture) {
            let runs = telling(records).filter_map(|record| {
                Some((record.seed, record.services.iter().find(|one| one.name == service)?))
            });
            let (seeds, runs): (Vec<_>, Vec<_>) = runs.unzip();
            let spans: Vec<_> = runs.iter().map(|one| one.measure.unavailable).collect();
            let each: Vec<f64> = spans.iter().map(|span| float(span.as_nanos())).collect();
            strikes.push((&*cell.disaster, every, spans));
            let mean = Mean::of(&each).value;
            let rate = a_year(every);
            away += rate * mean;
            terms.push((rate, seeds.into_iter().zip(each).collect()));
            if most.0 < rate * mean {
                most = (rate * mean, &cell.disaster);
            }
            let losses: Vec<_> = runs.iter().filter_map(|one| one.measure.loss.as_ref()).collect();
            let ages = losses.iter().map(|loss| loss.span());
            let age = Mean::of(&ages.map(|age| float(age.as_nanos())).collect::<Vec<_>>()).value;
            lost += rate * age;
            let stays_away = runs.iter().any(|one| one.measure.rto.censored());
            parts.push((cell.disaster.clone(), span(rate * (mean + age)), stays_away));
            lost_at_least |= losses.iter().any(|loss| loss.rpo_at_least || loss.rpo.is_none());
            is_audited |= !losses.is_empty();
        }
        Year {
            architecture: architecture.to_string(),
            service: service.to_string(),
            away: span(away),
            give_or_take: doubt_of_sum(terms).unwrap_or_default(),
            away_in_a_bad_year: bad_year(&strikes, YEAR),
            at_least: parts.iter().any(|(_, _, stays_away)| *stays_away),
            mostly: most.1.to_string(),
            lost: span(lost),
            lost_at_least,
            is_audited,
            parts,
        }
    };
    known.into_iter().map(year).collect()
}

/// How often, in a million years, two processes of a design act as the only one; and the disaster
/// that most often has them do it, with what they hold then. One without a rate adds nothing
/// to the first, and may be the second.
pub fn split_brains(comparison: &Comparison, architecture: &str) -> (u64, Option<Split>) {
    let acted = |record: &Record| {
        let torn = record.split_brain.iter().find(|one| 2 <= one.found.grade());
        torn.map(|one| one.resource.clone())
    };
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let rates = cells.filter(|(cell, _)| cell.architecture == architecture).filter_map(|of| {
        let (cell, records) = of;
        let torn: Vec<String> = records.iter().filter_map(acted).collect();
        let share = float(torn.len() as u64) / float(telling(records).count().max(1) as u64);
        Some((share * cell.every.map_or(0.0, a_year), cell, torn.first()?.clone()))
    });
    let rates: Vec<_> = rates.collect();
    let times = span(1e6 * rates.iter().map(|(rate, ..)| rate).sum::<f64>()).as_nanos();
    let most = rates.iter().max_by(|one, other| one.0.total_cmp(&other.0));
    let split = most.map(|(_, most, resource)| {
        let cells = rates.iter().map(|(_, cell, _)| cell);
        let unrated = cells.filter(|cell| cell.every.is_none() && cell.disaster != most.disaster);
        let unrated = unrated.map(|cell| cell.disaster.clone()).collect();
        Split { disaster: most.disaster.clone(), resource: resource.clone(), unrated }
    });
    (times, split)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::compare::Cell;
    use crate::campaign::sample;

    #[test]
    fn who_was_never_harmed_has_no_year() {
        let mut comparison = sample::comparison(2);
        for cell in &mut comparison.plan.cells {
            cell.every = Some(YEAR);
        }
        assert!(!years(&comparison).is_empty());
        let records = comparison.records.iter_mut().flatten();
        records.flat_map(|record| &mut record.faults).for_each(|fault| fault.at = None);
        assert_eq!(years(&comparison), []);
    }

    #[test]
    fn a_split_brain_without_a_rate_is_named_beside_one_that_has_one() {
        let mut comparison = sample::comparison(2);
        let (_, split) = split_brains(&comparison, "nfs-unfenced");
        let Split { disaster, unrated, .. } = split.expect("two NameNodes write");
        let cells = &mut comparison.plan.cells;
        let is_it = |cell: &&Cell| cell.architecture == "nfs-unfenced" && cell.disaster == disaster;
        let at = cells.iter().position(|cell| is_it(&cell)).expect("its cell");
        cells.push(Cell { disaster: "return".into(), every: None, ..cells[at].clone() });
        cells[at].every = Some(YEAR);
        comparison.records.push(comparison.records[at].clone());
        let (_, split) = split_brains(&comparison, "nfs-unfenced");
        assert_eq!(split.expect("still").unrated, [unrated, vec!["return".to_string()]].concat());
    }

    #[test]
    fn a_service_counts_though_nobody_asked_for_it_in_the_first_run() {
        let mut comparison = sample::comparison(8);
        for cell in &mut comparison.plan.cells {
            cell.every = Some(YEAR);
        }
        for records in comparison.records.iter_mut().filter(|records| !records.is_empty()) {
            records[0].services.clear();
        }
        comparison.records[1][1].services.clear();
        let summary = crate::campaign::summary::summarize(&comparison);
        assert_eq!((summary.cells[0].services[0].runs, summary.years.len()), (7, 3));
        assert_eq!(summary.paired[0].rto.pairs, 6, "a pair is two runs of one seed");
    }

    /// A system that fails each 1,000 h and is away for 2 h is up for 1,000 of 1,002 h.
    #[test]
    fn a_year_is_that_of_the_renewal_process() {
        let mut comparison = sample::comparison(8);
        for cell in &mut comparison.plan.cells {
            cell.every = Some(SimDuration::from_secs(3_600_000));
        }
        let each = SimDuration::from_secs(7_200);
        for service in
            comparison.records.iter_mut().flatten().flat_map(|record| &mut record.services)
        {
            service.measure.unavailable = each;
        }
        let kinds = |of: &Year| {
            let cells = comparison.plan.cells.iter().zip(&comparison.records);
            let cells = cells.filter(|(cell, records)| {
                cell.architecture == of.architecture && !records.is_empty()
            });
            cells.count() as u64
        };
        let years = years(&comparison);
        assert!(!years.is_empty());
        for year in &years {
            // Several disasters make it fail as often as all of them together.
            let exact = 1_000_000 * 1_000 / (1_000 + 2 * kinds(year));
            assert!(year.available_ppm().abs_diff(exact) < 100, "{year:?}, exactly {exact}");
            assert_eq!(year.give_or_take, SimDuration::ZERO);
        }
    }

    #[test]
    fn disasters_that_share_their_seeds_add_their_doubts() {
        let mut comparison = sample::comparison(4);
        for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
            cell.every = (cell.architecture == "qjm-stock").then_some(YEAR);
            for (record, s) in records.iter_mut().zip([5, 5, 5, 9]) {
                record.services[0].measure.unavailable = SimDuration::from_secs(s);
            }
        }
        // Two disasters: years of 10, 10, 10 and 18 s; 3.182 times 4 s by the root of 4.
        let doubt = years(&comparison)[0].give_or_take;
        assert!(doubt.as_millis().abs_diff(6_364) <= 1, "{doubt:?}");
    }

    #[test]
    fn a_run_that_its_fault_missed_is_no_failover_of_no_seconds() {
        use crate::runner::record::Rto;
        let mut comparison = sample::comparison(10);
        let minute = SimDuration::from_secs(60);
        comparison.plan.cells[1].every = Some(YEAR);
        for record in &mut comparison.records[1] {
            let is_missed = record.seed < 6;
            record.faults.iter_mut().filter(|_| is_missed).for_each(|fault| fault.at = None);
            let measure = &mut record.services[0].measure;
            measure.unavailable = if is_missed { SimDuration::ZERO } else { minute };
            measure.rto = Rto::Lasted(measure.unavailable);
        }
        let summary = crate::campaign::summary::summarize(&comparison);
        assert_eq!(summary.years[0].away, minute);
        assert_eq!(summary.cells[1].services[0].rto.sorted, [Rto::Lasted(minute); 4]);
        assert_eq!((summary.cells[1].unharmed, summary.paired[0].rto.pairs), (6, 4));
    }
}
