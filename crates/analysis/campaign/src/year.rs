//! Expected annual downtime and data loss, modelled as alternating renewal processes.
//!
//! Each disaster contributes its rate times the mean of its runs. Disasters are assumed not to
//! overlap: correlated ones such as `both-namenodes` have their own rate, and `long_horizon`
//! simulates overlaps. An unrecovered run counts until its end, making the sum a lower bound. The
//! 95% intervals cover sampling error, not errors in the rates.
#![expect(clippy::float_arithmetic, reason = "measure: means of spans")]

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_measure::mean::Mean;
use hadr_runner::record::Record;

use super::bad_year::p95_annual_downtime;
use super::compare::{Cell, Comparison, counted_runs};
use crate::grade::Grade;

pub(super) const YEAR: SimDuration = SimDuration::from_secs(31_557_600);

/// The annual figures of one service of one design.
#[derive(Clone, Debug, PartialEq)]
pub struct Year {
    /// The design's name.
    pub architecture: String,
    pub service: String,
    /// Expected annual downtime.
    pub away: SimDuration,
    /// The half-width of its 95% confidence interval.
    pub give_or_take: SimDuration,
    /// The 95th percentile of annual downtime.
    pub away_in_a_bad_year: SimDuration,
    /// Whether `away` is a lower bound because some run did not recover.
    pub at_least: bool,
    /// The disaster that contributes the most downtime.
    pub mostly: String,
    /// The expected annual window of lost acknowledged writes, including writes after a fault.
    pub lost: SimDuration,
    /// Whether `lost` is a lower bound because a run lost all its writes or was not fully audited.
    pub lost_at_least: bool,
    /// Whether any writes were audited. If not, `lost` is meaningless.
    pub is_audited: bool,
    /// For each disaster with a rate: its name, its downtime plus data loss, and whether any run
    /// did not recover.
    pub parts: Vec<(String, SimDuration, bool)>,
}

/// Where a design shows a split brain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Split {
    pub disaster: String,
    /// The resource that had two holders.
    pub resource: String,
    /// Other disasters that cause a split brain but have no rate, and so are not counted.
    pub unrated: Vec<String>,
}

impl Year {
    /// Availability in parts per million, rounded down.
    pub fn available_ppm(&self) -> u64 {
        available_ppm(self.away)
    }
}

pub(super) fn available_ppm(downtime: SimDuration) -> u64 {
    let downtime = (u128::from(downtime.as_nanos()) * 1_000_000).div_ceil(YEAR.as_nanos().into());
    1_000_000_u64.saturating_sub(u64::try_from(downtime).unwrap_or(u64::MAX))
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

/// Converts a mean interval to a rate per year.
pub(super) fn annual_rate(every: SimDuration) -> f64 {
    float(YEAR.as_nanos()) / float(every.as_nanos().max(1))
}

/// The 95% interval half-width of a weighted sum of means. Each term is a weight and its (seed,
/// value) samples.
///
/// Cells share seeds, so the seed is the independent unit. Returns `None` with fewer than two
/// seeds.
pub(super) fn half_width_of_sum(
    terms: impl IntoIterator<Item = (f64, Vec<(u64, f64)>)>,
) -> Option<SimDuration> {
    // Each seed's contribution to the deviation from the mean. Cells may have different run counts.
    let mut deviations: BTreeMap<u64, f64> = BTreeMap::new();
    for (factor, each) in terms {
        let mean = Mean::of(&Vec::from_iter(each.iter().map(|(_, value)| *value))).value;
        let weight = factor / float(each.len() as u64);
        for (seed, value) in each {
            *deviations.entry(seed).or_default() += weight * (value - mean);
        }
    }
    let (seeds, deviations) = (deviations.len() as u64, Vec::from_iter(deviations.into_values()));
    (1 < seeds).then(|| span(float(seeds) * Mean::of(&deviations).give_or_take))
}

/// Annual figures by design, then service. Empty if no disaster has a rate.
pub fn years(comparison: &Comparison) -> Vec<Year> {
    let cells: Vec<(&Cell, &Vec<Record>)> =
        comparison.plan.cells.iter().zip(&comparison.records).collect();
    let rated = || cells.iter().filter_map(|(cell, records)| Some((cell, records, cell.every?)));
    let mut known: Vec<(&str, &str)> = Vec::new();
    // A design without injected faults has unknown figures, not perfect ones.
    for (cell, records, _) in rated().filter(|of| !of.1.iter().all(Record::faults_were_ineffective))
    {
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
        let (mut downtime, mut terms, mut parts) = (0.0, Vec::new(), Vec::new());
        let (mut lost, mut lost_at_least, mut is_audited) = (0.0, false, false);
        let (mut most, mut samples) = ((0.0, ""), Vec::new());
        for (cell, records, every) in rated().filter(|of| of.0.architecture == architecture) {
            let runs = counted_runs(records).filter_map(|record| {
                Some((record.seed, record.services.iter().find(|one| one.name == service)?))
            });
            let (seeds, runs): (Vec<_>, Vec<_>) = runs.unzip();
            let spans: Vec<_> = runs.iter().map(|service| service.measure.unavailable).collect();
            let each: Vec<f64> = spans.iter().map(|span| float(span.as_nanos())).collect();
            samples.push((&*cell.disaster, every, spans));
            let mean = Mean::of(&each).value;
            let rate = annual_rate(every);
            downtime += rate * mean;
            terms.push((rate, seeds.into_iter().zip(each).collect()));
            if most.0 < rate * mean {
                most = (rate * mean, &cell.disaster);
            }
            let losses: Vec<_> =
                runs.iter().filter_map(|service| service.measure.loss.as_ref()).collect();
            let ages = losses.iter().map(|loss| loss.span());
            let age = Mean::of(&ages.map(|age| float(age.as_nanos())).collect::<Vec<_>>()).value;
            lost += rate * age;
            let unrecovered = runs.iter().any(|service| service.measure.rto.censored());
            parts.push((cell.disaster.clone(), span(rate * (mean + age)), unrecovered));
            lost_at_least |= losses.iter().any(|loss| loss.rpo_at_least || loss.rpo.is_none());
            is_audited |= !losses.is_empty();
        }
        Year {
            architecture: architecture.to_string(),
            service: service.to_string(),
            away: span(downtime),
            give_or_take: half_width_of_sum(terms).unwrap_or_default(),
            away_in_a_bad_year: p95_annual_downtime(&samples, YEAR),
            at_least: parts.iter().any(|(_, _, unrecovered)| *unrecovered),
            mostly: most.1.to_string(),
            lost: span(lost),
            lost_at_least,
            is_audited,
            parts,
        }
    };
    known.into_iter().map(year).collect()
}

/// The split brains of grade 2 or more per million years, and their most frequent cause. A disaster
/// without a rate adds nothing to the count but may be named as the cause.
pub fn split_brains(comparison: &Comparison, architecture: &str) -> (u64, Option<Split>) {
    let split_resource = |record: &Record| {
        let affected = record
            .split_brain
            .iter()
            .find(|resource| Grade::of(resource.found.grade()).is_harmful());
        affected.map(|resource| resource.resource.clone())
    };
    let cells = comparison.plan.cells.iter().zip(&comparison.records);
    let rates = cells.filter(|(cell, _)| cell.architecture == architecture).filter_map(|of| {
        let (cell, records) = of;
        let affected: Vec<String> = records.iter().filter_map(split_resource).collect();
        let share =
            float(affected.len() as u64) / float(counted_runs(records).count().max(1) as u64);
        Some((share * cell.every.map_or(0.0, annual_rate), cell, affected.first()?.clone()))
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
    use crate::compare::Cell;
    use crate::sample;

    #[test]
    fn no_annual_figures_without_injected_faults() {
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
    fn lists_unrated_split_brains() {
        let mut comparison = sample::comparison(2);
        let (_, split) = split_brains(&comparison, "nfs-unfenced");
        let Split { disaster, unrated, .. } = split.expect("two NameNodes write");
        let cells = &mut comparison.plan.cells;
        let is_target =
            |cell: &&Cell| cell.architecture == "nfs-unfenced" && cell.disaster == disaster;
        let at = cells.iter().position(|cell| is_target(&cell)).expect("its cell");
        cells.push(Cell { disaster: "return".into(), every: None, ..cells[at].clone() });
        cells[at].every = Some(YEAR);
        comparison.records.push(comparison.records[at].clone());
        let (_, split) = split_brains(&comparison, "nfs-unfenced");
        assert_eq!(split.expect("still").unrated, [unrated, vec!["return".to_string()]].concat());
    }

    #[test]
    fn counts_service_missing_from_first_run() {
        let mut comparison = sample::comparison(8);
        for cell in &mut comparison.plan.cells {
            cell.every = Some(YEAR);
        }
        for records in comparison.records.iter_mut().filter(|records| !records.is_empty()) {
            records[0].services.clear();
        }
        comparison.records[1][1].services.clear();
        let summary = crate::summary::summarize(&comparison);
        assert_eq!((summary.cells[0].services[0].runs, summary.years.len()), (7, 3));
        assert_eq!(summary.paired[0].rto.pairs, 6, "a pair is two runs of one seed");
    }

    /// A system that fails every 1,000 h and is down for 2 h is up for 1,000 of every 1,002 h.
    #[test]
    fn availability_matches_renewal_process() {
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
            // The rates of the disasters add up.
            let exact = 1_000_000 * 1_000 / (1_000 + 2 * kinds(year));
            assert!(year.available_ppm().abs_diff(exact) < 100, "{year:?}, exactly {exact}");
            assert_eq!(year.give_or_take, SimDuration::ZERO);
        }
    }

    #[test]
    fn shared_seeds_give_correlated_errors() {
        let mut comparison = sample::comparison(4);
        for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
            cell.every = (cell.architecture == "qjm-stock").then_some(YEAR);
            for (record, s) in records.iter_mut().zip([5, 5, 5, 9]) {
                record.services[0].measure.unavailable = SimDuration::from_secs(s);
            }
        }
        // Two disasters give annual totals of 10, 10, 10 and 18 s, hence 3.182 * 4 s / sqrt(4).
        let half_width = years(&comparison)[0].give_or_take;
        assert!(half_width.as_millis().abs_diff(6_364) <= 1, "{half_width:?}");
    }

    #[test]
    fn statistics_exclude_runs_without_injection() {
        use hadr_runner::record::Rto;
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
        let summary = crate::summary::summarize(&comparison);
        assert_eq!(summary.years[0].away, minute);
        assert_eq!(summary.cells[1].services[0].rto.sorted, [Rto::Lasted(minute); 4]);
        assert_eq!((summary.cells[1].unharmed, summary.paired[0].rto.pairs), (6, 4));
    }
}
