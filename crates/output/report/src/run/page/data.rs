//! Builds the JSON embedded in the run page: the `hadr.run/1` record plus the trace.
//!
//! Trace times are in microseconds. Requests and messages are delta-encoded in flat arrays.

use std::collections::BTreeMap;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::service_level::ServiceLevel;
use hadr_runner::record::{Record, ServiceRecord, TimelineLine, Weight};
use hadr_runner::trace::{Message, Request, RequestResult, State, Trace};
use serde_json::{Value, json};

use crate::format::decimal::moment;
use crate::format::labels::display_label;
use crate::run::{harms, json as run_json, text as run_text};
use crate::service_level;

/// Maximum messages per page (about 3 MB). Longer runs keep those around the first fault.
pub const MESSAGES_MAX: usize = 250_000;
/// Above this count, requests that were served in time are omitted. All others are always included.
const GOOD_REQUESTS_MAX: usize = 50_000;
/// How long before the first fault a truncated message list starts.
const BEFORE_FAULT: SimDuration = SimDuration::from_secs(10);

pub(crate) fn us(at: SimTime) -> u64 {
    at.as_nanos() / 1_000
}

pub(super) fn data(record: &Record, trace: &Trace) -> Value {
    let kept = around_faults(record, &trace.messages);
    let (routes, kinds, messages) = packed_messages(kept);
    let has_start = trace.steps.first().is_none_or(|step| step.event.0 <= 1);
    let is_complete = kept.len() == trace.messages.len() && has_start && record.lineage.is_empty();
    let kept_from =
        kept.first().filter(|_| !is_complete).map_or(SimTime::START, |first| first.sent);
    let kept_to = kept.last().filter(|_| !is_complete).map_or(record.ended_at, |last| last.sent);
    json!({
        "run": run_json::run(record),
        "labels": phase_labels(record),
        "fault_kinds": fault_kinds(record),
        "harm":
            BTreeMap::from_iter(
                record.services.iter().map(|service| (&service.name, impact_notes(service)))
            ),
        "levels": BTreeMap::from_iter(record.services.iter().map(|service| {
            let level = record.service_level(service);
            let rto = service_level::rto_text(&level).unwrap_or_else(|| "no outage".to_owned());
            let mut notes = service_level::notes(&level);
            notes.extend(harms::waiting_for(record, service));
            notes.extend(harms::unmeasured(service));
            (&service.name, json!({ "rto": rto, "notes": notes }))
        })),
        "service_level": ServiceLevel::DEFINITION,
        "story": timeline_json(&record.timeline),
        "led_to": timeline_json(&record.led_to),
        "lanes": trace.lanes.iter().map(|lane| json!({
            "name": lane.name, "role": lane.role, "host": lane.host, "client": lane.client,
        })).collect::<Vec<_>>(),
        "order": trace.lanes_in_display_order(),
        "spells": trace.spells.iter().map(|spell| {
            let (state, resource) = match &spell.state {
                State::Up => ("up", ""),
                State::Stopped => ("stopped", ""),
                State::Holds { role, resource } => (*role, resource.as_str()),
            };
            json!([spell.lane, us(spell.from), us(spell.to), state, resource])
        }).collect::<Vec<_>>(),
        "struck": trace.struck,
        "requests": packed_requests(&trace.requests),
        "routes": routes,
        "kinds": kinds,
        "messages": messages,
        "messages_from_s": moment(kept_from),
        "messages_to_s": moment(kept_to),
        "paths": trace.paths.iter().map(|path| path.iter().map(|leg| {
            json!([leg.from_lane, leg.lane, us(leg.from), us(leg.to), display_label(&leg.label)])
        }).collect::<Vec<_>>()).collect::<Vec<_>>(),
    })
}

/// Maps the identifier of each phase and critical-path part to its display label.
fn phase_labels(record: &Record) -> BTreeMap<&str, String> {
    let phases = record.services.iter().flat_map(|service| &service.phases);
    let names =
        phases.flat_map(|phase| phase.parts.iter().map(|(part, _)| part).chain([&phase.name]));
    names.map(|name| (name.as_str(), display_label(name))).collect()
}

/// Maps each fault kind, as spelled in JSON, to its standard name.
fn fault_kinds(record: &Record) -> BTreeMap<&str, &str> {
    let kinds = record.faults.iter().map(|fault| fault.kind.as_str());
    kinds.map(|kind| (kind, hadr_faults::Kind::name_of(kind))).collect()
}

/// Describes impact that the RTO does not show, as worded in the text report.
fn impact_notes(service: &ServiceRecord) -> Vec<String> {
    let loss = service.measure.loss.filter(|loss| 0 < loss.lost_ops || loss.rpo_at_least);
    let rpo = loss.map(|loss| format!("RPO: {}", run_text::loss_text(&loss).1));
    let notes = [
        run_text::merged_outage_note(service),
        rpo,
        harms::stale_reads(service),
        run_text::missing_phases_note(service),
    ];
    notes.into_iter().flatten().collect()
}

/// Encodes each line as its time, subject, text and weight.
pub(crate) fn timeline_json(lines: &[TimelineLine]) -> Vec<Value> {
    let line = |line: &TimelineLine| {
        let weight = match line.weight {
            Weight::Detail => "detail",
            Weight::Step => "step",
            Weight::Fault => "fault",
            Weight::Alarm => "alarm",
        };
        json!([us(line.at), line.who, line.what, weight])
    };
    lines.iter().map(line).collect()
}

fn around_faults<'a>(record: &Record, messages: &'a [Message]) -> &'a [Message] {
    if messages.len() <= MESSAGES_MAX {
        return messages;
    }
    let first_fault = record.first_fault_at();
    let first = messages.partition_point(|message| {
        first_fault.is_some_and(|first_fault| message.sent + BEFORE_FAULT < first_fault)
    });
    let first = first.min(messages.len() - MESSAGES_MAX);
    &messages[first..first + MESSAGES_MAX]
}

/// Returns the routes (sender, receiver, kind), the kind names, and three numbers per message: the
/// time since the previous one, its latency (-1 if it was never received) and its route.
fn packed_messages(messages: &[Message]) -> (Vec<[usize; 3]>, Vec<String>, Vec<i64>) {
    let mut kinds: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    let mut routes: BTreeMap<[usize; 3], usize> = BTreeMap::new();
    let mut packed = Vec::with_capacity(3 * messages.len());
    let mut before = 0;
    for message in messages {
        let next = kinds.len();
        let kind = *kinds.entry((message.interface, message.kind)).or_insert(next);
        let next = routes.len();
        let route = *routes.entry([message.from, message.to, kind]).or_insert(next);
        let sent = us(message.sent);
        let latency = message.read.map(|(_, read)| us(read) - sent);
        let number = |value: u64| i64::try_from(value).unwrap_or(i64::MAX);
        packed.extend([number(sent - before), latency.map_or(-1, number), number(route as u64)]);
        before = sent;
    }
    let mut names = vec![String::new(); kinds.len()];
    for ((interface, kind), index) in kinds {
        names[index] = format!("{interface}.{kind}");
    }
    let mut pairs = vec![[0; 3]; routes.len()];
    for (route, index) in routes {
        pairs[index] = route;
    }
    (pairs, names, packed)
}

/// Encodes five numbers per request: the time since the previous one, its duration, client, service
/// and outcome.
fn packed_requests(requests: &[Request]) -> Vec<u64> {
    let good = requests.iter().filter(|request| request.heard == RequestResult::InTime).count();
    let mut packed = Vec::new();
    let mut before = 0;
    for request in requests {
        if GOOD_REQUESTS_MAX < good && request.heard == RequestResult::InTime {
            continue;
        }
        let (invoked, ended) = (us(request.invoked), us(request.ended));
        let (lane, service) = (request.lane as u64, request.service as u64);
        packed.extend([invoked - before, ended - invoked, lane, service, request.heard as u64]);
        before = invoked;
    }
    packed
}

#[cfg(test)]
mod tests {
    use hadr_runner::sample;

    use super::*;

    #[test]
    fn labels_accompany_unchanged_identifiers() {
        let data = data(&sample::record(), &sample::trace());
        assert_eq!(data["run"]["faults"][1]["kind"], "cut");
        assert_eq!(data["fault_kinds"]["cut"], "network-partition");
        assert_eq!(data["labels"]["lock"], "lock acquisition");
    }
}
