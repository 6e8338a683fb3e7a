//! The `zk-admin` role (an operator's `zkCli.sh`) and its `reconfig` command.
//!
//! Follows ZooKeeper 3.8.4 `cli/ReconfigCommand` and `ZooKeeperAdmin#reconfigure`. The tool already
//! has a session when the command is given, and does not retry.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Input, Interface, Process, Tag};
use hadr_core::engine::world::World;
use hadr_core::history::HistoryEvent;
use hadr_core::model::{Build, CommandSpec, EventSpec, Placed, Population, RoleSpec};

use super::api::{CLIENT_PORT, ZkError, ZkRequest};
use super::clients::SERVER_ROLE;
use super::keys::CLIENT_SESSION_TIMEOUT;
use crate::client_lib::{ZkClientLib, ZkEvent, ZkOptions};
use crate::protocol::zab::{Sid, Voters};

/// The operator's `zkCli.sh` session.
pub const ROLE: RoleSpec = RoleSpec {
    name: "zk-admin",
    short: "zkadmin",
    beside: None,
    family: "zookeeper",
    client: None,
    grouped: false,
    meaning: "operator's zkCli.sh session, used by `zk-reconfig`",
    build,
};

/// `reconfig -add -remove`.
pub const RECONFIG: CommandSpec = CommandSpec {
    name: "zk-reconfig",
    meaning: "[-add SERVER,...|others] [-remove SERVER,...]: changes the voting members; `others` \
              means all servers not removed. A zk-admin sends the request once, without retries",
    aimed: false,
    tried: (ROLE.name, &["-add others", "-remove {zookeeper} -add others"]),
    give: send_reconfig,
};

/// Records the result of a `reconfig`.
pub const ANSWERED: EventSpec = EventSpec {
    name: "zk-admin/reconfig",
    phrase: "reconfig: {0:committed|ReconfigDisabled|ReconfigInProgress|NewConfigNoQuorum|\
             BadArguments|connection or session lost}",
    headline: true,
};

/// The interface for commands entered into the tool.
struct CliInput;

impl Interface for CliInput {
    const NAME: &'static str = "ZkCli";
    type Message = ZkRequest;

    fn kind(request: &ZkRequest) -> &'static str {
        request.name()
    }

    fn bytes(_request: &ZkRequest) -> u32 {
        0 // not on the wire
    }
}

#[derive(Clone)]
struct ZkCli(ZkClientLib);

impl Process for ZkCli {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let ZkCli(zk) = self;
        match input {
            Input::Started => zk.start(ctx),
            Input::Connection(conn, event) => _ = zk.on_connection(conn, event, ctx),
            Input::Timer(tag) => _ = zk.on_timer(tag, ctx),
            Input::Admin(slot) => _ = zk.request(ctx.take::<CliInput>(slot), ctx),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {
                unreachable!("unexpected input: {input:?}")
            }
        }
        while let Some(event) = zk.poll() {
            if let ZkEvent::Reply { result, .. } = event {
                let outcomes = [
                    None,
                    Some(ZkError::ReconfigDisabled),
                    Some(ZkError::ReconfigInProgress),
                    Some(ZkError::NewConfigNoQuorum),
                    Some(ZkError::BadArguments),
                ];
                let error = result.err();
                let outcome_index =
                    outcomes.iter().take_while(|known| **known != error).count() as u64;
                ctx.record(HistoryEvent::Noted {
                    name: ANSWERED.event_name(),
                    fields: [outcome_index, 0, 0, 0],
                });
            } else if event == ZkEvent::Expired {
                zk.start(ctx);
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.0.tag_name(tag).unwrap_or("timer")
    }
}

/// The servers that the admin connects to, ordered by id.
fn ensemble<'a>(population: &'a Population, admin: &'a Placed) -> Vec<&'a Placed> {
    population.serving_or_first(SERVER_ROLE, admin.group.as_deref())
}

fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let servers = ensemble(build.population, placed);
    if servers.is_empty() {
        return Err("it requires a ZooKeeper server; add one to the scenario".to_string());
    }
    Ok(Box::new(ZkCli(ZkClientLib::new(ZkOptions {
        servers: servers.iter().map(|server| (server.process, CLIENT_PORT)).collect(),
        session_timeout: placed.config.get(CLIENT_SESSION_TIMEOUT),
        silence_max: None,
        base_kind: 0,
    }))))
}

/// Parses a comma-separated list of server names.
pub(super) fn parse_voters(list: &str, ensemble: &[&Placed]) -> Result<Voters, String> {
    let sid = |name: &str| {
        let found = (1..).map(Sid).zip(ensemble).find(|(_, server)| server.name == name);
        found.map(|(sid, _)| sid).ok_or_else(|| format!("{name} is not a server in the ensemble"))
    };
    list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(sid).collect()
}

fn request(arguments: &[String], ensemble: &[&Placed]) -> Result<ZkRequest, String> {
    let (mut add, mut remove) = ("", "");
    for pair in arguments.chunks(2) {
        match pair {
            [flag, list] if flag == "-add" => add = list,
            [flag, list] if flag == "-remove" => remove = list,
            _ => {
                return Err(format!(
                    "expected -add or -remove followed by server names, found {}",
                    pair[0]
                ));
            }
        }
    }
    let leaving = parse_voters(remove, ensemble)?.0;
    let joining = match add {
        "others" => (1..).map(Sid).take(ensemble.len()).collect::<Voters>().0 & !leaving,
        _ => parse_voters(add, ensemble)?.0,
    };
    if joining | leaving == 0 {
        return Err("expected at least one server to add or remove".to_string());
    }
    Ok(ZkRequest::Reconfig { joining, leaving })
}

/// Sends the command to the first admin whose ensemble contains the named servers.
fn send_reconfig(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let mut last_error = "the design has no zk-admin".to_string();
    for admin in population.of_role(ROLE.name) {
        match request(arguments, &ensemble(population, admin)) {
            Ok(request) => return Ok(world.command::<CliInput>(admin.process, request)),
            Err(error) => last_error = error,
        }
    }
    Err(last_error)
}
