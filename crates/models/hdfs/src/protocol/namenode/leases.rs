//! Leases on open files. Each client has one lease for all its files, which expires at the hard
//! limit.
//!
//! Upstream: Hadoop `LeaseManager` (3.4.1).

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::namespace::{Change, InodeId, Name};
use super::retry_cache::CallKey;

/// A client (`clientName`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Holder(pub u64);

/// `HdfsServerConstants.NAMENODE_LEASE_HOLDER`: holds the lease during recovery.
const NAMENODE: Holder = Holder(0);

/// The lease holder and directory entry of each file under construction, as persisted in edits and
/// images.
#[derive(Clone, Debug, Default)]
pub struct OpenFiles {
    leases: OrdMap<InodeId, (Holder, (InodeId, Name))>,
    /// Files whose last block has a length in the edit log.
    flushed: OrdSet<InodeId>,
}

impl OpenFiles {
    /// Applies a new or replayed edit. Returns the holder if the edit grants a lease.
    pub fn apply(&mut self, change: Change, call: Option<CallKey>) -> Option<Holder> {
        match change {
            Change::Add { parent, name, inode, .. } | Change::Append { parent, name, inode } => {
                self.flushed.extend(matches!(change, Change::Append { .. }).then_some(inode));
                let holder = call.map_or(NAMENODE, |call| Holder(call.client));
                self.leases.insert(inode, (holder, (parent, name)));
                return Some(holder);
            }
            Change::ReassignLease { file } => {
                self.leases.get_mut(&file)?.0 = NAMENODE;
                return Some(NAMENODE);
            }
            Change::Close { parent, name, .. } | Change::Delete { parent, name } => {
                self.leases.retain(|_, (_, entry)| *entry != (parent, name));
                if !self.flushed.is_empty() {
                    self.flushed = self
                        .flushed
                        .iter()
                        .copied()
                        .filter(|file| self.leases.contains_key(file))
                        .collect();
                }
            }
            Change::Rename { from, to } => {
                let entries = self.leases.values_mut().map(|(_, entry)| entry);
                entries.filter(|entry| **entry == from).for_each(|entry| *entry = to);
            }
            Change::AddBlock { file, .. } => _ = self.flushed.remove(&file),
            Change::UpdateBlock { file, .. } => _ = self.flushed.insert(file),
            Change::Mkdir { .. }
            | Change::AbandonBlock { .. }
            | Change::SetReplication { .. }
            | Change::CreateSnapshot(_)
            | Change::DeleteSnapshot(_)
            | Change::GetDelegationToken { .. }
            | Change::RenewDelegationToken { .. }
            | Change::SetGenerationStamp(_) => {}
        }
        None
    }

    /// The lease holder, or `None` if the file is not open.
    pub fn holder_of(&self, file: InodeId) -> Option<Holder> {
        self.leases.get(&file).map(|(holder, _)| *holder)
    }

    /// The parent directory and name of an open file.
    pub fn entry_of(&self, file: InodeId) -> Option<(InodeId, Name)> {
        self.leases.get(&file).map(|(_, entry)| *entry)
    }

    pub(crate) fn is_last_block_flushed(&self, file: InodeId) -> bool {
        self.flushed.contains(&file)
    }

    fn holders(&self) -> impl Iterator<Item = Holder> {
        self.leases.values().map(|(holder, _)| *holder)
    }
}

/// All leases of a namespace. Every NameNode tracks files and holders, but only the active receives
/// renewals.
#[derive(Clone, Debug)]
pub struct Leases {
    hard_limit: SimDuration,
    files: OpenFiles,
    /// Time of each holder's last renewal.
    renewed: OrdMap<Holder, Monotonic>,
}

impl Leases {
    /// `hard_limit` is `dfs.namenode.lease-hard-limit-sec`.
    pub fn new(hard_limit: SimDuration) -> Leases {
        Leases { hard_limit, files: OpenFiles::default(), renewed: OrdMap::new() }
    }

    /// Loads open files from an image and gives each holder a fresh lease.
    pub fn load(&mut self, files: &OpenFiles, now: Monotonic) {
        self.renewed = files.holders().map(|holder| (holder, now)).collect();
        self.files = files.clone();
    }

    /// The state saved in an image.
    pub const fn files(&self) -> &OpenFiles {
        &self.files
    }

    /// Applies a new or replayed edit. Acquiring a file renews the holder's lease.
    pub fn apply(&mut self, change: Change, call: Option<CallKey>, now: Monotonic) {
        let open = self.files.leases.len();
        let holder = self.files.apply(change, call);
        self.renewed.extend(holder.map(|holder| (holder, now)));
        if self.files.leases.len() < open || holder == Some(NAMENODE) {
            self.renewed.retain(|holder, _| self.files.holders().any(|owner| owner == *holder));
        }
    }

    /// `renewLease`.
    pub fn renew(&mut self, holder: Holder, now: Monotonic) {
        self.renewed.entry(holder).and_modify(|renewed| *renewed = now);
    }

    /// `renewAllLeases`: needed on failover because the standby received no renewals (HDFS-2812).
    pub fn renew_all(&mut self, now: Monotonic) {
        self.renewed.values_mut().for_each(|renewed| *renewed = now);
    }

    /// The time since the lease on an open file was renewed.
    pub(crate) fn since_renewal(&self, file: InodeId, now: Monotonic) -> SimDuration {
        let renewed = self.files.holder_of(file).and_then(|holder| self.renewed.get(&holder));
        renewed.map_or(SimDuration::MAX, |renewed| now.since(*renewed))
    }

    pub fn time_to_next_expiry(&self, now: Monotonic) -> SimDuration {
        let left = |renewed: &Monotonic| self.hard_limit.saturating_sub(now.since(*renewed));
        self.renewed.values().map(left).min().unwrap_or(self.hard_limit)
    }

    /// `checkLeases`: returns files whose lease has expired, with their directory entries. A file
    /// that stays open is returned again after another hard limit.
    pub fn expire(&mut self, now: Monotonic) -> Vec<(InodeId, (InodeId, Name))> {
        let mut expired = Vec::new();
        for (holder, renewed) in &mut self.renewed {
            if mutation!("datanodes/no-lease-expiry", self.hard_limit < now.since(*renewed), false)
            {
                *renewed = now;
                let own = self.files.leases.iter().filter(|(_, (owner, _))| owner == holder);
                expired.extend(own.map(|(file, (_, entry))| (*file, *entry)));
            }
        }
        expired
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::namenode::namespace::Content;

    const WRITER: Holder = Holder(7);
    const FILE: InodeId = InodeId(9);
    const ENTRY: (InodeId, Name) = (InodeId(1), Name(2));

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn with_open_file() -> Leases {
        let mut leases = Leases::new(SimDuration::from_secs(1_200));
        let add =
            Change::Add { parent: ENTRY.0, name: ENTRY.1, inode: FILE, content: Content::Hash(0) };
        leases.apply(add, Some(CallKey { client: WRITER.0, call: 1 }), at(0));
        leases
    }

    #[test]
    fn lease_expires_at_hard_limit_and_failover_renews_it() {
        let mut leases = with_open_file();
        leases.renew(WRITER, at(30));
        assert!(leases.expire(at(1_230)).is_empty());
        assert_eq!(leases.time_to_next_expiry(at(1_030)), SimDuration::from_secs(200));
        leases.renew_all(at(1_231));
        let (parent, name) = (InodeId(1), Name(3));
        leases.apply(Change::Rename { from: ENTRY, to: (parent, name) }, None, at(2_000));
        assert_eq!(leases.expire(at(2_432)), [(FILE, (parent, name))]);
        assert_eq!(leases.files().entry_of(FILE), Some((parent, name)), "until it is closed");
        leases.apply(Change::Close { parent, name, last: None }, None, at(2_433));
        assert!(leases.expire(at(9_999)).is_empty());
    }

    #[test]
    fn reassigned_lease_survives_image_load() {
        let mut leases = with_open_file();
        assert_eq!(leases.files().holder_of(FILE), Some(WRITER));
        leases.apply(Change::ReassignLease { file: FILE }, None, at(1_300));
        let mut restarted = Leases::new(SimDuration::from_secs(1_200));
        restarted.load(leases.files(), at(2_000));
        restarted.renew(WRITER, at(3_000));
        assert_eq!(restarted.files().holder_of(FILE), Some(NAMENODE));
        assert!(restarted.expire(at(3_200)).is_empty());
        assert_eq!(restarted.expire(at(3_201)), [(FILE, ENTRY)]);
    }
}
