//! Operator commands, and the commands that the runner gives to clients.

use std::num::NonZeroU8;

use hadr_core::engine::{Interface, World};
use hadr_core::model::{CommandSpec, Population};

use crate::protocol::partition::Election;
use crate::protocol::topic_config::{TopicConfig, TopicConfigs, TopicKind};
use crate::system::{BROKER, MIRROR};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Command {
    /// Stops a client's load, or shuts a broker down.
    Stop,
    Audit,
    Elect(Election),
    AlterConfigs(TopicConfigs),
    FailTask,
    RestartTask,
}

impl Interface for Command {
    const NAME: &'static str = "KafkaCommand";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        match command {
            Command::Stop => "stop",
            Command::Audit => "audit",
            Command::Elect(_) => "elect",
            Command::AlterConfigs(_) => "alter-configs",
            Command::FailTask => "fail-task",
            Command::RestartTask => "restart-task",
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
            Ok(give(world, population, BROKER, Command::Stop))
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
            Ok(give(world, population, BROKER, Command::Elect(election)))
        },
    },
    CommandSpec {
        name: "kafka-configs",
        meaning: "alters topic settings through the target brokers; the arguments are the topics \
                  (data, copies, __consumer_offsets, mirror-internal or all), then \
                  min.insync.replicas=N or unclean.leader.election.enable=BOOLEAN",
        aimed: true,
        tried: (BROKER, &[]),
        give: |world, population, arguments| {
            Ok(give(world, population, BROKER, Command::AlterConfigs(parse_changes(arguments)?)))
        },
    },
    CommandSpec {
        name: "mirrormaker-fail-task",
        meaning: "fails the source task of the target workers, which keep running",
        aimed: true,
        tried: (MIRROR, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(give(world, population, MIRROR, Command::FailTask))
        },
    },
    CommandSpec {
        name: "mirrormaker-restart-task",
        meaning: "restarts the source task of the target workers, if it has failed",
        aimed: true,
        tried: (MIRROR, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(give(world, population, MIRROR, Command::RestartTask))
        },
    },
];

fn give(world: &mut World, population: &Population, role: &str, command: Command) -> bool {
    let servers = population.of_role(role);
    0 < servers.filter(|server| world.command::<Command>(server.process, command)).count()
}

/// Parses the arguments of `kafka-configs`.
fn parse_changes(arguments: &[String]) -> Result<TopicConfigs, String> {
    let [topics, settings @ ..] = arguments else {
        return Err("expected the topics, and then KEY=VALUE".to_string());
    };
    let kind = match topics.as_str() {
        "data" => Some(TopicKind::Data),
        "copies" => Some(TopicKind::Copies),
        "__consumer_offsets" => Some(TopicKind::ConsumerOffsets),
        "mirror-internal" => Some(TopicKind::MirrorInternal),
        "all" => None,
        _ => {
            let known = "data, copies, __consumer_offsets, mirror-internal or all";
            return Err(format!("expected {known}, found \"{topics}\""));
        }
    };

    let config = parse_config(settings)?;
    let is_selected = |index| kind.is_none_or(|kind| kind as usize == index);
    let change = |index| if is_selected(index) { config } else { TopicConfig::default() };
    Ok(TopicConfigs(std::array::from_fn(change)))
}

fn parse_config(settings: &[String]) -> Result<TopicConfig, String> {
    const EXPECTED: &str = "expected min.insync.replicas=N, from 1 to 255, or \
                            unclean.leader.election.enable=true or false";
    let mut config = TopicConfig::default();
    for setting in settings {
        let invalid = || format!("{EXPECTED}, found \"{setting}\"");
        match setting.split_once('=') {
            Some(("min.insync.replicas", value)) => {
                config.min_isr = Some(value.parse::<NonZeroU8>().map_err(|_| invalid())?.get());
            }
            Some(("unclean.leader.election.enable", value)) => {
                config.is_unclean = Some(value.parse().map_err(|_| invalid())?);
            }
            Some(_) | None => return Err(invalid()),
        }
    }
    if settings.is_empty() { Err(EXPECTED.to_string()) } else { Ok(config) }
}
