//! Data: a comparison as its page reads it.
//!
//! Here: the summary as `hadr.compare/1`, and beside it what is only drawn or told.
//! Never here: a number that is neither in the summary nor in a record.
//! Modelled on: `run_page::data`.

use serde_json::{Map, Value, json};

use super::{Screened, Source};
use crate::campaign::layout::{Layout, Place};
use crate::campaign::screen::{Effect, Ranking, Way};
use crate::campaign::severity::{Standing, standings};
use crate::campaign::summary::{CellSummary, Rpo, Step, Summary};
use crate::campaign::sweep::Axis;
use crate::check::{Checked, Severity};
use crate::engine::time::SimDuration;
use crate::report::compare_json;
use crate::report::compare_table::worst_grade;
use crate::report::decimal::{ratio, seconds};
use crate::report::run_page::{told, us};
use crate::runner::record::{Record, TimelineLine, Weight};
use crate::scenario::aliases::standard_name;

/// A curve has no more steps than a screen can show.
const STEPS_MAX: usize = 200;
/// Nobody turns more at a time.
const KNOBS_MAX: usize = 5;

pub(super) fn data(summary: &Summary, source: &Source<'_>) -> Value {
    let manifest = source.manifest;
    let cells = summary.cells.iter().zip(source.commands).zip(source.stories).enumerate();
    let cells = cells.map(|(at, ((cell, command), stories))| {
        json!({
            "command": command,
            "scenario_hash": manifest["cells"][at]["scenario_hash"],
            "survival": survival(cell),
            "losses": losses(cell),
            "unstruck": cell.is_unstruck(),
            "torn": torn(cell),
            "headline_service": cell.headline_service().map(|one| &one.name),
            "worst_service": cell.worst_service().map(|one| &one.name),
            "stories": stories.iter().map(story).collect::<Vec<_>>(),
        })
    });
    let disasters = source.disasters.iter();
    json!({
        "summary": compare_json::summary(summary),
        "version": manifest["version"],
        "models": manifest["models"],
        "digest": manifest["digest_of_digests"],
        "reproduce": manifest["reproduce"],
        "not_seen_to_end": summary.not_seen_to_end(),
        "standings": standings(summary).iter().map(standing).collect::<Vec<_>>(),
        "cells": cells.collect::<Vec<_>>(),
        "designs": source.designs.iter().map(|(layout, checked)| json!({
            "name": layout.name,
            "about": layout.about,
            "sites": layout.sites.iter().map(place).collect::<Vec<_>>(),
            "apart": apart(layout),
            "weak": weak(checked),
        })).collect::<Vec<_>>(),
        "screened": source.screened.iter().map(screened).collect::<Vec<_>>(),
        "disasters": disasters.map(|(name, about)| json!({
            "name": name, "about": about,
        })).collect::<Vec<_>>(),
    })
}

fn screened(design: &Screened) -> Value {
    let knob = |(axis, effect): &(Axis, Effect)| {
        let way = match effect.way()? {
            Way::Longer => "longer",
            Way::Shorter => "shorter",
            Way::Either => "either",
            Way::Unknown => "unknown",
        };
        let range = [axis.values.first(), axis.values.last()];
        Some(json!({ "name": axis.name(), "range": range, "s": effect.mean.round(), "way": way }))
    };
    let rankings = design.rankings.iter().map(|ranking| {
        let knobs: Vec<Value> = ranking.knobs.iter().filter_map(knob).take(KNOBS_MAX).collect();
        let Ranking { measure, service, open, .. } = ranking;
        json!({ "measure": measure, "service": service, "knobs": knobs, "open": open })
    });
    json!({
        "architecture": design.architecture,
        "disaster": design.disaster,
        "trajectories": design.trajectories,
        "rankings": rankings.collect::<Vec<_>>(),
    })
}

fn standing(standing: &Standing) -> Value {
    json!({
        "architecture": standing.architecture,
        "worst": standing.worst.map(|worst| worst.name()),
        "so_bad": standing.so_bad,
        "of": standing.of,
        "lasting": standing.lasting,
        "all_seen": standing.is_all_seen,
    })
}

/// By service: moment in milliseconds, share that is not back, the interval's ends if it has any.
fn survival(cell: &CellSummary) -> Value {
    let step = |step: &Step| {
        let interval = step.interval.map_or(vec![], |(low, high)| vec![ratio(low), ratio(high)]);
        let at = seconds(SimDuration::from_millis(step.at.as_millis()));
        let point = [at, ratio(step.share)];
        Value::from([&point[..], &interval[..]].concat())
    };
    let services = cell.services.iter().map(|service| {
        let steps = &service.survival;
        let every = steps.len().div_ceil(STEPS_MAX).max(1);
        let last = steps.len().saturating_sub(1);
        let kept = steps.iter().enumerate().filter(|(at, _)| at % every == 0 || *at == last);
        (service.name.clone(), kept.map(|(_, one)| step(one)).collect())
    });
    Value::Object(services.collect::<Map<_, _>>())
}

/// By service, and under "" of all: runs with the worst grade of split brain, in any resource.
fn torn(cell: &CellSummary) -> Value {
    let names = cell.services.iter().map(|service| Some(&*service.name)).chain([None]);
    let shares = names.filter_map(|name| {
        let seen = worst_grade(cell, name).filter(|seen| 0 < seen.grade)?;
        Some((name.unwrap_or_default().to_string(), compare_json::share(&seen.share)))
    });
    Value::Object(shares.collect())
}

/// By service: how old the oldest lost write was, in each run that lost any.
fn losses(cell: &CellSummary) -> Value {
    let services = cell.services.iter().map(|service| {
        let ages = service.rpo.sorted.iter().filter_map(|rpo| match rpo {
            Rpo::Lost(age) if !age.is_zero() => Some(SimDuration::from_millis(age.as_millis())),
            Rpo::Lost(_) | Rpo::NotAudited => None,
        });
        let mut ages: Vec<SimDuration> = ages.collect();
        ages.dedup();
        let every = ages.len().div_ceil(STEPS_MAX).max(1);
        (service.name.clone(), ages.into_iter().step_by(every).map(seconds).collect())
    });
    Value::Object(services.collect::<Map<_, _>>())
}

/// A run in the lines that matter, from the first fault on.
fn story(record: &Record) -> Value {
    let struck = record.struck();
    let matters = |line: &&TimelineLine| line.weight != Weight::Detail && struck <= Some(line.at);
    let lines: Vec<_> = record.timeline.iter().filter(matters).cloned().collect();
    let faults = record.faults.iter().filter(|fault| struck <= fault.at);
    let struck = faults.filter_map(|fault| {
        let what = format!("{} {}", standard_name("faults", &fault.kind), fault.target);
        Some(json!([us(fault.at?), fault.until.map(us), what]))
    });
    let outages = record.services.iter().map(|service| {
        let spans = service.measure.outages.iter();
        let spans = spans.map(|one| json!([us(one.onset), us(one.to), one.rto.censored()]));
        (service.name.clone(), spans.collect())
    });
    json!({
        "seed": record.seed,
        "faults": struck.collect::<Vec<_>>(),
        "outages": outages.collect::<Map<_, _>>(),
        "lines": told(&lines),
    })
}

fn place(place: &Place) -> Value {
    json!({
        "name": place.name,
        "region": place.region,
        "hosts": place.hosts,
        "roles": place.roles,
    })
}

fn apart(layout: &Layout) -> Vec<Value> {
    layout.apart.iter().map(|(one, two, way)| json!([one, two, seconds(*way)])).collect()
}

fn weak(checked: &Checked) -> Vec<Value> {
    let findings = checked.findings.iter().map(|finding| {
        let severity = match finding.rule.severity {
            Severity::Lethal => "lethal",
            Severity::Warning => "warning",
            Severity::Note => "note",
        };
        json!({
            "severity": severity,
            "title": finding.rule.title,
            "then": finding.consequence,
            "instead": finding.instead,
            "written": finding.wrote.as_ref().zip(finding.at.as_ref())
                .map(|(wrote, at)| format!("{}:{}: {wrote}", at.file, at.line)),
        })
    });
    findings.collect()
}
