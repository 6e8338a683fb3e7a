//! Trace: every event of a run with what let it through, and every message with what became of it.
//!
//! Here: asking for it and reading it; a run that is not traced pays one comparison a message.
//! Never here: names, filters, drawings; anything that a digest or a process could notice.
//! Modelled on: happened-before (Lamport 1978), as trace viewers draw it.

use super::cause::{Cause, What};
use super::core::Core;
use super::id::{EventId, InterfaceId, ProcessId};
use super::limits::CAUSES_MAX;
use super::log::Log;
use super::process::{Mark, Slot};
use super::time::SimTime;
use super::world::World;
use crate::collections::OrdMap;

/// A message that was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Letter {
    /// When.
    pub sent: SimTime,
    /// In which event's step.
    pub event: EventId,
    /// By whom.
    pub from: ProcessId,
    /// To whom.
    pub to: ProcessId,
    /// Which interface.
    pub interface: InterfaceId,
    /// Which kind, as the interface calls it.
    pub kind: &'static str,
    /// The event in which its receiver read it, and when; `None`: it was lost or is under way.
    pub read: Option<(EventId, SimTime)>,
    place: u32,
}

impl Core {
    pub(super) fn keep_letter(&mut self, (from, to): (ProcessId, ProcessId), message: Slot) {
        let letter = Letter {
            sent: self.now,
            event: self.event,
            from,
            to,
            interface: message.interface,
            kind: self.slabs.kind(message),
            read: None,
            place: message.index,
        };
        let letters = self.letters.get_or_insert_default();
        if letters.len() < CAUSES_MAX {
            letters.push(letter);
        }
    }
}

impl World {
    /// Keeps every event and every message from now on.
    pub fn trace(&mut self) {
        self.rouse();
        let next = EventId(self.core.event.0 + 1);
        self.core.causes.start(next, self.core.now, CAUSES_MAX);
        self.core.letters = Some(Log::new());
        self.core.refresh_watches_messages();
    }

    /// Events of which causes were kept, in order.
    pub fn causes(&self) -> impl Iterator<Item = (EventId, &Cause)> {
        self.core.causes.all()
    }

    /// Marks that these events passed, in order.
    pub fn marks(&self) -> &[(EventId, Mark)] {
        self.core.causes.marks()
    }

    /// Messages sent since the run is traced, in order, each with its arrival.
    pub fn letters(&self) -> Vec<Letter> {
        let mut letters: Vec<Letter> =
            self.core.letters.iter().flat_map(Log::iter).copied().collect();
        // A place is taken from sending to arrival: the last to take it is the one that is read.
        let mut at_rest: OrdMap<(InterfaceId, u32), usize> = OrdMap::new();
        let mut next = 0;
        for (event, cause) in self.causes() {
            let before = |letter: &&Letter| letter.event < event && letter.sent <= cause.at;
            while let Some(letter) = letters.get(next).filter(before) {
                at_rest.insert((letter.interface, letter.place), next);
                next += 1;
            }
            if let What::Message { interface, place, .. } = cause.what
                && let Some(letter) = at_rest.remove(&(interface, place))
            {
                letters[letter].read = Some((event, cause.at));
            }
        }
        letters
    }
}
