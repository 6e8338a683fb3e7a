//! Adds logged errors to a traced run's timeline, and attributes them to failed requests.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::error_log::LoggedError;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, Outcome};
use hadr_measure::evidence::RequestError;

use super::window::EventWindow;
use super::{Request, RequestResult, Trace};
use crate::record::{Record, TimelineLine, Weight};
use crate::session::Session;

/// How far to follow a response back to the server's own error. Allows for a load balancer.
const HOPS_MAX: usize = 4;

/// A timeline line that reports an error.
pub(super) struct ErrorLine {
    pub(super) line: TimelineLine,
    /// The error alone, without the request that it failed.
    pub(super) error: String,
    has_failed_request: bool,
}

impl ErrorLine {
    pub(super) fn request_error(&self) -> Option<RequestError> {
        let ErrorLine { line, error, has_failed_request } = self;
        has_failed_request.then(|| RequestError {
            at: line.at,
            client: line.who.clone(),
            error: error.clone(),
        })
    }
}

impl Trace {
    /// The error with which a request failed. `record` must be from the same run.
    pub fn error_of<'a>(&self, request: &Request, record: &'a Record) -> Option<&'a str> {
        if matches!(request.heard, RequestResult::InTime | RequestResult::Late) {
            return None;
        }
        let errors = &record.evidence.request_errors.0;
        let first = errors.partition_point(|failed| failed.at < request.ended);
        errors[first..]
            .iter()
            .take_while(|failed| failed.at == request.ended)
            .find(|failed| failed.client == self.lanes[request.lane].name)
            .map(|failed| failed.error.as_str())
    }
}

impl EventWindow<'_> {
    /// The error that a server logged when it sent the response that led to `error`.
    fn server_error<'a>(
        &self,
        error: &LoggedError,
        all: &'a [LoggedError],
    ) -> Option<&'a LoggedError> {
        std::iter::successors(self.step(error.event), |step| self.step(step.cause))
            .take_while(|step| step.message.is_some() || step.kind == "work")
            .take(HOPS_MAX)
            .find_map(|step| {
                let earlier = &all[..all.partition_point(|other| other.event <= step.cause)];
                earlier.last().filter(|other| other.event == step.cause && other.by != error.by)
            })
    }
}

impl Session {
    /// One line for each failed request, and one for each other logged error.
    pub(super) fn error_lines(&self, window: &EventWindow<'_>) -> Vec<ErrorLine> {
        let errors = self.world.logged_errors();
        let name = |process| self.world.process_name(process).to_string();
        let line = |at, event, by, what| TimelineLine {
            at,
            event,
            who: name(by),
            what,
            weight: Weight::Detail,
        };
        let (mut invoked, mut shown, mut lines) = (OrdMap::new(), OrdSet::new(), Vec::new());
        for entry in self.history.iter() {
            let event = HistoryEvent::read(&entry.note);
            if let Some(HistoryEvent::Invoked { op, .. }) = event {
                invoked.insert(op, entry.at);
            } else if let Some(HistoryEvent::Ended { service, op, outcome }) = event
                && let Some(since) = invoked.remove(&op)
                && matches!(outcome, Outcome::Failed | Outcome::Unknown)
                && let Some(error) = last_error(errors, since, &entry)
            {
                let service = &self.names.services[service.0 as usize];
                let mut text = error.message.to_string();
                if let Some(cause) = window.server_error(error, errors) {
                    text = format!("{text}; {} logged: {}", name(cause.by), cause.message);
                }
                shown.insert((entry.event, &error.message));
                let line = line(
                    entry.at,
                    entry.event,
                    entry.by,
                    format!("{service} request failed: {text}"),
                );
                lines.push(ErrorLine { line, error: text, has_failed_request: true });
            }
        }
        for error in errors.iter().filter(|error| !shown.contains(&(error.event, &error.message))) {
            let line = line(error.at, error.event, error.by, format!("error: {}", error.message));
            lines.push(ErrorLine {
                line,
                error: error.message.to_string(),
                has_failed_request: false,
            });
        }
        lines
    }
}

/// The last error that a client logged between the start of a request and its `end`.
fn last_error<'a>(
    errors: &'a [LoggedError],
    since: SimTime,
    end: &Stamped,
) -> Option<&'a LoggedError> {
    let earlier = &errors[..errors.partition_point(|error| error.event <= end.event)];
    earlier.iter().rev().take_while(|error| since <= error.at).find(|error| error.by == end.by)
}
