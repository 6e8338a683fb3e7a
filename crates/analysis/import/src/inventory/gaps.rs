//! Every guess that an import makes about servers: how many, on which hosts, and why.

use Hosts::{AfterProcess, Beside, Numbered, Single};

/// Where assumed servers run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Hosts {
    /// On new hosts, whose names are this and a number.
    Numbered(&'static str),
    /// On a new host of this name.
    Single(&'static str),
    /// On new hosts that are named after the processes.
    AfterProcess,
    /// One on each host that runs this role.
    Beside(&'static str),
}

/// A kind of gap in the files, and how it is filled.
pub(crate) struct Gap {
    pub(crate) count: usize,
    pub(super) hosts: Hosts,
    /// Whether stated servers are padded to `count`. Otherwise any of them closes the gap.
    pub(super) is_padded: bool,
    /// Whether the server is as certain as the one beside which it runs.
    pub(super) is_companion: bool,
    /// Whether the files do not describe the server's system at all.
    pub(super) is_support: bool,
    pub(super) reason: &'static str,
}

const fn all(count: usize, hosts: Hosts) -> Gap {
    Gap { count, hosts, is_padded: false, is_companion: false, is_support: false, reason: "" }
}

const fn up_to(count: usize, hosts: Hosts) -> Gap {
    Gap { is_padded: true, ..all(count, hosts) }
}

const fn beside(role: &'static str) -> Gap {
    up_to(0, Beside(role))
}

const fn companion(role: &'static str) -> Gap {
    Gap { is_companion: true, ..beside(role) }
}

impl Gap {
    const fn supporting(self) -> Gap {
        Gap { is_support: true, ..self }
    }

    const fn because(self, reason: &'static str) -> Gap {
        Gap { reason, ..self }
    }
}

/// Why some workers of a large cluster are left out.
pub(crate) const SAMPLED: &str = "more of them would not change a failover";
const UNLISTED_PEERS: &str = "unicast_src_ip and unicast_peer do not name both hosts";

pub(crate) const JOURNALNODES: Gap =
    all(3, Numbered("unknown-jn")).because("a client's files do not list the JournalNodes");
pub(crate) const ENSEMBLE: Gap =
    all(3, Numbered("unknown-zk")).because("no file lists the ZooKeeper servers");
pub(crate) const SEPARATE_ENSEMBLE: Gap =
    all(3, AfterProcess).because("the list of ZooKeeper servers is a variable");
pub(crate) const SECONDARY: Gap = companion("namenode").because("it starts beside the NameNode");
pub(crate) const ROUTERS: Gap = beside("namenode").because("no nameservice lists the routers");
pub(crate) const SUPPORTING_NAMENODE: Gap =
    all(1, Single("unknown-nn")).supporting().because("no file describes HDFS");
/// Five are enough to replace a failed member of a pipeline.
pub(crate) const SUPPORTING_DATANODES: Gap =
    all(5, Numbered("unknown-dn")).supporting().because("no file lists the DataNodes");
pub(crate) const NODE_MANAGERS: Gap =
    all(3, Numbered("unknown-nm")).because("no file lists the NodeManagers");
pub(crate) const HBASE_MASTERS: Gap = all(2, Numbered("unknown-hmaster"))
    .because("neither hbase.masters nor backup-masters lists the Masters");
pub(crate) const REGION_SERVERS: Gap =
    all(3, Numbered("unknown-rs")).because("no file lists the RegionServers");
pub(crate) const REGION_SERVERS_ON_DATANODES: Gap =
    beside("datanode").because("no file lists the RegionServers");
pub(crate) const METASTORE: Gap = all(1, Single("metastore")).because("no file names a Metastore");
pub(crate) const SUPPORTING_METASTORE: Gap =
    all(1, Single("metastore")).supporting().because("the simulated workload needs a Metastore");
pub(crate) const DISCOVERED_METASTORES: Gap =
    all(2, Numbered("metastore")).because("clients find the Metastores through ZooKeeper");
pub(crate) const HIVE_SERVER: Gap =
    up_to(1, Numbered("hiveserver2-")).because("no file lists the HiveServer2 instances");
pub(crate) const DISCOVERED_HIVE_SERVERS: Gap =
    up_to(2, Numbered("hiveserver2-")).because("no file lists the HiveServer2 instances");
pub(crate) const DATABASE: Gap =
    all(1, Single("database")).because("no file names the database server");
pub(crate) const EMBEDDED_DATABASE: Gap =
    all(1, Single("database")).supporting().because("Derby runs inside its client");
pub(crate) const DATABASE_REPLICA: Gap = up_to(2, Single("database-replica"))
    .because("the settings need a replica, but no file names one");
pub(crate) const LOCK_STORE: Gap = up_to(3, Numbered("unknown-lock"))
    .because("no file lists all servers that hold Patroni's lock");
pub(crate) const LOAD_BALANCER: Gap =
    all(1, Single("haproxy")).because("no file names the load balancer's hosts");
pub(crate) const VIRTUAL_IP: Gap =
    all(1, Single("keepalived")).supporting().because("clients call the virtual IP");
pub(crate) const VRRP_PROXIES: Gap = up_to(2, Numbered("haproxy")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DIRECTORS: Gap = up_to(2, Numbered("director")).because(UNLISTED_PEERS);
pub(crate) const VRRP_METASTORES: Gap = up_to(2, Numbered("metastore")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DAEMONS: Gap =
    companion("metastore").because("it runs beside each Metastore");
pub(crate) const IMPALADS: Gap = all(3, Numbered("impalad")).because("no file lists the impalads");
pub(crate) const STATESTORED: Gap =
    all(1, Numbered("statestored")).because("no file has Impala's flags");
pub(crate) const CATALOGD: Gap = all(1, Numbered("catalogd")).because("no file has Impala's flags");
pub(crate) const KDCS: Gap =
    all(2, Numbered("kdc")).because("the default realm lists no KDC, so DNS names them");
pub(crate) const BROKERS: Gap = up_to(3, AfterProcess).because("not every Kafka broker has a file");
pub(crate) const BROKERS_FOR_REPLICAS: Gap =
    up_to(0, AfterProcess).because("the settings need more Kafka brokers than have a file");
pub(crate) const CONTROLLERS: Gap =
    up_to(3, AfterProcess).because("no file lists every KRaft controller");
pub(crate) const ELASTICSEARCH_MASTERS: Gap =
    up_to(3, AfterProcess).because("no file lists the master-eligible nodes");
pub(crate) const ELASTICSEARCH_DATA_NODES: Gap =
    up_to(2, AfterProcess).because("not every data node has a file");
pub(crate) const ETCD_MEMBERS: Gap =
    up_to(3, Numbered("unknown-etcd")).because("no file lists the etcd members");
pub(crate) const API_SERVERS: Gap =
    up_to(3, Numbered("unknown-control-plane")).because("not every API server has a file");
pub(crate) const STACKED_API_SERVERS: Gap =
    beside("etcd").because("kubeadm runs an API server beside each etcd member");
pub(crate) const CONTROL_PLANE: Gap =
    companion("kube-apiserver").because("it runs beside each API server");
pub(crate) const API_BALANCERS: Gap =
    all(2, Numbered("api-balancer")).because("no file describes the API servers' load balancers");
pub(crate) const KUBERNETES_NODES: Gap =
    all(3, Numbered("kube-node")).because("no file lists the Kubernetes nodes");
pub(crate) const PODS: Gap =
    companion("kubelet").supporting().because("the simulated clients call a web server");
/// For a role whose servers only the user's inventory file lists.
pub(super) const UNLISTED: Gap = up_to(0, AfterProcess);
