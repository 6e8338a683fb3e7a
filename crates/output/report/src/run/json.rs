//! Serialises a run as `hadr.run/1`.
//!
//! Keys are sorted, and the output contains no wall-clock times or machine names, so it is
//! reproducible.

use hadr_core::engine::time::SimTime;
use hadr_runner::record::{DestroyedData, Occurrence, Record, ResourceRecord, Rto, ServiceRecord};
use serde_json::{Map, Value, json};

use crate::format::decimal::{maybe, moment, seconds};
use crate::service_level;

/// Serialises the record without its timeline.
pub fn run(record: &Record) -> Value {
    let service = |one| service_level::add_to(service(record, one), &record.service_level(one));
    let services: Map<_, _> =
        record.services.iter().map(|one| (one.name.clone(), service(one))).collect();
    let split_brain: Map<_, _> = record
        .split_brain
        .iter()
        .map(|one| (one.resource.clone(), resource(record, one)))
        .collect();
    let mut value = json!({
        "schema": "hadr.run/1",
        "scenario": record.scenario,
        "seed": record.seed,
        "lineage": record.lineage,
        "digest": hex(record.digest),
        "history_digest": hex(record.history_digest),
        "events": record.events,
        "sim_s": moment(record.ended_at),
        "verdict": record.verdict().name(),
        "faults": record.faults.iter().map(|fault| json!({
            "at_s": maybe_moment(fault.at),
            "kind": fault.kind,
            "target": fault.target,
            "until_s": maybe_moment(fault.until),
        })).collect::<Vec<_>>(),
        "services": services,
        "split_brain": split_brain,
        "failovers": record.failovers.iter().map(|failover| json!({
            "resource": failover.resource,
            "from": failover.from,
            "to": failover.to,
            "at_s": moment(failover.at),
        })).collect::<Vec<_>>(),
        "active_at_end": record.active_at_end,
        "exits": record.exits.iter().map(|exit| json!({
            "process": exit.process,
            "at_s": moment(exit.at),
            "reason": exit.reason,
        })).collect::<Vec<_>>(),
        "violations": record.violations.iter().map(|violation| json!({
            "property": violation.property,
            "at_s": moment(violation.at),
            "claim": violation.claim,
            "evidence": violation.evidence.iter().map(|event| event.0).collect::<Vec<_>>(),
        })).collect::<Vec<_>>(),
        "gaps": record.gaps.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "destroyed_data": record.destroyed_data().iter().map(destroyed).collect::<Vec<_>>(),
        "warnings": [],
        "reproduce": record.reproduce,
    });
    if let Some(jobs) = record.evidence.jobs {
        value["jobs"] = crate::jobs::json(jobs);
    }
    super::deliveries::add_to(&mut value, record);
    if !record.census.is_empty() {
        value["census"] = record
            .census
            .iter()
            .map(|row| {
                json!({
                    "kind": row.kind,
                    "from": row.from,
                    "to": row.to,
                    "count": row.count,
                    "bytes": row.bytes,
                })
            })
            .collect();
    }
    value
}

pub(crate) fn destroyed(data: &DestroyedData) -> Value {
    json!({
        "store": data.store,
        "unit": data.unit,
        "lost": data.lost,
        "total": data.total,
        "estimated": data.is_estimate,
        "message": data.to_string(),
    })
}

/// Formats a digest as 16 hexadecimal digits.
pub fn hex(digest: u64) -> String {
    format!("{digest:016x}")
}

fn maybe_moment(at: Option<SimTime>) -> Value {
    at.map_or(Value::Null, moment)
}

fn service(record: &Record, service: &ServiceRecord) -> Value {
    let measure = &service.measure;
    let loss = measure.loss.as_ref();
    json!({
        "rto_s": match measure.rto {
            Rto::Lasted(span) => seconds(span),
            Rto::LongerThan(_) => Value::Null,
        },
        "rto_censored": measure.rto.censored(),
        "rto_first_s": maybe(measure.rto_first),
        "ack_gap_s": maybe(measure.ack_gap),
        "noticed": measure.worst.is_some(),
        "noticeable_s": seconds(measure.outage_threshold),
        "outages": measure.outages.iter().map(|outage| json!({
            "onset_s": moment(outage.onset),
            "from_s": moment(outage.from),
            "to_s": moment(outage.to),
            "censored": outage.rto.censored(),
        })).collect::<Vec<_>>(),
        "staleness_s": maybe(measure.staleness),
        "unavailable_s": seconds(measure.unavailable),
        "acked": measure.acked,
        "failed": measure.failed,
        "unknown": measure.unknown,
        "resolution_s": maybe(measure.resolution),
        "rpo_s": maybe(loss.and_then(|loss| loss.rpo)),
        "service_rpo_s": maybe(loss.and_then(|loss| loss.rpo.map(|_| loss.span()))),
        "rpo_at_least": loss.is_some_and(|loss| loss.rpo_at_least),
        "rpo_censored": loss.is_some_and(|loss| loss.rpo.is_none()),
        "lost_acked": loss.map_or(0, |loss| loss.lost_ops),
        "lost_bytes": loss.map_or(0, |loss| loss.lost_bytes),
        "half_there": loss.map_or(0, |loss| loss.halves),
        "not_measured": record.unmeasured_fields(service),
        "phases": service.phases.iter().map(|phase| json!({
            "name": phase.name,
            "s": seconds(phase.span),
            "parts": phase.parts.iter().map(|(name, span)| json!({
                "name": name,
                "s": seconds(*span),
            })).collect::<Vec<_>>(),
        })).collect::<Vec<_>>(),
    })
}

fn resource(record: &Record, resource: &ResourceRecord) -> Value {
    let found = &resource.found;
    let first = |moment: &Option<Occurrence>| {
        moment.as_ref().map(|moment| {
            json!({
                "at_s": crate::format::decimal::moment(moment.at),
                "evidence": moment.evidence.iter().map(|event| event.0).collect::<Vec<_>>(),
            })
        })
    };
    json!({
        "grade": found.grade(),
        "dual_belief_s": seconds(found.dual_active),
        "dual_belief_censored": found.dual_is_open,
        "stale_reads": found.stale_reads,
        "conflicting_writes": found.conflicting_writes,
        "stale_reads_measured": record.measures_stale_reads_of(resource),
        "conflicting_writes_measured": record.measures_divergence(),
        "first_at_s": maybe_moment(found.first_at()),
        "first": {
            "dual_belief": first(&found.first[0]),
            "stale_service": first(&found.first[1]),
            "divergence": first(&found.first[2]),
        },
    })
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;
    use hadr_runner::sample;

    use super::*;
    use crate::pretty;

    #[test]
    fn run_json_matches_snapshot() {
        let text = pretty(&run(&sample::record()));
        expect_file!["../golden/run.json"].assert_eq(&text);
    }

    #[test]
    fn keys_are_sorted_at_every_level() {
        fn check(value: &Value) {
            if let Value::Object(fields) = value {
                assert!(fields.keys().is_sorted());
                fields.values().for_each(check);
            }
            if let Value::Array(items) = value {
                items.iter().for_each(check);
            }
        }
        check(&run(&sample::record()));
    }
}
