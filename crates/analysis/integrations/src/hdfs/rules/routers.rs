//! Rules for HDFS routers.
//!
//! Based on `Router`, `RouterRpcClient` and `RouterSafemodeService` in Hadoop 3.4.1.

use hadr_check::overrides::{integer, run_setting};
use hadr_check::reproduction::seconds;
use hadr_check::{
    Clients, Design, Family, Fault, Finding, Origin, Reproduction, Rule, Severity, Symptom,
    Workload, fault,
};
use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;
use hadr_hdfs::router::keys;
use hadr_hdfs::router::options::{has_fairness, has_local_store, monitors, permits};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;

use super::fixes::hadoop;
use crate::hdfs::analysis::failover::can_fail_over;
use crate::hdfs::nameservices::Nameservices;
use crate::hdfs::workloads::writers;

const SINGLE: Rule = Rule {
    id: "routers/single-router",
    severity: Severity::Warning,
    title: "clients know only one router",
    because: "a client fails over only among the routers that its nameservice lists",
};
const UNMONITORED: Rule = Rule {
    id: "routers/unmonitored-namenode",
    severity: Severity::Warning,
    title: "no router monitors a NameNode",
    because: "routers call only the NameNodes in the state store, and by default each registers \
              only the one on its own host",
};
const SINGLE_MONITOR: Rule = Rule {
    id: "routers/single-monitor",
    severity: Severity::Warning,
    title: "only one router monitors a NameNode",
    because: "when that router stops, the NameNode's registration expires for all routers",
};
const STALE_CACHE: Rule = Rule {
    id: "routers/cache-goes-stale",
    severity: Severity::Critical,
    title: "routers enter safe mode between cache refreshes",
    because: "a router rejects writes once its cache is older than safemode.expiration",
};
const EXPIRES: Rule = Rule {
    id: "routers/registration-expires",
    severity: Severity::Critical,
    title: "NameNode registrations expire between heartbeats",
    because: "a cache refresh drops records that are older than store.membership.expiration",
};
const LOCAL_STORE: Rule = Rule {
    id: "routers/local-state-store",
    severity: Severity::Warning,
    title: "each router has a state store of its own",
    because: "StateStoreFileImpl keeps the mount table and NameNode states in a local directory",
};
const NO_ZOOKEEPER: Rule = Rule {
    id: "routers/no-zookeeper-address",
    severity: Severity::Warning,
    title: "the routers' state store has no ZooKeeper address",
    because: "the state store reads hadoop.zk.address, not ha.zookeeper.quorum",
};
const NO_FAIRNESS: Rule = Rule {
    id: "routers/no-isolation",
    severity: Severity::Warning,
    title: "one unresponsive nameservice blocks the others",
    because: "all nameservices share a router's handlers, and each handler waits for its NameNode",
};
const FEW_HANDLERS: Rule = Rule {
    id: "routers/too-few-handlers",
    severity: Severity::Critical,
    title: "routers have too few handlers for their fairness policy",
    because: "each nameservice needs its share, and at least one handler is kept for fan-out calls",
};
const REPEATED: Rule = Rule {
    id: "routers/retries-run-twice",
    severity: Severity::Note,
    title: "a call that is retried through a router may be executed twice",
    because: "the retry cache sees the router's call id, unless the router's user is trusted to \
              pass on the client's",
};

pub(crate) const FAMILY: Family = Family {
    name: "routers",
    about: "HDFS routers and their state store",
    rules: &[
        &SINGLE,
        &UNMONITORED,
        &STALE_CACHE,
        &EXPIRES,
        &LOCAL_STORE,
        &NO_ZOOKEEPER,
        &NO_FAIRNESS,
        &FEW_HANDLERS,
        &REPEATED,
        &SINGLE_MONITOR,
    ],
    find,
};

struct Checker<'a> {
    design: &'a Design<'a>,
    routers: Vec<&'a ProcessSpec>,
    /// The first router's.
    config: Config,
    groups: Vec<Option<&'a str>>,
}

fn find(design: &Design<'_>) -> Vec<Finding> {
    let routers = Vec::from_iter(design.of_role("router"));
    let groups = Vec::from_iter(design.groups("namenode").into_iter().map(|(name, _)| name));
    let Some(first) = routers.first().filter(|_| !groups.is_empty()) else { return Vec::new() };
    let config = design.scenario.settings.config_of(first);
    let checker = Checker { design, routers, config, groups };
    let found = [
        checker.single(),
        checker.unmonitored().or_else(|| checker.single_monitor()),
        checker.stale_cache(),
        checker.expires(),
        checker.state_store(),
        checker.fairness(),
        checker.repeated(),
    ];
    found.into_iter().flatten().collect()
}

/// Other families' reproductions assume that clients call the NameNodes. This family's need routers
/// that work until the fault.
pub(super) fn adapt_reproductions(design: &Design<'_>, findings: &mut [Finding]) {
    if design.of_role("router").next().is_none() {
        return;
    }
    let defects = [&FEW_HANDLERS, &STALE_CACHE, &EXPIRES, &LOCAL_STORE, &UNMONITORED];
    let defect = defects.into_iter().find(|rule| findings.iter().any(|it| it.rule == *rule));
    for Finding { rule, drill, .. } in findings {
        let is_own = FAMILY.rules.contains(rule);
        let route = hadoop(keys::CLIENT_USES_ROUTERS.name, &is_own.to_string());
        let is_masked = is_own && defect.is_some_and(|defect| defect != *rule);
        *drill = drill.take().filter(|_| !is_masked).map(|repro| repro.set(route));
    }
}

impl Checker<'_> {
    fn anchor(&self) -> Option<&RawSetting> {
        self.design.first_of(&["dfs.federation.router", "router"])
    }

    /// A finding about the first of `keys` that is set.
    fn about(&self, rule: &'static Rule, keys: &[&str]) -> Finding {
        match self.design.first_of(keys) {
            None => Finding::missing(rule, self.anchor()),
            setting => Finding::about(rule, setting),
        }
    }

    fn reproduction(&self, description: &str, faults: &[Fault], shows: Symptom) -> Reproduction {
        Reproduction::new(description, writers(self.groups[0]), faults, shows)
    }

    fn single(&self) -> Option<Finding> {
        let [router] = self.routers[..] else { return None };
        // Without the routers' nameservice, an import does not know how many there are.
        if self.design.origin != Origin::Scenario {
            self.design.first_of(&["hadr.client.router-nameservice"])?;
        }
        let faults = [fault("kill", &router.name, "10s", "never")];
        let finding = self.about(&SINGLE, &["router"]).explain(
            "While this router is down, its clients cannot use any nameservice.",
            "Run at least two routers, and list them in dfs.ha.namenodes of their nameservice.",
        );
        let repro = self.reproduction("the router is killed", &faults, Symptom::Outage);
        Some(finding.with_reproduction(repro))
    }

    /// The first NameNode on a known host that exactly `count` routers monitor, and those routers.
    fn monitored_by(&self, count: usize) -> Option<(&ProcessSpec, Vec<&ProcessSpec>)> {
        let design = self.design;
        let mut known =
            design.of_role("namenode").filter(|it| !design.host(it).starts_with("unknown-"));
        known.find_map(|namenode| {
            let mut routers = self.routers.clone();
            routers.retain(|router| {
                let config = design.scenario.settings.config_of(router);
                let is_local = router.host == namenode.host;
                monitors(&config, namenode.group.as_deref(), &namenode.name, is_local)
            });
            (routers.len() == count).then_some((namenode, routers))
        })
    }

    /// How `dfs.federation.router.monitor.namenode` names a NameNode.
    fn entry(&self, ProcessSpec { name, group, .. }: &ProcessSpec) -> String {
        let Some(group) = group else { return name.clone() };
        let is_own_id = self
            .design
            .all_of(&format!("dfs.namenode.rpc-address.{group}.{name}"))
            .any(|setting| setting.name == setting.key);
        let id = name.strip_prefix(&format!("{group}-")).filter(|_| !is_own_id);
        format!("{group}.{}", id.unwrap_or(name))
    }

    fn all_entries(&self) -> String {
        Vec::from_iter(self.design.of_role("namenode").map(|it| self.entry(it))).join(",")
    }

    fn single_monitor(&self) -> Option<Finding> {
        // A single router has its own finding.
        let (namenode, routers) = self.monitored_by(1).filter(|_| 1 < self.routers.len())?;
        let (key, all) = (keys::MONITOR_NAMENODE.name, self.all_entries());
        let expiry = self.config.get(keys::MEMBERSHIP_EXPIRATION);
        let finding = self.about(&SINGLE_MONITOR, &[key]).explain(
            format!(
                "If {} stops while {} is active, the other routers lose the nameservice after \
                 about {} s, and no failover occurs.",
                routers[0].name,
                self.entry(namenode),
                seconds(expiry)
            ),
            format!("{key} = {all}"),
        );

        let peers = self.design.of_role("namenode");
        let peers = peers.filter(|it| it.group == namenode.group && it.name != namenode.name);
        let mut faults = Vec::from_iter(peers.map(|it| fault("kill", &it.name, "10s", "never")));
        faults.push(fault("kill", &routers[0].name, "2m", "never"));
        let description =
            format!("{} is killed while {} is active", routers[0].name, namenode.name);
        let load = writers(namenode.group.as_deref());
        let minutes = (expiry + self.config.get(keys::CACHE_TTL)).as_millis() / 60_000 + 6;
        let repro = Reproduction::new(&description, load, &faults, Symptom::Outage)
            .set(run_setting("horizon", &format!("{minutes}m")))
            .with_fix(vec![hadoop(key, &all)]);
        let is_shown = minutes <= 60 && self.can_take_over(namenode);
        Some(Finding { drill: is_shown.then_some(repro), ..finding })
    }

    fn can_take_over(&self, namenode: &ProcessSpec) -> bool {
        self.design.nameservices().iter().any(|service| {
            can_fail_over(self.design, service)
                && service.namenodes.iter().any(|it| it.name == namenode.name)
        })
    }

    fn unmonitored(&self) -> Option<Finding> {
        let (design, (missed, _)) = (self.design, self.monitored_by(0)?);
        let (key, all) = (keys::MONITOR_NAMENODE.name, self.all_entries());
        let finding = self.about(&UNMONITORED, &[key]).explain(
            format!(
                "Unless another router's file lists {}, no call reaches it. While it is active, \
                 its nameservice is unavailable.",
                self.entry(missed)
            ),
            format!("{key} = {all}"),
        );
        let others = design.of_role("namenode");
        let others = others.filter(|it| it.group == missed.group && it.name != missed.name);
        let faults = Vec::from_iter(others.map(|it| fault("kill", &it.name, "10s", "never")));
        let description = format!("{} becomes the only NameNode of its nameservice", missed.name);
        let load = writers(missed.group.as_deref());
        let repro = Reproduction::new(&description, load, &faults, Symptom::Outage);
        let repro = repro.with_fix(vec![hadoop(key, &all)]);
        Some(Finding { drill: self.can_take_over(missed).then_some(repro), ..finding })
    }

    fn stale_cache(&self) -> Option<Finding> {
        let (ttl_key, limit_key) = (keys::CACHE_TTL, keys::SAFEMODE_EXPIRATION);
        let (ttl, limit) = (self.config.get(ttl_key), self.config.get(limit_key));
        (limit < ttl && self.config.get(keys::SAFEMODE_ENABLE)).then(|| {
            self.about(&STALE_CACHE, &[ttl_key.name, limit_key.name]).explain(
                format!(
                    "Each router rejects writes for about {} s in every {} s.",
                    seconds(ttl.saturating_sub(limit)),
                    seconds(ttl)
                ),
                format!("{} = 1m\n{} = 3m", ttl_key.name, limit_key.name),
            )
        })
    }

    fn expires(&self) -> Option<Finding> {
        let (interval, limit) = (keys::HEARTBEAT_INTERVAL, keys::MEMBERSHIP_EXPIRATION);
        (self.config.get(limit) < self.config.get(interval)).then(|| {
            self.about(&EXPIRES, &[limit.name, interval.name]).explain(
                "Routers forget healthy NameNodes, and calls fail until a later cache refresh. \
                 Both values are in milliseconds.",
                format!("{} = 5000\n{} = 300000", interval.name, limit.name),
            )
        })
    }

    fn state_store(&self) -> Option<Finding> {
        let key = keys::STORE_DRIVER;
        if has_local_store(&self.config) && 1 < self.routers.len() {
            return Some(self.about(&LOCAL_STORE, &[key.name]).explain(
                "Unless the directory is shared, a router knows only the NameNodes that it \
                 monitors and the mount points that were added through it.",
                "Remove this setting to use ZooKeeper, and set hadoop.zk.address.",
            ));
        }
        let addresses = ["hadoop.zk.address", "dfs.federation.router.store.driver.zk.address"];
        let is_missing = self.design.origin == Origin::Upstream
            && self.config.get(key).ends_with("StateStoreZooKeeperImpl")
            && self.design.first_of(&addresses).is_none();
        is_missing.then(|| {
            self.about(&NO_ZOOKEEPER, &[]).explain(
                "Unless another file supplies the address, the routers never leave safe mode.",
                "hadoop.zk.address = HOST:2181,HOST:2181,HOST:2181",
            )
        })
    }

    fn fairness(&self) -> Option<Finding> {
        let (class, handlers) = (keys::FAIRNESS_CONTROLLER.name, keys::HANDLER_COUNT.name);
        if has_fairness(&self.config) {
            let needed = permits(&self.config, &self.groups).err()?;
            let finding = self.about(&FEW_HANDLERS, &[handlers, class]).explain(
                "The routers fail to start with an IllegalArgumentException.",
                format!("{handlers} = {needed}"),
            );
            let shows = Symptom::Thrown("IllegalArgumentException");
            let repro = self.reproduction("the routers start", &[], shows);
            let fix = vec![hadoop(handlers, &needed.to_string())];
            return Some(finding.with_reproduction(repro.with_fix(fix)));
        }
        let [Some(first), Some(second), ..] = self.groups[..] else { return None };
        if !self.config.get(keys::FAIRNESS_CONTROLLER).contains("NoRouterRpc") {
            return None;
        }
        let count = self.config.get(keys::HANDLER_COUNT);
        let fix = [
            (class, keys::STATIC_FAIRNESS.to_string()),
            (keys::FAIRNESS_ACQUIRE_TIMEOUT.name, "10ms".to_string()),
            (handlers, count.max(10 * (self.groups.len() as u64 + 1)).to_string()),
        ];
        let finding = self.about(&NO_FAIRNESS, &[class]).explain(
            format!(
                "If one active NameNode hangs or loses its host, its calls occupy all {count} \
                 handlers. The other nameservices are unavailable until these calls time out."
            ),
            fix.each_ref().map(|(key, value)| format!("{key} = {value}")).join("\n"),
        );
        let paused =
            self.design.of_role("namenode").filter(|it| it.group.as_deref() == Some(second));
        let faults = Vec::from_iter(paused.map(|it| fault("stop", &it.name, "10s", "40s")));
        let clients = 8 * self.routers.len();
        let writes = Clients::paced("hdfs-meta-write", 4, "1s").of_group(Some(first));
        let flood =
            Clients::paced("hdfs-bulk-write", clients, "10s").with("threads", integer(count));
        let load = Workload::new(writes).and(flood.of_group(Some(second)));
        let description = format!("the NameNodes of {second} pause while clients write to {first}");
        let shows = Symptom::Trouble(SimDuration::from_secs(25));
        let repro = Reproduction::new(&description, load, &faults, shows);
        let repro = repro.with_fix(fix.iter().map(|(key, value)| hadoop(key, value)).collect());
        let is_automatic = self.design.nameservices().iter().all(|service| service.automatic);
        let is_affordable = count.saturating_mul(clients as u64) <= 2_000;
        Some(Finding { drill: (is_affordable && is_automatic).then_some(repro), ..finding })
    }

    fn repeated(&self) -> Option<Finding> {
        let (namenode, key) = (self.design.of_role("namenode").next()?, keys::IP_PROXY_USERS.name);
        let is_unset = self.design.effective_value(namenode, key).text.is_empty();
        (is_unset && self.design.origin != Origin::Client).then(|| {
            self.about(&REPEATED, &[]).explain(
                "If a router or NameNode fails before it responds, a create or rename that \
                 succeeded is reported as failed, and a repeated delete may remove a newer file.",
                format!("{key} = USER\n(Name the routers' user, on the NameNodes.)"),
            )
        })
    }
}
