//! One transaction of the edit log, with its size and content hash.
//!
//! Follows Hadoop 3.4.1 `FSEditLogOp` and its operation codes.

use super::namespace::Change;
use super::retry_cache::CallKey;

/// The operation that an edit records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EditOp {
    /// `OP_START_LOG_SEGMENT`: the first edit of every segment.
    StartLogSegment,
    /// `OP_END_LOG_SEGMENT`: the last edit of a cleanly closed segment.
    EndLogSegment,
    /// A change of the namespace.
    Change(Change),
}

/// One transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edit {
    pub txid: u64,
    pub op: EditOp,
    /// The call that caused it, if that call may be executed at most once.
    pub call: Option<CallKey>,
    /// A cached hash of the other fields, which never change.
    content: u64,
}

/// Operation code, transaction id, length and checksum.
const FRAME_BYTES: u32 = 17;
/// Path, times, permissions and inode of a typical change (some 200 bytes with its frame,
/// HDFSHighAvailabilityWithQJM.md).
const CHANGE_BYTES: u32 = 160;
/// Client id and call id.
const CALL_BYTES: u32 = 20;

impl Edit {
    /// Creates an edit and computes its content hash.
    #[inline]
    pub fn new(txid: u64, op: EditOp, call: Option<CallKey>) -> Edit {
        let mut mixer = Mixer(txid);
        match op {
            EditOp::StartLogSegment => mixer.add(1),
            EditOp::EndLogSegment => mixer.add(2),
            EditOp::Change(change) => mixer.change(change),
        }
        if let Some(call) = call {
            mixer.add(call.client);
            mixer.add(call.call);
        }
        Edit { txid, op, call, content: mixer.0 }
    }

    /// Serialized size in bytes.
    pub const fn bytes(&self) -> u32 {
        let op = match self.op {
            EditOp::StartLogSegment | EditOp::EndLogSegment => 0,
            EditOp::Change(_) => CHANGE_BYTES,
        };
        FRAME_BYTES + op + if self.call.is_some() { CALL_BYTES } else { 0 }
    }

    /// A hash of the edit, for comparing replicas.
    pub const fn content(&self) -> u64 {
        self.content
    }
}

/// A hasher that applies the SplitMix64 finaliser to each 64-bit word.
pub(super) struct Mixer(pub(super) u64);

impl Mixer {
    pub(super) const fn add(&mut self, word: u64) {
        let mut mixed = (self.0 ^ word).wrapping_add(0x9e37_79b9_7f4a_7c15);
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        self.0 = mixed ^ (mixed >> 31);
    }

    fn change(&mut self, change: Change) {
        let words = match change {
            Change::Mkdir { parent, name, inode, content } => {
                [3, parent.0, name.0, inode.0, content.digest()]
            }
            Change::Add { parent, name, inode, content } => {
                [4, parent.0, name.0, inode.0, content.digest()]
            }
            Change::Append { parent, name, inode } => [16, parent.0, name.0, inode.0, 0],
            Change::Close { parent, name, last } => {
                let last = last.unwrap_or_default();
                [5, parent.0, name.0, last.block.0, last.generation]
            }
            Change::Delete { parent, name } => [6, parent.0, name.0, 0, 0],
            Change::Rename { from, to } => [7, from.0.0, from.1.0, to.0.0, to.1.0],
            Change::AddBlock { file, block, generation, replication } => {
                [8, file.0, block.0, generation, replication.into()]
            }
            Change::UpdateBlock { file, block, generation } => [9, file.0, block.0, generation, 0],
            Change::AbandonBlock { file, block } => [10, file.0, block.0, 0, 0],
            Change::ReassignLease { file } => [15, file.0, 0, 0, 0],
            Change::SetGenerationStamp(generation) => [11, generation, 0, 0, 0],
            Change::SetReplication { file, replication } => [14, file.0, replication.into(), 0, 0],
            Change::CreateSnapshot(name) => [12, name, 0, 0, 0],
            Change::DeleteSnapshot(name) => [13, name, 0, 0, 0],
            Change::GetDelegationToken { token, expiry, max_date } => {
                [17, token.into(), expiry.as_nanos(), max_date.as_nanos(), 0]
            }
            Change::RenewDelegationToken { token, expiry } => {
                [18, token.into(), expiry.as_nanos(), 0, 0]
            }
        };
        words.into_iter().for_each(|word| self.add(word));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::namenode::namespace::{InodeId, Name};

    #[test]
    fn edit_hash_covers_txid_op_and_call() {
        let change = Change::Close { parent: InodeId(1), name: Name(2), last: None };
        let edit = Edit::new(5, EditOp::Change(change), None);
        assert_eq!(edit.content(), Edit::new(5, edit.op, None).content());
        for other in [
            Edit::new(6, edit.op, None),
            Edit::new(5, EditOp::EndLogSegment, None),
            Edit::new(5, edit.op, Some(CallKey { client: 1, call: 1 })),
        ] {
            assert_ne!(edit.content(), other.content());
        }
        assert_eq!(edit.bytes(), 177);
    }
}
