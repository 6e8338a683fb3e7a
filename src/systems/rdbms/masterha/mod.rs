//! MHA: `masterha_manager`, which watches a primary and replaces it once.
//!
//! Here: pings, and what is asked of others when they fail.
//! Never here: who is chosen (`protocols::rdbms::masterha`), the failover (`failover`), what runs
//! on other hosts (`node`).
//! Modelled on: mha4mysql-manager 0.58 `MasterMonitor.pm`, `HealthCheck.pm`. An operator starts it
//! when all servers run.
//! Left out: the advisory lock that keeps a second manager away; several tiers of replicas; a
//! failover by hand.

mod failover;
pub(super) mod node;

use std::sync::Arc;

use super::api::{Reply, Row, Statement, Status, Transaction};
use super::instances::{Instances, Said};
use super::masterha_keys as keys;
use crate::collections::OrdSet;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Input, Process, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;
use crate::protocols::rdbms::masterha::{Health, Wishes};
use node::{Exit, Ran, Script, Shells};

const PING: u32 = 1;
const OVER: u32 = 2;
const SHELL_OVER: u32 = 3;
const POWER: u32 = 4;
const LOOK: u32 = 5;

/// From one look at a server that has something to do to the next.
const LOOK_PERIOD: SimDuration = SimDuration::from_millis(100);
/// An operator who sets the manager up looks so often whether all servers run.
const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `infra.chk_masterha`
const CHECKED: Row = Row { table: u16::MAX, id: 1 };

/// `ping_type`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ping {
    Select,
    Connect,
    Insert,
}

/// A server as the configuration has it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Server {
    pub process: ProcessId,
    /// The agent of its host.
    pub node: ProcessId,
    pub wishes: Wishes,
}

impl Server {
    pub(super) fn read(config: &Config, process: ProcessId, node: ProcessId) -> Server {
        let wishes = Wishes {
            is_candidate: config.get(keys::CANDIDATE_MASTER) != 0,
            is_never: config.get(keys::NO_MASTER) != 0,
            may_fail: config.get(keys::IGNORE_FAIL) != 0,
        };
        Server { process, node, wishes }
    }
}

/// Whether `master_ip_failover_script` is there.
pub(super) fn moves_address(config: &Config) -> bool {
    !config.get(keys::MASTER_IP_FAILOVER_SCRIPT).is_empty()
}

/// Names of the hosts that `masterha_secondary_check` asks.
pub(super) fn secondary_hosts(config: &Config) -> Vec<String> {
    let script = config.get(keys::SECONDARY_CHECK_SCRIPT);
    let words: Vec<&str> = script.split_whitespace().collect();
    let hosts = words.windows(2).filter(|pair| pair[0] == "-s").map(|pair| pair[1].to_string());
    hosts.collect()
}

/// What a manager is made with.
#[derive(Clone, Debug)]
pub(super) struct MasterhaOptions {
    servers: Vec<Server>,
    /// Agents of the hosts that try to reach a primary, too.
    secondary: Vec<ProcessId>,
    interval: SimDuration,
    ping: Ping,
    ssh_max: SimDuration,
    shuts_down: bool,
    power_off: SimDuration,
    last_failover: SimDuration,
    /// Replicas do not ask by GTID: what they lack is fetched from the logs of others.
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
            ssh_max: config.get(keys::SSH_CONNECTION_TIMEOUT),
            shuts_down: !config.get(keys::SHUTDOWN_SCRIPT).is_empty(),
            power_off: config.get(keys::HADR_POWER_OFF),
            last_failover: SimDuration::from_secs(60).times(config.get(keys::LAST_FAILOVER_MINUTE)),
            saves_binlogs,
        })
    }
}

/// What it is at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// It reads what all servers are.
    Connects,
    /// `wait_until_unreachable`
    Watches,
    /// `wait_until_master_is_dead`: who else is dead?
    Counts,
    /// `force_shutdown`
    Fences,
    /// `check_set_latest_slaves`
    Compares,
    /// `save_master_binlog`
    Saves,
    /// The next primary lacks what another replica has, which applies all first.
    Evens { next: usize, latest: usize },
    /// It applies all, and accepts writes.
    Promotes(usize),
    /// `recover_slaves`
    Regroups,
    /// `failover.complete` is being written.
    Ends,
}

/// What others say of a primary that has failed a ping.
#[derive(Clone, Copy, Debug, Default)]
struct Checks {
    are_asked: bool,
    /// Whether its host can be reached by ssh.
    ssh: Option<bool>,
    /// How many of the others have tried in vain.
    in_vain: usize,
    is_dead: Option<bool>,
    /// The fourth failure has come: what they say decides.
    decide: bool,
}

/// The manager.
#[derive(Clone)]
pub(super) struct Masterha {
    options: Arc<MasterhaOptions>,
    instances: Instances,
    shells: Shells,
    stage: Stage,
    primary: usize,
    health: Health,
    /// When the present ping began.
    began: Monotonic,
    pings: u64,
    /// The row of an INSERT is written, and not committed yet.
    is_put: bool,
    checks: Checks,
    /// Who has not answered yet, and what the others said.
    awaited: OrdSet<usize>,
    said: Vec<Option<Reply>>,
    /// What the dead primary's log has and no replica has.
    rescued: Vec<Transaction>,
}

impl Masterha {
    pub(super) fn new(options: MasterhaOptions) -> Masterha {
        let servers = options.servers.iter().map(|server| server.process);
        Masterha {
            instances: Instances::new(servers, [options.interval; 2], OVER),
            shells: Shells::new(options.ssh_max, SHELL_OVER),
            stage: Stage::Connects,
            primary: 0,
            health: Health::default(),
            began: Monotonic::default(),
            pings: 0,
            is_put: false,
            checks: Checks::default(),
            awaited: OrdSet::new(),
            said: vec![None; options.servers.len()],
            rescued: Vec::new(),
            options: Arc::new(options),
        }
    }

    /// Asks servers. When all have answered or failed, `on_all_said` follows.
    fn ask(&mut self, whom: &[usize], statement: Statement, ctx: &mut Ctx<'_>) {
        self.awaited.extend(whom);
        for at in whom {
            self.instances.ask(*at, statement, ctx);
        }
        if self.awaited.is_empty() {
            self.on_all_said(ctx);
        }
    }

    fn others(&self) -> Vec<usize> {
        (0..self.said.len()).filter(|at| *at != self.primary).collect()
    }

    fn status(&self, at: usize) -> Option<&Status> {
        match &self.said[at] {
            Some(Reply::Status(status)) => Some(status),
            Some(_) | None => None,
        }
    }

    fn connect(&mut self, ctx: &mut Ctx<'_>) {
        let all: Vec<usize> = (0..self.said.len()).collect();
        self.ask(&all, Statement::Status, ctx);
    }

    /// All servers have said what they are.
    fn begin(&mut self, ctx: &mut Ctx<'_>) {
        let is_writable = |at: &usize| self.status(*at).is_some_and(|status| status.writable);
        let mut primaries = (0..self.said.len()).filter(is_writable);
        let primary = (primaries.next(), primaries.next());
        let is_well = |at: usize| {
            let status = self.status(at);
            status.is_some_and(|status| status.writable || status.hears_source)
                || self.options.servers[at].wishes.may_fail
        };
        if let ((Some(primary), None), true) = (primary, (0..self.said.len()).all(is_well)) {
            self.primary = primary;
            self.stage = Stage::Watches;
            return self.ping(ctx);
        }
        if ctx.starts() == 1 {
            ctx.arm(SET_UP_RETRY, Tag::new(LOOK));
        } else {
            ctx.exit("a required server is down or is not replicating from the primary");
        }
    }

    fn ping(&mut self, ctx: &mut Ctx<'_>) {
        (self.began, self.is_put) = (ctx.now().monotonic, false);
        let statement = match self.options.ping {
            Ping::Select => Statement::Ping,
            Ping::Connect => {
                self.instances.leave(self.primary, ctx);
                Statement::Ping
            }
            Ping::Insert => {
                self.pings += 1;
                Statement::Put(CHECKED, self.pings)
            }
        };
        self.instances.ask(self.primary, statement, ctx);
    }

    fn on_pinged(&mut self, reply: Option<&Reply>, ctx: &mut Ctx<'_>) {
        if matches!(reply, Some(Reply::Done)) {
            if self.options.ping == Ping::Insert && !std::mem::replace(&mut self.is_put, true) {
                return self.instances.ask(self.primary, Statement::Commit, ctx);
            }
            self.health.is_well();
            self.forget_checks(ctx);
            return self.sleep(ctx);
        }
        self.instances.leave(self.primary, ctx);
        self.checks.decide = self.health.fails();
        self.ask_others(ctx);
        if self.checks.decide {
            self.decide(ctx);
        } else {
            self.sleep(ctx);
        }
    }

    /// `sleep_until`
    fn sleep(&self, ctx: &mut Ctx<'_>) {
        let passed = ctx.now().monotonic.since(self.began);
        ctx.arm(self.options.interval.saturating_sub(passed), Tag::new(PING));
    }

    fn forget_checks(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.checks).are_asked {
            self.shells.leave(ctx);
        }
    }

    /// `handle_failing`: both checks run beside the next pings.
    fn ask_others(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.checks.are_asked, true) {
            let node = self.options.servers[self.primary].node;
            self.shells.run(node, Script::Nothing, ctx);
            self.knock(ctx);
        }
    }

    /// The next of the other hosts tries; when none is left, the primary is dead for all.
    fn knock(&mut self, ctx: &mut Ctx<'_>) {
        let primary = self.options.servers[self.primary].process;
        match self.options.secondary.get(self.checks.in_vain) {
            Some(node) => self.shells.run(*node, Script::Knock(primary), ctx),
            None => self.checks.is_dead = Some(true),
        }
    }

    /// When both checks have ended.
    fn decide(&mut self, ctx: &mut Ctx<'_>) {
        let Checks { ssh: Some(_), is_dead: Some(is_dead), decide: true, .. } = self.checks else {
            return;
        };
        if is_dead {
            return self.count(ctx);
        }
        self.health.is_well();
        self.forget_checks(ctx);
        self.sleep(ctx);
    }

    fn on_said(&mut self, (at, reply): Said, ctx: &mut Ctx<'_>) {
        if self.stage == Stage::Watches {
            return self.on_pinged(reply.as_ref(), ctx);
        }
        self.said[at] = reply;
        if self.awaited.remove(&at) && self.awaited.is_empty() {
            self.on_all_said(ctx);
        }
    }

    fn on_ran(&mut self, (script, exit): Ran, ctx: &mut Ctx<'_>) {
        match (script, exit) {
            (Script::Nothing, exit) => {
                self.checks.ssh = Some(exit.is_some());
                self.decide(ctx);
            }
            (Script::Knock(_), Some(Exit::Zero)) => {
                self.checks.in_vain += 1;
                self.knock(ctx);
                self.decide(ctx);
            }
            // Who cannot ask is cut off himself, perhaps.
            (Script::Knock(_), _) => {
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
                Ok(ran) => ran.into_iter().for_each(|ran| self.on_ran(ran, ctx)),
                Err(()) => {
                    let said = self.instances.on_connection(conn, event, ctx);
                    said.into_iter().for_each(|said| self.on_said(said, ctx));
                }
            },
            Input::Timer(Tag { kind, arg }) => match kind {
                PING => self.ping(ctx),
                OVER => {
                    let at = usize::try_from(arg).expect("a server");
                    let said = self.instances.on_timeout(at, ctx);
                    said.into_iter().for_each(|said| self.on_said(said, ctx));
                }
                SHELL_OVER => {
                    let ran = self.shells.on_timeout(arg, ctx);
                    ran.into_iter().for_each(|ran| self.on_ran(ran, ctx));
                }
                POWER => self.cut_power(ctx),
                _ => self.look(ctx),
            },
            Input::Disk(..) => ctx.exit("failover completed"),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            PING => "ping interval",
            OVER => "ping time-out",
            SHELL_OVER => "ssh connect time-out",
            POWER => "power off",
            _ => "look at a server",
        }
    }
}
