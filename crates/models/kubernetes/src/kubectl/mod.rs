//! The operator's client. It repeats a command until the API has accepted it, and follows a rolling
//! update to its end.

mod commands;

use std::sync::Arc;

pub(crate) use commands::COMMANDS;
use commands::Command;
use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::model::{Build, Placed};
use hadr_etcd::api::Key;
use hadr_etcd::system::record;

use crate::events::{COMMAND_ENDED, DELETED, TAINTED};
use crate::informer::Informer;
use crate::layout::{Layout, PodSpec, StatefulSet};
use crate::objects::{NODES, Node, Phase, STATEFUL_SETS, key};

const GIVE_UP: u32 = 1;
/// How long the operator waits for each pod or node.
const TIMEOUT: SimDuration = SimDuration::from_secs(600);

/// A state that a command must bring about.
#[derive(Clone, Debug)]
enum Goal {
    Deleted { spec: PodSpec, uid: u64, is_forced: bool },
    OutOfService(ProcessId),
    RolledOut { set: StatefulSet, revision: u64 },
}

impl Goal {
    /// Returns whether the goal is reached, and otherwise makes any update that it needs.
    fn pursue(&self, api: &mut Informer, ctx: &mut Ctx<'_>) -> bool {
        match self {
            Goal::Deleted { spec, uid, is_forced } => {
                let pod = api.pod(spec);
                let new = if *is_forced { pod.deleted() } else { pod.terminating() };
                if pod.uid != *uid || pod.phase == new.phase || pod.phase == Phase::Deleted {
                    return true;
                }
                api.update(spec.id, new, Some((DELETED, u64::from(*is_forced))), ctx);
            }
            Goal::OutOfService(id) if api.node(*id).is_out_of_service => return true,
            Goal::OutOfService(id) => {
                api.update(
                    *id,
                    Node { is_out_of_service: true, ..api.node(*id) },
                    Some((TAINTED, 1)),
                    ctx,
                );
            }
            Goal::RolledOut { set, revision } if api.update_revision(set) < *revision => {
                api.write(key(STATEFUL_SETS, set.id), Some([*revision].into()), None, ctx);
            }
            Goal::RolledOut { set, revision } => {
                let mut pods = set.pods.iter().map(|spec| api.pod(spec));
                return pods.all(|pod| *revision <= pod.revision && pod.is_healthy());
            }
        }
        false
    }
}

#[derive(Clone)]
struct Kubectl {
    layout: Arc<Layout>,
    api: Informer,
    /// The remaining goals, by command number.
    running: OrdMap<u64, Vec<Goal>>,
    commands: u64,
}

pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let api = Informer::new(Key::prefixes(NODES, STATEFUL_SETS), placed, build.population)?;
    Ok(Box::new(Kubectl {
        layout: Layout::of(build.population)?,
        api,
        running: OrdMap::new(),
        commands: 0,
    }))
}

impl Kubectl {
    fn goals(&self, command: Command) -> Vec<Goal> {
        let Kubectl { layout, api, .. } = self;
        let is_down = |node| !api.node(node).is_ready;
        match command {
            Command::DeletePod { pod, is_forced } => layout
                .pods()
                .filter(|it| pod.map_or(api.pod(it).node.is_some_and(is_down), |id| id == it.id))
                .map(|spec| Goal::Deleted { spec: spec.clone(), uid: api.pod(spec).uid, is_forced })
                .collect(),
            Command::Taint(node) => {
                let is_selected = |it: &ProcessId| node.map_or(is_down(*it), |id| id == *it);
                layout.nodes.iter().copied().filter(is_selected).map(Goal::OutOfService).collect()
            }
            Command::RolloutRestart(ids) => layout
                .sets
                .iter()
                .filter(|set| ids.contains(&set.id))
                .map(|set| Goal::RolledOut {
                    set: set.clone(),
                    revision: api.update_revision(set) + 1,
                })
                .collect(),
        }
    }

    fn begin(&mut self, command: Command, ctx: &mut Ctx<'_>) {
        let goals = self.goals(command);
        let steps =
            |goal: &Goal| if let Goal::RolledOut { set, .. } = goal { set.pods.len() } else { 1 };
        let Some(steps) = goals.iter().map(steps).max() else {
            return record(COMMAND_ENDED, [0, 1], ctx);
        };
        self.commands += 1;
        self.running.insert(self.commands, goals);
        ctx.arm(TIMEOUT.times(steps as u64), Tag::with(GIVE_UP, self.commands));
    }
}

impl Process for Kubectl {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.api.on_input(input, ctx) => {}
            Input::Started => self.api.start(ctx),
            Input::Admin(slot) => self.begin(ctx.take::<Command>(slot), ctx),
            Input::Timer(tag) if self.running.remove(&tag.arg).is_some() => {
                record(COMMAND_ENDED, [0, 2], ctx)
            }
            Input::Timer(_)
            | Input::Connection(..)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..) => {}
        }
        self.running.retain(|_, goals| {
            goals.retain(|goal| !goal.pursue(&mut self.api, ctx));
            if goals.is_empty() {
                record(COMMAND_ENDED, [1, 0], ctx);
            }
            !goals.is_empty()
        });
    }

    fn is_on_errand(&self) -> bool {
        !self.running.is_empty()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == GIVE_UP { "command timeout" } else { self.api.tag_name(tag) }
    }
}
