//! Keys for Kerberos, TLS, delegation tokens and access control. `hadr_kerberos` reads most.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use super::HADOOP_3_4;

const fn s(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

key_table! {
    /// Authentication of RPC and HTTP: simple or kerberos. Simulated only if there is a KDC.
    AUTHENTICATION: &'static str {
        name: "hadoop.security.authentication",
        unit: Plain,
        default: &[(HADOOP_3_4, "simple")],
        sweep: ("simple", "kerberos"),
        mechanism: "security/sasl",
    }
    /// Whether a JournalNode checks its callers' principals and its service ACL.
    AUTHORIZATION: bool {
        name: "hadoop.security.authorization",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "security/acl",
    }
    /// Users that may write to a JournalNode, or * for all (hadoop-policy.xml).
    QJOURNAL_ACL: &'static str {
        name: "security.qjournal.service.protocol.acl",
        unit: Plain,
        default: &[(HADOOP_3_4, "*")],
        sweep: ("*", "nobody"),
        mechanism: "security/acl",
    }
    /// Principal of the NameNodes and ZKFCs, which the JournalNodes expect.
    NAMENODE_PRINCIPAL: &'static str {
        name: "dfs.namenode.kerberos.principal",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, "nn/_HOST")],
        sweep: ("nn/_HOST", "other/_HOST"),
        mechanism: "security/acl",
    }
    /// Minimum time between two login attempts of a process (seconds).
    MIN_SECONDS_BEFORE_RELOGIN: u64 {
        name: "hadoop.kerberos.min.seconds.before.relogin",
        unit: Plain,
        default: &[(HADOOP_3_4, 60)],
        sweep: (1, 600),
        mechanism: "security/login",
    }
    /// Whether a thread logs in again after 80% of the ticket's lifetime.
    AUTORENEWAL: bool {
        name: "hadoop.kerberos.keytab.login.autorenewal.enabled",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "security/login",
    }
    /// Whether an RPC server whose last login failed tries again when a client connects. Set it to
    /// false for releases without HADOOP-18581.
    SERVER_RELOGIN: bool {
        name: "hadr.security.server-relogin",
        unit: Plain,
        default: &[(HADOOP_3_4, true)],
        sweep: (false, true),
        mechanism: "security/login",
    }
    /// Retries of a failed Kerberos handshake, each after up to 5 s.
    SASL_RETRIES: u64 {
        name: "ipc.client.connect.max.retries.on.sasl",
        unit: Plain,
        default: &[(HADOOP_3_4, 5)],
        sweep: (0, 20),
        mechanism: "security/sasl",
    }
    /// Whether a secure client may call a server that has no authentication.
    FALLBACK_TO_SIMPLE: bool {
        name: "ipc.client.fallback-to-simple-auth-allowed",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "security/sasl",
    }
    /// Whether an HDFS client obtains a delegation token and authenticates with it, as a job does.
    USES_TOKEN: bool {
        name: "hadr.client.uses-delegation",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "security/token",
    }
    /// Validity of a delegation token after each renewal (milliseconds).
    TOKEN_RENEW_INTERVAL: SimDuration {
        name: "dfs.namenode.delegation.token.renew-interval",
        unit: Millis,
        default: &[(HADOOP_3_4, s(86_400))],
        sweep: (s(10), s(86_400)),
        mechanism: "security/token",
    }
    /// Age beyond which a delegation token cannot be renewed (milliseconds).
    TOKEN_MAX_LIFETIME: SimDuration {
        name: "dfs.namenode.delegation.token.max-lifetime",
        unit: Millis,
        default: &[(HADOOP_3_4, s(604_800))],
        sweep: (s(10), s(604_800)),
        mechanism: "security/token",
    }
    /// ACL of the ZKFC's znodes, such as sasl:nn:rwcda.
    ZOOKEEPER_ACL: &'static str {
        name: "ha.zookeeper.acl",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, "world:anyone:rwcda")],
        sweep: ("world:anyone:rwcda", "digest:other:hash:rwcda"),
        mechanism: "security/acl",
    }
    /// The ZKFC's ZooKeeper credentials, as digest:USER:PASSWORD. Only the user is compared.
    ZOOKEEPER_AUTH: &'static str {
        name: "ha.zookeeper.auth",
        suffix: NameNode,
        unit: Plain,
        default: &[(HADOOP_3_4, "")],
        sweep: ("", "digest:other:password"),
        mechanism: "security/acl",
    }
    /// With HTTPS_ONLY, edit log segments and images are transferred over TLS.
    HTTP_POLICY: &'static str {
        name: "dfs.http.policy",
        unit: Plain,
        default: &[(HADOOP_3_4, "HTTP_ONLY")],
        sweep: ("HTTP_ONLY", "HTTPS_ONLY"),
        mechanism: "security/tls",
    }
    /// Time from the start of the warm-up until a server's certificate expires (seconds). 0 means
    /// never.
    CERTIFICATE_LIFETIME: SimDuration {
        name: "hadr.tls.certificate-lifetime",
        unit: Secs,
        zero: Unlimited,
        default: &[(HADOOP_3_4, s(0))],
        sweep: (s(1), s(86_400)),
        mechanism: "security/tls",
    }
    /// CPU time that a server spends on a TLS handshake (milliseconds). The default is assumed.
    HANDSHAKE_WORK: SimDuration {
        name: "hadr.tls.handshake-work",
        unit: Millis,
        default: &[(HADOOP_3_4, SimDuration::from_millis(5))],
        sweep: (SimDuration::from_millis(1), s(1)),
        mechanism: "security/tls",
    }
}
