//! Checks each ZAB action against the packets and completed writes that the server has seen.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::zab::{
    Effect, Epoch, Input, Link, Machine, Peer, Settings, Sid, Ticket, ToLeader, ToLearner, Voters,
    WriteKind, Zxid,
};

/// What one server has sent to this leader.
#[derive(Clone, Copy, Default)]
struct Support {
    /// The lowest `acceptedEpoch` in its FOLLOWERINFO packets.
    accepted: Option<Epoch>,
    /// It made a new promise, and its history is not more recent than the leader's.
    promised: bool,
    /// The epoch of the NEWLEADER that it acknowledged.
    synced: Option<Epoch>,
    logged: Zxid,
}

/// The evidence for one leader or follower role.
#[derive(Clone, Default)]
struct Reign {
    leads: bool,
    history: Option<(Epoch, Zxid)>,
    senders: OrdMap<Link, Sid>,
    support: OrdMap<Sid, Support>,
    proposed_epoch: Option<Epoch>,
    is_up_to_date: bool,
    committed: Zxid,
}

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    /// The committed voters, with dynamic reconfiguration.
    voters: Option<Voters>,
    /// The servers that have voted for each candidate. `None` outside an election.
    votes: Option<OrdMap<Sid, Vec<Sid>>>,
    writing: OrdMap<Ticket, Epoch>,
    durable: OrdMap<WriteKind, Epoch>,
    promised: Option<Epoch>,
    reign: Reign,
}

impl ActionChecks {
    /// Starts from the epochs that a restarted server has read.
    pub(super) fn new((accepted, current): (Epoch, Epoch)) -> ActionChecks {
        let durable = [(WriteKind::AcceptedEpoch, accepted), (WriteKind::CurrentEpoch, current)];
        ActionChecks { durable: durable.into(), ..ActionChecks::default() }
    }

    /// Observes an input before `peer` processes it.
    pub(super) fn before_step<M: Machine>(&mut self, input: &Input<M>, peer: &Peer<M>) {
        self.voters = peer.views().map(|views| views.committed.voters);
        if let Input::LeaderLoaded = input {
            self.reign.history = Some((peer.epochs().1, peer.database().last_processed()));
        }
        self.on_input(input);
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "other inputs justify no action")]
    fn on_input<M: Machine>(&mut self, input: &Input<M>) {
        match input {
            Input::Notification(vote) => {
                let Some(votes) = &mut self.votes else { return };
                let voters = votes.entry(vote.ballot.leader).or_default();
                if !voters.contains(&vote.from) {
                    voters.push(vote.from);
                }
            }
            Input::Written(ticket, succeeded) => {
                if let Some(epoch) = self.writing.remove(ticket).filter(|_| *succeeded) {
                    let durable = self.durable.entry(ticket.kind).or_insert(epoch);
                    *durable = epoch.max(*durable);
                }
            }
            Input::LearnerPacket(link, packet) => self.reign.on_learner_packet(*link, *packet),
            Input::LeaderPacket(ToLearner::LeaderInfo { epoch }) => {
                self.reign.proposed_epoch = Some(*epoch);
            }
            Input::LeaderPacket(ToLearner::UpToDate) => self.reign.is_up_to_date = true,
            Input::LeaderPacket(
                ToLearner::Commit { zxid } | ToLearner::CommitAndActivate { zxid, .. },
            ) => self.reign.committed = self.reign.committed.max(*zxid),
            _ => {}
        }
    }

    /// Counts this server's own log, which is as durable as `forceSync` requires up to `zxid`.
    pub(super) fn on_logged(&mut self, me: Sid, zxid: Zxid) {
        if self.reign.leads {
            let own = self.reign.support.entry(me).or_default();
            own.logged = own.logged.max(zxid);
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "other effects need no justification")]
    pub(super) fn on_effect<M: Machine>(
        &mut self,
        effect: &Effect<M>,
        settings: &Settings,
    ) -> Checked {
        match *effect {
            Effect::Looking => {
                self.votes = Some(OrdMap::new());
                Ok(())
            }
            Effect::Elected(vote) => self.on_elected(vote.ballot.leader, settings),
            Effect::WriteAcceptedEpoch(epoch, ticket) => {
                self.writing.insert(ticket, epoch);
                self.check_epoch(settings, |peer| peer.accepted.is_some_and(|old| old < epoch))
            }
            Effect::WriteCurrentEpoch(epoch, ticket) => {
                self.writing.insert(ticket, epoch);
                self.check_epoch(settings, |peer| peer.promised)
            }
            Effect::Leads(epoch) => {
                self.check_durable(WriteKind::CurrentEpoch, Some(epoch))?;
                self.check_epoch(settings, |peer| peer.synced == Some(epoch))
            }
            Effect::ToLearner(_, ToLearner::LeaderInfo { epoch }) => {
                self.check_durable(WriteKind::AcceptedEpoch, Some(epoch))
            }
            Effect::ToLeader(ToLeader::AckEpoch { .. }) => {
                let epoch = self.reign.proposed_epoch;
                require(
                    invariants::ZAB_EPOCH_IS_DURABLE,
                    std::mem::replace(&mut self.promised, epoch) <= epoch,
                )?;
                self.check_durable(WriteKind::AcceptedEpoch, epoch)
            }
            Effect::ToLeader(ToLeader::Ack { zxid }) if zxid.counter() == 0 => {
                self.check_durable(WriteKind::CurrentEpoch, self.reign.proposed_epoch)
            }
            Effect::Follows(_) => {
                require(invariants::ZAB_FOLLOWER_WAITS_FOR_LEADER, self.reign.is_up_to_date)
            }
            Effect::Committed { ref logged, .. } => {
                self.on_commit(logged.zxid, M::reconfig(&logged.txn), settings)
            }
            _ => Ok(()),
        }
    }

    fn on_elected(&mut self, leader: Sid, settings: &Settings) -> Checked {
        self.reign = Reign { leads: leader == settings.me, ..Reign::default() };
        // A reconfiguration can designate a leader without an election.
        let Some(mut votes) = self.votes.take() else { return Ok(()) };
        let voters = votes.remove(&leader).unwrap_or_default();
        require(
            invariants::ZAB_ELECTION_HAS_QUORUM,
            self.is_quorum(settings, |sid| voters.contains(&sid)),
        )
    }

    fn on_commit(&mut self, zxid: Zxid, next: Option<Voters>, settings: &Settings) -> Checked {
        if !self.reign.leads {
            return require(
                invariants::ZAB_FOLLOWER_WAITS_FOR_LEADER,
                zxid <= self.reign.committed,
            );
        }
        let has_logged = |sid| self.reign.support.get(&sid).is_some_and(|peer| zxid <= peer.logged);
        let mut has_quorum = self.is_quorum(settings, has_logged);
        if self.voters.is_some() && next.is_some() {
            self.voters = next;
            has_quorum &= self.is_quorum(settings, has_logged);
        }
        require(invariants::ZAB_COMMIT_HAS_QUORUM, has_quorum)
    }

    fn check_epoch(&self, settings: &Settings, agrees: impl Fn(&Support) -> bool) -> Checked {
        let counts = |sid| sid == settings.me || self.reign.support.get(&sid).is_some_and(&agrees);
        require(
            invariants::ZAB_EPOCH_HAS_QUORUM,
            !self.reign.leads || self.is_quorum(settings, counts),
        )
    }

    fn check_durable(&self, file: WriteKind, epoch: Option<Epoch>) -> Checked {
        require(invariants::ZAB_EPOCH_IS_DURABLE, epoch <= self.durable.get(&file).copied())
    }

    /// Deliberately shares no code with the protocol's quorum verifiers.
    fn is_quorum(&self, settings: &Settings, counts: impl Fn(Sid) -> bool) -> bool {
        if settings.oracle.is_some() {
            return true; // the oracle can authorize a single server
        }
        if self.voters.is_some() || settings.groups.0.is_empty() {
            let votes = |sid: &&Sid| self.voters.is_none_or(|voters| voters.contains(**sid));
            return is_majority(settings.voters.iter().filter(votes).map(|sid| (counts(*sid), 1)));
        }
        is_majority(settings.groups.0.iter().map(|group| {
            let is_won = is_majority(group.iter().map(|(sid, weight)| (counts(*sid), *weight)));
            (is_won, u64::from(group.iter().any(|(_, weight)| 0 < *weight)))
        }))
    }
}

/// Whether the votes in favour outweigh the others.
fn is_majority(votes: impl Iterator<Item = (bool, u64)>) -> bool {
    let signed = |(agrees, weight): (bool, u64)| i128::from(weight) * if agrees { 1 } else { -1 };
    0 < votes.map(signed).sum::<i128>()
}

impl Reign {
    fn on_learner_packet(&mut self, link: Link, packet: ToLeader) {
        if let ToLeader::FollowerInfo { sid, .. } = packet {
            self.senders.insert(link, sid);
        }
        let Some(sid) = self.senders.get(&link) else { return };
        let peer = self.support.entry(*sid).or_default();
        match packet {
            ToLeader::FollowerInfo { accepted_epoch, .. } => {
                peer.accepted = Some(peer.accepted.unwrap_or(accepted_epoch).min(accepted_epoch));
            }
            ToLeader::AckEpoch { current_epoch: Some(epoch), last_zxid } => {
                peer.promised |= Some((epoch, last_zxid)) <= self.history;
            }
            ToLeader::Ack { zxid } => {
                peer.logged = peer.logged.max(zxid);
                if zxid.counter() == 0 {
                    peer.synced = Some(zxid.epoch());
                }
            }
            ToLeader::AckEpoch { current_epoch: None, .. } | ToLeader::Other => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::state_machine::DataTree;

    const EPOCH: Epoch = Epoch(2);

    fn five() -> Settings {
        Settings::sample(1, 5)
    }

    fn in_role_under(leader: u32) -> ActionChecks {
        let mut checks = ActionChecks::new((Epoch(1), Epoch(1)));
        assert_eq!(checks.on_elected(Sid(leader), &five()), Ok(()));
        checks.reign.history = Some((Epoch(1), Zxid::of(Epoch(1), 5)));
        checks
    }

    fn receive(checks: &mut ActionChecks, from: u32, packet: ToLeader) {
        let (sid, accepted_epoch, version) = (Sid(from), Epoch(1), Zxid::ZERO);
        for packet in [ToLeader::FollowerInfo { sid, accepted_epoch, version }, packet] {
            checks.on_input::<DataTree>(&Input::LearnerPacket(Link(from.into()), packet));
        }
    }

    #[test]
    fn election_needs_three_of_five_voters() {
        let elect = |voters: [u32; 3]| {
            let votes = Some([(Sid(2), voters.map(Sid).to_vec())].into());
            ActionChecks { votes, ..ActionChecks::default() }.on_elected(Sid(2), &five())
        };
        assert_eq!(
            [elect([1, 2, 5]), elect([1, 2, 6])],
            [Ok(()), Err(invariants::ZAB_ELECTION_HAS_QUORUM)]
        );
    }

    #[test]
    fn more_recent_follower_does_not_count_for_epoch() {
        let mut checks = in_role_under(1);
        let ticket = Ticket { kind: WriteKind::CurrentEpoch, reign: 1 };
        let results = [(2, 5), (3, 6), (4, 4)].map(|(from, counter)| {
            let (current_epoch, last_zxid) = (Some(Epoch(1)), Zxid::of(Epoch(1), counter));
            receive(&mut checks, from, ToLeader::AckEpoch { current_epoch, last_zxid });
            checks.on_effect::<DataTree>(&Effect::WriteCurrentEpoch(EPOCH, ticket), &five())
        });
        assert_eq!(
            results,
            [Err(invariants::ZAB_EPOCH_HAS_QUORUM), Err(invariants::ZAB_EPOCH_HAS_QUORUM), Ok(())]
        );
    }

    #[test]
    fn commit_needs_distinct_logs_in_both_configurations() {
        let (mut checks, zxid) = (in_role_under(1), Zxid::of(EPOCH, 1));
        for from in [2, 3, 3] {
            receive(&mut checks, from, ToLeader::Ack { zxid });
        }
        assert_eq!(checks.on_commit(zxid, None, &five()), Err(invariants::ZAB_COMMIT_HAS_QUORUM));
        checks.on_logged(Sid(1), zxid);
        assert_eq!(checks.on_commit(zxid, None, &five()), Ok(()));
        checks.voters = Some(Voters(0b00111));
        assert_eq!(
            checks.on_commit(zxid, Some(Voters(0b11100)), &five()),
            Err(invariants::ZAB_COMMIT_HAS_QUORUM)
        );
    }

    #[test]
    fn promise_needs_successful_write() {
        let mut checks = in_role_under(2);
        let ticket = Ticket { kind: WriteKind::AcceptedEpoch, reign: 1 };
        checks.on_input::<DataTree>(&Input::LeaderPacket(ToLearner::LeaderInfo { epoch: EPOCH }));
        let promise = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: Zxid::ZERO };
        let results = [false, true].map(|succeeded| {
            checks.on_effect::<DataTree>(&Effect::WriteAcceptedEpoch(EPOCH, ticket), &five())?;
            checks.on_input::<DataTree>(&Input::Written(ticket, succeeded));
            checks.on_effect::<DataTree>(&Effect::ToLeader(promise), &five())
        });
        assert_eq!(results, [Err(invariants::ZAB_EPOCH_IS_DURABLE), Ok(())]);
    }

    #[test]
    fn follower_applies_only_after_commit() {
        let (mut checks, zxid) = (in_role_under(2), Zxid::of(EPOCH, 1));
        assert_eq!(
            checks.on_commit(zxid, None, &five()),
            Err(invariants::ZAB_FOLLOWER_WAITS_FOR_LEADER)
        );
        checks.on_input::<DataTree>(&Input::LeaderPacket(ToLearner::Commit { zxid }));
        assert_eq!(checks.on_commit(zxid, None, &five()), Ok(()));
    }
}
