//! What a daemon knows at start-up: the cluster's layout and its own configuration.

use hadr_core::engine::Gate;
use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::history::ResourceName;
use hadr_core::model::{Build, Placed, Population};
use hadr_core::protocol::with_injected_bugs;

use crate::bugs::{BUGS, Rules};
use crate::keys;
use crate::names::{META, RegionId};
use crate::replication::peers::{self, Peer};
use crate::system::{MASTER, REGION_SERVER};

/// Limited because every region's files and states are simulated.
const REGIONS_MAX: RegionId = 1_000;

pub(crate) struct Cluster {
    /// The first Master, which distinguishes clusters that share ZooKeeper or HDFS.
    pub(crate) id: ProcessId,
    pub(crate) config: Config,
    pub(crate) rules: Rules,
    pub(crate) master: ResourceName,
    /// The number of user regions.
    pub(crate) regions: RegionId,
    /// Indexed by region.
    pub(crate) resources: Vec<ResourceName>,
    /// Indexed by region. Each opens when a server starts to serve its region.
    pub(crate) gates: Vec<Gate>,
    pub(crate) is_async_wal: bool,
    pub(crate) uses_hsync: bool,
    /// The clusters to which this one ships its WALs.
    pub(crate) peers: Vec<Peer>,
    /// The flows from other clusters to this one.
    pub(crate) incoming: Vec<ProcessId>,
    /// Where conflicting writes are counted, if the cluster is a source or target of replication.
    pub(crate) shared_rows: Option<ResourceName>,
}

/// The first Master of the cluster that serves a group.
pub(crate) fn first_master<'a>(
    population: &'a Population,
    group: Option<&'a str>,
) -> Result<&'a Placed, String> {
    let first = population.serving_or_first(MASTER, group).first().copied();
    first.ok_or_else(|| format!("it requires an {MASTER}; add one to the scenario"))
}

pub(crate) fn user_regions(master: &Placed) -> Result<RegionId, String> {
    let count = RegionId::try_from(master.config.get(keys::HADR_REGIONS)).ok();
    count
        .filter(|count| (1..=REGIONS_MAX).contains(count))
        .ok_or_else(|| format!("set {} to between 1 and {REGIONS_MAX}", keys::HADR_REGIONS.name))
}

impl Cluster {
    pub(crate) fn read(build: &mut Build<'_>, placed: &Placed) -> Result<Cluster, String> {
        let first = first_master(build.population, placed.group.as_deref())?;
        if build.population.of_role(REGION_SERVER).next().is_none() {
            return Err(format!("it requires an {REGION_SERVER}; add one to the scenario"));
        }
        let is_async_wal = match placed.config.get(keys::WAL_PROVIDER).as_str() {
            "asyncfs" | "defaultProvider" | "multiwal" => true,
            "filesystem" => false,
            _ => return Err(format!("set {} to asyncfs or filesystem", keys::WAL_PROVIDER.name)),
        };
        let regions = user_regions(first)?;
        let suffix = first.group.as_ref().map_or(String::new(), |group| format!("/{group}"));
        let names = Vec::from_iter((META..=regions).map(|region| match region {
            META => format!("hbase-meta{suffix}"),
            _ => format!("hbase-region-{region}{suffix}"),
        }));
        Ok(Cluster {
            id: first.process,
            config: placed.config.clone(),
            rules: with_injected_bugs(Rules::CORRECT, &BUGS, |bug| build.is_injected(bug)),
            master: build.resource(&format!("hbase-master{suffix}")),
            regions,
            resources: names.iter().map(|name| build.resource(name)).collect(),
            gates: names.iter().map(|name| Gate::named(name)).collect(),
            is_async_wal,
            uses_hsync: placed.config.get(keys::WAL_HSYNC),
            peers: peers::of(build.population, first),
            incoming: peers::incoming(build.population, first),
            shared_rows: peers::is_replicated(build.population, first)
                .then(|| build.resource("hbase-rows")),
        })
    }
}
