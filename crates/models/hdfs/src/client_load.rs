//! Workload definition for metadata clients: closed-loop writers, as used in calibration, and
//! open-loop probes.
//!
//! An operation's path and content are derived from its id, so the audit needs only the set of
//! acknowledged ids.

use hadr_core::engine::digest::hash;
use hadr_core::engine::random::rng::below;
use hadr_core::history::{ContentHash, OpId, ServiceName};
use hadr_core::model::Arrival;

use super::api::client_namenode::{ClientRequest, FilePath};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Creates a new directory.
    Mkdirs,
    /// Creates a new file.
    Create,
    /// Reads the status of one of this client's canary directories.
    GetFileInfo,
}

/// The workload of one client process.
#[derive(Clone, Debug)]
pub struct ClientLoad {
    /// The service that its operations belong to.
    pub service: ServiceName,
    pub writes: bool,
    /// Whether operations read, create and delete files shared by all clients.
    pub shared: bool,
    /// Distinguishes the shared files of different nameservices.
    pub namespace: u64,
    /// Operations and their weights. At least one weight must be positive.
    pub mix: Vec<(Operation, u32)>,
    /// The arrival pattern. An open loop's mean gap is per process.
    pub arrival: Arrival,
    /// Number of closed-loop threads.
    pub threads: u32,
    /// Whether each operation uses a new user and `FileSystem`, to measure what new clients see.
    pub fresh: bool,
}

impl ClientLoad {
    /// Picks an operation by weight from 64 random bits.
    pub fn operation(&self, random: u64) -> Operation {
        let total: u64 = self.mix.iter().map(|(_, weight)| u64::from(*weight)).sum();
        let mut left = below(random, total);
        for (operation, weight) in &self.mix {
            if left < u64::from(*weight) {
                return *operation;
            }
            left -= u64::from(*weight);
        }
        unreachable!("the sample is below the total weight")
    }
}

impl Operation {
    /// Parses an operation name from a scenario.
    pub fn named(name: &str) -> Option<Operation> {
        match name {
            "mkdirs" => Some(Operation::Mkdirs),
            "create" => Some(Operation::Create),
            "getFileInfo" => Some(Operation::GetFileInfo),
            _ => None,
        }
    }

    /// Builds the request. `op` is the operation itself or, for a read, the write to read back.
    pub fn request(self, op: OpId) -> ClientRequest {
        let (path, content) = (path_of(op), content_of(op));
        match self {
            Operation::Mkdirs => ClientRequest::Mkdirs { path, content },
            Operation::Create => ClientRequest::Create { path, content },
            Operation::GetFileInfo => ClientRequest::GetFileInfo { path },
        }
    }
}

/// Low bits of an `OpId`, which hold the per-client sequence number.
const COUNT_BITS: u32 = 40;

/// The n-th operation of a client process.
pub const fn op_id(client: u32, count: u64) -> OpId {
    OpId((client as u64) << COUNT_BITS | count & ((1 << COUNT_BITS) - 1))
}

/// The first sequence number of an incarnation. `starts` counts from 1.
pub const fn first_count(starts: u32) -> u64 {
    (starts as u64 - 1) << 32
}

/// The path that `op` writes. Each client process has its own directory.
pub const fn path_of(op: OpId) -> FilePath {
    FilePath { directory: op.0 >> COUNT_BITS, name: op.0 & ((1 << COUNT_BITS) - 1) }
}

/// The inverse of [`path_of`].
pub const fn op_at(path: FilePath) -> OpId {
    OpId(path.directory << COUNT_BITS | path.name)
}

pub fn content_of(op: OpId) -> ContentHash {
    ContentHash(hash(&op.0.to_le_bytes()))
}

/// A set of operation ids, stored as ranges because writes are acknowledged almost in order.
#[derive(Clone, Debug, Default)]
pub struct OpSet {
    runs: Vec<(u64, u64)>, // first, last; never adjacent
    len: u64,
}

impl OpSet {
    /// Adds an operation that is not in it.
    pub fn insert(&mut self, op: OpId) {
        let after = self.runs.partition_point(|run| run.0 <= op.0);
        let joins_left = after > 0 && self.runs[after - 1].1 + 1 == op.0;
        let joins_right = self.runs.get(after).is_some_and(|run| op.0 + 1 == run.0);
        assert!(after == 0 || self.runs[after - 1].1 < op.0, "{op:?} is acknowledged twice");
        match (joins_left, joins_right) {
            (true, true) => {
                self.runs[after - 1].1 = self.runs[after].1;
                self.runs.remove(after);
            }
            (true, false) => self.runs[after - 1].1 = op.0,
            (false, true) => self.runs[after].0 = op.0,
            (false, false) => self.runs.insert(after, (op.0, op.0)),
        }
        self.len += 1;
    }

    pub const fn len(&self) -> u64 {
        self.len
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Removes and returns, in order, all ids up to and including `last`.
    pub fn take_through(&mut self, last: OpId) -> Vec<OpId> {
        let mut taken = Vec::new();
        let whole = self.runs.partition_point(|run| run.1 <= last.0);
        for (first, end) in self.runs.drain(..whole) {
            taken.extend((first..=end).map(OpId));
        }
        if let Some(run) = self.runs.first_mut().filter(|run| run.0 <= last.0) {
            taken.extend((run.0..=last.0).map(OpId));
            run.0 = last.0 + 1;
        }
        self.len -= taken.len() as u64;
        taken
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::collections::OrdSet;

    use super::*;

    #[test]
    fn op_id_round_trips_through_path() {
        let op = op_id(7, 12_345);
        assert_eq!(op_at(path_of(op)), op);
        assert_eq!(path_of(op), FilePath { directory: 7, name: 12_345 });
        assert_ne!(content_of(op), content_of(op_id(7, 12_346)));
    }

    #[test]
    fn operation_mix_follows_weights() {
        let mix = vec![(Operation::Create, 0), (Operation::Mkdirs, 3), (Operation::Create, 1)];
        let arrival = Arrival::Closed { pace: hadr_core::engine::time::SimDuration::ZERO };
        let service = ServiceName(0);
        let (threads, fresh, shared, namespace) = (1, false, false, 0);
        let load =
            ClientLoad { service, writes: true, shared, namespace, mix, arrival, threads, fresh };
        let quarters = [0, 1, 2, 3].map(|quarter| load.operation(quarter << 62));
        assert_eq!(quarters[..3], [Operation::Mkdirs; 3]);
        assert_eq!(quarters[3], Operation::Create);
    }

    proptest::proptest! {
        #[test]
        fn op_set_matches_btree_set(ops in proptest::collection::btree_set(0_u64..60, 0..50),
                                  cut in 0_u64..60) {
            let mut set = OpSet::default();
            let mut shuffled: Vec<u64> = ops.iter().copied().collect();
            shuffled.sort_by_key(|op| op.wrapping_mul(0x9e37_79b9_7f4a_7c15));
            for op in shuffled {
                set.insert(OpId(op));
            }
            assert_eq!(set.len(), ops.len() as u64);
            let taken: OrdSet<u64> = set.take_through(OpId(cut)).iter().map(|op| op.0).collect();
            assert_eq!(taken, ops.range(..=cut).copied().collect());
            assert_eq!(set.len(), ops.range(cut + 1..).count() as u64);
            assert_eq!(set.take_through(OpId(60)).len(), ops.range(cut + 1..).count());
            assert!(set.is_empty());
        }
    }
}
