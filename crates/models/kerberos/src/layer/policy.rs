//! What one process requires on each kind of connection.

use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::handshake::Carrier;
use hadr_core::engine::id::ProcessId;
use hadr_core::model::Placed;
use hadr_hdfs::keys::security as keys;
use hadr_hms::service_keys as hive_keys;

/// The daemons that exit if their first login fails (`SecurityUtil.login`).
const DAEMONS: [&str; 13] = [
    "namenode",
    "secondary-namenode",
    "journalnode",
    "zkfc",
    "datanode",
    "router",
    "resourcemanager",
    "nodemanager",
    "metastore",
    "hiveserver2",
    "impalad",
    "catalogd",
    "statestored",
];
/// These use YARN's own tokens or a job's shared secret, which need no KDC.
const TOKEN_PROTOCOLS: [&str; 3] =
    ["ApplicationMasterProtocol", "ContainerManagementProtocol", "ExecutorBackend"];
pub(super) const METASTORE_PROTOCOL: &str = "ThriftHiveMetastore";
const JOURNALNODE: &str = "journalnode";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Protection {
    pub(super) tls: bool,
    pub(crate) kerberos: bool,
}

impl Protection {
    pub(super) const fn is_none(self) -> bool {
        !self.tls && !self.kerberos
    }
}

#[derive(Debug)]
pub(crate) struct Policy {
    pub(crate) rpc: Protection,
    http: Protection,
    metastore: Protection,
    jdbc: Protection,
    /// The first component of the process's principal.
    pub(super) principal: Arc<str>,
    namenode_principal: Arc<str>,
    /// The JournalNode's service ACL, if service authorization is on.
    journal_acl: Option<String>,
    pub(super) is_daemon: bool,
    pub(super) is_namenode: bool,
    /// Each connection stands for a new JVM, which starts with only a ticket-granting ticket.
    pub(super) is_fresh: bool,
    pub(super) uses_metastore_token: bool,
    pub(super) relogin_interval: SimDuration,
    pub(super) has_autorenewal: bool,
    pub(super) has_server_relogin: bool,
    pub(super) sasl_retries: u64,
    pub(super) allows_simple: bool,
    pub(super) certificate_lifetime: SimDuration,
    pub(super) handshake_work: SimDuration,
    /// The servers for which the process has tickets at the start of a run.
    pub(crate) periodic_peers: Vec<ProcessId>,
}

impl Policy {
    pub(crate) fn read(placed: &Placed, hadoop: &Config, hive: &Config, has_kdc: bool) -> Policy {
        let names_kerberos = |methods: String| {
            has_kdc && methods.split(',').any(|one| one.trim().eq_ignore_ascii_case("kerberos"))
        };
        let (role, kerberos) =
            (placed.role.as_str(), names_kerberos(hadoop.get(keys::AUTHENTICATION)));
        let namenode = hadoop.get(keys::NAMENODE_PRINCIPAL);
        let namenode = namenode.split(['/', '@']).next().unwrap_or_default();
        let [certificate_lifetime, handshake_work] = match role {
            "metastore" | "hiveserver2" => {
                [hive_keys::CERTIFICATE_LIFETIME, hive_keys::HANDSHAKE_WORK]
                    .map(|key| hive.get(key))
            }
            _ => [keys::CERTIFICATE_LIFETIME, keys::HANDSHAKE_WORK].map(|key| hadoop.get(key)),
        };
        Policy {
            rpc: Protection { tls: false, kerberos },
            http: Protection {
                tls: hadoop.get(keys::HTTP_POLICY).eq_ignore_ascii_case("HTTPS_ONLY"),
                kerberos,
            },
            metastore: Protection {
                tls: hive.get(hive_keys::METASTORE_SSL),
                kerberos: has_kdc && hive.get(hive_keys::METASTORE_SASL),
            },
            jdbc: Protection {
                tls: hive.get(hive_keys::SERVER2_SSL),
                kerberos: names_kerberos(hive.get(hive_keys::SERVER2_AUTHENTICATION)),
            },
            // Backup jobs that read the journal run with the NameNode's keytab.
            principal: if role == JOURNALNODE || placed.load.is_some() { role } else { namenode }
                .into(),
            namenode_principal: namenode.into(),
            journal_acl: hadoop.get(keys::AUTHORIZATION).then(|| hadoop.get(keys::QJOURNAL_ACL)),
            is_daemon: DAEMONS.contains(&role),
            is_namenode: role == "namenode",
            is_fresh: placed.load.as_ref().is_some_and(|load| load.fresh),
            uses_metastore_token: hadr_hms::uses_token(placed),
            relogin_interval: SimDuration::from_secs(
                hadoop.get(keys::MIN_SECONDS_BEFORE_RELOGIN).min(u32::MAX.into()),
            ),
            has_autorenewal: hadoop.get(keys::AUTORENEWAL),
            has_server_relogin: hadoop.get(keys::SERVER_RELOGIN),
            sasl_retries: hadoop.get(keys::SASL_RETRIES),
            allows_simple: hadoop.get(keys::FALLBACK_TO_SIMPLE),
            certificate_lifetime,
            handshake_work,
            periodic_peers: Vec::new(),
        }
    }

    pub(crate) const fn uses_kerberos(&self) -> bool {
        self.rpc.kerberos || self.metastore.kerberos || self.jdbc.kerberos
    }

    pub(super) fn protection(&self, carrier: Carrier) -> Protection {
        match carrier.name {
            "JournalHttp" | "NnHttp" => self.http,
            METASTORE_PROTOCOL => self.metastore,
            "TCLIService" => self.jdbc,
            name if carrier.is_hadoop_rpc && !TOKEN_PROTOCOLS.contains(&name) => self.rpc,
            _ => Protection::default(),
        }
    }

    /// `ServiceAuthorizationManager.authorize` and `GetJournalEditServlet.isValidRequestor`.
    pub(super) fn authorizes(&self, carrier: Carrier, principal: &str) -> bool {
        let is_namenode = principal == &*self.namenode_principal;
        // `hadoop.security.auth_to_local` is assumed to map the NameNode's principal to hdfs.
        let is_listed =
            |acl: &str| acl.split([',', ' ']).any(|user| ["*", "hdfs", principal].contains(&user));
        match (carrier.name, &self.journal_acl) {
            _ if principal == JOURNALNODE => true,
            ("QJournalProtocol", Some(acl)) => is_namenode && is_listed(acl),
            ("JournalHttp", _) => is_namenode,
            _ => true,
        }
    }
}
