//! Checks a Group Replication member's Paxos steps against the messages that it has exchanged.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::group::{Ballot, Effect, Entry, MemberId, Message};

#[derive(Clone, Debug, Default)]
pub(crate) struct ActionChecks {
    delivered: usize,
    /// The size of the last view that was delivered.
    members: usize,
    /// Whether the current step delivers what another member or an operator has decided.
    is_learning: bool,
    /// The highest ballot that this incarnation has prepared, promised or accepted.
    promised: Ballot,
    /// The ballot at which it last proposed or accepted entries.
    log_ballot: Ballot,
    /// Its last prepared ballot, with the ballot and length of each log that was promised to it.
    prepared: (Ballot, OrdMap<MemberId, (Ballot, usize)>),
    /// Its last proposed ballot, with the length that each other member has accepted.
    proposed: (Ballot, OrdMap<MemberId, usize>),
}

impl ActionChecks {
    /// `delivered` is the length of the log that the member starts with.
    pub(crate) fn new(delivered: usize) -> ActionChecks {
        ActionChecks { delivered, ..ActionChecks::default() }
    }

    /// A new incarnation is bound by no promise.
    pub(crate) fn on_expelled(&mut self) {
        *self = ActionChecks::new(self.delivered);
    }

    /// An operator forces a view without a majority.
    pub(crate) const fn on_bootstrap(&mut self) {
        self.is_learning = true;
    }

    pub(crate) fn on_message<V>(&mut self, from: MemberId, message: &Message<V>) {
        self.is_learning =
            matches!(message, Message::Accept { .. } | Message::Learn(..) | Message::Known(..));
        if let Message::Promise(ballot, log_ballot, log) = message
            && *ballot == self.prepared.0
        {
            self.prepared.1.insert(from, (*log_ballot, log.len()));
        } else if let Message::Accepted(ballot, length) = message
            && *ballot == self.proposed.0
        {
            let accepted = self.proposed.1.entry(from).or_default();
            *accepted = (*length).max(*accepted);
        }
    }

    /// Checks the effects of one step.
    pub(crate) fn on_effects<V>(&mut self, effects: &[Effect<V>]) -> Checked {
        let mut decides = !std::mem::take(&mut self.is_learning);
        let mut checked = Ok(());
        for effect in effects {
            match effect {
                Effect::Send(_, message) => checked = checked.and(self.on_send(message)),
                Effect::Deliver(entry) => {
                    self.delivered += 1;
                    if decides {
                        checked = checked.and(self.may_decide());
                    }
                    // A takeover completes its whole log with the majority of the old view.
                    if let Entry::View(view) = entry {
                        (self.members, decides) = (view.members.len(), false);
                    }
                }
                Effect::Out => {}
            }
        }
        checked
    }

    /// Whether this member and `others` form a majority of the view.
    const fn is_majority(&self, others: usize) -> bool {
        self.members < 2 * (others + 1)
    }

    fn may_decide(&self) -> Checked {
        let others = self.proposed.1.values().filter(|length| self.delivered <= **length);
        require(invariants::GROUP_COMMIT_HAS_QUORUM, self.is_majority(others.count()))
    }

    fn on_send<V>(&mut self, message: &Message<V>) -> Checked {
        if let Message::Prepare(ballot, _) = message
            && *ballot != self.prepared.0
        {
            (self.promised, self.prepared) = (self.promised.max(*ballot), (*ballot, OrdMap::new()));
        } else if let Message::Promise(ballot, ..) | Message::Accepted(ballot, _) = message {
            if let Message::Accepted(..) = message {
                self.log_ballot = *ballot;
            }
            self.promised = self.promised.max(*ballot);
            return require(invariants::GROUP_KEEPS_ITS_PROMISE, self.promised == *ballot);
        } else if let Message::Accept { ballot, entries, .. } = message
            && *ballot != self.proposed.0
        {
            self.proposed = (*ballot, OrdMap::new());
            let own = std::mem::replace(&mut self.log_ballot, *ballot);
            // A view's primary owns round 0, which no proposal in that view precedes.
            if 0 < ballot.round {
                return self.may_take_over(own, entries.len());
            }
        }
        Ok(())
    }

    /// The latest log among a majority holds every decided entry, so none of it may be dropped.
    fn may_take_over(&self, own: Ballot, proposed: usize) -> Checked {
        let promises = &self.prepared.1;
        require(invariants::GROUP_TAKEOVER_HAS_QUORUM, self.is_majority(promises.len()))?;
        let latest = promises.values().max().filter(|(ballot, _)| own <= *ballot);
        require(
            invariants::GROUP_ADOPTS_LATEST_LOG,
            latest.is_none_or(|(_, length)| *length <= proposed),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: MemberId = MemberId { server: 1, life: 1 };
    const ENTRY: Entry<()> = Entry::Transaction(PEER, ());

    const fn ballot(round: u32) -> Ballot {
        Ballot { view: 1, round, of: PEER }
    }

    fn of_three() -> ActionChecks {
        ActionChecks { members: 3, ..ActionChecks::default() }
    }

    fn send(checks: &mut ActionChecks, message: Message<()>) -> Checked {
        checks.on_effects(&[Effect::Send(PEER, message)])
    }

    fn accept(round: u32, length: usize) -> Message<()> {
        let entries = vec![ENTRY; length];
        Message::Accept { ballot: ballot(round), first: 0, entries, decided: 0 }
    }

    #[test]
    fn decides_only_what_a_majority_has_accepted() {
        let mut checks = of_three();
        assert_eq!(send(&mut checks, accept(0, 2)), Ok(()));
        checks.on_message(PEER, &Message::<()>::Accepted(ballot(0), 1));
        assert_eq!(checks.on_effects(&[Effect::Deliver(ENTRY)]), Ok(()));
        assert!(checks.on_effects(&[Effect::Deliver(ENTRY)]).is_err());
    }

    #[test]
    fn accepts_no_ballot_below_its_promise() {
        let mut checks = of_three();
        assert_eq!(send(&mut checks, Message::Promise(ballot(2), ballot(0), Vec::new())), Ok(()));
        assert!(send(&mut checks, Message::Accepted(ballot(1), 1)).is_err());
    }

    #[test]
    fn takeover_needs_a_majority_and_its_latest_log() {
        let mut checks = of_three();
        assert_eq!(send(&mut checks, Message::Prepare(ballot(1), 0)), Ok(()));
        assert_eq!(
            send(&mut checks.clone(), accept(1, 2)),
            Err(invariants::GROUP_TAKEOVER_HAS_QUORUM)
        );

        checks.on_message(PEER, &Message::Promise(ballot(1), ballot(0), vec![ENTRY; 2]));
        assert_eq!(
            send(&mut checks.clone(), accept(1, 1)),
            Err(invariants::GROUP_ADOPTS_LATEST_LOG)
        );
        assert_eq!(send(&mut checks, accept(1, 2)), Ok(()));
    }
}
