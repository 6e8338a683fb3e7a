//! The real clusters of a plan: their servers, settings and tenants.
//!
//! The templates of `build/` and of the runbook read these types. Every name in them is safe in a
//! command and in a configuration file, so that no template has to quote one.

mod given_names;
mod names;
mod servers;
mod shared_settings;

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::recovery::{FailureClass, Seconds};
use serde::Serialize;

pub(crate) use self::given_names::check_given_names;
use self::names::Names;
pub(crate) use self::names::application_labels;
pub use self::servers::Server;
use self::servers::Sites;
use crate::arithmetic::COPY_INTERVALS;
use crate::cost::{Usage, data_server_count};
use crate::describe::Answer;
use crate::design::{
    DesignParams, KERBEROS_KEYS, Setting, System, Systems, explained_settings, placement,
    real_settings,
};
use crate::estate::{self, Configuration, Estate, ExistingCluster, Location, Measure};
use crate::finalist::{Part, kept_settings};
use crate::outcome::{ApplicationPlan, Change};
use crate::setup::Third;

/// The ports that a user's files may change, and their values in a new cluster.
pub const PORTS: [(&str, u16); 12] = [
    ("namenode", 8020),
    ("namenode_http", 9870),
    ("journalnode", 8485),
    ("zookeeper", 2181),
    ("resourcemanager", 8032),
    ("hbase_master", 16000),
    ("hbase_regionserver", 16020),
    ("kafka_broker", 9092),
    ("kafka_controller", 9093),
    ("metastore", 9083),
    ("database", 3306),
    ("hiveserver2", 10000),
];
/// Stands for a line break in the value of a setting, which templates write on one line.
pub const LINE_BREAK: &str = "\u{2424}";

/// A production cluster, and the clusters to which its tenants move.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ClusterGroup {
    /// The DNS domain of placeholders and aliases.
    pub domain: String,
    pub production: Cluster,
    pub remotes: Vec<Cluster>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ClusterKind {
    Production,
    Standby,
    /// Servers that start only after a disaster, and are filled from backups.
    Reserve,
}

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Cluster {
    /// A DNS label.
    pub name: String,
    /// The name of its folder under `build/`, which may have letters of any script.
    pub stem: String,
    pub kind: ClusterKind,
    pub systems: Systems,
    /// What the estate's files say about it. Empty unless it is in production.
    #[serde(skip)]
    pub existing: ExistingCluster,
    /// The same in all clusters of a group, so that paths stay valid after a failover.
    pub nameservice: String,
    /// The Metastore's, which a standby replicates under the same name.
    pub database: String,
    /// In the order of the NameNodes' hosts.
    pub namenode_ids: Vec<String>,
    pub ports: BTreeMap<&'static str, u16>,
    /// The user's keys that it lacks, because their values may hold a secret.
    pub withheld: Vec<String>,
    pub exists_today: bool,
    pub is_stretched: bool,
    pub is_in_object_store: bool,
    pub has_kerberos: bool,
    /// Whether production already belongs to a realm, which the other clusters join.
    pub has_own_realm: bool,
    pub realm: String,
    /// Those of the user's settings whose values are safe in a command. Empty unless it is in
    /// production.
    pub own_values: BTreeMap<String, String>,
    pub servers: Vec<Server>,
    /// The data servers that the plan pays for beyond those in `servers`.
    pub unlisted_servers: u64,
    /// The hosts of each role, whose name has `_` for `-`, as Ansible's groups need.
    pub roles: BTreeMap<String, Vec<String>>,
    /// The existing hosts of each role that lose it, because the cluster is to be stretched.
    pub retired: BTreeMap<String, Vec<String>>,
    pub settings: Vec<ClusterSetting>,
    /// In order of RTO.
    pub tenants: Vec<Tenant>,
}

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ClusterSetting {
    pub section: &'static str,
    pub key: String,
    pub value: String,
    pub why: &'static str,
    /// Whether the user's configuration has this value.
    pub is_own: bool,
    /// Whether it has another.
    pub replaces_own: bool,
}

/// An application on one cluster.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Tenant {
    /// Lower-case letters, digits and `_`, so that it can name a database or an HBase namespace.
    pub name: String,
    /// The name in the estate. It is no part of a template's data, because it may hold anything.
    #[serde(skip)]
    pub title: String,
    pub systems: Systems,
    pub location: Location,
    /// The placeholder for the hosts that run it.
    pub client: String,
    pub is_active_active: bool,
    pub is_automatic: bool,
    pub has_leases: bool,
    pub is_scaled_up: bool,
    pub shares_object_store: bool,
    pub copy_interval_s: Option<u64>,
    pub snapshot_interval_s: Option<u64>,
    /// The targets for the loss of a site, and for logical damage.
    pub site_rpo_s: Option<u64>,
    pub logical_rpo_s: Option<u64>,
    pub provision_s: u64,
    pub backups: Vec<Backup>,
}

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Backup {
    pub site: String,
    pub is_local: bool,
    pub interval_s: u64,
    pub retention_s: u64,
    pub is_immutable: bool,
    pub exists_today: bool,
}

const fn seconds(time: Seconds) -> u64 {
    time.0.as_millis() / 1_000
}

/// An application, as the search and as the report know it.
#[derive(Clone, Copy)]
struct Member<'a> {
    at: usize,
    part: &'a Part<'a>,
    plan: &'a ApplicationPlan,
}

struct Builder<'a> {
    answer: &'a Answer<'a>,
    estate: &'a Estate,
    names: Names,
}

pub(crate) fn groups(answer: &Answer<'_>, plans: &[ApplicationPlan]) -> Vec<ClusterGroup> {
    let estate = answer.search.estate;
    let mut builder = Builder { answer, estate, names: Names::of(estate) };
    let member = |&at: &usize| Member { at, part: &answer.finalist.parts[at], plan: &plans[at] };

    // The most urgent cluster comes first in every procedure.
    let mut used = Vec::from_iter(estate.clusters.iter().filter(|it| !it.tenants.is_empty()));
    used.sort_by_key(|cluster| cluster.tenants[0]);
    // Production clusters get their names first, so that no standby can take one of them.
    let labels = Vec::from_iter(used.iter().map(|cluster| {
        let first_tenant = &estate.applications[cluster.tenants[0]].name;
        builder.names.cluster(cluster.name.as_ref().unwrap_or(first_tenant))
    }));
    Vec::from_iter(used.into_iter().zip(labels).map(|(cluster, label)| {
        builder.group(cluster, &Vec::from_iter(cluster.tenants.iter().map(member)), label)
    }))
}

impl Builder<'_> {
    fn group(
        &mut self,
        cluster: &estate::Cluster,
        members: &[Member<'_>],
        label: names::Label,
    ) -> ClusterGroup {
        let remote_site = |member: &Member<'_>| member.part.deployment.choice.remote_site();
        let sites = BTreeSet::from_iter(members.iter().filter_map(remote_site));
        let mut remotes = Vec::from_iter(sites.into_iter().map(|site| {
            let moving = members.iter().filter(|member| remote_site(member) == Some(site));
            let moving = Vec::from_iter(moving.copied());
            let is_running = moving.iter().any(|member| member.plan.standby.is_some());
            let own = self.names.beside(&label, if is_running { "standby" } else { "reserve" });
            self.cluster(cluster, members, &moving, own, Some(site))
        }));
        let production = self.cluster(cluster, members, members, label, None);
        remotes.iter_mut().for_each(|it| it.nameservice.clone_from(&production.nameservice));
        ClusterGroup { domain: self.names.domain().to_owned(), production, remotes }
    }

    /// The cluster in production, or else in `remote_site`. `members` are those of `all` tenants
    /// that use it.
    fn cluster(
        &self,
        cluster: &estate::Cluster,
        all: &[Member<'_>],
        members: &[Member<'_>],
        label: names::Label,
        remote_site: Option<usize>,
    ) -> Cluster {
        let estate = self.estate;
        let configuration = &estate.configurations[cluster.configuration];
        let uses = |system: &System| members.iter().any(|it| it.plan.systems.has(*system));
        let systems = match remote_site {
            None => cluster.systems,
            Some(_) => System::ALL.into_iter().map(|row| row.0).filter(uses).collect(),
        };

        // The design with the strongest standby has every daemon that the others have.
        let strongest = members.iter().max_by_key(|it| it.part.deployment.shape().standby);
        let deployment = strongest.expect("a cluster has a tenant").part.deployment;
        let mut design = estate.design(deployment.variant(), COPY_INTERVALS[1]);
        design.shape.systems = systems;
        design.planned.lacks_snapshots =
            members.iter().all(|it| !it.part.deployment.has_snapshots());
        let existing = match remote_site {
            None => configuration.existing.clone(),
            Some(_) => ExistingCluster::default(),
        };
        // A cluster that gets whole files has the design's value in the place of a redacted one.
        let is_withheld = |it: &mut Setting| {
            existing.roles.is_empty() && configuration.existing.withheld.contains(&it.key)
        };
        let mut own_settings = kept_settings(&design);
        let withheld = own_settings.extract_if(.., is_withheld).map(|it| it.key);
        let mut withheld = Vec::from_iter(withheld);
        let design = DesignParams { settings: &own_settings, ..design };
        let mut settings = settings(&design, configuration, remote_site.is_none());
        if remote_site.is_some() {
            withheld.extend(shared_settings::add(&mut settings, &configuration.existing));
        }

        let usages = all.iter().map(|it| Usage::of(&it.part.deployment, self.answer.search.costs));
        let data_servers = data_server_count(estate, usages, remote_site);
        let sites = self.sites(remote_site);
        let has_own_realm = configuration.has_kerberos && configuration.existing.has_realm();
        let own_realm = configuration.existing.realm().filter(|_| has_own_realm);
        // The user's KDCs may be domain controllers, on which no command of the plan can run.
        let keeps_kdcs = has_own_realm && remote_site.is_none();
        let mut processes = placement(&design);
        processes.retain(|it| !(keeps_kdcs && it.role == "kdc"));
        let mut layout = servers::layout(&processes, &sites, &existing, data_servers, |host| {
            self.names.host(&format!("{}-{host}", label.name))
        });
        if keeps_kdcs && systems.has_namenodes() {
            layout.roles.insert("kdc".to_owned(), Vec::new());
        }

        let standbys = || members.iter().filter_map(|member| member.plan.standby.as_ref());
        let kind = match remote_site {
            None => ClusterKind::Production,
            Some(_) if standbys().next().is_some() => ClusterKind::Standby,
            Some(_) => ClusterKind::Reserve,
        };
        let is_production = kind == ClusterKind::Production;
        let port = |(name, new)| (name, existing.ports.get(name).copied().unwrap_or(new));
        Cluster {
            nameservice: existing.nameservice.clone().unwrap_or_else(|| label.name.clone()),
            database: configuration.existing.database.as_deref().unwrap_or("hive").to_owned(),
            namenode_ids: namenode_ids(&existing, &layout.roles),
            ports: PORTS.into_iter().map(port).collect(),
            withheld,
            name: label.name,
            stem: label.stem,
            kind,
            systems,
            exists_today: match is_production {
                true => !existing.roles.is_empty() || estate.options.describes_today,
                false => standbys().any(|standby| standby.change != Change::New),
            },
            is_stretched: is_production && design.shape.is_stretched(),
            is_in_object_store: cluster.is_in_object_store,
            has_kerberos: configuration.has_kerberos,
            has_own_realm,
            realm: own_realm.map_or_else(|| self.names.domain().to_uppercase(), str::to_owned),
            own_values: existing.plain_values(),
            servers: layout.servers,
            unlisted_servers: layout.unlisted,
            roles: layout.roles,
            retired: layout.retired,
            existing,
            settings,
            tenants: members.iter().map(|member| self.tenant(member)).collect(),
        }
    }

    fn sites(&self, remote_site: Option<usize>) -> Sites<'_> {
        let setup = &self.answer.finalist.candidate.setup;
        let listed_witness =
            if let Some(Third::Listed(at)) = setup.third { Some(at) } else { None };
        Sites {
            main: self.names.site(0),
            partner: setup.partner.map(|site| self.names.site(site)),
            witness: listed_witness.map_or(names::WITNESS, |site| self.names.site(site)),
            remote: remote_site.map(|site| self.names.site(site)),
        }
    }

    fn tenant(&self, Member { at, part, plan }: &Member<'_>) -> Tenant {
        let name = self.names.application(*at);
        let standby = plan.standby.as_ref();
        let rpo = |class| {
            let target = part.targets.get(estate::Target::of(Measure::Rpo, class));
            target.map(|limit| seconds(Seconds(limit)))
        };
        let backups = part.deployment.backups().zip(&plan.backups).map(|((site, _), it)| Backup {
            site: self.names.site(site).to_owned(),
            is_local: site == 0,
            interval_s: seconds(it.interval_s),
            retention_s: seconds(it.retention_s),
            is_immutable: it.is_immutable,
            exists_today: it.change != Change::New,
        });
        Tenant {
            name: name.replace('-', "_"),
            title: plan.name.clone(),
            systems: plan.systems,
            location: self.estate.applications[*at].location.clone(),
            client: self.names.host(&format!("{name}-client1")),
            is_active_active: standby.is_some_and(|it| it.is_active),
            is_automatic: standby.is_some_and(|it| it.failover.is_automatic),
            has_leases: standby.is_some_and(|it| it.failover.has_leases),
            is_scaled_up: standby.is_some_and(|it| it.is_scaled_up),
            shares_object_store: standby.is_some_and(|it| it.shares_object_store),
            copy_interval_s: standby.and_then(|it| it.copy_interval_s).map(seconds),
            snapshot_interval_s: plan.snapshot_interval_s.map(seconds),
            site_rpo_s: rpo(FailureClass::Site),
            logical_rpo_s: rpo(FailureClass::Logical),
            provision_s: seconds(plan.provision_s),
            backups: backups.collect(),
        }
    }
}

/// An existing NameNode keeps its ID, and a new one gets the first that is free.
fn namenode_ids(existing: &ExistingCluster, roles: &BTreeMap<String, Vec<String>>) -> Vec<String> {
    let own_hosts = existing.roles.get("namenode").into_iter().flatten();
    let own = BTreeMap::from_iter(own_hosts.map(|host| &host.name).zip(&existing.namenode_ids));
    let mut free = (1_u32..).map(|number| format!("nn{number}"));
    let ids = roles.get("namenode").into_iter().flatten().filter_map(|host| match own.get(host) {
        Some(id) => Some((*id).clone()),
        None => free.find(|id| !existing.namenode_ids.contains(id)),
    });
    ids.collect()
}

fn one_line(value: &str, separator: &str) -> String {
    let lines = Vec::from_iter(value.trim().lines().map(str::trim));
    lines.join(separator).replace(char::is_control, " ")
}

fn settings(
    design: &DesignParams<'_>,
    own: &Configuration,
    is_production: bool,
) -> Vec<ClusterSetting> {
    let mut settings = Vec::new();
    for explained in explained_settings(design) {
        let model = &explained.setting;
        // The user's own source of racks knows servers that the plan's does not.
        let keeps_racks = model.key.starts_with("net.topology.") && own.has_racks();
        // A daemon that the user has left out of the realm has no keytab, and would not start.
        let keeps_logins = KERBEROS_KEYS.contains(&&*model.key) && own.existing.has_realm();
        let is_own =
            explained.is_own || keeps_racks || keeps_logins || own.has(&model.key, &model.value);
        let replaces_own = is_production && !is_own && own.differs_from(&model.key, &model.value);
        for Setting { section, key, value } in real_settings(model) {
            // Hadoop reads each line as one fencing method.
            let separator = if key == "dfs.ha.fencing.methods" { LINE_BREAK } else { " " };
            let value = one_line(&value, separator);
            let why = explained.why;
            settings.push(ClusterSetting { section, key, value, why, is_own, replaces_own });
        }
    }
    settings
}
