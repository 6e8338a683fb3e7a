//! Finds the clusters that hold a service's data: the one that its clients use, and those that a
//! replication job fills from it. Any other cluster of the same system is no copy.

use hadr_core::engine::config::{Unit, parse_duration};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::{FactTables, Registry};
use hadr_scenario::Scenario;
use hadr_scenario::model::{DEFAULT_GROUP, ProcessSpec};

use crate::facts::{Services, is_dataless, is_sharded, lists};
use crate::layout::streams::Mirroring;

// The recovery arithmetic has rules for these systems' snapshots, trash and dumps.
pub const HDFS: &str = "hdfs";
pub const DATABASE: &str = "database";

/// The least lag that continuous replication is assumed to have at the worst moment. A light
/// simulated workload often has no write in flight, but an asynchronous copy promises no RPO of 0.
pub const STREAM_LAG: SimDuration = SimDuration::from_secs(1);

pub type Group<'a> = Option<&'a str>;

/// One kind of data that a service needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Store {
    /// The system on whose disks it is.
    pub system: &'static str,
    /// The system that can copy it consistently. HBase's files are in HDFS, but an HDFS snapshot,
    /// copy or backup holds no usable table.
    pub data: &'static str,
    /// The cluster that clients use at first, and then its mirrors.
    pub clusters: Vec<Cluster>,
    /// The clusters to which a site failover sends the clients, in order.
    pub standbys: Vec<Cluster>,
    /// False for a state that describes running jobs, which are resubmitted instead of restored.
    pub has_data: bool,
    /// Whether its mirrors never complete the files that were copied while they were open.
    pub keeps_partial_files: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    pub group: Option<String>,
    /// The holders of each indispensable part, such as the namespace and the blocks.
    pub(super) parts: Vec<Vec<ProcessSpec>>,
    /// The site of its first holder.
    pub(super) site: usize,
    pub snapshots: Vec<Snapshots>,
    /// `None` if no job fills it.
    pub(super) schedule: Option<Schedule>,
    /// Whether clients also write to it directly.
    pub(super) is_continuous: bool,
    /// Tell the holders of shards, backups and unreplicated writes from the others.
    facts: FactTables,
}

/// One series of periodic snapshots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Snapshots {
    pub interval: SimDuration,
    pub retention: SimDuration,
}

/// The timing of copies, summed over a chain of jobs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Schedule {
    /// Zero for continuous replication.
    pub interval: SimDuration,
    /// The longest time that the job needs to start.
    pub start_up: SimDuration,
}

pub struct Link<'a> {
    pub from: Group<'a>,
    pub to: Group<'a>,
    /// `None` for dual ingest.
    pub schedule: Option<Schedule>,
}

impl Store {
    pub(super) fn home(&self) -> &Cluster {
        &self.clusters[0]
    }

    /// The holders that serve clients before a disaster. A database starts on its first server.
    pub(super) fn serving(&self) -> impl Iterator<Item = &ProcessSpec> {
        self.home().holders().take(if self.system == DATABASE { 1 } else { usize::MAX })
    }

    /// The simulated job that keeps older states of all of it, if there is one.
    pub(super) fn backup_job(&self) -> Option<&str> {
        let home = self.home();
        // A job that holds one of several parts cannot restore the store.
        if home.parts.len() != 1 {
            return None;
        }

        let is_job = |role| lists(&home.facts, |facts| facts.backup_roles, role);
        home.holders().find(|holder| is_job(&holder.role)).map(|job| job.name.as_str())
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
        self.holders().filter(|holder| is_sharded(&self.facts, &holder.role))
    }

    /// The holders that can acknowledge a write before another server has it.
    pub(super) fn asynchronous_holders(&self) -> impl Iterator<Item = &ProcessSpec> {
        self.holders()
            .filter(|holder| lists(&self.facts, |facts| facts.asynchronous_roles, &holder.role))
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

/// Resolves groups and settings as the models do.
#[derive(Clone, Copy)]
pub struct Finder<'a> {
    pub design: &'a Scenario,
    pub registry: &'a Registry,
}

impl<'a> Finder<'a> {
    /// The stores that a client of `service` needs. It writes to the first.
    pub(super) fn stores(self, service: &str, client: &'a ProcessSpec) -> Vec<Store> {
        let group = self.group(client);
        let known = Services::of(service, self.registry.facts());
        let mut stores =
            known.map(|known| (known.stores)(self, service, group)).unwrap_or_default();
        stores.retain(|store| !store.home().parts.is_empty());

        // Nothing is known about the storage of a custom system, so its servers stand for it.
        if stores.is_empty()
            && let Some(spec) = self.registry.services().find(|spec| spec.name == service)
        {
            stores.push(self.alone(spec.needs, group));
        }
        stores
    }

    pub fn realm(self) -> Option<Store> {
        let kdcs = Vec::from_iter(self.of_role("kdc"));
        (!kdcs.is_empty()).then(|| self.unreplicated("kerberos", kdcs))
    }

    /// The value of a key, or its default, and its unit.
    pub fn text_and_unit(self, process: &ProcessSpec, key: &str) -> Option<(String, Unit)> {
        let mut keys = self.registry.sections().flat_map(|section| section.keys);
        let known = keys.find(|known| known.name() == key)?;
        let config = self.design.settings.config_of(process);
        let default = known.default_text(config.profile());
        Some((config.written(key).unwrap_or(&default).to_owned(), known.unit()))
    }

    /// The value of a duration, or its default.
    pub fn duration(self, process: &ProcessSpec, key: &str) -> SimDuration {
        let value = self.text_and_unit(process, key);
        value.and_then(|(text, unit)| parse_duration(&text, Some(unit)).ok()).unwrap_or_default()
    }

    pub fn setting(self, process: &ProcessSpec, key: &str) -> String {
        self.design.settings.config_of(process).written(key).unwrap_or_default().to_owned()
    }

    pub fn of_role(self, role: &'static str) -> impl Iterator<Item = &'a ProcessSpec> {
        self.design.topology.processes.iter().filter(move |process| process.role == role)
    }

    /// The group's processes of a role, or else the ungrouped ones.
    pub fn serving(self, role: &'static str, group: Group<'_>) -> Vec<&'a ProcessSpec> {
        let of = |group| {
            Vec::from_iter(self.of_role(role).filter(|process| self.group(process) == group))
        };
        Some(of(group)).filter(|own| !own.is_empty()).unwrap_or_else(|| of(None))
    }

    pub fn group(self, process: &'a ProcessSpec) -> Group<'a> {
        let is_grouped = || self.registry.role(&process.built_by).is_some_and(|role| role.grouped);
        process.group.as_deref().or_else(|| is_grouped().then_some(DEFAULT_GROUP))
    }

    /// The cluster of `role` that serves `group`. The models fall back to the first.
    pub fn cluster_of(self, role: &'static str, group: Group<'_>) -> Group<'a> {
        self.group(self.serving(role, group).into_iter().chain(self.of_role(role)).next()?)
    }

    /// The clusters of `role` that serve `group`, in failover order. Never empty.
    pub fn failover_order(self, role: &'static str, group: Group<'_>) -> Vec<Group<'a>> {
        let named =
            |name| self.of_role(role).map(|process| self.group(process)).find(|own| *own == name);
        let controllers = ["site-failover", "gslb"].map(|role| self.serving(role, group)).concat();
        let names = controllers.first().filter(|_| named(group).is_none());
        let names =
            names.map(|controller| self.setting(controller, "hadr.site-failover.nameservices"));
        let names = names.iter().flat_map(|names| names.split(','));
        let order = Vec::from_iter(names.filter_map(|name| named(Some(name.trim()))));
        if order.is_empty() { vec![self.cluster_of(role, group)] } else { order }
    }

    /// A cluster of one role that nothing replicates.
    pub fn alone(self, role: &'static str, group: Group<'_>) -> Store {
        self.replicated(role, &[self.cluster_of(role, group)], &[], |group| {
            let mut holders = self.serving(role, group);
            holders.retain(|holder| !is_dataless(self.design, holder));
            vec![holders]
        })
    }

    /// The flows of a system, between the groups that `cluster` gives for its servers.
    pub fn streams(self, of: Mirroring, cluster: impl Fn(Group<'a>) -> Group<'a>) -> Vec<Link<'a>> {
        let schedule = Some(Schedule { interval: SimDuration::ZERO, start_up: STREAM_LAG });
        let flows = of.flows(self.design).into_iter();
        let ends = flows.map(|ends| ends.map(|server| cluster(self.group(server))));
        ends.map(|[from, to]| Link { from, to, schedule }).collect()
    }

    /// `None` for a job that runs only on demand, which has copied nothing before the disaster.
    pub fn schedule(self, job: &ProcessSpec, prefix: &str) -> Option<Schedule> {
        let interval = self.duration(job, &format!("{prefix}.interval"));
        let start_up = self.duration(job, &format!("{prefix}.start"));
        (!interval.is_zero()).then_some(Schedule { interval, start_up })
    }

    pub fn unreplicated(self, system: &'static str, holders: Vec<&'a ProcessSpec>) -> Store {
        self.replicated(system, &[None], &[], |_| vec![holders.clone()])
    }

    /// The store whose home is `order[0]`, with every cluster that `links` reach from there.
    pub fn replicated(
        self,
        system: &'static str,
        order: &[Group<'a>],
        links: &[Link<'a>],
        parts: impl Fn(Group<'a>) -> Vec<Vec<&'a ProcessSpec>>,
    ) -> Store {
        let topology = &self.design.topology;
        let cluster = |group: Group<'a>| {
            let parts =
                Vec::from_iter(parts(group).into_iter().filter(|holders| !holders.is_empty()));
            let host = parts.first().map(|holders| &topology.hosts[holders[0].host]);
            Cluster {
                group: group.map(str::to_owned),
                site: host.map_or(0, |host| topology.racks[host.rack].site),
                parts: parts.into_iter().map(|part| part.into_iter().cloned().collect()).collect(),
                snapshots: Vec::new(),
                schedule: None,
                is_continuous: false,
                facts: self.registry.facts().clone(),
            }
        };

        // A breadth-first search, which adds the delays along each chain of jobs.
        let mut clusters = vec![cluster(order[0])];
        let mut next = 0;
        while let Some(source) = clusters.get(next).cloned() {
            let delay = source.schedule.unwrap_or_default();
            for link in links.iter().filter(|link| link.from == source.group.as_deref()) {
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
        Store {
            system,
            data: system,
            clusters,
            standbys,
            has_data: true,
            keeps_partial_files: false,
        }
    }
}
