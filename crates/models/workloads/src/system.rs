//! Registers the benchmark roles for `hadr run`.

use hadr_core::engine::process::Process;
use hadr_core::model::{Build, Builder, InterfaceSpec, Placed, RoleSpec, SizeSpec, System};

use super::heartbeats::{Monitor, Node};
use super::phold::Phold;
use super::quorum_writes::{Follower, Leader, Writer};

const EVENTS: &str = "phold-events";
const MONITOR: &str = "heartbeat-monitor";
const LEADER: &str = "quorum-leader";
const FOLLOWER: &str = "quorum-follower";

const fn role(
    name: &'static str,
    short: &'static str,
    meaning: &'static str,
    build: Builder,
) -> RoleSpec {
    let (beside, client, grouped) = (None, None, false);
    RoleSpec { name, short, beside, family: "workloads", client, grouped, meaning, build }
}

const ROLES: [RoleSpec; 6] = [
    role(
        "phold",
        "phold",
        "benchmark W1 (PHOLD): 1,024 nodes that schedule events for each other",
        |build, _| Ok(Box::new(Phold::new(build.size(EVENTS)))),
    ),
    role(
        MONITOR,
        "monitor",
        "benchmark W2: monitor that tracks a heartbeat deadline for every node",
        |build, _| Ok(Box::new(Monitor::new(build.population.all().len()))),
    ),
    role(
        "heartbeat-node",
        "node",
        "benchmark W2: node that sends a heartbeat to every monitor once per second",
        |build, _| {
            let monitors = build.population.of_role(MONITOR).map(|placed| placed.process);
            Ok(Box::new(Node::new(monitors.collect())))
        },
    ),
    role(
        FOLLOWER,
        "follower",
        "benchmark W3: follower that acknowledges the leader's writes",
        |_, _| Ok(Box::new(Follower)),
    ),
    role(
        LEADER,
        "leader",
        "benchmark W3: leader that replicates every write to a majority",
        |build, _| {
            let followers = build.population.of_role(FOLLOWER).map(|placed| placed.process);
            Ok(Box::new(Leader::new(followers)))
        },
    ),
    role("quorum-writer", "writer", "benchmark W3: client that writes sequentially", writer),
];

const SIZES: [SizeSpec; 1] = [SizeSpec {
    name: EVENTS,
    default: 16_384,
    meaning: "number of pending events in the phold benchmark",
}];

/// The registry entry for the benchmarks.
pub const SYSTEM: System = System {
    name: "workloads",
    model_version: 1,
    roles: &[&ROLES],
    interfaces: &[&[InterfaceSpec {
        name: "Words",
        kinds: &["word"],
        meaning: "between the processes of a benchmark workload",
    }]],
    sections: &[],
    services: &[],
    rests_on: &[],
    sizes: &[&SIZES],
    marks: &[],
    notes: &[],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[],
    plants: &[],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

fn writer(build: &mut Build<'_>, _placed: &Placed) -> Result<Box<dyn Process>, String> {
    let leader = build.population.of_role(LEADER).next();
    let leader = leader.ok_or("it requires a quorum-leader; add one to the scenario")?;
    Ok(Box::new(Writer::new(leader.process)))
}
