//! API of Impala: ports and messages.
//!
//! Here: what statestoreds, daemons and clients say to each other.
//! Never here: when.
//! Modelled on: `StatestoreService.thrift`, `control_service.proto`, `data_stream_service.proto`,
//! HiveServer2's protocol.

use std::sync::Arc;

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::ProcessId;
use crate::engine::process::{Gate, Interface, Port, Turn};
use crate::history::NoteName;
use crate::protocols::gossip::phi;
use crate::protocols::gossip::swim::{self, Packet};
use crate::systems::hms::api::{HmsRequest, HmsResponse, TableName};

pub use super::table_names::TableNames;
pub use super::topic::{Delta, Known};

/// `state_store_port`
pub const STATESTORE_PORT: Port = Port(24000);
/// `state_store_ha_port`
pub const STATESTORE_HA_PORT: Port = Port(24020);
/// `state_store_subscriber_port`
pub const SUBSCRIBER_PORT: Port = Port(23000);
/// `catalog_service_port`
pub const CATALOG_SERVICE_PORT: Port = Port(26000);
/// `krpc_port`
pub const KRPC_PORT: Port = Port(27000);
/// memberlist's `BindPort`; Impala has none.
pub const GOSSIP_PORT: Port = Port(7946);
/// `hs2_port`
pub const HS2_PORT: Port = Port(21050);

/// A process has what the active catalogd knows since its last reset: that one first, then a
/// statestored, then a coordinator that waits for the topic.
pub const HAS_CATALOG: Gate = Gate::named("impala/has-catalog");
/// The active catalogd has ended a statestored's connection: heartbeats before explain nothing.
pub const CATALOGD_HUNG_UP: Gate = Gate::named("statestore/catalogd-hung-up");

/// What every message takes; topics are small.
const BYTES: u32 = 200;

macro_rules! interface {
    (
        $(#[$doc:meta])* $name:ident($message:ident) { $($pattern:pat => $kind:literal),+ $(,)? }
        $(gates { $($gated:pat => $gate:ident),+ $(,)? })?
    ) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug)]
        pub struct $name;

        impl $name {
            /// Every kind of message.
            pub const KINDS: &'static [&'static str] = &[$($kind),+];
        }

        impl Interface for $name {
            const NAME: &'static str = stringify!($name);
            type Message = $message;

            fn kind(message: &$message) -> &'static str {
                match message { $($pattern => $kind),+ }
            }

            fn bytes(_message: &$message) -> u32 {
                BYTES
            }

            $(fn gate(message: &$message) -> Option<Gate> {
                None$(.or(matches!(message, $gated).then_some($gate)))+
            })?

            fn turn(message: &$message) -> Option<Turn> {
                message.turn()
            }
        }
    };
}

/// Which registration of which life of a statestored a message belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Registration {
    /// `statestore_id`
    pub statestore: u64,
    /// `registration_id`
    pub id: u64,
}

/// `TPoolStats`: queries of one coordinator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    /// `num_admitted_running`
    pub running: u64,
    /// `num_queued`
    pub queued: u64,
}

/// The active catalogd, and its `active_catalogd_version`.
pub type ActiveCatalogd = (ProcessId, u64);

interface! {
    /// Subscribers register with a statestored.
    StatestoreService(StatestoreMessage) {
        StatestoreMessage::Register { .. } => "RegisterSubscriber",
        StatestoreMessage::Registered { .. } => "registered",
    }
}

/// What is said there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatestoreMessage {
    /// `RegisterSubscriber`
    Register {
        /// It is a catalogd, and no daemon.
        is_catalogd: bool,
    },
    /// Its answer.
    Registered {
        /// As what.
        registration: Registration,
        /// Whether this statestored is active.
        is_active: bool,
        /// The active catalogd, if this one is.
        catalogd: Option<ActiveCatalogd>,
    },
}

impl StatestoreMessage {
    const fn turn(self) -> Option<Turn> {
        Some(match self {
            StatestoreMessage::Register { .. } => Turn::Asks(0),
            StatestoreMessage::Registered { .. } => Turn::Answers(0),
        })
    }
}

interface! {
    /// A statestored calls its subscribers.
    StatestoreSubscriber(SubscriberMessage) {
        SubscriberMessage::Heartbeat { .. } => "Heartbeat",
        SubscriberMessage::Alive { .. } => "alive",
        SubscriberMessage::UpdateState { .. } => "UpdateState",
        SubscriberMessage::Updated { .. } => "updated",
        SubscriberMessage::HasLoad => "has-load",
        SubscriberMessage::UpdateCatalog { .. } => "UpdateCatalogTopic",
        SubscriberMessage::HasCatalog { .. } => "catalogUpdated",
        SubscriberMessage::UpdateCatalogd(..) => "UpdateCatalogd",
        SubscriberMessage::UpdateStatestoredRole(..) => "UpdateStatestoredRole",
        SubscriberMessage::Heard => "heard",
    }
    gates {
        SubscriberMessage::UpdateCatalog { .. } => HAS_CATALOG,
        SubscriberMessage::HasCatalog { published: 1.., .. } => HAS_CATALOG,
        SubscriberMessage::Updated { publishes: true, .. } => HAS_CATALOG,
        SubscriberMessage::UpdateCatalogd(..) => CATALOGD_HUNG_UP,
    }
}

/// What is said there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SubscriberMessage {
    /// `Heartbeat`
    Heartbeat {
        /// Whom it is for.
        registration: Registration,
        /// `request_statestore_conn_state`: whether the other statestored is heard.
        asks: bool,
    },
    /// Its answer.
    Alive {
        /// The other statestored is not heard.
        misses_other: bool,
    },
    /// `UpdateState` of the topics `impala-membership` and `impala-request-queue`.
    UpdateState {
        /// Whom it is for.
        registration: Registration,
        /// All members.
        members: Arc<OrdSet<ProcessId>>,
        /// What their coordinators have to do, if their number is limited.
        loads: Arc<OrdMap<ProcessId, Load>>,
        /// It follows an earlier update, and is no beginning.
        is_delta: bool,
    },
    /// Its answer.
    Updated {
        /// The subscriber publishes its own entry.
        publishes: bool,
        /// It did not look, or has no entry yet: it is to be asked again.
        skipped: bool,
        /// Its own load, if that has changed.
        load: Option<Load>,
    },
    /// A subscriber's load has changed. Upstream a statestored asks every 100 ms whether it has;
    /// here it does when it is told that it is worth it.
    HasLoad,
    /// `UpdateState` of the topic `catalog-update`.
    UpdateCatalog {
        /// Whom it is for.
        registration: Registration,
        /// How far the topic is.
        version: u64,
        /// `min_subscriber_topic_version`: how far everybody is.
        everywhere: u64,
        /// What the subscriber lacks.
        delta: Delta,
    },
    /// Its answer.
    HasCatalog {
        /// How far the subscriber is.
        version: u64,
        /// How far the catalogd is that answers; zero: it is none.
        published: u64,
        /// What it has changed since the version that it was told.
        delta: Delta,
    },
    /// `UpdateCatalogd`: another catalogd is active.
    UpdateCatalogd(Registration, ActiveCatalogd),
    /// `UpdateStatestoredRole`: the sender is active from now on, and so is this catalogd.
    UpdateStatestoredRole(Registration, Option<ActiveCatalogd>),
    /// Its answer.
    Heard,
}

impl SubscriberMessage {
    /// The answer of a subscriber that has nothing to publish.
    pub const fn updated(skipped: bool) -> SubscriberMessage {
        SubscriberMessage::Updated { publishes: false, skipped, load: None }
    }

    const fn turn(&self) -> Option<Turn> {
        Some(match self {
            SubscriberMessage::Heartbeat { .. }
            | SubscriberMessage::UpdateState { .. }
            | SubscriberMessage::UpdateCatalog { .. }
            | SubscriberMessage::UpdateCatalogd(..)
            | SubscriberMessage::UpdateStatestoredRole(..) => Turn::Asks(0),
            SubscriberMessage::Alive { .. }
            | SubscriberMessage::Updated { .. }
            | SubscriberMessage::HasCatalog { .. }
            | SubscriberMessage::Heard => Turn::Answers(0),
            SubscriberMessage::HasLoad => return None,
        })
    }
}

interface! {
    /// Two statestoreds.
    StatestoreHaService(HaMessage) {
        HaMessage::Handshake(_) => "StatestoreHaHandshake",
        HaMessage::Answer { .. } => "answer",
        HaMessage::Heartbeat => "StatestoreHaHeartbeat",
        HaMessage::Heard => "heard",
    }
}

/// What they say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HaMessage {
    /// `StatestoreHaHandshake`: my id, and whether I am forced to be active.
    Handshake((u64, bool)),
    /// Its answer.
    Answer {
        /// Who answers.
        id: u64,
        /// Whether that one is active.
        is_active: bool,
    },
    /// `StatestoreHaHeartbeat`
    Heartbeat,
    /// Its answer.
    Heard,
}

impl HaMessage {
    const fn turn(self) -> Option<Turn> {
        Some(match self {
            HaMessage::Handshake(_) | HaMessage::Heartbeat => Turn::Asks(0),
            HaMessage::Answer { .. } | HaMessage::Heard => Turn::Answers(0),
        })
    }
}

interface! {
    /// Daemons that keep the list of members among themselves.
    GossipService(GossipMessage) {
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Gossip, .. }) => "gossip",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Ping(_), .. }) => "ping",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::IndirectPing(..), .. })
            => "indirectPing",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Ack(_), .. }) => "ackResp",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Nack(_), .. }) => "nackResp",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Push, .. }) => "pushPull",
        GossipMessage::Swim(Packet { purpose: swim::Purpose::Pull, .. }) => "pushPullAnswer",
        GossipMessage::Phi(phi::Message::Syn(_)) => "GossipDigestSyn",
        GossipMessage::Phi(phi::Message::Ack(..)) => "GossipDigestAck",
        GossipMessage::Phi(phi::Message::Ack2(_)) => "GossipDigestAck2",
        GossipMessage::Phi(phi::Message::Echo) => "ECHO_REQ",
        GossipMessage::Phi(phi::Message::Echoed) => "ECHO_RSP",
    }
}

/// What they say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GossipMessage {
    /// As memberlist.
    Swim(Packet),
    /// As Cassandra.
    Phi(phi::Message),
}

impl GossipMessage {
    /// Whether somebody has to answer.
    pub const fn asks(&self) -> bool {
        match self {
            GossipMessage::Swim(Packet { purpose, .. }) => match purpose {
                swim::Purpose::Ping(_) | swim::Purpose::IndirectPing(..) | swim::Purpose::Push => {
                    true
                }
                swim::Purpose::Gossip
                | swim::Purpose::Ack(_)
                | swim::Purpose::Nack(_)
                | swim::Purpose::Pull => false,
            },
            GossipMessage::Phi(message) => match message {
                phi::Message::Syn(_) | phi::Message::Echo => true,
                phi::Message::Ack(..) | phi::Message::Ack2(_) | phi::Message::Echoed => false,
            },
        }
    }

    #[expect(clippy::unused_self, reason = "every message says whether it asks")]
    const fn turn(&self) -> Option<Turn> {
        None
    }
}

/// A query's number: unique in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct QueryId(pub u64);

interface! {
    /// Daemons among themselves, over KRPC.
    ControlService(ControlMessage) {
        ControlMessage::Execute { .. } => "ExecQueryFInstances",
        ControlMessage::Executing(..) => "executing",
        ControlMessage::TransmitData(_) => "TransmitData",
        ControlMessage::EndDataStream(_) => "EndDataStream",
        ControlMessage::Taken(_) => "taken",
        ControlMessage::Report { .. } => "ReportExecStatus",
        ControlMessage::Reported(_) => "reported",
        ControlMessage::Cancel(_) => "CancelQueryFInstances",
    }
}

/// How a fragment ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// All rows are passed on or written.
    Well,
    /// Rows could not be passed on to that daemon.
    Unreachable(ProcessId),
    /// HDFS gave or took no data.
    NoData,
}

/// What they say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControlMessage {
    /// `ExecQueryFInstances`
    Execute {
        /// Of which query.
        query: QueryId,
        /// Who gets the fragment's rows; none: there is no other fragment.
        next: Option<ProcessId>,
        /// What it writes into a file at the end: the rows of an insert go to one of all fragments,
        /// by their partition.
        writes: Option<u64>,
    },
    /// Its answer, and whose.
    Executing(QueryId, ProcessId),
    /// `TransmitData`: rows for the next fragment, which answers when it has taken the last.
    TransmitData(QueryId),
    /// `EndDataStream`: there are no more.
    EndDataStream(QueryId),
    /// Its answer.
    Taken(QueryId),
    /// `ReportExecStatus`: a fragment has ended.
    Report {
        /// Of which query.
        query: QueryId,
        /// How.
        ending: Ending,
    },
    /// Its answer.
    Reported(QueryId),
    /// `CancelQueryFInstances`
    Cancel(QueryId),
}

impl ControlMessage {
    const fn turn(self) -> Option<Turn> {
        #[expect(clippy::cast_possible_truncation, reason = "the rest tells the coordinator")]
        const fn number(query: QueryId) -> u32 {
            query.0 as u32
        }
        Some(match self {
            ControlMessage::Execute { query, .. } => Turn::Asks(number(query)),
            ControlMessage::Report { query, .. } => Turn::CallsBack(number(query)),
            ControlMessage::Executing(..)
            | ControlMessage::TransmitData(_)
            | ControlMessage::EndDataStream(_)
            | ControlMessage::Taken(_)
            | ControlMessage::Reported(_)
            | ControlMessage::Cancel(_) => return None,
        })
    }
}

interface! {
    /// A client and a coordinator.
    ImpalaHiveServer2(Sql) {
        Sql::Execute(..) => "ExecuteStatement",
        Sql::Poll => "GetOperationStatus",
        Sql::Running => "running",
        Sql::Done(..) => "done",
        Sql::Failed(_) => "error",
    }
    gates { Sql::Done(..) => HAS_CATALOG }
}

/// What a client wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statement {
    /// Rows of a table, from all executors.
    Select(TableName),
    /// DESCRIBE: a table's definition.
    Describe(TableName),
    /// Something that the Metastore has to do or to know, by way of the catalogd.
    Ddl(HmsRequest),
    /// Rows of all executors into a file, and a partition that points at it.
    Insert(TableName, u64),
    /// Which files inserts have left, from this one on.
    Files(TableName),
}

/// What they say of a client's statement, by its number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sql {
    /// `ExecuteStatement` and `FetchResults`
    Execute(u32, Statement),
    /// `GetOperationStatus`
    Poll,
    /// Its answer.
    Running,
    /// It is done; what the Metastore said, if it was asked.
    Done(u32, Option<HmsResponse>),
    /// It was cancelled, or somebody whom it needs has failed.
    Failed(u32),
}

impl Sql {
    const fn turn(&self) -> Option<Turn> {
        Some(match self {
            Sql::Execute(number, _) => Turn::Asks(*number),
            Sql::Done(number, _) | Sql::Failed(number) => Turn::Answers(*number),
            Sql::Poll | Sql::Running => return None,
        })
    }
}

interface! {
    /// A coordinator and the catalogd.
    CatalogService(CatalogMessage) {
        CatalogMessage::ExecDdl(..) => "ExecDdl",
        CatalogMessage::ResetMetadata => "ResetMetadata",
        CatalogMessage::PrioritizeLoad(_) => "PrioritizeLoad",
        CatalogMessage::GetTables(_) | CatalogMessage::GetTable(_) => "GetPartialCatalogObject",
        CatalogMessage::Done(..) | CatalogMessage::Tables(..) => "done",
        CatalogMessage::InStandbyMode => "CATALOG_IN_STANDBY_MODE",
        CatalogMessage::Failed => "error",
    }
    gates { CatalogMessage::Done(..) | CatalogMessage::Tables(..) => HAS_CATALOG }
}

/// What they say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CatalogMessage {
    /// `ExecDdl`; and whether to answer when all coordinators know it.
    ExecDdl(HmsRequest, bool),
    /// `ResetMetadata` of everything: INVALIDATE METADATA.
    ResetMetadata,
    /// `GetPartialCatalogObject`: names of a database's tables.
    GetTables(u32),
    /// `GetPartialCatalogObject`: a table's definition and files.
    GetTable(TableName),
    /// `PrioritizeLoad`: a table is to be loaded, and will come with the topic.
    PrioritizeLoad(TableName),
    /// What the Metastore said, now or before; and since which reset the catalogd knows things.
    Done(u64, HmsResponse),
    /// The names; none: of a database that was there before the run.
    Tables(u64, Option<TableNames>),
    /// The catalogd is a standby.
    InStandbyMode,
    /// No Metastore answered.
    Failed,
}

impl CatalogMessage {
    const fn turn(&self) -> Option<Turn> {
        Some(match self {
            CatalogMessage::ExecDdl(..)
            | CatalogMessage::ResetMetadata
            | CatalogMessage::PrioritizeLoad(_)
            | CatalogMessage::GetTables(_)
            | CatalogMessage::GetTable(_) => Turn::Asks(0),
            CatalogMessage::Done(..)
            | CatalogMessage::Tables(..)
            | CatalogMessage::InStandbyMode
            | CatalogMessage::Failed => Turn::Answers(0),
        })
    }
}

interface! {
    /// An operator, and an impalad.
    ImpalaAdmin(ImpalaCommand) {
        ImpalaCommand::InvalidateMetadata => "invalidate-metadata",
    }
}

/// What it is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImpalaCommand {
    /// INVALIDATE METADATA, of everything.
    InvalidateMetadata,
}

impl ImpalaCommand {
    #[expect(clippy::unused_self, reason = "every message says whether it asks")]
    const fn turn(self) -> Option<Turn> {
        None
    }
}

interface! {
    /// Whoever runs a scenario, and its clients.
    SqlClientAdmin(SqlClientCommand) {
        SqlClientCommand::StopLoad => "stop-load",
        SqlClientCommand::Audit => "audit",
    }
}

/// What they are asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SqlClientCommand {
    /// To begin nothing more.
    StopLoad,
    /// To look for what was acknowledged: queries leave nothing.
    Audit,
}

impl SqlClientCommand {
    #[expect(clippy::unused_self, reason = "every message says whether it asks")]
    const fn turn(self) -> Option<Turn> {
        None
    }
}

/// An audit is over.
pub const AUDIT_ENDED: NoteName = NoteName::named("sql-client/audit-ended");
