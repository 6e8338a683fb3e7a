//! A program's own values on its simulated disk, which survive a restart.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{DiskOutcome, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use serde_json::{Map, Value, json};

pub(crate) const SAVED: u32 = 0x40;
const FILE: FileName = FileName("store", 0);
/// Each change rewrites the file, and each start sends it to the program.
const BYTES_MAX: u32 = 1 << 20;

#[derive(Clone, Default)]
struct Contents(Map<String, Value>);

impl Record for Contents {
    fn bytes(&self) -> u32 {
        let entries = self.0.iter().map(|(key, value)| key.len() + value.to_string().len());
        u32::try_from(entries.sum::<usize>()).unwrap_or(u32::MAX)
    }
}

#[derive(Clone)]
pub(crate) struct Change {
    /// The program's ID.
    pub(crate) id: u64,
    pub(crate) key: String,
    /// `null` removes the key.
    pub(crate) value: Value,
}

impl Contents {
    fn with(mut self, change: &Change) -> Contents {
        if change.value.is_null() {
            self.0.remove(&change.key);
        } else {
            self.0.insert(change.key.clone(), change.value.clone());
        }
        self
    }
}

#[derive(Clone, Default)]
pub(crate) struct Store {
    saved: Contents,
    /// The first is being written.
    changes: VecDeque<Change>,
}

impl Store {
    /// Returns the values for `started`.
    pub(crate) fn load(&mut self, ctx: &Ctx<'_>) -> Value {
        let saved = ctx.records::<Contents>(FILE).and_then(|log| log.last().cloned());
        self.saved = saved.unwrap_or_default();
        self.saved.0.clone().into()
    }

    pub(crate) fn change(&mut self, change: Change, ctx: &mut Ctx<'_>) -> Result<(), String> {
        self.changes.push_back(change);
        if BYTES_MAX < self.changes.iter().fold(self.saved.clone(), Contents::with).bytes() {
            return Err("the store is limited to 1 MiB; remove keys with a value of null".into());
        }
        if self.changes.len() == 1 {
            self.save_next(ctx);
        }
        Ok(())
    }

    fn save_next(&self, ctx: &mut Ctx<'_>) {
        if let Some(change) = self.changes.front() {
            ctx.replace(FILE, self.saved.clone().with(change), Tag::new(SAVED));
        }
    }

    /// Returns the input for the program.
    pub(crate) fn on_saved(&mut self, outcome: DiskOutcome, ctx: &mut Ctx<'_>) -> Value {
        let change = self.changes.pop_front().expect("each disk operation has a change");
        let is_saved = outcome == DiskOutcome::Done;
        if is_saved {
            self.saved = std::mem::take(&mut self.saved).with(&change);
        }
        self.save_next(ctx);
        let outcome = if is_saved { "saved" } else { "failed" };
        json!({ "input": "stored", "id": change.id, "outcome": outcome })
    }
}
