//! The rule for the ResourceManagers' list of ZooKeeper servers.

use hadr_check::{Design, Finding, Origin, Rule, Severity, SoleServer};
use hadr_import::{host_and_port, same_host};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;
use hadr_text::Phrase;

use super::{get, has_value};

pub(super) const ONE_ZOOKEEPER: Rule = Rule {
    id: "yarn/one-zookeeper-server",
    severity: Severity::Critical,
    title: "the ResourceManagers depend on one ZooKeeper server",
    because: "the elector and the state store connect only to the servers in hadoop.zk.address",
};

/// The setting and its server, if it names one member of a larger ensemble.
fn listed_alone<'a>(design: &Design<'a>) -> Option<(&'a RawSetting, &'a ProcessSpec)> {
    let elects = has_value(get(design, "ha.enabled"), "true")
        && !has_value(get(design, "ha.automatic-failover.enabled"), "false");
    let stores = has_value(get(design, "recovery.enabled"), "true")
        && get(design, "store.class").is_some_and(|it| it.value.ends_with("ZKRMStateStore"));
    let lists = [get(design, "zk-address"), design.first_of(&["hadoop.zk.address"])];
    // The `voters` rules report an ensemble that is too small.
    if design.origin != Origin::Upstream
        || !(elects || stores)
        || design.of_role("zookeeper").count() < 3
        || lists.iter().flatten().any(|list| list.value.contains(','))
    {
        return None;
    }
    let setting = lists.into_iter().flatten().next()?;
    let host = setting.host(host_and_port(setting.value.split('/').next()?).0);
    let server = design.of_role("zookeeper").find(|it| same_host(design.host(it), host))?;
    Some((setting, server))
}

pub(super) fn find(design: &Design<'_>) -> Option<Finding> {
    let (setting, server) = listed_alone(design)?;
    let port = host_and_port(setting.value.split('/').next()?).1.unwrap_or("2181");
    let chroot = setting.value.find('/').map_or("", |at| &setting.value[at..]);
    let ensemble = design.of_role("zookeeper").filter(|other| other.group == server.group);
    let all = Vec::from_iter(ensemble.map(|it| format!("{}:{port}", design.host(it))));
    Some(Finding::about(&ONE_ZOOKEEPER, Some(setting)).explain(
        format!("While {} is down, no ResourceManager can stay active.", design.host(server)),
        format!("{} = {}{chroot}", setting.name, all.join(",")),
    ))
}

pub(crate) fn sole_server<'a>(design: &Design<'a>) -> Option<SoleServer<'a>> {
    let (list, server) = listed_alone(design)?;
    Some(SoleServer {
        user: Phrase::new("YARN's access to ZooKeeper", "YARN 对 ZooKeeper 的访问"),
        services: "yarn-",
        stops_all: true,
        server,
        setting: &list.name,
        rule: Some(&ONE_ZOOKEEPER),
    })
}
