//! The copies of an application that exist today.

use hadr_core::engine::time::SimDuration;
use hadr_scenario::syntax::diagnostic::SpannedError;
use hadr_scenario::syntax::tree::Node;

use super::Site;
use super::keys::{backup, standby, today};
use super::table::{Fields, Key, Unparsed};
use super::values::{self, Read, items};
use crate::Protection;
use crate::design::{System, Systems};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Today {
    pub(crate) standby: Option<ExistingStandby>,
    pub(crate) local_backup: Option<ExistingBackup>,
    pub(crate) remote_backup: Option<ExistingBackup>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ExistingStandby {
    pub(crate) site: usize,
    /// `None` if everything replicates continuously.
    pub(crate) interval: Option<SimDuration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ExistingBackup {
    pub(crate) site: usize,
    pub(crate) interval: SimDuration,
    pub(crate) retention: SimDuration,
    pub(crate) is_immutable: bool,
}

impl Today {
    pub(crate) fn is_empty(&self) -> bool {
        *self == Today::default()
    }

    pub(crate) fn standby_site(&self) -> Option<usize> {
        self.standby.map(|standby| standby.site)
    }

    pub(crate) fn backup_site(&self) -> Option<usize> {
        self.remote_backup.map(|backup| backup.site)
    }

    pub(crate) fn backup_at(&self, site: usize) -> Option<ExistingBackup> {
        [self.local_backup, self.remote_backup].into_iter().flatten().find(|own| own.site == site)
    }

    pub(super) fn read(
        node: &Node,
        sites: &[Site],
        systems: Systems,
        protections: &[Protection],
    ) -> Read<Today> {
        let table = Fields::new(node, &today::TABLE)?;
        let standby = table.node_of(&today::STANDBY).map(|node| read_standby(node, sites, systems));
        let mut today = Today { standby: standby.transpose()?, ..Today::default() };
        for item in table.node_of(&today::BACKUP).map_or(&[][..], items) {
            let backup = read_backup(item, sites)?;
            let (slot, place) = match backup.site {
                0 => (&mut today.local_backup, "in"),
                _ => (&mut today.remote_backup, "outside"),
            };
            if slot.replace(backup).is_some() {
                let message = format!("this is a second backup {place} the production site");
                return Err(SpannedError::at(item.place, message).hint("list only the better one"));
            }
        }

        // What exists is kept, so a plan cannot have a weaker protection than today's.
        let kept = match today {
            Today { standby: Some(_), .. } => Protection::Standby,
            _ if today.is_empty() => Protection::None,
            _ => Protection::Backups,
        };
        if protections.iter().all(|allowed| *allowed < kept) {
            let message =
                format!("`protection` excludes today's {}, which a plan keeps", kept.name());
            let hint = format!("add \"{}\" to `protection`", kept.name());
            return Err(SpannedError::at(node.place, message).hint(hint));
        }
        Ok(today)
    }
}

fn site(table: Fields<'_>, key: &Key<Unparsed>, sites: &[Site]) -> Read<usize> {
    let names = sites.iter().map(|site| site.name.as_str());
    values::position(table.required_node(key)?, "site", names)
}

fn read_standby(node: &Node, sites: &[Site], systems: Systems) -> Read<ExistingStandby> {
    let table = Fields::new(node, &standby::TABLE)?;
    let site = site(table, &standby::SITE, sites)?;
    if site == 0 {
        let error = SpannedError::at(node.place, "a standby cannot be in the production site");
        return Err(error.hint("name another site, or remove it"));
    }

    let refused = |message, hint| Err(table.error(&standby::INTERVAL, message).hint(hint));
    match (systems.has(System::Hdfs), table.node_of(&standby::INTERVAL)) {
        (true, None) => refused(
            "`today.standby` has no `interval`, but DistCp copies files periodically",
            "add interval = \"1 h\"",
        ),
        (false, Some(_)) => refused(
            "Kafka and HBase replicate continuously, so this standby has no interval",
            "remove `interval`",
        ),
        (true, Some(_)) | (false, None) => {
            Ok(ExistingStandby { site, interval: table.optional(&standby::INTERVAL)? })
        }
    }
}

fn read_backup(node: &Node, sites: &[Site]) -> Read<ExistingBackup> {
    let table = Fields::new(node, &backup::TABLE)?;
    let site = site(table, &backup::SITE, sites)?;
    let interval = table.get(&backup::INTERVAL)?;
    let retention = table.get(&backup::RETENTION)?;
    if retention < interval {
        let message = "each backup would be deleted before the next one is made";
        let error = table.error(&backup::RETENTION, message);
        return Err(error.hint("make `retention` exceed `interval`"));
    }

    let is_immutable = table.optional(&backup::IMMUTABLE)?.unwrap_or(false);
    Ok(ExistingBackup { site, interval, retention, is_immutable })
}
