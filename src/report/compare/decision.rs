//! Renders each design's annual downtime, data loss and cost, and the recommendations, as text.

use hadr_campaign::decision::{
    Choice, Decision, RateSensitivity, Recommendation, RecommendationReason,
};
use hadr_campaign::lead::Lead;
use hadr_campaign::year::Split;
use hadr_core::engine::time::SimDuration;

use super::annual::downtime_text;
use super::table::percent;
use crate::report::format::decimal::brief;
use crate::report::format::paint::{Ink, Paint};
use crate::report::run::text::plural;

const LEGEND: [&str; 4] = [
    "Downtime and data loss (the time span of lost writes) are summed over services.",
    "> marks a lower bound; such designs rank last. Sites are data centres + witness sites.",
    "Split brain counts only stale reads and divergence.",
    "Disaster frequencies and prices are assumptions: see `hadr list prices` and --prices.",
];
const DOMINATED: &str = "dominated: another design is better in one measure and no worse in any.";

/// Groups digits with spaces, as in `1 234 567`.
pub(crate) fn grouped(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if 0 < at && (digits.len() - at).is_multiple_of(3) {
            text.push(' ');
        }
        text.push(digit);
    }
    text
}

fn span(span: SimDuration, at_least: bool) -> String {
    let more = if at_least { "> " } else { "" };
    format!("{more}{}", downtime_text(span))
}

/// Describes the mean time between split brains.
fn split_brain_frequency(choice: &Choice) -> String {
    match 1_000_000_u64.checked_div(choice.split_brains) {
        None if choice.split.is_some() => "observed".to_owned(),
        None => "not observed".to_owned(),
        Some(0 | 1) => "every year".to_owned(),
        Some(years) => format!("every {} years", grouped(years)),
    }
}

fn row(choice: &Choice) -> [String; 10] {
    let (bill, lost) = (choice.bill, span(choice.lost, choice.lost_at_least));
    let witnesses = if 0 < bill.witnesses { format!("+{}", bill.witnesses) } else { String::new() };
    [
        choice.architecture.clone(),
        span(choice.away, choice.away_at_least),
        if choice.is_audited { lost } else { "not verified".to_owned() },
        split_brain_frequency(choice),
        format!("{}{witnesses}", bill.data_centres),
        bill.copies.to_string(),
        bill.servers.to_string(),
        bill.people.to_string(),
        grouped(bill.a_year),
        bill.tonnes_co2.to_string(),
    ]
}

fn lead_text(lead: &Lead, paint: Paint) -> String {
    let render = |span: SimDuration| match span.as_millis() {
        0..10_000 => format!("{} s", brief(span)),
        10_000.. => downtime_text(span),
    };
    if lead.by.as_millis() < 1_000 {
        return paint.with(Ink::Doubt, &format!("tied with {} in these runs", lead.over));
    }
    let margin = lead.give_or_take.map_or(String::new(), |margin| format!(" ± {}", render(margin)));
    let text = format!("{}{margin} less per year than {}", render(lead.by), lead.over);
    match lead.may_be_chance() {
        true => paint.with(Ink::Doubt, &format!("{text} (not significant; increase --runs)")),
        false => text,
    }
}

/// Renders the table and the recommendations.
pub(crate) fn decision(decision: &Decision, paint: Paint) -> String {
    let cost = format!("{}/year", decision.currency);
    let headers = [
        "design",
        "downtime",
        "data loss",
        "split brain",
        "sites",
        "replicas",
        "servers",
        "staff",
        &cost,
        "t CO2",
    ];
    let rows: Vec<_> = decision.choices.iter().map(row).collect();
    let width = |at: usize| {
        let cells = rows.iter().map(|row| row[at].chars().count());
        cells.chain([headers[at].chars().count()]).max().unwrap_or(0)
    };
    let line = |cells: Vec<&str>| {
        let cells = cells.iter().enumerate().map(|(at, cell)| match (at, width(at)) {
            (0, width) => format!("  {cell:width$}"),
            (_, width) => format!("  {cell:>width$}"),
        });
        cells.collect::<String>()
    };
    let title = "Expected annual downtime, data loss and cost";
    let mut page = format!("\n{}\n", paint.with(Ink::Strong, title));
    page.push_str(&format!("{}\n", paint.with(Ink::Faint, &line(headers.to_vec()))));
    for (choice, row) in decision.choices.iter().zip(&rows) {
        let mut text = line(row.iter().map(String::as_str).collect());
        if choice.beaten {
            text = paint.with(Ink::Faint, &format!("{text}  dominated"));
        }
        page.push_str(&format!("{text}\n"));
    }
    let dominated = decision.choices.iter().any(|choice| choice.beaten).then_some(DOMINATED);
    for note in LEGEND.into_iter().chain(dominated) {
        page.push_str(&format!("  {}\n", paint.with(Ink::Faint, note)));
    }
    page.push_str(&format!("\n{}\n", paint.with(Ink::Strong, "Recommendation")));
    for (reason, names) in [
        ("the totals exclude services that some designs lack", &decision.unshared),
        ("not ranked, because no disaster with a frequency was injected", &decision.unstruck),
    ] {
        if !names.is_empty() {
            let text = format!("{reason}: {}", names.join(", "));
            page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, &text)));
        }
    }
    if decision.runs == 1 {
        let text = "no recommendation: one run is too few to rank designs; increase --runs";
        page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, text)));
    }
    for advice in &decision.advice {
        let Recommendation {
            why: reason,
            architecture,
            mostly,
            look,
            stays_away,
            unless,
            lead,
            ..
        } = advice;
        let because = match reason {
            RecommendationReason::Best => "recommended for lowest downtime and data loss",
            RecommendationReason::Cheapest => "cheapest design that meets every objective",
            RecommendationReason::SmallestStep => "smallest upgrade that improves on the baseline",
        };
        let name = paint.with(Ink::Strong, architecture);
        let downtime = if mostly.is_empty() {
            "no downtime".into()
        } else {
            format!("main cause of downtime: {mostly}")
        };
        page.push_str(&format!("  {name}: {because}\n"));
        let mut own = decision.choices.iter().filter(|choice| choice.architecture == *architecture);
        if own.any(|choice| choice.away_at_least || choice.lost_at_least) {
            let text = "its totals are lower bounds, so the ranking may reflect only run lengths";
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, text)));
        }
        if let Some(lead) = lead {
            page.push_str(&format!("    {}\n", lead_text(lead, paint)));
        }
        page.push_str(&format!("    {downtime}\n"));
        if let Some(RateSensitivity { disaster, rarer, tenths, architecture }) = unless {
            let (times, how) = (tenths / 10, if *rarer { "rarer" } else { "as frequent" });
            let rate = format!("{disaster} were {times}.{} times {how}", tenths % 10);
            page.push_str(&format!("    {architecture} would tie if {rate}\n"));
        }
        for (service, disaster) in stays_away {
            let text = format!(
                "{service} did not recover from {disaster} (not counted: other designs lack it)"
            );
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, &text)));
        }
        for (ink, reason, names) in [
            (
                Ink::Bad,
                "data loss not counted, in services that other designs lack:",
                &advice.loses,
            ),
            (Ink::Doubt, "not injected, so counted as zero downtime:", &advice.spared),
            (
                Ink::Bad,
                "not counted (no frequency set), but it did not recover or lost data in:",
                &advice.unrated,
            ),
        ] {
            if !names.is_empty() {
                let text = format!("{reason} {}", names.join(", "));
                page.push_str(&format!("    {}\n", paint.with(ink, &text)));
            }
        }
        page.push_str(&format!("    reproduce: {}\n", paint.with(Ink::Faint, look)));
    }
    let split = decision.choices.iter().filter_map(|choice| Some((choice, choice.split.as_ref()?)));
    let split: Vec<_> = split.collect();
    for (Choice { architecture, .. }, Split { disaster, resource, unrated }) in &split {
        let reason = format!("not recommended: split brain on {resource} under {disaster}");
        page.push_str(&format!(
            "  {}\n",
            paint.with(Ink::Bad, &format!("{architecture}: {reason}"))
        ));
        if !unrated.is_empty() {
            let also = format!("also under {} (not counted: no frequency set)", unrated.join(", "));
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, &also)));
        }
    }
    if !decision.advice.is_empty() {
        let (runs, share) = (plural(decision.runs, "run"), percent("", decision.unseen()));
        let text = format!(
            "{runs} could miss a disqualifying split brain with a probability of up to {share} per \
             disaster"
        );
        page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, &text)));
    }
    for Choice { architecture, bill, .. } in &decision.choices {
        let Some(percent) = bill.line_carries_percent else { continue };
        let text = format!(
            "{architecture}: a link can carry only {percent} % of written_tb_per_day in the \
             prices;\n    replication lag would keep growing, which the light simulated load does \
             not show"
        );
        page.push_str(&format!("  {}\n", paint.with(Ink::Bad, &text)));
    }
    let cheapest =
        decision.advice.iter().any(|advice| advice.why == RecommendationReason::Cheapest);
    if !decision.no_objectives && !cheapest && 1 < decision.runs {
        let mut choices = decision.choices.iter();
        let has_undersized_link = choices.any(|choice| choice.bill.line_carries_percent.is_some());
        let other = if split.is_empty() && !has_undersized_link { "" } else { "other " };
        let none = &format!("no {other}design was shown to meet all objectives in every disaster");
        page.push_str(&format!("  {}\n", paint.with(Ink::Bad, none)));
    }
    if decision.no_objectives {
        let hint = "to find the cheapest design that meets your objectives, set them, for \
                    example:\n    --set 'objectives=[\"hdfs-write.rto_p95 < 10m\"]'";
        page.push_str(&format!("  {}\n", paint.with(Ink::Faint, hint)));
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_lead_with_margin_or_as_tie() {
        let render = |by_s, margin_s| {
            let [by, margin] = [by_s, margin_s].map(SimDuration::from_secs);
            lead_text(
                &Lead { over: "warm".to_string(), by, give_or_take: Some(margin) },
                Paint::PLAIN,
            )
        };
        assert_eq!(render(0, 0), "tied with warm in these runs");
        assert_eq!(
            render(5, 9),
            "5.00 s ± 9.00 s less per year than warm (not significant; increase --runs)"
        );
        assert_eq!(render(9, 5), "9.00 s ± 5.00 s less per year than warm");
    }
}
