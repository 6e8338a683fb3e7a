//! Rules for long or disabled timeouts that delay failover when a process hangs or a host is
//! unreachable.
//!
//! Based on Hadoop's `FailoverController.tryGracefulFence` and `HealthMonitor`, and ZooKeeper's
//! `Learner.syncWithLeader`.

use hadr_check::overrides::{integer, run_setting};
use hadr_check::reproduction::seconds;
use hadr_check::{Design, Finding, Reproduction, Rule, Severity, Symptom, fault};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Override;
use hadr_scenario::reader::raw_settings::EffectiveValue;

use super::checker::{SESSION_DEFAULT, TimeoutChecker};
use crate::hdfs::analysis::failover::{can_fail_over, survives_host_loss};
use crate::hdfs::analysis::fencing::tries_ssh_first;
use crate::hdfs::analysis::timeouts::{
    CONNECTS, GRACEFUL, HEALTH, SESSION, secs, sync_limit, zero_ping_interval,
};
use crate::hdfs::nameservices::Nameservices;
use crate::hdfs::rules::fixes::hadoop;
use crate::hdfs::rules::scenarios::on_actives;
use crate::hdfs::rules::symptoms::FENCING;
use crate::tuning::advised;
use crate::zookeeper::rules::znode_writers;

pub(super) const HEALTH_LONG: Rule = Rule {
    id: "timeouts/health-check-long",
    severity: Severity::Warning,
    title: "the NameNode health check timeout is too long",
    because: "the TCP connection to a hung NameNode stays open, so its failover controller keeps \
              the lock until the check times out (HealthMonitor)",
};
pub(super) const HEALTH_SLOW: Rule = Rule {
    id: "timeouts/health-check-slow",
    severity: Severity::Note,
    title: "a hung NameNode stays active for over a minute",
    because: "a health check timeout that tolerates long GC pauses delays failover from a hung \
              NameNode by the same time (HealthMonitor)",
};
pub(super) const GRACEFUL_UNLIMITED: Rule = Rule {
    id: "timeouts/graceful-fence-endless",
    severity: Severity::Critical,
    title: "graceful fencing has no timeout",
    because: "0 disables the timeout, and fencing methods run only after the request to step down \
              has failed (FailoverController.tryGracefulFence)",
};
pub(super) const PING_ZERO: Rule = Rule {
    id: "timeouts/ping-interval-zero",
    severity: Severity::Critical,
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
pub(super) const CONNECT_UNLIMITED: Rule = Rule {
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

/// Operators choose values up to this to tolerate GC on very large heaps.
const HEALTH_MAX: SimDuration = secs(300);
/// TCP's own connect timeout is only slightly longer.
const CONNECT_MAX: SimDuration = secs(120);
/// `zoo_sample.cfg` gives 10 s.
const SYNC_MAX: SimDuration = secs(60);

impl TimeoutChecker<'_> {
    pub(super) fn health_long(&self) -> Option<Finding> {
        let effective = self.design.zkfc_value(self.service.namenodes[0], HEALTH);
        let duration = effective.span.filter(|duration| secs(60) < *duration)?;
        let consequence = format!(
            "If the active NameNode hangs, failover does not start for {} s.",
            seconds(duration)
        );
        let rule = if HEALTH_MAX < duration { &HEALTH_LONG } else { &HEALTH_SLOW };
        let mut finding =
            self.hang_finding(rule, (&effective, "45000"), consequence, Symptom::NoFailover);
        if rule == &HEALTH_SLOW {
            // The run ends before this timeout, so a failover with the fix must fit into it.
            let horizon = run_setting("horizon", &format!("{}ms", duration.as_millis()));
            finding.drill =
                finding.drill.filter(|_| secs(150) <= duration).map(|repro| repro.set(horizon));
        }
        Some(finding)
    }

    pub(super) fn ping_zero(&self) -> Option<Finding> {
        let effective = zero_ping_interval(self.design, self.service)?;
        let consequence = "Health checks never time out. If the active NameNode hangs, failover \
                    never starts.";
        Some(self.hang_finding(
            &PING_ZERO,
            (&effective, "60000"),
            consequence.to_string(),
            Symptom::NoFailover,
        ))
    }

    pub(super) fn graceful(&self) -> Option<Finding> {
        let [effective, session] =
            [GRACEFUL, SESSION].map(|key| self.design.zkfc_value(self.service.namenodes[0], key));
        let duration = effective.span?;
        if duration.is_zero() {
            let consequence = "If the active NameNode hangs, failover never completes.".to_string();
            return Some(self.hang_finding(
                &GRACEFUL_UNLIMITED,
                (&effective, "5000"),
                consequence,
                Symptom::NoFailover,
            ));
        }
        let consequence = format!(
            "If the active NameNode hangs, the failover controller waits at least {} s for it to \
             step down before fencing it.",
            seconds(duration)
        );
        let symptom = FENCING.lasts(duration.min(secs(120)));
        let is_long = session.span?.max(SESSION_DEFAULT) < duration;
        is_long
            .then(|| self.hang_finding(&GRACEFUL_LONG, (&effective, "5000"), consequence, symptom))
    }

    /// Checks the connect timeouts of graceful fencing and `sshfence`.
    pub(super) fn connects(&self) -> impl Iterator<Item = Finding> {
        let ssh = tries_ssh_first(self.design, self.service);
        let ssh = ssh.then_some("dfs.ha.fencing.ssh.connect-timeout");
        let keys = ["ipc.client.connect.timeout"].into_iter().chain(ssh);
        let drops_silently = self.design.scenario.topology.network.unreachable_after.is_none();
        keys.filter(move |_| drops_silently).filter_map(|key| self.connect(key))
    }

    fn connect(&self, key: &str) -> Option<Finding> {
        let recommended = advised(key);
        let effective = self.design.zkfc_value(self.service.namenodes[0], key);
        effective.span.filter(|duration| duration.is_zero() || CONNECT_MAX < *duration)?;
        let finding = Finding::about(&CONNECT_UNLIMITED, self.design.source_of(&effective))
            .explain(
                "If the active NameNode's host fails and the network does not report it as \
             unreachable, fencing delays failover by two minutes or more.",
                format!("{} = {recommended}", self.design.name_of(&effective)),
            );
        let lost = on_actives("power-loss").timed("10s", "never");
        let repro = self
            .repro("the active NameNode's host loses power", lost, FENCING.lasts(CONNECT_MAX))
            .set(hadoop(CONNECTS, "0")) // Measure a single attempt.
            .with_fix(vec![hadoop(&effective.name, recommended)]);
        let repro = survives_host_loss(self.design, self.service).then_some(repro);
        Some(Finding { drill: repro, ..finding })
    }

    fn hang_finding(
        &self,
        rule: &'static Rule,
        (effective, recommended): (&EffectiveValue, &str),
        consequence: String,
        symptom: Symptom,
    ) -> Finding {
        let finding = Finding::about(rule, self.design.source_of(effective));
        let finding = finding
            .explain(consequence, format!("{} = {recommended}", self.design.name_of(effective)));
        let hangs = on_actives("stop").timed("10s", "never");
        let mut repro = self.repro("the active NameNode hangs", hangs, symptom);
        if ![&HEALTH_LONG, &HEALTH_SLOW].contains(&rule) {
            // The health check must time out first.
            repro = repro.set(run_setting("horizon", "10m"));
        }
        if rule == &GRACEFUL_LONG {
            // The command counts towards the fencing time.
            repro = repro.set(hadoop("hadr.fencing.command.duration.ms", "1"));
        }
        let repro = repro.with_fix(vec![hadoop(&effective.name, recommended)]);
        Finding { drill: can_fail_over(self.design, self.service).then_some(repro), ..finding }
    }
}

pub(super) fn sync_long(design: &Design<'_>) -> Option<Finding> {
    let (limit, ticks, tick) = sync_limit(design)?;
    let duration = tick.times(ticks);
    let recommended = (secs(10).as_nanos() / tick.as_nanos().max(1)).max(5);
    if duration <= SYNC_MAX || ticks <= recommended.saturating_mul(2) {
        return None; // Either acceptable, or `tickTime` is the cause.
    }
    let finding = Finding::about(&SYNC_LONG, design.source_of(&limit)).explain(
        format!(
            "If the ZooKeeper leader hangs or its host fails, ZooKeeper is unavailable for up to \
             {} s. NameNode failover cannot happen during that time.",
            seconds(duration)
        ),
        format!("syncLimit = {recommended}"),
    );
    let hangs = [fault("stop", "zk-leader", "10s", "never")];
    let symptom = Symptom::Trouble(duration.scaled(9, 10).min(secs(240)));
    let repro = Reproduction::new("the ZooKeeper leader hangs", znode_writers(), &hangs, symptom);
    let repro =
        repro.with_fix(vec![Override::config("zookeeper", "syncLimit", integer(recommended))]);
    Some(Finding { drill: (design.groups("zookeeper").len() == 1).then_some(repro), ..finding })
}
