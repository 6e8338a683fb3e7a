//! Hearing: what the processes noted reaches all who watch a run.
//!
//! Here: measures, checkers, goals, triggers and the story are told each fact, in order.
//! Never here: what any of them makes of it; when a run is over.
//! Modelled on: -

use super::Session;
use crate::engine::note::Stamped;
use crate::engine::process::Mark;
use crate::history::{Fact, kind};
use crate::runner::injuries::Injuries;

impl Session {
    /// Tells all who watch what was noted; whether there was anything.
    pub(super) fn hear(&mut self) -> bool {
        let mut notes = std::mem::take(&mut self.heard);
        self.world.swap_notes(&mut notes);
        for entry in &notes {
            match entry.note.kind {
                kind::INVOKED => self.on_frequent::<{ kind::INVOKED }>(entry),
                kind::DURABLE => self.on_frequent::<{ kind::DURABLE }>(entry),
                kind::CONFIRMED => self.on_frequent::<{ kind::CONFIRMED }>(entry),
                kind::ACKNOWLEDGED => self.on_frequent::<{ kind::ACKNOWLEDGED }>(entry),
                kind::APPLIED => self.on_frequent::<{ kind::APPLIED }>(entry),
                kind::ENDED => self.on_frequent::<{ kind::ENDED }>(entry),
                _ => self.on_note(entry),
            }
        }
        let any = !notes.is_empty();
        notes.clear();
        self.heard = notes;
        any
    }

    /// What each write notes is compiled for each kind by itself: nobody then asks which it is.
    #[inline(never)]
    fn on_frequent<const KIND: u16>(&mut self, entry: &Stamped) {
        assert!(entry.note.kind == KIND);
        self.on_note(entry);
    }

    #[inline(always)]
    fn on_note(&mut self, entry: &Stamped) {
        let Some(fact) = &Fact::read(&entry.note) else { return };
        self.measures.observe(entry, fact);
        self.oracle.observe(entry, fact);
        self.sometimes.observe(entry.by, fact);
        if let Some(behaviour) = &mut self.behaviour {
            behaviour.observe(entry.at, entry.by, fact);
        }
        if let Fact::Durable { .. } = fact {
            self.claims.has_stored(entry.by);
        } else if Injuries::may_wait_for(fact) {
            self.on_step(entry, fact);
        }
        if self.watch.story {
            self.story.fact(entry, fact, (&self.world, &self.names));
        }
        if self.watch.history || self.watch.trace {
            self.history.push(*entry);
        }
    }

    /// A fact that a trigger may wait for.
    #[inline(never)]
    fn on_step(&mut self, entry: &Stamped, fact: &Fact) {
        // A trigger knows a process by the role that it has just taken, or just lost.
        let is_loss = matches!(fact, Fact::RoleLost { .. });
        if !is_loss {
            self.claims.observe(entry.by, fact);
        }
        if let Fact::Noted { name, fields } = *fact {
            self.moments.noted(entry.at, name);
            if self.registry.ends_a_command(name) {
                self.moments.command_ended(fields[0] == 0);
            }
            if let Some(phase) = self.registry.phase_ended_by(name) {
                self.world.lay_milestone(entry.event, Mark::named(phase));
            }
            if self.audit_names.contains(&name) {
                self.audits_open = self.audits_open.saturating_sub(1);
            }
        }
        let who = (&*self.population, &*self.registry, &self.claims);
        self.injuries.on_fact(entry, fact, &self.world, &who);
        if is_loss {
            self.claims.observe(entry.by, fact);
        }
    }
}
