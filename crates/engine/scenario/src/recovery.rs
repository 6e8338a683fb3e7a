//! Data volumes and recovery times, for the parts of a recovery that are computed, not simulated.
//!
//! The `[data]` and `[recovery]` tables are stored in [`Scenario::sizes`], under names that no
//! model reads.

use hadr_core::engine::time::SimDuration;

use crate::assumptions::price_list::LeadTimes;
use crate::model::Scenario;

pub(crate) const STORED: &str = "data.stored-bytes";
pub(crate) const WRITTEN: &str = "data.written-bytes-per-day";
pub(crate) const REPLICATION_RATE: &str = "data.replication-bytes-s";
pub(crate) const RESTORE_RATE: &str = "data.restore-bytes-s";
pub(crate) const COPY_RATE: &str = "data.copy-bytes-s";
pub(crate) const DELETED: &str = "data.deleted-ppb";
pub(crate) const FAILOVER_CAPACITY: &str = "data.failover-capacity-ppb";
pub(crate) const RESTART_PROCESS: &str = "recovery.restart-process-ns";
pub(crate) const REPLACE_RACK: &str = "recovery.replace-rack-ns";
pub(crate) const REPLACE_HOST: &str = "recovery.replace-host-ns";
pub(crate) const RESTORE_NAMENODE: &str = "recovery.restore-namenode-ns";
pub(crate) const REBUILD_SITE: &str = "recovery.rebuild-site-ns";
pub(crate) const PROVISION: &str = "recovery.provision-ns";
pub(crate) const COLD_SITE: &str = "recovery.cold-site";
pub(crate) const OBJECT_STORAGE: &str = "recovery.object-storage";
pub(crate) const DETECT_CORRUPTION: &str = "recovery.detect-corruption-ns";
pub(crate) const ALL: [&str; 16] = [
    STORED,
    WRITTEN,
    REPLICATION_RATE,
    RESTORE_RATE,
    COPY_RATE,
    DELETED,
    FAILOVER_CAPACITY,
    RESTART_PROCESS,
    REPLACE_RACK,
    REPLACE_HOST,
    RESTORE_NAMENODE,
    REBUILD_SITE,
    PROVISION,
    COLD_SITE,
    OBJECT_STORAGE,
    DETECT_CORRUPTION,
];

/// The `[data]` table. A field is `None` if the scenario does not set it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct DataVolumes {
    /// Data in one cluster, before replication. Above zero.
    pub stored_bytes: Option<u64>,
    /// New and changed data.
    pub written_bytes_per_day: Option<u64>,
    /// Bandwidth between regions for replication and resynchronisation. Above zero.
    pub replication_bytes_s: Option<u64>,
    /// Bandwidth from the backup store into a new cluster. Above zero.
    pub restore_bytes_s: Option<u64>,
    /// The rate of a copy within one cluster, such as out of a snapshot. Above zero.
    pub copy_bytes_s: Option<u64>,
    /// The share of the stored data that an accidental deletion removes, in billionths.
    pub deleted_ppb: Option<u64>,
    /// The share of its capacity that a cluster needs after losing a site, in billionths.
    pub failover_capacity_ppb: Option<u64>,
}

/// The `[recovery]` table. The defaults are assumptions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recovery {
    /// Time until an operator restarts a failed process. Defaults to 30 minutes.
    pub restart_process: SimDuration,
    /// Time to replace a failed host. Defaults to 4 hours.
    pub replace_host: SimDuration,
    /// Time to replace a failed rack. Defaults to 24 hours.
    pub replace_rack: SimDuration,
    /// Time to restore a NameNode from its checkpoint, once it has a host. Defaults to 1 hour.
    pub restore_namenode: SimDuration,
    /// Time to rebuild a destroyed site. Defaults to 30 days.
    pub rebuild_site: SimDuration,
    /// Time to obtain the servers of a cold standby. Defaults to 24 hours.
    pub provision: SimDuration,
    /// `None` if every site has running servers.
    pub cold_standby: Option<ColdStandby>,
}

/// A site that holds only backups until a disaster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ColdStandby {
    /// Index into the topology's sites.
    pub site: usize,
    /// Whether the backups must be restored from object storage. Otherwise they are already on the
    /// site's DataNodes.
    pub object_storage: bool,
}

impl Scenario {
    /// Removes the data volumes, recovery times and backups, which change no simulated event.
    pub fn clear_computed_inputs(&mut self) {
        self.sizes.retain(|name, _| {
            !ALL.contains(&name.as_str()) && !name.starts_with(crate::backup::PREFIX)
        });
    }

    /// The data volumes and bandwidths that the scenario sets.
    pub fn data_volumes(&self) -> DataVolumes {
        let size = |name: &str| self.sizes.get(name).copied();
        DataVolumes {
            stored_bytes: size(STORED),
            written_bytes_per_day: size(WRITTEN),
            replication_bytes_s: size(REPLICATION_RATE),
            restore_bytes_s: size(RESTORE_RATE),
            copy_bytes_s: size(COPY_RATE),
            deleted_ppb: size(DELETED),
            failover_capacity_ppb: size(FAILOVER_CAPACITY),
        }
    }

    /// The times of manual recovery, with defaults applied.
    pub fn recovery(&self) -> Recovery {
        self.recovery_with(&LeadTimes::default())
    }

    /// The times of manual recovery, with the defaults of a prices file.
    pub fn recovery_with(&self, defaults: &LeadTimes) -> Recovery {
        let size = |name: &str| self.sizes.get(name).copied();
        let time = |name: &str, default| size(name).map_or(default, SimDuration::from_nanos);
        let site = size(COLD_SITE).and_then(|site| usize::try_from(site).ok());
        let object_storage = size(OBJECT_STORAGE) != Some(0);
        Recovery {
            restart_process: time(RESTART_PROCESS, SimDuration::from_secs(30 * 60)),
            replace_host: time(REPLACE_HOST, defaults.replace_host),
            replace_rack: time(REPLACE_RACK, defaults.replace_rack),
            restore_namenode: time(RESTORE_NAMENODE, SimDuration::from_secs(3_600)),
            rebuild_site: time(REBUILD_SITE, defaults.rebuild_site),
            provision: time(PROVISION, defaults.provision),
            cold_standby: site.map(|site| ColdStandby { site, object_storage }),
        }
    }
}
