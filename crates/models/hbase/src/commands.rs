//! Operator commands, and the commands that the runner gives to clients.

use hadr_core::engine::Interface;
use hadr_core::model::CommandSpec;

use crate::system::{REGION_SERVER, REPLICATION};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Command {
    StopLoad,
    Audit,
    Unload,
    EnablePeer,
    DisablePeer,
}

pub(crate) const KINDS: &[&str] = &["stop-load", "audit", "unload", "enable-peer", "disable-peer"];

impl Interface for Command {
    const NAME: &'static str = "HBaseCommand";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        KINDS[*command as usize]
    }

    fn bytes(_command: &Command) -> u32 {
        0 // not on the wire
    }
}

pub(crate) const COMMANDS: &[CommandSpec] = &[
    CommandSpec {
        name: "hbase-region-mover",
        meaning: "moves all regions off the target RegionServers; the argument is unload",
        aimed: true,
        tried: (REGION_SERVER, &["unload"]),
        give: |world, population, arguments| {
            if arguments != ["unload"] {
                return Err("expected one argument: unload".to_string());
            }
            let servers = population.of_role(REGION_SERVER).map(|server| server.process);
            Ok(0 < servers.filter(|id| world.command::<Command>(*id, Command::Unload)).count())
        },
    },
    CommandSpec {
        name: "hbase-peer",
        meaning: "sets the state of the target replication peers: enable or disable",
        aimed: true,
        tried: (REPLICATION, &[]),
        give: |world, population, arguments| {
            let command = match arguments {
                [state] if state == "enable" => Command::EnablePeer,
                [state] if state == "disable" => Command::DisablePeer,
                _ => return Err("expected one argument: enable or disable".to_string()),
            };
            let shells = population.of_role(REPLICATION).map(|shell| shell.process);
            Ok(0 < shells.filter(|id| world.command::<Command>(*id, command)).count())
        },
    },
];
