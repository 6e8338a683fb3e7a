//! HBase's znodes, and a session that repeats requests after a lost connection
//! (`RecoverableZooKeeper`).

use std::collections::VecDeque;

use hadr_core::engine::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::model::{Placed, Population};
use hadr_zookeeper::api::{
    CLIENT_PORT, ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use crate::cluster::first_master;
use crate::keys;
use crate::names::ServerName;
use crate::system::NAME;

pub(crate) const MASTER: &str = "/master";
pub(crate) const SERVERS: &str = "/rs";
pub(crate) const META_LOCATION: &str = "/meta-region-server";
pub(crate) const NAMESPACES: &str = "/namespace";
/// The parent of the replication queues.
pub(crate) const QUEUES: &str = "/replication";
/// Followed by the peer's ID. The znode exists once an operator has changed the peer's state.
pub(crate) const PEER_STATE: &str = "/peer-state-";
/// `zookeeper.znode.parent` of the clusters that clients reach through DNS names.
const DEFAULT_PARENT: &str = "/hbase";
pub(crate) const SESSION_EXPIRED: &str = "its ZooKeeper session expired";
const ZOOKEEPER: &str = "zookeeper";

/// Why a request was made.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Query {
    Unchecked,
    Master,
    Servers,
    MetaLocation,
    MetaPublished(u64),
    NamespacePublished(u64),
    Registration,
    PeerState(ProcessId),
    PeerStateSet(u64),
    WalQueued(u64),
    /// The stored position of this replication source.
    Position(u64),
    /// All replication queues, for a new Master or for the operator.
    Queues,
    QueuesToClean,
    /// The steps of claiming this server's queues.
    QueuesToClaim(ServerName),
    ClaimedPosition(ServerName),
}

pub(crate) enum Notice {
    Reply(Query, ZkResult),
    MasterChanged,
    ServersChanged,
    PeersChanged,
    Expired,
}

#[derive(Clone)]
pub(crate) struct Session {
    pub(crate) client: ZkClientLib,
    options: ZkOptions,
    /// `zookeeper.znode.parent`
    parent: String,
    is_started: bool,
    is_closing: bool,
    /// The requests without a reply. The first are in flight.
    requests: VecDeque<(Query, ZkRequest)>,
    in_flight: VecDeque<RequestId>,
}

pub(crate) const fn data(word: u64) -> ZnodeData {
    ZnodeData { word, bytes: 60 }
}

/// A RegionServer's ephemeral znode.
pub(crate) fn registration(server: ServerName) -> String {
    format!("{SERVERS}/{}", server.0)
}

fn options(servers: &[&Placed], placed: &Placed, base_kind: u32) -> ZkOptions {
    ZkOptions {
        servers: servers.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
        session_timeout: placed.config.get(keys::ZOOKEEPER_SESSION_TIMEOUT),
        silence_max: None,
        base_kind,
    }
}

/// The value that a read returned.
pub(crate) const fn word(result: &ZkResult) -> Option<u64> {
    if let Ok(ZkAnswer::Data(data, _)) = result { Some(data.word) } else { None }
}

/// The names that a listing returned.
pub(crate) fn children(result: &ZkResult) -> impl Iterator<Item = &str> {
    let names = if let Ok(ZkAnswer::Children(names, _)) = result { &names[..] } else { &[] };
    names.iter().map(|name| &**name)
}

impl Session {
    pub(crate) fn new(
        population: &Population,
        placed: &Placed,
        base_kind: u32,
    ) -> Result<Session, String> {
        let master = first_master(population, placed.group.as_deref())?;
        let key = keys::HADR_ZOOKEEPER_SERVERS;
        let mut servers = Vec::new();
        for name in master.config.get(key).split_terminator(',').map(str::trim) {
            let server = population.of_role(ZOOKEEPER).find(|server| server.name == name);
            servers.push(server.ok_or(format!("{}: {name} is not a ZooKeeper process", key.name))?);
        }
        if servers.is_empty() {
            servers = population.serving_or_first(ZOOKEEPER, master.group.as_deref());
        }
        if servers.is_empty() {
            return Err("HBase requires a ZooKeeper server; add one to the scenario".to_string());
        }

        // A client that moves between sites has one configuration for all of them.
        let is_named = population.of_role(NAME).next().is_some()
            && servers.iter().all(|server| server.group == master.group);
        let suffix = if is_named { String::new() } else { format!("-{}", master.process.0) };
        Ok(Session::of(options(&servers, placed, base_kind), format!("{DEFAULT_PARENT}{suffix}")))
    }

    /// A session with the ensemble to which the DNS names point at the time of each connect.
    pub(crate) fn through(names: &[&Placed], placed: &Placed, base_kind: u32) -> Session {
        Session::of(options(names, placed, base_kind), DEFAULT_PARENT.to_string())
    }

    fn of(options: ZkOptions, parent: String) -> Session {
        Session {
            client: ZkClientLib::new(options.clone()),
            options,
            parent,
            is_started: false,
            is_closing: false,
            requests: VecDeque::new(),
            in_flight: VecDeque::new(),
        }
    }

    /// Drops all requests and returns the old handle, which needs its events until it has closed.
    pub(crate) fn restart(&mut self, base_kind: u32, ctx: &mut Ctx<'_>) -> ZkClientLib {
        self.client.close(ctx);
        let new = Session::of(ZkOptions { base_kind, ..self.options.clone() }, self.parent.clone());
        std::mem::replace(self, new).client
    }

    /// The next request opens a new session.
    pub(crate) fn close_if_idle(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_started && self.requests.is_empty() {
            self.is_closing = true;
            self.client.close(ctx);
        }
    }

    pub(crate) fn path(&self, znode: &str) -> ZnodePath {
        format!("{}{znode}", self.parent).into()
    }

    pub(crate) fn submit(&mut self, query: Query, request: ZkRequest) {
        self.requests.push_back((query, request));
    }

    pub(crate) fn create(&mut self, query: Query, znode: &str, word: u64, mode: ZnodeMode) {
        self.submit(query, ZkRequest::Create { path: self.path(znode), data: data(word), mode });
    }

    pub(crate) fn set(&mut self, query: Query, znode: &str, word: u64) {
        let path = self.path(znode);
        self.submit(query, ZkRequest::SetData { path, data: data(word), version: None });
    }

    pub(crate) fn get(&mut self, query: Query, znode: &str) {
        self.submit(query, ZkRequest::GetData { path: self.path(znode), watch: false });
    }

    /// Reads a znode that may not exist, and watches it.
    pub(crate) fn watch(&mut self, query: Query, znode: &str) {
        self.submit(Query::Unchecked, ZkRequest::Exists { path: self.path(znode), watch: true });
        self.get(query, znode);
    }

    /// `MasterAddressTracker`
    pub(crate) fn watch_master(&mut self) {
        self.watch(Query::Master, MASTER);
    }

    /// The sync keeps a lagging ZooKeeper server from omitting a WAL file that is still needed.
    pub(crate) fn list_queues(&mut self, query: Query) {
        self.submit(Query::Unchecked, ZkRequest::Sync);
        self.submit(query, ZkRequest::GetChildren { path: self.path(QUEUES), watch: false });
    }

    /// Whether `poll` would send a request.
    pub(crate) fn has_unsent(&self) -> bool {
        self.in_flight.len() < self.requests.len() && self.client.is_connected() && !self.is_closing
    }

    /// Returns the next notice, or else sends the queued requests, in a new session if necessary.
    pub(crate) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<Notice> {
        while let Some(event) = self.client.poll() {
            match event {
                ZkEvent::Reply { id, result } if self.in_flight.front() == Some(&id) => {
                    use ZkError::{ConnectionLoss, SessionExpired, SessionMoved};
                    if let Err(ConnectionLoss | SessionExpired | SessionMoved) = result {
                        self.in_flight.clear();
                    } else {
                        self.in_flight.pop_front();
                        return Some(Notice::Reply(self.requests.pop_front()?.0, result));
                    }
                }
                ZkEvent::Watch { path, .. } if path.ends_with(MASTER) => {
                    return Some(Notice::MasterChanged);
                }
                ZkEvent::Watch { path, .. } if path.contains(PEER_STATE) => {
                    return Some(Notice::PeersChanged);
                }
                ZkEvent::Watch { .. } => return Some(Notice::ServersChanged),
                ZkEvent::Expired => {
                    (self.is_started, self.is_closing) = (false, false);
                    self.in_flight.clear();
                    return Some(Notice::Expired);
                }
                ZkEvent::Closed => (self.is_started, self.is_closing) = (false, false),
                ZkEvent::Reply { .. } | ZkEvent::SyncConnected | ZkEvent::Disconnected => {}
            }
        }
        if !self.is_started && !self.requests.is_empty() {
            self.is_started = true;
            self.client.start(ctx);
        }
        while let Some((_, request)) = self.requests.get(self.in_flight.len())
            && self.client.is_connected()
            && !self.is_closing
        {
            self.in_flight.push_back(self.client.request(request.clone(), ctx));
        }
        None
    }
}
