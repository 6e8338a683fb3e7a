//! Finds the copies of a service's data that survive a disaster, and how old they can be.

use std::collections::BTreeSet;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_faults::{Fault, Kind};
use hadr_measure::rto_level::RtoLevel;
use hadr_runner::record::{FaultRecord, Record, ServiceRecord};
use hadr_scenario::model::ProcessSpec;

use super::failure::DisasterEffects;
use super::stores::{Cluster, DATABASE, Finder, HDFS, Schedule, Store};
use super::{Figure, RecoveryModel, elapsed, switched_at};

/// What protects the data of one service.
#[derive(Clone, Debug, Default)]
pub struct Copies {
    pub(super) stores: Vec<Store>,
    /// The asynchronous copy at another site from which the service would resume.
    pub remote: Option<Schedule>,
    /// Whether that copy carries the daily change, rather than only metadata.
    pub(super) is_bulk: bool,
    pub snapshot: Option<SimDuration>,
    /// The checkpoint period of a Secondary NameNode.
    pub(super) checkpoint: Option<SimDuration>,
    pub(super) has_trash: bool,
    /// Whether a mirror that the disaster spares takes snapshots of its own.
    has_remote_snapshots: bool,
    /// The cluster to which a site failover leads, if nothing copies the data there.
    pub(super) empty_standby: Option<String>,
    /// Whether DistCp never completes the files that it copies while they are open.
    pub(super) keeps_partial_files: bool,
}

/// What is left of a service's data after one run. Worse cases sort last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Survival {
    /// The service's own cluster still has it.
    Home,
    /// Only another cluster, or a backup, has it.
    Mirror,
    /// This share of it, in millionths, has no copy left.
    Destroyed { ppm: u64 },
}

pub(super) const FILE_READ: &str = "hdfs-read";
pub(super) const ALL_PPM: u64 = 1_000_000;

impl Survival {
    const NOTHING: Survival = Survival::Destroyed { ppm: ALL_PPM };

    pub(super) const fn is_destroyed(self) -> bool {
        matches!(self, Survival::Destroyed { .. })
    }
}

/// The first standby that the disaster spares.
pub(super) fn failover_target<'a>(
    store: &'a Store,
    failure: &DisasterEffects,
) -> Option<&'a Cluster> {
    store.standbys.iter().find(|standby| !standby.is_lost(|holder| failure.hits(holder)))
}

/// The schedule of the copy that takes over from the failed part of `store`.
fn remote_schedule(
    store: &Store,
    finder: Finder<'_>,
    failure: &DisasterEffects,
) -> Option<Schedule> {
    if store.system == DATABASE {
        let replicas = store.home().holders().filter(|it| it.role == DATABASE && !failure.hits(it));
        let dumps = replicas.map(|replica| finder.duration(replica, "hadr.database.copy-interval"));
        if let Some(interval) = dumps.min() {
            // Zero means continuous replication.
            return (!interval.is_zero()).then(|| Schedule::every(interval));
        }
    }

    let target = failover_target(store, failure).map(|target| &target.group);
    let rank = |mirror: &&Cluster| {
        (Some(&mirror.group) != target, mirror.is_lost(|it| failure.hits(it)), mirror.schedule)
    };
    store.clusters[1..].iter().min_by_key(rank)?.schedule
}

impl Copies {
    pub(super) fn of(service: &str, finder: Finder<'_>, failure: &DisasterEffects) -> Copies {
        let design = finder.design;
        let mut stores = Vec::new();
        let mut groups = BTreeSet::new();
        for client in &design.topology.processes {
            let is_own = client.load.is_some_and(|load| design.loads[load].service == service);
            if is_own && groups.insert(&client.group) {
                stores.extend(finder.stores(service, client));
            }
        }
        let Some(first) = stores.first() else { return Copies::default() };

        // With several groups of clients, only those whose cluster fails resume from a copy.
        let is_hit = |store: &Store| store.home().holders().any(|holder| failure.hits(holder));
        let failed = stores.iter().filter(|store| is_hit(store) || !stores.iter().any(is_hit));
        let written = failed.clone().filter(|store| store.system == first.system);
        let empty_standby = failed.clone().filter(|store| store.has_data).find_map(|store| {
            let target = &failover_target(store, failure)?.group;
            target.clone().filter(|_| store.clusters.iter().all(|copy| copy.group != *target))
        });

        let shortest = |jobs: Vec<&ProcessSpec>, key| {
            jobs.into_iter().map(|job| finder.duration(job, key)).filter(|it| !it.is_zero()).min()
        };
        let own = |role| match first.system {
            HDFS => finder.serving(role, first.home().group.as_deref()),
            _ => Vec::new(),
        };
        // Hive tables have their directories in HDFS.
        let secondaries = match first.system {
            DATABASE => finder.of_role("secondary-namenode").collect(),
            _ => own("secondary-namenode"),
        };
        // Any non-zero digit makes the interval positive, whatever its unit.
        let keeps_trash = |namenode: &&ProcessSpec| {
            finder.setting(namenode, "fs.trash.interval").contains(|it| matches!(it, '1'..='9'))
        };
        let spared = first.clusters[1..].iter().filter(|it| !it.is_lost(|one| failure.hits(one)));
        let policies = spared.flat_map(|it| finder.serving("snapshot-policy", it.group.as_deref()));
        let remote_snapshot = shortest(policies.collect(), "hadr.snapshot-policy.interval");
        let own_snapshot = shortest(own("snapshot-policy"), "hadr.snapshot-policy.interval");

        Copies {
            has_remote_snapshots: remote_snapshot.is_some(),
            remote: written.filter_map(|store| remote_schedule(store, finder, failure)).max(),
            is_bulk: first.system != DATABASE,
            // An HDFS snapshot holds no usable HBase table.
            snapshot: own_snapshot.filter(|_| first.data == HDFS),
            checkpoint: shortest(secondaries, "dfs.namenode.checkpoint.period"),
            has_trash: own("namenode").iter().any(keeps_trash),
            empty_standby,
            keeps_partial_files: stores.iter().any(|store| store.keeps_partial_files),
            stores,
        }
    }

    /// False for a service that has nothing to restore.
    pub(super) fn has_data(&self) -> bool {
        self.stores.is_empty() || self.stores.iter().any(|store| store.has_data)
    }

    /// Whether clients write to a second cluster themselves, so that it need not lag.
    pub(super) fn has_dual_ingest(&self) -> bool {
        self.stores.iter().flat_map(|store| &store.clusters).any(|copy| copy.is_continuous)
    }
}

impl RecoveryModel {
    pub(super) fn survival(&self, record: &Record, service: &ServiceRecord) -> Survival {
        let stores = self.store_survivals(record, service).into_iter();
        let own = stores.map(|(_, survival)| survival).max().unwrap_or(Survival::Home);
        // The simulated servers keep damaged data, so their restart can still be tried.
        match own.is_destroyed() && self.restore(record, service).is_some() {
            true => Survival::Mirror,
            false => own,
        }
    }

    /// What the simulated clusters have left of each store of `service`.
    pub(super) fn store_survivals(
        &self,
        record: &Record,
        service: &ServiceRecord,
    ) -> Vec<(&Store, Survival)> {
        let stores = self.copies_of(service).stores.iter();
        // Readers audit nothing, so only the writers show that deleted files had no copy.
        let is_permanent = |writer: &ServiceRecord| {
            writer.name == "hdfs-write"
                && self.rpo(record, writer, RtoLevel::Service, Survival::Home).0
                    == Figure::PERMANENT
        };
        if self.failure.deletion.is_some()
            && service.name == FILE_READ
            && record.services.iter().any(is_permanent)
        {
            let deleted = Survival::Destroyed { ppm: self.volumes.deleted_ppm() };
            return stores.map(|store| (store, deleted)).collect();
        }

        let wipes = self.wipes(record).filter_map(|wipe| wipe.at);
        let last = wipes.clone().chain(lasting_power_loss(record).and_then(|it| it.at)).max();
        let wiped = last.map(|at| self.wiped_at(record, at)).unwrap_or_default();
        let has_lost_power = lasting_power_loss(record).is_some();
        // A NameNode is restored from a checkpoint elsewhere, not from its failed host's disks.
        let lost_host = self.lost_namenode(record).filter(|_| service.measure.rto.censored());
        let lost_host = lost_host.filter(|_| has_lost_power).map(|lost| lost.host);
        let is_gone = |holder: &ProcessSpec| {
            has_lost_power && self.failure.lost_with_site.contains(&holder.host)
                || wiped.contains(&*holder.name)
                || lost_host == Some(holder.host) && holder.role.ends_with("namenode")
        };

        // Jobs copy only changes, so a cluster that was once emptied does not get its data back.
        let earlier = Vec::from_iter(wipes.map(|at| self.wiped_at(record, at)));
        let survives = |cluster: &Cluster| {
            !cluster.is_lost(is_gone)
                && !earlier.iter().any(|wiped| cluster.is_lost(|it| wiped.contains(&*it.name)))
        };

        let of_store = |store: &Store| {
            let by_cluster = match store.clusters.iter().position(survives) {
                Some(0) => Survival::Home,
                _ if !store.has_data => Survival::Home,
                Some(_) if self.is_deleted_from_mirror(record, service, last) => {
                    Survival::Destroyed { ppm: self.volumes.deleted_ppm() }
                }
                Some(_) => Survival::Mirror,
                None => Survival::NOTHING,
            };
            by_cluster.max(self.audited(record, store))
        };
        stores.map(|store| (store, of_store(store))).collect()
    }

    /// The loss that the disk audit found, which can be partial.
    fn audited(&self, record: &Record, store: &Store) -> Survival {
        let own = record.destroyed_data().into_iter();
        let own = own.map(|data| ((data.store, data.unit), (data.lost, data.total)));
        let needs_blocks = store.home().shard_holders().next().is_some();
        let losses = own.chain(self.repairs(record).lost_with_site.clone());
        let shares = losses
            .filter(|((name, unit), _)| *name == store.name() && (needs_blocks || unit != "blocks"))
            .map(|(_, (lost, total))| lost.saturating_mul(ALL_PPM).div_ceil(total.max(1)));
        shares.max().map_or(Survival::Home, |ppm| Survival::Destroyed { ppm })
    }

    /// Whether a deletion has left nothing in the mirror of a cluster that was lost at `lost_at`,
    /// along with its snapshots and trash.
    fn is_deleted_from_mirror(
        &self,
        record: &Record,
        service: &ServiceRecord,
        lost_at: Option<SimTime>,
    ) -> bool {
        let copies = self.copies_of(service);
        let Some(deleted_at) = self.deleted_at(record, service) else { return false };
        let was_copied = match service.measure.loss.filter(|loss| loss.rpo.is_some()) {
            // After a failover, the clients' audit has read the mirror itself.
            Some(loss) if switched_at(record).is_some() && self.was_due(copies.remote) => {
                loss.rpo_at_least
            }
            // The files were put back, so later copies have them again.
            _ if self.failure.restores_files => false,
            _ => copies
                .remote
                .zip(lost_at)
                .is_some_and(|(it, at)| it.cycle() < elapsed(deleted_at, at)),
        };
        was_copied && !copies.has_remote_snapshots
    }

    /// The faults of the disaster that were injected, as planned and as recorded.
    pub(super) fn injected<'a>(
        &self,
        record: &'a Record,
    ) -> impl Iterator<Item = (&Fault, &'a FaultRecord)> + Clone {
        // A run lists the design's own faults before those of the disaster.
        self.faults.iter().rev().zip(record.faults.iter().rev()).filter(|(_, run)| run.at.is_some())
    }

    fn wipes<'a>(&self, record: &'a Record) -> impl Iterator<Item = &'a FaultRecord> + Clone {
        let all = self.injected(record);
        all.filter(|(fault, _)| fault.kind == Kind::DiskWipe { files: None }).map(|(_, run)| run)
    }

    /// The processes whose disks were empty at `at`, and are never restored. One that returned
    /// earlier may have copied its data back from its peers, which only the disk audit can tell.
    fn wiped_at<'a>(&self, record: &'a Record, at: SimTime) -> BTreeSet<&'a str> {
        let begun = self.wipes(record).filter(|wipe| wipe.at <= Some(at));
        let open = begun.filter(|wipe| wipe.until.is_none_or(|until| at <= until));

        let targets = |fault: &'a FaultRecord| fault.target.split(' ');
        let restores = self.injected(record).filter(|(it, _)| matches!(it.kind, Kind::Restore(_)));
        let restored = restores.flat_map(|(_, run)| targets(run));
        &BTreeSet::from_iter(open.flat_map(targets)) - &BTreeSet::from_iter(restored)
    }
}

/// The last power loss that never ended.
fn lasting_power_loss(record: &Record) -> Option<&FaultRecord> {
    let lasting = record.faults.iter().filter(|fault| fault.at.is_some() && fault.until.is_none());
    lasting.filter(|fault| fault.kind == "power-loss").max_by_key(|fault| fault.at)
}
