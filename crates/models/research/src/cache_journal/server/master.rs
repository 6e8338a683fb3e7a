//! The master's side: executes requests and streams writes to its replicas.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Monotonic, SimDuration};

use super::Options;
use super::store::Store;
use crate::cache_journal::messages::{Message, Offset, Outgoing};
use crate::journal::edit_log::{Request, Thread};

#[derive(Clone, Copy)]
struct Online {
    acknowledged: Option<u64>,
    acknowledged_at: Monotonic,
}

#[derive(Clone)]
pub(super) struct Master {
    options: Options,
    online: OrdMap<ProcessId, Online>,
    /// Replicas that wait for a snapshot, and since when.
    syncing: OrdMap<ProcessId, Monotonic>,
    /// Replies, each with the offset that replicas must acknowledge first.
    waiting: OrdMap<(ProcessId, Thread), (u64, Message)>,
    pinged_at: Monotonic,
}

impl Master {
    pub(super) const fn new(options: Options) -> Master {
        Master {
            options,
            online: OrdMap::new(),
            syncing: OrdMap::new(),
            waiting: OrdMap::new(),
            pinged_at: Monotonic::from_nanos(0),
        }
    }

    pub(super) const fn connected_replicas(&self) -> usize {
        self.online.len()
    }

    pub(super) fn on_message(
        &mut self,
        from: ProcessId,
        message: Message,
        store: &mut Store,
        ctx: &mut Ctx<'_>,
    ) {
        let now = ctx.now().monotonic;
        if let Message::Eval(request) = message {
            self.on_request(&request, store, ctx);
        } else if let Message::Psync(offset) = message {
            self.on_psync(from, offset, store, now);
        } else if let Message::Ack(offset) = message {
            match self.online.get_mut(&from).filter(|_| offset.id == store.backlog.end.id) {
                Some(replica) => {
                    *replica = Online { acknowledged: Some(offset.bytes), acknowledged_at: now }
                }
                None => store.wal.hold(Outgoing::Reply(from, Message::Error("not a replica"))),
            }
        }
        let wait_replicas = self.options.wait_replicas;
        let ready = self.waiting.extract(|_, (required, _)| {
            let offsets = self.online.values().filter_map(|replica| replica.acknowledged);
            wait_replicas <= offsets.filter(|it| *required <= *it).count() as u64
        });
        for ((client, _), (_, reply)) in ready {
            store.wal.hold(Outgoing::Reply(client, reply));
        }
    }

    fn has_enough_replicas(&self, now: Monotonic) -> bool {
        let Options { min_replicas, max_lag, .. } = self.options;
        // Redis measures the lag in whole seconds.
        let limit = max_lag.saturating_add(SimDuration::from_secs(1));
        let good = self.online.values().filter(|it| now.since(it.acknowledged_at) < limit);
        max_lag.is_zero() || min_replicas <= good.count() as u64
    }

    fn on_request(&mut self, request: &Request, store: &mut Store, ctx: &mut Ctx<'_>) {
        let (id, read) = (request.id, store.log.query(&request.op));
        if read.is_none() && !store.log.has_executed(id) {
            if !self.has_enough_replicas(ctx.now().monotonic) {
                return store.wal.hold(Outgoing::Reply(id.client.0, Message::Error("NOREPLICAS")));
            }
            let start = store.backlog.end;
            store.write(request, ctx);
            self.stream(&Message::Stream(start, Some(request.clone())), store);
        }
        if let Some(reply) = read.or_else(|| store.log.execute(request)) {
            self.waiting.insert(id.client, (store.backlog.end.bytes, Message::Result(id, reply)));
        }
    }

    fn stream(&self, message: &Message, store: &mut Store) {
        self.online.keys().for_each(|to| store.wal.hold(Outgoing::Reply(*to, message.clone())));
    }

    fn on_psync(&mut self, from: ProcessId, offset: Offset, store: &mut Store, now: Monotonic) {
        let Some(writes) = store.backlog.after(offset) else {
            self.online.remove(&from);
            self.syncing.entry(from).or_insert(now);
            return;
        };
        self.online.insert(from, Online { acknowledged: None, acknowledged_at: now });
        let reply = Message::Continue { from: offset.bytes, id: store.backlog.end.id, writes };
        store.wal.hold(Outgoing::Reply(from, reply));
    }

    pub(super) fn on_closed(&mut self, peer: ProcessId) {
        self.online.remove(&peer);
        self.syncing.remove(&peer);
    }

    pub(super) fn on_cron(&mut self, store: &mut Store, now: Monotonic) {
        self.online.retain(|_, it| now.since(it.acknowledged_at) <= self.options.timeout);
        if self.syncing.values().any(|since| self.options.sync_delay <= now.since(*since)) {
            let snapshot = Message::FullResync(store.backlog.end, Arc::new(store.log.clone()));
            for replica in std::mem::take(&mut self.syncing).into_keys() {
                self.online.insert(replica, Online { acknowledged: None, acknowledged_at: now });
                store.wal.hold(Outgoing::Reply(replica, snapshot.clone()));
            }
        }
        if self.options.ping_period <= now.since(self.pinged_at) {
            self.pinged_at = now;
            self.stream(&Message::Stream(store.backlog.end, None), store);
        }
    }
}
