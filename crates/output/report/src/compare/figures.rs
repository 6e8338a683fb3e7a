//! Formats the figures of an assessment as text.

use hadr_campaign::assessment::{DesignVerdict, Miss, TargetVerdict, Targets};
use hadr_measure::service_level::ServiceLevel;
use hadr_recovery::{Figure, FigureKind, LabelledPhase, Seconds};

use crate::format::group_by;

/// A result, rounded.
pub(crate) fn time(Seconds(duration): Seconds) -> String {
    hadr_text::rounded(duration)
}

/// A target or an interval.
pub(crate) fn exact(Seconds(duration): Seconds) -> String {
    hadr_text::exact(duration)
}

/// A latency in milliseconds with two decimals, without the unit.
pub(super) fn ms(Seconds(latency): Seconds) -> String {
    let hundredths = (latency.as_nanos() + 5_000) / 10_000;
    format!("{}.{:02}", hundredths / 100, hundredths % 100)
}

/// Milliseconds, with one decimal below ten.
pub(super) fn short_ms(Seconds(latency): Seconds) -> String {
    match (latency.as_nanos() + 50_000) / 100_000 {
        tenths @ 0..100 => format!("{}.{}", tenths / 10, tenths % 10),
        _ => ((latency.as_nanos() + 500_000) / 1_000_000).to_string(),
    }
}

pub(crate) fn figure(figure: Figure) -> String {
    match figure {
        Figure::NO_WRITES => "n/a".to_owned(),
        Figure::PERMANENT => "permanent".to_owned(),
        Figure::UNBOUNDED => "unbounded".to_owned(),
        Figure { kind: FigureKind::Below, s: Some(bound), .. } => format!("< {}", time(bound)),
        Figure { s, .. } => s.map_or("unknown".to_owned(), time),
    }
}

/// For example `3.4 d = simulated 3 h + provisioning 24 h + restore 2.3 d`. `None` unless a phase
/// is computed.
pub(crate) fn sum(total: Figure, phases: &[LabelledPhase]) -> Option<String> {
    let (computed, simulated): (Vec<_>, Vec<_>) = phases.iter().partition(|phase| phase.computed);
    let simulated = simulated.iter().map(|phase| phase.s.0).reduce(|sum, next| sum + next);
    let mut terms =
        Vec::from_iter(simulated.map(|sum| format!("simulated {}", time(Seconds(sum)))));
    for phase in &computed {
        let name = phase.name.replace("copy-interval", "rest of copy interval").replace('-', " ");
        terms.push(format!("{name} {}", time(phase.s)));
    }
    (!computed.is_empty()).then(|| format!("{} = {}", figure(total), terms.join(" + ")))
}

/// The time for which corruption goes unnoticed, and what it means.
pub(crate) fn redone_writes(delay: Seconds) -> String {
    format!("{}, whose writes must be redone (in neither RTO nor RPO)", time(delay))
}

/// For example `RTO 30 min (site: 4 h) and RPO 5 min`.
pub(crate) fn targets(targets: &Targets) -> String {
    super::wording::targets(targets).english
}

/// States in one line what the headline RTO measures.
pub(crate) fn level(targets: &Targets) -> String {
    match targets.full_recovery {
        true => "RTO is the time to full recovery: no request fails or is slow.".to_owned(),
        false => format!("RTO level: {}.", ServiceLevel::DEFINITION),
    }
}

/// Explains the RTOs in `table` that are not medians. Each sentence starts with a space.
pub(super) fn bounds_in(table: &str) -> String {
    let meanings = [
        (" ≤ ", " Where there are too few runs for a median, ≤ gives the longest RTO."),
        (" < ", " An RTO such as < 2 s means that no outage of that length was seen."),
        (" ?", " A question mark means that only some of too few runs recovered."),
    ];
    meanings.into_iter().filter(|(mark, _)| table.contains(mark)).map(|(_, text)| text).collect()
}

/// Joins labelled texts, and lists the labels of equal texts together: `site, region: text`.
pub(super) fn grouped_by_text<'a>(items: impl Iterator<Item = (&'a str, String)>) -> String {
    let groups = group_by(items, |(_, text)| text.clone()).into_iter().map(|group| {
        let labels = Vec::from_iter(group.iter().map(|(label, _)| *label));
        format!("{}: {}", labels.join(", "), group[0].1)
    });
    Vec::from_iter(groups).join("; ")
}

/// Whether the figure alone would mislead: only some runs exceed the target, or the figure is
/// unknown although enough runs exceed it.
pub(super) fn needs_run_count(miss: &Miss) -> bool {
    let is_over_anyway =
        miss.value == Some(Figure::UNKNOWN) && TargetVerdict::Unknown < miss.verdict;
    miss.verdict.is_provisional() && miss.runs_over < miss.runs || is_over_anyway
}

/// Why the verdict is unknown although the runs have a figure: a limit of a model.
pub(super) fn limit_of(miss: &Miss) -> Option<&str> {
    let has_figure = miss.value.is_some_and(|value| value.s.is_some());
    let is_limited = has_figure && miss.verdict == TargetVerdict::Unknown;
    miss.unknown_because.as_ref().filter(|_| is_limited).map(|limit| limit.reason.english.as_str())
}

fn miss(miss: &Miss) -> String {
    let Some(value) = miss.value else {
        return miss.text.clone().unwrap_or_else(|| "not tested".to_owned());
    };
    let result = format!("{} {}", miss.measure.to_uppercase(), figure(value));
    if miss.permanent_loss {
        "permanent loss".to_owned()
    } else if value == Figure::NO_WRITES {
        "RPO not measured".to_owned()
    } else if limit_of(miss).is_some() {
        format!("{} undecided", miss.measure.to_uppercase())
    } else if miss.lasts_whole_fault {
        "down until the fault ends".to_owned()
    } else if needs_run_count(miss) {
        format!("{result} ({}/{} runs over)", miss.runs_over, miss.runs)
    } else {
        result
    }
}

/// Everything that keeps a design from an overall pass.
pub(crate) fn shortfalls(design: &DesignVerdict) -> String {
    let untested = design.untested_services.join(", ");
    let untested = (!untested.is_empty()).then(|| format!("not tested: {untested}"));
    let missed = (!design.misses.is_empty()).then(|| misses(design.misses.iter()));
    Vec::from_iter(missed.into_iter().chain(untested)).join("; ")
}

/// What a design misses in each class.
pub(crate) fn misses<'a>(misses: impl Iterator<Item = &'a Miss>) -> String {
    let misses = Vec::from_iter(misses);
    grouped_by_text(misses.chunk_by(|one, next| one.class == next.class).map(|class| {
        let mut texts = Vec::from_iter(class.iter().map(|one| miss(one)));
        // An objective may be missed under many disasters of a class.
        let mut seen = std::collections::BTreeSet::new();
        texts.retain(|text| seen.insert(text.split(": ").next().map(str::to_owned)));
        (class[0].class.name(), texts.join(", "))
    }))
}
