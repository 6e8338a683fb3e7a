//! Counts an API server's requests, after `endpoints/metrics`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};
use hadr_etcd::api::{Error, Reply, Request, Response};

const IN_FLIGHT: Metric =
    Metric::gauge("", "apiserver_current_inflight_requests", "Requests in progress").plotted();
const REQUESTS: Metric = Metric::counter("", "apiserver_request_total", "Completed requests");
const ETCD_ERRORS: Metric =
    Metric::counter("", "etcd_request_errors_total", "Failed requests to etcd");

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Verb(&'static str);

impl Verb {
    const GET: Verb = Verb("GET");

    fn of(request: &Request) -> Verb {
        match request {
            Request::Range(range) if range.start() == range.end() => Verb::GET,
            Request::Health => Verb::GET,
            Request::Range(_) | Request::Page(..) => Verb("LIST"),
            Request::Watch(..) => Verb("WATCH"),
            Request::Txn(txn) if txn.writes.iter().all(|(_, value)| value.is_none()) => {
                Verb("DELETE")
            }
            Request::Txn(_) => Verb("PUT"),
        }
    }
}

const fn status_code(reply: &Reply) -> u16 {
    match reply {
        Ok(Response::Conflict(_)) => 409,
        Ok(_) => 200,
        // The deadline passed, whether or not the request had been sent to etcd.
        Err(Error::DeadlineExceeded | Error::NotSent) => 504,
        Err(_) => 500,
    }
}

#[derive(Clone)]
pub(super) struct RequestCounts {
    in_flight: u64,
    completed: OrdMap<(u16, Verb), u64>,
    errors: u64,
}

impl RequestCounts {
    /// The metric exists from the start, so that its absence means that the server is down.
    pub(super) fn new() -> RequestCounts {
        let completed = OrdMap::from_iter([((200, Verb::GET), 0)]);
        RequestCounts { in_flight: 0, completed, errors: 0 }
    }

    pub(super) fn on_request(&mut self, request: &Request) -> Verb {
        self.in_flight += 1;
        Verb::of(request)
    }

    pub(super) fn on_reply(&mut self, verb: Verb, reply: &Reply) {
        self.in_flight -= 1;
        *self.completed.entry((status_code(reply), verb)).or_default() += 1;
        self.errors += u64::from(reply.is_err());
    }

    pub(super) fn export(&self, scrape: &mut Scrape) {
        scrape.add(IN_FLIGHT, self.in_flight);
        for ((code, Verb(verb)), count) in self.completed.iter() {
            let labels = ("code,verb", LabelValue::Text(format!("{code},{verb}")));
            scrape.add_labelled(REQUESTS, labels, *count);
        }
        scrape.add(ETCD_ERRORS, self.errors);
    }
}
