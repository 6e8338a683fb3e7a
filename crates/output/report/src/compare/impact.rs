//! Lists what the headline RTO leaves out: degradation, partial outages and further interruptions.

use hadr_campaign::assessment::{Assessment, Impact, ServiceFigures};
use hadr_integrations::service_label;
use hadr_text::{paragraph, plural};

use super::answer::named_design;
use super::conclusion::section;
use super::figures::{figure, time};
use super::overview::Problem;
use crate::format::paint::Ink;
use crate::run::text::TextOptions;
use crate::service_level::degradation_text;

const NAMES: [&str; 3] = ["degraded", "partial outage", "intermittent"];
/// What happened to a service, for each of [`NAMES`].
const EVENTS: [&str; 3] = ["slowed", "partly stopped", "repeatedly interrupted"];
/// A longer table leaves no room on the screen for all findings.
const DESIGNS_MAX: usize = 4;

/// The number of runs with each of [`NAMES`].
const fn counts(impact: &Impact) -> [usize; 3] {
    [impact.degraded_runs, impact.partial_outage_runs, impact.further_interruption_runs]
}

fn runs(service: &ServiceFigures) -> usize {
    service.headline.as_ref().map_or(0, |headline| headline.rto.runs)
}

/// The problems for a table cell.
pub(super) fn problems(service: &ServiceFigures) -> impl Iterator<Item = Problem> {
    let of = runs(service) as u64;
    let seen = NAMES.into_iter().zip(counts(&service.impact));
    seen.filter_map(move |(name, count)| Problem::counted(name, (count as u64, of), Ink::Doubt))
}

/// For each of [`NAMES`] that occurred, its size and a description.
fn findings(service: &ServiceFigures) -> [Option<(u64, String)>; 3] {
    let impact = &service.impact;
    let degraded = impact.degradation.map(|found| {
        (found.duration.as_millis().saturating_mul(found.share_ppm), degradation_text(&found))
    });
    let longest = |runs: usize| service.service_rto.filter(|_| 0 < runs);
    let partial = longest(impact.partial_outage_runs).map(|rto| {
        (
            rto.s.map_or(u64::MAX, |rto| rto.0.as_millis()),
            format!("the RTO was up to {}", figure(rto)),
        )
    });
    let further = longest(impact.further_interruption_runs).map(|rto| {
        let more = impact.further_interruptions_s;
        (
            more.0.as_millis(),
            format!(
                "the RTO was up to {}, with further interruptions of up to {}",
                figure(rto),
                time(more)
            ),
        )
    });
    [degraded, partial, further]
}

/// Without `--details`, only the largest of each kind, and only for the design that is named.
pub(super) fn render(
    assessment: &Assessment,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let only = assessment.recommendation.as_ref().and_then(named_design).filter(|_| !details);
    let cells =
        assessment.cells.iter().filter(|cell| only.is_none_or(|name| *name == cell.architecture));

    let mut by_kind = NAMES.map(|_| Vec::new());
    for cell in cells {
        for (name, service) in cell.services() {
            for (kind, finding) in findings(service).into_iter().enumerate() {
                let Some((size, text)) = finding else { continue };
                let (count, of) = (counts(&service.impact)[kind], runs(service));
                let (disaster, event) = (&cell.disaster, EVENTS[kind]);
                let (label, all) = (service_label(name), plural(of, "run"));
                let text = format!("{disaster} {event} {label} in {count} of {all}: {text}.");
                by_kind[kind].push((size, (cell.architecture.as_str(), text)));
            }
        }
    }

    if details {
        let mut rows = Vec::from_iter(by_kind.into_iter().flatten().map(|(_, row)| row));
        let designs = || assessment.designs.iter();
        rows.sort_by_key(|(name, _)| designs().position(|design| design.architecture == *name));
        return section("Degradation and interruptions", &rows, paint);
    }

    // The RTO includes partial outages and further interruptions, so they are the first to go.
    let kinds = match (assessment.designs.len() <= DESIGNS_MAX, only) {
        (true, _) => NAMES.len(),
        (false, Some(_)) => 1,
        (false, None) => 0,
    };
    let lines = by_kind.into_iter().take(kinds).filter_map(|found| {
        let (_, (design, text)) = found.into_iter().max_by_key(|(size, _)| *size)?;
        Some(paragraph("", &format!("With {design}, {text}")))
    });
    let lines = String::from_iter(lines);
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}
