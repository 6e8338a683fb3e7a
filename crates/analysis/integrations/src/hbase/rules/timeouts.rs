//! Rules for HBase's sessions and for its clients' retries.

use hadr_check::overrides::integer;
use hadr_check::{Finding, Origin, Rule, Severity, Symptom, fault};
use hadr_core::engine::SimDuration;
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

use super::{Cluster, READ, kill};
use crate::tuning::advised;

pub(super) const CAPPED: Rule = Rule {
    id: "hbase/session-capped",
    severity: Severity::Warning,
    title: "ZooKeeper shortens HBase's session timeout",
    because: "a server grants at most maxSessionTimeout, which defaults to 20 ticks",
};
pub(super) const SLOW_DETECTION: Rule = Rule {
    id: "hbase/slow-detection",
    severity: Severity::Warning,
    title: "a failed RegionServer is detected only after minutes",
    because: "the Master starts a recovery when the server's ZooKeeper session expires",
};
pub(super) const LONG_RPC: Rule = Rule {
    id: "hbase/long-rpc-timeout",
    severity: Severity::Warning,
    title: "HBase clients wait minutes for a server that hangs",
    because: "a client looks up a region's new location only after its call has failed",
};
pub(super) const GIVES_UP: Rule = Rule {
    id: "hbase/client-gives-up",
    severity: Severity::Warning,
    title: "HBase clients give up before a region is recovered",
    because: "a refused connection fails at once, so only the pauses between retries take time",
};

const SESSION: &str = "zookeeper.session.timeout";
const OPERATION: &str = "hbase.client.operation.timeout";
/// The shortest wait that is reported as too long.
const SLOW_MS: u64 = 180_000;
/// `HConstants.RETRY_BACKOFF`. Each later pause is 200 times the first.
const BACKOFF: [u64; 11] = [1, 2, 3, 5, 10, 20, 40, 100, 100, 100, 100];

impl Cluster<'_> {
    fn session_max_ms(&self) -> u64 {
        match self.number(self.zookeepers[0], "maxSessionTimeout") {
            0 => self.number(self.zookeepers[0], "tickTime").saturating_mul(20),
            limit => limit,
        }
    }

    pub(super) fn session_ms(&self) -> u64 {
        self.number(self.servers[0], SESSION).min(self.session_max_ms())
    }

    fn client(&self) -> &ProcessSpec {
        self.design.of_role("hbase-client").next().unwrap_or(self.masters[0])
    }
}

pub(super) fn find(cluster: &Cluster<'_>) -> impl Iterator<Item = Finding> {
    let has_failover = 1 < cluster.servers.len();
    let recovery = [slow_detection, long_rpc, gives_up].map(|rule| rule(cluster));
    capped(cluster).into_iter().chain(recovery.into_iter().flatten().filter(move |_| has_failover))
}

fn capped(cluster: &Cluster<'_>) -> Option<Finding> {
    let (design, server) = (cluster.design, cluster.servers[0]);
    let (requested, granted) = (cluster.number(server, SESSION), cluster.session_max_ms());
    let is_known = design.origin == Origin::Scenario
        || design.said.iter().any(|setting| setting.family == Some("zookeeper"));
    let setting = cluster.source(server, SESSION).filter(|_| is_known && granted < requested)?;
    let finding = Finding::about(&CAPPED, Some(setting)).explain(
        format!(
            "A RegionServer exits after a pause of about {} s, although it asks for {} s.",
            granted / 1_000,
            requested / 1_000
        ),
        format!("{SESSION} = {granted}\n(Or raise maxSessionTimeout in zoo.cfg.)"),
    );
    // A session ends up to one ping interval early, or one tick late.
    let pause_ms = granted + 2 * cluster.number(cluster.zookeepers[0], "tickTime");
    // The client pings after a third of its timeout, so only two thirds are left for the pause.
    let tolerant_ms = pause_ms * 3 / 2 + 1_000;
    if requested < tolerant_ms {
        return Some(finding);
    }
    let faults = [fault("pause", &server.name, "10s", &format!("{pause_ms}ms"))];
    let description = format!("a RegionServer pauses for {} s", pause_ms / 1_000);
    let repro = cluster.reproduce(&description, READ, &faults, Symptom::Exit);
    let fix = Override::config("zookeeper", "maxSessionTimeout", integer(tolerant_ms));
    Some(finding.with_reproduction(repro.with_fix(vec![fix])))
}

fn slow_detection(cluster: &Cluster<'_>) -> Option<Finding> {
    let session_ms = Some(cluster.session_ms()).filter(|millis| SLOW_MS <= *millis)?;
    let timeout = advised(SESSION);
    let finding =
        cluster.finding(&SLOW_DETECTION, cluster.source(cluster.servers[0], SESSION)).explain(
            format!("The regions of a failed host are offline for about {} s.", session_ms / 1_000),
            format!(
                "{SESSION} = {timeout}\n(It must exceed the longest garbage collection pause.)"
            ),
        );
    let symptom = Symptom::Silence(SimDuration::from_secs(120));
    let repro =
        cluster.reproduce("a RegionServer is killed", READ, &kill(&cluster.servers[..1]), symptom);
    Some(
        finding
            .with_reproduction(repro.with_fix(vec![Override::config("hbase", SESSION, timeout)])),
    )
}

fn long_rpc(cluster: &Cluster<'_>) -> Option<Finding> {
    const KEY: &str = "hbase.rpc.timeout";
    let (client, recovery_ms) = (cluster.client(), cluster.session_ms().max(60_000) + 100_000);
    // Gets and puts use the general key only if their own is not set (`ConnectionConfiguration`).
    let timeouts = ["hbase.rpc.read.timeout", "hbase.rpc.write.timeout"].map(|key| {
        let own = cluster.design.first_of(&[key]).and_then(|it| Some((it, it.value.parse().ok()?)));
        let (key, setting, millis) = match own {
            Some((setting, millis)) => (key, Some(setting), millis),
            None => (KEY, cluster.source(client, KEY), cluster.number(client, KEY)),
        };
        let millis = if millis == 0 { u64::MAX } else { millis };
        (key, setting, millis.min(cluster.number(client, OPERATION)))
    });
    let mut long = Vec::from(timeouts);
    long.retain(|(.., wait_ms)| SLOW_MS.max(recovery_ms + 20_000) <= *wait_ms);
    long.dedup_by_key(|(key, ..)| *key);
    let (_, setting, wait_ms) = *long.iter().rev().max_by_key(|(.., wait_ms)| *wait_ms)?;
    let timeout = advised(KEY);
    let fix = String::from_iter(long.iter().map(|(key, ..)| format!("{key} = {timeout}\n")));
    let finding = cluster.finding(&LONG_RPC, setting).explain(
        format!(
            "Calls to a server that hangs block for {} s, even after its regions have moved.",
            wait_ms / 1_000
        ),
        format!("{fix}(Raise it only in the clients that make slow calls.)"),
    );
    let faults = [fault("pause", &cluster.servers[0].name, "10s", "never")];
    let symptom = Symptom::Silence(SimDuration::from_millis(recovery_ms));
    let repro = cluster.reproduce("a RegionServer hangs", READ, &faults, symptom);
    let sets = long.iter().map(|(key, ..)| Override::config("hbase", key, timeout));
    Some(finding.with_reproduction(repro.with_fix(sets.collect())))
}

fn gives_up(cluster: &Cluster<'_>) -> Option<Finding> {
    let keys = ["hbase.client.retries.number", "hbase.client.pause", OPERATION];
    let [retries, pause_ms, operation_ms] = keys.map(|key| cluster.number(cluster.client(), key));
    let early: u64 = BACKOFF.iter().zip(0..retries).map(|(factor, _)| factor).sum();
    let late = retries.saturating_sub(BACKOFF.len() as u64).saturating_mul(200);
    let limit_ms = pause_ms.saturating_mul(late.saturating_add(early)).min(operation_ms);
    let session_ms = Some(cluster.session_ms()).filter(|millis| limit_ms < *millis)?;
    let wanted = [13 + session_ms.div_ceil(20_000), 100, 1_200_000.max(2 * session_ms)];
    let mut changes = Vec::from_iter(keys.into_iter().zip(wanted));
    changes.retain(|(key, value)| cluster.number(cluster.client(), key) < *value);
    let setting = changes.iter().find_map(|(key, _)| cluster.source(cluster.client(), key));
    let finding = cluster.finding(&GIVES_UP, setting).explain(
        format!(
            "Operations fail after {} s, but a failed RegionServer is detected after about {} s.",
            SimDuration::from_millis(limit_ms),
            session_ms / 1_000
        ),
        Vec::from_iter(changes.iter().map(|(key, value)| format!("{key} = {value}"))).join("\n"),
    );
    let faults = kill(&cluster.servers[cluster.servers.len() - 1..]);
    let repro = cluster.reproduce("a RegionServer is killed", READ, &faults, Symptom::FailedCalls);
    let sets = changes.iter().map(|(key, value)| Override::config("hbase", key, integer(*value)));
    Some(finding.with_reproduction(repro.with_fix(sets.collect())))
}
