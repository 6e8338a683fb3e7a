//! Wanted: a part of a trace: by process, kind, time, or what led to an event.
//!
//! Here: which events, messages and requests stay.
//! Never here: how a user writes it.
//! Modelled on: display filters of packet analysers.

use super::{Message, Trace};
use crate::collections::OrdSet;
use crate::engine::id::EventId;
use crate::engine::time::SimTime;

/// All that is asked for must hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Processes, or roles; none: everybody.
    pub who: Vec<String>,
    /// Part of what an event or message is called, in any case.
    pub kind: String,
    /// Nothing before.
    pub from: SimTime,
    /// Nothing after.
    pub to: SimTime,
    /// Only what let this event through, back to the beginning, and the event itself.
    pub past_of: Option<EventId>,
    /// Only the critical path of a service, by its place in the record.
    pub path_of: Option<usize>,
}

impl Trace {
    /// That part. Lanes keep their places; spells and the wanted critical paths stay whole.
    ///
    /// # Errors
    /// A name that nobody has, or an event that never was.
    pub fn only(&self, wanted: &Wanted) -> Result<Trace, String> {
        let lanes = self.lanes_of(&wanted.who)?;
        let past = wanted.past_of.map(|event| self.past_of(event)).transpose()?;
        let path = wanted.path_of.map(|service| self.path_of(service));
        let chosen: Vec<OrdSet<EventId>> = past.into_iter().chain(path).collect();
        let led = |event: EventId| chosen.iter().all(|events| events.contains(&event));
        let kind = wanted.kind.to_lowercase();
        let called = |label: &str| label.to_lowercase().contains(&kind);
        let within = |at: SimTime| wanted.from <= at && at <= wanted.to;

        let mut part = self.clone();
        part.steps.retain(|step| {
            let here = within(step.at) && lanes.contains(&step.lane) && led(step.event);
            here && (called(&step.label()) || called(&step.readable_label()))
        });
        part.messages.retain(|message| {
            let Message { from, to, sent, read, .. } = *message;
            let read_at = read.map_or(sent, |(_, at)| at);
            let here = sent <= wanted.to && wanted.from <= read_at;
            let theirs = lanes.contains(&from) || lanes.contains(&to);
            let led = read.map_or(chosen.is_empty(), |(event, _)| led(event));
            here && theirs && led && called(&message.label())
        });
        part.requests.retain(|request| {
            let here = request.invoked <= wanted.to && wanted.from <= request.ended;
            here && lanes.contains(&request.lane)
        });
        for (service, legs) in part.paths.iter_mut().enumerate() {
            legs.retain(|_| wanted.path_of.is_none_or(|wanted| wanted == service));
        }
        Ok(part)
    }

    fn lanes_of(&self, who: &[String]) -> Result<OrdSet<usize>, String> {
        let mut found = OrdSet::new();
        for name in who {
            let lanes = self.lanes.iter().enumerate();
            let called = lanes.filter(|(_, lane)| lane.name == *name || lane.role == *name);
            let places: Vec<usize> = called.map(|(place, _)| place).collect();
            if places.is_empty() {
                let names: Vec<_> = self.lanes.iter().map(|lane| lane.name.as_str()).collect();
                let names = names.join(", ");
                return Err(format!("unknown process or role {name}; choose from {names}"));
            }
            found.extend(places);
        }
        Ok(if who.is_empty() { (0..self.lanes.len()).collect() } else { found })
    }

    fn path_of(&self, service: usize) -> OrdSet<EventId> {
        self.paths.get(service).into_iter().flatten().map(|leg| leg.event).collect()
    }

    /// Causes and gates, and theirs. A fault mostly works by what it keeps from happening, which is
    /// nobody's cause: all earlier ones are in it.
    fn past_of(&self, event: EventId) -> Result<OrdSet<EventId>, String> {
        if self.step(event).is_none() {
            let last = self.steps.last().map_or(0, |step| step.event.0);
            return Err(format!("there is no event {}; the last is {last}", event.0));
        }
        let (mut past, mut open) = (OrdSet::new(), vec![event]);
        while let Some(event) = open.pop() {
            if let Some(step) = self.step(event)
                && past.insert(event)
            {
                open.extend([step.cause, step.gate]);
            }
        }
        let earlier = self.steps.iter().take_while(|step| step.event < event);
        past.extend(earlier.filter(|step| step.kind == "fault").map(|step| step.event));
        Ok(past)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::time::SimDuration;
    use crate::runner::sample;

    fn wanted() -> Wanted {
        let (who, kind) = (Vec::new(), String::new());
        let (from, to) = (SimTime::START, SimTime::NEVER);
        Wanted { who, kind, from, to, past_of: None, path_of: None }
    }

    fn events(trace: &Trace) -> Vec<u64> {
        trace.steps.iter().map(|step| step.event.0).collect()
    }

    /// 1 a client asks nn1 (2), which writes to jn1 (3) and hears back (4), then answers (5);
    /// 6 is a timer of jn1 that nothing led to.
    #[test]
    fn each_condition_narrows_and_all_hold_together() {
        let trace = sample::trace();
        let only = |wanted: &Wanted| trace.only(wanted).expect("known names");
        assert_eq!(events(&only(&wanted())), [1, 2, 3, 4, 5, 6]);
        let journal = Wanted { kind: "qjournal".into(), ..wanted() };
        assert_eq!(events(&only(&journal)), [3, 4]);
        let role = Wanted { who: vec!["journalnode".into()], ..wanted() };
        assert_eq!((events(&only(&role)), only(&role).messages.len()), (vec![3, 6], 3));
        let past = Wanted { past_of: Some(EventId(4)), ..wanted() };
        assert_eq!((events(&only(&past)), only(&past).messages.len()), (vec![1, 2, 3, 4], 3));
        assert_eq!(events(&only(&Wanted { path_of: Some(1), ..wanted() })), [1, 5]);
        assert_eq!(events(&only(&Wanted { path_of: Some(1), ..past.clone() })), [1]);
        let late = SimTime::START + SimDuration::from_millis(30_004);
        assert_eq!(events(&only(&Wanted { from: late, ..past })), [4]);
    }

    #[test]
    fn an_unknown_name_or_event_is_told() {
        let trace = sample::trace();
        let unknown = trace.only(&Wanted { who: vec!["nn3".into()], ..wanted() });
        assert!(unknown.is_err_and(|why| why.contains("nn3") && why.contains("nn1, jn1")));
        let unknown = trace.only(&Wanted { past_of: Some(EventId(77)), ..wanted() });
        assert_eq!(unknown, Err("there is no event 77; the last is 6".to_string()));
    }
}
