//! Wire: what a Metastore and its clients say to each other.
//!
//! Here: the few calls that a statement needs, and how they end.
//! Never here: connections, repeated calls.
//! Modelled on: `hive_metastore.thrift`: `create_table`, `alter_table`, `get_table`, `get_tables`,
//! `get_next_notification`, `open_txns`, `lock`, `check_lock`, `heartbeat`, `commit_txn`,
//! `abort_txn`.

use crate::engine::id::HostId;
use crate::engine::process::{Interface, Turn};
use crate::engine::time::SimDuration;

/// A table, by its database and its number there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TableName {
    /// Its database.
    pub database: u32,
    /// Its own name.
    pub table: u32,
}

impl TableName {
    /// Tables of this database and of all above were there before a run, each with a definition of
    /// zero, and have a row once somebody changes them.
    pub const STOCK: u32 = u32::MAX - 2;
    /// What an audit says of a partition without its file, or a file without its partition, in
    /// place of what it holds.
    pub const HALF: u64 = 0;
}

/// What is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HmsRequest {
    /// `set_ugi`: who speaks; the first call on each connection.
    SetUgi,
    /// `create_table`; its definition is a hash.
    CreateTable(TableName, u64),
    /// `add_partitions` with `ifNotExists`, as Impala calls it; a partition is kept as a table is.
    AddPartition(TableName, u64),
    /// `alter_table`: another definition.
    AlterTable(TableName, u64),
    /// `get_table`
    GetTable(TableName),
    /// `get_tables`: a page of a database's tables, from this one on.
    GetTables(TableName),
    /// The same for all databases, one after the other.
    GetAllTables(TableName),
    /// `get_current_notificationEventId`
    GetEventId,
    /// `get_next_notification`: a page of the events with greater numbers.
    GetEvents(u64),
    /// A call about Hive's own transactions and locks.
    Txn(TxnRequest),
}

impl HmsRequest {
    /// The table or partition that it makes.
    pub const fn makes(self) -> Option<TableName> {
        if let HmsRequest::CreateTable(name, _) | HmsRequest::AddPartition(name, _) = self {
            return Some(name);
        }
        None
    }
}

/// What is asked about Hive's own transactions and locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxnRequest {
    /// `open_txns`: one of them.
    Open,
    /// `lock`: an exclusive one on a table, for a transaction; 0: for none.
    Lock(TableName, u64),
    /// `check_lock`: whether its turn has come.
    CheckLock(u64),
    /// `heartbeat`: of a transaction; if that is 0, of a lock that belongs to none.
    Heartbeat(u64, u64),
    /// `commit_txn`
    Commit(u64),
    /// `abort_txn`
    Abort(u64),
    /// `TxnStore.performTimeOuts`, which a Metastore asks of itself alone: whoever has not been
    /// heard of for so long loses what it has.
    PerformTimeOuts(SimDuration),
    /// About the queue of compactions.
    Compaction(CompactionRequest),
}

/// What is asked about the queue of compactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompactionRequest {
    /// `find_next_compact2`, by a worker on this host.
    FindNext(HostId),
    /// `mark_compacted`
    MarkCompacted(u32),
    /// A round of the `Initiator`, which a Metastore asks of itself alone; who has been at work for
    /// so long loses it.
    Initiate(SimDuration),
    /// `revokeFromLocalWorkers`, likewise: what workers of this host have is anybody's again.
    Revoke(HostId),
}

/// How it ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HmsResponse {
    /// Done.
    Done,
    /// The table's definition.
    Table(u64),
    /// Tables with their definitions; whether there are more.
    Tables(Vec<(TableName, u64)>, bool),
    /// The number of the last event.
    EventId(u64),
    /// Numbers of events, and the tables that were made or changed; whether there are more.
    Events(Vec<(u64, TableName)>, bool),
    /// The number of a transaction.
    Txn(u64),
    /// The number of a lock, and whether it is acquired; else it waits.
    Lock(u64, bool),
    /// The number of a compaction, which is the caller's now.
    Compaction(u32),
    /// `NoSuchTxnException`
    NoSuchTxn,
    /// `TxnAbortedException`
    TxnAborted,
    /// `NoSuchLockException`
    NoSuchLock,
    /// `AlreadyExistsException`
    AlreadyExists,
    /// `NoSuchObjectException`
    NoSuchObject,
    /// `InvalidObjectException`: its database is not there, or could not be looked at.
    InvalidObject,
    /// `MetaException`: the database failed, and all repetitions did.
    MetaException,
}

/// Tables on a page.
pub const PAGE: u32 = 1_000;

/// Thrift over TCP, one call at a time on a connection.
#[derive(Clone, Copy, Debug)]
pub struct ThriftHiveMetastore;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HmsMessage {
    /// A call, by its sequence number.
    Call(u32, HmsRequest),
    /// Its reply.
    Reply(u32, HmsResponse),
}

impl Interface for ThriftHiveMetastore {
    const NAME: &'static str = "ThriftHiveMetastore";
    const PINGPONG: bool = true;
    type Message = HmsMessage;

    fn kind(message: &HmsMessage) -> &'static str {
        match message {
            HmsMessage::Call(_, HmsRequest::SetUgi) => "set_ugi",
            HmsMessage::Call(_, HmsRequest::CreateTable(..)) => "create_table",
            HmsMessage::Call(_, HmsRequest::AddPartition(..)) => "add_partitions",
            HmsMessage::Call(_, HmsRequest::AlterTable(..)) => "alter_table",
            HmsMessage::Call(_, HmsRequest::GetTable(_)) => "get_table",
            HmsMessage::Call(_, HmsRequest::GetTables(_) | HmsRequest::GetAllTables(_)) => {
                "get_tables"
            }
            HmsMessage::Call(_, HmsRequest::GetEventId) => "get_current_notificationEventId",
            HmsMessage::Call(_, HmsRequest::GetEvents(_)) => "get_next_notification",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Open)) => "open_txns",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Lock(..))) => "lock",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::CheckLock(_))) => "check_lock",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Heartbeat(..))) => "heartbeat",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Commit(_))) => "commit_txn",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Abort(_))) => "abort_txn",
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::PerformTimeOuts(_))) => {
                "performTimeOuts"
            }
            HmsMessage::Call(_, HmsRequest::Txn(TxnRequest::Compaction(request))) => {
                match request {
                    CompactionRequest::FindNext(_) => "find_next_compact2",
                    CompactionRequest::MarkCompacted(_) => "mark_compacted",
                    CompactionRequest::Initiate(_) | CompactionRequest::Revoke(_) => "Initiator",
                }
            }
            HmsMessage::Reply(..) => "reply",
        }
    }

    fn bytes(message: &HmsMessage) -> u32 {
        match message {
            HmsMessage::Call(
                _,
                HmsRequest::CreateTable(..)
                | HmsRequest::AddPartition(..)
                | HmsRequest::AlterTable(..),
            ) => 1_500,
            HmsMessage::Reply(_, HmsResponse::Table(_)) => 1_800,
            HmsMessage::Reply(_, HmsResponse::Tables(tables, _)) => {
                100 + 40 * u32::try_from(tables.len()).unwrap_or(0)
            }
            HmsMessage::Reply(_, HmsResponse::Events(events, _)) => {
                100 + 2_000 * u32::try_from(events.len()).unwrap_or(0)
            }
            HmsMessage::Call(..) | HmsMessage::Reply(..) => 100,
        }
    }

    fn turn(message: &HmsMessage) -> Option<Turn> {
        Some(match message {
            HmsMessage::Call(number, _) => Turn::Asks(*number),
            HmsMessage::Reply(number, _) => Turn::Answers(*number),
        })
    }
}

/// Every kind of message.
pub const KINDS: [&str; 17] = [
    "set_ugi",
    "create_table",
    "add_partitions",
    "alter_table",
    "get_table",
    "get_tables",
    "get_current_notificationEventId",
    "get_next_notification",
    "open_txns",
    "lock",
    "check_lock",
    "heartbeat",
    "commit_txn",
    "abort_txn",
    "find_next_compact2",
    "mark_compacted",
    "reply",
];
