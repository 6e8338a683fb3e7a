//! Renders `summary.json` (`hadr.compare/1`) and `manifest.json` (`hadr.manifest/1`).
//!
//! Keys are sorted, and there are no wall-clock times or host names, so the output is reproducible.

use std::collections::BTreeMap;

use hadr_campaign::RtoLevel;
use hadr_campaign::assessment::{
    Assessment, CellAssessment, DesignAssessment, Totals, TotalsScope,
};
use hadr_campaign::compare::{Cell, Comparison};
use hadr_campaign::summary::{
    CellSummary, Difference, PairSummary, Quantile, Rpo, Rto, ServiceSummary, Share, Spread,
    Summary,
};
use hadr_core::engine::time::SimDuration;
use hadr_notes::harms;
use serde_json::{Map, Value, json};

use super::results::CompareResults;
use crate::format::decimal::{ratio, seconds, signed};
use crate::run::json::{destroyed, hex};

/// The whole `summary.json`.
pub(super) fn document(results: &CompareResults) -> Value {
    let assessment = &results.assessment;
    let answer = assessment.recommendation.as_ref().filter(|_| assessment.targets.are_set());

    let mut document = with_modes(summary(&assessment.statistics), &results.mode, &results.modes);
    let cells = assessment.statistics.cells.iter().zip(&assessment.cells);
    for (index, (statistics, assessed)) in cells.enumerate() {
        for service in &statistics.services {
            let entry = &mut document["cells"][index]["services"][&service.name];
            write_assessed_service(service, assessed, entry);
        }
    }
    document["years"] = years(assessment, RtoLevel::FullRecovery);
    document["service_years"] = years(assessment, RtoLevel::Service);
    document["decision"] =
        json!(assessment.totals_scope.as_ref().map(|scope| decision(assessment, scope)));
    document["planes"] = json!(super::planes::rows(assessment));
    document["assessment"] = json!(assessment);
    document["evidence"] = json!(answer.map(super::answer::evidence));
    write_harms_to(&results.runs, &mut document);
    crate::notes::write_to(&results.notes, &mut document);
    document
}

/// Adds the fields that a sweep's services do not have.
fn write_assessed_service(service: &ServiceSummary, cell: &CellAssessment, entry: &mut Value) {
    let interruptions = &service.recovery[RtoLevel::Service];
    entry["service_downtime"] = spread(&interruptions.rto, finite);
    entry["service_noticed"] = share(&interruptions.noticed);
    entry["service_censored"] = interruptions.censored.into();
    if cell.loss_within_target {
        entry["severity"] = service.by_time().name().into();
    }
}

/// Adds the `requested` mode, and the mode in which each cell ran.
pub fn with_modes(mut document: Value, requested: &str, cells: &[Option<String>]) -> Value {
    document["mode"] = json!(requested);
    for (at, mode) in cells.iter().enumerate() {
        document["cells"][at]["mode"] = json!(mode);
    }
    document
}

/// Adds `destroyed_data` and `jobs` to the `summary.json` of a comparison or sweep.
pub(crate) fn write_harms_to(comparison: &Comparison, document: &mut Value) {
    let (mut lost, mut jobs) = (Vec::new(), Vec::new());
    for (cell, records) in comparison.plan.cells.iter().zip(&comparison.records) {
        let entry = |runs: usize, of: usize| {
            let Cell { architecture, disaster, .. } = cell;
            json!({ "architecture": architecture, "disaster": disaster, "runs": runs, "of": of })
        };
        for loss in harms::losses(records) {
            let mut entry = entry(loss.runs, records.len());
            entry["worst"] = destroyed(&loss.worst);
            entry["seed"] = loss.seed.into();
            lost.push(entry);
        }
        if let Some(harm) = harms::jobs(records) {
            let mut entry = entry(harm.runs, harm.of);
            entry["max"] = crate::jobs::json(harm.max);
            jobs.push(entry);
        }
    }
    document["destroyed_data"] = lost.into();
    if !jobs.is_empty() {
        document["jobs"] = jobs.into();
    }
}

pub(crate) const fn finite(rto: Rto) -> Option<SimDuration> {
    match rto {
        Rto::Lasted(span) => Some(span),
        Rto::LongerThan(_) => None,
    }
}

/// The part of `summary.json` that needs only the runs, and not their scenarios.
pub fn summary(summary: &Summary) -> Value {
    json!({
        "schema": "hadr.compare/1",
        "seed": summary.root,
        "runs": summary.runs,
        "cells": summary.cells.iter().map(cell).collect::<Vec<_>>(),
        "years": [],
        "decision": null,
        "paired": summary.paired.iter().map(paired).collect::<Vec<_>>(),
    })
}

/// `manifest.json`: the seeds and digests that `hadr replay` needs to verify a comparison.
pub fn manifest(
    comparison: &Comparison,
    models: &BTreeMap<String, String>,
    reproduce: &str,
) -> Value {
    let plan = &comparison.plan;
    let cells = plan.cells.iter().zip(&comparison.records).map(|(cell, records)| {
        let runs = records.iter().map(|record| {
            json!({
                "seed": record.seed,
                "digest": hex(record.digest),
                "history_digest": hex(record.history_digest),
            })
        });
        json!({
            "architecture": cell.architecture,
            "disaster": cell.disaster,
            "scenario_hash": cell.scenario.as_ref().ok().map(|hash| hex(*hash)),
            "runs": runs.collect::<Vec<_>>(),
        })
    });
    json!({
        "schema": "hadr.manifest/1",
        "version": env!("CARGO_PKG_VERSION"),
        "models": models,
        "seed": plan.root,
        "runs": plan.runs,
        "cells": cells.collect::<Vec<_>>(),
        "digest_of_digests": hex(comparison.digest_of_digests()),
        "reproduce": reproduce,
    })
}

fn years(assessment: &Assessment, level: RtoLevel) -> Value {
    let entries = assessment.designs.iter().flat_map(|design| {
        let availability = match level {
            RtoLevel::Service => design.headline.availability_ppm,
            RtoLevel::FullRecovery => design.availability_ppm,
        };
        design.years[level].iter().map(move |year| {
            json!({
                "architecture": design.architecture,
                "service": year.service,
                "away_s": seconds(year.downtime),
                "give_or_take_s": seconds(year.margin),
                "away_in_a_bad_year_s": seconds(year.p95_downtime),
                "at_least": year.downtime_at_least,
                // An unknown RTO leaves the availability of all the design's services unknown.
                "available_ppm": availability.map(|_| year.available_ppm()),
                "mostly": year.main_cause,
                "lost_s": seconds(year.loss),
                "lost_at_least": year.loss_at_least,
                "audited": year.is_audited,
            })
        })
    });
    entries.collect()
}

fn decision(assessment: &Assessment, scope: &TotalsScope) -> Value {
    let designs = assessment.designs.iter();
    let choices = designs.filter_map(|design| Some(choice(design, design.totals.as_ref()?)));
    json!({
        "currency": assessment.currency,
        "choices": choices.collect::<Vec<_>>(),
        "unshared": scope.unshared_services,
        "unstruck": scope.omitted_designs,
        "no_objectives": assessment.recommendation.is_none(),
        "split_brain_unseen_at_most": ratio(scope.unseen_split_brain),
    })
}

fn choice(design: &DesignAssessment, totals: &Totals) -> Value {
    let resources = design.resources;
    json!({
        "architecture": design.architecture,
        "away_s": seconds(totals.downtime),
        "away_at_least": totals.downtime_at_least,
        "lost_s": seconds(totals.loss),
        "lost_at_least": totals.loss_at_least,
        "audited": totals.is_audited,
        "split_brains_in_a_million_years": totals.split_brains,
        "split_brain_mostly": totals.split_brain_cause.as_ref().map(|cause| json!({
            "disaster": cause.disaster,
            "resource": cause.resource,
            "unrated": cause.unrated,
        })),
        "data_centres": resources.data_centres,
        "witnesses": resources.witnesses,
        "servers": resources.servers,
        "people": resources.people,
        "copies": resources.copies,
        "cost": design.annual_cost,
        "mwh": resources.mwh,
        "tonnes_co2": resources.tonnes_co2,
        "line_carries_percent": design.link_carries_percent,
        "beaten": totals.is_dominated,
    })
}

pub(crate) fn cell(cell: &CellSummary) -> Value {
    let services: Map<_, _> =
        cell.services.iter().map(|one| (one.name.clone(), service(one))).collect();
    let split_brain: Map<_, _> = cell
        .split_brain
        .iter()
        .map(|one| {
            let grades = one.grades.iter().map(share).collect::<Vec<_>>();
            let severity = one.severity().map(|severity| severity.name());
            let resource = json!({
                "grades": grades, "severity": severity, "shown_by_seed": one.shown_by,
                "services": one.services, "dual_belief_max_s": seconds(one.dual_active_most),
                "dual_belief_censored": one.dual_is_open,
            });
            (one.resource.clone(), resource)
        })
        .collect();
    json!({
        "architecture": cell.architecture,
        "disaster": cell.disaster,
        "not_applicable": cell.not_applicable,
        "services": services,
        "split_brain": split_brain,
        "properties_broken": cell.broken.iter().map(|(property, (runs, seed))| json!({
            "property": property, "runs": runs, "shown_by_seed": seed,
        })).collect::<Vec<_>>(),
        "objectives_missed":
            cell.missed.iter().map(|violation| &violation.claim).collect::<Vec<_>>(),
        "objectives_open": cell.undecided.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "unharmed_runs": cell.unharmed,
        "verdicts": {
            "passed": cell.passed,
            "violated": cell.violated,
            "inconclusive": cell.inconclusive,
        },
    })
}

fn service(service: &ServiceSummary) -> Value {
    let shown_by = service.shown_by;
    let recovery = service.full_recovery();
    json!({
        "severity": service.severity().name(),
        "shown_by_seed": {
            "p50": shown_by.p50,
            "p95": shown_by.p95,
            "max": shown_by.max,
            "lost": shown_by.lost,
        },
        "runs": service.runs,
        "censored": recovery.censored,
        "fitful": service.fitful,
        "partial": service.partial,
        "noticed": share(&recovery.noticed),
        "rto": spread(&recovery.rto, finite),
        "rpo": spread(&service.rpo, |rpo| match rpo {
            Rpo::Lost(age) => Some(age),
            Rpo::NotAudited => None,
        }),
        "rpo_at_least": service.rpo_at_least,
        "rpo_censored": service.rpo_censored,
        "lost": share(&service.lost),
        "lost_acked_max": service.lost_most,
        "half_there_runs": service.halved,
        "half_there_max": service.halves_most,
        "phases": service.phases.iter().map(|(name, mean)| json!({
            "name": name,
            "mean_s": seconds(*mean),
        })).collect::<Vec<_>>(),
    })
}

pub(crate) fn share(share: &Share) -> Value {
    json!({
        "events": share.events,
        "of": share.of,
        "lower": ratio(share.lower),
        "upper": ratio(share.upper),
    })
}

/// A censored value is `null` with its flag set. A quantile with too few runs is `null`.
pub(crate) fn spread<T: Copy + Ord>(
    spread: &Spread<T>,
    span: fn(T) -> Option<SimDuration>,
) -> Value {
    let value = |at: T| span(at).map_or(Value::Null, seconds);
    let quantile = |quantile: &Option<Quantile<T>>| {
        quantile.as_ref().map(|quantile| {
            json!({
                "s": value(quantile.at),
                "censored": span(quantile.at).is_none(),
                "lower_s": value(quantile.lower),
                "lower_censored": span(quantile.lower).is_none(),
                "upper_s": value(quantile.upper),
                "upper_censored": span(quantile.upper).is_none(),
            })
        })
    };
    json!({
        "p50": quantile(&spread.p50),
        "p95": quantile(&spread.p95),
        "p99": quantile(&spread.p99),
        "max": spread.max.map(|max| json!({
            "s": value(max),
            "censored": span(max).is_none(),
            "exceeded_at_most": ratio(spread.beyond_max),
        })),
    })
}

fn paired(pair: &PairSummary) -> Value {
    let difference = |difference: Difference| match difference {
        Difference::Shorter => json!("shorter"),
        Difference::By(ns) => signed(ns),
        Difference::Longer => json!("longer"),
    };
    let rto = &pair.rto;
    json!({
        "disaster": pair.disaster,
        "service": pair.service,
        "first": pair.first,
        "second": pair.second,
        "pairs": rto.pairs,
        "neither_returned": rto.neither,
        "rto_difference_median_s": rto.median.map(difference),
        "rto_difference_interval_s": rto.interval.map(|(lower, upper)| {
            vec![difference(lower), difference(upper)]
        }),
        "second_shorter": share(&rto.shorter),
        "second_longer": share(&rto.longer),
        "variance_reduction": rto.variance_reduction.map(ratio),
    })
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;
    use hadr_campaign::sample;
    use hadr_campaign::summary::summarize;

    use super::*;
    use crate::pretty;

    #[test]
    fn summary_and_manifest_match_golden_files() {
        let comparison = sample::comparison(7);
        let text = pretty(&super::summary(&summarize(&comparison)));
        expect_file!["../golden/summary.json"].assert_eq(&text);
        let models = [("hdfs", "1"), ("zookeeper", "1")];
        let models = models.map(|(name, version)| (name.to_owned(), version.to_owned())).into();
        let text = pretty(&manifest(&comparison, &models, "hadr compare --runs 7"));
        expect_file!["../golden/manifest.json"].assert_eq(&text);
    }
}
