//! The group coordinator, with the classic rebalance protocol: `GroupCoordinator`.
//!
//! It runs on the leader of a partition of `__consumer_offsets`. Members and offsets are records of
//! that partition, so they are as durable as any record with acks=all. One exchange stands for
//! `JoinGroup` and `SyncGroup`.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, SimDuration, Tag, Timer};
use hadr_core::mutation;

use super::replica::Replica;
use super::replica_manager::ReplicaManager;
use crate::long_poll::exchange;
use crate::network::{Caller, Channel, Network};
use crate::protocol::record::{Generation, GroupId, LogRecord, Member, Offsets, Value};
use crate::wire::{Error, GroupRequest, Response};
use crate::{action_checks, tags};

#[derive(Clone)]
struct Session {
    member: Member,
    expiry: Timer,
    /// Its join request, which is answered when the rebalance ends.
    joining: Option<Caller>,
}

fn session_tag(member: Member) -> Tag {
    let key = u64::from(member.incarnation) << 32 | u64::from(member.process.0);
    Tag::with(tags::GROUP_SESSION, key)
}

impl Session {
    fn renew(&mut self, ctx: &mut Ctx<'_>) {
        let heartbeats = exchange(self.member.process, ctx.me(), Channel::Group);
        ctx.resume_heartbeats(heartbeats);
        ctx.rearm(&mut self.expiry, self.member.session_timeout, session_tag(self.member));
        ctx.watch_heartbeats(heartbeats, self.expiry, self.member.session_timeout);
    }
}

#[derive(Clone, Default)]
struct Group {
    generation: u32,
    sessions: Vec<Session>,
    is_rebalancing: bool,
    /// The wait of a new group for further members.
    initial_delay: Option<Timer>,
    offsets: OrdMap<usize, usize>,
}

impl Group {
    fn rebalance(&mut self, ctx: &mut Ctx<'_>) {
        self.is_rebalancing = true;
        ctx.end_steady_period(); // Members learn of it from their heartbeats.
    }

    fn session(&mut self, member: Member, generation: u32) -> Result<&mut Session, Error> {
        // The member's partitions may have moved, and it must not overwrite their new offsets.
        let is_current = generation == self.generation;
        let session = self.sessions.iter_mut().find(|session| session.member == member);
        session.filter(|_| is_current).ok_or(Error::UnknownMember)
    }

    fn may_commit(&mut self, by: Option<(Member, u32)>) -> Result<(), Error> {
        if let Some((member, generation)) = by {
            return self.session(member, generation).map(drop);
        }
        // A mirror must not move the offsets of a group that is running here.
        let is_active = mutation!("kafka/alter-active-group", !self.sessions.is_empty(), false);
        if is_active { Err(Error::UnknownMember) } else { Ok(()) }
    }
}

fn commits(replica: &Replica, group: GroupId) -> impl Iterator<Item = &Offsets> {
    replica.stored.log.entries.iter().filter_map(move |entry| {
        let Value::Offsets(id, offsets) = &entry.value.value else { return None };
        (*id == group).then_some(offsets)
    })
}

#[derive(Clone)]
pub(super) struct Coordinator {
    pub(super) partition: usize,
    initial_delay: SimDuration,
    /// The leader epoch in which the groups were loaded.
    loaded_in: Option<u32>,
    /// The end of the records whose offsets are in `groups`.
    applied: usize,
    groups: OrdMap<GroupId, Group>,
}

impl Coordinator {
    pub(super) const fn new(partition: usize, initial_delay: SimDuration) -> Coordinator {
        Coordinator { partition, initial_delay, loaded_in: None, applied: 0, groups: OrdMap::new() }
    }

    fn unload(&mut self, net: &Network, ctx: &mut Ctx<'_>) {
        for group in std::mem::take(&mut self.groups).into_values() {
            ctx.cancel(group.initial_delay.unwrap_or(Timer::NONE));
            for session in group.sessions {
                ctx.cancel(session.expiry);
                if let Some(caller) = session.joining {
                    net.respond(caller, Response::Failed(Error::NotLeader), ctx);
                }
            }
        }
        self.applied = 0;
    }

    /// Reads to the log's end, because a new leader's high watermark may be behind commits that its
    /// predecessor acknowledged. Every member gets a whole new session.
    fn load(&mut self, replica: &Replica, ctx: &mut Ctx<'_>) {
        let log = &replica.stored.log;
        for entry in log.entries.iter() {
            if let Value::Members(id, generation) = &entry.value.value {
                let group = self.groups.entry(*id).or_default();
                let session = |member: &Member| Session {
                    member: *member,
                    expiry: Timer::NONE,
                    joining: None,
                };
                group.generation = generation.number;
                group.sessions = generation.members.iter().map(session).collect();
            }
        }
        for group in self.groups.values_mut() {
            group.sessions.iter_mut().for_each(|session| session.renew(ctx));
        }
        self.applied = mutation!("kafka/coordinator-skips-old-offsets", 0, log.end_offset());
        self.apply_offsets(replica, log.end_offset());
    }

    fn apply_offsets(&mut self, replica: &Replica, end: usize) {
        let entries = replica.stored.log.entries.iter_from(self.applied);
        for entry in entries.take(end.saturating_sub(self.applied)) {
            if let Value::Offsets(id, offsets) = &entry.value.value {
                self.groups.entry(*id).or_default().offsets.extend(offsets.iter().copied());
            }
        }
        self.applied = self.applied.max(end);
    }

    pub(super) fn on_request(
        &mut self,
        caller: Caller,
        (id, request): (GroupId, GroupRequest),
        manager: &mut ReplicaManager,
        ctx: &mut Ctx<'_>,
    ) -> Result<Option<Response>, Error> {
        self.loaded_in.ok_or(Error::NotLeader)?;
        let replica = &manager.replicas[&self.partition];
        self.apply_offsets(replica, replica.stored.high_watermark);

        let group = self.groups.entry(id).or_default();
        match request {
            GroupRequest::Join(member) => {
                if group.sessions.is_empty() {
                    let tag = Tag::with(tags::GROUP_DELAY, id.0.into());
                    group.initial_delay = Some(ctx.arm(self.initial_delay, tag));
                }
                let joined = Session { member, expiry: Timer::NONE, joining: Some(caller) };
                match group.sessions.iter_mut().find(|session| session.member == member) {
                    Some(known) => _ = ctx.cancel(std::mem::replace(known, joined).expiry),
                    None => group.sessions.push(joined),
                }
                group.rebalance(ctx);
                Ok(None)
            }
            GroupRequest::Heartbeat(member, generation) => {
                group.session(member, generation)?.renew(ctx);
                if group.is_rebalancing {
                    Err(Error::Rebalancing)
                } else {
                    Ok(Some(Response::Done))
                }
            }
            GroupRequest::Commit { by, offsets } => {
                group.may_commit(by)?;
                let record = LogRecord::internal(Value::Offsets(id, offsets.clone()));
                let replies = vec![(caller, Response::Offsets(offsets))];
                manager.store(self.partition, record, replies, ctx);
                Ok(None)
            }
            GroupRequest::FetchOffsets { acknowledged } => {
                let offsets =
                    group.offsets.iter().map(|(partition, at)| (*partition, *at)).collect();
                if let Some(acknowledged) = acknowledged {
                    let stored = commits(replica, id);
                    ctx.check(action_checks::may_return_offsets(stored, &acknowledged, &offsets));
                }
                Ok(Some(Response::Offsets(offsets)))
            }
        }
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        for (id, group) in self.groups.iter_mut() {
            if tag == Tag::with(tags::GROUP_DELAY, id.0.into()) {
                group.initial_delay = None;
            }
            let is_expired = |session: &Session| session_tag(session.member) == tag;
            if let Some(index) = group.sessions.iter().position(is_expired) {
                group.sessions.remove(index);
                group.rebalance(ctx);
            }
        }
    }

    pub(super) fn poll(&mut self, manager: &mut ReplicaManager, net: &Network, ctx: &mut Ctx<'_>) {
        let Some(replica) = manager.replicas.get(&self.partition) else { return };
        if std::mem::replace(&mut self.loaded_in, replica.leads_since()) != self.loaded_in {
            self.unload(net, ctx);
            if self.loaded_in.is_some() {
                self.load(replica, ctx);
            }
        }

        for (id, group) in self.groups.iter_mut().filter(|(_, group)| group.is_rebalancing) {
            // A member that has not joined again may still be reading its partitions.
            let is_awaited = |session: &Session| session.joining.is_none();
            if group.initial_delay.is_some() || group.sessions.iter().any(is_awaited) {
                continue;
            }
            (group.is_rebalancing, group.generation) = (false, group.generation + 1);
            let (generation, size) = (group.generation, group.sessions.len());
            let mut replies = Vec::new();
            for (rank, session) in group.sessions.iter_mut().enumerate() {
                session.renew(ctx);
                let joined = Response::Joined { generation, rank, size };
                replies.extend(session.joining.take().map(|caller| (caller, joined)));
            }
            let members = group.sessions.iter().map(|session| session.member).collect();
            let value = Value::Members(*id, Arc::new(Generation { number: generation, members }));
            manager.store(self.partition, LogRecord::internal(value), replies, ctx);
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;

    use super::*;

    const MEMBER: Member =
        Member { process: ProcessId(1), incarnation: 2, session_timeout: SimDuration::ZERO };

    fn active() -> Group {
        let session = Session { member: MEMBER, expiry: Timer::NONE, joining: None };
        Group { generation: 5, sessions: vec![session], ..Group::default() }
    }

    #[test]
    fn admin_client_cannot_move_the_offsets_of_an_active_group() {
        assert_eq!(Group::default().may_commit(None), Ok(()));
        assert_eq!(active().may_commit(None), Err(Error::UnknownMember));
    }

    #[test]
    fn only_a_member_of_the_current_generation_commits() {
        let earlier = Member { incarnation: 1, ..MEMBER };
        let results =
            [(MEMBER, 5), (MEMBER, 4), (earlier, 5)].map(|by| active().may_commit(Some(by)));
        assert_eq!(results.map(|result| result.is_ok()), [true, false, false]);
    }
}
