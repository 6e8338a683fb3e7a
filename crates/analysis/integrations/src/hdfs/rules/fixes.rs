//! Suggested fixes that several rule families share.

use hadr_check::{Design, Finding, Rule};
use hadr_import::host_and_port;
use hadr_scenario::Override;

use crate::hdfs::analysis::connect_string::quorum_of;
use crate::hdfs::nameservices::{Nameservice, Nameservices, ZKFC_SERVERS};

pub(crate) const PROVIDER: &str = "dfs.client.failover.proxy.provider";
/// The package of Hadoop's built-in proxy providers.
pub(crate) const PACKAGE: &str = "org.apache.hadoop.hdfs.server.namenode.ha";
pub(crate) const CONFIGURED: &str = "ConfiguredFailoverProxyProvider";

pub(crate) fn hadoop(key: &str, value: &str) -> Override {
    Override::config("hdfs", key, value)
}

/// The override that selects a built-in proxy provider in a reproduction.
pub(crate) fn provider(service: &Nameservice<'_>, class: &str) -> Override {
    hadoop(&service.suffixed(PROVIDER), &format!("{PACKAGE}.{class}"))
}

/// Builds a finding whose fix is to list all servers in the connect string.
pub(crate) fn partial_quorum_finding(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    rule: &'static Rule,
    consequence: String,
) -> Finding {
    let Some(setting) = quorum_of(design, service) else {
        let setting = design.source_of(&design.zkfc_value(service.namenodes[0], ZKFC_SERVERS));
        return Finding::about(rule, setting).explain(
            consequence,
            format!("{ZKFC_SERVERS} = \"\"\n(An empty list selects all servers.)"),
        );
    };
    let (addresses, chroot) =
        setting.value.split_at(setting.value.find('/').unwrap_or(setting.value.len()));
    // The chroot appears once, after the last host.
    let chroot = chroot.split(',').next().unwrap_or_default();
    let first = addresses.split(',').next().unwrap_or_default();
    let port = host_and_port(first).1.unwrap_or("2181");
    // A `server.N` line may have its own client port or an IPv6 address.
    let all = service.servers.iter().map(|server| {
        let key = server.name.replacen("zk", "server.", 1);
        let line = design
            .said
            .iter()
            .find(|setting| setting.name == key)
            .map_or("", |setting| &setting.value);
        let own = line.split_once(';').and_then(|(_, clients)| clients.rsplit(':').next());
        let ipv6 = line.split_inclusive(']').next().filter(|host| host.starts_with('['));
        format!("{}:{}", ipv6.unwrap_or(design.host(server)), own.map_or(port, str::trim))
    });
    let fix = format!("{} = {}{chroot}", setting.name, Vec::from_iter(all).join(","));
    Finding::about(rule, Some(setting)).explain(consequence, fix)
}

/// The override that gives the ZKFCs all servers.
pub(crate) fn all_servers() -> Vec<Override> {
    vec![hadoop(ZKFC_SERVERS, "")]
}
