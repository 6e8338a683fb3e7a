//! The importer for HDFS, ZooKeeper, Hive, Impala, and their databases and load balancers.
//!
//! These systems share one importer because their files refer to each other.

use hadr_scenario::syntax::diagnostic::{Diagnostic, SpannedError, shortened};
use hadr_scenario::syntax::source::{FILE_BYTES_MAX, read_text};

use crate::cluster::derive;
use crate::environment::Environment;
use crate::importer::{Draft, Importer, SourceFile};
use crate::inputs::FileFlag;
use crate::options::{Line, is_mysql_only, read_flags, read_my_cnf};
use crate::resources::{KeyIndex, Resources};
use crate::stack::Stack;
use crate::xml::read_properties;
use crate::zoo_cfg::{read_lines, read_servers};
use crate::{haproxy, keepalived, patroni, resources, yaml};

const CORE_SITE: FileFlag =
    FileFlag::repeatable("--core-site", "core-site.xml (repeatable; later files take precedence)");
const HDFS_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-site", "hdfs-site.xml (repeatable; later files take precedence)");
const HIVE_SITE: FileFlag = FileFlag::repeatable(
    "--hive-site",
    "hive-site.xml of the Hive Metastore (repeatable; later files take precedence)",
);
const ENV_FILE: FileFlag = FileFlag::repeatable(
    "--env-file",
    "Container environment variables (HDFS-SITE.XML_key=value) in an env file, or in a \
     ConfigMap or Compose file ending in .yaml or .yml (repeatable)",
);
const MY_CNF: FileFlag = FileFlag::repeatable(
    "--my-cnf",
    "my.cnf of the Metastore database (repeatable; files are read in order)",
);
const PATRONI_YML: FileFlag =
    FileFlag::repeatable("--patroni-yml", "patroni.yml (repeat for each PostgreSQL member)");
const ORCHESTRATOR_CONF: FileFlag =
    FileFlag::single("--orchestrator-conf", "orchestrator.conf.json for MySQL failover");
const HAPROXY_CFG: FileFlag = FileFlag::single(
    "--haproxy-cfg",
    "haproxy.cfg of the load balancer for Metastores, Impala daemons or databases",
);
const KEEPALIVED_CONF: FileFlag = FileFlag::single(
    "--keepalived-conf",
    "keepalived.conf for the Metastore's virtual IP address or LVS load balancer",
);
const IMPALA_FLAGS: FileFlag = FileFlag::repeatable(
    "--impala-flags",
    "Flag file of impalad, statestored or catalogd (repeatable)",
);
pub(crate) const ZOO_CFG: FileFlag =
    FileFlag::single("--zoo-cfg", "zoo.cfg of the ZooKeeper ensemble");

/// The importer for HDFS, ZooKeeper, Hive, Impala, and their databases and load balancers.
pub const IMPORTER: Importer = Importer::new(
    &[
        CORE_SITE,
        HDFS_SITE,
        HIVE_SITE,
        ENV_FILE,
        MY_CNF,
        PATRONI_YML,
        ORCHESTRATOR_CONF,
        HAPROXY_CFG,
        KEEPALIVED_CONF,
        IMPALA_FLAGS,
        ZOO_CFG,
    ],
    read,
);

fn read(draft: &mut Draft<'_>) -> Result<(), Diagnostic> {
    let Draft { inputs, reader, vocabulary, .. } = *draft;
    let sources = &mut draft.sources;
    let mut environment = Environment::default();
    for path in inputs.paths(&ENV_FILE) {
        let text = read_text(path, reader, FILE_BYTES_MAX)?;
        let source = sources.add_unquoted(path, &text);
        environment.read(path, source, &text).map_err(|error| sources.diagnostic(error))?;
    }
    let Environment { core_site, hdfs_site, hive_site, mut notes } = environment;
    let has_hive = !(inputs.paths(&HIVE_SITE).is_empty() && hive_site.is_empty());
    let mut remarks = Vec::new();
    let mut read = |flag: &FileFlag, variables: Vec<_>, into: &mut Vec<_>| {
        inputs
            .paths(flag)
            .into_iter()
            .try_for_each(|path| read_properties(path, reader, sources, (into, &mut remarks)))?;
        into.extend(variables);
        Ok::<(), Diagnostic>(())
    };
    let (mut properties, mut hive) = (Vec::new(), Vec::new());
    read(&CORE_SITE, core_site, &mut properties)?;
    notes.extend(resources::load_hdfs_default(&mut properties, &vocabulary.keys_of("hadoop")));
    read(&HDFS_SITE, hdfs_site, &mut properties)?;
    read(&HIVE_SITE, hive_site, &mut hive)?;
    notes.append(&mut remarks);
    draft.notes.append(&mut notes);
    let options = draft.read_files(&MY_CNF)?;
    let members = draft.read_files(&PATRONI_YML)?;
    let manager = draft.read_files(&ORCHESTRATOR_CONF)?;
    let balancers = draft.read_files(&HAPROXY_CFG)?;
    let directors = draft.read_files(&KEEPALIVED_CONF)?;
    let flags = draft.read_files(&IMPALA_FLAGS)?;
    let zoo = draft.read_files(&ZOO_CFG)?;
    let lines = zoo.first().map(|file| read_lines(file.source, &file.text));
    draft.read_hosts()?;
    let work = || -> Result<(), SpannedError> {
        let table = &draft.table;
        let mut keys = Resources::load(properties, &vocabulary.keys_of("hadoop"))?;
        let servers = lines.as_deref().map(read_servers).transpose()?;
        // If the server list is in `dynamicConfigFile`, use the clients' connect string instead.
        let dynamic_config = lines.iter().flatten().find(|line| line.key == "dynamicConfigFile");
        let dynamic_config = dynamic_config.filter(|_| servers.as_ref().is_some_and(Vec::is_empty));
        let note = "dynamicConfigFile is not read; append its server lines to this file";
        draft.notes.extend(dynamic_config.map(|line| (line.place, note.to_string())));
        let servers = servers.filter(|_| dynamic_config.is_none() || keys.properties.is_empty());
        let mut stack = Stack {
            // `MetastoreConf` prefers the newer key name regardless of order.
            hive: has_hive.then(|| Resources::load(hive, &KeyIndex::new())).transpose()?,
            my_cnf: read_all(&options, read_my_cnf)?,
            patroni: read_all(&members, yaml::read)?,
            manager: read_all(&manager, yaml::read)?,
            haproxy: balancers.first().map(|file| haproxy::read(file.source, &file.text)),
            keepalived: directors
                .first()
                .map(|file| keepalived::read(file.source, &file.text))
                .transpose()?,
            flags: read_all(&flags, read_flags)?,
            derived: Vec::new(),
        };
        let cluster = std::mem::take(&mut draft.cluster);
        let mut cluster = match !stack.is_empty() && keys.properties.is_empty() && servers.is_none()
        {
            true => cluster,
            false => derive(cluster, &mut keys, servers, table)?,
        };
        if !stack.is_empty() {
            cluster = stack.add(cluster, table)?;
        }
        if let Some(line) = stack.my_cnf.iter().flatten().find(|line| is_mysql_only(&line.key)) {
            cluster.is_mysql = true;
            cluster.note(
                line.place,
                &format!(
                    "{} is a MySQL option; using the defaults of MySQL 8.4",
                    shortened(&line.key)
                ),
            );
        }
        let balanced = stack.settings(&mut cluster, table, vocabulary)?;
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
            ("zookeeper", lines.unwrap_or_default()),
        ];
        draft.settings.extend(others);
        draft.properties = [keys, stack.hive.unwrap_or_default()];
        draft.cluster = cluster;
        Ok(())
    };
    work().map_err(|error| draft.diagnostic(error))
}

/// Parses and concatenates files. Returns `None` if there are no files.
fn read_all(
    files: &[SourceFile],
    read: fn(usize, &str) -> Result<Vec<Line>, SpannedError>,
) -> Result<Option<Vec<Line>>, SpannedError> {
    let lines = files.iter().map(|file| read(file.source, &file.text));
    let lines = lines.collect::<Result<Vec<_>, _>>()?;
    Ok((!lines.is_empty()).then(|| lines.concat()))
}
