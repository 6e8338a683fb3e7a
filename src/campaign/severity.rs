//! Severity: how bad it is, in one word, for whoever reads a colour before a number.
//!
//! It goes by the RTO that 95 % of the runs stay below or, where the runs are too few for that, by
//! the longest one. What happened to data outweighs it, be it in a single run: a design that
//! diverges may be the one whose clients notice least.
//!
//! Here: the steps, and which of a design's services suffers most.
//! Never here: colours; what a bank may tolerate (objectives say that).
//! Modelled on: the grades of GB/T 20988, which order designs by time and by loss.

use super::summary::{CellSummary, ResourceSummary, Rto, ServiceSummary, Summary};
use crate::engine::time::SimDuration;

/// From bad to worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Nobody noticed anything.
    Unnoticed,
    /// Half a minute at most.
    Seconds,
    /// Five minutes at most.
    Minutes,
    /// Longer, but it comes back.
    Long,
    /// Whoever had been deposed answered reads: old data were taken for new.
    Stale,
    /// Not back when the runs end.
    Lasting,
    /// Acknowledged writes are lost, or two have acknowledged writes of their own.
    Damage,
}

const SECONDS_MAX: SimDuration = SimDuration::from_secs(30);
const MINUTES_MAX: SimDuration = SimDuration::from_secs(300);

impl Severity {
    /// As `summary.json` has it.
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

    const fn by(rto: Rto) -> Severity {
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
    /// Of what its clients went through.
    pub fn severity(&self) -> Severity {
        if 0 < self.lost.events { Severity::Damage } else { self.by_time() }
    }

    fn median(&self) -> Option<Rto> {
        self.rto.p50.as_ref().map(|p50| p50.at)
    }

    fn by_time(&self) -> Severity {
        let reached = self.rto.p95.as_ref().map(|p95| p95.at).or(self.rto.max);
        reached.map_or(Severity::Unnoticed, Severity::by)
    }
}

impl ResourceSummary {
    /// Of its split brain; none if there was none, or nobody was harmed by it.
    pub fn severity(&self) -> Option<Severity> {
        let [_, _, stale, diverged] = self.grades.map(|share| 0 < share.events);
        let damage = diverged.then_some(Severity::Damage);
        damage.or(stale.then_some(Severity::Stale))
    }
}

impl CellSummary {
    /// Of all of it; none if nothing was run.
    pub fn severity(&self) -> Option<Severity> {
        let worst = self.worst_service()?.severity();
        let split = self.split_brain.iter().filter_map(ResourceSummary::severity).max();
        Some(split.map_or(worst, |split| split.max(worst)))
    }

    /// The service that suffers most; of equals one whose writes are out of reach, then the one
    /// whose median is the longest.
    pub fn worst_service(&self) -> Option<&ServiceSummary> {
        let rank = |one: &&ServiceSummary| {
            (one.severity(), 0 < one.rpo_censored, one.median(), one.rto.max)
        };
        self.services.iter().rev().max_by_key(rank)
    }

    /// Whose median stands for all: the worst one's, unless another is more than twice as long. A
    /// single run can make a service the worst.
    pub fn headline_service(&self) -> Option<&ServiceSummary> {
        let worst = self.worst_service()?;
        let span = |one: &ServiceSummary| one.median().map_or(SimDuration::ZERO, Rto::span);
        let slower = self.services.iter().filter(|one| span(worst).times(2) < span(one));
        slower.max_by_key(|one| one.median()).or(Some(worst))
    }
}

/// What a design comes to over all disasters that can strike it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    /// The design's name.
    pub architecture: String,
    /// Its worst; none if nothing was run.
    pub worst: Option<Severity>,
    /// How many disasters end so.
    pub so_bad: usize,
    /// Of how many.
    pub of: usize,
    /// After how many some run ends within an outage, be those too few for a severity.
    pub lasting: usize,
    /// Every run was struck in time, and had its writes read back.
    pub is_all_seen: bool,
}

/// Every design, in the order of the plan.
pub fn standings(summary: &Summary) -> Vec<Standing> {
    let mut found: Vec<Standing> = Vec::new();
    for cell in &summary.cells {
        let name = &cell.architecture;
        let at = found.iter().position(|one| one.architecture == *name).unwrap_or_else(|| {
            let architecture = name.clone();
            found.push(Standing { architecture, is_all_seen: true, ..Standing::default() });
            found.len() - 1
        });
        let (severity, standing) = (cell.severity(), &mut found[at]);
        standing.lasting += usize::from(cell.services.iter().any(|one| 0 < one.censored));
        for service in &cell.services {
            standing.is_all_seen &=
                service.rpo_censored == 0 && cell.unharmed == 0 && cell.is_audited();
        }
        if severity.is_none() || cell.is_unstruck() && severity == Some(Severity::Unnoticed) {
            continue;
        }
        standing.of += 1;
        if standing.worst < severity {
            (standing.worst, standing.so_bad) = (severity, 0);
        }
        standing.so_bad += usize::from(standing.worst == severity);
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::sample;
    use crate::campaign::summary::summarize;

    #[test]
    fn lost_data_outweigh_any_span() {
        let summary = summarize(&sample::comparison(120));
        let found: Vec<_> = summary.cells.iter().map(CellSummary::severity).collect();
        use Severity::{Damage, Lasting, Minutes, Seconds};
        let [lasting, minutes, damage] = [Lasting, Minutes, Damage].map(Some);
        let seconds = Some(Seconds);
        assert_eq!(found, [lasting, minutes, damage, seconds, seconds, None]);
        let worst: Vec<_> = standings(&summary).iter().map(|one| (one.worst, one.of)).collect();
        assert_eq!(worst, [(lasting, 2), (minutes, 2), (damage, 1)]);
    }

    #[test]
    fn a_single_run_that_is_not_back_or_not_struck_is_in_a_standing() {
        let with = |change: fn(&mut crate::runner::Record)| {
            let mut comparison = sample::comparison(120);
            change(&mut comparison.records[1][0]);
            let standing = standings(&summarize(&comparison)).remove(1);
            assert_eq!(standing.worst, Some(Severity::Minutes));
            (standing.lasting, standing.is_all_seen)
        };
        assert_eq!(with(|_| ()), (0, true));
        assert_eq!(with(sample::spare), (0, false));
        assert_eq!(with(|run| run.services[0].measure.rto = Rto::LongerThan(MINUTES_MAX)).0, 1);
    }

    #[test]
    fn one_long_run_makes_a_service_the_worst_and_not_the_headline() {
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
    fn a_span_is_what_its_word_says() {
        let of = |s| Severity::by(Rto::Lasted(SimDuration::from_secs(s))).name();
        assert_eq!([of(0), of(30), of(31), of(301)], ["unnoticed", "seconds", "minutes", "long"]);
    }
}
