//! The sites of a design, and the placement of its daemons.

use std::fmt::Write;

use hadr_campaign::whole;

use super::{DesignParams, Home, System, Systems, duration_text, one_way_latency};

/// The distance of the users and of all sites without one of their own, if no site is farther.
const USERS_KM: u64 = 100;

/// The racks of one cluster.
struct Cluster {
    group: &'static str,
    /// Of ZooKeeper and the JournalNodes.
    quorum: &'static [&'static str],
    /// Of the quorums that are not spread as widely.
    voters: &'static [&'static str],
    masters: &'static [&'static str],
    datanodes: &'static [&'static str],
    brokers: &'static [&'static str],
    tablet_servers: &'static [&'static str],
    /// Of the jobs that watch the cluster.
    jobs: &'static str,
}

impl Cluster {
    const REMOTE: Cluster = Cluster {
        group: "remote",
        quorum: &["d", "e", "f"],
        voters: &["d", "e", "f"],
        masters: &["d", "e"],
        datanodes: &["d", "e", "f"],
        brokers: &["d", "e", "f"],
        tablet_servers: &["d", "e", "f"],
        jobs: "f",
    };

    fn home(design: &DesignParams<'_>) -> Cluster {
        let group = if design.shape.standby.is_some() { "main" } else { "data" };
        match design.shape.home {
            // With one DataNode per rack, a rack loss would leave too few for three replicas.
            Home::SingleSite => Cluster {
                group,
                quorum: &["a", "b", "c"],
                voters: &["a", "b", "c"],
                masters: &["a", "b"],
                datanodes: &["a", "b", "c", "a", "b", "c"],
                brokers: &["a", "b", "c"],
                tablet_servers: &["a", "b", "c"],
                jobs: "c",
            },
            // Each site is one rack, so that HDFS and Kafka place replicas in both.
            Home::Stretched { .. } => Cluster {
                group,
                quorum: &["a", "b", "w", "a", "b"],
                voters: &["a", "b", "w"],
                masters: &["a", "b"],
                datanodes: &["a", "b", "a", "b"],
                brokers: &["a", "b", "a", "b"],
                tablet_servers: &["a", "b", "w", "a", "b", "w"],
                jobs: "w",
            },
            Home::ThreeRegions { .. } => Cluster {
                group,
                quorum: &["a", "b", "c", "g", "w"],
                voters: &["a", "b", "c", "g", "w"],
                masters: &["a", "b", "c"],
                datanodes: &["a", "c", "a", "c", "b", "g", "w"],
                brokers: &["a", "b", "c", "g", "w"],
                tablet_servers: &["a", "b", "c", "g", "w"],
                jobs: "w",
            },
        }
    }
}

/// The fewest data servers of production and of its standby. Without HDFS, they are brokers.
pub(crate) const fn data_servers_min(systems: Systems, is_stretched: bool) -> [u32; 2] {
    match is_stretched {
        false => [3, 3],
        // Each half holds two replicas of a block.
        true if systems.has_namenodes() => [4, 3],
        // A topic has four replicas in both clusters.
        true => [4, 4],
    }
}

pub(super) fn sites(design: &DesignParams<'_>) -> String {
    let shape = &design.shape;
    let region = |km, own| if km <= design.region_km { "home" } else { own };
    let mut sites: Vec<(&str, &str, &[&str], Option<u64>)> = match shape.home {
        Home::SingleSite => vec![("main", "home", &["a", "b", "c"], None)],
        Home::Stretched { km } => vec![
            ("main", "home", &["a"], None),
            ("partner", region(km, "second"), &["b"], Some(km)),
        ],
        Home::ThreeRegions { km } => vec![
            ("main", "home", &["a"], None),
            ("partner", "home", &["b"], None),
            ("second", "second", &["c"], Some(km)),
            ("second-partner", "second", &["g"], Some(km)),
        ],
    };
    match (shape.standby, design.backup_site_km) {
        (Some(it), _) => {
            sites.push(("remote", region(it.km, "away"), &["d", "e", "f"], Some(it.km)))
        }
        (None, Some(km)) => sites.push(("remote", region(km, "away"), &[], None)),
        (None, None) => {}
    }
    if shape.has_witness() {
        let km = design.witness_km;
        sites.push(("witness", region(km, "third"), &["w"], Some(km)));
    }

    let mut text =
        "# Users are in a region of their own, so that no disaster stops them.\n".to_owned();
    text.push_str("[topology]\nsite = [\n");
    for (name, region, racks, _) in &sites {
        let racks = if racks.is_empty() { String::new() } else { format!(", racks = {racks:?}") };
        let _ = writeln!(text, "    {{ name = {name:?}, region = {region:?}{racks} }},");
    }
    text.push_str("    { name = \"users\", region = \"users\" },\n]\n");
    if shape.systems.has(System::Hbase) {
        text.push_str("# HBase's daemons exit by design when their session expires.\n");
        text.push_str(
            "restart = { hbase-master = \"systemd\", hbase-regionserver = \"systemd\" }\n",
        );
    }

    // Only distances from the main site are known. Other pairs get the longest of them.
    let farthest = sites.iter().filter_map(|site| site.3).fold(USERS_KM, u64::max);
    let _ = write!(text, "\n[network.wan]\n{}", latency(farthest));
    for (name, km) in sites.iter().filter_map(|site| Some((site.0, site.3?))) {
        let gbit_s = match name {
            "partner" => design.planned.partner_gbit_s,
            "remote" => design.planned.remote_gbit_s,
            // A witness stores data only for Kudu, and then has a link like the partner's.
            _ => design.planned.partner_gbit_s.filter(|_| shape.systems.has(System::Kudu)),
        };
        if km != farthest || km <= design.region_km || gbit_s.is_some() {
            let _ = write!(text, "\n[[network.pair]]\nbetween = [\"main\", {name:?}]\n");
            text.push_str(&latency(km));
            text.extend(gbit_s.map(bandwidth));
        }
    }
    text
}

fn latency(km: u64) -> String {
    let least = one_way_latency(km);
    let [least, excess] = [least, least.scaled(1, 25)].map(duration_text);
    format!("latency_min = {least:?}      # {km} km\nlatency_excess_mean = {excess:?}\n")
}

fn bandwidth(gbit_s: f64) -> String {
    let bytes_s = whole(gbit_s * 125e6);
    format!("bandwidth = {bytes_s}      # bytes per second: the link delivers {gbit_s:.3} Gbit/s\n")
}

/// Processes of one role, which are placed round-robin on the targets in `on`.
struct Entry {
    count: usize,
    on: Vec<String>,
    group: String,
}

impl Entry {
    fn text(&self) -> String {
        let Entry { count, on, group } = self;
        let mut text = format!("{{ count = {count}");
        match &on[..] {
            [] => {}
            [one] => text.push_str(&format!(", on = {one:?}")),
            _ => text.push_str(&format!(", on = {on:?}")),
        }
        if !group.is_empty() {
            text.push_str(&format!(", group = {group:?}"));
        }
        text + " }"
    }
}

/// The entries of `[topology.roles]`, in the order in which roles are first added.
#[derive(Default)]
struct Roles(Vec<(&'static str, Vec<Entry>)>);

impl Roles {
    fn add(&mut self, role: &'static str, count: usize, on: &[String], group: &str) {
        let entry = Entry { count, on: on.to_vec(), group: group.to_owned() };
        match self.0.iter_mut().find(|(known, _)| *known == role) {
            Some((_, entries)) => entries.push(entry),
            None => self.0.push((role, vec![entry])),
        }
    }

    /// One process in each of `racks`.
    fn in_racks(&mut self, role: &'static str, racks: &[&str], group: &str) {
        // A list is used round-robin, so its repeats can be left out.
        let repeats =
            |period: &usize| (*period..racks.len()).all(|at| racks[at] == racks[at - period]);
        let period = (1..racks.len()).find(repeats).unwrap_or(racks.len());
        let on = Vec::from_iter(racks[..period].iter().map(|rack| format!("rack:{rack}")));
        self.add(role, racks.len(), &on, group);
    }

    fn beside_datanodes(&mut self, role: &'static str, numbers: &[usize], group: &str) {
        let on = Vec::from_iter(numbers.iter().map(|number| format!("host:dn{number}")));
        self.add(role, on.len(), &on, group);
    }

    fn beside_users(&mut self, role: &'static str, count: usize, group: &str) {
        self.add(role, count, &["site:users".to_owned()], group);
    }

    fn text(&self) -> String {
        let mut text = "[topology.roles]\n".to_owned();
        for (role, entries) in &self.0 {
            let entries = Vec::from_iter(entries.iter().map(Entry::text));
            let _ = match &entries[..] {
                [one] if role.len() + one.len() < 98 => writeln!(text, "{role} = {one}"),
                _ => writeln!(text, "{role} = [\n    {},\n]", entries.join(",\n    ")),
            };
        }
        text
    }
}

/// Where one process of a design runs.
#[derive(Clone, Debug)]
pub struct Placed {
    pub role: &'static str,
    /// `rack:NAME`, `host:DATANODE` or `site:users`.
    pub on: String,
    pub group: String,
}

/// Every process but the ZKFCs, which follow their NameNodes.
pub(crate) fn placement(design: &DesignParams<'_>) -> Vec<Placed> {
    let mut processes = Vec::new();
    for (role, entries) in all_roles(design).0 {
        for Entry { count, on, group } in entries {
            let targets = on.iter().cycle().take(count);
            processes.extend(targets.map(|on| Placed {
                role,
                on: on.clone(),
                group: group.clone(),
            }));
        }
    }
    processes
}

pub(super) fn roles(design: &DesignParams<'_>) -> String {
    all_roles(design).text()
}

fn all_roles(design: &DesignParams<'_>) -> Roles {
    let (mut roles, home) = (Roles::default(), Cluster::home(design));
    let is_spread = design.shape.home != Home::SingleSite;
    add_cluster(&mut roles, design, &home, 0, is_spread);
    if design.shape.standby.is_some() {
        // Topics have the same replication factor in both clusters.
        let brokers = if is_spread { &["d", "e", "f", "d"] } else { Cluster::REMOTE.brokers };
        add_cluster(
            &mut roles,
            design,
            &Cluster { brokers, ..Cluster::REMOTE },
            home.datanodes.len(),
            false,
        );
        add_site_failover(&mut roles, design, &home);
    }
    if design.shape.is_replicated() {
        add_replication(&mut roles, design);
    }
    if design.shape.systems.has(System::Metastore) {
        add_metastore(&mut roles, design, &home);
    }
    if is_spread && design.planned.has_tie_breaker {
        roles.in_racks("tie-breaker", &["a", "b", "w"], "");
    }
    roles
}

/// `datanodes_before` is the number of DataNodes in earlier clusters.
fn add_cluster(
    roles: &mut Roles,
    design: &DesignParams<'_>,
    cluster: &Cluster,
    datanodes_before: usize,
    is_spread: bool,
) {
    let (systems, Cluster { group, masters, .. }) = (design.shape.systems, cluster);
    // The Metastores have no group, and must find the only cluster.
    let shared = if design.shape.standby.is_some() { group } else { "" };
    let numbers = Vec::from_iter((1..=cluster.datanodes.len()).map(|at| datanodes_before + at));
    let workers = if is_spread { 4 } else { 3 };
    let is_remote = 0 < datanodes_before;

    if systems.has_namenodes() || design.has_kafka_on_zookeeper {
        roles.in_racks("zookeeper", cluster.quorum, shared);
    }
    if systems.has_namenodes() {
        roles.in_racks("journalnode", cluster.quorum, shared);
        roles.in_racks("namenode", masters, group);
        roles.add("zkfc", masters.len(), &[], group);
        roles.in_racks("datanode", cluster.datanodes, shared);
    }
    if design.has_snapshots() && (!is_remote || design.shape.is_active_active()) {
        roles.in_racks("snapshot-policy", &[cluster.jobs], group);
    }
    if systems.has(System::Hbase) {
        let first = if is_spread { 0 } else { numbers.len() - workers };
        roles.in_racks("hbase-master", masters, group);
        roles.beside_datanodes("hbase-regionserver", &numbers[first..][..workers], group);
    }
    if systems.has(System::Kafka) {
        if !design.has_kafka_on_zookeeper {
            roles.in_racks("kafka-controller", cluster.voters, group);
        }
        roles.in_racks("kafka-broker", cluster.brokers, group);
    }
    if systems.has(System::Kudu) {
        roles.in_racks("kudu-master", cluster.voters, group);
        roles.in_racks("kudu-tserver", cluster.tablet_servers, group);
    }
    if systems.has(System::Yarn) {
        roles.in_racks("resourcemanager", masters, group);
        roles.beside_datanodes("nodemanager", &numbers[..workers], group);
    }
    if systems.has(System::Hive) {
        roles.in_racks("hiveserver2", masters, shared);
        roles.beside_users("hiveserver2-proxy", 1, shared);
    }
    if systems.has(System::Impala) {
        add_impala(roles, cluster, &numbers, shared, is_spread);
    }
    if design.has_kerberos {
        roles.in_racks("kdc", masters, shared);
    }
}

/// A stretched Impala cluster stays down after a partition between its statestoreds
/// (docs/upstream-bugs/README.md), so each half of a spread cluster gets its own.
fn add_impala(
    roles: &mut Roles,
    cluster: &Cluster,
    numbers: &[usize],
    group: &str,
    is_spread: bool,
) {
    if is_spread {
        for (half, name) in ["first-half", "second-half"].into_iter().enumerate() {
            for role in ["statestored", "catalogd"] {
                roles.in_racks(role, &[cluster.datanodes[half]; 2], name);
            }
            roles.beside_datanodes("impalad", &[numbers[half], numbers[half + 2]], name);
        }
    } else {
        roles.in_racks("statestored", cluster.masters, group);
        roles.in_racks("catalogd", cluster.masters, group);
        roles.beside_datanodes("impalad", &numbers[..3], group);
    }
    roles.beside_users("impala-proxy", 1, group);
}

/// The groups of applications that move between sites.
pub(super) fn user_groups(design: &DesignParams<'_>) -> &'static [&'static str] {
    if design.shape.is_active_active() { &["data", "data-remote"] } else { &["data"] }
}

/// The rack from which a script can still act when the main site is gone.
fn controller_rack(design: &DesignParams<'_>) -> &'static str {
    if design.shape.has_witness() { "w" } else { Cluster::REMOTE.jobs }
}

fn add_site_failover(roles: &mut Roles, design: &DesignParams<'_>, home: &Cluster) {
    let (shape, groups) = (&design.shape, user_groups(design));
    for group in groups {
        if shape.systems.has_namenodes() {
            roles.beside_users("namenode-name", 2, group);
        }
        if shape.systems.has(System::Kudu) {
            roles.beside_users("kudu-master-name", 3, group);
        }
    }
    if shape.systems.has(System::Impala) {
        roles.beside_users("impala-name", 1, "data");
    }

    // The operators' monitors give the scripts a second opinion, and take over if they are lost.
    let racks = [controller_rack(design), if shape.has_witness() { "w" } else { home.jobs }];
    for (group, rack) in groups.iter().zip(racks).filter(|_| shape.is_automatic()) {
        roles.in_racks("site-failover", &[rack], group);
    }
    groups.iter().for_each(|group| roles.beside_users("site-failover", 1, group));

    if shape.has_leases() {
        // A majority of the arbiters must survive the loss of the home region.
        let first = match shape.home {
            Home::SingleSite => format!("rack:{}", home.jobs),
            _ if design.witness_km <= design.region_km => "site:users".to_owned(),
            Home::Stretched { .. } | Home::ThreeRegions { .. } => "rack:b".to_owned(),
        };
        roles.add("lease-arbiter", 3, &[first, "rack:f".to_owned(), "rack:w".to_owned()], "");
    }
}

/// A job runs in its target's group. Those in the main site serve a failback or a second writer.
fn add_replication(roles: &mut Roles, design: &DesignParams<'_>) {
    const JOBS: [(System, &str); 4] = [
        (System::Hdfs, "distcp"),
        (System::Hbase, "hbase-replication"),
        (System::Kafka, "mirrormaker"),
        (System::Kudu, "kudu-backup"),
    ];
    for (_, role) in JOBS.into_iter().filter(|(system, _)| design.shape.systems.has(*system)) {
        roles.in_racks(role, &["d"], "remote");
        roles.in_racks(role, &["a"], "main");
    }
}

fn add_metastore(roles: &mut Roles, design: &DesignParams<'_>, home: &Cluster) {
    let shape = &design.shape;
    let remote: &[&str] = if shape.standby.is_some() { &["d", "e"] } else { &[] };
    roles.in_racks("metastore", &[home.masters, remote].concat(), "");
    roles.beside_users("database-address", 1, "");
    if shape.has_group_replication() {
        return roles.in_racks("database", home.voters, "");
    }

    // After the loss of one half, commits need a replica even if the remote site runs none.
    let witness: &[&str] = if shape.has_strict_semi_sync() { &["w"] } else { &[] };
    let racks = [home.masters, &remote[..remote.len().min(1)], witness].concat();
    roles.in_racks("database", &racks, "");
    let manager = if shape.is_automatic() { controller_rack(design) } else { home.jobs };
    roles.in_racks("database-manager", &[manager], "");
}
