//! Suggested fixes that several rule families share.

use hadr_import::host_and_port;

use crate::analysis::connect_string::quorum_of;
use crate::design::{Design, Nameservice, ZKFC_SERVERS};
use crate::finding::{Finding, Rule};
use crate::reproduction::hadoop;

pub(crate) const PROVIDER: &str = "dfs.client.failover.proxy.provider";
/// The package of Hadoop's built-in proxy providers.
pub(crate) const PACKAGE: &str = "org.apache.hadoop.hdfs.server.namenode.ha";
pub(crate) const CONFIGURED: &str = "ConfiguredFailoverProxyProvider";

/// The override that selects a built-in proxy provider in a reproduction.
pub(crate) fn provider(service: &Nameservice<'_>, class: &str) -> String {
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
pub(crate) fn all_servers() -> Vec<String> {
    vec![hadoop(ZKFC_SERVERS, "")]
}

/// Overrides that add `count` processes on new hosts. `None` if the role is a list, which a count
/// would replace, or if its processes have groups, which the new ones would lack.
pub(crate) fn add_processes(
    design: &Design<'_>,
    role: &'static str,
    count: usize,
) -> Option<Vec<String>> {
    let counted = design.all_of(role).find_map(|setting| setting.value.parse::<usize>().ok());
    let is_list = design.all_of(role).any(|setting| setting.value.is_empty());
    let has_groups =
        counted.is_none() && design.of_role(role).any(|process| process.group.is_some());
    (!is_list && !has_groups)
        .then(|| vec![format!("topology.roles.{role}={}", counted.unwrap_or(0) + count)])
}
