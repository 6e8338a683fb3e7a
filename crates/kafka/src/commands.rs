//! Operator commands, and the commands that the runner gives to clients.

use hadr_core::engine::{Interface, World};
use hadr_core::model::{CommandSpec, Population};

use crate::protocol::partition::Election;
use crate::system::BROKER;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Command {
    /// Stops a client's load, or shuts a broker down.
    Stop,
    Audit,
    Elect(Election),
}

impl Interface for Command {
    const NAME: &'static str = "KafkaCommand";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        match command {
            Command::Stop => "stop",
            Command::Audit => "audit",
            Command::Elect(_) => "elect",
        }
    }

    fn bytes(_command: &Command) -> u32 {
        0 // not on the wire
    }
}

pub(crate) const COMMANDS: &[CommandSpec] = &[
    CommandSpec {
        name: "kafka-server-stop",
        meaning: "moves leadership off the target brokers, then stops them",
        aimed: true,
        tried: (BROKER, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(give(world, population, Command::Stop))
        },
    },
    CommandSpec {
        name: "kafka-leader-election",
        meaning: "elects partition leaders; the argument is preferred or unclean",
        aimed: true,
        tried: (BROKER, &["preferred"]),
        give: |world, population, arguments| {
            let election = match arguments.join(" ").to_ascii_lowercase().as_str() {
                "preferred" => Election::Preferred,
                "unclean" => Election::Unclean,
                _ => return Err("expected one argument: preferred or unclean".to_string()),
            };
            Ok(give(world, population, Command::Elect(election)))
        },
    },
];

fn give(world: &mut World, population: &Population, command: Command) -> bool {
    let brokers = population.of_role(BROKER);
    0 < brokers.filter(|broker| world.command::<Command>(broker.process, command)).count()
}
