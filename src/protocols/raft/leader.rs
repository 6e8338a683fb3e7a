//! Leader: how operations get to the others, and when they are safe.
//!
//! A peer is asked one thing at a time; the answer says where its log ends.
//!
//! Here: who is asked when, and what the answers add up to.
//! Never here: how a server without a replica gets one (`Effect::Copy`), changes of the group.
//! Modelled on: Kudu `consensus_queue.cc`, `consensus_peers.cc`; `RaftConsensus::Replicate`.
//! Left out: logs that are cut at their beginning (`log_max_segments_to_retain`).

use super::messages::{Effect, Reign, Request, Update, Updated, Verdict};
use super::peer::{Exchange, Peer};
use super::replica::{Effects, Replica};
use super::types::{Content, Entry, OpId, Server, Wait};
use crate::engine::time::Monotonic;
use crate::mutation;

/// What a replica knows while it leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leading {
    pub(super) reign: Reign,
    /// The first operation of its term.
    pub(super) first: u64,
    /// The end of its own log, as far as that is written.
    pub(super) logged: OpId,
    pub(super) peers: Vec<Peer>,
}

impl<C: Clone> Replica<C> {
    /// `BecomeLeader`. Nobody is told until the first heartbeat or write.
    pub(super) fn leads(&mut self, now: Monotonic, out: &mut Effects<C>) {
        if std::mem::take(&mut self.watches) {
            out.push(Effect::Rest);
        }
        (self.leader, self.failures) = (Some(self.me), 0);
        let reign = Reign { term: self.standing.term, peers: 0 };
        let (first, logged) = (self.last().index + 1, OpId::NONE);
        self.leading = Some(Leading { reign, first, logged, peers: Vec::new() });
        out.push(Effect::Leads);
        out.push(Effect::Changed);
        self.meets_peers(now, out);
        self.append_own(Content::NoOp, out);
    }

    /// `RefreshConsensusQueueAndPeers`
    pub(super) fn meets_peers(&mut self, now: Monotonic, out: &mut Effects<C>) {
        let (next, me) = (self.last().index + 1, self.me);
        let others: Vec<Server> =
            self.config().members.iter().map(|member| member.server).collect();
        let Some(leading) = &mut self.leading else { return };
        leading.reign.peers += 1;
        let others = others.into_iter().filter(|other| *other != me);
        leading.peers = others.map(|other| Peer::new(other, next, now)).collect();
        let beat = Wait::about(self.settings.heartbeat);
        out.extend(leading.peers.iter().map(|peer| Effect::Beat(peer.server, beat)));
    }

    pub(super) fn append_own(&mut self, content: Content<C>, out: &mut Effects<C>) -> OpId {
        let id = OpId { term: self.standing.term, index: self.last().index + 1 };
        self.append(vec![Entry { id, content }], out);
        out.push(Effect::Log(id));
        id
    }

    /// `Replicate`. None: it does not lead.
    pub fn write(&mut self, write: C, now: Monotonic, out: &mut Effects<C>) -> Option<OpId> {
        self.leading.as_ref()?;
        let id = self.append_own(Content::Write(write), out);
        self.signal(now, out);
        Some(id)
    }

    /// A peer's heartbeat is due.
    pub fn beats(&mut self, to: Server, now: Monotonic, out: &mut Effects<C>) {
        let Some(at) = self.peer(to) else { return };
        out.push(Effect::Beat(to, Wait::about(self.settings.heartbeat)));
        self.ask(at, true, now, out);
    }

    pub(super) fn peer(&self, server: Server) -> Option<usize> {
        self.leading.as_ref()?.peers.iter().position(|peer| peer.server == server)
    }

    /// `SignalRequest`: whoever lacks something gets it.
    pub(super) fn signal(&mut self, now: Monotonic, out: &mut Effects<C>) {
        for at in 0..self.leading.as_ref().map_or(0, |leading| leading.peers.len()) {
            if !mutation!("raft/replicate-on-heartbeat") {
                self.ask(at, false, now, out);
            }
        }
    }

    /// `SendNextRequest`
    fn ask(&mut self, at: usize, is_due: bool, now: Monotonic, out: &mut Effects<C>) {
        let (last, committed, batch_max) = (self.last(), self.committed, self.settings.batch_max);
        let Some(leading) = &mut self.leading else { return };
        let (reign, peer) = (leading.reign, &mut leading.peers[at]);
        if peer.is_asked || (peer.has_failed && !is_due) {
            return;
        }
        if peer.looks(now, self.settings.unavailable_max) {
            out.push(Effect::Changed);
        }
        let (server, next, exchange) = (peer.server, peer.next, peer.exchange);
        if exchange == Exchange::NoReplica {
            peer.exchange = Exchange::Bad; // until it says that it has one
            return out.push(Effect::Copy(server));
        }
        let is_new = exchange == Exchange::New;
        let before = if is_new { last } else { self.id_at(next - 1).unwrap_or(last) };
        let entries: Vec<_> = match is_new {
            true => Vec::new(),
            false => self.from(next).iter().take(batch_max).cloned().collect(),
        };
        let Some(at) = self.peer(server) else { return };
        let Some(peer) = self.leading.as_mut().map(|leading| &mut leading.peers[at]) else {
            return;
        };
        let has_news = !entries.is_empty() || peer.told < committed;
        if !has_news && !is_due && !is_new {
            return;
        }
        (peer.is_asked, peer.told) = (true, committed);
        if has_news {
            out.push(Effect::Beat(server, Wait::about(self.settings.heartbeat)));
        }
        let update = Update { reign, before, entries, committed };
        out.push(Effect::Ask(server, Request::Update(update)));
    }

    /// A peer has answered.
    pub fn hears_peer(
        &mut self,
        from: Server,
        answer: Updated,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        let has = |id: OpId| self.id_at(id.index) == Some(id);
        let (has_all, has_some) = (has(answer.last), answer.last_from_leader != OpId::NONE);
        let Some(at) = self.peer(from) else { return };
        let Some(leading) = self.leading.as_mut().filter(|it| it.reign == answer.reign) else {
            return;
        };
        let peer = &mut leading.peers[at];
        (peer.is_asked, peer.has_failed) = (false, false);
        (peer.heard, peer.knows) = (now, answer.committed);
        let before = peer.received;
        peer.exchange = match answer.verdict {
            Verdict::Accepted => Exchange::Fine,
            Verdict::DoesNotFit | Verdict::OldTerm => Exchange::Bad,
        };
        if has_all {
            peer.received = answer.last;
        } else if has_some {
            peer.received = answer.last_from_leader;
        }
        let goes_on = if has_all || has_some { peer.received.index } else { peer.knows };
        peer.next = goes_on + 1;
        match answer.verdict {
            Verdict::OldTerm if self.standing.term < answer.term => {
                self.advance(answer.term, true, out);
            }
            Verdict::OldTerm => {}
            Verdict::DoesNotFit => self.ask(at, true, now, out),
            Verdict::Accepted => {
                self.promotes(from, (before, answer), now, out);
                self.counts_copies(now, out);
                let Some(at) = self.peer(from) else { return };
                let last = self.last().index;
                let peer = self.leading.as_ref().map(|leading| &leading.peers[at]);
                if peer.is_some_and(|peer| peer.knows < self.committed || peer.next <= last) {
                    self.ask(at, true, now, out);
                }
            }
        }
    }

    /// Its own log is written up to here.
    pub fn logged(&mut self, id: OpId, now: Monotonic, out: &mut Effects<C>) {
        if let Some(leading) = self.leading.as_mut().filter(|it| it.reign.term == id.term) {
            leading.logged = leading.logged.max(id);
            self.counts_copies(now, out);
        }
    }

    /// `AdvanceQueueWatermark`: what a majority has is safe, and what comes before it.
    fn counts_copies(&mut self, now: Monotonic, out: &mut Effects<C>) {
        let Some(leading) = &self.leading else { return };
        let received = leading.peers.iter().map(|peer| peer.received.index);
        if received.fold(leading.logged.index, u64::max) <= self.committed {
            return; // as after most heartbeats
        }
        let config = self.config();
        let fine = leading
            .peers
            .iter()
            .filter(|peer| peer.exchange == Exchange::Fine && config.is_voter(peer.server));
        let mut copies: Vec<u64> = fine.map(|peer| peer.received.index).collect();
        copies.push(leading.logged.index);
        copies.sort_unstable_by_key(|copy| std::cmp::Reverse(*copy));
        let Some(reached) = copies.get(config.majority() - 1).copied() else { return };
        let is_own = leading.first <= reached || !self.settings.rules.commits_own_term_alone;
        if is_own && self.committed < reached {
            self.commit(reached, out);
            self.signal(now, out);
        }
    }
}
