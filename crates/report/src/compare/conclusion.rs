//! Renders the recommendation or the trade-off, the risks, and what would change the answer.

use std::collections::BTreeSet;

use hadr_campaign::assessment::{
    Answer, Assessment, Change, Headline, Miss, Mitigation, Sensitivity,
};
use hadr_campaign::internal::{Grade, is_repair};
use hadr_campaign::recovery::Figure;
use hadr_text::paragraph;

use super::decision::grouped;
use super::figures::{self, figure, grouped_by_text};
use super::{answer, impact};
use crate::format::paint::{Ink, Paint};
use crate::run::text::TextOptions;

/// The answer in a sentence or two.
pub(crate) fn headline(assessment: &Assessment, paint: Paint) -> String {
    if assessment.no_fault_injected {
        let warning =
            "NO FAULT WAS INJECTED: these runs say nothing about RTO, RPO or split brain.";
        let next = match &assessment.inject_command {
            Some(command) => format!("To inject some:\n  {command}"),
            None => "The faults were skipped or mistimed; `hadr run` gives the reason.".to_owned(),
        };
        return format!("{}\n{next}\n", paint.with(Ink::Bad, warning));
    }
    let Some(answer) = &assessment.recommendation else {
        return "No targets are set, so no design is recommended. Set them with --rto and --rpo.\n"
            .to_owned();
    };
    let text = paragraph("", &answer::sentences(assessment, answer).join(" "));
    let warning = answer::divergence(assessment, answer);
    let warning = warning.map(|text| paint.with(Ink::Bad, paragraph("", &text).trim_end()) + "\n");
    format!("{}\n{}", paint.with(Ink::Strong, text.trim_end()), warning.unwrap_or_default())
}

/// A title and rows of a name and a text. Empty without rows.
pub(super) fn section(title: &str, rows: &[(&str, String)], paint: Paint) -> String {
    let Some(width) = rows.iter().map(|(name, _)| name.chars().count()).max() else {
        return String::new();
    };
    let rows = rows.iter().map(|(name, text)| paragraph(&format!("  {name:width$}  "), text));
    format!("\n{}\n{}", paint.with(Ink::Strong, title), String::from_iter(rows))
}

fn verdicts(
    answer: &Answer,
    has_targets: bool,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let picks = answer.by_class.iter().map(|pick| {
        let design = match (&pick.design, answer.is_met(Some(pick.class))) {
            (Some(design), _) if has_targets && !pick.firm => format!("{design} (provisional)"),
            (Some(design), _) => design.clone(),
            (None, None) => "undecided".to_owned(),
            (None, Some(_)) => "none".to_owned(),
        };
        (pick.class.name(), design)
    });

    let is_chosen = |name: &String| Some(name) == answer.design.as_ref();
    let (chosen, others): (Vec<_>, Vec<_>) =
        answer.designs.iter().partition(|design| is_chosen(&design.architecture));

    // The headline has said that every design misses these.
    let is_stated = |miss: &Miss| {
        let is_beyond =
            answer.for_other_classes.is_some() && answer.beyond_restore.contains(&miss.class);
        !details
            && is_beyond
            && miss.measure == "rto"
            && miss.by_s.is_some()
            && !miss.permanent_loss
    };
    let others = others.into_iter().cloned().filter_map(|mut design| {
        let stated = design.misses.extract_if(.., |miss| is_stated(miss)).count();
        (stated == 0 || !figures::shortfalls(&design).is_empty()).then_some(design)
    });
    let others = Vec::from_iter(others);

    let misses = others.iter().map(|design| {
        let none = if design.unconfirmed.is_empty() { "none" } else { "none so far" };
        let extra =
            chosen.first().and_then(|chosen| design.total_cost.checked_sub(chosen.total_cost));
        let text = match (figures::shortfalls(design), extra) {
            (text, _) if !text.is_empty() => text,
            _ if design.hypothetical => format!("{none}, but hypothetical"),
            (_, Some(extra)) => format!("{none}; costs {} more", grouped(extra)),
            (_, None) => "undecided; raise --max-runs".to_owned(),
        };
        (design.architecture.as_str(), text)
    });
    let title =
        if details || answer.for_other_classes.is_none() { "Misses" } else { "Other misses" };
    let mut text = section(title, &Vec::from_iter(misses), paint);
    if 1 < answer.by_class.len() {
        text.push_str(&paragraph("Cheapest for ", &grouped_by_text(picks)));
    }
    text
}

/// The reasons for unknown results.
pub(super) fn unknown(
    assessment: &Assessment,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let rows = assessment.designs.iter().filter_map(|design| {
        let mut reasons = assessment.cells_of(&design.architecture).filter_map(|cell| {
            let Headline { rto, rpo, .. } = cell.class.and(cell.headline.as_ref())?;
            let unknown = [rto, rpo].into_iter().find(|one| one.tail == Figure::UNKNOWN)?;
            Some((cell.disaster.as_str(), unknown.unknown_because.clone()?))
        });
        let mut text = grouped_by_text(reasons.by_ref().take(if details { usize::MAX } else { 2 }));
        if let more @ 1.. = reasons.count() {
            text.push_str(&format!("; {more} more"));
        }
        (!text.is_empty()).then_some((design.architecture.as_str(), text))
    });
    section("Unknown results", &Vec::from_iter(rows), paint)
}

fn changes(changes: &[Change]) -> String {
    grouped_by_text(changes.chunk_by(|one, next| one.class == next.class).map(|class| {
        let texts =
            class.iter().map(|one| format!("{} {}", one.measure.to_uppercase(), figure(one.to)));
        (class[0].class.name(), Vec::from_iter(texts).join(", "))
    }))
}

fn trade_off(assessment: &Assessment, paint: Paint) -> String {
    let steps = &assessment.trade_off;
    let p50 = |name: &String| {
        let design = assessment.designs.iter().find(|design| design.architecture == *name)?;
        Some(design.write_latency.first()?.p50_s)
    };
    let rows = steps.iter().zip(steps.iter().skip(1)).map(|(previous, step)| {
        let mut text = format!("+{}", grouped(step.extra_cost));
        if let Some(over) = step.over.as_ref().filter(|over| **over != previous.architecture) {
            text.push_str(&format!(" over {over}"));
        }
        text.push_str(&match step.gains.is_empty() {
            true => " halves no RTO or RPO".to_owned(),
            false => format!(" buys {}", changes(&step.gains)),
        });
        if !step.losses.is_empty() {
            text.push_str(&format!(". Worse for {}", changes(&step.losses)));
        }
        if let Some((from, to)) = step.over.as_ref().and_then(p50).zip(p50(&step.architecture))
            && from.min(to).0.scaled(5, 4) < from.max(to).0
        {
            // With the precision of the table of designs.
            let is_dr = assessment.classes.iter().any(|class| class.is_site_level());
            let [from, to] = [from, to].map(if is_dr { figures::short_ms } else { figures::ms });
            text.push_str(&format!(". Writes take {to} ms instead of {from} ms"));
        }
        (step.architecture.as_str(), text)
    });
    let cheapest = steps.first().map_or("", |step| &step.architecture);
    let title = format!("What each step up from {cheapest} buys ({} a year)", assessment.currency);
    section(&title, &Vec::from_iter(rows), paint)
}

fn risks(assessment: &Assessment, TextOptions { paint, details }: TextOptions) -> String {
    let mut rows = Vec::new();
    for design in &assessment.designs {
        let mut add = |text| rows.push((design.architecture.as_str(), text));
        if !design.permanent_loss_disasters.is_empty() {
            let chance = design.permanent_loss_probability;
            let chance = chance.map(|chance| format!(", {:.2} % a year", chance * 100.0));
            let disasters = design.permanent_loss_disasters.join(", ");
            add(format!("permanent data loss{}: {disasters}", chance.unwrap_or_default()));
        }
        let stuck = assessment.cells.iter().filter(|cell| {
            cell.architecture == design.architecture && cell.headline_phases.iter().any(is_repair)
        });
        let stuck = Vec::from_iter(stuck.map(|cell| cell.disaster.as_str())).join(", ");
        if !stuck.is_empty() {
            add(format!("does not recover unaided, so the RTO is an assumed repair time: {stuck}"));
        }
        let services = assessment.cells_of(&design.architecture).flat_map(|cell| {
            let is_explained = !details && cell.rpo == Some(Figure::PERMANENT);
            cell.services.values().filter(move |_| !is_explained).map(move |one| (cell, one))
        });
        let waits = BTreeSet::from_iter(services.flat_map(|(cell, service)| {
            service.impact.waiting_for.iter().map(|what| (cell.disaster.as_str(), what.clone()))
        }));
        if !waits.is_empty() {
            let shown = waits.into_iter().take(if details { usize::MAX } else { 1 });
            add(format!("still waiting after {}", grouped_by_text(shown)));
        }

        let link =
            design.link_nearly_full_percent.map(|percent| format!("a link is {percent} % full"));
        let exposure =
            design.protected_again.filter(|_| design.is_slow_to_protect || link.is_some());
        let exposure = exposure.map(|time| format!("time until protected again: {}", figure(time)));
        if link.is_some() || exposure.is_some() {
            add(Vec::from_iter(link.into_iter().chain(exposure)).join("; "));
        }
        if let Some(percent) = design.link_carries_percent {
            add(format!("a link carries only {percent} % of the daily change; lag keeps growing"));
        }
        for risk in design
            .split_brain
            .iter()
            .filter(|risk| details || risk.mitigation != Mitigation::NoneNeeded)
        {
            add(format!(
                "{} under {} ({}/{} runs). Mitigation: {}",
                Grade::of(risk.grade).name(),
                risk.disaster,
                risk.runs,
                risk.of,
                risk.mitigation.text()
            ));
        }
    }
    section("Risks", &rows, paint)
}

fn sensitivity(assessment: &Assessment, TextOptions { paint, details }: TextOptions) -> String {
    let all = &assessment.sensitivity;
    if all.is_empty() && 1 < assessment.trade_off.len() {
        return "\nNo single assumption changes the answer within a factor of 10.\n".to_owned();
    }
    let row = |Sensitivity { assumption, factor, class, from, to, .. }: &Sensitivity| {
        let scope = class.map(|class| format!(" ({})", class.name())).unwrap_or_default();
        let effect = match (assessment.recommendation.is_some(), from, to) {
            (true, _, Some(to)) => format!("the answer{scope} becomes {to}"),
            (true, _, None) => format!("no design meets the targets{scope}"),
            (false, Some(from), Some(to)) => format!("{to} replaces {from} above"),
            (false, Some(from), None) => format!("{from} no longer buys anything"),
            (false, None, to) => format!("{} becomes a step", to.as_deref().unwrap_or_default()),
        };
        (*assumption, format!("× {factor}: {effect}"))
    };
    let rows = Vec::from_iter(all.iter().map(row));
    match &rows[..] {
        [(assumption, effect), rest @ ..] if !details => {
            let more =
                if rest.is_empty() { String::new() } else { format!(" (and {} more)", rest.len()) };
            format!("\n{}", paragraph("", &format!("Sensitive to {assumption} {effect}{more}.")))
        }
        _ => section("Assumptions that would change the answer", &rows, paint),
    }
}

/// The sections that follow the table of designs.
pub(super) fn reasons(assessment: &Assessment, options: TextOptions) -> String {
    let choice = match &assessment.recommendation {
        Some(answer) => verdicts(answer, assessment.targets.are_set(), options),
        None => trade_off(assessment, options.paint),
    };
    let sections = [unknown, risks, sensitivity];
    impact::render(assessment, options)
        + &choice
        + &sections.map(|section| section(assessment, options)).concat()
}
