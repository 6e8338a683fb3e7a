//! Keeps a server's ephemeral sequential znode in ZooKeeper, as Curator's `PersistentNode` does.
//!
//! In active/passive mode the znodes also form a `LeaderLatch`: the lowest sequence number leads,
//! and a leader steps down as soon as it is disconnected.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Tag};
use hadr_core::history::{Role, Term};
use hadr_core::model::{Placed, Population};
use hadr_core::mutation;
use hadr_hms::service_keys as keys;
use hadr_zookeeper::api::{
    CLIENT_PORT, ZkAnswer, ZkError, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use crate::{action_checks, events};

/// Where servers register.
#[derive(Clone, Debug)]
pub(crate) struct Discovery {
    zookeeper: ZkOptions,
    pub(crate) namespace: ZnodePath,
    pub(crate) is_active_passive: bool,
}

impl Discovery {
    /// Returns `None` if discovery is off.
    pub(crate) fn read(
        placed: &Placed,
        population: &Population,
    ) -> Result<Option<Discovery>, String> {
        let config = &placed.config;
        if !config.get(keys::DISCOVERY) {
            return Ok(None);
        }
        let servers = population.serving_or_first("zookeeper", placed.group.as_deref());
        if servers.is_empty() {
            return Err(format!(
                "{} requires ZooKeeper; add it to the scenario",
                keys::DISCOVERY.name
            ));
        }
        let name = config.get(keys::NAMESPACE).trim_matches('/').replace('/', "-");
        if name.is_empty() {
            return Err(format!("{} is empty; name a znode", keys::NAMESPACE.name));
        }
        let servers = servers.iter().map(|server| (server.process, CLIENT_PORT)).collect();
        Ok(Some(Discovery {
            zookeeper: ZkOptions {
                servers,
                session_timeout: config.get(keys::SESSION_TIMEOUT),
                silence_max: None,
                base_kind: 0,
            },
            namespace: format!("/{name}").into(),
            is_active_passive: config.get(keys::ACTIVE_PASSIVE),
        }))
    }

    /// Makes clients reach the ensemble through DNS names.
    pub(crate) fn through(mut self, names: &[ProcessId]) -> Discovery {
        if !names.is_empty() {
            self.zookeeper.servers = names.iter().map(|name| (*name, CLIENT_PORT)).collect();
        }
        self
    }

    pub(crate) fn client(&self, base_kind: u32) -> ZkClientLib {
        ZkClientLib::new(ZkOptions { base_kind, ..self.zookeeper.clone() })
    }
}

/// A registered server, parsed from the name of its znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Instance {
    pub(crate) sequence: u64,
    pub(crate) server: ProcessId,
    session: u64,
}

impl Instance {
    /// Oldest first.
    pub(crate) fn all(children: &[ZnodePath]) -> Vec<Instance> {
        let mut all = Vec::from_iter(children.iter().filter_map(|name| {
            let mut fields =
                name.split(';').map(|field| field.split_once('=')?.1.parse::<u64>().ok());
            let server = ProcessId(fields.next()??.try_into().ok()?);
            Some(Instance { server, session: fields.next()??, sequence: fields.next()?? })
        }));
        all.sort_unstable();
        all
    }
}

#[derive(Clone)]
pub(crate) struct Registration {
    pub(crate) discovery: Discovery,
    zookeeper: ZkClientLib,
    /// The latest request. Replies to earlier ones are outdated.
    request: Option<RequestId>,
    is_closed: bool,
    /// Set while this server holds the latch or waits for it.
    pub(crate) role: Option<(Role, Term)>,
    connection: action_checks::Connection,
}

impl Registration {
    pub(crate) fn new(discovery: Discovery, base_kind: u32) -> Registration {
        Registration {
            zookeeper: discovery.client(base_kind),
            discovery,
            request: None,
            is_closed: false,
            role: None,
            connection: action_checks::Connection::default(),
        }
    }

    pub(crate) fn start(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_closed {
            self.zookeeper.start(ctx);
        }
    }

    /// Ends the session, which removes the znode.
    pub(crate) fn close(&mut self, ctx: &mut Ctx<'_>) {
        (self.is_closed, self.role) = (true, None);
        self.zookeeper.close(ctx);
    }

    pub(crate) const fn is_removed(&self) -> bool {
        self.is_closed && !self.zookeeper.is_alive()
    }

    /// Returns whether the input is the ZooKeeper client's.
    pub(crate) fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        let is_own = if let Input::Connection(conn, event) = input {
            self.zookeeper.on_connection(conn, event, ctx)
        } else {
            matches!(input, Input::Timer(tag) if self.zookeeper.on_timer(tag, ctx))
        };
        while let Some(event) = self.zookeeper.poll() {
            self.connection.on_event(&event);
            match event {
                _ if self.is_closed => {}
                ZkEvent::SyncConnected | ZkEvent::Watch { .. } => self.list(ctx),
                // The session may expire unnoticed, and the next server then leads.
                ZkEvent::Disconnected if mutation!("hiveserver2/lead-while-disconnected") => {}
                ZkEvent::Disconnected => self.role = None,
                ZkEvent::Expired => {
                    self.role = None;
                    self.start(ctx);
                }
                ZkEvent::Reply { id, result } => self.on_reply(id, result, ctx),
                ZkEvent::Closed => {}
            }
        }
        if let Some((Role::Active, _)) = self.role {
            ctx.check(self.connection.may_lead());
        }
        is_own
    }

    fn list(&mut self, ctx: &mut Ctx<'_>) {
        let Discovery { namespace, is_active_passive: watch, .. } = &self.discovery;
        self.request = Some(self.zookeeper.get_children(namespace, *watch, ctx));
    }

    fn on_reply(&mut self, id: RequestId, result: ZkResult, ctx: &mut Ctx<'_>) {
        let namespace = &self.discovery.namespace;
        if matches!(&result, Ok(ZkAnswer::Created(path)) if path != namespace) {
            events::record(events::REGISTERED, &[], ctx);
        }
        match result {
            _ if self.request != Some(id) => {}
            Ok(ZkAnswer::Children(children, _)) => self.on_children(&children, ctx),
            Ok(_) | Err(ZkError::NodeExists) => self.list(ctx),
            Err(ZkError::NoNode) => {
                self.request = Some(self.zookeeper.create(
                    namespace,
                    ZnodeData::default(),
                    ZnodeMode::PERSISTENT,
                    ctx,
                ))
            }
            // The next connection lists the znodes again.
            Err(_) => {}
        }
    }

    fn on_children(&mut self, children: &[ZnodePath], ctx: &mut Ctx<'_>) {
        let (instances, session) = (Instance::all(children), self.zookeeper.session());
        let position = instances.iter().position(|instance| instance.session == session);
        self.role = position.filter(|_| self.discovery.is_active_passive).map(|position| {
            let is_first = mutation!("hiveserver2/lead-with-any-znode", position == 0, true);
            let role = if is_first { Role::Active } else { Role::Standby };
            (role, Term(instances[position].sequence + 1))
        });
        if let Some((Role::Active, _)) = self.role {
            ctx.check(action_checks::lead(children, session));
        }
        if position.is_none() {
            let (namespace, me) = (&self.discovery.namespace, ctx.me().0);
            let path = format!("{namespace}/server={me};session={session};sequence=").into();
            let mode = ZnodeMode { ephemeral: true, sequential: true };
            self.request = Some(self.zookeeper.create(
                &path,
                ZnodeData { word: me.into(), bytes: 200 },
                mode,
                ctx,
            ));
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.zookeeper.tag_name(tag)
    }
}
