//! The options of the search: what the estate builds, and how each application uses it.

use serde::Serialize;

use crate::design::{Home, Shape, Standby, StandbyKind, System, Timeouts};
use crate::estate::{Application, Estate};

/// The strongest mechanism that protects an application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Protection {
    None,
    Backups,
    Standby,
    ActiveActive,
    Synchronous,
}

impl Protection {
    pub const ALL: [Protection; 5] =
        [Self::None, Self::Backups, Self::Standby, Self::ActiveActive, Self::Synchronous];

    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Backups => "backups",
            Self::Standby => "standby",
            Self::ActiveActive => "active-active",
            Self::Synchronous => "synchronous",
        }
    }
}

/// The compute capacity of a standby that is scaled up only after a disaster.
pub(crate) const SMALL_STANDBY: f64 = 0.25;

/// The sites and failover rules that all applications share. Sites are indexes into the estate's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SiteSetup {
    /// The other half of the stretched clusters.
    pub(crate) partner: Option<usize>,
    /// The site of the standbys and of the off-site backups.
    pub(crate) remote: Option<usize>,
    /// Whether clusters run there.
    pub(crate) has_standbys: bool,
    pub(crate) is_automatic: bool,
    pub(crate) has_leases: bool,
    pub(crate) timeouts: Timeouts,
}

/// The bandwidths to the remote site and to the partner, in Gbit/s. A metro link has no limit. If
/// both are one site, only the first counts.
pub(crate) type Links = [f64; 2];
pub(crate) const REMOTE: usize = 0;
pub(crate) const PARTNER: usize = 1;

impl SiteSetup {
    /// Simple setups come first, so that they win ties.
    pub(crate) fn all(estate: &Estate, timeouts: [Timeouts; 2]) -> Vec<SiteSetup> {
        let sites = || [None].into_iter().chain((1..estate.sites.len()).map(Some));
        let mut failovers = vec![(false, false, false), (true, false, true), (true, true, true)];
        // Without leases, an isolated site keeps accepting writes after its users have left.
        if estate.options.allows_divergence {
            failovers.extend([(true, false, false), (true, true, false)]);
        }

        let mut setups = Vec::new();
        for timeouts in timeouts {
            let partners = sites()
                .filter(|site| site.is_none_or(|at| estate.can_stretch_to(&estate.sites[at])));
            for (partner, remote) in partners.flat_map(|one| sites().map(move |two| (one, two))) {
                let usable = failovers.iter().filter(|(runs, ..)| !runs || remote.is_some());
                setups.extend(usable.map(|&(has_standbys, is_automatic, has_leases)| SiteSetup {
                    partner,
                    remote,
                    has_standbys,
                    is_automatic,
                    has_leases,
                    timeouts,
                }));
            }
        }
        setups
    }

    pub(crate) const fn has_witness(&self) -> bool {
        self.partner.is_some() || self.has_leases
    }

    /// The site at the end of each of the [`Links`].
    pub(crate) fn link_sites(&self) -> [Option<usize>; 2] {
        [self.remote, self.partner.filter(|_| self.partner != self.remote)]
    }

    pub(crate) fn partner_link(&self) -> usize {
        if self.partner == self.remote { REMOTE } else { PARTNER }
    }
}

/// How an application resumes when its production clusters are gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Resumption {
    /// In the rebuilt site, if there is a backup.
    Rebuild,
    /// On reserved servers beside the backups.
    ColdSite,
    SmallStandby,
    Standby,
    ActiveActive,
}

/// The backups at the remote site. Those in the production site serve only against logical
/// disasters, so they are always immutable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RemoteBackups {
    None,
    Immutable,
    Mutable,
}

/// The protection of one application. Its intervals follow from its targets and the link's load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Choice {
    pub(crate) is_stretched: bool,
    pub(crate) resumption: Resumption,
    pub(crate) has_local_backups: bool,
    pub(crate) remote_backups: RemoteBackups,
}

impl Choice {
    /// The choices that `setup` has the sites for. Simple ones come first, so that they win ties.
    pub(crate) fn all(application: &Application, setup: &SiteSetup) -> Vec<Choice> {
        use Resumption::{ActiveActive, ColdSite, Rebuild, SmallStandby, Standby};
        let mut choices = Vec::new();
        for is_stretched in [false, true] {
            for resumption in [Rebuild, ColdSite, Standby, SmallStandby, ActiveActive] {
                for remote_backups in
                    [RemoteBackups::None, RemoteBackups::Immutable, RemoteBackups::Mutable]
                {
                    choices.extend([false, true].map(|has_local_backups| Choice {
                        is_stretched,
                        resumption,
                        has_local_backups,
                        remote_backups,
                    }));
                }
            }
        }
        choices.retain(|choice| choice.is_possible(application, setup));
        choices
    }

    fn is_possible(&self, application: &Application, setup: &SiteSetup) -> bool {
        // Every Kudu voter stores the data, so a witness cannot be one.
        let can_stretch = setup.partner.is_some() && !application.systems.has(System::Kudu);
        let is_apart = !self.is_stretched || setup.partner != setup.remote;
        let can_resume = match self.resumption {
            Resumption::Rebuild => true,
            Resumption::ColdSite => self.has_remote_backups() && is_apart,
            Resumption::Standby => setup.has_standbys && is_apart,
            Resumption::SmallStandby => {
                setup.has_standbys
                    && is_apart
                    && SMALL_STANDBY < application.capacity_after_failover
            }
            Resumption::ActiveActive => setup.has_standbys && !self.is_stretched,
        };
        can_resume
            && (can_stretch || !self.is_stretched)
            && (setup.remote.is_some() || !self.has_remote_backups())
            && application.protections.contains(&self.protection())
    }

    pub(crate) fn has_remote_backups(&self) -> bool {
        self.remote_backups != RemoteBackups::None
    }

    pub(crate) fn is_replicated(&self) -> bool {
        Resumption::SmallStandby <= self.resumption
    }

    pub(crate) fn protection(&self) -> Protection {
        match self.resumption {
            _ if self.is_stretched => Protection::Synchronous,
            Resumption::ActiveActive => Protection::ActiveActive,
            Resumption::Standby | Resumption::SmallStandby => Protection::Standby,
            _ if self.has_local_backups || self.has_remote_backups() => Protection::Backups,
            Resumption::Rebuild | Resumption::ColdSite => Protection::None,
        }
    }

    pub(crate) const fn standby_kind(&self) -> Option<StandbyKind> {
        match self.resumption {
            Resumption::Rebuild => None,
            Resumption::ColdSite => Some(StandbyKind::Cold),
            Resumption::SmallStandby | Resumption::Standby => Some(StandbyKind::Warm),
            Resumption::ActiveActive => Some(StandbyKind::Active),
        }
    }

    /// The share of production's compute capacity that the remote site has. In an active-active
    /// design, both sites have it.
    pub(crate) fn standby_capacity(&self, application: &Application) -> f64 {
        match self.resumption {
            Resumption::Rebuild | Resumption::ColdSite => 1.0,
            Resumption::SmallStandby => SMALL_STANDBY,
            Resumption::Standby => application.capacity_after_failover,
            Resumption::ActiveActive => application.capacity_after_failover.max(0.5),
        }
    }

    pub(crate) fn shape(
        &self,
        estate: &Estate,
        application: &Application,
        setup: &SiteSetup,
    ) -> Shape {
        let km = |site: Option<usize>| site.map_or(0, |site| estate.sites[site].km);
        Shape {
            systems: application.systems,
            home: match self.is_stretched {
                true => Home::Stretched { km: km(setup.partner) },
                false => Home::SingleSite,
            },
            standby: self.standby_kind().map(|kind| Standby {
                kind,
                km: km(setup.remote),
                is_automatic: setup.is_automatic && self.is_replicated(),
                has_leases: setup.has_leases && self.is_replicated(),
            }),
            timeouts: setup.timeouts,
        }
    }
}

/// One complete plan.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Candidate {
    pub(crate) setup: SiteSetup,
    pub(crate) links: Links,
    /// By application.
    pub(crate) choices: Vec<Choice>,
    pub(crate) annual_cost: u64,
}
