//! Follows a service's requests from server to server, to the first need that is not met.
//!
//! A dependency is named only where the service needs it in its present state. For example, HDFS
//! needs ZooKeeper only while no NameNode is active.

use hadr_core::history::{EventName, Role};
use hadr_core::model::Placed;
use hadr_hms::service_keys::{ACTIVE_PASSIVE, DISCOVERY};
use hadr_status::{Outlook, Report, Shortfall, Store, View, Wait};
use hadr_zookeeper::keys::{ORACLE_PATH, RECONFIG_ENABLED};

use super::hdfs::{self, Need};
use super::servers::{
    Check, Servers, authentication, disk, is_latest, may_end, needs_repair, started,
};
use super::service_of;
use super::stores::{BROKER, DATANODE, ELASTICSEARCH, REGION_SERVER, TSERVER};

pub(super) fn waits(
    view: &dyn View,
    client: &Placed,
    shortfalls: &[(Store, Shortfall)],
) -> Option<Wait> {
    // The data plane needs its master only to move a shard.
    let needs_master = shortfalls.iter().any(|(store, found)| {
        store.role != DATANODE && (found.total == 0 || found.stranded < found.unavailable)
    });
    let servers = |role| Servers::of(view, client, role);
    let result = match service_of(client) {
        "zk-write" | "zk-read" | "zk-shared" | "zk-session" => zookeeper(view, client),
        "hdfs-meta-read" => hdfs::client(view, client, Need::ReadNamespace),
        "hdfs-meta-write" | "hdfs-first-write" | "hdfs-shared" | "hdfs-bulk-write" => {
            hdfs::client(view, client, Need::WriteNamespace)
        }
        "hdfs-read" | "hdfs-write" | "hdfs-stream" => hdfs::client(view, client, Need::Files),
        "hms-ddl" => metastore(view, client, true),
        "hms-alter" => metastore(view, client, false),
        "hive-insert" => metastore(view, client, false).and_then(|()| table_lock(view, client)),
        "hive-query" => hive(view, client, false),
        "hive-ddl" => hive(view, client, true),
        "sql-query" | "sql-describe" | "sql-first-query" | "sql-ddl" | "sql-insert" => {
            impala(view, client)
        }
        "kudu-upsert" => kudu(view, client),
        "yarn-submit" => yarn(view, client),
        "yarn-job" => yarn(view, client).and_then(|()| servers("nodemanager").any()),
        "kerberos-login" => servers("kdc").any(),
        "kerberos-admin" => primary_kdc(view, &servers("kdc")),
        "kafka-produce" if !needs_master => servers(BROKER).any(),
        "kafka-produce" | "kafka-admin" => kafka(view, client),
        "etcd-read" | "etcd-write" => raft(view, client, "etcd"),
        "kube-api-read" | "kube-api-write" => kubernetes(view, client, &[]),
        "kube-job" => kubernetes(view, client, &["kube-controller-manager", "kube-scheduler"]),
        "kube-pod-http" => servers("kube-app").any(),
        "hbase-read" | "hbase-write" => hbase(view, client, needs_master),
        "hbase-admin" => hbase(view, client, true),
        "es-search" if !needs_master => servers(ELASTICSEARCH).any(),
        "es-search" | "es-index" | "es-admin" => elasticsearch(view, client),
        _ => Ok(()),
    };
    result.and_then(|()| authentication(view, client)).err()
}

/// The progress of the operators or automation that can move the client to another site.
pub(super) fn site_failover(view: &dyn View, client: &Placed) -> Vec<Wait> {
    const ENDS: [&str; 3] = ["sites/switched", "sites/stands-down", "sites/aborted"];
    let stage = |controller| {
        if is_latest(view, controller, "sites/leads", &ENDS) {
            Some("the runbook of the site failover")
        } else {
            is_latest(view, controller, "sites/paged", &ENDS)
                .then_some("an operator's decision to fail the site over")
        }
    };
    let mut controllers = Servers::of(view, client, "site-failover");
    // Any group's runbook promotes the database that all Metastores share.
    if controllers.all.is_empty()
        && matches!(&*client.role, "hms-client" | "jdbc-client" | "sql-ddl-client")
    {
        controllers.all = view.population().of_role("site-failover").collect();
    }
    controllers.running().filter_map(stage).map(|what| Wait::new(Outlook::Remedy, what)).collect()
}

pub(super) fn zookeeper(view: &dyn View, user: &Placed) -> Check {
    let servers = Servers::of(view, user, "zookeeper");
    servers.any()?;
    if servers.holder(Role::Leader).or_else(|| servers.holder(Role::Follower)).is_some() {
        return servers.disks();
    }
    let counts_all_votes = servers.all.iter().all(|Placed { config, .. }| {
        !config.get(RECONFIG_ENABLED)
            && config.get(ORACLE_PATH).is_empty()
            && (0..=u8::MAX).all(|group| config.written(&format!("group.{group}")).is_none())
    });
    if counts_all_votes {
        servers.quorum()?;
        servers.disks()?;
    }
    servers.leader(Role::Leader).map(drop)
}

/// Fails if an elector has been disconnected since before ZooKeeper lost its data. A server refuses
/// a client that has seen a later zxid, so the elector never learns that its session is gone.
pub(super) fn reconnection(view: &dyn View, elector: &Placed, lost: &str, ends: &[&str]) -> Check {
    let lost_at = view.last_event(elector.process, EventName::named(lost));
    let leader = Servers::of(view, elector, "zookeeper").holder(Role::Leader);
    let is_behind = leader.is_some_and(|Placed { process, .. }| {
        view.is_erased(*process) && lost_at < Some(view.world().started_at(*process))
    });
    if is_behind && is_latest(view, elector, lost, ends) {
        return needs_repair(format!(
            "{} to rejoin the election (it has been disconnected since ZooKeeper lost its data)",
            elector.name
        ));
    }
    Ok(())
}

pub(super) fn raft(view: &dyn View, user: &Placed, role: &'static str) -> Check {
    let servers = Servers::of(view, user, role);
    servers.any()?;
    servers.quorum()?;
    servers.disks()?;
    // A follower forwards requests to its leader.
    servers.through(|server| {
        Servers::of(view, server, role).leader(Role::Leader)?.map_or(Ok(()), |one| disk(view, one))
    })
}

fn database(view: &dyn View, user: &Placed) -> Check {
    Servers::of(view, user, "database-proxy").any()?;
    let servers = Servers::of(view, user, "database");
    servers.any()?;
    let is_group = servers.all.iter().any(|one| {
        one.built_by == "database" && !one.config.get(hadr_rdbms::keys::GROUP_NAME).is_empty()
    });

    let Some(primary) = servers.holder(Role::Active) else {
        servers.through(|server| started(view, server))?;
        servers.no_holder_cut_off(Role::Active)?;
        if is_group {
            servers.quorum()?;
        } else {
            servers.through(|replica| promotion(view, replica))?;
        }
        return servers.leader(Role::Active).map(drop);
    };
    disk(view, primary)?;
    // A commit that waits for a replica holds its locks, so it comes first.
    for report in view.reports(primary.process).into_iter().rev() {
        if let Report::ReplicaWaits(1..) = report {
            return may_end(format!("a replica to confirm the commits of {}", primary.name));
        }
        if let Report::LockWaits(sessions @ 1..) = report {
            return may_end(format!(
                "a row lock on {} (sessions waiting: {sessions})",
                primary.name
            ));
        }
    }
    if is_group { servers.quorum() } else { Ok(()) }
}

/// Fails if nothing is left that could promote a database replica.
fn promotion(view: &dyn View, replica: &Placed) -> Check {
    let has = |role: &&str| view.population().of_role(role).next().is_some();
    match ["patroni", "database-manager", "masterha-manager", "site-failover"].into_iter().find(has)
    {
        Some("patroni") => zookeeper(view, replica),
        Some(manager) => Servers::of(view, replica, manager).any(),
        None => needs_repair("an operator to promote a database server (none is the primary)"),
    }
}

fn metastore(view: &dyn View, user: &Placed, creates_directories: bool) -> Check {
    let backends = |server: &Placed| {
        match view.metastore_store() {
            TSERVER => kudu(view, server)?,
            REGION_SERVER => hbase(view, server, false)?,
            _ => database(view, server)?,
        }
        if creates_directories {
            hdfs::file_system(view, server, Need::WriteNamespace)
        } else {
            Ok(())
        }
    };
    let servers = Servers::of(view, user, "metastore");
    if servers.all.is_empty() {
        return backends(user); // An embedded Metastore.
    }
    Servers::of(view, user, "metastore-proxy").any()?;
    Servers::of(view, user, "metastore-lvs").any()?;
    servers.through(backends)
}

fn table_lock(view: &dyn View, client: &Placed) -> Check {
    if view.reports(client.process).iter().any(|one| matches!(one, Report::LockWaits(1..))) {
        return may_end("a table lock that another Hive transaction holds");
    }
    Ok(())
}

fn hive(view: &dyn View, client: &Placed, creates_tables: bool) -> Check {
    Servers::of(view, client, "hiveserver2-proxy").any()?;
    let servers = Servers::of(view, client, "hiveserver2");
    servers.through(|server| metastore(view, server, creates_tables))?;
    if servers.all.iter().any(|server| server.config.get(DISCOVERY)) {
        zookeeper(view, client)?;
        if servers.all.iter().all(|server| server.config.get(ACTIVE_PASSIVE)) {
            servers.leader(Role::Active)?;
        }
    }
    Ok(())
}

fn impala(view: &dyn View, client: &Placed) -> Check {
    let service = service_of(client);
    Servers::of(view, client, "impala-proxy").any()?;
    let daemons = Servers::of(view, client, "impalad");
    // A failed query is not retried on another coordinator.
    if !matches!(service, "sql-describe" | "sql-ddl") {
        daemons.reachable().try_for_each(|daemon| executors(view, daemon))?;
    }
    daemons.through(|daemon| {
        if let Err(wait) = started(view, daemon) {
            // A daemon accepts clients once it has the catalog.
            Servers::of(view, daemon, "statestored").any()?;
            Servers::of(view, daemon, "catalogd").leader(Role::Active)?;
            return Err(wait);
        }
        if service != "sql-query" {
            Servers::of(view, daemon, "statestored").any()?;
        }
        if service != "sql-query"
            && let Some(catalog) = Servers::of(view, daemon, "catalogd").leader(Role::Active)?
        {
            metastore(view, catalog, matches!(service, "sql-ddl" | "sql-insert"))?;
        }
        match service {
            "sql-insert" => hdfs::file_system(view, daemon, Need::Files),
            "sql-query" | "sql-first-query" => hdfs::file_system(view, daemon, Need::ReadNamespace),
            _ => Ok(()),
        }
    })
}

/// Fails if a coordinator still schedules queries on a daemon that it cannot reach.
fn executors(view: &dyn View, coordinator: &Placed) -> Check {
    for report in view.reports(coordinator.process) {
        let Report::Executors(all) = report else { continue };
        let mut all = all.iter().filter_map(|id| view.population().all().get(*id as usize));
        if let Some(lost) = all.find(|one| !view.reaches(coordinator.process, one.process)) {
            Servers::of(view, coordinator, "statestored").any()?;
            return may_end(format!("the removal of {} from Impala's membership", lost.name));
        }
    }
    Ok(())
}

fn kudu(view: &dyn View, user: &Placed) -> Check {
    let servers = Servers::of(view, user, TSERVER);
    servers.any()?;
    servers.disks()?;
    let masters = Servers::of(view, user, "kudu-master");
    if masters.holder(Role::Leader).is_none() {
        masters.any()?;
        masters.quorum()?;
    }
    masters.leader(Role::Leader).map(drop)
}

fn yarn(view: &dyn View, client: &Placed) -> Check {
    const AUTOMATIC: &str = "yarn.resourcemanager.ha.automatic-failover.enabled";
    let managers = Servers::of(view, client, "resourcemanager");
    if managers.holder(Role::Active).is_none() && 1 < managers.all.len() {
        managers.through(|manager| {
            if manager
                .config
                .written(AUTOMATIC)
                .is_some_and(|value| value.eq_ignore_ascii_case("false"))
            {
                return needs_repair("an operator's failover (YARN's automatic failover is off)");
            }
            zookeeper(view, manager)?;
            reconnection(view, manager, "rm/neutral", &["rm/won"])?;
            if is_latest(view, manager, "rm/promotion-failed", &["rm/active"]) {
                return may_end(format!(
                    "{} to become active (its last attempt failed)",
                    manager.name
                ));
            }
            Ok(())
        })?;
    }
    managers.leader(Role::Active).map(drop)
}

fn primary_kdc(view: &dyn View, kdcs: &Servers<'_>) -> Check {
    kdcs.any()?;
    let primary = kdcs.leader(Role::Active);
    primary
        .and_then(|kdc| kdc.map_or(Ok(()), |kdc| disk(view, kdc)))
        .or_else(|wait| needs_repair(wait.what))
}

fn kafka(view: &dyn View, client: &Placed) -> Check {
    Servers::of(view, client, BROKER).through(|broker| {
        let voters = Servers::of(view, broker, "kafka-controller");
        if voters.all.is_empty() {
            zookeeper(view, broker)?;
            let controller = Servers::of(view, broker, BROKER).holder(Role::Active);
            return controller.map_or(may_end("the election of a Kafka controller"), |_| Ok(()));
        }
        voters.quorum()?;
        voters.disks()?;
        voters.leader(Role::Active).map(drop)
    })
}

fn kubernetes(view: &dyn View, client: &Placed, components: &[&'static str]) -> Check {
    Servers::of(view, client, "kube-apiserver-proxy").any()?;
    Servers::of(view, client, "kube-apiserver").through(|server| {
        raft(view, server, "etcd")?;
        components
            .iter()
            .try_for_each(|role| Servers::of(view, server, role).leader(Role::Leader).map(drop))
    })
}

fn hbase(view: &dyn View, user: &Placed, needs_master: bool) -> Check {
    Servers::of(view, user, REGION_SERVER).through(|server| {
        hdfs::file_system(view, server, Need::Files)?;
        if needs_master {
            zookeeper(view, server)?;
            Servers::of(view, server, "hbase-master").leader(Role::Active)?;
        }
        Ok(())
    })
}

fn elasticsearch(view: &dyn View, client: &Placed) -> Check {
    Servers::of(view, client, ELASTICSEARCH).through(|node| {
        let mut nodes = Servers::of(view, node, ELASTICSEARCH);
        if nodes.holder(Role::Active).is_some() {
            return nodes.every_disk();
        }
        for report in view.reports(node.process) {
            if let Report::Voters(voters) = report {
                nodes.all.retain(|one| voters.contains(&one.process.0));
                nodes.quorum()?;
                nodes.disks()?;
            }
        }
        may_end("the election of an Elasticsearch master")
    })
}
