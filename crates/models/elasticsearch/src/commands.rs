//! Operator commands, and the commands that the runner gives to clients.

use hadr_core::engine::Interface;
use hadr_core::model::CommandSpec;

use crate::system::NODE;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Command {
    StopLoad,
    Audit,
    AllocateStalePrimaries,
}

pub(crate) const KINDS: &[&str] = &["stop-load", "audit", "allocate-stale-primary"];

impl Interface for Command {
    const NAME: &'static str = "ElasticsearchCommand";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        KINDS[*command as usize]
    }

    fn bytes(_command: &Command) -> u32 {
        0
    }
}

pub(crate) const COMMANDS: &[CommandSpec] = &[CommandSpec {
    name: "es-allocate-stale-primary",
    meaning: "promotes a stale copy of each shard that has no primary, and accepts the data loss",
    aimed: true,
    tried: (NODE, &[]),
    give: |world, population, arguments| {
        CommandSpec::no_arguments(arguments)?;
        let mut nodes = population.of_role(NODE);
        Ok(nodes
            .any(|node| world.command::<Command>(node.process, Command::AllocateStalePrimaries)))
    },
}];
