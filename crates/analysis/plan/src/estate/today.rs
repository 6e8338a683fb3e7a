//! The copies of an application that exist today.

use hadr_core::engine::time::SimDuration;
use hadr_scenario::syntax::diagnostic::SpannedError;
use hadr_scenario::syntax::tree::Node;

use super::fields::{self, Fields, Read, duration, expected, flag, items};
use super::{Site, keys};
use crate::Protection;
use crate::design::{System, Systems};

const INTERVAL_MIN: SimDuration = SimDuration::from_secs(60);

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
        [self.local_backup, self.remote_backup].into_iter().flatten().find(|it| it.site == site)
    }

    pub(super) fn read(
        node: &Node,
        sites: &[Site],
        systems: Systems,
        protections: &[Protection],
    ) -> Read<Today> {
        let table = Fields::new(node, "`today`", keys::TODAY)?;
        let standby = table.optional("standby", |node| standby(node, sites, systems))?;
        let mut today = Today { standby, ..Today::default() };
        for item in table.node.get("backup").map_or(&[][..], items) {
            let backup = backup(item, sites)?;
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

fn site(table: Fields<'_>, sites: &[Site]) -> Read<usize> {
    let names = sites.iter().map(|site| site.name.as_str());
    table.required("site", "\"the site's name\"", |node| fields::position(node, "site", names))
}

fn interval(node: &Node) -> Read<SimDuration> {
    let is_whole = |time: &SimDuration| time.as_nanos().is_multiple_of(1_000_000_000);
    let valid = Some(duration(node)?).filter(|time| INTERVAL_MIN <= *time && is_whole(time));
    valid.ok_or_else(|| expected(node, "an interval of whole seconds, and at least 1 min"))
}

fn standby(node: &Node, sites: &[Site], systems: Systems) -> Read<ExistingStandby> {
    let table = Fields::new(node, "`today.standby`", keys::STANDBY)?;
    let site = site(table, sites)?;
    if site == 0 {
        let error = SpannedError::at(node.place, "a standby cannot be in the production site");
        return Err(error.hint("name another site, or remove it"));
    }

    let interval = match (systems.has(System::Hdfs), node.get("interval")) {
        (true, Some(own)) => Some(interval(own)?),
        (false, None) => None,
        (true, None) => {
            let message = "`today.standby` has no `interval`, but DistCp copies files periodically";
            return Err(SpannedError::at(node.place, message).hint("add interval = \"1 h\""));
        }
        (false, Some(own)) => {
            let message = "Kafka and HBase replicate continuously, so this standby has no interval";
            return Err(SpannedError::at(own.place, message).hint("remove `interval`"));
        }
    };
    Ok(ExistingStandby { site, interval })
}

fn backup(node: &Node, sites: &[Site]) -> Read<ExistingBackup> {
    let table = Fields::new(node, "`today.backup`", keys::BACKUP)?;
    let site = site(table, sites)?;
    let interval = table.required("interval", "\"24 h\"", interval)?;
    let retention = table.required("retention", "\"14 d\"", |node| match duration(node)? {
        retention if retention < interval => {
            let message = "each backup would be deleted before the next one is made";
            Err(SpannedError::at(node.place, message).hint("make `retention` exceed `interval`"))
        }
        retention => Ok(retention),
    })?;
    let is_immutable = table.optional("immutable", flag)?.unwrap_or(false);
    Ok(ExistingBackup { site, interval, retention, is_immutable })
}
