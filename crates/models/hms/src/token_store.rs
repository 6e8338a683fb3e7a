//! Where a Metastore keeps its delegation tokens: Hive 4.0.1 `MemoryTokenStore`, `DBTokenStore` and
//! `ZooKeeperTokenStore`.
//!
//! `TokenStoreDelegationTokenSecretManager` has no cache, so each handshake with a token reads the
//! store. The security layer around the Metastore makes the calls.

use std::collections::VecDeque;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::{Conn, ConnEvent, Ctx, Input, SimDuration, Tag};
use hadr_core::model::{Placed, Population};
use hadr_rdbms::jdbc::wire::{MySql, Packet, Reply, Row, Statement};
use hadr_rdbms::jdbc::{Pool, PoolEvent, PoolOptions, Ticket};
use hadr_zookeeper::api::{CLIENT_PORT, ZkError, ZnodeData, ZnodeMode, ZnodePath};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use crate::clients::CLIENT;
use crate::handler::pool_options;
use crate::service_keys::{METASTORE_SASL, TOKEN_STORE, USES_TOKEN};
use crate::system::{METASTORE, databases};

const DELEGATION_TOKENS: u16 = 22;
/// Curator's default session timeout. It also stands for the end of Curator's retries.
const CURATOR_TIMEOUT: SimDuration = SimDuration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreKind {
    Memory,
    Database,
    ZooKeeper,
}

impl StoreKind {
    /// `None` for a class that is not one of Hive's. It is simulated as the default.
    pub fn of(config: &Config) -> Option<StoreKind> {
        match config.get(TOKEN_STORE).trim().rsplit('.').next() {
            Some("" | "MemoryTokenStore") => Some(StoreKind::Memory),
            Some("DBTokenStore") => Some(StoreKind::Database),
            Some("ZooKeeperTokenStore") => Some(StoreKind::ZooKeeper),
            _ => None,
        }
    }
}

/// Whether the process asks for a token when it first authenticates with Kerberos.
pub fn uses_token(placed: &Placed) -> bool {
    placed.role == CLIENT && placed.config.get(METASTORE_SASL) && placed.config.get(USES_TOKEN)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenCall {
    Add(u64),
    Get(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenAnswer {
    Added(u64),
    Found,
    Missing,
    Unavailable,
}

impl TokenCall {
    /// The answer of a store that has the token after the call.
    const fn success(self) -> TokenAnswer {
        match self {
            TokenCall::Add(token) => TokenAnswer::Added(token),
            TokenCall::Get(_) => TokenAnswer::Found,
        }
    }
}

/// Each answer has the client connection whose handshake waits for it.
type Answers = VecDeque<(Conn, TokenAnswer)>;

#[derive(Clone)]
enum Backend {
    Memory(OrdSet<u64>),
    Database(Box<DatabaseStore>),
    ZooKeeper(Box<ZooKeeperStore>),
}

#[derive(Clone)]
pub struct TokenStore {
    backend: Backend,
    last_call: u64,
    answers: Answers,
}

impl TokenStore {
    /// Returns `None` unless the process is a Metastore and a client uses tokens.
    ///
    /// # Errors
    /// The scenario lacks the servers of the configured store.
    pub fn read(
        placed: &Placed,
        population: &Population,
        base_kind: u32,
    ) -> Result<Option<TokenStore>, String> {
        if placed.role != METASTORE || !population.of_role(CLIENT).any(uses_token) {
            return Ok(None);
        }
        let backend = match StoreKind::of(&placed.config).unwrap_or(StoreKind::Memory) {
            StoreKind::Memory => Backend::Memory(OrdSet::new()),
            StoreKind::Database => {
                let servers = databases(population, placed)
                    .map_err(|error| format!("{}: {error}", TOKEN_STORE.name))?;
                let options = pool_options(&placed.config, servers, base_kind)?;
                let pool = Pool::new(PoolOptions { size: 1, ..options });
                Backend::Database(Box::new(DatabaseStore { pool, calls: OrdMap::new() }))
            }
            StoreKind::ZooKeeper => {
                Backend::ZooKeeper(Box::new(ZooKeeperStore::new(placed, population, base_kind)?))
            }
        };
        Ok(Some(TokenStore { backend, last_call: 0, answers: VecDeque::new() }))
    }

    pub fn start(&mut self, ctx: &mut Ctx<'_>) {
        match &mut self.backend {
            Backend::Memory(_) => {}
            Backend::Database(store) => store.pool.start(ctx),
            Backend::ZooKeeper(store) => store.client.start(ctx),
        }
    }

    /// Stores a token that no other Metastore, and no earlier start of this one, has issued.
    pub fn issue(&mut self, client: Conn, ctx: &mut Ctx<'_>) {
        let token = u64::from(ctx.me().0) << 44 | u64::from(ctx.starts()) << 26 | self.last_call;
        self.call(client, TokenCall::Add(token), ctx);
    }

    pub fn call(&mut self, client: Conn, call: TokenCall, ctx: &mut Ctx<'_>) {
        self.last_call += 1;
        let id = self.last_call;
        match &mut self.backend {
            Backend::Memory(tokens) => {
                if let TokenCall::Add(token) = call {
                    tokens.insert(token);
                }
                let is_missing = matches!(call, TokenCall::Get(token) if !tokens.contains(&token));
                let answer = if is_missing { TokenAnswer::Missing } else { call.success() };
                self.answers.push_back((client, answer));
            }
            Backend::Database(store) => {
                let transaction = Transaction { client, call, conn: None, answer: None };
                store.calls.insert(Ticket(id), transaction);
                store.pool.borrow(Ticket(id), None, ctx);
            }
            Backend::ZooKeeper(store) => {
                ctx.arm(CURATOR_TIMEOUT, Tag::with(store.deadline_kind, id));
                store.calls.insert(id, ZooKeeperCall { client, call, request: None });
            }
        }
    }

    /// Returns whether the input is the store's.
    pub fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        match &mut self.backend {
            Backend::Memory(_) => false,
            Backend::Database(store) => store.on_input(input, &mut self.answers, ctx),
            Backend::ZooKeeper(store) => store.on_input(input, &mut self.answers, ctx),
        }
    }

    /// Advances the calls, and takes the next answer.
    pub fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(Conn, TokenAnswer)> {
        match &mut self.backend {
            Backend::Memory(_) => {}
            Backend::Database(store) => store.poll(&mut self.answers, ctx),
            Backend::ZooKeeper(store) => store.poll(&mut self.answers, ctx),
        }
        self.answers.pop_front()
    }

    pub fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match &self.backend {
            Backend::Memory(_) => None,
            Backend::Database(store) => store.pool.tag_name(tag),
            Backend::ZooKeeper(store) if tag.kind == store.deadline_kind => {
                Some("token store retries")
            }
            Backend::ZooKeeper(store) => store.client.tag_name(tag),
        }
    }
}

#[derive(Clone, Copy)]
struct Transaction {
    client: Conn,
    call: TokenCall,
    conn: Option<Conn>,
    /// Set while the commit is in flight.
    answer: Option<TokenAnswer>,
}

#[derive(Clone)]
struct DatabaseStore {
    pool: Pool,
    calls: OrdMap<Ticket, Transaction>,
}

impl DatabaseStore {
    fn on_input(&mut self, input: Input, answers: &mut Answers, ctx: &mut Ctx<'_>) -> bool {
        let Input::Connection(conn, event) = input else {
            return matches!(input, Input::Timer(tag) if self.pool.on_timer(tag, ctx));
        };
        if self.pool.on_connection(conn, event, ctx) {
            return true;
        }
        let own = self.calls.iter_mut().find(|(_, transaction)| transaction.conn == Some(conn));
        let Some((&ticket, transaction)) = own else { return false };
        let ConnEvent::Message(slot) = event else {
            if !matches!(event, ConnEvent::Drained | ConnEvent::Connected) {
                self.fail(ticket, answers, ctx);
            }
            return true;
        };
        match (ctx.take::<MySql>(slot), transaction.answer) {
            (Packet::Reply(Reply::Failed(_)), _) => self.fail(ticket, answers, ctx),
            (Packet::Reply(_), Some(answer)) => {
                answers.push_back((transaction.client, answer));
                self.calls.remove(&ticket);
                self.pool.release(conn, ctx);
            }
            (Packet::Reply(reply), None) => {
                let is_missing = reply == Reply::Found(None);
                let success = transaction.call.success();
                transaction.answer = Some(if is_missing { TokenAnswer::Missing } else { success });
                self.pool.execute(conn, (Statement::Commit, 1), ctx);
            }
            _ => {}
        }
        true
    }

    fn poll(&mut self, answers: &mut Answers, ctx: &mut Ctx<'_>) {
        while let Some(event) = self.pool.next_event() {
            match event {
                PoolEvent::Connection(ticket, conn) => {
                    let transaction = self.calls.get_mut(&ticket).expect("it has borrowed");
                    transaction.conn = Some(conn);
                    let row = |id| Row { table: DELEGATION_TOKENS, id };
                    let statement = match transaction.call {
                        TokenCall::Add(token) => Statement::Insert(row(token), token),
                        TokenCall::Get(token) => Statement::Read(row(token)),
                    };
                    self.pool.execute(conn, (statement, 1), ctx);
                }
                PoolEvent::Broken(ticket)
                | PoolEvent::Silent(ticket)
                | PoolEvent::Nothing(ticket) => self.fail(ticket, answers, ctx),
            }
        }
    }

    /// The store calls `ObjectStore` directly, so `RetryingHMSHandler` does not repeat a call.
    fn fail(&mut self, ticket: Ticket, answers: &mut Answers, ctx: &mut Ctx<'_>) {
        let Some(transaction) = self.calls.remove(&ticket) else { return };
        if let Some(conn) = transaction.conn {
            self.pool.evict(conn, ctx);
        }
        answers.push_back((transaction.client, TokenAnswer::Unavailable));
    }
}

#[derive(Clone, Copy)]
struct ZooKeeperCall {
    client: Conn,
    call: TokenCall,
    /// `None` while it waits for a connection.
    request: Option<RequestId>,
}

#[derive(Clone)]
struct ZooKeeperStore {
    client: ZkClientLib,
    deadline_kind: u32,
    calls: OrdMap<u64, ZooKeeperCall>,
}

impl ZooKeeperStore {
    fn new(placed: &Placed, population: &Population, base_kind: u32) -> Result<Self, String> {
        let servers = population.serving_or_first("zookeeper", placed.group.as_deref());
        if servers.is_empty() {
            return Err(format!("{} requires ZooKeeper; add it to the scenario", TOKEN_STORE.name));
        }
        let client = ZkClientLib::new(ZkOptions {
            servers: servers.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
            session_timeout: CURATOR_TIMEOUT,
            silence_max: None,
            base_kind: base_kind + 1,
        });
        Ok(ZooKeeperStore { client, deadline_kind: base_kind, calls: OrdMap::new() })
    }

    fn on_input(&mut self, input: Input, answers: &mut Answers, ctx: &mut Ctx<'_>) -> bool {
        if let Input::Connection(conn, event) = input {
            return self.client.on_connection(conn, event, ctx);
        }
        let Input::Timer(tag) = input else { return false };
        if tag.kind != self.deadline_kind {
            return self.client.on_timer(tag, ctx);
        }
        let expired = self.calls.remove(&tag.arg);
        answers.extend(expired.map(|call| (call.client, TokenAnswer::Unavailable)));
        true
    }

    fn poll(&mut self, answers: &mut Answers, ctx: &mut Ctx<'_>) {
        while let Some(event) = self.client.poll() {
            if let ZkEvent::Expired = event {
                self.client.start(ctx);
            }
            let ZkEvent::Reply { id, result } = event else { continue };
            let own = self.calls.iter_mut().find(|(_, call)| call.request == Some(id));
            let Some((&key, call)) = own else { continue };
            let answer = match result {
                // A repeated create finds the znode of its first attempt.
                Ok(_) | Err(ZkError::NodeExists) => call.call.success(),
                Err(ZkError::NoNode) => TokenAnswer::Missing,
                Err(ZkError::ConnectionLoss | ZkError::SessionExpired | ZkError::SessionMoved) => {
                    call.request = None;
                    continue;
                }
                Err(_) => TokenAnswer::Unavailable,
            };
            answers.push_back((call.client, answer));
            self.calls.remove(&key);
        }
        if !self.client.is_connected() {
            return;
        }
        let path = |token: u64| ZnodePath::from(format!("/hivedelegation-{token}"));
        for call in self.calls.values_mut().filter(|call| call.request.is_none()) {
            call.request = Some(match call.call {
                TokenCall::Add(token) => {
                    let data = ZnodeData { word: token, bytes: 100 };
                    self.client.create(&path(token), data, ZnodeMode::PERSISTENT, ctx)
                }
                TokenCall::Get(token) => self.client.get_data(&path(token), false, ctx),
            });
        }
    }
}
