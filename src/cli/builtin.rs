//! Builtin: the scenarios that come with the program.
//!
//! Here: their text, by the path that names them.
//! Never here: what is in them.
//! Modelled on: -

/// A file of the repository's `scenarios/`, under the path that names it on the command line.
macro_rules! file {
    ($path:literal) => {
        (concat!("builtin/", $path), include_str!(concat!("../../scenarios/", $path)))
    };
}

/// Path and content, in the order in which they are compared. An `include` is looked up beside the
/// including file, here as on the disk.
type Files = &'static [(&'static str, &'static str)];

/// Ways to keep one nameservice up, and what strikes them.
const HDFS: Files = &[
    file!("architectures/base.toml"),
    file!("architectures/tutorial-sshfence.toml"),
    file!("architectures/stock-qjm.toml"),
    file!("architectures/tuned-qjm.toml"),
    file!("architectures/nfs-sshfence.toml"),
    file!("architectures/nfs-no-fencing.toml"),
    file!("architectures/secondary-namenode.toml"),
    file!("disasters/process-kill.toml"),
    file!("disasters/host-power-loss.toml"),
    file!("disasters/freeze-20s.toml"),
    file!("disasters/partition-of-the-active.toml"),
    file!("disasters/partition-of-the-control-plane.toml"),
    file!("disasters/journal-majority-loss.toml"),
];

/// Designs of data centres.
const SITES: Files = &[
    file!("architectures/sites/base.toml"),
    file!("architectures/sites/secondary-namenode.toml"),
    file!("architectures/sites/single-site-ha.toml"),
    file!("architectures/sites/cold-standby.toml"),
    file!("architectures/sites/warm-standby.toml"),
    file!("architectures/sites/active-active.toml"),
    file!("architectures/sites/metro-active-active-remote-warm.toml"),
    file!("architectures/sites/three-city-five-centre.toml"),
];

/// The same with Impala, and users of every service.
const WHOLE: Files = &[
    file!("architectures/whole/base.toml"),
    file!("architectures/whole/secondary-namenode.toml"),
    file!("architectures/whole/single-site-ha.toml"),
    file!("architectures/whole/cold-standby.toml"),
    file!("architectures/whole/warm-standby.toml"),
    file!("architectures/whole/active-active.toml"),
    file!("architectures/whole/metro-active-active-remote-warm.toml"),
    file!("architectures/whole/three-city-five-centre.toml"),
];

/// What strikes data centres.
const DISASTERS: Files = &[
    file!("disasters/sites/namenode-host.toml"),
    file!("disasters/sites/both-namenodes.toml"),
    file!("disasters/sites/failover-at-peak.toml"),
    file!("disasters/sites/database-host.toml"),
    file!("disasters/sites/two-disks.toml"),
    file!("disasters/database/corruption-found-after-an-hour.toml"),
    file!("disasters/sites/files-deleted.toml"),
    file!("disasters/sites/rack-loss.toml"),
    file!("disasters/sites/site-outage.toml"),
    file!("disasters/sites/site-returns.toml"),
    file!("disasters/sites/site-loss.toml"),
    file!("disasters/sites/site-loss-ragged.toml"),
    file!("disasters/sites/site-loss-after-witness.toml"),
    file!("disasters/sites/city-loss.toml"),
    file!("disasters/sites/main-isolated.toml"),
    file!("disasters/sites/metro-cut.toml"),
    file!("disasters/sites/watchers-cut.toml"),
    file!("disasters/sites/wan-cut.toml"),
    file!("disasters/sites/wan-cut-one-way.toml"),
    file!("disasters/sites/wan-flaps.toml"),
];

/// The process and the host of each daemon; those of NameNodes and databases are among the others.
const DAEMONS: Files = &[
    file!("disasters/daemons/zookeeper-kill.toml"),
    file!("disasters/daemons/zookeeper-host.toml"),
    file!("disasters/daemons/journalnode-kill.toml"),
    file!("disasters/daemons/journalnode-host.toml"),
    file!("disasters/daemons/namenode-kill.toml"),
    file!("disasters/daemons/zkfc-kill.toml"),
    file!("disasters/daemons/datanode-kill.toml"),
    file!("disasters/daemons/datanode-host.toml"),
    file!("disasters/daemons/database-kill.toml"),
    file!("disasters/daemons/metastore-kill.toml"),
    file!("disasters/daemons/metastore-host.toml"),
    file!("disasters/daemons/statestored-kill.toml"),
    file!("disasters/daemons/statestored-host.toml"),
    file!("disasters/daemons/catalogd-kill.toml"),
    file!("disasters/daemons/catalogd-host.toml"),
    file!("disasters/daemons/impalad-kill.toml"),
    file!("disasters/daemons/impalad-host.toml"),
    file!("disasters/daemons/kudu-master-kill.toml"),
    file!("disasters/daemons/kudu-master-host.toml"),
    file!("disasters/daemons/tablet-server-kill.toml"),
    file!("disasters/daemons/tablet-server-host.toml"),
];

/// What a mistake costs, and what gives files back.
const MISTAKES: Files = &[
    file!("architectures/deleted-files/base.toml"),
    file!("architectures/deleted-files/nothing.toml"),
    file!("architectures/deleted-files/trash.toml"),
    file!("architectures/deleted-files/snapshots.toml"),
    file!("architectures/deleted-files/other-site.toml"),
    file!("architectures/deleted-files/snapshots-and-other-site.toml"),
    file!("disasters/sites/files-deleted.toml"),
    file!("disasters/sites/files-removed.toml"),
];

/// Two sites that both take files: from copies, or from writers; and the way back.
const INGEST: Files = &[
    file!("architectures/sites/base.toml"),
    file!("architectures/sites/active-active.toml"),
    file!("architectures/sites/active-active-dual-ingest.toml"),
    file!("disasters/sites/site-outage.toml"),
    file!("disasters/sites/site-loss.toml"),
    file!("disasters/sites/site-returns.toml"),
    file!("disasters/sites/main-isolated.toml"),
    file!("disasters/sites/watchers-cut.toml"),
];

/// Ways to lead users to another site.
const SWITCHING: Files = &[
    file!("architectures/switching/base.toml"),
    file!("architectures/switching/names.toml"),
    file!("architectures/switching/names-kept-too-long.toml"),
    file!("architectures/switching/addresses.toml"),
    file!("architectures/switching/gslb.toml"),
    file!("disasters/sites/site-outage.toml"),
    file!("disasters/sites/site-loss.toml"),
    file!("disasters/sites/main-isolated.toml"),
];

/// Ways to keep a database up.
const DATABASE: Files = &[
    file!("architectures/database/mysql-async.toml"),
    file!("architectures/database/mysql-group-replication.toml"),
    file!("architectures/database/mysql-semisync.toml"),
    file!("architectures/database/postgres-sync.toml"),
    file!("disasters/database/corruption-found-after-an-hour.toml"),
    file!("disasters/database/database-loss.toml"),
    file!("disasters/database/freeze-20s.toml"),
    file!("disasters/database/host-power-loss.toml"),
    file!("disasters/database/partition.toml"),
    file!("disasters/database/power-loss-while-replicas-lag.toml"),
    file!("disasters/database/process-kill.toml"),
    file!("disasters/database/process-stop.toml"),
    file!("disasters/database/slow-disk.toml"),
];

/// Ways to a Metastore.
const METASTORE: Files = &[
    file!("architectures/hms/hms-uri-list.toml"),
    file!("architectures/hms/hms-active-standby-dns.toml"),
    file!("architectures/hms/hms-active-standby-vip.toml"),
    file!("architectures/hms/hms-load-balanced.toml"),
    file!("architectures/hms/hms-lvs.toml"),
    file!("architectures/hms/hms-local.toml"),
    file!("architectures/hms/hms-on-kudu.toml"),
    file!("disasters/hms/database-kill.toml"),
    file!("disasters/hms/metastore-cut-from-database.toml"),
    file!("disasters/hms/metastore-freeze.toml"),
    file!("disasters/hms/metastore-host-power-loss.toml"),
    file!("disasters/hms/metastore-host-silent.toml"),
    file!("disasters/hms/metastore-kill.toml"),
    file!("disasters/hms/metastore-stop.toml"),
];

/// Who is a member of an Impala.
const MEMBERSHIP: Files = &[
    file!("architectures/membership/statestore-single.toml"),
    file!("architectures/membership/statestore-gossip.toml"),
    file!("architectures/membership/statestore-ha.toml"),
    file!("architectures/membership/statestore-phi.toml"),
    file!("architectures/membership/statestore-shared-storage.toml"),
    file!("disasters/membership/freeze-20s.toml"),
    file!("disasters/membership/impalad-host-silent.toml"),
    file!("disasters/membership/impalad-kill.toml"),
    file!("disasters/membership/impalad-silent-without-statestored.toml"),
    file!("disasters/membership/partition-of-the-impalads.toml"),
    file!("disasters/membership/statestored-host-power-loss.toml"),
    file!("disasters/membership/statestored-kill.toml"),
    file!("disasters/membership/statestored-stop.toml"),
];

/// What each daemon's failure costs each service of a whole stack.
const STACK: Files = &[
    file!("architectures/full-stack.toml"),
    file!("disasters/stack/catalogd-kill.toml"),
    file!("disasters/stack/database-host-power-loss.toml"),
    file!("disasters/stack/database-kill.toml"),
    file!("disasters/stack/database-power-loss-behind-a-cut.toml"),
    file!("disasters/stack/datanode-kill.toml"),
    file!("disasters/stack/datanode-stop.toml"),
    file!("disasters/stack/impalad-host-silent.toml"),
    file!("disasters/stack/impalad-kill.toml"),
    file!("disasters/stack/metastore-host-silent.toml"),
    file!("disasters/stack/metastore-kill.toml"),
    file!("disasters/stack/namenode-host-power-loss.toml"),
    file!("disasters/stack/namenode-kill.toml"),
    file!("disasters/stack/rack-power-loss.toml"),
    file!("disasters/stack/statestored-kill.toml"),
];

/// What can be compared by name; the first if nothing is said.
const FAMILIES: [(&str, &[Files]); 10] = [
    ("whole", &[WHOLE, DISASTERS, DAEMONS]),
    ("sites", &[SITES, DISASTERS]),
    ("ingest", &[INGEST]),
    ("switching", &[SWITCHING]),
    ("mistakes", &[MISTAKES]),
    ("hdfs", &[HDFS]),
    ("database", &[DATABASE]),
    ("metastore", &[METASTORE]),
    ("membership", &[MEMBERSHIP]),
    ("stack", &[STACK]),
];

/// The content of a file that comes with the program.
pub(super) fn read(path: &str) -> Option<&'static str> {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            ".." => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    let path = parts.join("/");
    let mut files = FAMILIES.iter().flat_map(|(_, files)| *files).copied().flatten();
    files.find(|(name, _)| *name == path).map(|(_, content)| *content)
}

/// The designs of a family, then its disasters; none: it is no family.
pub(super) fn family(name: &str) -> Option<Vec<String>> {
    let (_, files) = FAMILIES.iter().find(|(family, _)| *family == name)?;
    let files = files.iter().copied().flatten();
    let files = files.filter(|(name, _)| !name.ends_with("/base.toml"));
    Some(files.map(|(name, _)| (*name).to_string()).collect())
}

/// Everything that comes with the program, family by family.
pub(super) fn all() -> Vec<String> {
    let mut all: Vec<String> = Vec::new();
    for file in FAMILIES.iter().filter_map(|(name, _)| family(name)).flatten() {
        if !all.contains(&file) {
            all.push(file);
        }
    }
    all
}

/// What `hadr compare` compares: files, and the members of families that are named among them.
pub(super) fn compared(files: &[String]) -> Vec<String> {
    let first = [FAMILIES[0].0.to_string()];
    let files = if files.is_empty() { &first } else { files };
    let members = |file: &String| family(file).unwrap_or_else(|| vec![file.clone()]);
    let mut all: Vec<String> = Vec::new();
    for file in files.iter().flat_map(members) {
        if !all.contains(&file) {
            all.push(file); // families share some
        }
    }
    all
}
