//! The state that a replica recovers from its disk. It changes only by applying log entries.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::Record;

use crate::journal::edit_log::EditLog;
use crate::journal::saturated;
use crate::pbft::messages::{Certificate, NewView, Proposal, SIGNED_BYTES, StableCheckpoint};

/// Applying an entry again has no effect, so an interrupted rewrite of the log is harmless.
#[derive(Clone, Debug)]
pub(in crate::pbft) enum Entry {
    Stable(StableCheckpoint, Arc<EditLog>),
    ViewChange(u64),
    NewView(Arc<NewView>),
    Accepted(Proposal),
    Prepared(Certificate),
    Committed(Certificate),
}

impl Record for Entry {
    /// Edits are written once, when they are accepted. Other entries refer to them.
    fn bytes(&self) -> u32 {
        saturated(match self {
            Entry::Accepted(proposal) => SIGNED_BYTES + proposal.bytes(),
            Entry::Stable(StableCheckpoint { signers, .. }, _)
            | Entry::Prepared(Certificate { signers, .. })
            | Entry::Committed(Certificate { signers, .. }) => SIGNED_BYTES * signers.len() as u64,
            Entry::ViewChange(_) | Entry::NewView(_) => SIGNED_BYTES,
        })
    }

    fn space(&self) -> u64 {
        let edits = if let Entry::Stable(_, state) = self { state.bytes_after(0) } else { 0 };
        u64::from(self.bytes()) + edits
    }
}

#[derive(Clone, Default)]
pub(super) struct Durable {
    pub(super) view: u64,
    /// The message that began `view`. `None` in view 0 and during a view change.
    pub(super) new_view: Option<Arc<NewView>>,
    pub(super) stable: StableCheckpoint,
    pub(super) stable_state: Arc<EditLog>,
    /// The proposals of the current view, by sequence number.
    pub(super) accepted: OrdMap<u64, Proposal>,
    pub(super) prepared: OrdMap<u64, Certificate>,
    pub(super) committed: OrdMap<u64, Certificate>,
}

impl Durable {
    pub(super) const fn is_active(&self) -> bool {
        self.view == 0 || self.new_view.is_some()
    }

    pub(super) fn apply(&mut self, entry: Entry) {
        match entry {
            Entry::Stable(proof, state) => {
                self.accepted.retain(|sequence, _| proof.sequence < *sequence);
                self.prepared.retain(|sequence, _| proof.sequence < *sequence);
                self.committed.retain(|sequence, _| proof.sequence < *sequence);
                (self.stable, self.stable_state) = (proof, state);
            }
            Entry::ViewChange(view) if self.view < view => {
                (self.view, self.new_view) = (view, None);
                self.accepted.clear();
            }
            Entry::ViewChange(_) => {}
            Entry::NewView(new) => self.new_view = Some(new),
            Entry::Accepted(proposal) => _ = self.accepted.insert(proposal.sequence, proposal),
            Entry::Prepared(proof) => _ = self.prepared.insert(proof.proposal.sequence, proof),
            Entry::Committed(proof) => _ = self.committed.insert(proof.proposal.sequence, proof),
        }
    }

    /// The shortest log that restores this state.
    pub(super) fn entries(&self) -> Vec<Entry> {
        let stable = Entry::Stable(self.stable.clone(), Arc::clone(&self.stable_state));
        let mut entries = vec![stable, Entry::ViewChange(self.view)];
        entries.extend(self.new_view.clone().map(Entry::NewView));
        entries.extend(self.accepted.values().cloned().map(Entry::Accepted));
        entries.extend(self.prepared.values().cloned().map(Entry::Prepared));
        entries.extend(self.committed.values().cloned().map(Entry::Committed));
        entries
    }
}
