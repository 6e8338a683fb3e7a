//! Stack: who runs where before a database, as balancer, options and flags say.
//!
//! Here: balanced servers, Impala's daemons, stand-ins for whom no file names.
//! Never here: how a file is read; HDFS (`cluster`).
//! Modelled on: Impala `global-flags.cc`, `statestore.cc`; each stand-in is noted.

use std::collections::{BTreeMap, BTreeSet};

use super::super::complaint::{Place, Wrong, shortened};
use super::super::vocabulary::Vocabulary;
use super::cluster::{Cluster, Run};
use super::haproxy::{BACKUP, Balancers, Section};
use super::hive::{self, Behind, DATABASE, DATABASE_PROXY, METASTORE, METASTORE_PROXY};
use super::hosts::HostTable;
use super::keepalived::Keepalived;
use super::options::{Line, is_on};
use super::patroni;
use super::resources::Resources;

pub(super) const IMPALAD: &str = "impalad";
pub(super) const CATALOGD: &str = "catalogd";
const STATESTORED: &str = "statestored";
const IMPALA_PROXY: &str = "impala-proxy";

const MANAGER: &str = "database-manager";
/// Clusters whose primary Orchestrator replaces.
const FILTERS: &str = "RecoverMasterClusterFilters";

/// Only a balancer of databases reads it.
const HTTPCHK: &str = "httpchk";

/// `metastore.thrift.port`
pub(super) const METASTORE_PORTS: &[&str] = &["9083"];
/// `hs2_port`, `beeswax_port`, `hs2_http_port`
const IMPALAD_PORTS: &[&str] = &["21050", "21000", "28000"];
/// Ports of MySQL and PostgreSQL.
const DATABASE_PORTS: &[&str] = &["3306", "5432"];
/// Ports, who listens there, and its balancer.
const BALANCED: [(&[&str], &str, &str); 3] = [
    (METASTORE_PORTS, METASTORE, METASTORE_PROXY),
    (IMPALAD_PORTS, IMPALAD, IMPALA_PROXY),
    (DATABASE_PORTS, DATABASE, DATABASE_PROXY),
];
/// Daemons that stand in for unknown ones.
const IMPALADS: usize = 3;

/// What stands in the files beside Hadoop's and ZooKeeper's.
#[derive(Default)]
pub(super) struct Stack {
    pub(super) hive: Option<Resources>,
    pub(super) my_cnf: Option<Vec<Line>>,
    /// Of each member, one file after the other.
    pub(super) patroni: Option<Vec<Line>>,
    /// Orchestrator's.
    pub(super) manager: Option<Vec<Line>>,
    pub(super) haproxy: Option<Balancers>,
    pub(super) keepalived: Option<Keepalived>,
    pub(super) flags: Option<Vec<Line>>,
    /// What the files together say of the Metastores.
    pub(super) derived: Vec<Line>,
}

impl Stack {
    pub(super) const fn is_empty(&self) -> bool {
        let databases = (&self.my_cnf, &self.patroni, &self.manager);
        let balancers = (&self.haproxy, &self.keepalived);
        let files = (&self.hive, databases, balancers, &self.flags);
        matches!(files, (None, (None, None, None), (None, None), None))
    }

    /// Adds everybody to a cluster.
    pub(super) fn add(
        &mut self,
        mut cluster: Cluster,
        table: &HostTable,
    ) -> Result<Cluster, Wrong> {
        let [thrift, jdbc] = self.hive.as_ref().map(hive::ports).unwrap_or_default();
        let thrift = self.choose(METASTORE_PORTS, thrift, &mut cluster);
        let jdbc = self.choose(DATABASE_PORTS, jdbc, &mut cluster);
        let mut metastores = self.balanced(METASTORE_PORTS, table)?;
        // An address beside a HAProxy is that of its hosts.
        let keepalived = self.keepalived.as_ref().filter(|_| metastores.is_empty());
        if let Some(keepalived) = keepalived {
            metastores =
                keepalived.metastores(self.hive.as_ref().map_or(0, hive::called), table)?;
        }
        let mut databases = self.balanced(DATABASE_PORTS, table)?;
        if let Some(lines) = &mut self.patroni {
            databases = patroni::members(lines, table)?;
            cluster.is_postgres = true;
        }
        if let Some(hive) = &mut self.hive {
            let behind = [
                &Behind { hosts: &metastores, binds: thrift },
                &Behind { hosts: &databases, binds: jdbc },
            ];
            cluster = hive::add(cluster, hive, (table, behind))?;
        }
        let called = Vec::from_iter(cluster.hosts_of(DATABASE).cloned());
        if cluster.count(METASTORE) != 0 && cluster.count(METASTORE_PROXY) == 0 {
            metastores.clear(); // clients know those that are placed, and no others
        }
        add_balanced(&mut cluster, &databases, (DATABASE, DATABASE_PROXY), self.hive.is_some());
        let own = called.first().filter(|host| databases.contains(host));
        if let Some(primary) = own.or(databases.first()) {
            cluster.put_first(DATABASE, primary);
        }
        add_balanced(&mut cluster, &metastores, (METASTORE, METASTORE_PROXY), self.hive.is_some());
        match keepalived {
            Some(keepalived) => keepalived.add(&mut cluster, table)?,
            None if self.keepalived.is_some() => {
                let note =
                    "the HAProxy instances behind keepalived are modelled as one load balancer";
                cluster.note(Place::default(), note);
            }
            None => {}
        }
        let impalads = self.balanced(IMPALAD_PORTS, table)?;
        add_balanced(&mut cluster, &impalads, (IMPALAD, IMPALA_PROXY), false);
        if let Some(flags) = &mut self.flags {
            add_daemons(&mut cluster, flags, table)?;
        }
        if cluster.count(IMPALAD) != 0 && self.flags.is_none() {
            add_daemons(&mut cluster, &mut [], table)?;
        }
        self.add_store(&mut cluster);
        if let Some(lines) = &mut self.patroni {
            patroni::add(&mut cluster, lines, table)?;
        }
        if let Some(lines) = &mut self.manager {
            add_manager(&mut cluster, lines);
        }
        if !databases.is_empty() && cluster.count(DATABASE_PROXY) == 0 {
            self.call_directly(&called, &mut cluster);
        }
        Ok(cluster)
    }

    /// Of the sections that lead to these ports, puts that first which clients call, and leaves out
    /// those with other servers: a pool for readers, say. The ports that are its alone.
    fn choose(
        &mut self,
        ports: &[&str],
        called: Option<String>,
        cluster: &mut Cluster,
    ) -> Vec<String> {
        let Some(Balancers { sections, .. }) = &mut self.haproxy else { return Vec::new() };
        let is_usual = |port: &String| ports.contains(&port.as_str());
        let mut own = Vec::from_iter(sections.extract_if(.., |one| leads_to(one, ports)));
        own.sort_by_key(|one| {
            let is_called = called.as_ref().is_some_and(|port| one.binds.contains(port));
            (!is_called, !one.binds.iter().any(is_usual), one.is_conditional)
        });
        let Some(first) = own.first().cloned() else { return Vec::new() };
        let hosts =
            |of: &Section| BTreeSet::from_iter(of.servers.iter().map(|one| one.host.clone()));
        let (pool, title) = (hosts(&first), shortened(&first.title));
        for other in own.extract_if(.., |other| hosts(other) != pool) {
            let note =
                format!("skipping `{}`: its servers differ from those of `{title}`", other.title);
            cluster.note(other.place, &note);
        }
        sections.extend(own);
        first.binds.into_iter().filter(|port| !is_usual(port)).collect()
    }

    /// A driver knows the hosts of its address, whoever is promoted.
    fn call_directly(&mut self, called: &[String], cluster: &mut Cluster) {
        let Some(place) = self.hive.as_ref().and_then(hive::address_of_database) else { return };
        if self.sections(DATABASE_PORTS).next().is_some() {
            cluster.note(
                place,
                "this URL connects directly to the databases; skipping their load balancer",
            );
        }
        let named = (1..).zip(cluster.hosts_of(DATABASE)).filter(|(_, host)| called.contains(host));
        let named = Vec::from_iter(named.map(|(number, _)| format!("db{number}")));
        if named.len() < cluster.count(DATABASE) {
            let note = "this URL omits some databases; if one of those is promoted, clients cannot \
                        reach it";
            cluster.note(place, note);
            // Where there is none, each client is its own.
            let only = (cluster.count(METASTORE) != 0).then(|| METASTORE.to_string());
            self.derived.push(Line {
                only,
                ..Line::new("hadr.metastore.databases", named.join(","), place)
            });
        }
    }

    /// The sections of the balancer that lead to these ports.
    fn sections(&self, ports: &[&str]) -> impl Iterator<Item = &Section> {
        let sections = self.haproxy.iter().flat_map(|balancers| &balancers.sections);
        sections.filter(move |section| leads_to(section, ports))
    }

    /// The hosts behind these ports, backups last.
    fn balanced(&self, ports: &[&str], table: &HostTable) -> Result<Vec<String>, Wrong> {
        let mut servers = Vec::from_iter(self.sections(ports).flat_map(|section| &section.servers));
        servers.sort_by_key(|server| server.is_backup);
        table.hosts(servers.iter().map(|server| (server.host.as_str(), server.place)))
    }

    /// Whoever is there needs Metastores, and these a database.
    fn add_store(&self, cluster: &mut Cluster) {
        let asked = self.my_cnf.iter().flatten().chain(self.flags.iter().flatten());
        let place = asked.map(|line| line.place).min().unwrap_or_default();
        let is_local = self.hive.is_some() && cluster.count(CATALOGD) == 0;
        if cluster.count(METASTORE) == 0 && !is_local {
            stand_in(cluster, METASTORE, "metastore", place);
        }
        if cluster.count(DATABASE) == 0 {
            stand_in(cluster, DATABASE, "database", place);
        }
        let is_galera = |line: &&Line| line.key == "wsrep_cluster_address";
        if let Some(line) = self.my_cnf.iter().flatten().find(is_galera) {
            cluster
                .note(line.place, "Galera is not modelled; using a primary with replicas instead");
        }
        let enabled = |sides: [&str; 2]| {
            let keys = sides.map(|side| format!("rpl_semi_sync_{side}_enabled"));
            let mut lines = self.my_cnf.iter().flatten();
            lines.find(|line| keys.contains(&line.key) && is_on("mysql", &line.value) == Some(true))
        };
        let Some(line) = enabled(["master", "source"]) else { return };
        if enabled(["slave", "replica"]).is_none() {
            let note = "no file enables rpl_semi_sync_slave_enabled; assuming the replicas enable \
                        it (otherwise none acknowledges, and replication falls back to \
                        asynchronous)";
            cluster.note(line.place, note);
        }
        if cluster.count(DATABASE) == 1 {
            let note =
                "semi-synchronous replication needs a replica; assuming one on a separate host";
            cluster.note(line.place, note);
            cluster.run("database-replica", Run::of(DATABASE));
        }
    }

    /// What holds of the balancers, and notes on what does not. What they do not all say alike
    /// holds for one of them.
    pub(super) fn settings(
        &self,
        cluster: &mut Cluster,
        table: &HostTable,
        words: &Vocabulary,
    ) -> Result<Vec<Line>, Wrong> {
        let sections = self.haproxy.iter().flat_map(|balancers| &balancers.sections);
        for section in
            sections.filter(|section| !BALANCED.iter().any(|(ports, ..)| leads_to(section, ports)))
        {
            let title = &section.title;
            let note = "is skipped: it has no Metastore, Impala or database backends";
            let note = format!("`{title}` {note}");
            cluster.note(section.place, &note);
        }
        let (mut lines, mut balancers) = (Vec::new(), Vec::new());
        for (ports, role, proxy) in BALANCED {
            let mut sections = self.sections(ports);
            let Some(first) = sections.next() else { continue };
            sections.for_each(|other| lines.extend(overruled(other, first, cluster)));
            let mut said = first.settings.clone();
            if role != DATABASE {
                lines.extend(said.remove(HTTPCHK).map(|line| first.unread(&line)));
            } else if cluster.is_postgres && !said.contains_key(HTTPCHK) {
                let (value, note) = match first.has_own_check {
                    true => ("yes", "assuming the custom health check finds the primary"),
                    false => ("no", "HAProxy also routes writes to standbys"),
                };
                cluster.note(first.place, &format!("no `option httpchk`: {note}"));
                said.insert(HTTPCHK.to_string(), Line::new(HTTPCHK, value, first.place));
            }
            let short = words.role(role).map_or(role, |role| role.short);
            let backups = backups(first, (role, short), cluster, table)?;
            said.extend(backups.map(|line| (line.key.clone(), line)));
            balancers.push((proxy, said));
        }
        for (nth, (proxy, said)) in balancers.iter().enumerate() {
            for line in said.values() {
                match balancers.iter().all(|(_, other)| says(other, line)) {
                    true => lines.extend((nth == 0).then(|| line.clone())),
                    false => lines.push(Line { only: Some(proxy.to_string()), ..line.clone() }),
                }
            }
        }
        Ok(lines)
    }
}

fn says(settings: &BTreeMap<String, Line>, line: &Line) -> bool {
    settings.get(&line.key).is_some_and(|one| one.value == line.value)
}

/// What a further section before the same servers says in vain.
fn overruled(other: &Section, first: &Section, cluster: &mut Cluster) -> Vec<Line> {
    let differs = other.settings.values().filter(|line| !says(&first.settings, line));
    let unread: Vec<Line> = differs.map(|line| other.unread(line)).collect();
    if !unread.is_empty() || other.settings.len() != first.settings.len() {
        let note = format!("the settings of `{}` are also used for `{}`", first.title, other.title);
        cluster.note(other.place, &note);
    }
    unread
}

/// The `backup` servers of a section, by the names that their processes will have.
fn backups(
    section: &Section,
    (role, short): (&str, &str),
    cluster: &Cluster,
    table: &HostTable,
) -> Result<Option<Line>, Wrong> {
    let backups = || section.servers.iter().filter(|server| server.is_backup);
    let hosts = table.hosts(backups().map(|server| (server.host.as_str(), server.place)))?;
    let names = (1..).zip(cluster.hosts_of(role)).filter(|(_, host)| hosts.contains(host));
    let names: Vec<String> = names.map(|(number, _)| format!("{short}{number}")).collect();
    Ok(backups().next().map(|first| Line::new(BACKUP, names.join(","), first.place)))
}

fn leads_to(section: &Section, ports: &[&str]) -> bool {
    section.servers.iter().any(|server| ports.contains(&server.port.as_str()))
}

/// A host of its own for whom nobody names.
fn stand_in(cluster: &mut Cluster, role: &'static str, host: &str, place: Place) {
    cluster.note(place, &format!("no {role} is configured; assuming one on a separate host"));
    cluster.run(host, Run::of(role));
}

/// Servers behind a balancer, and the balancer, unless clients are known to pass it by.
fn add_balanced(
    cluster: &mut Cluster,
    hosts: &[String],
    (role, proxy): (&'static str, &'static str),
    clients_are_known: bool,
) {
    for host in hosts {
        let runs = cluster.hosts.iter().find(|(name, _)| name == host);
        if !runs.is_some_and(|(_, runs)| runs.iter().any(|run| run.role == role)) {
            cluster.run(host, Run::of(role));
        }
    }
    if !hosts.is_empty() && !clients_are_known {
        cluster.run("haproxy", Run::of(proxy));
    }
}

/// Orchestrator, if it may replace a primary.
fn add_manager(cluster: &mut Cluster, lines: &mut [Line]) {
    let first = lines.first().map(|line| line.place).unwrap_or_default();
    // The sample file's word for one matches no cluster.
    let is_filter =
        |line: &&mut Line| line.key == FILTERS && !["", "_master_pattern_"].contains(&&*line.value);
    let mut filters = lines.iter_mut().filter(is_filter).peekable();
    if filters.peek().is_none() {
        cluster.note(
            first,
            &format!("{FILTERS} is not configured, so Orchestrator never promotes a replica"),
        );
        return;
    }
    for line in filters {
        line.used = true;
        if !["*", ".*"].contains(&&*line.value) {
            cluster.note(line.place, &format!("assuming {FILTERS} matches this cluster"));
        }
    }
    cluster.run("orchestrator", Run::of(MANAGER));
    if cluster.count(DATABASE) == 1 {
        cluster.note(first, "no replica is configured; assuming one on a separate host");
        cluster.run("database-replica", Run::of(DATABASE));
    }
}

/// Impala's daemons.
fn add_daemons(cluster: &mut Cluster, flags: &mut [Line], table: &HostTable) -> Result<(), Wrong> {
    let first = flags.iter().map(|line| line.place).min().unwrap_or_default();
    let mut take = |name: &str| {
        let line = flags.iter_mut().rfind(|line| line.key == name)?;
        line.used = true;
        Some((line.value.clone(), line.place))
    };
    let is_double = |said: Option<(String, Place)>| {
        said.is_some_and(|(value, _)| is_on("impala", &value) == Some(true))
    };
    let statestoreds = ["state_store_host", "state_store_2_host", "state_store_peer_host"];
    let statestoreds: Vec<_> = statestoreds.map(&mut take).into_iter().flatten().collect();
    let two_statestoreds = is_double(take("enable_statestored_ha"));
    let catalogds = take("catalog_service_host").into_iter().collect();
    let two_catalogds = is_double(take("enable_catalogd_ha"));
    let daemons =
        [(STATESTORED, statestoreds, two_statestoreds), (CATALOGD, catalogds, two_catalogds)];
    for (role, named, is_double) in daemons {
        let named = named.iter().map(|(host, place)| (host.as_str(), *place));
        let mut hosts = table.hosts(named.filter(|(host, _)| *host != "localhost"))?;
        let count = 1 + usize::from(is_double);
        if count < hosts.len() {
            cluster.note(
                first,
                &format!("importing only one {role}: a second needs --enable_{role}_ha"),
            );
            hosts.truncate(count);
        }
        for number in hosts.len()..count {
            cluster.note(
                first,
                &format!("no host is configured for a {role}; assuming a separate host"),
            );
            hosts.push(format!("{role}{}", number + 1));
        }
        hosts.iter().for_each(|host| cluster.run(host, Run::of(role)));
    }
    if cluster.count(IMPALAD) == 0 {
        cluster.note(first, &format!("no impalad is configured; assuming {IMPALADS}"));
        (1..=IMPALADS).for_each(|n| cluster.run(&format!("{IMPALAD}{n}"), Run::of(IMPALAD)));
    }
    Ok(())
}
