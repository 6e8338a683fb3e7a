//! Database operator commands available in scenarios.

use hadr_core::engine::config::parse_duration;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::world::World;
use hadr_core::model::{CommandSpec, Population};

use super::api::{DatabaseCommand, DatabaseConsole};
use super::group_reboot::{MySqlShell, RebootRequest};
use super::system::{BACKUP, DATABASE};

pub(super) const COMMANDS: [CommandSpec; 7] = [
    CommandSpec {
        name: "database-promote",
        meaning: "DATABASE: applies the transactions it has received, then accepts writes",
        aimed: false,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            command(world, population, arguments, DatabaseCommand::Promote)
        },
    },
    CommandSpec {
        name: "database-demote",
        meaning: "DATABASE SUCCESSOR: makes DATABASE a read-only replica of SUCCESSOR",
        aimed: false,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            let [name, successor] = arguments else {
                return Err("expected two database servers: the one to demote and its successor"
                    .to_string());
            };
            if name == successor {
                return Err(format!("{name} cannot replicate from itself"));
            }
            let successor = find(population, successor)?;
            let command = DatabaseCommand::Demote(successor);
            Ok(world.command::<DatabaseConsole>(find(population, name)?, command))
        },
    },
    CommandSpec {
        name: "database-force-members",
        meaning: "DATABASE: forces a replication group with this server as its only member",
        aimed: false,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            command(world, population, arguments, DatabaseCommand::ForceMembers)
        },
    },
    CommandSpec {
        name: "database-reboot-group",
        meaning: "makes a replication group form again after the next restart of all its members, \
                  from the one with the latest log; has no effect on other databases",
        aimed: false,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            if !arguments.is_empty() {
                return Err("expected no arguments".to_string());
            }
            for server in population.of_role(DATABASE) {
                world.command::<MySqlShell>(server.process, RebootRequest);
            }
            // The built-in restores issue it in every design, including those without a database.
            Ok(true)
        },
    },
    CommandSpec {
        name: "database-damage",
        meaning: "deletes all rows of a table, on the replicas too (an application error)",
        aimed: true,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            CommandSpec::no_arguments(arguments)?;
            Ok(command_all(world, population, DatabaseCommand::Damage))
        },
    },
    CommandSpec {
        name: "database-restore",
        meaning: "DURATION: restores each server at its next start to the state before \
                  database-damage; that start takes DURATION",
        aimed: true,
        tried: (DATABASE, &[]),
        give: |world, population, arguments| {
            let [duration] = arguments else {
                return Err("expected one duration, such as 10m".to_string());
            };
            let command = DatabaseCommand::Restore(parse_duration(duration, None)?);
            Ok(command_all(world, population, command))
        },
    },
    CommandSpec {
        name: "database-recover",
        meaning: "DATABASE: stops the server and restores it from its backup host, up to \
                  database-damage or else to the end of the archived log; its peers then \
                  replicate from it",
        aimed: false,
        tried: (DATABASE, &[]),
        give: recover,
    },
];

/// Restores one server from the backup host and reseeds its peers from that server.
fn recover(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let [name] = arguments else { return Err("expected one database server".to_string()) };
    let restored = find(population, name)?;
    let group = population.named(name).and_then(|placed| placed.group.as_deref());
    let hosts = population.serving(BACKUP, group);
    let Some(host) = hosts.first() else { return Err(format!("{name} has no {BACKUP}")) };
    if !world.is_alive(restored) {
        return Ok(false);
    }
    for server in population.of_group(DATABASE, group).map(|server| server.process) {
        let command = match server == restored {
            true => DatabaseCommand::Recover(host.process),
            false => DatabaseCommand::Reseed(restored),
        };
        if world.command::<DatabaseConsole>(server, command) {
            world.start(server);
        }
    }
    Ok(true)
}

fn command_all(world: &mut World, population: &Population, command: DatabaseCommand) -> bool {
    let servers: Vec<_> = population.of_role(DATABASE).map(|server| server.process).collect();
    let send = |server| world.command::<DatabaseConsole>(server, command);
    servers.into_iter().map(send).filter(|sent| *sent).count() > 0
}

fn command(
    world: &mut World,
    population: &Population,
    arguments: &[String],
    command: DatabaseCommand,
) -> Result<bool, String> {
    let [name] = arguments else { return Err("expected one database server".to_string()) };
    Ok(world.command::<DatabaseConsole>(find(population, name)?, command))
}

fn find(population: &Population, name: &str) -> Result<ProcessId, String> {
    let database = population.named(name).filter(|placed| placed.role == DATABASE);
    database.map(|placed| placed.process).ok_or_else(|| format!("{name} is not a database server"))
}
