//! The importer for HDFS, ZooKeeper, Hive, Impala, and their databases and load balancers.
//!
//! These systems share one importer because their files refer to each other.

use hadr_scenario::syntax::diagnostic::{Diagnostic, SpannedError, shortened};

use crate::cluster::{ImportedProcess, derive};
use crate::flags::{
    BACKUP_MASTERS, CLUSTER_EXPORT, CORE_SITE, ENV_FILE, HAPROXY_CFG, HBASE_SITE, HDFS_RBF_SITE,
    HDFS_SITE, HIVE_SITE, IMPALA_FLAGS, KEEPALIVED_CONF, MY_CNF, ORCHESTRATOR_CONF, PATRONI_YML,
    REGIONSERVERS, WORKERS, YARN_SITE, ZOO_CFG,
};
use crate::gather::{Gathered, gather};
use crate::importer::{Draft, Importer};
use crate::options::is_mysql_only;
use crate::{datanodes, patroni, zoo_cfg};

/// The importer for HDFS, ZooKeeper, Hive, Impala, and their databases and load balancers.
pub const IMPORTER: Importer = Importer::new(
    &[
        CORE_SITE,
        HDFS_SITE,
        HDFS_RBF_SITE,
        HIVE_SITE,
        ENV_FILE,
        MY_CNF,
        PATRONI_YML,
        ORCHESTRATOR_CONF,
        HAPROXY_CFG,
        KEEPALIVED_CONF,
        IMPALA_FLAGS,
        ZOO_CFG,
        YARN_SITE,
        HBASE_SITE,
        REGIONSERVERS,
        BACKUP_MASTERS,
        WORKERS,
        CLUSTER_EXPORT,
    ],
    read,
);

fn read(draft: &mut Draft<'_>) -> Result<(), Diagnostic> {
    let gathered = gather(draft)?;
    draft.read_hosts()?;
    build(draft, gathered).map_err(|mut error| {
        // Notes are not shown after an error.
        if let Some(place) = draft.rootless_files.first() {
            let file = draft.sources.name(place.source);
            let remark = format!("{file} also needs <configuration> around its properties");
            error.hint = Some(Vec::from_iter(error.hint.into_iter().chain([remark])).join("; "));
        }
        draft.diagnostic(error)
    })
}

/// Derives the cluster from the parsed files.
fn build(draft: &mut Draft<'_>, gathered: Gathered) -> Result<(), SpannedError> {
    let Gathered { mut keys, yarn, hbase, zoo, mut stack, workers, export } = gathered;
    let (table, vocabulary) = (&draft.table, draft.vocabulary);
    let mut cluster = std::mem::take(&mut draft.cluster);
    let servers = zoo_cfg::read_servers(&zoo)?;
    let is_alone = draft.inputs.files().count() == 1;
    let has_foreign_vip = stack.leave_out_foreign_vip(&mut cluster, is_alone);
    let has_others = has_foreign_vip && keys.properties.is_empty()
        || !yarn.properties.is_empty()
        || hbase.is_some()
        || !export.brokers.is_empty();
    let has_hadoop =
        !keys.properties.is_empty() && (!has_others || crate::yarn::describes_hdfs(&keys));
    let is_standalone = zoo_cfg::is_standalone(&zoo, has_hadoop);
    let servers = Some(servers).filter(|servers| !servers.is_empty() || is_standalone);
    cluster.has_zoo_cfg = !zoo.is_empty();
    cluster.zoo_cfg_start = zoo.iter().map(|line| line.place).min().unwrap_or_default();
    if stack.is_empty() && !has_others || has_hadoop || cluster.has_zoo_cfg {
        let routers = crate::routers::Routers::find(&mut keys);
        let hdfs = if has_hadoop { &mut keys } else { &mut Default::default() };
        cluster = derive(cluster, hdfs, servers, table)?;
        if let Some(routers) = routers {
            cluster = routers.add(cluster, &mut keys, table)?;
        }
    }
    for (role, host, place) in export.impala_daemons {
        cluster.facts.state(&table.host(&host, place)?, ImportedProcess::new(role), place);
    }
    if !stack.is_empty() {
        cluster = stack.add(cluster, table)?;
    }
    if let Some(line) = stack.my_cnf.iter().flatten().find(|line| is_mysql_only(&line.key)) {
        cluster.is_mysql = true;
        cluster.note(
            line.place,
            &format!("{} is a MySQL option; using the defaults of MySQL 8.4", shortened(&line.key)),
        );
    }
    let balanced = stack.settings(&mut cluster, table, vocabulary)?;
    datanodes::add(&mut cluster, &workers, table)?;
    let node_managers =
        if export.node_managers.is_empty() { workers } else { export.node_managers };
    crate::yarn::add(&mut cluster, &mut keys, yarn, &node_managers, table)?;
    cluster.has_streams = keys.properties.keys().any(|key| key.contains(".replace-datanode-on-"));
    let unread = stack.haproxy.map(|balancers| balancers.unread).unwrap_or_default();
    let keepalived = stack.keepalived.map(|found| found.lines(&mut cluster));
    let others = [
        ("mysql", stack.my_cnf.unwrap_or_default()),
        ("mysql", stack.manager.unwrap_or_default()),
        ("postgresql", stack.patroni.map(patroni::settings).unwrap_or_default()),
        ("haproxy", [balanced, unread].concat()),
        ("keepalived", keepalived.unwrap_or_default()),
        ("hive", stack.derived),
        ("impala", stack.flags.unwrap_or_default()),
        ("zookeeper", zoo),
    ];
    draft.settings.extend(others);
    draft.properties = [keys, stack.hive.unwrap_or_default()];
    draft.cluster = cluster;
    hbase.map_or(Ok(()), |hbase| hbase.add(draft))?;
    crate::kafka::add_exported(draft, &export.brokers)
}
