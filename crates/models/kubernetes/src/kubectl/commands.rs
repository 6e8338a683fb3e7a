//! Registers the operator's commands and parses their arguments.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Interface, World};
use hadr_core::model::{CommandSpec, Population};

use crate::layout::Layout;
use crate::system::{KUBECTL, KUBELET};

/// Selects the nodes that are NotReady, or their pods.
const NOT_READY: &str = "not-ready";

/// A command, and the interface that carries it. `None` selects by [`NOT_READY`].
#[derive(Clone, Debug)]
pub(super) enum Command {
    DeletePod { pod: Option<ProcessId>, is_forced: bool },
    Taint(Option<ProcessId>),
    RolloutRestart(Vec<ProcessId>),
}

impl Interface for Command {
    const NAME: &'static str = "Kubectl";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        match command {
            Command::DeletePod { .. } => "delete",
            Command::Taint(_) => "taint",
            Command::RolloutRestart(_) => "rollout",
        }
    }

    fn bytes(_command: &Command) -> u32 {
        0
    }
}

pub(crate) const COMMANDS: [CommandSpec; 3] = [
    CommandSpec {
        name: "kubectl-delete-pod",
        meaning: "PROCESS|not-ready [--force]: deletes a process's pod, or the pods on NotReady \
                  nodes; --force does not wait for the kubelet",
        aimed: false,
        tried: (KUBECTL, &[]),
        give: delete_pod,
    },
    CommandSpec {
        name: "kubectl-taint-out-of-service",
        meaning: "KUBELET|not-ready: declares that a node is off, which frees its pods and volumes",
        aimed: false,
        tried: (KUBECTL, &[]),
        give: taint,
    },
    CommandSpec {
        name: "kubectl-rollout-restart",
        meaning: "[ROLE]: replaces the pods of a role's StatefulSets, or of all, one at a time",
        aimed: false,
        tried: (KUBECTL, &[""]),
        give: rollout_restart,
    },
];

fn give(world: &mut World, population: &Population, command: &Command) -> Result<bool, String> {
    let mut tools = population.of_role(KUBECTL).peekable();
    tools.peek().ok_or_else(|| format!("add `{KUBECTL} = 1` to [topology.roles]"))?;
    Ok(tools.any(|tool| world.command::<Command>(tool.process, command.clone())))
}

fn delete_pod(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let usage = || format!("expected a process in a pod, or {NOT_READY}, and optionally --force");
    let (flags, names): (Vec<_>, Vec<_>) = arguments.iter().partition(|word| *word == "--force");
    let [name] = names[..] else { return Err(usage()) };
    let layout = Layout::of(population)?;
    let pod = population
        .named(name)
        .and_then(|it| layout.pods().find(|pod| pod.containers.contains(&it.process)));
    if pod.is_none() && name != NOT_READY {
        return Err(usage());
    }
    give(
        world,
        population,
        &Command::DeletePod { pod: pod.map(|pod| pod.id), is_forced: !flags.is_empty() },
    )
}

fn taint(world: &mut World, population: &Population, arguments: &[String]) -> Result<bool, String> {
    let node = population.of_role(KUBELET).find(|kubelet| arguments == [kubelet.name.as_str()]);
    if node.is_none() && arguments != [NOT_READY] {
        return Err(format!("expected the name of a kubelet, or {NOT_READY}"));
    }
    give(world, population, &Command::Taint(node.map(|node| node.process)))
}

fn rollout_restart(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let layout = Layout::of(population)?;
    let sets =
        layout.sets.iter().filter(|set| arguments.is_empty() || arguments == [set.role.as_str()]);
    let sets = Vec::from_iter(sets.map(|set| set.id));
    if sets.is_empty() && !arguments.is_empty() {
        return Err("expected the first role of an entry in hadr.statefulsets".to_string());
    }
    give(world, population, &Command::RolloutRestart(sets))
}
