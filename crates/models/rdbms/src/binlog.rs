//! Binlog rotation and expiry, and the server side of `mariadb-binlog` and `mariabackup`.
//!
//! Follows MariaDB 10.11 `MYSQL_BIN_LOG::rotate_and_purge` and `real_purge_logs_by_time`. Unlike
//! upstream, a restart does not rotate the log, and replicas can still read purged files.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::FlowId;
use hadr_core::engine::network::flow::FlowProgress;
use hadr_core::engine::process::{Conn, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::Wall;

use super::api::{Backup, MySql, Packet, Transaction};
use super::server::{BINLOG, Node, Options};

const INDEX: FileName = FileName("binlog-index", 0);

/// `binlog.index`: the last transaction and rotation time of each completed file.
#[derive(Clone, Debug, Default)]
struct Index {
    complete: VecDeque<(u64, Wall)>,
    /// The last transaction in the deleted files.
    purged: u64,
}

impl Record for Index {
    fn bytes(&self) -> u32 {
        u32::try_from(20 * self.complete.len()).unwrap_or(u32::MAX)
    }
}

/// Binlog state used for rotation and backups.
#[derive(Clone, Debug)]
pub(super) struct Binlog {
    index: Index,
    /// Size of the current file.
    bytes: u64,
    /// Connections of `mariadb-binlog --stop-never`.
    archives: Vec<Conn>,
    /// Base backups in progress.
    base_backups: Vec<(FlowId, Conn)>,
}

impl Binlog {
    /// Loads the index for a log that ends at `last`. The log may have been truncated or replaced.
    pub(super) fn load(last: u64, ctx: &Ctx<'_>) -> Binlog {
        let index = ctx.records::<Index>(INDEX).and_then(|file| file.last()).cloned();
        let mut index = index.filter(|index| index.purged <= last).unwrap_or_default();
        index.complete.retain(|(file, _)| *file <= last);
        Binlog { index, bytes: 0, archives: Vec::new(), base_backups: Vec::new() }
    }

    pub(super) fn on_disconnect(&mut self, conn: Conn) {
        self.archives.retain(|archive| *archive != conn);
    }
}

/// The size of the transactions after `position`.
pub(super) fn bytes_after(position: u64, ctx: &Ctx<'_>) -> u64 {
    let log = ctx.records::<Transaction>(BINLOG).into_iter().flat_map(|log| log.iter().rev());
    log.take_while(|transaction| position < transaction.position).map(Record::space).sum()
}

/// Frees the disk space of all but the last `kept_bytes` of the log.
pub(super) fn shrink_log(kept_bytes: u64, ctx: &mut Ctx<'_>) {
    ctx.release_space(BINLOG, ctx.space_of(BINLOG).saturating_sub(kept_bytes));
}

impl Options {
    fn is_expired(&self, written: Wall, now: Wall) -> bool {
        let age = now.as_nanos().saturating_sub(written.as_nanos());
        !self.log_expiry.is_zero() && self.log_expiry.as_nanos() < age
    }
}

impl Node {
    /// Streams newly logged transactions to archivers and rotates the file if it is full.
    pub(super) fn on_logged(&mut self, transactions: &[Transaction], ctx: &mut Ctx<'_>) {
        for transaction in transactions {
            self.binlog.bytes += u64::from(transaction.bytes());
            for archive in &self.binlog.archives {
                ctx.send::<MySql>(*archive, Packet::Event(transaction.clone()));
            }
        }
        if self.options.log_size_max <= self.binlog.bytes {
            self.rotate(ctx);
        }
    }

    /// Starts a new file and purges expired ones.
    pub(super) fn rotate(&mut self, ctx: &mut Ctx<'_>) {
        let (now, index) = (ctx.now().wall, &mut self.binlog.index);
        self.binlog.bytes = 0;
        index.complete.push_back((self.last, now));
        while let Some((last, _)) =
            index.complete.pop_front_if(|(_, written)| self.options.is_expired(*written, now))
        {
            index.purged = last;
        }
        if ctx.free_space().is_some() {
            shrink_log(bytes_after(index.purged, ctx), ctx);
        }
        ctx.replace(INDEX, index.clone(), Tag::new(0));
    }

    /// Returns the transactions after a peer's last one and, if the peer has diverged, the last
    /// common position.
    pub(super) fn log_after(
        (after, term): (u64, u64),
        ctx: &Ctx<'_>,
    ) -> (Vec<Transaction>, Option<u64>) {
        let log = ctx.records::<Transaction>(BINLOG);
        let log: Vec<Transaction> = log.map_or(Vec::new(), |log| log.iter().cloned().collect());
        let known = usize::try_from(after).expect("a log fits in memory");
        let is_same = match known.checked_sub(1) {
            None => true,
            Some(at) => log.get(at).is_some_and(|own| own.term == term),
        };
        let common = || log.iter().take(known).take_while(|own| own.term <= term).count();
        let common = (!is_same).then(|| common() as u64);
        (log.into_iter().skip(known).collect(), common)
    }

    pub(super) fn on_backup(&mut self, conn: Conn, request: &Backup, ctx: &mut Ctx<'_>) {
        match *request {
            Backup::Archive { after, term, stays: stop_never } => {
                self.on_archive(conn, (after, term, stop_never), ctx);
            }
            Backup::Copy => self.on_copy(conn, ctx),
            Backup::Purged(..) | Backup::End | Backup::Files(_) => {}
        }
    }

    /// `mysql_binlog_send` to an archiver.
    fn on_archive(
        &mut self,
        conn: Conn,
        (after, term, stop_never): (u64, u64, bool),
        ctx: &mut Ctx<'_>,
    ) {
        if self.last == 0 && 0 < after {
            return ctx.close(conn); // error 1236: the server has lost its log
        }
        let purged = self.binlog.index.purged;
        let (log, common) = Node::log_after((after, term), ctx);
        if let Some(common) = common {
            return ctx.send::<MySql>(conn, Packet::Diverged(common));
        }
        if let Some(last) = log.iter().find(|event| event.position == purged) {
            ctx.send::<MySql>(conn, Packet::Backup(Backup::Purged(purged, last.term)));
        }
        for event in log.into_iter().filter(|event| purged < event.position) {
            ctx.send::<MySql>(conn, Packet::Event(event));
        }
        if stop_never {
            self.binlog.archives.push(conn);
        } else {
            ctx.send::<MySql>(conn, Packet::Backup(Backup::End));
        }
    }

    /// Starts the `mariabackup` transfer. The backup includes changes made before the transfer
    /// ends.
    fn on_copy(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        let copied = self.options.base_backup.filter(|_| 0 < self.last);
        let Some((bytes, rate)) = copied else { return ctx.close(conn) };
        let flow = ctx.start_flow(ctx.peer(conn), bytes, Some(rate));
        self.binlog.base_backups.push((flow, conn));
    }

    pub(super) fn on_copied(&mut self, flow: FlowId, progress: FlowProgress, ctx: &mut Ctx<'_>) {
        let Some(at) = self.binlog.base_backups.iter().position(|copy| copy.0 == flow) else {
            return;
        };
        match progress {
            FlowProgress::Stalled | FlowProgress::Resumed => {}
            FlowProgress::Failed => {
                self.binlog.base_backups.remove(at);
            }
            FlowProgress::Done => {
                let (_, conn) = self.binlog.base_backups.remove(at);
                let (log, _) = Node::log_after((0, 0), ctx);
                ctx.send::<MySql>(conn, Packet::Backup(Backup::Files(Arc::from(log))));
            }
        }
    }
}
