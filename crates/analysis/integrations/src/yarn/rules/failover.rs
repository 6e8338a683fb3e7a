//! Rules for how a ResourceManager pair fails over, and their reproductions.

use hadr_check::reproduction::seconds;
use hadr_check::{
    Clients, Design, Fault, Finding, Origin, Reproduction, Rule, Severity, Symptom, Workload, fault,
};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

pub(super) const NO_RECOVERY: Rule = Rule {
    id: "yarn/no-recovery",
    severity: Severity::Warning,
    title: "a ResourceManager failover loses running applications",
    because: "application state is stored only if recovery is enabled, and the standby must be \
              able to read the store",
};
pub(super) const UNFENCED: Rule = Rule {
    id: "yarn/unfenced-store",
    severity: Severity::Warning,
    title: "two ResourceManagers can write to the state store",
    because: "the elector does not fence, and only ZKRMStateStore rejects a deposed writer",
};
pub(super) const MANUAL: Rule = Rule {
    id: "yarn/manual-failover",
    severity: Severity::Warning,
    title: "a ResourceManager failover needs an operator",
    because: "without automatic failover, only `yarn rmadmin` makes a standby active",
};
pub(super) const SAME_HOST: Rule = Rule {
    id: "yarn/same-host",
    severity: Severity::Warning,
    title: "all ResourceManagers run on one host",
    because: "a standby on the active's host fails with it",
};
pub(super) const WORK_LOST: Rule = Rule {
    id: "yarn/work-not-preserved",
    severity: Severity::Warning,
    title: "a ResourceManager failover restarts all applications",
    because: "without work-preserving recovery, NodeManagers kill their containers on a resync",
};
pub(super) const ZNODE_LIMIT: Rule = Rule {
    id: "yarn/znode-limit",
    severity: Severity::Warning,
    title: "one large application can block the state store",
    because: "ZooKeeper closes the connection on a request above jute.maxbuffer, and the store's \
              only thread retries it",
};
pub(super) const SLOW_RETRY: Rule = Rule {
    id: "yarn/slow-retry",
    severity: Severity::Note,
    title: "clients take much longer than the ResourceManager failover",
    because: "clients, NodeManagers and ApplicationMasters sleep before every failover but the \
              first, by default for 15 to 45 s",
};

const ACTIVE: &str = "active-resourcemanager";
const RECOVERY: &str = "yarn.resourcemanager.recovery.enabled";
const STORE: &str = "yarn.resourcemanager.store.class";
const ZK_STORE: &str = "org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore";
const AUTOMATIC: &str = "yarn.resourcemanager.ha.automatic-failover.enabled";
const SLEEP_MAX: &str = "yarn.client.failover-sleep-max-ms";

struct Pair<'a> {
    design: &'a Design<'a>,
    managers: Vec<&'a ProcessSpec>,
}

pub(super) fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    for (_, managers) in design.groups("resourcemanager") {
        let pair = Pair { design, managers };
        if pair.managers.len() < 2 || pair.is("yarn.resourcemanager.ha.enabled", "false") {
            continue;
        }
        found.extend([pair.slow_retry(), pair.same_host()]);
        // Client configurations omit the remaining settings.
        if design.origin != Origin::Client {
            found.extend([pair.manual(), pair.store(), pair.work_lost()]);
        }
    }
    found.into_iter().flatten().collect()
}

fn kill(symptom: Symptom) -> Reproduction {
    let faults = [fault("kill", ACTIVE, "60s", "never")];
    Reproduction::new("the active ResourceManager is killed", submitters(), &faults, symptom)
}

impl Pair<'_> {
    fn text(&self, key: &str) -> String {
        self.design.effective_value(self.managers[0], key).text
    }

    fn is(&self, key: &str, value: &str) -> bool {
        self.text(key).eq_ignore_ascii_case(value)
    }

    fn has(&self, role: &'static str) -> bool {
        self.design.scenario.topology.processes.iter().any(|process| process.role == role)
    }

    fn is_automatic(&self) -> bool {
        self.is(AUTOMATIC, "true")
    }

    /// A finding located at `key`, or where HA is configured if that key is not set.
    fn at(&self, rule: &'static Rule, key: &str) -> Finding {
        match self.design.first_of(&[key]) {
            Some(setting) => Finding::about(rule, Some(setting)),
            None => Finding::missing(
                rule,
                self.design.first_of(&["yarn.resourcemanager.ha.enabled", "resourcemanager"]),
            ),
        }
    }

    fn fixed_by(
        &self,
        finding: Finding,
        consequence: &str,
        fix: &[(&str, &str)],
        reproduction: Option<Reproduction>,
    ) -> Finding {
        let lines = Vec::from_iter(fix.iter().map(|(key, value)| format!("{key} = {value}")));
        let sets = fix.iter().map(|(key, value)| Override::config("yarn", key, *value));
        let can_run = self.has("zookeeper") && self.design.groups("resourcemanager").len() == 1;
        let drill = reproduction.filter(|_| can_run).map(|it| it.with_fix(sets.collect()));
        Finding { drill, ..finding.explain(consequence, lines.join("\n")) }
    }

    fn manual(&self) -> Option<Finding> {
        let consequence = "If the active fails, no application starts until an operator acts.";
        (!self.is_automatic()).then(|| {
            self.fixed_by(
                self.at(&MANUAL, AUTOMATIC),
                consequence,
                &[(AUTOMATIC, "true")],
                Some(kill(Symptom::Outage)),
            )
        })
    }

    fn same_host(&self) -> Option<Finding> {
        let first = self.managers[0];
        self.managers.iter().all(|manager| manager.host == first.host).then(|| {
            self.at(&SAME_HOST, "yarn.resourcemanager.hostname")
                .naming([self.design.host(first)])
                .explain(
                    format!("If {} fails, no ResourceManager is left.", self.design.host(first)),
                    "Move one ResourceManager to another host.",
                )
        })
    }

    fn store(&self) -> Option<Finding> {
        const URI: &str = "yarn.resourcemanager.fs.state-store.uri";
        let class = self.text(STORE);
        let key = match () {
            () if !self.is(RECOVERY, "true") => RECOVERY,
            () if class.ends_with("ZKRMStateStore") => return self.znode_limit(),
            () if !class.ends_with("FileSystemRMStateStore") => STORE,
            () if self.text(URI).starts_with("file:") || !self.has("namenode") => URI,
            () => return Some(self.unfenced()),
        };
        let consequence =
            "The new active ResourceManager knows no applications, so all must be submitted again.";
        let reproduction = self.is_automatic().then(|| kill(Symptom::Lost));
        Some(self.fixed_by(
            self.at(&NO_RECOVERY, key),
            consequence,
            &[(RECOVERY, "true"), (STORE, ZK_STORE)],
            reproduction,
        ))
    }

    fn unfenced(&self) -> Finding {
        let faults = [Fault::on("network-partition", ACTIVE)
            .with_list("from", &["zookeeper"])
            .timed("60s", "1m")];
        let description = "the active ResourceManager is partitioned from ZooKeeper";
        // The partition is between hosts, and must leave HDFS reachable.
        let mut daemons = ["namenode", "journalnode", "datanode"]
            .into_iter()
            .flat_map(|role| self.design.of_role(role));
        let is_affected = |host| {
            self.design
                .of_role("zookeeper")
                .chain(self.managers.iter().copied())
                .any(|it| it.host == host)
        };
        let shows = self.is_automatic()
            && self.is("yarn.resourcemanager.ha.curator-leader-elector.enabled", "false")
            && !daemons.any(|daemon| is_affected(daemon.host));
        let reproduction =
            shows.then(|| Reproduction::new(description, submitters(), &faults, Symptom::Lost));
        let consequence = "A ResourceManager that loses ZooKeeper can still accept applications \
                           after the other has read the store. They never run.";
        self.fixed_by(self.at(&UNFENCED, STORE), consequence, &[(STORE, ZK_STORE)], reproduction)
    }

    fn znode_limit(&self) -> Option<Finding> {
        const LIMIT: &str = "yarn.resourcemanager.zk-max-znode-size.bytes";
        let server = self.design.of_role("zookeeper").next()?;
        let buffer: u64 =
            self.design.effective_value(server, "jute.maxbuffer").text.parse().ok()?;
        // The defaults differ by one byte.
        let limit = self
            .text(LIMIT)
            .parse::<u64>()
            .ok()
            .filter(|limit| buffer < limit.saturating_sub(1_024))?;
        let faults = [Fault::new("admin")
            .running("yarn-submit-large-application", &[&(buffer + 1).to_string()])
            .with("at", "60s")];
        let reproduction = (8 << 10..60 << 20).contains(&buffer).then(|| {
            Reproduction::new(
                "a large application is submitted",
                submitters(),
                &faults,
                Symptom::SomeWait,
            )
        });
        let consequence = format!(
            "An application of {buffer} to {limit} bytes blocks all submissions, on each \
             ResourceManager in turn, unless ZooKeeper's JVM options raise jute.maxbuffer."
        );
        let safe = buffer.saturating_sub(1_024).to_string();
        Some(self.fixed_by(
            self.at(&ZNODE_LIMIT, LIMIT),
            &consequence,
            &[(LIMIT, &safe)],
            reproduction,
        ))
    }

    fn work_lost(&self) -> Option<Finding> {
        const KEY: &str = "yarn.resourcemanager.work-preserving-recovery.enabled";
        let consequence = "Each failover kills all containers, and jobs start from the beginning.";
        self.is(KEY, "false")
            .then(|| self.fixed_by(self.at(&WORK_LOST, KEY), consequence, &[(KEY, "true")], None))
    }

    fn slow_retry(&self) -> Option<Finding> {
        const INTERVAL: &str = "yarn.resourcemanager.connect.retry-interval.ms";
        const SLEEP_BASE: &str = "yarn.client.failover-sleep-base-ms";
        let span = |key| self.design.effective_value(self.managers[0], key).span;
        let [base, cap] = [SLEEP_BASE, SLEEP_MAX].map(|key| span(key).or_else(|| span(INTERVAL)));
        let sleep = base?.times(2).min(cap?);
        if sleep < SimDuration::from_secs(20) {
            return None;
        }
        let consequence = format!(
            "After a failover, callers sleep twice for about {} s before they reconnect.",
            seconds(sleep)
        );
        let mut fix = vec![(SLEEP_BASE, "1000"), (SLEEP_MAX, "2000")];
        // By default the number of attempts grows as the base delay shrinks.
        const ATTEMPTS: &str = "yarn.client.failover-max-attempts";
        fix.extend(
            self.text(ATTEMPTS)
                .parse()
                .is_ok_and(|count: u64| count < 450)
                .then_some((ATTEMPTS, "450")),
        );
        let is_quick = span("hadoop.zk.timeout-ms") <= Some(SimDuration::from_secs(10));
        let reproduction =
            (self.is_automatic() && is_quick).then(|| kill(Symptom::Trouble(sleep.scaled(3, 2))));
        Some(self.fixed_by(
            self.at(&SLOW_RETRY, if span(SLEEP_MAX).is_some() { SLEEP_MAX } else { INTERVAL }),
            &consequence,
            &fix,
            reproduction,
        ))
    }
}

/// Clients that submit applications.
fn submitters() -> Workload {
    Workload::new(Clients::paced("yarn-submit", 6, "1s"))
}
