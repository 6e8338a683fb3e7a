//! Waits: limits that a failover sits out when somebody hangs or falls silent.
//!
//! Here: long health checks, the graceful fence, connects, the patience of ZooKeeper's followers.
//! Never here: limits that fire too early.
//! Modelled on: Hadoop `FailoverController.tryGracefulFence`, `HealthMonitor`; ZooKeeper
//! `Learner.syncWithLeader`.

use super::{HEALTH, SESSION, SESSION_STOCK, View, granted, s};
use crate::check::design::{Design, Nameservice};
use crate::check::drill::{Drill, Load, Shows, fault, hadoop, seconds, zookeeper};
use crate::check::failover::{outlives_a_host, works};
use crate::check::fencing::tries_ssh_first;
use crate::check::finding::{Finding, Rule, Severity};
use crate::engine::time::SimDuration;
use crate::scenario::said::Reads;

const GRACEFUL: &str = "ha.failover-controller.graceful-fence.rpc-timeout.ms";
const CONNECTS: &str = "ha.failover-controller.graceful-fence.connection.retries";
/// A controller asks for a dump of its NameNode's threads before it lets go.
const DUMP: &str = "dfs.ha.zkfc.nn.http.timeout.ms";

pub(super) const HEALTH_LONG: Rule = Rule {
    id: "timeouts/health-check-long",
    severity: Severity::Warning,
    title: "the NameNode health check timeout is too long",
    because: "the TCP connection to a hung NameNode stays open, so its failover controller keeps \
              the lock until the check times out (HealthMonitor)",
};
pub(super) const GRACEFUL_ENDLESS: Rule = Rule {
    id: "timeouts/graceful-fence-endless",
    severity: Severity::Lethal,
    title: "graceful fencing has no timeout",
    because: "0 disables the timeout, and fencing methods run only after the request to step down \
              has failed (FailoverController.tryGracefulFence)",
};
pub(super) const PING_ZERO: Rule = Rule {
    id: "timeouts/ping-interval-zero",
    severity: Severity::Lethal,
    title: "a ping interval of 0 disables all RPC timeouts",
    because: "the RPC client checks its timeout only when a ping is due; with an interval of 0 \
              the socket blocks indefinitely (ipc.Client.Connection)",
};
pub(super) const GRACEFUL_LONG: Rule = Rule {
    id: "timeouts/graceful-fence-long",
    severity: Severity::Warning,
    title: "the graceful fencing timeout exceeds the session timeout",
    because: "fencing methods run only after the request to step down has failed",
};
pub(super) const CONNECT_ENDLESS: Rule = Rule {
    id: "timeouts/connect-endless",
    severity: Severity::Warning,
    title: "a connect timeout is disabled or too long",
    because: "0 disables the timeout, and Linux retries a connection attempt for about two \
              minutes (tcp_syn_retries)",
};
pub(super) const SYNC_LONG: Rule = Rule {
    id: "timeouts/sync-limit-long",
    severity: Severity::Warning,
    title: "ZooKeeper takes minutes to detect a failed leader",
    because: "syncLimit is in ticks, not milliseconds; followers wait that long for the leader, \
              and no session expires in the meantime",
};

/// Those who fear collections of very large heaps ask for as much.
const HEALTH_MOST: SimDuration = s(300);
/// TCP's own limit comes little later.
const CONNECT_MOST: SimDuration = s(120);
/// zoo_sample.cfg has ten seconds.
const SYNC_MOST: SimDuration = s(60);

/// Whether the limits let an active NameNode that hangs be replaced within a span.
pub(in crate::check) fn replaces_within(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    span: SimDuration,
) -> bool {
    let limit = |key| design.controller_reads(service.namenodes[0], key).span.unwrap_or_default();
    let [health, dump, graceful] = [HEALTH, DUMP, GRACEFUL].map(limit);
    pings_at_zero(design, service).is_none()
        && !health.min(graceful).is_zero()
        && health.saturating_add(dump).saturating_add(graceful) <= span
}

/// The controllers' ping interval, if it switches their time-outs off.
fn pings_at_zero(design: &Design<'_>, service: &Nameservice<'_>) -> Option<Reads> {
    let [pings, interval] = ["ipc.client.ping", "ipc.ping.interval"]
        .map(|key| design.controller_reads(service.namenodes[0], key));
    (pings.text == "true" && interval.span?.is_zero()).then_some(interval)
}

/// Whether they let a failover from a lost host take about as long as it does by stock.
pub(in crate::check) fn is_quick_without_a_host(
    design: &Design<'_>,
    service: &Nameservice<'_>,
) -> bool {
    let reads = |key| design.controller_reads(service.namenodes[0], key);
    let session = reads(SESSION).span.max(granted(design).map(|(least, _)| least));
    let sync = sync_limit(design).map(|(_, ticks, tick)| tick.times(ticks));
    session.max(sync) <= Some(s(30))
        && reads(CONNECTS).text.parse().is_ok_and(|count: u64| count <= 3)
}

impl View<'_> {
    pub(super) fn health_long(&self) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], HEALTH);
        let span = seconds(reads.span.filter(|span| HEALTH_MOST < *span)?);
        let says = format!("If the active NameNode hangs, failover does not start for {span} s.");
        Some(self.when_it_hangs(&HEALTH_LONG, (&reads, "45000"), says, Shows::NoFailover))
    }

    pub(super) fn ping_zero(&self) -> Option<Finding> {
        let reads = pings_at_zero(self.design, self.service)?;
        let says = "Health checks never time out. If the active NameNode hangs, failover never \
                    starts.";
        Some(self.when_it_hangs(&PING_ZERO, (&reads, "60000"), says.to_string(), Shows::NoFailover))
    }

    pub(super) fn graceful(&self) -> Option<Finding> {
        let [reads, session] = [GRACEFUL, SESSION]
            .map(|key| self.design.controller_reads(self.service.namenodes[0], key));
        let span = reads.span?;
        if span.is_zero() {
            let says = "If the active NameNode hangs, failover never completes.".to_string();
            return Some(self.when_it_hangs(
                &GRACEFUL_ENDLESS,
                (&reads, "5000"),
                says,
                Shows::NoFailover,
            ));
        }
        let says = format!(
            "If the active NameNode hangs, the failover controller waits at least {} s for it to \
             step down before fencing it.",
            seconds(span)
        );
        let shows = Shows::Fencing(span.min(s(120)));
        let is_long = session.span?.max(SESSION_STOCK) < span;
        is_long.then(|| self.when_it_hangs(&GRACEFUL_LONG, (&reads, "5000"), says, shows))
    }

    /// Of the graceful fence, and of ssh.
    pub(super) fn connects(&self) -> impl Iterator<Item = Finding> {
        let ssh = tries_ssh_first(self.design, self.service);
        let ssh = ssh.then_some(("dfs.ha.fencing.ssh.connect-timeout", "30000"));
        let keys = [("ipc.client.connect.timeout", "20000")].into_iter().chain(ssh);
        let is_silent = self.design.scenario.topology.network.unreachable_after.is_none();
        keys.filter(move |_| is_silent).filter_map(|(key, better)| self.connect(key, better))
    }

    fn connect(&self, key: &str, better: &str) -> Option<Finding> {
        let reads = self.design.controller_reads(self.service.namenodes[0], key);
        reads.span.filter(|span| span.is_zero() || CONNECT_MOST < *span)?;
        let finding = Finding::about(&CONNECT_ENDLESS, self.design.written(&reads)).says(
            "If the active NameNode's host fails and the network does not report it as \
             unreachable, fencing delays failover by two minutes or more.",
            format!("{} = {better}", self.design.name_of(&reads)),
        );
        let lost = fault("power-loss", "active-namenode", "10s", "never");
        let drill = self
            .drill("the active NameNode's host loses power", lost, Shows::Fencing(CONNECT_MOST))
            .set(hadoop(CONNECTS, "0")) // one attempt is timed
            .advice(vec![hadoop(&reads.name, better)]);
        let drill = outlives_a_host(self.design, self.service).then_some(drill);
        Some(Finding { drill, ..finding })
    }

    fn when_it_hangs(
        &self,
        rule: &'static Rule,
        (reads, better): (&Reads, &str),
        says: String,
        shows: Shows,
    ) -> Finding {
        let finding = Finding::about(rule, self.design.written(reads));
        let finding = finding.says(says, format!("{} = {better}", self.design.name_of(reads)));
        let hangs = fault("stop", "active-namenode", "10s", "never");
        let mut drill = self.drill("the active NameNode hangs", hangs, shows);
        if rule != &HEALTH_LONG {
            drill = drill.set("run.horizon=10m".to_string()); // the health check ends first
        }
        if rule == &GRACEFUL_LONG {
            drill = drill.set(hadoop("hadr.fencing.command.span.ms", "1")); // it is timed too
        }
        let drill = drill.advice(vec![hadoop(&reads.name, better)]);
        Finding { drill: works(self.design, self.service).then_some(drill), ..finding }
    }
}

/// As it is read, in ticks, and a tick.
fn sync_limit(design: &Design<'_>) -> Option<(Reads, u64, SimDuration)> {
    // Fewer elect nobody, however soon they try.
    let server = design.of_role("zookeeper").nth(2)?;
    let (limit, tick) = (design.reads(server, "syncLimit"), design.reads(server, "tickTime").span?);
    let ticks: u64 = limit.text.parse().ok()?;
    Some((limit, ticks, tick))
}

pub(super) fn sync_long(design: &Design<'_>) -> Option<Finding> {
    let (limit, ticks, tick) = sync_limit(design)?;
    let span = tick.times(ticks);
    let better = (s(10).as_nanos() / tick.as_nanos().max(1)).max(5);
    if span <= SYNC_MOST || ticks <= better.saturating_mul(2) {
        return None; // or it is the tick that is long, and sessions with it
    }
    let finding = Finding::about(&SYNC_LONG, design.written(&limit)).says(
        format!(
            "If the ZooKeeper leader hangs or its host fails, ZooKeeper is unavailable for up to \
             {} s. NameNode failover cannot happen during that time.",
            seconds(span)
        ),
        format!("syncLimit = {better}"),
    );
    let hangs = [fault("stop", "zk-leader", "10s", "never")];
    let shows = Shows::Trouble(span.scaled(9, 10).min(s(240)));
    let drill = Drill::new("the ZooKeeper leader hangs", Load::Ensemble, &hangs, shows);
    let drill = drill.advice(vec![zookeeper("syncLimit", &better.to_string())]);
    Some(Finding { drill: (design.groups("zookeeper").len() == 1).then_some(drill), ..finding })
}
