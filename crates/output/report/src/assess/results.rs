//! The page's table of the standard failures, now and with the changes.

use hadr_assess::ClusterAssessment;
use hadr_assess::outcome::Outcome;
use hadr_campaign::Grade;
use hadr_recovery::FigureKind;
use hadr_text::{Phrase, phrase};
use serde_json::{Value, json};

use super::names::{self, figure, some_own};
use super::waits;
use super::wording::{self, sentence};
use crate::frame::texts::both;

pub(super) fn results(assessment: &ClusterAssessment<'_>) -> Value {
    let ClusterAssessment { failures, outcomes, advice, targets, .. } = assessment;
    let all = || outcomes.iter().chain(&advice.after);
    // Repair times would dwarf the simulated ones, so their bars are cut off.
    let scale = all().filter(|one| !one.needs_operator()).map(rto_ms).max().unwrap_or(0).max(1);
    let rows = failures.iter().enumerate().map(|(at, failure)| {
        let own = outcomes.get(at).into_iter().chain(advice.after.get(at));
        json!({
            "name": both(&failure.name),
            "fault": failure.fault.to_string(),
            "cells": Value::from_iter(own.map(|outcome| cell(assessment, outcome, scale))),
        })
    });
    json!({
        "rows": Value::from_iter(rows),
        "basis": both(&wording::basis(assessment)),
        "is_full_recovery": targets.full_recovery,
        "has_typical": all().any(|outcome| typical(outcome).is_some()),
        "has_repair": all().any(wording::is_repair_assumed),
    })
}

fn rto_ms(outcome: &Outcome) -> u64 {
    outcome.figures.headline.rto.s.map_or(0, |rto| rto.0.as_millis())
}

/// The RTO of most runs, if it reads differently from the one that the cell shows.
fn typical(outcome: &Outcome) -> Option<Phrase> {
    let (typical, shown) = (outcome.typical_rto(), outcome.figures.headline.rto);
    Some(figure(typical)).filter(|text| typical < shown && *text != figure(shown))
}

fn cell(assessment: &ClusterAssessment<'_>, outcome: &Outcome, scale: u64) -> Value {
    let targets = &assessment.targets;
    let verdict = wording::target_verdict(outcome, targets);
    let is_dual_active = outcome.figures.split_brain == Grade::DualActive;
    let degradation = outcome.observed.degradation.as_ref().map(wording::degraded);
    json!({
        "figures": wording::figures(outcome).each_ref().map(both),
        "affected": both(&wording::affected(assessment, outcome)),
        "is_slow": outcome.only_slow().is_some(),
        "percent": (rto_ms(outcome) * 100 / scale).min(100),
        "assumed": outcome.needs_operator(),
        "lossy": outcome.loses_data(),
        "harmful": outcome.figures.split_brain.is_harmful(),
        "verdict": verdict.as_ref().map(both),
        "class": verdict.map(|_| names::verdict(outcome.meets(targets)).english),
        "provisional": outcome.verdict(targets).is_provisional(),
        "typical": typical(outcome).as_ref().map(both),
        "partial": outcome.observed.partial_outage,
        "details": Value::from_iter(details(assessment, outcome).map(|line| both(&line))),
        "reads_unmeasured": is_dual_active && !outcome.observed.stale_reads_measured,
        "degraded": degradation.map(|text| both(&sentence(text))),
        "slow": wording::slow(outcome).map(|text| both(&sentence(text))),
        "waiting_for": waits::waiting_for(&outcome.observed.waiting_for).as_ref().map(both),
        "violated": both(&some_own(&outcome.observed.violated, 10)),
        "unknown": wording::unknown_because(assessment, outcome).map(|it| both(&sentence(it))),
    })
}

/// Where the time goes, and how each service fares.
fn details(assessment: &ClusterAssessment<'_>, outcome: &Outcome) -> impl Iterator<Item = Phrase> {
    let headline = &outcome.figures.headline;
    let (slowest, phases) =
        (names::service(assessment, &headline.rto_service), names::phases(&headline.rto_phases));
    let services = Phrase::list(headline.rto_by_service.iter().map(|(name, rto)| {
        let (service, rto) = (names::service(assessment, name), figure(*rto));
        phrase!("{service} {rto}", "{service} {rto}", service, rto)
    }));
    let (count, full) = (outcome.observed.interruptions, figure(outcome.figures.full_recovery.rto));
    let lines = [
        (headline.rto.kind == FigureKind::Value)
            .then(|| phrase!("{slowest}: {phases}", "{slowest}：{phases}", slowest, phases)),
        (!services.english.is_empty())
            .then(|| phrase!("By service: {services}", "各服务：{services}", services)),
        (1 < count).then(|| {
            phrase!(
                "A service is interrupted up to {count} times.",
                "一项服务最多中断 {count} 次。"
            )
        }),
        Some(phrase!("Until no request is slow: {full}", "直到不再有慢请求：{full}", full)),
    ];
    lines.into_iter().flatten()
}
