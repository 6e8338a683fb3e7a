//! Builds the display-only data that the comparison page embeds beside `summary.json`.

use hadr_campaign::Grade;
use hadr_campaign::screen::{Effect, EffectDirection, Ranking};
use hadr_campaign::summary::{CellSummary, Rpo, Step, Summary};
use hadr_campaign::sweep::Axis;
use hadr_check::{CheckReport, Severity};
use hadr_core::engine::time::SimDuration;
use hadr_integrations::chinese;
use hadr_recovery::layout::{Layout, SiteSummary};
use hadr_runner::record::{Record, TimelineLine, Weight};
use serde_json::{Map, Value, json};

use super::{Screened, Source};
use crate::check::json::fix_with_steps;
use crate::compare::json as compare_json;
use crate::compare::table::worst_grade;
use crate::format::decimal::{ratio, seconds};
use crate::frame::texts::both;
use crate::run::page::{timeline_json, us};

/// Maximum number of points per curve, chosen for screen resolution.
const STEPS_MAX: usize = 200;
/// Maximum number of parameters listed per sensitivity ranking.
const PARAMETERS_MAX: usize = 5;

pub(super) fn data(summary: &Summary, source: &Source<'_>) -> Value {
    let manifest = source.manifest;
    let cells = summary.cells.iter().zip(source.commands).zip(source.stories).enumerate();
    let cells = cells.map(|(at, ((cell, command), stories))| {
        json!({
            "command": command,
            "scenario_hash": manifest["cells"][at]["scenario_hash"],
            "survival": survival(cell),
            "losses": losses(cell),
            "torn": split_brain_shares(cell),
            "worst_service": cell.worst_service().map(|service| &service.name),
            "stories": stories.iter().map(timeline_summary).collect::<Vec<_>>(),
        })
    });
    let disasters = source.disasters.iter();
    json!({
        "version": manifest["version"],
        "models": manifest["models"],
        "digest": manifest["digest_of_digests"],
        "reproduce": manifest["reproduce"],
        "not_seen_to_end": summary.censored_recoveries(),
        "cells": cells.collect::<Vec<_>>(),
        "designs": source.designs.iter().map(|(layout, checked)| json!({
            "name": layout.name,
            "about": layout.about,
            "sites": layout.sites.iter().map(site_json).collect::<Vec<_>>(),
            "apart": site_latencies(layout),
            "weak": findings_json(checked),
        })).collect::<Vec<_>>(),
        "screened": source.screened.iter().map(screened).collect::<Vec<_>>(),
        "disasters": disasters.map(|(name, about)| json!({
            "name": name, "about": about,
        })).collect::<Vec<_>>(),
    })
}

fn screened(design: &Screened) -> Value {
    let knob = |(axis, effect): &(Axis, Effect)| {
        let direction = match effect.direction()? {
            EffectDirection::Longer => "longer",
            EffectDirection::Shorter => "shorter",
            EffectDirection::Either => "either",
            EffectDirection::Unknown => "unknown",
        };
        let range = [axis.values.first(), axis.values.last()];
        Some(json!({
            "name": axis.name(), "range": range, "s": effect.mean.round(), "way": direction
        }))
    };
    let rankings = design.rankings.iter().map(|ranking| {
        let knobs: Vec<Value> =
            ranking.knobs.iter().filter_map(knob).take(PARAMETERS_MAX).collect();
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

/// Survival curves by service. Each point is the time (seconds, at millisecond resolution), the
/// share of runs not yet recovered, and the confidence bounds, if any.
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

/// The share of runs with the worst split-brain grade in any resource, by service. The key `""`
/// covers all services.
fn split_brain_shares(cell: &CellSummary) -> Value {
    let names = cell.services.iter().map(|service| Some(&*service.name)).chain([None]);
    let shares = names.filter_map(|name| {
        let seen = worst_grade(cell, name).filter(|seen| seen.grade != Grade::None)?;
        Some((name.unwrap_or_default().to_string(), compare_json::share(&seen.share)))
    });
    Value::Object(shares.collect())
}

/// The age of the oldest lost write in each run that lost data, by service.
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

/// Summarises a run's timeline from the first fault onwards.
fn timeline_summary(record: &Record) -> Value {
    let injected = record.first_fault_at();
    let is_relevant =
        |line: &&TimelineLine| line.weight != Weight::Detail && injected <= Some(line.at);
    let lines: Vec<_> = record.timeline.iter().filter(is_relevant).cloned().collect();
    let faults = record.faults.iter().filter(|fault| injected <= fault.at);
    let injected = faults.filter_map(|fault| {
        let kind = hadr_faults::Kind::name_of(&fault.kind);
        let targets = Vec::from_iter(fault.target.split_whitespace());
        Some(json!([us(fault.at?), fault.until.map(us), kind, targets]))
    });
    let outages = record.services.iter().map(|service| {
        let spans = service.measure.outages.iter();
        let spans =
            spans.map(|outage| json!([us(outage.onset), us(outage.to), outage.rto.censored()]));
        (service.name.clone(), spans.collect())
    });
    json!({
        "seed": record.seed,
        "faults": injected.collect::<Vec<_>>(),
        "outages": outages.collect::<Map<_, _>>(),
        "lines": timeline_json(&lines),
    })
}

fn site_json(site_json: &SiteSummary) -> Value {
    json!({
        "name": site_json.name,
        "region": site_json.region,
        "hosts": site_json.hosts,
        "roles": site_json.roles,
    })
}

fn site_latencies(layout: &Layout) -> Vec<Value> {
    layout.apart.iter().map(|(one, two, latency)| json!([one, two, seconds(*latency)])).collect()
}

fn findings_json(checked: &CheckReport) -> Vec<Value> {
    let findings = checked.findings.iter().map(|finding| {
        let severity = match finding.rule.severity {
            Severity::Critical => "lethal",
            Severity::Warning => "warning",
            Severity::Note => "note",
        };
        json!({
            "severity": severity,
            "title": both(&chinese::title(finding.rule)),
            "then": both(&chinese::consequence(finding)),
            "instead": both(&fix_with_steps(finding)),
            "written": finding.wrote.as_ref().zip(finding.at.as_ref())
                .map(|(wrote, at)| format!("{}: {wrote}", at.location())),
        })
    });
    findings.collect()
}
