//! Writes `requests.csv`, with one row per client request.

use std::collections::BTreeMap;

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_runner::Session;

use super::outcome_name;
use crate::format::csv_table::{self, as_text, optional};

const HEADER: [&str; 11] = [
    "request",
    "client",
    "service",
    "start_s",
    "end_s",
    "latency_s",
    "outcome",
    "censored",
    "write",
    "bytes",
    "lost",
];

struct Request {
    client: ProcessId,
    service: ServiceName,
    start: SimTime,
    end: Option<(SimTime, Outcome)>,
    is_write: bool,
    bytes: u64,
    /// `None` unless the audit read the write back.
    is_lost: Option<bool>,
}

/// The requests of a history, in the order in which they were sent.
#[derive(Default)]
pub(super) struct Requests {
    all: Vec<Request>,
    /// One operation may be a request to several services.
    index: BTreeMap<(OpId, ServiceName), usize>,
}

impl Requests {
    pub(super) fn of(history: &[Stamped]) -> Requests {
        let mut requests = Requests::default();
        for entry in history {
            match HistoryEvent::read(&entry.note) {
                Some(HistoryEvent::Invoked { service, op, write, bytes, .. }) => {
                    requests.index.insert((op, service), requests.all.len());
                    requests.all.push(Request {
                        client: entry.by,
                        service,
                        start: entry.at,
                        end: None,
                        is_write: write,
                        bytes,
                        is_lost: None,
                    });
                }
                Some(HistoryEvent::Ended { service, op, outcome }) => {
                    if let Some(request) = requests.get_mut(op, service) {
                        request.end.get_or_insert((entry.at, outcome));
                    }
                }
                Some(HistoryEvent::Audited { service, op, present }) => {
                    if let Some(request) = requests.get_mut(op, service) {
                        let is_acknowledged = matches!(request.end, Some((_, Outcome::Served)));
                        request.is_lost = is_acknowledged.then_some(!present);
                    }
                }
                Some(_) | None => {}
            }
        }
        requests
    }

    fn get_mut(&mut self, op: OpId, service: ServiceName) -> Option<&mut Request> {
        self.all.get_mut(*self.index.get(&(op, service))?)
    }

    /// The request's number in the table. An operation's ID may not survive conversion to a
    /// floating-point number, which is how R reads it.
    pub(super) fn number(&self, op: OpId, service: Option<ServiceName>) -> Option<usize> {
        let services = service.map_or([ServiceName(0), ServiceName(u32::MAX)], |one| [one; 2]);
        let (_, index) = self.index.range((op, services[0])..=(op, services[1])).next()?;
        Some(index + 1)
    }

    pub(super) fn table(&self, session: &Session) -> String {
        let services = &session.names().services;
        let rows = (1_usize..).zip(&self.all).map(|(number, request)| {
            let end = request.end.map(|(at, _)| at);
            [
                number.to_string(),
                as_text(session.world().process_name(request.client)),
                optional(services.get(request.service.0 as usize).map(|name| as_text(name))),
                request.start.since_start().to_string(),
                optional(end.map(SimTime::since_start)),
                optional(end.map(|end| end.since(request.start))),
                request.end.map_or("unfinished", |(_, outcome)| outcome_name(outcome)).to_string(),
                end.is_none().to_string(),
                request.is_write.to_string(),
                request.bytes.to_string(),
                optional(request.is_lost),
            ]
        });
        csv_table::render(HEADER, rows)
    }
}
