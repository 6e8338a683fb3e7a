//! Tried: what real daemons did with the lines that they fail on, or pass over.
//!
//! Here: the outcome of each trial, in a sentence; who reads which span at its start.
//! Never here: the trials (`docs/findings/tried_lines.py`, `keys_of_releases.py`).
//! Modelled on: the daemons of Hadoop 3.4.1 and ZooKeeper 3.8.4.

use super::finding::Rule;

const TRIED: &[(&str, &str)] = &[
    (
        "clients/no-proxy-provider",
        "a client ends with UnknownHostException: ns1; with a provider files are listed",
    ),
    ("keys/not-a-number", "a session of 10s or 3000000000 ends the controller; with 10000 it runs"),
    ("names/suffix-of-nobody", "a port for ns1.nn3 or ns2.nn2 stays closed; for ns1.nn2 it opens"),
    (
        "names/one-namenode-two-hosts",
        "the NameNode ends with a BindException; with http-bind-host it starts, and gets no image \
         while it is active; at its own address it does",
    ),
    (
        "failover/zookeeper-strangers",
        "of a session of 10 s a silent host takes 5.0 s in a list of two, 2.5 s in one of four",
    ),
    (
        "voters/oracle",
        "where both files say 1, both servers lead after a cut; where one says 0, one does",
    ),
    (
        "keys/other-release",
        "none of 82 such keys stands in the classes of the other release; 74 stand in those of \
         their own, eight only in its default files",
    ),
];

/// A role, its daemons' name, and the spans with whose unit they ended at their start.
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

/// The role that does not start unless a key is a number, and its daemons' name.
pub(super) fn ended_by(key: &str) -> Option<(&'static str, &'static str)> {
    READ_AT_START
        .iter()
        .find(|(_, _, keys)| keys.contains(&key))
        .map(|(role, who, _)| (*role, *who))
}

impl Rule {
    /// What real daemons did with such a line, if that was tried.
    pub fn tried(&self) -> Option<&'static str> {
        TRIED.iter().find(|(id, _)| *id == self.id).map(|(_, outcome)| *outcome)
    }
}
