//! Perfetto: a trace as Chrome's trace events, which <https://ui.perfetto.dev> opens.
//!
//! Here: a group for each role and a track for each process; flows are messages; faults and
//! services have groups of their own.
//! Never here: which events; only bars are cut here, since a viewer opens on all that a file spans.
//! Modelled on: the Trace Event Format of Chromium.

use serde_json::{Number, Value, json};

use super::decimal::exact;
use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};
use crate::runner::record::Record;
use crate::runner::trace::{Heard, Spell, State, Trace};

/// Groups that no process belongs to; those of roles follow.
const FAULTS: usize = 1;
const SERVICES: usize = 2;
const ROLES: usize = 3;

/// An event takes no time; a viewer needs some to draw it and to tie messages to it.
const SEEN: SimDuration = SimDuration::from_micros(1);

/// Microseconds with all digits.
fn us(span: SimDuration) -> Value {
    let ns = span.as_nanos();
    let text = format!("{}.{:03}", ns / 1_000, ns % 1_000);
    text.parse::<Number>().map_or(Value::Null, Value::Number)
}

fn ts(at: SimTime) -> Value {
    us(at.since_start())
}

fn slice(track: (usize, usize), name: &str, from: SimTime, to: SimTime) -> Value {
    let (pid, tid) = track;
    let dur = us(to.max(from).since(from));
    json!({ "ph": "X", "pid": pid, "tid": tid, "name": name, "ts": ts(from), "dur": dur })
}

/// What is shown.
type Window = (SimTime, SimTime);

/// What the window shows of a bar.
fn bar(window: Window, track: (usize, usize), name: &str, (from, to): Window) -> Option<Value> {
    let (from, to) = (from.max(window.0), to.min(window.1));
    (from <= to).then(|| slice(track, name, from, to))
}

/// Names a group or a track; they stand in the order of their numbers.
fn named(what: &str, track: (usize, usize), name: &str) -> [Value; 2] {
    let (pid, tid) = track;
    let one = |kind: &str, args: Value| {
        let name = format!("{what}_{kind}");
        json!({ "ph": "M", "pid": pid, "tid": tid, "name": name, "args": args })
    };
    let order = if what == "process" { pid } else { tid };
    [one("name", json!({ "name": name })), one("sort_index", json!({ "sort_index": order }))]
}

/// The whole file: the part of a run between two moments.
pub fn trace(record: &Record, trace: &Trace, window: Window) -> Value {
    let mut lanes = trace.busy_lanes();
    lanes.extend(trace.requests.iter().map(|request| request.lane));
    let mut roles: Vec<&str> = Vec::new();
    for lane in &lanes {
        let role = trace.lanes[*lane].role.as_str();
        if !roles.contains(&role) {
            roles.push(role);
        }
    }
    let track = |lane: usize| {
        let role = roles.iter().position(|role| *role == trace.lanes[lane].role);
        (ROLES + role.unwrap_or(0), lane + 1)
    };
    let mut events: Vec<Value> = Vec::new();
    for (place, role) in roles.iter().enumerate() {
        events.extend(named("process", (ROLES + place, 0), role));
    }
    for lane in &lanes {
        events.extend(named("thread", track(*lane), &trace.lanes[*lane].name));
    }
    faults(record, window, &mut events);
    services(record, window, &mut events);

    // Longer slices first: what begins at the same moment lies within.
    let here = |spell: &&Spell| lanes.contains(&spell.lane);
    let mut spells: Vec<&Spell> = trace.spells.iter().filter(here).collect();
    let shown = |spell: &Spell| (spell.from.max(window.0), spell.to.min(window.1));
    spells.sort_by_key(|spell| (shown(spell).0, std::cmp::Reverse(shown(spell).1)));
    for spell in spells {
        let name = match &spell.state {
            State::Up => "up".to_string(),
            State::Stopped => "stopped".to_string(),
            State::Holds { role, resource } => format!("{role} of {resource}"),
        };
        events.extend(bar(window, track(spell.lane), &name, (spell.from, spell.to)));
    }
    events.extend(happened(trace, window, track));
    for (id, request) in trace.requests.iter().enumerate() {
        let heard = match request.heard {
            Heard::InTime => "",
            Heard::Late => " late",
            Heard::Failed => " failed",
            Heard::Nothing => " unanswered",
        };
        let name = format!("{}{heard}", record.services[request.service].name);
        let ends = [("b", request.invoked.max(window.0)), ("e", request.ended.min(window.1))];
        for (phase, at) in ends {
            let (pid, tid) = track(request.lane);
            events.push(json!({
                "ph": phase, "cat": "request", "id": id, "name": name,
                "pid": pid, "tid": tid, "ts": ts(at),
                "args": { "client": trace.lanes[request.lane].name },
            }));
        }
    }
    let about = json!({
        "scenario": record.scenario,
        "seed": record.seed,
        "history_digest": super::run_json::hex(record.history_digest),
        "reproduce": record.reproduce,
    });
    json!({ "displayTimeUnit": "ms", "otherData": about, "traceEvents": events })
}

/// Events and messages. A viewer ties the end of a message to the slice before it in the file, if
/// moments are equal: each event is followed by what it read, then by what it sent.
fn happened(trace: &Trace, window: Window, track: impl Fn(usize) -> (usize, usize)) -> Vec<Value> {
    let mut told: Vec<((EventId, u8), Value)> = Vec::new();
    let mut next: Vec<SimTime> = vec![window.1; trace.lanes.len()];
    for step in trace.steps.iter().rev() {
        let until = next[step.lane].min(step.at + SEEN);
        next[step.lane] = step.at;
        let mut event = slice(track(step.lane), &step.label(), step.at, until);
        // A viewer counts from where the file begins.
        event["args"] = json!({
            "at": exact(step.at), "event": step.event.0, "cause": step.cause.0,
            "gate": step.gate.0,
        });
        told.push(((step.event, 0), event));
    }
    for (id, message) in trace.messages.iter().enumerate() {
        let Some((read_in, read)) = message.read else { continue };
        // An arrow is bound to a slice at each end.
        let Some(sent) = trace.step(read_in).and(trace.step(message.sent_in)).map(|step| step.at)
        else {
            continue;
        };
        if sent < window.0 || window.1 < read {
            continue;
        }
        let ends = [
            ("f", (read_in, 1), message.to, read),
            ("s", (message.sent_in, 2), message.from, sent),
        ];
        for (phase, place, lane, at) in ends {
            let (pid, tid) = track(lane);
            let end = json!({
                "ph": phase, "bp": "e", "cat": "message", "id": id, "name": message.label(),
                "pid": pid, "tid": tid, "ts": ts(at),
            });
            told.push((place, end));
        }
    }
    told.sort_by_key(|(place, _)| *place);
    told.into_iter().map(|(_, event)| event).collect()
}

fn faults(record: &Record, window: Window, events: &mut Vec<Value>) {
    events.extend(named("process", (FAULTS, 0), "faults"));
    for (place, fault) in record.faults.iter().enumerate() {
        let Some(at) = fault.at else { continue };
        let (track, name) = ((FAULTS, place + 1), format!("{} {}", fault.kind, fault.target));
        let until = fault.until.unwrap_or(record.ended_at);
        let Some(shown) = bar(window, track, &name, (at, until)) else { continue };
        events.extend(named("thread", track, &name));
        events.push(shown);
    }
}

fn services(record: &Record, window: Window, events: &mut Vec<Value>) {
    events.extend(named("process", (SERVICES, 0), "services"));
    for (place, service) in record.services.iter().enumerate() {
        let track = (SERVICES, place + 1);
        events.extend(named("thread", track, &service.name));
        for outage in &service.measure.outages {
            events.extend(bar(window, track, "outage", (outage.onset, outage.to)));
        }
        let worst = service.measure.worst.and_then(|worst| service.measure.outages.get(worst));
        let mut from = worst.map_or(SimTime::START, |outage| outage.onset);
        for phase in &service.phases {
            let until = from + phase.span;
            events.extend(bar(window, track, &phase.name, (from, until)));
            from = until;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    /// As the format demands of one track: what begins within a slice ends within it.
    #[test]
    fn slices_nest_and_every_message_has_both_ends() {
        let file = trace(&sample::record(), &sample::trace(), (SimTime::START, SimTime::NEVER));
        let events = file["traceEvents"].as_array().expect("events");
        let number = |event: &Value, field: &str| event[field].as_f64().expect("a number");
        let mut open: Vec<(&Value, &Value, f64)> = Vec::new();
        let mut slices: Vec<&Value> = events.iter().filter(|event| event["ph"] == "X").collect();
        slices.sort_by(|one, other| number(one, "ts").total_cmp(&number(other, "ts")));
        for slice in slices {
            let (from, to) = (number(slice, "ts"), number(slice, "ts") + number(slice, "dur"));
            open.retain(|(_, _, end)| from < *end);
            let around = open.iter().filter(|one| (one.0, one.1) == (&slice["pid"], &slice["tid"]));
            assert!(around.into_iter().all(|(_, _, end)| to <= *end), "{slice}");
            open.push((&slice["pid"], &slice["tid"], to));
        }
        let of = |phase: &str| events.iter().filter(|event| event["ph"] == phase).count();
        assert_eq!((of("s"), of("f"), of("b"), of("e")), (4, 4, 3, 3));
        assert!(events.iter().any(|event| event["name"] == "active of ns1"));
    }

    #[test]
    fn nothing_reaches_beyond_the_window() {
        let at = |ms| SimTime::START + SimDuration::from_millis(ms);
        let file = trace(&sample::record(), &sample::trace(), (at(30_000), at(30_010)));
        let events = file["traceEvents"].as_array().expect("events");
        let timed: Vec<&Value> = events.iter().filter(|event| event["ph"] != "M").collect();
        for event in &timed {
            let from = event["ts"].as_f64().expect("a number");
            let to = from + event["dur"].as_f64().unwrap_or(0.0);
            assert!(30_000_000.0 <= from && to <= 30_010_000.0, "{event}");
        }
        assert!(timed.iter().any(|event| event["name"] == "kill nn1"));
    }

    /// Perfetto takes the last slice before it in the file for the one that a message belongs to.
    #[test]
    fn a_message_follows_the_events_that_sent_and_read_it() {
        let file = trace(&sample::record(), &sample::trace(), (SimTime::START, SimTime::NEVER));
        let mut last = &Value::Null;
        for event in file["traceEvents"].as_array().expect("events") {
            match event["ph"].as_str() {
                Some("X") => last = event,
                Some("f") => {
                    let name = event["name"].as_str().expect("a name");
                    assert_eq!(last["name"], format!("message {name}"));
                }
                Some("s") => assert_eq!((&last["tid"], &last["ts"]), (&event["tid"], &event["ts"])),
                _ => {}
            }
        }
    }
}
