//! Rates results on one scale by recovery time and data loss, as the grades of GB/T 20988 do.
//!
//! The rating uses the p95 RTO, or the maximum if there are too few runs. Data damage in even one
//! run outranks any RTO, because a design that diverges may be the least visible to clients.

use hadr_core::engine::time::SimDuration;

use super::summary::{CellSummary, ResourceSummary, Rto, ServiceSummary, Summary};

/// Outcomes in increasing order of severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// No outage.
    Unnoticed,
    /// Half a minute at most.
    Seconds,
    /// Five minutes at most.
    Minutes,
    /// Longer than five minutes, but the service recovers.
    Long,
    /// A former active process served stale reads.
    Stale,
    /// Not recovered by the end of the run.
    Lasting,
    /// Acknowledged writes were lost, or two processes acknowledged conflicting writes.
    Damage,
}

const SECONDS_MAX: SimDuration = SimDuration::from_secs(30);
const MINUTES_MAX: SimDuration = SimDuration::from_secs(300);

impl Severity {
    /// The name used in `summary.json`.
    pub const fn name(self) -> &'static str {
        match self {
            Severity::Unnoticed => "unnoticed",
            Severity::Seconds => "seconds",
            Severity::Minutes => "minutes",
            Severity::Long => "long",
            Severity::Stale => "stale",
            Severity::Lasting => "lasting",
            Severity::Damage => "damage",
        }
    }

    const fn from_rto(rto: Rto) -> Severity {
        match rto {
            Rto::LongerThan(_) => Severity::Lasting,
            Rto::Lasted(span) if span.is_zero() => Severity::Unnoticed,
            Rto::Lasted(span) if span.as_nanos() <= SECONDS_MAX.as_nanos() => Severity::Seconds,
            Rto::Lasted(span) if span.as_nanos() <= MINUTES_MAX.as_nanos() => Severity::Minutes,
            Rto::Lasted(_) => Severity::Long,
        }
    }
}

impl ServiceSummary {
    /// The severity for this service's clients.
    pub fn severity(&self) -> Severity {
        if 0 < self.lost.events { Severity::Damage } else { self.by_time() }
    }

    fn median(&self) -> Option<Rto> {
        self.rto.p50.as_ref().map(|p50| p50.at)
    }

    /// The severity of the outage alone.
    pub fn by_time(&self) -> Severity {
        let reached = self.rto.p95.as_ref().map(|p95| p95.at).or(self.rto.max);
        reached.map_or(Severity::Unnoticed, Severity::from_rto)
    }
}

impl ResourceSummary {
    /// The severity of its split brain, or `None` if none affected clients.
    pub fn severity(&self) -> Option<Severity> {
        let [_, _, stale, diverged] = self.grades.map(|share| 0 < share.events);
        let damage = diverged.then_some(Severity::Damage);
        damage.or(stale.then_some(Severity::Stale))
    }
}

impl CellSummary {
    /// The worst severity of any service or resource. `None` without runs.
    pub fn severity(&self) -> Option<Severity> {
        let worst = self.worst_service()?.severity();
        let split = self.split_brain.iter().filter_map(ResourceSummary::severity).max();
        Some(split.map_or(worst, |split| split.max(worst)))
    }

    /// The most severely affected service. Ties go to an incomplete audit, then to the longest
    /// median RTO.
    pub fn worst_service(&self) -> Option<&ServiceSummary> {
        let rank = |service: &&ServiceSummary| {
            (service.severity(), 0 < service.rpo_censored, service.median(), service.rto.max)
        };
        self.services.iter().rev().max_by_key(rank)
    }

    /// The service whose median represents the cell: the worst one, unless another's median is more
    /// than twice as long. A single outlier can make a service the worst.
    pub fn headline_service(&self) -> Option<&ServiceSummary> {
        let worst = self.worst_service()?;
        let span = |service: &ServiceSummary| service.median().map_or(SimDuration::ZERO, Rto::span);
        let slower = self.services.iter().filter(|service| span(worst).times(2) < span(service));
        slower.max_by_key(|service| service.median()).or(Some(worst))
    }
}

/// A design's overall rating across all applicable disasters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rating {
    /// The design's name.
    pub architecture: String,
    /// The worst severity. `None` without runs.
    pub worst: Option<Severity>,
    /// The number of disasters with that severity.
    pub so_bad: usize,
    /// The number of disasters rated.
    pub of: usize,
    /// The number of disasters with any unrecovered run, even if too few to affect the severity.
    pub lasting: usize,
    /// Whether every run had its fault injected in time and its writes audited.
    pub is_all_seen: bool,
}

/// Rates every design, in plan order.
pub fn ratings(summary: &Summary) -> Vec<Rating> {
    let mut found: Vec<Rating> = Vec::new();
    for cell in &summary.cells {
        let name = &cell.architecture;
        let at =
            found.iter().position(|rating| rating.architecture == *name).unwrap_or_else(|| {
                let architecture = name.clone();
                found.push(Rating { architecture, is_all_seen: true, ..Rating::default() });
                found.len() - 1
            });
        let (severity, rating) = (cell.severity(), &mut found[at]);
        rating.lasting += usize::from(cell.services.iter().any(|service| 0 < service.censored));
        for service in &cell.services {
            rating.is_all_seen &=
                service.rpo_censored == 0 && cell.unharmed == 0 && cell.is_audited();
        }
        if severity.is_none() || cell.has_no_injection() && severity == Some(Severity::Unnoticed) {
            continue;
        }
        rating.of += 1;
        if rating.worst < severity {
            (rating.worst, rating.so_bad) = (severity, 0);
        }
        rating.so_bad += usize::from(rating.worst == severity);
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use crate::summary::summarize;

    #[test]
    fn data_loss_outranks_any_rto() {
        let summary = summarize(&sample::comparison(120));
        let found: Vec<_> = summary.cells.iter().map(CellSummary::severity).collect();
        use Severity::{Damage, Lasting, Minutes, Seconds};
        let [lasting, minutes, damage] = [Lasting, Minutes, Damage].map(Some);
        let seconds = Some(Seconds);
        assert_eq!(found, [lasting, minutes, damage, seconds, seconds, None]);
        let worst: Vec<_> =
            ratings(&summary).iter().map(|rating| (rating.worst, rating.of)).collect();
        assert_eq!(worst, [(lasting, 2), (minutes, 2), (damage, 1)]);
    }

    #[test]
    fn rating_reflects_single_censored_or_skipped_run() {
        let with = |change: fn(&mut hadr_runner::Record)| {
            let mut comparison = sample::comparison(120);
            change(&mut comparison.records[1][0]);
            let rating = ratings(&summarize(&comparison)).remove(1);
            assert_eq!(rating.worst, Some(Severity::Minutes));
            (rating.lasting, rating.is_all_seen)
        };
        assert_eq!(with(|_| ()), (0, true));
        assert_eq!(with(sample::clear_faults), (0, false));
        assert_eq!(with(|run| run.services[0].measure.rto = Rto::LongerThan(MINUTES_MAX)).0, 1);
    }

    #[test]
    fn outlier_does_not_set_headline_service() {
        let mut comparison = sample::comparison(10);
        for record in &mut comparison.records[1] {
            let mut other = record.services[0].clone();
            other.name = "seldom".to_owned();
            let seconds = if record.seed == 0 { 1_000 } else { 0 };
            other.measure.rto = Rto::Lasted(SimDuration::from_secs(seconds));
            record.services.push(other);
        }
        let cell = &summarize(&comparison).cells[1];
        let named = [cell.worst_service(), cell.headline_service()].map(|one| &*one.unwrap().name);
        assert_eq!(named, ["seldom", "hdfs-meta-write"]);
    }

    #[test]
    fn severity_thresholds() {
        let of = |s| Severity::from_rto(Rto::Lasted(SimDuration::from_secs(s))).name();
        assert_eq!([of(0), of(30), of(31), of(301)], ["unnoticed", "seconds", "minutes", "long"]);
    }
}
