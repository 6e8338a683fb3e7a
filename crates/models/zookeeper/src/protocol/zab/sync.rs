//! Chooses DIFF, TRUNC or SNAP for a learner and builds the packets.
//!
//! Follows ZooKeeper 3.8.4 `LearnerHandler#syncFollower` and `#queueCommittedProposals`.
//! `zookeeper.forceSnapshotSync` and throttling (from which participants are exempt) are not
//! modelled.

use super::database::Database;
use super::interface::{Logged, Machine, ToLearner, Volume};
use super::rules::{Rules, SyncStrategy};
use super::types::Zxid;

/// What to send before forwarding starts.
#[derive(Clone, Debug)]
pub struct Plan<M: Machine> {
    /// DIFF or TRUNC followed by PROPOSAL and COMMIT pairs. Empty for SNAP.
    pub packets: Vec<ToLearner<M>>,
    /// Outstanding proposals after this zxid are forwarded.
    pub forward_after: Zxid,
}

/// Plans the synchronisation of a learner whose last zxid is `peer`.
pub fn plan<M: Machine>(
    db: &Database<M>,
    volume: &dyn Volume<M>,
    peer: Zxid,
    rules: &Rules,
) -> Plan<M> {
    let last = db.last_processed();
    let log = db.committed_log();
    let min = log.front().map_or(last, |logged| logged.zxid);
    let max = log.back().map_or(last, |logged| logged.zxid);
    let snap = || Plan { packets: Vec::new(), forward_after: last };

    if (rules.sync.level)(peer, last) {
        return Plan { packets: vec![ToLearner::Diff { zxid: peer }], forward_after: peer };
    }
    if max < peer && !is_new_epoch(peer) {
        // Upstream does not compare epochs here, so this TRUNC may cross one.
        return Plan { packets: vec![ToLearner::Trunc { zxid: max }], forward_after: max };
    }
    let strategy = rules.sync.remedy;
    let mut scan = LogScan { peer, max, strategy, head: None, pairs: Vec::new(), queued: peer };
    if min <= peer && peer <= max {
        scan.queue_committed(log.iter(), None);
    } else if peer < min {
        let one_file = rules.disk.snap_begins_log;
        let Some(on_disk) = volume.log_for_sync(peer, one_file) else { return snap() };
        scan.queue_committed(on_disk.iter(), Some(min));
        if scan.queued < min {
            return snap(); // a gap between the log on disk and the one in memory
        }
        scan.peer = scan.queued;
        scan.queue_committed(log.iter(), None);
    } else {
        return snap();
    }
    let forward_after = scan.queued;
    match scan.head {
        Some(head) => {
            let packets = std::iter::once(head).chain(scan.pairs).collect();
            Plan { packets, forward_after }
        }
        None => Plan { packets: Vec::new(), forward_after },
    }
}

/// Whether `zxid` starts an epoch, before any proposal.
const fn is_new_epoch(zxid: Zxid) -> bool {
    zxid.counter() == 0
}

struct LogScan<M: Machine> {
    peer: Zxid,
    max: Zxid,
    strategy: fn(Zxid, Zxid) -> SyncStrategy,
    head: Option<ToLearner<M>>,
    pairs: Vec<ToLearner<M>>,
    queued: Zxid,
}

impl<M: Machine> LogScan<M> {
    /// `queueCommittedProposals`, up to `limit`.
    fn queue_committed<'a>(
        &mut self,
        log: impl Iterator<Item = &'a Logged<M::Txn>>,
        limit: Option<Zxid>,
    ) where
        M::Txn: 'a,
    {
        let mut previous = None;
        for logged in log {
            let zxid = logged.zxid;
            if limit.is_some_and(|limit| limit < zxid) {
                break;
            }
            if zxid < self.peer {
                previous = Some(zxid);
                continue;
            }
            if self.head.is_none() {
                if zxid == self.peer {
                    self.head = Some(ToLearner::Diff { zxid: self.max });
                    continue;
                }
                // The learner has proposals that this leader never saw.
                self.head = Some(match (self.strategy)(self.peer, zxid) {
                    SyncStrategy::Diff => ToLearner::Diff { zxid: self.max },
                    SyncStrategy::Trunc => {
                        ToLearner::Trunc { zxid: previous.unwrap_or(Zxid::ZERO) }
                    }
                    SyncStrategy::Snap => return,
                });
            }
            if zxid <= self.queued {
                continue;
            }
            self.pairs.push(ToLearner::Proposal(logged.clone()));
            self.pairs.push(ToLearner::Commit { zxid });
            self.queued = zxid;
        }
        if self.head.is_none() && is_new_epoch(self.peer) {
            self.head = Some(ToLearner::Diff { zxid: self.max });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::zab::tests::disk::{Disk, RecordingMachine};
    use crate::protocol::zab::types::Epoch;

    fn z(epoch: u32, counter: u32) -> Zxid {
        Zxid::of(Epoch(epoch), counter)
    }

    /// A leader of epoch 3 that has committed (3, 1). Its log starts at (1, 1) on disk and at (1,
    /// 3) in memory. Epoch 2 had one transaction.
    fn leader() -> (Database<RecordingMachine>, Disk) {
        let all = [z(1, 1), z(1, 2), z(1, 3), z(1, 4), z(2, 1), z(3, 1)];
        let mut db = Database::new(3);
        let mut disk = Disk::default();
        for zxid in all {
            let logged = Logged { zxid, txn: zxid.0 };
            db.commit(&logged);
            disk.log.push(logged);
        }
        (db, disk)
    }

    fn planned_packets(peer: Zxid) -> String {
        let (db, disk) = leader();
        let plan = plan(&db, &disk, peer, &Rules::V3_8_4);
        let labels = plan.packets.iter().map(|packet| match packet {
            ToLearner::Diff { zxid } => format!("DIFF {}.{}", zxid.epoch().0, zxid.counter()),
            ToLearner::Trunc { zxid } => format!("TRUNC {}.{}", zxid.epoch().0, zxid.counter()),
            ToLearner::Proposal(logged) => {
                format!("P{}.{}", logged.zxid.epoch().0, logged.zxid.counter())
            }
            ToLearner::Commit { zxid } => format!("C{}.{}", zxid.epoch().0, zxid.counter()),
            ToLearner::LeaderInfo { .. }
            | ToLearner::Snap { .. }
            | ToLearner::NewLeader { .. }
            | ToLearner::UpToDate
            | ToLearner::CommitAndActivate { .. }
            | ToLearner::Ping { .. }
            | ToLearner::Other => unreachable!("not part of a plan"),
        });
        let labels: Vec<String> = labels.collect();
        if labels.is_empty() { "SNAP".into() } else { labels.join(" ") }
    }

    #[test]
    fn chooses_diff_trunc_or_snap() {
        assert_eq!(planned_packets(z(3, 1)), "DIFF 3.1"); // equal
        assert_eq!(planned_packets(z(3, 4)), "TRUNC 3.1"); // ahead, same epoch
        assert_eq!(planned_packets(z(4, 2)), "TRUNC 3.1"); // ahead, later epoch (not checked)
        assert_eq!(planned_packets(z(4, 0)), "SNAP"); // a leader of epoch 4 that proposed nothing
        assert_eq!(planned_packets(z(2, 1)), "DIFF 3.1 P3.1 C3.1"); // found in memory
        assert_eq!(planned_packets(z(3, 0)), "DIFF 3.1 P3.1 C3.1"); // (e, 0)
        assert_eq!(planned_packets(z(2, 5)), "SNAP"); // uncommitted tail of an old epoch
        let from_disk = "DIFF 3.1 P1.2 C1.2 P1.3 C1.3 P1.4 C1.4 P2.1 C2.1 P3.1 C3.1";
        assert_eq!(planned_packets(z(1, 1)), from_disk); // only in the log on disk
        assert_eq!(planned_packets(z(0, 0)), "SNAP"); // the disk's log begins after it
    }

    #[test]
    fn truncates_divergent_tail_within_epoch() {
        let mut db = Database::new(500);
        for zxid in [z(1, 1), z(1, 4)] {
            db.commit(&Logged { zxid, txn: 0 });
        }
        let plan = plan::<RecordingMachine>(&db, &Disk::default(), z(1, 2), &Rules::V3_8_4);
        let Some(ToLearner::Trunc { zxid }) = plan.packets.first() else { panic!("no TRUNC") };
        assert_eq!(*zxid, z(1, 1));
        assert_eq!(plan.forward_after, z(1, 4));
    }
}
