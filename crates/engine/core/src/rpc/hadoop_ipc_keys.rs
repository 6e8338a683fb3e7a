//! The `ipc.*` configuration keys, from Hadoop's `CommonConfigurationKeysPublic` and
//! `ipc/Client.java`.

use crate::engine::config::Profile;
use crate::engine::time::SimDuration;
use crate::key_table;

/// The defaults of Hadoop 3.3.6.
pub const HADOOP_3_3: Profile = Profile("hadoop-3.3");
/// The defaults of Hadoop 3.4.1.
pub const HADOOP_3_4: Profile = Profile("hadoop-3.4");
/// Hadoop 3.4.1 with its known bugs fixed, for fuzzing (docs/upstream-bugs/README.md).
pub const HADOOP_3_4_PATCHED: Profile = Profile("hadoop-3.4-patched");

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Timeout for one connection attempt (milliseconds).
    IPC_CLIENT_CONNECT_TIMEOUT: SimDuration {
        name: "ipc.client.connect.timeout",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(20_000))],
        sweep: (ms(1_000), ms(60_000)),
        mechanism: "hadoop-ipc/connect",
    }
    /// Connection retries when the server refuses the connection or is unreachable.
    IPC_CLIENT_CONNECT_MAX_RETRIES: u64 {
        name: "ipc.client.connect.max.retries",
        unit: Plain,
        default: &[(HADOOP_3_4, 10)],
        sweep: (0, 100),
        mechanism: "hadoop-ipc/connect",
    }
    /// Delay before retrying a refused connection (milliseconds).
    IPC_CLIENT_CONNECT_RETRY_INTERVAL: SimDuration {
        name: "ipc.client.connect.retry.interval",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(1_000))],
        sweep: (ms(100), ms(10_000)),
        mechanism: "hadoop-ipc/connect",
    }
    /// Connection retries after a connect timeout, with no delay between them.
    IPC_CLIENT_CONNECT_MAX_RETRIES_ON_TIMEOUTS: u64 {
        name: "ipc.client.connect.max.retries.on.timeouts",
        unit: Plain,
        default: &[(HADOOP_3_4, 45)],
        sweep: (0, 45),
        mechanism: "hadoop-ipc/connect",
    }
    /// Idle time after which a client closes a connection (milliseconds).
    IPC_CLIENT_CONNECTION_MAXIDLETIME: SimDuration {
        name: "ipc.client.connection.maxidletime",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(10_000))],
        sweep: (ms(1_000), ms(120_000)),
        mechanism: "hadoop-ipc/idle",
    }
    /// Whether a client waiting for a response sends pings instead of timing out.
    IPC_CLIENT_PING: bool {
        name: "ipc.client.ping",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "hadoop-ipc/call",
    }
    /// Time without a response after which a client sends a ping (milliseconds).
    IPC_PING_INTERVAL: SimDuration {
        name: "ipc.ping.interval",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_4, ms(60_000))],
        sweep: (ms(5_000), ms(120_000)),
        mechanism: "hadoop-ipc/call",
    }
    /// Time without a response after which all calls on a connection fail (milliseconds). Checked
    /// once per ping interval. 0 disables the timeout.
    IPC_CLIENT_RPC_TIMEOUT_MS: SimDuration {
        name: "ipc.client.rpc-timeout.ms",
        unit: Millis,
        read_as: Int,
        default: &[(HADOOP_3_3, ms(0)), (HADOOP_3_4, ms(120_000))],
        sweep: (ms(5_000), ms(300_000)),
        mechanism: "hadoop-ipc/call",
    }
    /// Maximum number of pending connections in a server's listen queue.
    IPC_SERVER_LISTEN_QUEUE_SIZE: u64 {
        name: "ipc.server.listen.queue.size",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 256)],
        sweep: (16, 4_096),
        mechanism: "hadoop-ipc/server",
    }
    /// Maximum open connections to a NameNode or JournalNode port. Further ones are closed. 0 means
    /// unlimited.
    IPC_SERVER_MAX_CONNECTIONS: u64 {
        name: "ipc.server.max.connections",
        unit: Plain,
        default: &[(HADOOP_3_4, 0)],
        sweep: (1, 10_000),
        mechanism: "hadoop-ipc/server",
    }
    /// Length of the call queue for each handler.
    IPC_SERVER_HANDLER_QUEUE_SIZE: u64 {
        name: "ipc.server.handler.queue.size",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 100)],
        sweep: (1, 1_000),
        mechanism: "hadoop-ipc/server",
    }
    /// Whether a NameNode or JournalNode refuses calls while its call queue is full. Otherwise they
    /// wait. Since Hadoop 3.4.
    IPC_BACKOFF_ENABLE: bool {
        name: "ipc.backoff.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hadoop-ipc/server",
    }
    /// Overrides `ipc.backoff.enable` for the NameNode's client port.
    IPC_8020_BACKOFF_ENABLE: bool {
        name: "ipc.8020.backoff.enable",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hadoop-ipc/server",
    }
    /// Maximum RPC request size (bytes). The model enforces it only on JournalNodes.
    IPC_MAXIMUM_DATA_LENGTH: u64 {
        name: "ipc.maximum.data.length",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 134_217_728)],
        sweep: (1_048_576, 268_435_456),
        mechanism: "hadoop-ipc/server",
    }
}
