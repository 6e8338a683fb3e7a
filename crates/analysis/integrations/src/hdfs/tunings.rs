//! The settings of HDFS that the search for changes may tune.

use hadr_check::{CheckReport, Design};
use hadr_text::StaticPhrase;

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
        effect: StaticPhrase::new(
            "new blocks avoid a DataNode that has stopped sending heartbeats",
            "新的数据块会避开已停止心跳的 DataNode",
        ),
        caution: StaticPhrase::new(
            "the other DataNodes take more writes meanwhile",
            "其间其他 DataNode 要承担更多写入",
        ),
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 20,
        keys: &[("ipc.client.connect.timeout", "4000", "2000")],
        effect: StaticPhrase::new(
            "fencing and clients give up sooner on an unreachable host",
            "隔离操作和客户端会更快放弃失联的主机",
        ),
        caution: StaticPhrase::new(
            "connections fail sooner on a network that loses packets",
            "网络丢包时连接会更早失败",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 30,
        keys: &[("dfs.ha.fencing.ssh.connect-timeout", "5000", "3000")],
        concerns: |design, namenode| {
            design.zkfc_value(namenode, "dfs.ha.fencing.methods").text.contains("sshfence")
        },
        effect: StaticPhrase::new(
            "sshfence gives up sooner on an unreachable host",
            "sshfence 会更快放弃失联的主机",
        ),
        caution: StaticPhrase::new(
            "a host that is slow to accept SSH is not fenced by sshfence",
            "sshfence 将无法隔离 SSH 响应缓慢的主机",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 40,
        keys: &[("dfs.ha.zkfc.nn.http.timeout.ms", "2000", "2000")],
        effect: StaticPhrase::new(
            "the failover controller waits less for a hung NameNode's thread dump",
            "故障切换控制器等待挂起的 NameNode 输出线程栈的时间更短",
        ),
        caution: StaticPhrase::new(
            "the thread dump may be missing from the log",
            "日志中可能缺少线程栈",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 50,
        keys: &[("dfs.client.failover.sleep.max.millis", "2000", "2000"), (ATTEMPTS, "90", "90")],
        // Clients with a shorter backoff must wait as long as before.
        raised_key: Some(ATTEMPTS),
        effect: StaticPhrase::new(
            "clients find the new active NameNode sooner",
            "客户端会更快找到新的主 NameNode",
        ),
        caution: StaticPhrase::new(
            "clients retry more often during a failover",
            "故障切换期间客户端的重试更频繁",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 60,
        keys: &[
            ("ha.failover-controller.graceful-fence.connection.retries", "1", "0"),
            ("ha.failover-controller.graceful-fence.rpc-timeout.ms", "5000", "2000"),
        ],
        effect: StaticPhrase::new(
            "the failover controller waits less for the old active NameNode to step down",
            "故障切换控制器等待旧的主 NameNode 退位的时间更短",
        ),
        caution: StaticPhrase::new(
            "a slow NameNode is fenced instead of becoming a standby",
            "缓慢的 NameNode 会被隔离，而不是转为备用节点",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 80,
        role: "datanode",
        keys: &[("dfs.client.socket-timeout", "30000", "10000")],
        effect: StaticPhrase::new(
            "write pipelines drop an unreachable DataNode sooner",
            "写入管道会更快剔除失联的 DataNode",
        ),
        caution: StaticPhrase::new(
            "an overloaded DataNode is dropped sooner too",
            "过载的 DataNode 也会更快被剔除",
        ),
        ..Tuning::PLAIN
    },
    Tuning {
        risk: 100,
        keys: &[("ipc.client.rpc-timeout.ms", "60000", "30000")],
        effect: StaticPhrase::new(
            "clients stop waiting for a failed NameNode sooner",
            "客户端会更快停止等待故障的 NameNode",
        ),
        caution: StaticPhrase::new(
            "slower RPCs time out. Keep values below 120000 out of the files of NameNodes \
                  that have JournalNodes",
            "较慢的 RPC 会超时。使用 JournalNode 的 NameNode，其配置文件中的该值不得低于 120000",
        ),
        ..FAILOVER
    },
    Tuning {
        risk: 140,
        keys: &[("ha.health-monitor.rpc-timeout.ms", "45000", "20000")],
        effect: StaticPhrase::new(
            "the failover controller detects a hung NameNode sooner",
            "故障切换控制器会更快发现挂起的 NameNode",
        ),
        caution: StaticPhrase::new(
            "a shorter GC pause of the NameNode causes a failover",
            "NameNode 更短的垃圾回收停顿就会引发故障切换",
        ),
        pauses: &[Pause {
            daemon: StaticPhrase::verbatim("NameNode"),
            selector: "active-namenode",
            role: "namenode",
            seconds: [15, 30, 60, 120],
        }],
        ..FAILOVER
    },
    Tuning {
        risk: 150,
        keys: &[("ha.zookeeper.session-timeout.ms", "10000", "5000")],
        effect: StaticPhrase::new(
            "ZooKeeper releases the lock of a failed host sooner",
            "ZooKeeper 会更快释放故障主机持有的锁",
        ),
        caution: StaticPhrase::new(
            "a shorter pause of the failover controller or its host causes a failover",
            "故障切换控制器或其主机更短的停顿就会引发故障切换",
        ),
        pauses: &[Pause {
            daemon: StaticPhrase::verbatim("ZKFC"),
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
