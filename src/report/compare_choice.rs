//! Choice, as text: what a year of each design costs its users and its owner, and what is advised.
//!
//! Here: one table, and the advice beneath.
//! Never here: the sums.
//! Modelled on: -

use super::compare_table::percent;
use super::compare_year::told;
use super::decimal::brief;
use super::paint::{Ink, Paint};
use super::run_text::plural;
use crate::campaign::choice::{Advice, Choice, Decision, Unless, Why};
use crate::campaign::lead::Lead;
use crate::campaign::year::Split;
use crate::engine::time::SimDuration;

/// 1 234 567.
fn grouped(n: u64) -> String {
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
    format!("{more}{}", told(span))
}

/// A million years by how many split brains they have.
fn once_in(choice: &Choice) -> String {
    match 1_000_000_u64.checked_div(choice.split_brains) {
        None if choice.split.is_some() => "seen".to_owned(),
        None => "not seen".to_owned(),
        Some(0 | 1) => "each year".to_owned(),
        Some(years) => format!("each {} years", grouped(years)),
    }
}

fn row(choice: &Choice) -> [String; 10] {
    let (bill, lost) = (choice.bill, span(choice.lost, choice.lost_at_least));
    let witnesses = if 0 < bill.witnesses { format!("+{}", bill.witnesses) } else { String::new() };
    [
        choice.architecture.clone(),
        span(choice.away, choice.away_at_least),
        if choice.is_audited { lost } else { "not audited".to_owned() },
        once_in(choice),
        format!("{}{witnesses}", bill.data_centres),
        bill.copies.to_string(),
        bill.servers.to_string(),
        bill.people.to_string(),
        grouped(bill.a_year),
        bill.tonnes_co2.to_string(),
    ]
}

fn ahead(lead: &Lead, paint: Paint) -> String {
    let told = |span: SimDuration| match span.as_millis() {
        0..10_000 => format!("{} s", brief(span)),
        10_000.. => told(span),
    };
    if lead.by.as_millis() < 1_000 {
        return paint.with(Ink::Doubt, &format!("level with {} in these runs", lead.over));
    }
    let doubt = lead.give_or_take.map_or(String::new(), |doubt| format!(" ± {}", told(doubt)));
    let text = format!("ahead of {} by {}{doubt} a year", lead.over, told(lead.by));
    match lead.may_be_chance() {
        true => paint.with(Ink::Doubt, &format!("{text}: that may be chance, more --runs tell")),
        false => text,
    }
}

/// The table and the advice.
pub(super) fn decision(decision: &Decision, paint: Paint) -> String {
    let cost = format!("{} a year", decision.currency);
    let heads = [
        "design",
        "away",
        "writes lost",
        "split brain",
        "places",
        "copies",
        "servers",
        "people",
        &cost,
        "t CO2",
    ];
    let rows: Vec<_> = decision.choices.iter().map(row).collect();
    let width = |at: usize| {
        let cells = rows.iter().map(|row| row[at].chars().count());
        cells.chain([heads[at].chars().count()]).max().unwrap_or(0)
    };
    let line = |cells: Vec<&str>| {
        let cells = cells.iter().enumerate().map(|(at, cell)| match (at, width(at)) {
            (0, width) => format!("  {cell:width$}"),
            (_, width) => format!("  {cell:>width$}"),
        });
        cells.collect::<String>()
    };
    let title =
        "what a mean year costs users, all services together, and owners, by `hadr list prices`";
    let mut page = format!("\n{}\n", paint.with(Ink::Strong, title));
    page.push_str(&format!("{}\n", paint.with(Ink::Faint, &line(heads.to_vec()))));
    for (choice, row) in decision.choices.iter().zip(&rows) {
        let mut text = line(row.iter().map(String::as_str).collect());
        if choice.beaten {
            text = paint.with(Ink::Faint, &format!("{text}  another is better in all"));
        }
        page.push_str(&format!("{text}\n"));
    }
    page.push('\n');
    for (why, names) in [
        ("in no sum, since some design lacks it", &decision.unshared),
        ("left out, since no disaster with a rate has struck it", &decision.unstruck),
    ] {
        if !names.is_empty() {
            let text = format!("{why}: {}", names.join(", "));
            page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, &text)));
        }
    }
    if decision.runs == 1 {
        let text = "no advice: one run cannot tell a lead from chance; give more --runs";
        page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, text)));
    }
    for advice in &decision.advice {
        let Advice { why, architecture, mostly, look, stays_away, unless, lead, .. } = advice;
        let because = match why {
            Why::Best => "the least time without service and writes lost",
            Why::Cheapest => "the cheapest that keeps every objective",
            Why::SmallestStep => "the smallest step from the baseline to something better",
        };
        let name = paint.with(Ink::Strong, architecture);
        let away = if mostly.is_empty() {
            "never away".into()
        } else {
            format!("mostly away by {mostly}")
        };
        page.push_str(&format!("  {name}: {because}; {away}\n"));
        let mut own = decision.choices.iter().filter(|one| one.architecture == *architecture);
        if own.any(|one| one.away_at_least || one.lost_at_least) {
            let text = "its year is a lower bound: the order may only tell whose runs ended sooner";
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, text)));
        }
        if let Some(lead) = lead {
            page.push_str(&format!("    {}\n", ahead(lead, paint)));
        }
        if let Some(Unless { disaster, rarer, tenths, architecture }) = unless {
            let (times, how) = (tenths / 10, if *rarer { "as rare" } else { "as frequent" });
            let rate = format!("were {disaster} {times}.{} times {how}", tenths % 10);
            page.push_str(&format!("    {rate}, {architecture} would draw level\n"));
        }
        for (service, disaster) in stays_away {
            let text =
                format!("not weighed, since others lack it: {service} stays away after {disaster}");
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, &text)));
        }
        for (ink, why, names) in [
            (Ink::Bad, "not weighed, since others lack it: writes are lost of", &advice.loses),
            (Ink::Doubt, "charged with nothing for what did not strike it:", &advice.spared),
            (
                Ink::Bad,
                "not weighed, for want of a rate: it stays away or loses writes after",
                &advice.unrated,
            ),
        ] {
            if !names.is_empty() {
                let text = format!("{why} {}", names.join(", "));
                page.push_str(&format!("    {}\n", paint.with(ink, &text)));
            }
        }
        page.push_str(&format!("    {}\n", paint.with(Ink::Faint, look)));
    }
    let split = decision.choices.iter().filter_map(|one| Some((one, one.split.as_ref()?)));
    let split: Vec<_> = split.collect();
    for (Choice { architecture, .. }, Split { disaster, resource, unrated }) in &split {
        let why = format!("never advised, for a split brain of {resource} under {disaster}");
        page.push_str(&format!("  {}\n", paint.with(Ink::Bad, &format!("{architecture}: {why}"))));
        if !unrated.is_empty() {
            let also = format!("and, in no count for want of a rate, under {}", unrated.join(", "));
            page.push_str(&format!("    {}\n", paint.with(Ink::Bad, &also)));
        }
    }
    if !decision.advice.is_empty() {
        let (runs, share) = (plural(decision.runs, "run"), percent("", decision.unseen()));
        let text = format!(
            "{runs} may miss a split brain that {share} of a disaster's strikes have, and it would \
             rule a design out"
        );
        page.push_str(&format!("  {}\n", paint.with(Ink::Doubt, &text)));
    }
    for Choice { architecture, bill, .. } in &decision.choices {
        let Some(percent) = bill.line_carries_percent else { continue };
        let text = format!(
            "{architecture}: a line carries only {percent} % of written_tb_a_day in the prices: \
             copies would fall ever further behind, which these runs' light load does not show"
        );
        page.push_str(&format!("  {}\n", paint.with(Ink::Bad, &text)));
    }
    let cheapest = decision.advice.iter().any(|advice| advice.why == Why::Cheapest);
    if !decision.no_objectives && !cheapest && 1 < decision.runs {
        let mut choices = decision.choices.iter();
        let is_any_narrow = choices.any(|one| one.bill.line_carries_percent.is_some());
        let other = if split.is_empty() && !is_any_narrow { "" } else { "other " };
        let none = &format!("no {other}design is seen to keep every objective in each disaster");
        page.push_str(&format!("  {}\n", paint.with(Ink::Bad, none)));
    }
    if decision.no_objectives {
        let hint = "say what must hold, --set 'objectives=[\"hdfs-write.rto_p95 < 10m\"]', and the \
                    cheapest design that keeps it is named";
        page.push_str(&format!("  {}\n", paint.with(Ink::Faint, hint)));
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lead_is_told_with_its_doubt_and_a_tie_as_one() {
        let told = |by_s, doubt_s| {
            let [by, doubt] = [by_s, doubt_s].map(SimDuration::from_secs);
            ahead(&Lead { over: "warm".to_string(), by, give_or_take: Some(doubt) }, Paint::PLAIN)
        };
        assert_eq!(told(0, 0), "level with warm in these runs");
        assert!(told(5, 9).starts_with("ahead of warm") && told(5, 9).contains("may be chance"));
        assert!(told(9, 5).starts_with("ahead of warm") && told(9, 5).ends_with("a year"));
    }
}
