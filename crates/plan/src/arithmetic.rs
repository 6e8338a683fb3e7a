//! The least RTO and RPO that a choice can have under a disaster.
//!
//! No figure here may exceed what the simulation with the shared recovery arithmetic reports, or
//! the search would prune a plan that works.

use hadr_campaign::internal::{STREAM_LAG, seconds, transfer_time, whole};
use hadr_campaign::recovery::FailureClass;
use hadr_core::engine::time::SimDuration;

use crate::Disaster;
use crate::choice::{Choice, Links, REMOTE, RemoteBackups, Resumption, SiteSetup};
use crate::design::{Shape, System};
use crate::estate::{Application, Estate, Measure, Targets};

const fn minutes(count: u64) -> SimDuration {
    SimDuration::from_secs(60 * count)
}

/// The intervals that are searched, longest first.
pub(crate) const COPY_INTERVALS: [SimDuration; 4] =
    [minutes(60), minutes(15), minutes(5), minutes(2)];
pub(crate) const BACKUP_INTERVALS: [SimDuration; 9] = [
    minutes(24 * 60),
    minutes(12 * 60),
    minutes(6 * 60),
    minutes(4 * 60),
    minutes(2 * 60),
    minutes(60),
    minutes(30),
    minutes(15),
    minutes(5),
];
const RETENTION_DAYS: [u64; 6] = [7, 14, 30, 90, 180, 365];

/// The default limit on the first copy over a link. A longer one is listed as a risk.
pub(crate) const FIRST_COPY: SimDuration = minutes(30 * 24 * 60);
/// The length of `main-isolated`.
pub(crate) const ISOLATION: SimDuration = minutes(30);
/// The time after which operators act in `files-deleted` and `ransomware`.
pub(crate) const LOGICAL_RESPONSE: SimDuration = minutes(5);
/// From the first to the third failed health check.
pub(crate) const DETECTION: SimDuration = minutes(1);
/// The longest time that DistCp or a Kudu backup waits for its containers.
const JOB_START: SimDuration = minutes(1);
/// Backups can wait for a peak to pass, but need spare bandwidth to catch up afterwards.
const BACKUP_HEADROOM: f64 = 1.25;

pub(crate) fn from_seconds(seconds: f64) -> SimDuration {
    SimDuration::from_nanos(whole(seconds * 1e9))
}

/// The mean rate of a daily volume.
pub(crate) fn gbit_s(tb_per_day: f64) -> f64 {
    tb_per_day * 8_000.0 / 86_400.0
}

/// The restores that share one bandwidth, because one disaster sends them into one site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Queue {
    Logical,
    SiteRebuilt,
    SiteCold,
    RegionRebuilt,
    RegionCold,
}

impl Queue {
    pub(crate) const ALL: [Queue; 5] =
        [Self::Logical, Self::SiteRebuilt, Self::SiteCold, Self::RegionRebuilt, Self::RegionCold];

    /// The applications in the order of their RTO. Of two equal ones, the smaller goes first.
    pub(crate) fn order(self, estate: &Estate, targets: &[Targets]) -> Vec<usize> {
        let class = match self {
            Self::Logical => FailureClass::Logical,
            Self::SiteRebuilt | Self::SiteCold => FailureClass::Site,
            Self::RegionRebuilt | Self::RegionCold => FailureClass::Region,
        };
        let mut order = Vec::from_iter(0..targets.len());
        order.sort_by_key(|at| {
            let Application { data_tb, name, .. } = &estate.applications[*at];
            (targets[*at].limit(Measure::Rto, class), data_tb.to_bits(), name)
        });
        order
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Restore {
    pub(crate) queue: Queue,
    pub(crate) crosses_link: bool,
}

impl Restore {
    pub(crate) fn duration(self, estate: &Estate, data_tb: f64, link_gbit_s: f64) -> SimDuration {
        let limit = if self.crosses_link { link_gbit_s } else { f64::INFINITY };
        transfer_time(data_tb, estate.restore_gbit_s().min(limit))
    }
}

/// The copy from which an application resumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// The production clusters still have every write.
    Production,
    Streams,
    CopyJobs,
    Snapshots,
    LocalBackups,
    RemoteBackups,
}

impl Source {
    pub(crate) fn shortest_interval(self) -> SimDuration {
        match self {
            Self::Production | Self::Streams => SimDuration::ZERO,
            Self::CopyJobs | Self::Snapshots => COPY_INTERVALS[COPY_INTERVALS.len() - 1],
            Self::LocalBackups | Self::RemoteBackups => {
                BACKUP_INTERVALS[BACKUP_INTERVALS.len() - 1]
            }
        }
    }

    /// The age of the copy at the worst moment. `load` is the share of the link that is in use.
    pub(crate) fn age(self, interval: SimDuration, load: f64) -> SimDuration {
        let lag = from_seconds(seconds(interval) * load);
        match self {
            Self::Production => SimDuration::ZERO,
            Self::Streams => STREAM_LAG,
            Self::CopyJobs => interval + JOB_START + lag,
            Self::Snapshots | Self::LocalBackups => interval,
            Self::RemoteBackups => interval + lag,
        }
    }

    /// The highest load at which the shortest interval meets `limit`, if any does.
    pub(crate) fn load_max(self, limit: SimDuration) -> Option<f64> {
        let interval = self.shortest_interval();
        let (idle, full) = (self.age(interval, 0.0), self.age(interval, 1.0));
        match full <= limit {
            true => Some(1.0),
            false => {
                (idle <= limit).then(|| seconds(limit.saturating_sub(idle)) / seconds(interval))
            }
        }
    }
}

/// How an application recovers from one disaster.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Route {
    /// The least RTO without the restore.
    pub(crate) fixed: SimDuration,
    /// The part of `fixed` in which a small standby gets its servers.
    pub(crate) scale_up: SimDuration,
    pub(crate) restore: Option<Restore>,
    pub(crate) source: Source,
}

impl Route {
    const fn taking(fixed: SimDuration, source: Source) -> Route {
        Route { fixed, scale_up: SimDuration::ZERO, restore: None, source }
    }

    const fn restoring(self, queue: Queue, crosses_link: bool) -> Route {
        Route { restore: Some(Restore { queue, crosses_link }), ..self }
    }
}

/// The time to fill the copies that cross a link, with the bandwidth that the daily change leaves.
pub(crate) fn first_copy_time(
    deployments: &[Deployment<'_>],
    link: usize,
    gbit_s: f64,
) -> SimDuration {
    let copied_tb = deployments.iter().map(|deployment| {
        let copies = deployment.copies_by_link().filter(|(own, _)| *own == link).count();
        copies as f64 * deployment.application.data_tb
    });
    let mean_gbit_s: f64 =
        deployments.iter().map(|deployment| deployment.mean_link_use()[link]).sum();
    transfer_time(copied_tb.sum(), gbit_s - mean_gbit_s)
}

/// One application, deployed with one choice of protection.
#[derive(Clone, Copy)]
pub(crate) struct Deployment<'a> {
    pub(crate) estate: &'a Estate,
    pub(crate) application: &'a Application,
    pub(crate) setup: &'a SiteSetup,
    pub(crate) choice: Choice,
}

impl Deployment<'_> {
    pub(crate) fn shape(&self) -> Shape {
        self.choice.shape(self.estate, self.application, self.setup)
    }

    pub(crate) fn is_outside_region(&self, site: Option<usize>) -> bool {
        site.is_some_and(|site| !self.estate.sites[site].is_in_home_region())
    }

    /// `None` if no copy of the data survives.
    pub(crate) fn route(&self, disaster: Disaster) -> Option<Route> {
        let (choice, unaided) =
            (&self.choice, Route::taking(SimDuration::ZERO, Source::Production));
        match disaster {
            Disaster::SiteLoss | Disaster::Isolation if choice.is_stretched => Some(unaided),
            Disaster::SiteLoss => self.after_loss(Queue::SiteRebuilt, Queue::SiteCold),
            Disaster::RegionLoss
                if choice.is_stretched && self.is_outside_region(self.setup.partner) =>
            {
                Some(unaided)
            }
            Disaster::RegionLoss => self
                .after_loss(Queue::RegionRebuilt, Queue::RegionCold)
                .filter(|_| self.is_outside_region(self.setup.remote)),
            Disaster::Isolation => Some(self.during_isolation()),
            Disaster::StandbyLoss if choice.resumption == Resumption::ActiveActive => {
                Some(self.failover())
            }
            Disaster::FilesDeleted => {
                let deleted_tb = self.application.data_tb * self.estate.deleted_percent() / 100.0;
                let copy_back = transfer_time(deleted_tb, self.estate.copy_gbit_s());
                Some(Route::taking(copy_back.saturating_add(LOGICAL_RESPONSE), Source::Snapshots))
            }
            Disaster::Ransomware => {
                let is_local = choice.has_local_backups;
                let source = if is_local { Source::LocalBackups } else { Source::RemoteBackups };
                let route =
                    Route::taking(LOGICAL_RESPONSE, source).restoring(Queue::Logical, !is_local);
                (is_local || choice.remote_backups == RemoteBackups::Immutable).then_some(route)
            }
            Disaster::NameNodeHost
            | Disaster::BrokerHost
            | Disaster::RegionServerHost
            | Disaster::TabletServerHost
            | Disaster::DatabaseHost
            | Disaster::ImpaladHost
            | Disaster::ResourceManagerHost
            | Disaster::RackLoss
            | Disaster::PartnerLoss
            | Disaster::StandbyLoss
            | Disaster::WitnessLoss => Some(unaided),
        }
    }

    /// The median of a sum of log-normal times is at least the sum of their medians. Only the fence
    /// and the redirect are needed by every service.
    fn manual_failover(&self) -> SimDuration {
        let operators = &self.estate.options.operators;
        DETECTION + operators.response + operators.decision + operators.step.times(2)
    }

    fn failover_time(&self) -> SimDuration {
        if self.setup.is_automatic { DETECTION } else { self.manual_failover() }
    }

    fn failover(&self) -> Route {
        let scale_up = match self.choice.resumption == Resumption::SmallStandby {
            true => self.estate.prices.recovery.provision,
            false => SimDuration::ZERO,
        };
        let has_files = self.application.systems.has(System::Hdfs);
        let source = if has_files { Source::CopyJobs } else { Source::Streams };
        Route { scale_up, ..Route::taking(self.failover_time() + scale_up, source) }
    }

    fn after_loss(&self, rebuilt: Queue, cold: Queue) -> Option<Route> {
        let times = &self.estate.prices.recovery;
        let from_backups = |fixed| Route::taking(fixed, Source::RemoteBackups);
        if self.choice.is_replicated() {
            Some(self.failover())
        } else if self.choice.resumption == Resumption::ColdSite {
            let work =
                self.manual_failover() + self.estate.options.operators.preparation().times(3);
            Some(from_backups(work + times.provision).restoring(cold, false))
        } else {
            let route = from_backups(times.rebuild_site).restoring(rebuilt, true);
            self.choice.has_remote_backups().then_some(route)
        }
    }

    fn during_isolation(&self) -> Route {
        if !self.choice.is_replicated() || ISOLATION <= self.failover_time() {
            return Route::taking(ISOLATION, Source::Production);
        }
        // Streams deliver their backlog when the site returns.
        let route = self.failover();
        let source =
            if route.source == Source::Streams { Source::Production } else { route.source };
        Route { source, ..route }
    }

    /// The bandwidth that it takes of each link. Replication must keep up with the peak.
    pub(crate) fn link_use(&self) -> Links {
        self.link_use_at(self.estate.options.peak_factor, BACKUP_HEADROOM)
    }

    pub(crate) fn mean_link_use(&self) -> Links {
        self.link_use_at(1.0, 1.0)
    }

    /// The bandwidth that it takes of each link to finish the first copy within `limit`. The daily
    /// change flows meanwhile, at its mean rate.
    pub(crate) fn first_copy_use(&self, limit: Option<SimDuration>) -> Links {
        let days = limit.map_or(f64::INFINITY, |limit| seconds(limit) / 86_400.0);
        let mut used = self.mean_link_use();
        for (link, _) in self.copies_by_link() {
            used[link] += gbit_s(self.application.data_tb / days);
        }
        used
    }

    fn link_use_at(&self, replication_factor: f64, backup_factor: f64) -> Links {
        let (mut used, mean) = ([0.0; 2], gbit_s(self.application.daily_change_tb));
        for (link, copies) in self.copies_by_link() {
            used[link] += mean * if copies { replication_factor } else { backup_factor };
        }
        used
    }

    /// The link of each copy in another site, and whether it is a replica rather than a backup.
    pub(crate) fn copies_by_link(&self) -> impl Iterator<Item = (usize, bool)> {
        let copies = [
            self.choice.is_stretched.then(|| (self.setup.partner_link(), true)),
            self.choice.is_replicated().then_some((REMOTE, true)),
            self.choice.has_remote_backups().then_some((REMOTE, false)),
        ];
        copies.into_iter().flatten()
    }

    /// Long enough to reach back to before a corruption that is noticed late.
    pub(crate) fn retention(&self) -> SimDuration {
        let needed = self.estate.options.detect_corruption + BACKUP_INTERVALS[0];
        let mut usual = RETENTION_DAYS.into_iter().map(|days| minutes(days * 24 * 60));
        usual.find(|time| needed <= *time).unwrap_or(needed).max(self.application.retention)
    }
}
