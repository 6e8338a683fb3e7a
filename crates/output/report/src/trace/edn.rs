//! Exports a run's requests in the format of Jepsen's `history.edn`, for use with its plots.
//!
//! Keys and values are omitted. `:info` marks a request whose outcome is unknown.

use std::fmt::Write;

use hadr_core::engine::time::SimTime;
use hadr_runner::Record;
use hadr_runner::trace::{RequestResult, Trace};

/// Renders the history in time order, one map per line.
pub fn history(record: &Record, trace: &Trace) -> String {
    let mut entries: Vec<(SimTime, usize, &str)> = Vec::new();
    for (op, request) in trace.requests.iter().enumerate() {
        entries.push((request.invoked, op, "invoke"));
        entries.push((
            request.ended,
            op,
            match request.heard {
                RequestResult::InTime | RequestResult::Late if !request.is_refused => "ok",
                RequestResult::InTime | RequestResult::Late | RequestResult::Failed => "fail",
                RequestResult::Nothing => "info",
            },
        ));
    }
    entries.sort_by_key(|(at, op, kind)| (*at, *kind != "invoke", *op));
    let mut out = String::new();
    for (index, (at, op, kind)) in entries.into_iter().enumerate() {
        let request = &trace.requests[op];
        let service = record.services.get(request.service).map_or("?", |service| &service.name);
        let (time, node) = (at.as_nanos(), &trace.lanes[request.lane].name);
        let error = trace.error_of(request, record).filter(|_| kind != "invoke");
        let error = error.map(|error| format!(", :error {}", serde_json::Value::from(error)));
        let error = error.unwrap_or_default();
        // A Jepsen process has one request in flight at a time and a client has many, so each
        // request gets its own process number.
        let _ = writeln!(
            out,
            "{{:index {index}, :time {time}, :process {op}, :node \"{node}\", :type :{kind}, \
             :f :{service}{error}, :value {op}}}"
        );
    }
    out
}

#[cfg(test)]
mod tests {
    use hadr_runner::sample;

    use super::*;

    #[test]
    fn refused_requests_are_not_ok() {
        let (record, mut trace) = (sample::record(), sample::trace());
        assert!(history(&record, &trace).contains(":type :ok"));
        trace.requests.iter_mut().for_each(|request| request.is_refused = true);
        assert!(!history(&record, &trace).contains(":type :ok"));
    }

    #[test]
    fn each_request_has_one_invocation_and_completion() {
        let (record, trace) = (sample::record(), sample::trace());
        let history = history(&record, &trace);
        let lines: Vec<&str> = history.lines().collect();
        assert_eq!(lines.len(), 2 * trace.requests.len());
        assert!(lines[0].starts_with("{:index 0, :time ") && lines[0].contains(":type :invoke"));
        for op in 0..trace.requests.len() {
            let op_lines = lines.iter().filter(|line| line.ends_with(&format!(":value {op}}}")));
            assert_eq!(op_lines.count(), 2);
        }
    }
}
