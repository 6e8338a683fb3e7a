//! Configuration keys for the ZKFC, fencing and `haadmin`.
//!
//! Upstream: Hadoop `CommonConfigurationKeys`, `ZKFailoverController`, `SshFenceByTcpPort`.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc_keys::HADOOP_3_4;

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Whether the active NameNode is elected through ZooKeeper. If so, unforced `haadmin`
    /// transitions are rejected.
    DFS_HA_AUTOMATIC_FAILOVER_ENABLED: bool {
        name: "dfs.ha.automatic-failover.enabled",
        suffix: Nameservice,
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/zkfc",
    }
    /// Fencing methods to try in order, one per line: `sshfence`, `sshfence(user:port)` or
    /// `shell(command)`.
    DFS_HA_FENCING_METHODS: &'static str {
        name: "dfs.ha.fencing.methods",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/fencing",
    }
    /// SSH connect timeout for fencing (milliseconds). 0 disables the timeout.
    DFS_HA_FENCING_SSH_CONNECT_TIMEOUT: SimDuration {
        name: "dfs.ha.fencing.ssh.connect-timeout",
        unit: Millis,
        read_as: Int,
        zero: Unlimited,
        default: &[(HADOOP_3_4, ms(30_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/fencing",
    }
    /// Private key files for `sshfence`, which cannot log in without one.
    DFS_HA_FENCING_SSH_PRIVATE_KEY_FILES: &'static str {
        name: "dfs.ha.fencing.ssh.private-key-files",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/fencing",
    }
    /// RPC port of the ZKFC.
    DFS_HA_ZKFC_PORT: u64 {
        name: "dfs.ha.zkfc.port",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, 8_019)],
        sweep: (1_024, 65_535),
        mechanism: "hdfs/zkfc",
    }
    /// Connect and read timeout for fetching an unhealthy NameNode's thread dump (milliseconds). 0
    /// skips the dump.
    DFS_HA_ZKFC_NN_HTTP_TIMEOUT_MS: SimDuration {
        name: "dfs.ha.zkfc.nn.http.timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(0), ms(60_000)),
        mechanism: "hdfs/health-monitor",
    }
    /// ZooKeeper session timeout that the ZKFC requests (milliseconds). The server clamps it to its
    /// own limits.
    HA_ZOOKEEPER_SESSION_TIMEOUT_MS: SimDuration {
        name: "ha.zookeeper.session-timeout.ms",
        suffix: NameNode,
        unit: Millis,
        read_as: Int,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(10_000))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "hdfs/elector",
    }
    /// Parent znode of the nameservices' election locks.
    HA_ZOOKEEPER_PARENT_ZNODE: &'static str {
        name: "ha.zookeeper.parent-znode",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, "/hadoop-ha")],
        sweep: ("/hadoop-ha", "/hadoop-ha"),
        mechanism: "hdfs/elector",
    }
    /// Delay before the health monitor retries creating its RPC proxy (milliseconds).
    HA_HEALTH_MONITOR_CONNECT_RETRY_INTERVAL_MS: SimDuration {
        name: "ha.health-monitor.connect-retry-interval.ms",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "hdfs/health-monitor",
    }
    /// Interval between NameNode health checks (milliseconds).
    HA_HEALTH_MONITOR_CHECK_INTERVAL_MS: SimDuration {
        name: "ha.health-monitor.check-interval.ms",
        unit: Millis,
        read_as: Long,
        zero: Refused,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "hdfs/health-monitor",
    }
    /// Delay after a failed health check (milliseconds).
    HA_HEALTH_MONITOR_SLEEP_AFTER_DISCONNECT_MS: SimDuration {
        name: "ha.health-monitor.sleep-after-disconnect.ms",
        unit: Millis,
        read_as: Long,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "hdfs/health-monitor",
    }
    /// Health monitor retries after a refused connection.
    HA_HEALTH_MONITOR_RPC_CONNECT_MAX_RETRIES: u64 {
        name: "ha.health-monitor.rpc.connect.max.retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 1)],
        sweep: (0, 10),
        mechanism: "hdfs/health-monitor",
    }
    /// Timeout for one health check (milliseconds).
    HA_HEALTH_MONITOR_RPC_TIMEOUT_MS: SimDuration {
        name: "ha.health-monitor.rpc-timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(45_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/health-monitor",
    }
    /// Time that a ZKFC waits for its NameNode to become active (milliseconds).
    HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS: SimDuration {
        name: "ha.failover-controller.new-active.rpc-timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(60_000))],
        sweep: (ms(5_000), ms(600_000)),
        mechanism: "hdfs/zkfc",
    }
    /// Timeout for asking the old active NameNode to become standby (milliseconds).
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_RPC_TIMEOUT_MS: SimDuration {
        name: "ha.failover-controller.graceful-fence.rpc-timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(5_000))],
        sweep: (ms(500), ms(60_000)),
        mechanism: "hdfs/fencing",
    }
    /// Retries after a connect timeout during graceful fencing. A refused connection is always
    /// retried once.
    HA_FAILOVER_CONTROLLER_GRACEFUL_FENCE_CONNECTION_RETRIES: u64 {
        name: "ha.failover-controller.graceful-fence.connection.retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 1)],
        sweep: (0, 10),
        mechanism: "hdfs/fencing",
    }
    /// Retries of a ZooKeeper operation after connection loss before the ZKFC exits.
    HA_FAILOVER_CONTROLLER_ACTIVE_STANDBY_ELECTOR_ZK_OP_RETRIES: u64 {
        name: "ha.failover-controller.active-standby-elector.zk.op.retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 3)],
        sweep: (0, 20),
        mechanism: "hdfs/elector",
    }
    /// Timeout for one `haadmin` RPC (milliseconds).
    HA_FAILOVER_CONTROLLER_CLI_CHECK_RPC_TIMEOUT_MS: SimDuration {
        name: "ha.failover-controller.cli-check.rpc-timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hdfs/haadmin",
    }
    /// Simulated results of fencing commands, one per line: `command =>
    /// success|failure|hang|kill|power-off [after DURATION]`. Unlisted commands succeed and stop
    /// nothing. The simulator never runs the commands.
    HADR_FENCING_SHELL_OUTCOMES: &'static str {
        name: "hadr.fencing.shell.outcomes",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/fencing",
    }
    /// Run time of a fencing command, locally or over SSH (milliseconds). The median of 40
    /// measurements was 21 ms.
    HADR_FENCING_COMMAND_SPAN: SimDuration {
        name: "hadr.fencing.command.duration.ms",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(21))],
        sweep: (ms(5), ms(1_000)),
        mechanism: "hdfs/fencing",
    }
    /// JVM start-up time of `haadmin`, until its first RPC (milliseconds). Measured at 0.85 to 3.2
    /// s on a busy machine.
    HADR_HAADMIN_JVM_START: SimDuration {
        name: "hadr.haadmin.jvm-start",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(700))],
        sweep: (ms(0), ms(10_000)),
        mechanism: "hdfs/haadmin",
    }
    /// Comma-separated processes whose hosts are listed in `ha.zookeeper.quorum`, whether or not
    /// they are ZooKeeper servers. If empty, the ZooKeeper servers are used.
    HADR_ZKFC_SERVERS: &'static str {
        name: "hadr.zkfc.servers",
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", ""),
        mechanism: "hdfs/zkfc",
    }
    /// ZKFC processing time before fencing, promotion or demotion, for cold code and new proxies
    /// (milliseconds). Measured at 4 to 139 ms on a busy machine.
    HADR_ZKFC_CALLBACK_WORK: SimDuration {
        name: "hadr.zkfc.callback-work",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(0))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "hdfs/zkfc",
    }
}
