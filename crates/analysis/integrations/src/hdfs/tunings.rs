//! The settings of HDFS that the search for changes may tune.

use hadr_check::{CheckReport, Design};

use super::analysis::clients::ATTEMPTS;
use super::nameservices::Nameservices;
use crate::tuning::{Pause, Tuning};

const FAILOVER: Tuning = Tuning {
    role: "namenode",
    is_allowed: may_fail_over,
    value: |design, namenode, key| design.zkfc_value(namenode, key),
    ..Tuning::PLAIN
};

pub(super) const TUNINGS: &[Tuning] = &[
    Tuning {
        risk: 10,
        role: "datanode",
        keys: &[("dfs.namenode.avoid.write.stale.datanode", "true", "true")],
        effect: "new blocks avoid a DataNode that has stopped sending heartbeats",
        caution: "the other DataNodes take more writes meanwhile",
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 20,
        keys: &[("ipc.client.connect.timeout", "4000", "2000")],
        effect: "fencing and clients give up sooner on an unreachable host",
        caution: "connections fail sooner on a network that loses packets",
        ..FAILOVER
    },
    Tuning {
        risk: 30,
        keys: &[("dfs.ha.fencing.ssh.connect-timeout", "5000", "3000")],
        concerns: |design, namenode| {
            design.zkfc_value(namenode, "dfs.ha.fencing.methods").text.contains("sshfence")
        },
        effect: "sshfence gives up sooner on an unreachable host",
        caution: "a host that is slow to accept SSH is not fenced by sshfence",
        ..FAILOVER
    },
    Tuning {
        risk: 40,
        keys: &[("dfs.ha.zkfc.nn.http.timeout.ms", "2000", "2000")],
        effect: "the failover controller waits less for a hung NameNode's thread dump",
        caution: "the thread dump may be missing from the log",
        ..FAILOVER
    },
    Tuning {
        risk: 50,
        keys: &[("dfs.client.failover.sleep.max.millis", "2000", "2000"), (ATTEMPTS, "90", "90")],
        // Clients with a shorter backoff must wait as long as before.
        raised_key: Some(ATTEMPTS),
        effect: "clients find the new active NameNode sooner",
        caution: "clients retry more often during a failover",
        ..FAILOVER
    },
    Tuning {
        risk: 60,
        keys: &[
            ("ha.failover-controller.graceful-fence.connection.retries", "1", "0"),
            ("ha.failover-controller.graceful-fence.rpc-timeout.ms", "5000", "2000"),
        ],
        effect: "the failover controller waits less for the old active NameNode to step down",
        caution: "a slow NameNode is fenced instead of becoming a standby",
        ..FAILOVER
    },
    Tuning {
        risk: 80,
        role: "datanode",
        keys: &[("dfs.client.socket-timeout", "30000", "10000")],
        effect: "write pipelines drop an unreachable DataNode sooner",
        caution: "an overloaded DataNode is dropped sooner too",
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 100,
        keys: &[("ipc.client.rpc-timeout.ms", "60000", "30000")],
        effect: "clients stop waiting for a failed NameNode sooner",
        caution: "slower RPCs time out. Keep values below 120000 out of the files of NameNodes \
                  that have JournalNodes",
        ..FAILOVER
    },
    Tuning {
        risk: 140,
        keys: &[("ha.health-monitor.rpc-timeout.ms", "45000", "20000")],
        effect: "the failover controller detects a hung NameNode sooner",
        caution: "a shorter GC pause of the NameNode causes a failover",
        pauses: &[Pause {
            daemon: "NameNode",
            selector: "active-namenode",
            role: "namenode",
            seconds: [15, 30, 60, 120],
        }],
        ..FAILOVER
    },
    Tuning {
        risk: 150,
        keys: &[("ha.zookeeper.session-timeout.ms", "10000", "5000")],
        effect: "ZooKeeper releases the lock of a failed host sooner",
        caution: "a shorter pause of the failover controller or its host causes a failover",
        pauses: &[Pause {
            daemon: "ZKFC",
            selector: "active-zkfc",
            role: "namenode",
            seconds: [3, 7, 15, 45],
        }],
        ..FAILOVER
    },
];

/// More frequent failovers would corrupt an unfenced edits directory more often.
fn may_fail_over(design: &Design<'_>, risks: &CheckReport) -> bool {
    let is_unfenced =
        risks.findings.iter().any(|finding| finding.rule.id.ends_with("directory-unfenced"));
    !is_unfenced && design.of_role("zkfc").next().is_some()
}
