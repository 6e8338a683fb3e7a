//! Audits the contents that each database held before the run.
//!
//! A wiped server may start a new, empty database. It has the old contents only if its log begins
//! with the same transaction as a log that was never wiped.

use std::sync::Arc;

use hadr_core::engine::control::DiskImage;
use hadr_core::model::existing_data::{Cluster, DataAudit, Disks, Tally};

use crate::api::Transaction;
use crate::archive::{BASE, BaseBackup, LOG};
use crate::backup::{RESTORE, is_damage};
use crate::server::BINLOG;
use crate::system::{BACKUP, DATABASE};

/// Replicas, periodic dumps and backup hosts all count as copies.
pub fn audit(audit: &mut DataAudit<'_>) {
    for group in audit.groups(DATABASE) {
        let mut holders = audit.members(DATABASE, group);
        holders.extend(audit.population.serving(BACKUP, group).iter().map(|host| host.process));
        let mut origins: Vec<&Transaction> = Vec::new();
        for disks in audit.changes.iter().chain([audit.end]) {
            let original = holders.iter().filter(|holder| disks.is_original(**holder));
            for disk in original.map(|holder| disks.of(*holder)) {
                origins.extend(first_transactions(disk).chain(disk.records(LOG).take(1)));
            }
        }
        // Copies of a transaction share its allocation. Equal rows are not enough, because a new
        // database is initialized with the same ones.
        let is_origin = |first: &Transaction| {
            origins.iter().any(|origin| Arc::ptr_eq(&origin.changes, &first.changes))
        };
        let has_copy = |disks: &Disks, holder| {
            disks.is_original(holder) || first_transactions(disks.of(holder)).any(is_origin)
        };
        let mut copies = holders.iter().filter(|holder| has_copy(audit.end, **holder));
        let is_lost = audit.is_destroyed(&holders, has_copy)
            || copies.all(|holder| lacks_table(audit.end.of(*holder)));
        let tally = Tally::new("databases", &[DATABASE], is_lost.into(), 1);
        audit.tallies.push((Cluster::new(DATABASE, group), tally));
    }
}

/// The first transaction of a server's log, or of each base backup.
fn first_transactions(disk: &DiskImage) -> impl Iterator<Item = &Transaction> {
    let backups = disk.files(BASE).into_iter().flat_map(|file| disk.records::<BaseBackup>(file));
    backups.filter_map(|backup| backup.0.first()).chain(disk.records(BINLOG).take(1))
}

/// Whether a server has applied an accidental deletion, and is not being restored.
fn lacks_table(disk: &DiskImage) -> bool {
    disk.records(BINLOG).any(is_damage) && disk.files(RESTORE.0).is_empty()
}
