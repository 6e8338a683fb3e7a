//! Leases: who holds which files open, and who has been silent for too long.
//!
//! Here: what edits say of open files; one lease a client, renewed for all its files at once; the
//! hard limit.
//! Never here: what becomes of a file whose writer is gone; timers.
//! Modelled on: Hadoop `LeaseManager` (3.4.1).
//! Left out: the soft limit: nobody else asks for a file that is open.

use super::namespace::{Change, InodeId, Name};
use super::retry_cache::CallKey;
use crate::collections::OrdMap;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// A client (`clientName`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Holder(pub u64);

/// `HdfsServerConstants.NAMENODE_LEASE_HOLDER`: it recovers the file.
const NAMENODE: Holder = Holder(0);

/// Files under construction, with who holds each and where it lies: what edits and images tell.
#[derive(Clone, Debug, Default)]
pub struct OpenFiles(OrdMap<InodeId, (Holder, (InodeId, Name))>);

impl OpenFiles {
    /// An edit is made or replayed; who has got a file by it.
    pub fn apply(&mut self, change: Change, call: Option<CallKey>) -> Option<Holder> {
        match change {
            Change::Add { parent, name, inode, .. } => {
                let holder = call.map_or(NAMENODE, |call| Holder(call.client));
                self.0.insert(inode, (holder, (parent, name)));
                return Some(holder);
            }
            Change::ReassignLease { file } => {
                self.0.get_mut(&file)?.0 = NAMENODE;
                return Some(NAMENODE);
            }
            Change::Close { parent, name, .. } | Change::Delete { parent, name } => {
                self.0.retain(|_, (_, place)| *place != (parent, name));
            }
            Change::Rename { from, to } => {
                let places = self.0.values_mut().map(|(_, place)| place);
                places.filter(|place| **place == from).for_each(|place| *place = to);
            }
            Change::Mkdir { .. }
            | Change::AddBlock { .. }
            | Change::UpdateBlock { .. }
            | Change::AbandonBlock { .. }
            | Change::SetReplication { .. }
            | Change::CreateSnapshot(_)
            | Change::DeleteSnapshot(_)
            | Change::SetGenerationStamp(_) => {}
        }
        None
    }

    /// Who may write to a file; none: it is not open.
    pub fn holder_of(&self, file: InodeId) -> Option<Holder> {
        self.0.get(&file).map(|(holder, _)| *holder)
    }

    /// Where an open file lies.
    pub fn place_of(&self, file: InodeId) -> Option<(InodeId, Name)> {
        self.0.get(&file).map(|(_, place)| *place)
    }

    fn holders(&self) -> impl Iterator<Item = Holder> {
        self.0.values().map(|(holder, _)| *holder)
    }
}

/// All leases of a namespace. Replicas have the same files under the same holders; only the active
/// one hears that they are renewed.
#[derive(Clone, Debug)]
pub struct Leases {
    hard_limit: SimDuration,
    files: OpenFiles,
    /// Of each who holds a file.
    renewed: OrdMap<Holder, Monotonic>,
}

impl Leases {
    /// None; they will last for `dfs.namenode.lease-hard-limit-sec`.
    pub fn new(hard_limit: SimDuration) -> Leases {
        Leases { hard_limit, files: OpenFiles::default(), renewed: OrdMap::new() }
    }

    /// An image is loaded: whoever holds a file in it has a new lease.
    pub fn load(&mut self, files: &OpenFiles, now: Monotonic) {
        self.renewed = files.holders().map(|holder| (holder, now)).collect();
        self.files = files.clone();
    }

    /// What an image keeps of them.
    pub const fn files(&self) -> &OpenFiles {
        &self.files
    }

    /// An edit is made or replayed. Who gets a file renews its lease by that.
    pub fn apply(&mut self, change: Change, call: Option<CallKey>, now: Monotonic) {
        let open = self.files.0.len();
        let holder = self.files.apply(change, call);
        self.renewed.extend(holder.map(|holder| (holder, now)));
        if self.files.0.len() < open || holder == Some(NAMENODE) {
            self.renewed.retain(|holder, _| self.files.holders().any(|of| of == *holder));
        }
    }

    /// `renewLease`.
    pub fn renew(&mut self, holder: Holder, now: Monotonic) {
        self.renewed.entry(holder).and_modify(|renewed| *renewed = now);
    }

    /// `renewAllLeases`: a new active NameNode has not heard any of them (HDFS-2812).
    pub fn renew_all(&mut self, now: Monotonic) {
        self.renewed.values_mut().for_each(|renewed| *renewed = now);
    }

    /// How long until the next one can expire.
    pub fn patience(&self, now: Monotonic) -> SimDuration {
        let left = |renewed: &Monotonic| self.hard_limit.saturating_sub(now.since(*renewed));
        self.renewed.values().map(left).min().unwrap_or(self.hard_limit)
    }

    /// `checkLeases`: files whose holder was silent for too long, and where each lies. What stays
    /// open is told again after as long.
    pub fn expire(&mut self, now: Monotonic) -> Vec<(InodeId, (InodeId, Name))> {
        let mut lapsed = Vec::new();
        for (holder, renewed) in &mut self.renewed {
            if mutation!("datanodes/no-lease-expiry", self.hard_limit < now.since(*renewed), false)
            {
                *renewed = now;
                let own = self.files.0.iter().filter(|(_, (of, _))| of == holder);
                lapsed.extend(own.map(|(file, (_, place))| (*file, *place)));
            }
        }
        lapsed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: Holder = Holder(7);
    const FILE: InodeId = InodeId(9);
    const PLACE: (InodeId, Name) = (InodeId(1), Name(2));

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn with_a_file_of_ann() -> Leases {
        let mut leases = Leases::new(SimDuration::from_secs(1_200));
        let add = Change::Add { parent: PLACE.0, name: PLACE.1, inode: FILE, content: 0 };
        leases.apply(add, Some(CallKey { client: ANN.0, call: 1 }), at(0));
        leases
    }

    #[test]
    fn a_silent_writer_loses_its_files_and_a_failover_gives_it_time() {
        let mut leases = with_a_file_of_ann();
        leases.renew(ANN, at(30));
        assert!(leases.expire(at(1_230)).is_empty());
        assert_eq!(leases.patience(at(1_030)), SimDuration::from_secs(200));
        leases.renew_all(at(1_231));
        let (parent, name) = (InodeId(1), Name(3));
        leases.apply(Change::Rename { from: PLACE, to: (parent, name) }, None, at(2_000));
        assert_eq!(leases.expire(at(2_432)), [(FILE, (parent, name))]);
        assert_eq!(leases.files().place_of(FILE), Some((parent, name)), "until it is closed");
        leases.apply(Change::Close { parent, name, last: None }, None, at(2_433));
        assert!(leases.expire(at(9_999)).is_empty());
    }

    #[test]
    fn a_file_that_was_taken_from_its_writer_stays_so_in_an_image() {
        let mut leases = with_a_file_of_ann();
        assert_eq!(leases.files().holder_of(FILE), Some(ANN));
        leases.apply(Change::ReassignLease { file: FILE }, None, at(1_300));
        let mut restarted = Leases::new(SimDuration::from_secs(1_200));
        restarted.load(leases.files(), at(2_000));
        restarted.renew(ANN, at(3_000));
        assert_eq!(restarted.files().holder_of(FILE), Some(NAMENODE));
        assert!(restarted.expire(at(3_200)).is_empty());
        assert_eq!(restarted.expire(at(3_201)), [(FILE, PLACE)]);
    }
}
