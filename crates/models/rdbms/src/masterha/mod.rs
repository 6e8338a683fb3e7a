//! MHA's `masterha_manager`, which monitors a primary, fails over once and exits.
//!
//! Follows mha4mysql-manager 0.58 `MasterMonitor.pm` and `HealthCheck.pm`. An operator starts it
//! once all servers are up. Not modelled: the advisory lock that excludes a second manager,
//! multi-tier replication and manual failover.

mod failover;
pub(super) mod node;

use std::sync::Arc;

use hadr_core::collections::OrdSet;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Input, Process, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;
use node::{Exit, Script, ScriptResult, SshSessions};

use super::api::{Reply, Row, Statement, Status, Transaction};
use super::instances::{Instances, QueryResult};
use super::masterha_keys as keys;
use crate::action_checks::masterha::ActionChecks;
use crate::protocol::masterha::{Health, ServerOptions};

const PING: u32 = 1;
const QUERY_TIMEOUT: u32 = 2;
const SSH_TIMEOUT: u32 = 3;
const POWER: u32 = 4;
const POLL: u32 = 5;

const POLL_INTERVAL: SimDuration = SimDuration::from_millis(100);
/// How often the operator checks, during initial set-up, whether all servers are up.
const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `infra.chk_masterha`
const PING_ROW: Row = Row { table: u16::MAX, id: 1 };

/// `ping_type`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ping {
    Select,
    Connect,
    Insert,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Server {
    pub process: ProcessId,
    /// The agent on the server's host.
    pub node: ProcessId,
    pub wishes: ServerOptions,
}

impl Server {
    pub(super) fn read(config: &Config, process: ProcessId, node: ProcessId) -> Server {
        let options = ServerOptions {
            is_candidate: config.get(keys::CANDIDATE_MASTER) != 0,
            is_never: config.get(keys::NO_MASTER) != 0,
            may_fail: config.get(keys::IGNORE_FAIL) != 0,
        };
        Server { process, node, wishes: options }
    }
}

/// Whether `master_ip_failover_script` is set.
pub(super) fn moves_address(config: &Config) -> bool {
    !config.get(keys::MASTER_IP_FAILOVER_SCRIPT).is_empty()
}

/// The hosts that `masterha_secondary_check` probes from.
pub(super) fn secondary_hosts(config: &Config) -> Vec<String> {
    let script = config.get(keys::SECONDARY_CHECK_SCRIPT);
    let words: Vec<&str> = script.split_whitespace().collect();
    let hosts = words.windows(2).filter(|pair| pair[0] == "-s").map(|pair| pair[1].to_string());
    hosts.collect()
}

#[derive(Clone, Debug)]
pub(super) struct MasterhaOptions {
    servers: Vec<Server>,
    /// Agents on the secondary check hosts.
    secondary: Vec<ProcessId>,
    interval: SimDuration,
    ping: Ping,
    ssh_timeout: SimDuration,
    shuts_down: bool,
    power_off: SimDuration,
    last_failover: SimDuration,
    /// Set without GTID replication, where missing transactions are fetched from other servers'
    /// logs.
    saves_binlogs: bool,
}

impl MasterhaOptions {
    pub(super) fn read(
        config: &Config,
        servers: Vec<Server>,
        secondary: Vec<ProcessId>,
        saves_binlogs: bool,
    ) -> Result<MasterhaOptions, String> {
        let ping = match config.get(keys::PING_TYPE).to_uppercase().as_str() {
            "SELECT" => Ping::Select,
            "CONNECT" => Ping::Connect,
            "INSERT" => Ping::Insert,
            other => {
                return Err(format!("ping_type must be CONNECT, SELECT or INSERT, not {other}"));
            }
        };
        Ok(MasterhaOptions {
            servers,
            secondary,
            interval: config.get(keys::PING_INTERVAL),
            ping,
            ssh_timeout: config.get(keys::SSH_CONNECTION_TIMEOUT),
            shuts_down: !config.get(keys::SHUTDOWN_SCRIPT).is_empty(),
            power_off: config.get(keys::HADR_POWER_OFF),
            last_failover: SimDuration::from_secs(60).times(config.get(keys::LAST_FAILOVER_MINUTE)),
            saves_binlogs,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Reading the initial status of all servers.
    Connecting,
    /// `wait_until_unreachable`
    Monitoring,
    /// `wait_until_master_is_dead`: checking the other servers.
    CheckingServers,
    /// `force_shutdown`
    Fencing,
    /// `check_set_latest_slaves`
    Comparing,
    /// `save_master_binlog`
    SavingBinlog,
    /// The new primary lags another replica, which must first apply its relay log.
    CatchingUp { next: usize, latest: usize },
    /// The new primary is applying its relay log before it accepts writes.
    Promoting(usize),
    /// `recover_slaves`
    RecoveringReplicas,
    /// `failover.complete` is being written.
    Finishing,
}

/// The SSH and secondary checks that follow a failed ping.
#[derive(Clone, Copy, Debug, Default)]
struct Checks {
    started: bool,
    /// Whether the primary's host is reachable over SSH.
    ssh: Option<bool>,
    /// How many secondary hosts failed to reach the primary.
    failed_probes: usize,
    is_dead: Option<bool>,
    /// Set after the fourth failed ping, when these checks decide the outcome.
    decide: bool,
}

#[derive(Clone)]
pub(super) struct Masterha {
    options: Arc<MasterhaOptions>,
    instances: Instances,
    shells: SshSessions,
    stage: Stage,
    primary: usize,
    health: Health,
    ping_started: Monotonic,
    pings: u64,
    /// The INSERT ping has written its row but not committed.
    is_put: bool,
    checks: Checks,
    /// Servers that have not replied yet.
    awaited: OrdSet<usize>,
    replies: Vec<Option<Reply>>,
    /// Unreplicated transactions saved from the dead primary's binlog.
    rescued: Vec<Transaction>,
    action_checks: ActionChecks,
}

impl Masterha {
    pub(super) fn new(options: MasterhaOptions) -> Masterha {
        let servers = options.servers.iter().map(|server| server.process);
        Masterha {
            instances: Instances::new(servers, [options.interval; 2], QUERY_TIMEOUT),
            shells: SshSessions::new(options.ssh_timeout, SSH_TIMEOUT),
            stage: Stage::Connecting,
            primary: 0,
            health: Health::default(),
            ping_started: Monotonic::default(),
            pings: 0,
            is_put: false,
            checks: Checks::default(),
            awaited: OrdSet::new(),
            replies: vec![None; options.servers.len()],
            rescued: Vec::new(),
            action_checks: ActionChecks::default(),
            options: Arc::new(options),
        }
    }

    /// Queries servers. `on_all_replies` runs when all have replied or failed.
    fn query(&mut self, servers: &[usize], statement: Statement, ctx: &mut Ctx<'_>) {
        self.awaited.extend(servers);
        for index in servers {
            self.instances.query(*index, statement, ctx);
        }
        if self.awaited.is_empty() {
            self.on_all_replies(ctx);
        }
    }

    fn others(&self) -> Vec<usize> {
        (0..self.replies.len()).filter(|index| *index != self.primary).collect()
    }

    fn status(&self, index: usize) -> Option<&Status> {
        match &self.replies[index] {
            Some(Reply::Status(status)) => Some(status),
            Some(_) | None => None,
        }
    }

    fn connect(&mut self, ctx: &mut Ctx<'_>) {
        let all: Vec<usize> = (0..self.replies.len()).collect();
        self.query(&all, Statement::Status, ctx);
    }

    /// Starts monitoring if there is one primary and all required replicas are replicating.
    fn start_monitoring(&mut self, ctx: &mut Ctx<'_>) {
        let is_writable = |index: &usize| self.status(*index).is_some_and(|status| status.writable);
        let mut primaries = (0..self.replies.len()).filter(is_writable);
        let primary = (primaries.next(), primaries.next());
        let is_healthy = |index: usize| {
            let status = self.status(index);
            status.is_some_and(|status| status.writable || status.hears_source)
                || self.options.servers[index].wishes.may_fail
        };
        if let ((Some(primary), None), true) = (primary, (0..self.replies.len()).all(is_healthy)) {
            self.primary = primary;
            self.stage = Stage::Monitoring;
            return self.ping(ctx);
        }
        if ctx.starts() == 1 {
            ctx.arm(SET_UP_RETRY, Tag::new(POLL));
        } else {
            ctx.exit("a required server is down or is not replicating from the primary");
        }
    }

    fn ping(&mut self, ctx: &mut Ctx<'_>) {
        (self.ping_started, self.is_put) = (ctx.now().monotonic, false);
        let statement = match self.options.ping {
            Ping::Select => Statement::Ping,
            Ping::Connect => {
                self.instances.disconnect(self.primary, ctx);
                Statement::Ping
            }
            Ping::Insert => {
                self.pings += 1;
                Statement::Put(PING_ROW, self.pings)
            }
        };
        self.instances.query(self.primary, statement, ctx);
    }

    fn on_pinged(&mut self, reply: Option<&Reply>, ctx: &mut Ctx<'_>) {
        if matches!(reply, Some(Reply::Done)) {
            if self.options.ping == Ping::Insert && !std::mem::replace(&mut self.is_put, true) {
                return self.instances.query(self.primary, Statement::Commit, ctx);
            }
            self.action_checks.on_probe(false);
            self.health.record_success();
            self.reset_checks(ctx);
            return self.sleep(ctx);
        }
        self.instances.disconnect(self.primary, ctx);
        self.checks.decide = self.health.record_failure();
        self.start_checks(ctx);
        if self.checks.decide {
            self.decide(ctx);
        } else {
            self.sleep(ctx);
        }
    }

    /// `sleep_until`
    fn sleep(&self, ctx: &mut Ctx<'_>) {
        let passed = ctx.now().monotonic.since(self.ping_started);
        ctx.arm(self.options.interval.saturating_sub(passed), Tag::new(PING));
    }

    fn reset_checks(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.checks).started {
            self.shells.abort_all(ctx);
        }
    }

    /// `handle_failing`: both checks run concurrently with the next pings.
    fn start_checks(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.checks.started, true) {
            let node = self.options.servers[self.primary].node;
            self.shells.run(node, Script::Noop, ctx);
            self.run_secondary_check(ctx);
        }
    }

    /// Probes from the next secondary host. The primary is dead if none could reach it.
    fn run_secondary_check(&mut self, ctx: &mut Ctx<'_>) {
        let primary = self.options.servers[self.primary].process;
        match self.options.secondary.get(self.checks.failed_probes) {
            Some(node) => self.shells.run(*node, Script::SecondaryCheck(primary), ctx),
            None => self.checks.is_dead = Some(true),
        }
    }

    /// Decides whether to fail over, once both checks have finished.
    fn decide(&mut self, ctx: &mut Ctx<'_>) {
        let Checks { ssh: Some(_), is_dead: Some(is_dead), decide: true, .. } = self.checks else {
            return;
        };
        if is_dead {
            return self.check_servers(ctx);
        }
        self.health.record_success();
        self.reset_checks(ctx);
        self.sleep(ctx);
    }

    fn on_reply(&mut self, (index, reply): QueryResult, ctx: &mut Ctx<'_>) {
        if self.stage == Stage::Monitoring {
            return self.on_pinged(reply.as_ref(), ctx);
        }
        self.replies[index] = reply;
        if self.awaited.remove(&index) && self.awaited.is_empty() {
            self.on_all_replies(ctx);
        }
    }

    fn on_script_result(&mut self, (script, exit): ScriptResult, ctx: &mut Ctx<'_>) {
        match script {
            Script::SecondaryCheck(_) => self.action_checks.on_probe(exit == Some(Exit::Zero)),
            Script::KillServer if exit.is_some() => self.action_checks.on_fenced(),
            Script::SaveBinlog(server, _)
                if server != self.options.servers[self.primary].process =>
            {
                self.action_checks.on_replica_log_read()
            }
            Script::Noop | Script::KillServer | Script::SaveBinlog(..) => {}
        }

        match (script, exit) {
            (Script::Noop, exit) => {
                self.checks.ssh = Some(exit.is_some());
                self.decide(ctx);
            }
            (Script::SecondaryCheck(_), Some(Exit::Zero)) => {
                self.checks.failed_probes += 1;
                self.run_secondary_check(ctx);
                self.decide(ctx);
            }
            // If the secondary host is unreachable, the manager itself may be partitioned.
            (Script::SecondaryCheck(_), _) => {
                self.checks.is_dead = Some(mutation!("rdbms/no-secondary-check", false, true));
                self.decide(ctx);
            }
            (Script::KillServer, exit) => self.on_killed(exit.is_some(), ctx),
            (Script::SaveBinlog(..), Some(Exit::Saved(saved))) => self.on_saved(saved, ctx),
            (Script::SaveBinlog(..), _) => self.on_saved(Vec::new(), ctx),
        }
    }
}

impl Process for Masterha {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.connect(ctx),
            Input::Connection(conn, event) => match self.shells.on_connection(conn, event, ctx) {
                Ok(result) => {
                    result.into_iter().for_each(|result| self.on_script_result(result, ctx))
                }
                Err(()) => {
                    let result = self.instances.on_connection(conn, event, ctx);
                    result.into_iter().for_each(|result| self.on_reply(result, ctx));
                }
            },
            Input::Timer(Tag { kind, arg }) => match kind {
                PING => self.ping(ctx),
                QUERY_TIMEOUT => {
                    let index = usize::try_from(arg).expect("the tag holds a server index");
                    let result = self.instances.on_timeout(index, ctx);
                    result.into_iter().for_each(|result| self.on_reply(result, ctx));
                }
                SSH_TIMEOUT => {
                    let result = self.shells.on_timeout(arg, ctx);
                    result.into_iter().for_each(|result| self.on_script_result(result, ctx));
                }
                POWER => self.cut_power(ctx),
                _ => self.poll(ctx),
            },
            Input::Disk(..) => ctx.exit("failover completed"),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            PING => "ping interval",
            QUERY_TIMEOUT => "ping time-out",
            SSH_TIMEOUT => "ssh connect time-out",
            POWER => "power off",
            _ => "look at a server",
        }
    }
}
