//! The registry entry of predictive failover.

use hadr_core::engine::Process;
use hadr_core::engine::process::Interface;
use hadr_core::model::{
    BugSpec, Build, EventSpec, InterfaceSpec, KeySection, Placed, RoleSpec, System, TracepointSpec,
};
use hadr_core::protocol::{Bug, Difficulty, with_injected_bugs};
use hadr_core::rpc::hadoop_ipc::{CallPolicy, ConnectionKey, ServerAddress};
use hadr_hdfs::api::jmx::{self, Jmx};
use hadr_hdfs::keys::{DFS_HA_ZKFC_PORT, HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS};

use super::keys;
use super::monitor::Monitor;
use super::process::{Predictor, Rules};
use super::rule::{Rule, heap_pressure};

const PREDICTOR: &str = "predictor";

/// The predictor with the built-in rule.
pub const ROLE: RoleSpec = RoleSpec {
    name: PREDICTOR,
    short: PREDICTOR,
    beside: None,
    family: PREDICTOR,
    client: None,
    grouped: true,
    meaning: "hypothetical failure predictor; requests a graceful failover based on JVM metrics",
    build: |build, placed| build_with(heap_pressure, build, placed),
};

pub(super) const REQUESTING: TracepointSpec = TracepointSpec {
    name: "predictor/requesting",
    ends_phase: Some("prediction"),
    meaning: "the predictor requests a graceful failover",
};
pub(super) const ALARM: EventSpec = EventSpec {
    name: "predictor/alarm",
    phrase: "requested a failover from {0p} (risk {1}) to {2p} (risk {3})",
    headline: true,
};
pub(super) const ENDED: EventSpec = EventSpec {
    name: "predictor/failover-ended",
    phrase: "graceful failover {0:failed|succeeded}",
    headline: true,
};

const BUGS: [Bug<Rules>; 1] = [Bug {
    name: "PREDICTOR-LATCHED-ALARM",
    entry: "",
    difficulty: Difficulty::F1,
    meaning: "the predictor keeps the highest risk that it has seen, even after a failover",
    inject: |rules| rules.update = u64::max,
}];

pub const SYSTEM: System = System {
    name: "predictor",
    model_version: 1,
    roles: &[&[ROLE]],
    interfaces: &[&[InterfaceSpec {
        name: Jmx::NAME,
        kinds: &["getAttributes", "response"],
        meaning: "between a predictor and a NameNode",
    }]],
    sections: &[KeySection {
        name: PREDICTOR,
        family: PREDICTOR,
        profiles: &[keys::PROFILE],
        patched: &[],
        keys: keys::ALL,
    }],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[&[REQUESTING]],
    notes: &[&[ALARM, ENDED]],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[],
    plants: &[&BugSpec::of(&BUGS)],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

/// Builds a predictor that uses `rule`.
///
/// # Errors
/// Fails unless the nameservice has several NameNodes, each with a ZKFC and a simulated heap.
pub fn build_with(
    rule: Rule,
    build: &Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    let namenodes = Vec::from_iter(build.population.of_group("namenode", placed.group.as_deref()));
    if namenodes.len() < 2 {
        return Err("it requires at least two NameNodes; add them to its nameservice".into());
    }
    let monitors = namenodes.into_iter().map(|namenode| monitor(namenode, build));
    let rules = Rules { risk: rule, update: |_, new| new };
    let rules = with_injected_bugs(rules, &BUGS, |name| build.is_injected(name));
    Ok(Box::new(Predictor::new(rules, monitors.collect::<Result<_, _>>()?, &placed.config)))
}

fn monitor(namenode: &Placed, build: &Build<'_>) -> Result<Monitor, String> {
    let (name, group) = (&namenode.name, namenode.group.as_deref());
    let config = namenode.config.clone().scoped(group, Some(name));
    if !jmx::is_enabled(&config) {
        return Err(format!("{name} has no heap metrics; set hadr.namenode.heap in [config.hdfs]"));
    }
    let zkfc = build.population.of_group("zkfc", group).find(|zkfc| zkfc.host == namenode.host);
    let zkfc = zkfc.ok_or_else(|| format!("{name} has no ZKFC; add one on its host"))?;
    let port = u16::try_from(config.get(DFS_HA_ZKFC_PORT)).unwrap_or(u16::MAX);
    // No retries: a later poll decides again, with newer metrics.
    let policy = CallPolicy::generic(&config)
        .with_rpc_timeout(config.get(HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS))
        .with_retries(0, 0);
    let server = ServerAddress { process: zkfc.process, port };
    Ok(Monitor::new(namenode.process, ConnectionKey { server, user: 0, policy }))
}
