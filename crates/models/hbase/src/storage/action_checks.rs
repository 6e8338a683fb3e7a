//! Checks that the writer of a WAL is fenced before the WAL is read for splitting.

use hadr_core::protocol::action_check::{Checked, require};
use hadr_hdfs::api::client_namenode::FilePath;

use super::paths;
use crate::invariants;
use crate::names::ServerName;

#[derive(Clone, Default)]
pub(super) struct FencingCheck {
    /// The last file whose lease recovery was requested.
    recovered: Option<FilePath>,
}

impl FencingCheck {
    pub(super) const fn on_lease_recovery(&mut self, wal: FilePath) {
        self.recovered = Some(wal);
    }

    /// The rename keeps the writer from creating files, and lease recovery from extending this one.
    pub(super) fn may_split(&self, wal: FilePath) -> Checked {
        let is_renamed = wal.directory == paths::splitting(ServerName::decode(wal.directory));
        require(invariants::HBASE_FENCES_BEFORE_SPLIT, is_renamed && self.recovered == Some(wal))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_needs_the_rename_and_lease_recovery() {
        let (mut check, server) = (FencingCheck::default(), ServerName(1));
        let [live, renamed] = [paths::wals(server), paths::splitting(server)]
            .map(|directory| FilePath { directory, name: 2 });
        check.on_lease_recovery(live);
        assert!(check.may_split(live).is_err() && check.may_split(renamed).is_err());
        check.on_lease_recovery(renamed);
        assert_eq!(check.may_split(renamed), Ok(()));
    }
}
