//! Finds the clusters that hold a service's data: the one that its clients use, and those that a
//! replication job fills from it. Any other cluster of the same system is no copy.

use hadr_core::engine::config::{Unit, parse_duration};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_scenario::Scenario;
use hadr_scenario::model::{DEFAULT_GROUP, ProcessSpec};

use crate::layout::streams::{self, Mirroring};

pub(super) const HDFS: &str = "hdfs";
pub(super) const DATABASE: &str = "database";
const KUDU: &str = "kudu";
const HBASE: &str = "hbase";
const YARN: &str = "yarn";
const NAMENODE: &str = "namenode";
const KUDU_MASTER: &str = "kudu-master";
/// The roles of which each process holds only some of the data.
pub const SHARDED: [&str; 4] = ["datanode", "kudu-tserver", "kafka-broker", "elasticsearch"];

/// The least lag that continuous replication is assumed to have at the worst moment. A light
/// simulated workload often has no write in flight, but an asynchronous copy promises no RPO of 0.
pub const STREAM_LAG: SimDuration = SimDuration::from_secs(1);

type Group<'a> = Option<&'a str>;

/// One kind of data that a service needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Store {
    /// The system on whose disks it is.
    pub(super) system: &'static str,
    /// The system that can copy it consistently. HBase's files are in HDFS, but an HDFS snapshot,
    /// copy or backup holds no usable table.
    pub(super) data: &'static str,
    /// The cluster that clients use at first, and then its mirrors.
    pub(super) clusters: Vec<Cluster>,
    /// The clusters to which a site failover sends the clients, in order.
    pub(super) standbys: Vec<Cluster>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cluster {
    pub(super) group: Option<String>,
    /// The holders of each indispensable part, such as the namespace and the blocks.
    pub(super) parts: Vec<Vec<ProcessSpec>>,
    /// The site of its first holder.
    pub(super) site: usize,
    pub(super) snapshots: Vec<Snapshots>,
    /// `None` if no job fills it.
    pub(super) schedule: Option<Schedule>,
    /// Whether clients also write to it directly.
    pub(super) is_continuous: bool,
}

/// One series of periodic snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Snapshots {
    pub(super) interval: SimDuration,
    pub(super) retention: SimDuration,
}

/// The timing of copies, summed over a chain of jobs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Schedule {
    /// Zero for continuous replication.
    pub(crate) interval: SimDuration,
    /// The longest time that the job needs to start.
    pub(super) start_up: SimDuration,
}

struct Link<'a> {
    from: Group<'a>,
    to: Group<'a>,
    /// `None` for dual ingest.
    schedule: Option<Schedule>,
}

impl Store {
    pub(super) fn home(&self) -> &Cluster {
        &self.clusters[0]
    }

    /// The holders that serve clients before a disaster. A database starts on its first server.
    pub(super) fn serving(&self) -> impl Iterator<Item = &ProcessSpec> {
        self.home().holders().take(if self.system == DATABASE { 1 } else { usize::MAX })
    }

    /// YARN's state describes running jobs, which are resubmitted instead of restored.
    pub(super) fn has_data(&self) -> bool {
        self.data != YARN
    }

    /// The simulated job that keeps older states of all of it, if there is one.
    pub(super) fn backup_job(&self) -> Option<&str> {
        let mut holders = self.home().holders().filter(|_| self.home().parts.len() == 1);
        let job = holders.find(|it| ["database-backup", "fsimage-backup"].contains(&&*it.role));
        job.map(|job| job.name.as_str())
    }

    /// The name of the home cluster in the disk audit.
    pub(super) fn name(&self) -> String {
        match &self.home().group {
            Some(group) => format!("{}/{group}", self.system),
            None => self.system.to_owned(),
        }
    }
}

impl Cluster {
    pub(super) fn holders(&self) -> impl Iterator<Item = &ProcessSpec> {
        self.parts.iter().flatten()
    }

    pub(super) fn shard_holders(&self) -> impl Iterator<Item = &ProcessSpec> {
        self.holders().filter(|holder| SHARDED.contains(&&*holder.role))
    }

    /// Whether some part has no holder left.
    pub(super) fn is_lost(&self, is_gone: impl Fn(&ProcessSpec) -> bool) -> bool {
        self.parts.iter().any(|holders| holders.iter().all(&is_gone))
    }
}

impl Schedule {
    pub(super) fn every(interval: SimDuration) -> Schedule {
        Schedule { interval, ..Schedule::default() }
    }

    /// The longest time until a change is being copied.
    pub(super) const fn cycle(self) -> SimDuration {
        self.interval.saturating_add(self.start_up)
    }

    fn after(self, earlier: Schedule) -> Schedule {
        Schedule {
            interval: self.interval.saturating_add(earlier.interval),
            start_up: self.start_up.saturating_add(earlier.start_up),
        }
    }
}

/// Whether a process is an Elasticsearch node without shards, such as a tiebreaker.
pub(crate) fn is_dataless_node(design: &Scenario, process: &ProcessSpec) -> bool {
    let lacks_data = |roles: &str| !roles.contains("data");
    process.role == "elasticsearch"
        && design.settings.config_of(process).written("node.roles").is_some_and(lacks_data)
}

/// Whether there is a rule for where the service keeps its data.
pub fn knows_stores_of(service: &str, design: &Scenario, registry: &Registry) -> bool {
    Finder { design, registry }.known_stores(service, None).is_some()
}

/// Resolves groups and settings as the models do.
#[derive(Clone, Copy)]
pub(super) struct Finder<'a> {
    pub(super) design: &'a Scenario,
    pub(super) registry: &'a Registry,
}

impl<'a> Finder<'a> {
    /// The stores that a client of `service` needs. It writes to the first.
    pub(super) fn stores(self, service: &str, client: &'a ProcessSpec) -> Vec<Store> {
        let group = self.group(client);
        let mut stores = self.known_stores(service, group).unwrap_or_default();
        stores.retain(|store| !store.home().parts.is_empty());

        // Nothing is known about the storage of a custom system, so its servers stand for it.
        if stores.is_empty()
            && let Some(spec) = self.registry.services().find(|spec| spec.name == service)
        {
            stores.push(self.alone(spec.needs, &[spec.needs], group));
        }
        stores
    }

    pub(super) fn realm(self) -> Option<Store> {
        let kdcs = Vec::from_iter(self.of_role("kdc"));
        (!kdcs.is_empty()).then(|| self.unreplicated("kerberos", kdcs))
    }

    /// `None` for the service of a custom system.
    fn known_stores(self, service: &str, group: Group<'a>) -> Option<Vec<Store>> {
        let files = || self.hdfs(service, group, true);
        let stores = match service.split_once('-').unwrap_or_default() {
            (HDFS, "write" | "read" | "stream") => vec![files()],
            (HDFS, _) => vec![self.hdfs(service, group, false)],
            ("hms", _) | ("hive" | "sql", "ddl" | "describe") => vec![self.metastore(group)],
            ("hive", _) => vec![self.metastore(group), files()],
            ("sql", _) => vec![files(), self.metastore(group)],
            (HBASE, _) => vec![self.hbase(group)],
            (KUDU, _) => vec![self.kudu(group)],
            ("kafka", _) => vec![self.kafka(group)],
            ("etcd" | "kube", _) => vec![self.alone("etcd", &["etcd"], group)],
            ("es", _) => vec![self.alone("elasticsearch", &["elasticsearch"], group)],
            ("zk", _) => vec![self.alone("zookeeper", &["zookeeper"], group)],
            ("protected", _) => vec![self.alone("external", &["external"], group)],
            ("kerberos", _) => Vec::from_iter(self.realm()),
            (YARN, _) => {
                let group = self.failover_order("resourcemanager", group)[0];
                let ensemble = self.serving("zookeeper", self.cluster_of("zookeeper", group));
                let holders = [self.serving("resourcemanager", group), ensemble].concat();
                vec![self.unreplicated(YARN, holders)]
            }
            _ => return None,
        };
        Some(stores)
    }

    /// The value of a key, or its default, and its unit.
    fn text_and_unit(self, process: &ProcessSpec, key: &str) -> Option<(String, Unit)> {
        let mut keys = self.registry.sections().flat_map(|section| section.keys);
        let known = keys.find(|known| known.name() == key)?;
        let config = self.design.settings.config_of(process);
        let default = known.stock_text(config.profile());
        Some((config.written(key).unwrap_or(&default).to_owned(), known.unit()))
    }

    /// The value of a duration, or its default.
    pub(super) fn duration(self, process: &ProcessSpec, key: &str) -> SimDuration {
        let value = self.text_and_unit(process, key);
        value.and_then(|(text, unit)| parse_duration(&text, Some(unit)).ok()).unwrap_or_default()
    }

    pub(super) fn setting(self, process: &ProcessSpec, key: &str) -> String {
        self.design.settings.config_of(process).written(key).unwrap_or_default().to_owned()
    }

    pub(super) fn of_role(self, role: &'static str) -> impl Iterator<Item = &'a ProcessSpec> {
        self.design.topology.processes.iter().filter(move |process| process.role == role)
    }

    /// The group's processes of a role, or else the ungrouped ones.
    pub(super) fn serving(self, role: &'static str, group: Group<'_>) -> Vec<&'a ProcessSpec> {
        let of = |group| Vec::from_iter(self.of_role(role).filter(|one| self.group(one) == group));
        Some(of(group)).filter(|own| !own.is_empty()).unwrap_or_else(|| of(None))
    }

    fn group(self, process: &'a ProcessSpec) -> Group<'a> {
        let is_grouped = || self.registry.role(&process.built_by).is_some_and(|role| role.grouped);
        process.group.as_deref().or_else(|| is_grouped().then_some(DEFAULT_GROUP))
    }

    /// The cluster of `role` that serves `group`. The models fall back to the first.
    fn cluster_of(self, role: &'static str, group: Group<'_>) -> Group<'a> {
        self.group(self.serving(role, group).into_iter().chain(self.of_role(role)).next()?)
    }

    /// The clusters of `role` that serve `group`, in failover order. Never empty.
    fn failover_order(self, role: &'static str, group: Group<'_>) -> Vec<Group<'a>> {
        let named = |name| self.of_role(role).map(|one| self.group(one)).find(|own| *own == name);
        let controllers = ["site-failover", "gslb"].map(|role| self.serving(role, group)).concat();
        let names = controllers.first().filter(|_| named(group).is_none());
        let names = names.map(|one| self.setting(one, "hadr.site-failover.nameservices"));
        let names = names.iter().flat_map(|names| names.split(','));
        let order = Vec::from_iter(names.filter_map(|name| named(Some(name.trim()))));
        if order.is_empty() { vec![self.cluster_of(role, group)] } else { order }
    }

    /// A cluster that nothing replicates. Each role holds one part.
    fn alone(self, system: &'static str, roles: &[&'static str], group: Group<'_>) -> Store {
        let parts = |group| {
            let mut parts = Vec::from_iter(roles.iter().map(|role| self.serving(role, group)));
            parts[0].retain(|holder| !is_dataless_node(self.design, holder));
            parts
        };
        self.replicated(system, &[self.cluster_of(roles[0], group)], &[], parts)
    }

    fn hdfs(self, service: &str, group: Group<'_>, needs_blocks: bool) -> Store {
        let home = |group: Group<'_>| self.failover_order(NAMENODE, group)[0];
        let jobs = self.of_role("distcp").filter(|job| !self.is_filtered_out(job, service));
        let mut links = Vec::from_iter(jobs.filter_map(|job| {
            Some(Link {
                from: home(Some(&self.setting(job, "hadr.distcp.source"))),
                to: home(self.group(job)),
                schedule: Some(self.with_open_files(self.schedule(job, "hadr.distcp")?, service)),
            })
        }));
        for client in self.of_role("hdfs-client").filter(|_| service.starts_with(HDFS)) {
            let other = self.setting(client, "hadr.dual-ingest.other");
            if !other.is_empty() {
                let (from, to) = (home(self.group(client)), home(Some(&other)));
                links.push(Link { from, to, schedule: None });
            }
        }

        let order = self.failover_order(NAMENODE, group);
        let mut store =
            self.replicated(HDFS, &order, &links, |it| self.hdfs_parts(it, needs_blocks));
        for cluster in &mut store.clusters {
            let policies = self.serving("snapshot-policy", cluster.group.as_deref());
            cluster.snapshots = policies.into_iter().map(|it| self.snapshots(it)).collect();
        }
        store
    }

    fn hdfs_parts(self, group: Group<'_>, needs_blocks: bool) -> Vec<Vec<&'a ProcessSpec>> {
        let blocks = self
            .of_role("datanode")
            .filter(|datanode| needs_blocks && [None, group].contains(&datanode.group.as_deref()));
        vec![self.namespace_holders(group), blocks.collect()]
    }

    fn snapshots(self, policy: &ProcessSpec) -> Snapshots {
        let interval = self.duration(policy, "hadr.snapshot-policy.interval");
        let interval = interval.max(SimDuration::from_secs(1));
        let kept = self.text_and_unit(policy, "hadr.snapshot-policy.kept");
        let kept = kept.and_then(|(text, _)| text.trim().parse().ok()).unwrap_or(1_u64).max(1);
        let retention = SimDuration::from_nanos(interval.as_nanos().saturating_mul(kept));
        Snapshots { interval, retention }
    }

    /// JournalNodes hold only recent edits, from which a namespace cannot be rebuilt.
    fn namespace_holders(self, group: Group<'_>) -> Vec<&'a ProcessSpec> {
        if self.of_role(NAMENODE).any(|one| one.built_by == "stateless-namenode") {
            return self.serving("etcd", self.cluster_of("etcd", group));
        }
        [NAMENODE, "secondary-namenode", "fsimage-backup"]
            .map(|it| self.serving(it, group))
            .concat()
    }

    /// The flows of a system, between the groups that `cluster` gives for its servers.
    fn streams(self, of: Mirroring, cluster: impl Fn(Group<'a>) -> Group<'a>) -> Vec<Link<'a>> {
        let schedule = Some(Schedule { interval: SimDuration::ZERO, start_up: STREAM_LAG });
        let flows = of.flows(self.design).into_iter();
        let ends = flows.map(|ends| ends.map(|server| cluster(self.group(server))));
        ends.map(|[from, to]| Link { from, to, schedule }).collect()
    }

    /// Its clusters are known by the nameservices that hold their files.
    fn hbase(self, group: Group<'_>) -> Store {
        let nameservice = |group: Group<'a>| self.cluster_of(NAMENODE, group);
        let order = self.failover_order(streams::HBASE.server, group);
        let order = Vec::from_iter(order.into_iter().map(nameservice));
        let links = self.streams(streams::HBASE, nameservice);
        let store = self.replicated(HDFS, &order, &links, |group| self.hdfs_parts(group, true));
        Store { data: HBASE, ..store }
    }

    fn kafka(self, group: Group<'_>) -> Store {
        let order = self.failover_order(streams::KAFKA.server, group);
        self.replicated("kafka", &order, &self.streams(streams::KAFKA, |group| group), |group| {
            vec![self.serving("kafka-broker", group), self.serving("kafka-controller", group)]
        })
    }

    fn kudu(self, group: Group<'_>) -> Store {
        let links = Vec::from_iter(self.of_role("kudu-backup").filter_map(|job| {
            // A job whose source is its own cluster runs only for a failback.
            let (source, to) = (self.setting(job, "hadr.kudu-backup.source"), self.group(job));
            let mut groups = self.of_role(KUDU_MASTER).map(|master| self.group(master));
            let from =
                groups.find(|it| *it != to && (source.is_empty() || *it == Some(&source)))?;
            Some(Link { from, to, schedule: Some(self.schedule(job, "hadr.kudu-backup")?) })
        }));
        self.replicated(KUDU, &self.failover_order(KUDU_MASTER, group), &links, |group| {
            vec![self.serving(KUDU_MASTER, group), self.serving("kudu-tserver", group)]
        })
    }

    fn metastore(self, group: Group<'_>) -> Store {
        match self.design.metastore_store() {
            Some(store) if store.system == KUDU => return self.kudu(group),
            Some(_) => return self.hbase(group),
            None => {}
        }

        let links = Vec::from_iter(self.of_role("hive-repl").filter_map(|job| {
            Some(Link {
                from: self.cluster_of(DATABASE, Some(&self.setting(job, "hadr.hive-repl.source"))),
                to: self.cluster_of(DATABASE, self.group(job)),
                schedule: Some(self.schedule(job, "hadr.hive-repl")?),
            })
        }));
        self.replicated(DATABASE, &self.failover_order(DATABASE, group), &links, |group| {
            let roles = [DATABASE, "postgresql", "database-backup"];
            vec![roles.map(|role| self.serving(role, group)).concat()]
        })
    }

    /// `None` for a job that runs only on demand, which has copied nothing before the disaster.
    fn schedule(self, job: &ProcessSpec, prefix: &str) -> Option<Schedule> {
        let interval = self.duration(job, &format!("{prefix}.interval"));
        let start_up = self.duration(job, &format!("{prefix}.start"));
        (!interval.is_zero()).then_some(Schedule { interval, start_up })
    }

    fn unreplicated(self, system: &'static str, holders: Vec<&'a ProcessSpec>) -> Store {
        self.replicated(system, &[None], &[], |_| vec![holders.clone()])
    }

    /// The store whose home is `order[0]`, with every cluster that `links` reach from there.
    fn replicated(
        self,
        system: &'static str,
        order: &[Group<'a>],
        links: &[Link<'a>],
        parts: impl Fn(Group<'a>) -> Vec<Vec<&'a ProcessSpec>>,
    ) -> Store {
        let topology = &self.design.topology;
        let cluster = |group: Group<'a>| {
            let parts = Vec::from_iter(parts(group).into_iter().filter(|it| !it.is_empty()));
            let host = parts.first().map(|holders| &topology.hosts[holders[0].host]);
            Cluster {
                group: group.map(str::to_owned),
                site: host.map_or(0, |host| topology.racks[host.rack].site),
                parts: parts.into_iter().map(|it| it.into_iter().cloned().collect()).collect(),
                snapshots: Vec::new(),
                schedule: None,
                is_continuous: false,
            }
        };

        let (mut clusters, mut next) = (vec![cluster(order[0])], 0);
        while let Some(source) = clusters.get(next).cloned() {
            let delay = source.schedule.unwrap_or_default();
            for link in links.iter().filter(|it| it.from == source.group.as_deref()) {
                let known = clusters.iter().position(|known| known.group.as_deref() == link.to);
                let at = known.unwrap_or(clusters.len());
                clusters.extend(known.is_none().then(|| cluster(link.to)));

                let mirror = &mut clusters[at];
                let schedule = link.schedule.filter(|_| at != 0).map(|own| own.after(delay));
                mirror.schedule = mirror.schedule.into_iter().chain(schedule).min();
                mirror.is_continuous |= link.schedule.is_none();
            }
            next += 1;
        }
        let standbys = order[1..].iter().copied().map(cluster).collect();
        Store { system, data: system, clusters, standbys }
    }
}
