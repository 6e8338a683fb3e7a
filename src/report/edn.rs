//! EDN: the requests of a run as a Jepsen history, for its plots; keys and values are left out.
//!
//! Here: one map a line, an invocation and its end.
//! Never here: which requests.
//! Modelled on: Jepsen's `history.edn`; `:info` is what nobody knows the end of.

use std::fmt::Write;

use crate::engine::time::SimTime;
use crate::runner::Record;
use crate::runner::trace::{Heard, Trace};

/// The history, in order of time.
pub fn history(record: &Record, trace: &Trace) -> String {
    let mut entries: Vec<(SimTime, usize, &str)> = Vec::new();
    for (op, request) in trace.requests.iter().enumerate() {
        entries.push((request.invoked, op, "invoke"));
        entries.push((
            request.ended,
            op,
            match request.heard {
                Heard::InTime | Heard::Late if !request.is_refused => "ok",
                Heard::InTime | Heard::Late | Heard::Failed => "fail",
                Heard::Nothing => "info",
            },
        ));
    }
    entries.sort_by_key(|(at, op, kind)| (*at, *kind != "invoke", *op));
    let mut out = String::new();
    for (index, (at, op, kind)) in entries.into_iter().enumerate() {
        let request = &trace.requests[op];
        let service = record.services.get(request.service).map_or("?", |service| &service.name);
        let (time, node) = (at.as_nanos(), &trace.lanes[request.lane].name);
        // A process of Jepsen is a number, and has one request at a time; a client has many.
        let _ = writeln!(
            out,
            "{{:index {index}, :time {time}, :process {op}, :node \"{node}\", :type :{kind}, \
             :f :{service}, :value {op}}}"
        );
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    #[test]
    fn what_was_refused_has_not_happened() {
        let (record, mut trace) = (sample::record(), sample::trace());
        assert!(history(&record, &trace).contains(":type :ok"));
        trace.requests.iter_mut().for_each(|request| request.is_refused = true);
        assert!(!history(&record, &trace).contains(":type :ok"));
    }

    #[test]
    fn each_request_is_invoked_and_ends_once_in_order_of_time() {
        let (record, trace) = (sample::record(), sample::trace());
        let history = history(&record, &trace);
        let lines: Vec<&str> = history.lines().collect();
        assert_eq!(lines.len(), 2 * trace.requests.len());
        assert!(lines[0].starts_with("{:index 0, :time ") && lines[0].contains(":type :invoke"));
        for op in 0..trace.requests.len() {
            let of_it = lines.iter().filter(|line| line.ends_with(&format!(":value {op}}}")));
            assert_eq!(of_it.count(), 2);
        }
    }
}
