//! Sends batches of requests to ZooKeeper: `ZooKeeperClient` and `retryRequestsUntilConnected`.
//!
//! At most `zookeeper.max.in.flight.requests` are unanswered, which is why a controller failover
//! takes longer with more partitions.

use std::collections::VecDeque;

use hadr_core::collections::OrdSet;
use hadr_core::engine::Ctx;
use hadr_zookeeper::api::{ZkError, ZkRequest, ZkResult};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

#[derive(Clone)]
pub(super) struct Reply {
    pub(super) result: ZkResult,
    pub(super) zxid: u64,
}

#[derive(Clone)]
pub(crate) struct Session {
    pub(crate) client: ZkClientLib,
    in_flight_max: u64,
    /// The requests without a reply, of which the first are in flight.
    requests: VecDeque<ZkRequest>,
    in_flight: OrdSet<RequestId>,
    replies: Vec<Reply>,
    is_closing: bool,
}

impl Session {
    pub(super) fn new(options: ZkOptions, in_flight_max: u64) -> Session {
        Session {
            client: ZkClientLib::new(options),
            in_flight_max,
            requests: VecDeque::new(),
            in_flight: OrdSet::new(),
            replies: Vec::new(),
            is_closing: false,
        }
    }

    /// Starts a batch, and abandons the previous one.
    pub(super) fn submit(&mut self, requests: impl IntoIterator<Item = ZkRequest>) {
        self.requests = requests.into_iter().collect();
        self.in_flight.clear();
        self.replies.clear();
    }

    pub(super) fn is_busy(&self) -> bool {
        !self.requests.is_empty()
    }

    /// The replies to a completed batch, in the order of its requests.
    pub(super) fn take_replies(&mut self) -> Vec<Reply> {
        std::mem::take(&mut self.replies)
    }

    pub(crate) fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.is_closing = true;
        self.client.close(ctx);
    }

    /// Collects replies, and returns the next other event.
    pub(super) fn next_event(&mut self) -> Option<ZkEvent> {
        loop {
            let event = self.client.poll()?;
            let ZkEvent::Reply { id, result } = event else { return Some(event) };
            if !self.in_flight.remove(&id) {
                continue;
            }
            if let Err(ZkError::ConnectionLoss | ZkError::SessionExpired | ZkError::SessionMoved) =
                result
            {
                self.in_flight.clear();
            } else {
                self.requests.pop_front();
                self.replies.push(Reply { result, zxid: self.client.last_zxid() });
            }
        }
    }

    pub(super) fn send(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(request) = self.requests.get(self.in_flight.len())
            && (self.in_flight.len() as u64) < self.in_flight_max
            && self.client.is_connected()
            && !self.is_closing
        {
            self.in_flight.insert(self.client.request(request.clone(), ctx));
        }
    }
}
