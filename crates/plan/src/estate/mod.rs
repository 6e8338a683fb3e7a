//! What a business has and needs: sites, applications and targets, without any daemon.

mod fields;
mod format;
pub mod notation;
mod reader;
mod targets;
pub mod units;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::assumptions::price_list::PriceList;

pub use self::format::other_format_error;
pub use self::reader::{APPLICATIONS_MAX, EstateFile, Reference};
pub use self::targets::{Measure, Target};
pub(crate) use self::targets::{Targets, ladder};
use crate::Protection;
use crate::design::{Operators, REGION_KM, Setting, Systems};

/// An estate with its prices and settings. Its lists are sorted, so that the order in the file
/// changes nothing.
#[derive(Clone, Debug)]
pub struct Estate {
    /// Production, and then the candidates by distance.
    pub(crate) sites: Vec<Site>,
    /// In order of RTO.
    pub(crate) applications: Vec<Application>,
    /// With the estate's own rates and lead times.
    pub(crate) prices: PriceList,
    pub(crate) options: Options,
    pub(crate) configuration: Configuration,
}

/// What the designs take from the user's configuration files.
#[derive(Clone, Debug, Default)]
pub struct Configuration {
    pub settings: Vec<Setting>,
    /// The user's settings that no design takes over, without secrets. A design may replace them.
    pub left_out: Vec<Setting>,
    pub has_kerberos: bool,
    pub has_kafka_on_zookeeper: bool,
}

impl Configuration {
    /// Whether the user's files give the key another value.
    pub(crate) fn differs_from(&self, key: &str, value: &str) -> bool {
        let mut own = self.settings.iter().chain(&self.left_out);
        own.any(|setting| setting.key == key && setting.value != value)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Options {
    pub(crate) allows_divergence: bool,
    /// The peak rate of writes, as a multiple of the mean.
    pub(crate) peak_factor: f64,
    pub(crate) witness_km: u64,
    /// The farthest that a cluster may be stretched.
    pub(crate) synchronous_km: u64,
    /// As a share of the price of object storage.
    pub(crate) immutability_surcharge: f64,
    pub(crate) detect_corruption: SimDuration,
    pub(crate) operators: Operators,
}

#[derive(Clone, Debug)]
pub(crate) struct Site {
    pub(crate) name: String,
    /// From the production site.
    pub(crate) km: u64,
    pub(crate) link: Option<ExistingLink>,
}

impl Site {
    pub(crate) const fn is_in_home_region(&self) -> bool {
        self.km <= REGION_KM
    }
}

/// A link from the production site that is already paid for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ExistingLink {
    pub(crate) gbit_s: f64,
    pub(crate) is_upgradable: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Application {
    pub(crate) name: String,
    /// Of its scenario.
    pub(crate) file_stem: String,
    pub(crate) line: usize,
    pub(crate) systems: Systems,
    pub(crate) data_tb: f64,
    pub(crate) daily_change_tb: f64,
    /// Raw bytes per byte of data, if that is not the replication factor.
    pub(crate) storage_factor: Option<f64>,
    /// The share of its compute capacity that it needs after a site failover.
    pub(crate) capacity_after_failover: f64,
    /// The least time for which backups are kept.
    pub(crate) retention: SimDuration,
    pub(crate) protections: Vec<Protection>,
    pub(crate) targets: Targets,
}

impl Estate {
    pub(crate) fn targets(&self) -> Vec<Targets> {
        self.applications.iter().map(|application| application.targets).collect()
    }

    /// The limit on the first copy over a link, which all applications share.
    pub(crate) fn first_copy(&self) -> Option<SimDuration> {
        self.applications[0].targets.get(Target::FIRST_COPY)
    }

    pub(crate) const fn can_stretch_to(&self, site: &Site) -> bool {
        site.km <= self.options.synchronous_km
    }

    pub(crate) fn restore_gbit_s(&self) -> f64 {
        self.prices.data.restore_gbit_s.unwrap_or(hadr_campaign::internal::RESTORE_GBIT_S)
    }

    pub(crate) fn copy_gbit_s(&self) -> f64 {
        self.prices.data.copy_gbit_s.unwrap_or(hadr_campaign::internal::COPY_GBIT_S)
    }

    pub(crate) fn deleted_percent(&self) -> f64 {
        self.prices.data.deleted_percent.unwrap_or(100.0)
    }
}
