//! DataNode roles: how a scenario places DataNodes, and what NameNodes know of them.
//!
//! Here: `datanode`; where blocks lie before a run; racks.
//! Never here: what a DataNode does (`datanode`).
//! Modelled on: Hadoop `dfs.nameservices` as a DataNode reads it, `ScriptBasedMapping`.

use std::sync::Arc;

use super::datanode::{DataNode, DataNodeSetup, ServedNameservice};
use super::journal_roles::nameservices;
use super::keys;
use super::namenode::BlocksSetup;
use crate::engine::config::Config;
use crate::engine::id::ProcessId;
use crate::engine::process::Process;
use crate::protocols::namenode::blocks::bugs::BUGS;
use crate::protocols::namenode::blocks::placement::{Place, Site};
use crate::protocols::namenode::blocks::rules::Rules;
use crate::protocols::namenode::blocks::spread::Spread;
use crate::protocols::namenode::blocks::stored::base_groups;
use crate::protocols::with_planted;
use crate::systems::{
    Build, NoteSpec, Placed, PlantSpec, Population, RoleSpec, SelectorSpec, SizeSpec, Who,
};

const DATANODE: &str = "datanode";
const NAMENODE: &str = "namenode";
const BLOCKS: &str = "namespace-blocks";

/// Who keeps the data.
pub const ROLES: [RoleSpec; 1] = [RoleSpec {
    name: DATANODE,
    short: "dn",
    beside: None,
    family: "hadoop",
    client: None,
    grouped: false,
    meaning: "DataNode; stores block replicas for all nameservices, or only for its group's",
    build: datanode,
}];

/// Bugs in the history of how copies are counted.
pub const PLANTS: [PlantSpec; BUGS.len()] = PlantSpec::of(&BUGS);

/// How much there is.
pub const SIZES: [SizeSpec; 1] = [SizeSpec {
    name: BLOCKS,
    default: 10_000,
    meaning: "initial number of blocks (three replicas each) in a nameservice with DataNodes",
}];

/// Whom it obeys.
pub const OBEYS: NoteSpec = NoteSpec {
    name: "dn/obeys",
    phrase: "recognized {0p} as the active NameNode at txid {1}",
    headline: false,
};

/// Lines of the timeline.
pub const NOTES: [NoteSpec; 1] = [OBEYS];

/// Who plays which part.
pub const SELECTORS: [SelectorSpec; 1] = [SelectorSpec {
    name: "busiest-datanode",
    of: DATANODE,
    who: Who::Busiest,
    meaning: "the DataNode with the most connections from clients and other DataNodes",
}];

/// Where a process stands, as far as Hadoop knows: without a script all racks are one.
fn place_of(placed: &Placed, config: &Config) -> Place {
    let knows_racks = !config.get(keys::NET_TOPOLOGY_SCRIPT_FILE_NAME).is_empty();
    let knows_cities = config.get(keys::HADR_TOPOLOGY_LEVEL) == "region";
    let rack = match (knows_racks, knows_cities) {
        (false, _) => 0,
        (true, false) => placed.rack.0,
        (true, true) => placed.region,
    };
    Place { host: placed.host.0, rack }
}

/// The DataNodes of a nameservice: those of its group, and those of none.
fn sites(population: &Population, group: Option<&str>, config: &Config) -> Vec<(ProcessId, Site)> {
    let site = |datanode: &Placed| {
        let nodes = datanode.config.get(keys::HADR_DATANODE_STANDS_FOR).max(1);
        let nodes = u32::try_from(nodes).unwrap_or(u32::MAX);
        (datanode.process, Site { place: place_of(datanode, config), nodes })
    };
    let serves = |of: &&Placed| of.group.is_none() || of.group.as_deref() == group;
    population.of_role(DATANODE).filter(serves).map(site).collect()
}

/// What a NameNode is told of DataNodes; none: there are none.
pub(super) fn blocks_of(
    build: &Build<'_>,
    group: Option<&str>,
    config: &Config,
) -> Option<BlocksSetup> {
    let datanodes = sites(build.population, group, config);
    if datanodes.is_empty() {
        return None;
    }
    let all = build.population.all();
    let last = all.iter().map(|placed| placed.process.index()).max().unwrap_or(0);
    let mut places = vec![Place::default(); last + 1];
    for placed in all {
        places[placed.process.index()] = place_of(placed, config);
    }
    let is_mended = config.profile() == keys::HADOOP_3_4_MENDED;
    let rules = if is_mended { Rules::HONEST.mended() } else { Rules::HONEST };
    Some(BlocksSetup {
        pool: pool_of(build.population, group),
        datanodes: datanodes.into(),
        places: places.into(),
        base: build.size(BLOCKS),
        rules: with_planted(rules, &BUGS, |name| build.planted(name)),
    })
}

/// The number by which DataNodes know a nameservice.
fn pool_of(population: &Population, group: Option<&str>) -> u32 {
    let at = nameservices(population).iter().position(|known| *known == group);
    at.and_then(|at| u32::try_from(at).ok()).unwrap_or(0)
}

fn datanode(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let population = build.population;
    let nameservice = |group: &Option<&str>| {
        let namenodes: Vec<&Placed> = population.of_group(NAMENODE, *group).collect();
        let config = namenodes.first().map_or(&placed.config, |namenode| &namenode.config);
        let sites = sites(population, *group, config);
        let me = sites.iter().position(|(process, _)| *process == placed.process);
        let spread = Spread::over(&sites.iter().map(|(_, site)| *site).collect::<Vec<_>>());
        let groups = base_groups(build.size(BLOCKS));
        let mine = groups.filter(|(id, _)| spread.of(id.0).into_iter().any(|at| Some(at) == me));
        let base: Arc<[_]> = mine.collect();
        let namenodes = namenodes.into_iter().filter(|_| me.is_some());
        let namenodes = namenodes.map(|namenode| namenode.process).collect();
        ServedNameservice { namenodes, base }
    };
    let nameservices: Vec<ServedNameservice> =
        nameservices(population).iter().map(nameservice).collect();
    if nameservices.is_empty() {
        return Err("it requires a NameNode; add one to the scenario".to_owned());
    }
    let config = placed.config.clone();
    Ok(Box::new(DataNode::new(DataNodeSetup { config, nameservices })))
}
