//! The observed behaviour of real Hadoop 3.4.1 and ZooKeeper 3.8.4 daemons with invalid or ignored
//! settings.
//!
//! The experiments are `testbed/findings/tried_lines.py` and `keys_of_releases.py`.

pub(crate) const OBSERVED: &[(&str, &str)] = &[
    (
        "clients/no-proxy-provider",
        "without a provider the client fails with UnknownHostException: ns1; with one it lists \
         files",
    ),
    (
        "keys/not-a-number",
        "the failover controller exits when the session timeout is 10s or 3000000000, and runs \
         when it is 10000",
    ),
    (
        "names/suffix-of-nobody",
        "a port configured for the undefined ns1.nn3 or ns2.nn2 stays closed; a port configured \
         for ns1.nn2 opens",
    ),
    (
        "names/one-namenode-two-hosts",
        "the NameNode exits with a BindException; with http-bind-host it starts but receives no \
         fsimage while active; with its own address it receives the fsimage",
    ),
    (
        "failover/zookeeper-strangers",
        "with a 10 s session timeout, an unreachable host delays the client by 5.0 s in a list of \
         two hosts and by 2.5 s in a list of four",
    ),
    (
        "keys/other-release",
        "none of the 82 release-specific keys appears in the classes of the other release; 74 \
         appear in the classes of their own release, and 8 only in its default configuration files",
    ),
];

/// (role, display name, duration keys that made it exit at start-up when given a unit).
const READ_AT_START: &[(&str, &str, &[&str])] = &[
    (
        "namenode",
        "NameNodes",
        &[
            "dfs.namenode.accesstime.precision",
            "dfs.namenode.edit.log.autoroll.check.interval.ms",
            "dfs.namenode.full.block.report.lease.length.ms",
            "dfs.namenode.heartbeat.recheck-interval",
            "dfs.namenode.lease-hard-limit-sec",
            "dfs.namenode.resource.check.interval",
            "dfs.namenode.retrycache.expirytime.millis",
            "dfs.namenode.stale.datanode.interval",
            "dfs.qjournal.accept-recovery.timeout.ms",
            "dfs.qjournal.finalize-segment.timeout.ms",
            "dfs.qjournal.get-journal-state.timeout.ms",
            "dfs.qjournal.http.open.timeout.ms",
            "dfs.qjournal.http.read.timeout.ms",
            "dfs.qjournal.new-epoch.timeout.ms",
            "dfs.qjournal.prepare-recovery.timeout.ms",
            "dfs.qjournal.select-input-streams.timeout.ms",
            "dfs.qjournal.start-segment.timeout.ms",
            "dfs.qjournal.write-txns.timeout.ms",
            "ipc.client.connect.retry.interval",
            "ipc.client.connection.maxidletime",
            "ipc.client.rpc-timeout.ms",
        ],
    ),
    (
        "zkfc",
        "failover controllers",
        &[
            "ha.health-monitor.check-interval.ms",
            "ha.health-monitor.connect-retry-interval.ms",
            "ha.health-monitor.rpc-timeout.ms",
            "ha.health-monitor.sleep-after-disconnect.ms",
            "ha.zookeeper.session-timeout.ms",
            "ipc.client.connect.timeout",
            "ipc.ping.interval",
        ],
    ),
    ("zookeeper", "ZooKeeper servers", &["maxSessionTimeout", "minSessionTimeout", "tickTime"]),
];

/// The role and display name of the daemons that fail to start if `key` is not a number.
pub(super) fn fails_at_startup(key: &str) -> Option<(&'static str, &'static str)> {
    READ_AT_START
        .iter()
        .find(|(_, _, keys)| keys.contains(&key))
        .map(|(role, daemons, _)| (*role, *daemons))
}
