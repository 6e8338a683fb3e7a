//! Generates small designs from a seed, for several systems and layouts.

use crate::choices::Choices;

#[derive(Clone, Copy, Debug)]
pub(super) struct System {
    services: &'static [&'static str],
    /// Each role and its number of processes. The first stores the data.
    pub(super) roles: &'static [(&'static str, u64)],
    /// The role of its DNS names, if it can fail over to another site.
    names: Option<&'static str>,
    /// The role that copies it to another cluster, its configuration section, and the number of
    /// units of its interval in a second.
    pub(super) job: Option<(&'static str, &'static str, u64)>,
}

const fn system(
    services: &'static [&'static str],
    roles: &'static [(&'static str, u64)],
) -> System {
    System { services, roles, names: None, job: None }
}

pub(super) const HDFS: System = System {
    names: Some("namenode-name"),
    job: Some(("distcp", "hdfs", 1)),
    ..system(&["hdfs-write"], &[("datanode", 3), ("namenode", 1)])
};
pub(super) const KUDU: System = System {
    names: Some("kudu-master-name"),
    job: Some(("kudu-backup", "kudu", 1_000)),
    ..system(&["kudu-upsert"], &[("kudu-tserver", 3), ("kudu-master", 1)])
};
pub(super) const KAFKA: System =
    system(&["kafka-produce"], &[("kafka-broker", 3), ("kafka-controller", 3)]);
pub(super) const ZOOKEEPER: System = system(&["zk-write", "zk-read"], &[("zookeeper", 3)]);
pub(super) const SYSTEMS: [System; 8] = [
    HDFS,
    KUDU,
    KAFKA,
    ZOOKEEPER,
    system(&["etcd-write", "etcd-read"], &[("etcd", 3)]),
    system(&["es-index", "es-search"], &[("elasticsearch", 3)]),
    system(&["hms-ddl"], &[("database", 2), ("metastore", 1)]),
    system(
        &["hbase-write", "hbase-read"],
        &[
            ("datanode", 3),
            ("namenode", 1),
            ("zookeeper", 1),
            ("hbase-master", 1),
            ("hbase-regionserver", 2),
        ],
    ),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Layout {
    SingleSite,
    /// One cluster in both sites.
    Stretched,
    /// A second cluster, and no job.
    EmptyStandby,
    /// A second cluster, and a job that copies it to the first.
    ReversedJob,
    Warm,
    Cold,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Design {
    pub(super) system: System,
    pub(super) layout: Layout,
    pub(super) service: &'static str,
    pub(super) per_minute: u64,
    pub(super) interval_s: u64,
    pub(super) is_manual: bool,
}

impl Design {
    pub(super) fn new(system: System, layout: Layout, choices: &mut Choices) -> Design {
        Design {
            system,
            layout,
            service: choices.pick(system.services),
            per_minute: choices.pick(&[12, 20, 30]),
            interval_s: choices.pick(&[70, 90, 120]),
            is_manual: choices.pick(&[false, true]),
        }
    }

    fn has_standby(&self) -> bool {
        ![Layout::SingleSite, Layout::Stretched].contains(&self.layout)
    }

    pub(super) fn text(&self) -> String {
        let Design { system, service, per_minute, is_manual, .. } = self;
        let names = system.names.filter(|_| self.has_standby());
        let group = if names.is_some() { "data" } else { "main" };
        let mut text = format!(
            "run = {{ warm_up = '4m', horizon = '4m', jitter = '20s', outage_threshold = '5s' }}
            workload = [{{ service = '{service}', clients = 1, rate = '{per_minute}/m', \
                           on = 'site:users', group = '{group}' }}]
            recovery.cold_standby = {}
            topology.site = [
                {{ name = 'main', region = 'home' }},
                {{ name = 'remote', region = 'away' }},
                {{ name = 'users', region = 'users' }},
            ]\n",
            self.layout == Layout::Cold
        );
        text.extend(system.roles.iter().map(|(role, count)| self.role(role, *count)));

        if let Some(names) = names {
            // The site monitor checks a NameNode.
            if !system.roles.contains(&("namenode", 1)) {
                text += &self.role("namenode", 1);
            }
            for role in std::collections::BTreeSet::from([names, "namenode-name", "site-failover"])
            {
                text += &format!("topology.roles.{role} = {}\n", placed(1, "users", "data"));
            }
            text += &format!(
                "config.sites.hadr.site-failover = {{ nameservices = 'main,remote', \
                 manual = {is_manual}, response-time = 30, decision = 120, step = 20 }}\n"
            );
        }
        text + &self.job().unwrap_or_default()
    }

    fn role(&self, role: &str, count: u64) -> String {
        let mut groups = vec![placed(count, "main", "main")];
        if self.has_standby() {
            groups.push(placed(count, "remote", "remote"));
        } else if self.layout == Layout::Stretched && 1 < count {
            groups = vec![placed(count - 1, "main", "main"), placed(1, "remote", "main")];
        }
        format!("topology.roles.{role} = [{}]\n", groups.join(", "))
    }

    fn job(&self) -> Option<String> {
        let (role, section, per_second) = self.system.job?;
        let (source, target) = match self.layout {
            Layout::Warm | Layout::Cold => ("main", "remote"),
            Layout::ReversedJob => ("remote", "main"),
            Layout::SingleSite | Layout::Stretched | Layout::EmptyStandby => return None,
        };
        Some(format!(
            "topology.roles.{role} = {}
            config.{section}.hadr.{role} = {{ source = '{source}', interval = {} }}\n",
            placed(1, target, target),
            self.interval_s * per_second
        ))
    }
}

fn placed(count: u64, site: &str, group: &str) -> String {
    format!("{{ count = {count}, on = 'site:{site}', group = '{group}' }}")
}
