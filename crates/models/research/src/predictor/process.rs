//! The predictor process: decides when to fail over, and asks the standby's ZKFC to do it.

use hadr_core::engine::config::Config;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::process::{Conn, ConnEvent};
use hadr_core::engine::time::Monotonic;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::rpc::hadoop_ipc::{CallOutcome, IpcClient};
use hadr_etcd::system::record;
use hadr_hdfs::api::jmx::Attributes;
use hadr_hdfs::api::zkfc_protocol::{ZkfcProtocol, ZkfcRequest};

use super::action_checks::Checks;
use super::keys;
use super::monitor::Monitor;
use super::rule::Rule;
use super::system::{ALARM, ENDED, REQUESTING};

const POLL: u32 = 1;
const ZKFC_CALLS: u32 = 0x100;

const BEAN: &str = "Predictor/Predictor";
const RISK: Metric = Metric::gauge(BEAN, "Risk", "Risk of the active NameNode, 0 to 100").plotted();
const REQUESTS: Metric = Metric::counter(BEAN, "FailoverRequests", "Requested failovers");

#[derive(Clone, Copy)]
pub(super) struct Rules {
    pub(super) risk: Rule,
    /// Combines the previous risk of the active NameNode with the new one.
    pub(super) update: fn(u64, u64) -> u64,
}

#[derive(Clone)]
pub(super) struct Predictor {
    rules: Rules,
    threshold: u64,
    interval: SimDuration,
    cooldown: SimDuration,
    monitors: Vec<Monitor>,
    zkfcs: IpcClient<ZkfcProtocol>,
    /// The last known risk of the active NameNode.
    risk: u64,
    /// When the cooldown ends, or `None` during a failover.
    ready_at: Option<Monotonic>,
    requests: u64,
    checks: Checks,
}

impl Predictor {
    pub(super) fn new(rules: Rules, monitors: Vec<Monitor>, config: &Config) -> Predictor {
        Predictor {
            rules,
            threshold: config.get(keys::THRESHOLD),
            interval: config.get(keys::INTERVAL),
            cooldown: config.get(keys::COOLDOWN),
            monitors,
            zkfcs: IpcClient::new(ZKFC_CALLS),
            risk: 0,
            ready_at: Some(Monotonic::default()),
            requests: 0,
            checks: Checks::default(),
        }
    }

    fn poll(&mut self, ctx: &mut Ctx<'_>) {
        self.checks.on_poll();
        for monitor in &mut self.monitors {
            monitor.poll(ctx);
        }
        ctx.arm(self.interval, Tag::new(POLL));
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let Some(monitor) = self.monitors.iter_mut().find(|it| it.conn == Some(conn)) {
            if let Some(response) = monitor.on_connection(event, ctx) {
                self.checks.on_response(monitor.namenode, response);
                self.evaluate(ctx);
            }
        } else if !self.zkfcs.on_connection(conn, event, ctx)
            && let ConnEvent::Message(slot) = event
        {
            ctx.discard(slot);
        }
    }

    /// The lowest risk, and its monitor's index, among the current responses that match.
    fn lowest_risk(&self, matches: fn(Attributes) -> bool) -> Option<(u64, usize)> {
        let monitors = self.monitors.iter().enumerate();
        let matching = monitors.filter(|(_, monitor)| monitor.response.is_some_and(matches));
        matching.filter_map(|(index, monitor)| Some((monitor.risk(self.rules.risk)?, index))).min()
    }

    fn evaluate(&mut self, ctx: &mut Ctx<'_>) {
        // An active that does not respond cannot step down either. Its ZKFC handles that case.
        let Some((risk, from)) = self.lowest_risk(|response| response.is_active) else { return };
        self.risk = (self.rules.update)(self.risk, risk);
        if self.risk <= self.threshold || self.ready_at.is_none_or(|at| ctx.now().monotonic < at) {
            return;
        }
        // If the namespace fills both heaps, a failover would only add an outage.
        let standby = self.lowest_risk(|response| response.is_ready_standby);
        let Some((risk, to)) = standby.filter(|(risk, _)| *risk <= self.threshold) else { return };
        let (from, to) = (&self.monitors[from], &self.monitors[to]);
        ctx.check(self.checks.failover(to.namenode));
        record(ALARM, [from.namenode.0.into(), self.risk, to.namenode.0.into(), risk], ctx);
        ctx.tracepoint(REQUESTING.tracepoint());
        self.zkfcs.call(to.zkfc, ZkfcRequest::GracefulFailover, ctx);
        self.ready_at = None;
        self.requests += 1;
    }
}

impl Process for Predictor {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.poll(ctx),
            Input::Timer(tag) if tag.kind == POLL => self.poll(ctx),
            Input::Timer(tag) => {
                self.zkfcs.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(done) = self.zkfcs.completed() {
            record(ENDED, [matches!(done.outcome, CallOutcome::Reply(_)).into()], ctx);
            self.ready_at = Some(ctx.now().monotonic + self.cooldown);
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        scrape.add(RISK, self.risk);
        scrape.add(REQUESTS, self.requests);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.zkfcs.tag_name(tag).unwrap_or("predictor poll interval")
    }
}
