//! Renders the recommendation or the trade-off, the risks, and what would change the answer.

use std::collections::BTreeSet;

use hadr_campaign::Grade;
use hadr_campaign::assessment::{Answer, Assessment, Headline, Miss, Mitigation, Sensitivity};
use hadr_recovery::basis::is_repair;
use hadr_recovery::{FailureClass, Figure};
use hadr_text::{Phrase, paragraph, plural};

use super::decision::grouped;
use super::figures::{self, figure, grouped_by_text};
use super::{answer, impact, sentences};
use crate::format::group_by;
use crate::format::listed;
use crate::format::paint::{Ink, Paint};
use crate::frame::texts::say;
use crate::run::text::TextOptions;

/// The answer in a sentence or two.
pub(super) fn headline(assessment: &Assessment, paint: Paint) -> String {
    if assessment.no_fault_injected {
        let warning = paint.with(Ink::Bad, &say("no-fault", &[]).english);
        return match &assessment.inject_command {
            Some(command) => format!("{warning}\n{}\n  {command}\n", say("inject-hint", &[])),
            None => format!("{warning}\n{}\n", say("faults-skipped", &[])),
        };
    }
    let Some(answer) = &assessment.recommendation else {
        return format!("{}\n", say("no-targets", &[]));
    };

    let painted =
        |ink, text: Phrase| paint.with(ink, paragraph("", &text.english).trim_end()) + "\n";
    let sentences = Phrase::join(answer::sentences(assessment, answer), " ", "");
    let warning = answer::divergence(assessment, answer).map(|text| painted(Ink::Bad, text));
    painted(Ink::Strong, sentences) + &warning.unwrap_or_default()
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
    assessment: &Assessment,
    answer: &Answer,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let has_targets = assessment.targets.are_set();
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

    let reasons = others.iter().map(|design| {
        let so_far = if design.unconfirmed.is_empty() { "" } else { " so far" };
        let passes = format!("It misses no target{so_far}");
        let extra =
            chosen.first().and_then(|chosen| design.total_cost.checked_sub(chosen.total_cost));
        let text = match (sentences::shortfalls(design, details), extra) {
            (shortfalls, _) if !shortfalls.is_empty() => shortfalls.join(" "),
            _ if design.hypothetical => format!("{passes}, but it is hypothetical."),
            (_, Some(0)) => format!("{passes}, and costs the same."),
            (_, Some(extra)) => {
                format!(
                    "{passes}, but costs {} {} a year more.",
                    grouped(extra),
                    assessment.currency
                )
            }
            (_, None) => "The runs cannot decide it. Raise --max-runs.".to_owned(),
        };
        (design.architecture.as_str(), text)
    });
    let title = match (&answer.design, &answer.for_other_classes) {
        (Some(_), _) => "Why the other designs are not recommended",
        (None, Some(_)) if !details => "Where else the designs fall short",
        (None, _) => "Where the designs fall short",
    };
    let mut text = section(title, &Vec::from_iter(reasons), paint);
    if details && 1 < answer.by_class.len() {
        let title = "The cheapest design that meets the targets in each failure class";
        text.push_str(&section(title, &Vec::from_iter(picks), paint));
    }
    text
}

/// The reasons for unknown results.
pub(super) fn unknown(
    assessment: &Assessment,
    TextOptions { paint, details }: TextOptions,
) -> String {
    // A table of site losses has no figure of a partition, and no verdict depends on one.
    let skips_partitions = !details
        && !assessment.targets.are_set()
        && assessment.classes.iter().any(|class| class.is_site_level());
    let rows = assessment.designs.iter().filter_map(|design| {
        let cells = assessment.cells_of(&design.architecture);
        let cells =
            cells.filter(|cell| !(skips_partitions && cell.class == Some(FailureClass::Partition)));
        let mut reasons = cells.filter_map(|cell| {
            let Headline { rto, rpo, .. } = cell.class.and(cell.headline.as_ref())?;
            let unknown = [rto, rpo].into_iter().find(|one| one.tail == Figure::UNKNOWN)?;
            Some((cell.disaster.as_str(), unknown.unknown_because.as_ref()?.to_string()))
        });
        let mut text = grouped_by_text(reasons.by_ref().take(if details { usize::MAX } else { 2 }));
        if let more @ 1.. = reasons.count() {
            text.push_str(&format!("; {more} more"));
        }
        (!text.is_empty()).then_some((design.architecture.as_str(), text))
    });
    section("Unknown results", &Vec::from_iter(rows), paint)
}

fn trade_off(assessment: &Assessment, paint: Paint) -> String {
    let steps = &assessment.trade_off;
    let p50 = |name: &String| {
        let design = assessment.designs.iter().find(|design| design.architecture == *name)?;
        Some(design.write_latency.first()?.p50_s)
    };
    let rows = steps.iter().zip(steps.iter().skip(1)).map(|(previous, step)| {
        // A step is measured from the last design that improved something.
        let over = step.over.as_ref().filter(|over| **over != previous.architecture);
        let cost = match (step.extra_cost, over) {
            (0, None) => "the same".to_owned(),
            (0, Some(over)) => format!("the same as {over}"),
            (extra, None) => format!("{} more", grouped(extra)),
            (extra, Some(over)) => format!("{} more than {over}", grouped(extra)),
        };
        let but = match (step.gains.is_empty(), step.losses.is_empty()) {
            (true, true) => ", and is not clearly better in RTO or RPO",
            (true, false) => ", and is worse",
            (false, _) => "",
        };
        let mut text = vec![format!("{} costs {cost}{but}.", step.architecture)];
        text.extend(sentences::changes(&step.gains, "falls"));
        text.extend(sentences::changes(&step.losses, "rises"));
        if let Some((from, to)) = step.over.as_ref().and_then(p50).zip(p50(&step.architecture))
            && from.min(to).0.scaled(5, 4) < from.max(to).0
        {
            // With the precision of the table of designs.
            let is_dr = assessment.classes.iter().any(|class| class.is_site_level());
            let [from, to] = [from, to].map(if is_dr { figures::short_ms } else { figures::ms });
            text.push(format!("Writes take {to} ms instead of {from} ms."));
        }
        text.join(" ")
    });
    let rows = (1..).zip(rows).map(|(number, text)| paragraph(&format!("{number:3}. "), &text));
    let rows = String::from_iter(rows);
    let [cheapest, _, ..] = &steps[..] else { return String::new() };
    let title = format!(
        "What each step up from {} buys (costs in {} a year)",
        cheapest.architecture, assessment.currency
    );
    format!("\n{}\n{rows}", paint.with(Ink::Strong, &title))
}

fn risks(assessment: &Assessment, TextOptions { paint, details }: TextOptions) -> String {
    let mut rows = Vec::new();
    for design in &assessment.designs {
        let mut add = |text| rows.push((design.architecture.as_str(), text));
        if !design.permanent_loss_disasters.is_empty() {
            let chance = design.permanent_loss_probability;
            let chance = chance.map(|chance| format!(" (a {:.2} % chance a year)", chance * 100.0));
            let disasters = listed(&design.permanent_loss_disasters, "or");
            add(format!(
                "It loses data permanently under {disasters}{}.",
                chance.unwrap_or_default()
            ));
        }

        let stuck = assessment.cells_of(&design.architecture);
        let stuck = stuck.filter(|cell| cell.judged().rto_phases.iter().any(is_repair));
        let stuck = listed(stuck.map(|cell| &cell.disaster), "or");
        if !stuck.is_empty() {
            add(format!(
                "It does not recover unaided from {stuck}, so the RTO is an assumed repair time."
            ));
        }

        let services = assessment.cells_of(&design.architecture).flat_map(|cell| {
            let is_explained = !details && cell.rpo() == Some(Figure::PERMANENT);
            cell.services().values().filter(move |_| !is_explained).map(move |one| (cell, one))
        });
        let waits = BTreeSet::from_iter(services.flat_map(|(cell, service)| {
            service.impact.waiting_for.iter().map(|what| (cell.disaster.as_str(), what.clone()))
        }));
        if !waits.is_empty() {
            let shown = waits.into_iter().take(if details { usize::MAX } else { 1 });
            for same in group_by(shown, |(_, what)| what.clone()) {
                let disasters = listed(same.iter().map(|(disaster, _)| *disaster), "or");
                add(format!("After {disasters}, a service was still waiting for {}.", same[0].1));
            }
        }

        if let Some(percent) = design.link_nearly_full_percent {
            add(format!("A replication link is {percent} % full."));
        }
        let is_exposed = design.is_slow_to_protect || design.link_nearly_full_percent.is_some();
        if let Some(time) = design.protected_again.filter(|_| is_exposed) {
            add(format!("The time until its data is protected again is {}.", figure(time)));
        }
        if let Some(percent) = design.link_carries_percent {
            add(format!(
                "A link carries only {percent} % of the daily change, so the lag keeps growing."
            ));
        }

        let mut split_brains = Vec::from_iter(&design.split_brain);
        if !details {
            // One disaster is enough to show each harm and its remedy.
            split_brains.retain(|risk| risk.mitigation != Mitigation::NoneNeeded);
            split_brains.dedup_by_key(|risk| (risk.grade, risk.mitigation));
        }
        for risk in split_brains {
            add(format!(
                "Under {}, it had a split brain ({}) in {} of {}. Mitigation: {}.",
                risk.disaster,
                Grade::of(risk.grade).name(),
                risk.runs,
                plural(risk.of, "run"),
                risk.mitigation.text()
            ));
        }
    }
    section("Risks", &rows, paint)
}

fn sensitivity(assessment: &Assessment, TextOptions { paint, details }: TextOptions) -> String {
    // Without a recommendation, no decision depends on the assumptions yet.
    if !details && assessment.recommendation.is_none() {
        return String::new();
    }
    let all = &assessment.sensitivity;
    if all.is_empty() && 1 < assessment.trade_off.len() {
        let text = "The answer holds if any one assumption is wrong by a factor of up to 10.";
        return format!("\n{text}\n");
    }

    let effect = |Sensitivity { class, from, to, .. }: &Sensitivity| {
        let scope =
            class.map(|class| format!(" for {} failures", class.name())).unwrap_or_default();
        match (assessment.recommendation.is_some(), from, to) {
            (true, _, Some(to)) => format!("the answer{scope} becomes {to}"),
            (true, _, None) => format!("no design meets the targets{scope}"),
            (false, Some(from), Some(to)) => format!("{to} replaces {from} as a useful step up"),
            (false, Some(from), None) => format!("{from} is no longer a useful step up"),
            (false, None, to) => {
                format!("{} becomes a useful step up", to.as_deref().unwrap_or_default())
            }
        }
    };
    match &all[..] {
        [first, rest @ ..] if !details => {
            let Sensitivity { assumption, factor, .. } = first;
            let quantity = quantity_of(assumption);
            let mut text =
                format!("If the assumed {quantity} is multiplied by {factor}, {}.", effect(first));
            if !rest.is_empty() {
                text +=
                    &format!(" See --details for {}.", plural(rest.len(), "more such assumption"));
            }
            format!("\n{}", paragraph("", &text))
        }
        _ => {
            let rows = all.iter().map(|one| {
                (one.assumption, format!("If it is multiplied by {}, {}.", one.factor, effect(one)))
            });
            section("Assumptions that would change the answer", &Vec::from_iter(rows), paint)
        }
    }
}

/// The subject of a sentence about an assumption. Some names say what is scaled, but not which
/// of its quantities.
fn quantity_of(assumption: &str) -> String {
    let words = assumption.replace('-', " ");
    match assumption {
        "runbook" => "time of the operators' response, decision and steps".to_owned(),
        "provisioning" | "manual-restart" | "host-replacement" | "rack-replacement"
        | "checkpoint-restore" | "site-rebuild" | "investigation" => format!("{words} time"),
        "clean-servers" => "time to get clean servers".to_owned(),
        "frequency" => "frequency of disasters".to_owned(),
        _ => words,
    }
}

/// The sections that follow the table of designs.
pub(super) fn reasons(assessment: &Assessment, options: TextOptions) -> String {
    let choice = match &assessment.recommendation {
        Some(answer) => verdicts(assessment, answer, options),
        None => trade_off(assessment, options.paint),
    };
    let sections = [unknown, risks, impact::render, sensitivity];
    choice + &sections.map(|section| section(assessment, options)).concat()
}
