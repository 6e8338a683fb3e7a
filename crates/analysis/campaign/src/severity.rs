//! Rates results on one scale by recovery time and data loss, as the grades of GB/T 20988 do.
//!
//! The rating uses the p95 RTO, or the maximum if there are too few runs. Data damage in even one
//! run outranks any RTO, because a design that diverges may be the least visible to clients.

use hadr_core::engine::time::SimDuration;

use super::summary::{CellSummary, ResourceSummary, Rto, ServiceSummary};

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
        self.full_recovery().rto.p50.as_ref().map(|p50| p50.at)
    }

    /// The severity of the outage alone.
    pub fn by_time(&self) -> Severity {
        let rto = &self.full_recovery().rto;
        let reached = rto.p95.as_ref().map(|p95| p95.at).or(rto.max);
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
    /// The most severely affected service. Ties go to an incomplete audit, then to the longest
    /// median RTO.
    pub fn worst_service(&self) -> Option<&ServiceSummary> {
        let rank = |service: &&ServiceSummary| {
            let longest = service.full_recovery().rto.max;
            (service.severity(), 0 < service.rpo_censored, service.median(), longest)
        };
        self.services.iter().rev().max_by_key(rank)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use crate::summary::summarize;

    #[test]
    fn data_loss_outranks_any_rto() {
        let summary = summarize(&sample::comparison(120));
        let worst = summary.cells.iter().map(CellSummary::worst_service);
        let found = Vec::from_iter(worst.map(|service| service.map(ServiceSummary::severity)));
        use Severity::{Damage, Lasting, Minutes, Seconds};
        let [lasting, minutes, damage] = [Lasting, Minutes, Damage].map(Some);
        let seconds = Some(Seconds);
        assert_eq!(found, [lasting, minutes, damage, seconds, seconds, None]);
    }

    #[test]
    fn severity_thresholds() {
        let of = |s| Severity::from_rto(Rto::Lasted(SimDuration::from_secs(s))).name();
        assert_eq!([of(0), of(30), of(31), of(301)], ["unnoticed", "seconds", "minutes", "long"]);
    }
}
