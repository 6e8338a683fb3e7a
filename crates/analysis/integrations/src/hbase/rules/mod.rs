//! Rules for HBase's daemons, timeouts and storage.

mod daemons;
mod files;
mod timeouts;

use hadr_check::overrides::{integer, run_setting};
use hadr_check::{Design, Family, Fault, Finding, Reproduction, Rule, Symptom, Workload, fault};
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::{Override, RawSetting};

pub(super) const FAMILY: Family = Family {
    name: "hbase",
    about: "HBase's daemons, timeouts and storage",
    rules: &[
        &daemons::ONE_MASTER,
        &daemons::ONE_REGION_SERVER,
        &daemons::TOGETHER,
        &daemons::WAITS_FOR_ALL,
        &daemons::ONE_ZOOKEEPER,
        &timeouts::CAPPED,
        &timeouts::SLOW_DETECTION,
        &timeouts::LONG_RPC,
        &timeouts::GIVES_UP,
        &files::STANDALONE,
        &files::LOCAL_ROOT,
        &files::UNSAFE_WAL,
        &files::IGNORED,
    ],
    find,
};

const MASTER: &str = "hbase-master";
const REGION_SERVER: &str = "hbase-regionserver";
const ADMIN: &str = "hbase-admin";
const READ: &str = "hbase-read";
const QUORUM: &str = "hbase.zookeeper.quorum";
const ZOOKEEPER_SERVERS: &str = "hadr.hbase.zookeeper-servers";

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = files::find(design);
    for (group, masters) in design.groups(MASTER) {
        let serving = |role| {
            let groups = design.groups(role).into_iter();
            let nearest = groups.min_by_key(|(name, _)| (*name != group, name.is_some()));
            nearest.map(|(_, members)| members).unwrap_or_default()
        };
        let listed = design.effective_value(masters[0], ZOOKEEPER_SERVERS).text;
        let is_listed = |it: &&ProcessSpec| listed.split(',').any(|name| name.trim() == it.name);
        let zookeepers = match listed.is_empty() {
            true => serving("zookeeper"),
            false => design.of_role("zookeeper").filter(is_listed).collect(),
        };
        let cluster = Cluster { design, masters, servers: serving(REGION_SERVER), zookeepers };
        if !cluster.servers.is_empty() && !cluster.zookeepers.is_empty() {
            found.extend(daemons::find(&cluster).chain(timeouts::find(&cluster)));
        }
    }
    found
}

struct Cluster<'a> {
    design: &'a Design<'a>,
    masters: Vec<&'a ProcessSpec>,
    servers: Vec<&'a ProcessSpec>,
    /// The servers that HBase connects to.
    zookeepers: Vec<&'a ProcessSpec>,
}

fn kill(processes: &[&ProcessSpec]) -> Vec<Fault> {
    processes.iter().map(|process| fault("kill", &process.name, "10s", "never")).collect()
}

impl<'a> Cluster<'a> {
    /// A count, or a duration in milliseconds.
    fn number(&self, process: &ProcessSpec, key: &str) -> u64 {
        let value = self.design.effective_value(process, key);
        value.span.map_or_else(|| value.text.parse().unwrap_or(0), |span| span.as_millis())
    }

    fn source(&self, process: &ProcessSpec, key: &str) -> Option<&'a RawSetting> {
        self.design.source_of(&self.design.effective_value(process, key))
    }

    /// A finding about `setting`, or else about the cluster as a whole.
    fn finding(&self, rule: &'static Rule, setting: Option<&RawSetting>) -> Finding {
        let first = || self.design.said.iter().find(|it| it.family == Some(FAMILY.name));
        match setting {
            None => Finding::missing(rule, self.design.first_of(&[MASTER]).or_else(first)),
            Some(_) => Finding::about(rule, setting),
        }
    }

    /// Every RegionServer has a region in the reproduction.
    fn reproduce(
        &self,
        description: &str,
        service: &'static str,
        faults: &[Fault],
        symptom: Symptom,
    ) -> Reproduction {
        let workload = Workload::light(service, self.masters[0].group.as_deref());
        let horizon_s = 300 + self.session_ms().min(3_600_000) / 1_000;
        Reproduction::new(description, workload, faults, symptom)
            .set(Override::config(
                "hbase",
                "hadr.hbase.regions",
                integer(self.servers.len().min(1_000)),
            ))
            .set(run_setting("warm_up", "90s"))
            .set(run_setting("horizon", &format!("{horizon_s}s")))
    }
}
