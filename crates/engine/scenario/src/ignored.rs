//! Keeps the names of settings that no model reads, so that results can report them.
//!
//! Their values are never kept, because they may be secrets.

use crate::model::Settings;

/// A key of any `config` section. Its value lists, separated by commas, settings of the real
/// cluster that the scenario leaves out.
pub const LIST_KEY: &str = "hadr.ignored-settings";

/// Parts of names that concern failure detection, failover, replication or durability.
const RELATED: &str = "failover failure failed fenc quorum election elect. leader standby observer \
    .ha. .ha$ ^ha. zkfc zookeeper .zk. journal edit checkpoint safemode heartbeat health liveness \
    lifeline timeout retry retries backoff keepalive keep.alive .ping stale dead replica replace \
    recover restore redundancy placement topology blockreport .lease hedged sync flush durab \
    wsrep galera gtid binlog relay slave semi .wal. ^wal. archive rewind slots watchdog failsafe \
    promot primary master .lag read.only raft consensus statestore discovery callqueue \
    connectionurl timeline log.bin ^pause$ callbacks detect routing.allocation";
/// Every setting of these families concerns availability, except the routine ones.
const AVAILABILITY_FAMILIES: [&str; 3] = ["zookeeper", "haproxy", "keepalived"];
/// Parts of the names of routine settings in those families.
const ROUTINE: &str = "dir$ port$ address$ autopurge 4lw admin. metrics audit ^log$ .log$ \
    tcplog httplog dontlog stats chroot daemon pidfile user$ .group$ .mode$ ^mode$ errorfile \
    email smtp";
/// Parts of the names of credentials and of settings of other systems.
const UNRELATED: &str = "passw .pass$ secret token credential keytab principal keystore \
    truststore .acl .auth$ ^yarn.timeline ^yarn.log ^yarn.scheduler. webapp \
    ^mapred ^hbase.thrift ^hbase.rest ^hbase.coproc ^hbase.master.info ^hbase.master.port \
    ^hbase.zookeeper.property ^zookeeper.znode memstore ^spark. ^tez. ^fs.s3 ^fs.azure \
    ^hive.llap. username journalnode.edits.dir journalnode.http journalnode.rpc bind.host";

/// Whether an unmodelled key of a configuration family may affect a failover, judging by its name.
pub fn is_failover_related(family: &str, key: &str) -> bool {
    let name = format!("^{}$", key.to_lowercase().replace(['_', '-', ' ', '/'], "."));
    let has = |parts: &str| parts.split_whitespace().any(|part| name.contains(part));
    !has(UNRELATED) && (has(RELATED) || AVAILABILITY_FAMILIES.contains(&family) && !has(ROUTINE))
}

impl Settings {
    /// Returns the sorted names of settings that were given, but that no system registers.
    pub fn ignored(&self) -> impl Iterator<Item = &str> {
        self.ignored.iter().map(String::as_str)
    }

    pub(crate) fn ignore(&mut self, name: &str) {
        // A mistyped line can make the value part of the key.
        let name = name.split('=').next().unwrap_or_default().trim();
        if !name.is_empty() {
            self.ignored.insert(name.to_string());
        }
    }
}
