//! The replica's side: resynchronizes with its master and applies the replication stream.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic};

use super::Options;
use super::store::Store;
use crate::cache_journal::messages::{Message, Outgoing};
use crate::cache_journal::system::{DISCARDED, RESYNCED};
use crate::journal::record;

#[derive(Clone)]
pub(super) struct Replica {
    options: Options,
    pub(super) master: ProcessId,
    pub(super) link_down_since: Option<Monotonic>,
    received_at: Monotonic,
}

impl Replica {
    pub(super) fn connect(
        master: ProcessId,
        options: Options,
        store: &mut Store,
        now: Monotonic,
    ) -> Replica {
        let mut replica = Replica { options, master, link_down_since: Some(now), received_at: now };
        replica.on_cron(store, now);
        replica
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the other messages are not for a replica")]
    pub(super) fn on_message(
        &mut self,
        from: ProcessId,
        message: Message,
        store: &mut Store,
        ctx: &mut Ctx<'_>,
    ) {
        let now = ctx.now().monotonic;
        match message {
            Message::Eval(_) | Message::Psync(_) | Message::Ack(_) => {
                store.wal.hold(Outgoing::Reply(from, Message::Error("READONLY")));
            }
            _ if from != self.master => {}
            Message::Continue { from, id, writes } if from == store.backlog.end.bytes => {
                store.backlog.switch_id(id);
                writes.iter().for_each(|write| store.write(write, ctx));
                self.on_resynchronized(false, store, ctx);
            }
            Message::FullResync(offset, log) => {
                if log.last_txid() < store.log.last_txid() {
                    record(DISCARDED, [log.last_txid() + 1, store.log.last_txid()], ctx);
                }
                store.log = Arc::unwrap_or_clone(log);
                store.backlog.reset(offset);
                store.save(ctx);
                self.on_resynchronized(true, store, ctx);
            }
            Message::Stream(start, write) if start == store.backlog.end => {
                self.received_at = now;
                write.iter().for_each(|write| store.write(write, ctx));
                // `WAIT` adds `REPLCONF GETACK` to the stream.
                if 0 < self.options.wait_replicas {
                    self.acknowledge(store);
                }
            }
            Message::Stream(..) | Message::Error(_) => self.on_closed(from, now),
            _ => {}
        }
    }

    fn on_resynchronized(&mut self, is_full: bool, store: &mut Store, ctx: &mut Ctx<'_>) {
        self.received_at = ctx.now().monotonic;
        if self.link_down_since.take().is_some() {
            record(RESYNCED, [self.master.0.into(), is_full.into()], ctx);
        }
        self.acknowledge(store);
    }

    fn acknowledge(&self, store: &mut Store) {
        store.wal.hold(Outgoing::Send(self.master, Message::Ack(store.backlog.end)));
    }

    pub(super) fn on_closed(&mut self, peer: ProcessId, now: Monotonic) {
        if peer == self.master {
            self.link_down_since.get_or_insert(now);
        }
    }

    pub(super) fn on_cron(&mut self, store: &mut Store, now: Monotonic) {
        if self.options.timeout < now.since(self.received_at) {
            self.on_closed(self.master, now);
        }
        match self.link_down_since {
            Some(_) => {
                store.wal.hold(Outgoing::Send(self.master, Message::Psync(store.backlog.end)))
            }
            None => self.acknowledge(store),
        }
    }
}
