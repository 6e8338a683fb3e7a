//! Generates the settings of YARN, HBase, HiveServer2 and Kafka from a Cloudera Manager deployment.

use hadr_hms::service_keys::DISCOVERY;
use hadr_import::formats::json::text;
use hadr_import::{REDACTED, host_and_port};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::tree::Node;

use super::cloudera::{Generator, connect_string};
use super::cloudera_roles::{Role, Service};
use super::{BROKERS_MAX, ExportedBroker, Settings};
use crate::hiveserver2::import::BIND_HOST;

/// The state store that Cloudera Manager gives the ResourceManagers.
const ZOOKEEPER_STORE: &str =
    "org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore";

/// The Kafka parameters that only the importer or the check rules read.
const KAFKA_KEYS: [&str; 6] = [
    "log.dirs",
    "auto.create.topics.enable",
    "authorizer.class.name",
    "offsets.topic.replication.factor",
    "transaction.state.log.replication.factor",
    "transaction.state.log.min.isr",
];

/// The defaults in Cloudera's service descriptor for CDH 5 and 6, which predate Kafka 2.5.
const CDH_KAFKA_DEFAULTS: [(&str, &str); 2] =
    [("zookeeper.session.timeout.ms", "6000"), ("replica.lag.time.max.ms", "10000")];

fn hosts(roles: &[Role<'_>]) -> Vec<(String, SourcePos)> {
    roles.iter().map(|role| (role.host.to_string(), role.place)).collect()
}

impl Generator<'_> {
    pub(super) fn yarn(
        &mut self,
        service: &Service<'_>,
        ensemble: &[Role<'_>],
    ) -> Result<(), SpannedError> {
        let (managers, workers) =
            (service.roles("RESOURCEMANAGER")?, service.roles("NODEMANAGER")?);
        let Some(first) = managers.first() else {
            self.leave_out(service.node);
            return Ok(());
        };
        let client = [service.client()];
        let mut site = self.settings("hadoop", client.iter().chain(&workers).chain(&managers))?;
        let mut set = |name: &str, value: &str, place| {
            site.set_default(&format!("yarn.resourcemanager.{name}"), value, place);
        };
        if managers.len() == 1 {
            set("hostname", first.host, first.place);
        } else {
            let ids = Vec::from_iter((1..=managers.len()).map(|number| format!("rm{number}")));
            for (id, manager) in ids.iter().zip(&managers) {
                set(&format!("hostname.{id}"), manager.host, manager.place);
            }
            for (name, value) in [
                ("ha.enabled", "true"),
                ("ha.rm-ids", &ids.join(",")),
                ("cluster-id", "yarnRM"),
                ("recovery.enabled", "true"),
                ("store.class", ZOOKEEPER_STORE),
            ] {
                set(name, value, first.place);
            }
            if let Some(server) = ensemble.first() {
                site.set_default("hadoop.zk.address", &connect_string(ensemble), server.place);
            }
            let note = "unless exported, assuming automatic failover and recovery from ZooKeeper";
            self.note(first.place, note);
        }
        (self.export.yarn_site, self.export.node_managers) = (site, hosts(&workers));
        Ok(())
    }

    pub(super) fn hbase(
        &mut self,
        service: &Service<'_>,
        ensemble: &[Role<'_>],
    ) -> Result<(), SpannedError> {
        let (masters, servers) = (service.roles("MASTER")?, service.roles("REGIONSERVER")?);
        let Some(first) = masters.first() else {
            self.leave_out(service.node);
            return Ok(());
        };
        let client = [service.client()];
        let mut site = self.settings("hbase", client.iter().chain(&masters).chain(&servers))?;
        site.set_default("hbase.cluster.distributed", "true", first.place);
        if let Some(server) = ensemble.first() {
            site.set_default("hbase.zookeeper.quorum", &connect_string(ensemble), server.place);
        }
        self.export.hbase_site = site;
        (self.export.hbase_masters, self.export.region_servers) =
            (hosts(&masters), hosts(&servers));
        Ok(())
    }

    /// Adds the servers of the `HIVE` or `HIVE_ON_TEZ` service. The Metastore's settings win.
    pub(super) fn hiveserver2(
        &mut self,
        service: &Service<'_>,
        ensemble: &[Role<'_>],
    ) -> Result<(), SpannedError> {
        let servers = service.roles("HIVESERVER2")?;
        let Some(first) = servers.first() else { return Ok(()) };
        let mut site = self.settings("hive", &servers)?;
        site.set_default(BIND_HOST, first.host, first.place);
        let is_on_tez = text(service.node, "type") == "HIVE_ON_TEZ";
        if is_on_tez && !ensemble.is_empty() && site.get(DISCOVERY.name).is_none() {
            site.set(DISCOVERY.name, "true", first.place);
            self.note(first.place, "assuming clients find these servers through ZooKeeper");
        }
        for (key, (value, place)) in site.0 {
            self.export.hive_site.set_default(&key, &value, place);
        }
        let balancer = first.get("hiveserver2_load_balancer");
        let balancer = balancer.map(|line| (host_and_port(&line.value).0.to_string(), line.place));
        self.export.hive_servers.balancer = balancer.or(self.export.hive_servers.balancer.take());
        self.export.hive_servers.hosts.extend(hosts(&servers));
        Ok(())
    }

    pub(super) fn kafka(
        &mut self,
        service: &Service<'_>,
        ensemble: &[Role<'_>],
        cluster: &Node,
    ) -> Result<(), SpannedError> {
        let brokers = service.roles("KAFKA_BROKER")?;
        if brokers.is_empty() || ensemble.is_empty() || !service.roles("KRAFT")?.is_empty() {
            self.leave_out(service.node);
            return Ok(());
        }
        self.export.note_broker_sample(brokers.len(), service.node.place);
        let release = [text(cluster, "fullVersion"), text(cluster, "version")];
        let is_cdh = release.iter().any(|it| it.trim_start_matches("CDH").starts_with(['5', '6']));
        for broker in brokers.iter().take(BROKERS_MAX) {
            let mut file = self.broker_settings(broker);
            for (key, value) in CDH_KAFKA_DEFAULTS.into_iter().filter(|_| is_cdh) {
                file.set_default(key, value, service.node.place);
            }
            file.set_default("zookeeper.connect", &connect_string(ensemble), service.node.place);
            file.set_default("log.dirs", "/var/local/kafka/data", service.node.place);
            let (host, place) = (broker.host.to_string(), broker.place);
            self.export.brokers.push(ExportedBroker { host, place, lines: file.lines() });
        }
        Ok(())
    }

    /// Kafka's parameters have the names of its keys. The safety valve takes precedence.
    fn broker_settings(&mut self, broker: &Role<'_>) -> Settings {
        let (modelled, mut file) = (self.vocabulary.keys_of("kafka"), Settings::default());
        const VALVE: &str = "kafka.properties_role_safety_valve";
        for line in broker.parameters().filter(|line| line.key != VALVE) {
            match modelled.contains_key(&*line.key) || KAFKA_KEYS.contains(&&*line.key) {
                true => file.set(&line.key, &line.value, line.place),
                false => self.export.others.set(&line.key, REDACTED, line.place),
            }
        }
        if let Some(valve) = broker.get(VALVE) {
            // The lines of a PEM block without continuations would be listed as keys.
            let text = valve.value.split("-----BEGIN").next().unwrap_or_default();
            for line in hadr_import::formats::properties::effective(valve.place.source, text) {
                file.set(&line.key, &line.value, valve.place);
            }
        }
        file
    }
}
