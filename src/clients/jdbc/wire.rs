//! Wire: what a database server, its clients and its replicas say to each other.
//!
//! Here: statements by what they do to rows, replies, the stream of transactions to a replica.
//! Never here: SQL texts, plans, types of columns.
//! Modelled on: the MySQL client/server protocol; `COM_BINLOG_DUMP`, the semi-synchronous ACK.

use std::sync::Arc;

use crate::engine::id::ProcessId;
use crate::engine::process::{Interface, Turn};
use crate::engine::time::SimDuration;
use crate::mutation;

/// A row of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    /// Which table; its numbers are the application's.
    pub table: u16,
    /// Its primary key.
    pub id: u64,
}

/// What is asked of the server. Content is a hash of what an application keeps there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statement {
    /// `isValid`, a connection test.
    Ping,
    /// SET of a variable of the session.
    Set,
    /// SELECT of one row.
    Read(Row),
    /// SELECT of so many rows of a table from a key on.
    Scan(Row, u32),
    /// SELECT … FOR UPDATE.
    Lock(Row),
    /// INSERT; fails if the row is there.
    Insert(Row, u64),
    /// UPDATE of a row, or INSERT if there is none.
    Put(Row, u64),
    /// The same with the time of the server's clock.
    Stamp(Row),
    /// SELECT of a table's rows that were stamped longer ago than this, by the same clock.
    Stale(u16, SimDuration),
    /// DELETE of a row.
    Delete(Row),
    /// COMMIT.
    Commit,
    /// ROLLBACK.
    Rollback,
    /// SHOW SLAVE STATUS, and whether the server is read-only.
    Status,
    /// STOP SLAVE, and off with `read_only`: of a manager.
    Promote,
    /// RESET SLAVE, CHANGE MASTER: what it has received and not applied is gone.
    PurgeRelayLog,
    /// `primary_conninfo`: whom it copies from now on.
    Follow(ProcessId),
    /// SET GLOBAL `read_only` = ON: no write begins any more, and a manager is told to let it be
    /// (`begin-downtime` of Orchestrator).
    StandDown,
    /// CLONE INSTANCE, or a restored backup of another server: what it has is gone, and it copies
    /// that server from the first transaction on.
    Clone(ProcessId),
    /// `synchronous_standby_names`, by a manager.
    WaitFor(Names),
    /// FLUSH BINARY LOGS: the next transaction begins a new file.
    FlushLogs,
}

impl Statement {
    /// Whether it is about the server, not about rows or a session.
    const fn is_of_manager(self) -> bool {
        matches!(
            self,
            Statement::Status
                | Statement::Promote
                | Statement::PurgeRelayLog
                | Statement::Follow(_)
                | Statement::StandDown
                | Statement::Clone(_)
                | Statement::WaitFor(_)
                | Statement::FlushLogs
        )
    }
}

/// Whom commits wait for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Names {
    /// Nobody.
    Nobody,
    /// Whoever copies.
    Anybody,
    /// One process.
    One(u32),
}

/// Why a statement failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SqlError {
    /// 1062.
    DuplicateEntry,
    /// 1205: `innodb_lock_wait_timeout` is over.
    LockWaitTimeout,
    /// 1290: the server is read-only.
    ReadOnly,
}

/// How a statement ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// Done.
    Done,
    /// The row's content, if it is there.
    Found(Option<u64>),
    /// Rows with their contents.
    Rows(Vec<(Row, u64)>),
    /// What a server is at.
    Status(Status),
    /// An error; the transaction goes on.
    Failed(SqlError),
}

/// What a server is at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// Whether it accepts writes.
    pub writable: bool,
    /// Whether an operator has had it stand down: a manager lets it be.
    pub stands_down: bool,
    /// How many promotions it knows of.
    pub term: u64,
    /// Whom it copies.
    pub source: Option<ProcessId>,
    /// Whether it is connected to that one.
    pub hears_source: bool,
    /// The last transaction that it has received.
    pub received: u64,
    /// The last one that it has applied.
    pub applied: u64,
    /// Whether its log was cut back to what its source has: it must start anew.
    pub diverged: bool,
    /// Processes that copy it, as PostgreSQL shows them.
    pub standbys: Vec<u32>,
    /// Those of them that have all from before its commits began to wait for whom they do now.
    pub ready: Vec<u32>,
}

/// One transaction of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// Its place: the sequence number of its GTID.
    pub position: u64,
    /// Under whose reign it was written: how many promotions there were before.
    pub term: u64,
    /// What it changed.
    pub changes: Arc<[(Row, Option<u64>)]>,
}

/// The protocol of port 3306.
#[derive(Clone, Copy, Debug)]
pub struct MySql;

/// A packet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Packet {
    /// The server is ready for statements.
    Handshake,
    /// A statement, standing for so many of the application's.
    Query(Statement, u16),
    /// Its end.
    Reply(Reply),
    /// A replica asks for all transactions after this one.
    Dump {
        /// The last one that it has.
        after: u64,
        /// Under whose reign that was written.
        term: u64,
    },
    /// A transaction for a replica.
    Event(Transaction),
    /// The replica has another history than this server behind this position.
    Diverged(u64),
    /// A standby of PostgreSQL: who it is; what it has received, on its disk, and shows.
    Standing(ProcessId, [u64; 3]),
    /// A replica has received all up to here.
    Ack(u64),
    /// Between a server and its backup host.
    Backup(Backup),
}

/// What a backup host asks for, and gets beside transactions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Backup {
    /// `mariadb-binlog --read-from-remote-server`: the log behind this transaction.
    Archive {
        /// The last one that it has.
        after: u64,
        /// Under whose reign that was written.
        term: u64,
        /// Whether it stays for what comes next: without `BINLOG_DUMP_NON_BLOCK`.
        stays: bool,
    },
    /// Files of the log up to this transaction, of that reign, are deleted; the next one follows.
    Purged(u64, u64),
    /// The end of the log, for who does not stay.
    End,
    /// `mariabackup --backup`
    Copy,
    /// All files, as they were when the last one had been copied.
    Files(Arc<[Transaction]>),
}

impl Interface for MySql {
    const NAME: &'static str = "MySql";
    // MariaDB's and MySQL's `vio_keepalive`, PostgreSQL's `pq_init`.
    const KEEPS_ALIVE: bool = true;
    const PINGPONG: bool = true;
    type Message = Packet;

    fn kind(packet: &Packet) -> &'static str {
        match packet {
            Packet::Handshake => "handshake",
            Packet::Query(Statement::Ping, _) => "ping",
            Packet::Query(Statement::Set, _) => "set",
            Packet::Query(Statement::Read(_) | Statement::Scan(..) | Statement::Stale(..), _) => {
                "select"
            }
            Packet::Query(Statement::Lock(_), _) => "select for update",
            Packet::Query(Statement::Insert(..), _) => "insert",
            Packet::Query(Statement::Put(..) | Statement::Stamp(_), _) => "update",
            Packet::Query(Statement::Delete(_), _) => "delete",
            Packet::Query(Statement::Commit, _) => "commit",
            Packet::Query(Statement::Rollback, _) => "rollback",
            Packet::Query(Statement::Status, _) => "status",
            Packet::Query(Statement::Promote | Statement::PurgeRelayLog, _) => "promote",
            Packet::Query(Statement::Follow(_), _) => "follow",
            Packet::Query(Statement::StandDown, _) => "stand down",
            Packet::Query(Statement::Clone(_), _) => "clone",
            Packet::Query(Statement::WaitFor(_), _) => "wait for",
            Packet::Query(Statement::FlushLogs, _) => "flush logs",
            Packet::Reply(_) => "reply",
            Packet::Dump { .. } => "dump",
            Packet::Event(_) => "event",
            Packet::Diverged(_) => "diverged",
            Packet::Standing(..) => "standby status",
            Packet::Ack(_) => "ack",
            Packet::Backup(Backup::Archive { .. }) => "archive",
            Packet::Backup(Backup::Purged(..)) => "purged",
            Packet::Backup(Backup::End) => "end",
            Packet::Backup(Backup::Copy) => "copy",
            Packet::Backup(Backup::Files(_)) => "files",
        }
    }

    fn bytes(packet: &Packet) -> u32 {
        match packet {
            Packet::Handshake => 90,
            Packet::Query(_, count) => 300 * u32::from(*count),
            Packet::Reply(Reply::Rows(rows)) => 100 + 200 * u32::try_from(rows.len()).unwrap_or(0),
            Packet::Reply(_) => 100,
            Packet::Event(event) => 200 + 400 * u32::try_from(event.changes.len()).unwrap_or(0),
            Packet::Dump { .. }
            | Packet::Diverged(_)
            | Packet::Standing(..)
            | Packet::Ack(_)
            | Packet::Backup(_) => 40, // files flow beside it
        }
    }

    fn round_trips_before(packet: &Packet) -> u16 {
        let Packet::Query(statement, count) = packet else { return 0 };
        if mutation!("hms/single-round-trip", statement.is_of_manager(), true) {
            0
        } else {
            count.saturating_sub(1)
        }
    }

    fn turn(packet: &Packet) -> Option<Turn> {
        match packet {
            Packet::Query(..) => Some(Turn::Asks(0)),
            Packet::Reply(_) => Some(Turn::Answers(0)),
            Packet::Handshake
            | Packet::Dump { .. }
            | Packet::Event(_)
            | Packet::Diverged(_)
            | Packet::Standing(..)
            | Packet::Ack(_)
            | Packet::Backup(_) => None,
        }
    }
}

/// Every kind of packet.
pub const KINDS: [&str; 26] = [
    "handshake",
    "ping",
    "set",
    "select",
    "select for update",
    "insert",
    "update",
    "delete",
    "commit",
    "rollback",
    "status",
    "promote",
    "follow",
    "wait for",
    "reply",
    "dump",
    "event",
    "diverged",
    "standby status",
    "ack",
    "flush logs",
    "archive",
    "purged",
    "end",
    "copy",
    "files",
];
