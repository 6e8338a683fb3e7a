//! Lists the registered servers with a short-lived ZooKeeper session, as the JDBC driver's
//! `ZooKeeperHiveClientHelper` does for each connection attempt.

use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration, Tag, Timer};
use hadr_zookeeper::api::{ZkAnswer, ZkError};
use hadr_zookeeper::client_lib::{ZkClientLib, ZkEvent};

use crate::registration::{Discovery, Instance};

/// Curator's connection timeout of 15 s, for the first attempt and three retries.
const TIMEOUT: SimDuration = SimDuration::from_secs(60);

#[derive(Clone)]
pub(crate) struct Lookup {
    discovery: Discovery,
    zookeeper: ZkClientLib,
    timeout_kind: u32,
    /// Set during a lookup.
    timeout: Option<Timer>,
    is_closing: bool,
    /// The candidates, once known. Empty if ZooKeeper is unavailable.
    pub(crate) result: Option<Vec<Instance>>,
}

impl Lookup {
    pub(crate) const TIMER_KINDS: u32 = ZkClientLib::TIMER_KINDS + 1;

    pub(crate) fn new(discovery: Discovery, base_kind: u32) -> Lookup {
        Lookup {
            zookeeper: discovery.client(base_kind + 1),
            discovery,
            timeout_kind: base_kind,
            timeout: None,
            is_closing: false,
            result: None,
        }
    }

    pub(crate) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.timeout = Some(ctx.arm(TIMEOUT, Tag::new(self.timeout_kind)));
        if !self.is_closing {
            self.zookeeper.start(ctx);
        }
    }

    /// Ends a lookup in progress, without a result.
    pub(crate) fn cancel(&mut self, ctx: &mut Ctx<'_>) {
        if self.timeout.is_some() {
            self.finish(Vec::new(), ctx);
            self.result = None;
            self.poll(ctx);
        }
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let is_own = self.zookeeper.on_connection(conn, event, ctx);
        self.poll(ctx);
        is_own
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if !self.zookeeper.on_timer(tag, ctx) {
            ctx.log_error("Unable to read HiveServer2 configs from ZooKeeper");
            self.finish(Vec::new(), ctx);
        }
        self.poll(ctx);
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(event) = self.zookeeper.poll() {
            match event {
                ZkEvent::Closed => {
                    self.is_closing = false;
                    if self.timeout.is_some() {
                        self.zookeeper.start(ctx);
                    }
                }
                _ if self.is_closing || self.timeout.is_none() => {}
                ZkEvent::Expired => self.zookeeper.start(ctx),
                ZkEvent::SyncConnected => {
                    self.zookeeper.get_children(&self.discovery.namespace, false, ctx);
                }
                ZkEvent::Reply { result: Ok(ZkAnswer::Children(children, _)), .. } => {
                    self.on_listed(Instance::all(&children), ctx)
                }
                ZkEvent::Reply { result: Err(ZkError::NoNode), .. } => {
                    self.on_listed(Vec::new(), ctx)
                }
                ZkEvent::Reply { .. } | ZkEvent::Disconnected | ZkEvent::Watch { .. } => {}
            }
        }
    }

    fn on_listed(&mut self, mut instances: Vec<Instance>, ctx: &mut Ctx<'_>) {
        if instances.is_empty() {
            ctx.log_error("no HiveServer2 is registered in ZooKeeper");
        }
        if self.discovery.is_active_passive {
            instances.truncate(1);
        }
        self.finish(instances, ctx);
    }

    fn finish(&mut self, instances: Vec<Instance>, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timeout.take().unwrap_or(Timer::NONE));
        self.result = Some(instances);
        if !std::mem::replace(&mut self.is_closing, true) {
            self.zookeeper.close(ctx);
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.zookeeper
            .tag_name(tag)
            .or((tag.kind == self.timeout_kind).then_some("jdbc discovery timeout"))
    }
}
