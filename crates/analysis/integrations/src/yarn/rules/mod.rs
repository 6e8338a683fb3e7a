//! Rules for ResourceManager HA. Those in this file concern the settings that form a pair.
//!
//! Based on `HAUtil` and `YarnConfiguration` in Hadoop YARN.

pub(crate) mod connection;
mod failover;
mod startup;

use hadr_check::{Design, Family, Finding, Origin, Rule, Severity};
use hadr_scenario::RawSetting;

use crate::hdfs::analysis::names::listed;

const DISABLED: Rule = Rule {
    id: "yarn/ha-disabled",
    severity: Severity::Warning,
    title: "ResourceManager HA is not enabled",
    because: "HA is off by default, and yarn.resourcemanager.ha.rm-ids is ignored without it",
};
const INCOMPLETE: Rule = Rule {
    id: "yarn/ha-incomplete",
    severity: Severity::Warning,
    title: "a setting that ResourceManager HA needs is missing",
    because: "a ResourceManager needs two IDs with a host each and, for automatic failover, a \
              cluster ID and ZooKeeper",
};
const FIXED_ID: Rule = Rule {
    id: "yarn/fixed-id",
    severity: Severity::Note,
    title: "the file is valid for only one ResourceManager",
    because: "yarn.resourcemanager.ha.id replaces the lookup of the ID by local address",
};

pub(super) const FAMILY: Family = Family {
    name: "yarn",
    about: "ResourceManager HA",
    rules: &[
        &DISABLED,
        &INCOMPLETE,
        &failover::NO_RECOVERY,
        &FIXED_ID,
        &failover::UNFENCED,
        &failover::MANUAL,
        &failover::SAME_HOST,
        &failover::WORK_LOST,
        &failover::ZNODE_LIMIT,
        &failover::SLOW_RETRY,
        &startup::CANNOT_START,
        &connection::ONE_ZOOKEEPER,
    ],
    find,
};

const PREFIX: &str = "yarn.resourcemanager";

fn get<'a>(design: &Design<'a>, name: &str) -> Option<&'a RawSetting> {
    let key = format!("{PREFIX}.{name}");
    design.all_of(&key).filter(|setting| setting.key == key && !setting.value.is_empty()).last()
}

fn has_value(setting: Option<&RawSetting>, value: &str) -> bool {
    setting.is_some_and(|setting| setting.value.eq_ignore_ascii_case(value))
}

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = failover::find(design);
    // A scenario's topology replaces the IDs and addresses.
    if design.origin != Origin::Scenario {
        found.extend(pair_settings(design));
    }
    if design.origin == Origin::Upstream {
        found.extend(startup::find(design).chain(connection::find(design)));
    }
    found
}

fn pair_settings(design: &Design<'_>) -> Vec<Finding> {
    let enabled = get(design, "ha.enabled");
    if !has_value(enabled, "true") {
        return Vec::from_iter(disabled(design, enabled));
    }
    let mut found = Vec::new();
    if let Some(id) = get(design, "ha.id") {
        found.push(Finding::about(&FIXED_ID, Some(id)).explain(
            "If another ResourceManager uses this file, it binds to the wrong address and exits.",
            "Remove this setting, or give each ResourceManager its own value.",
        ));
    }
    // Client configurations omit the remaining settings.
    if design.origin != Origin::Client {
        found.extend(incomplete(design, enabled));
    }
    found
}

fn disabled(design: &Design<'_>, enabled: Option<&RawSetting>) -> Option<Finding> {
    let ids = get(design, "ha.rm-ids");
    let anchor = ids.or_else(|| get(design, "hostname")).or_else(|| get(design, "address"))?;
    let finding = match enabled {
        Some(_) => Finding::about(&DISABLED, enabled),
        None => Finding::missing(&DISABLED, Some(anchor)),
    };
    let (cause, remark) = match ids {
        Some(_) => ("The listed ResourceManagers do not form an HA pair.", ""),
        None => ("There is one ResourceManager.", "\n(Add a second ResourceManager first.)"),
    };
    Some(finding.explain(
        format!("{cause} While the one in use is down, no application can start."),
        format!("{PREFIX}.ha.enabled = true{remark}"),
    ))
}

fn incomplete(design: &Design<'_>, anchor: Option<&RawSetting>) -> Option<Finding> {
    let lacks = |name: &str| get(design, name).is_none();
    let ids = get(design, "ha.rm-ids").map(listed).unwrap_or_default();
    let has_no_host =
        |id: &&String| lacks(&format!("hostname.{id}")) && lacks(&format!("address.{id}"));
    let mut missing = Vec::from_iter(
        ids.iter().find(has_no_host).map(|id| format!("{PREFIX}.hostname.{id} = HOST")),
    );
    missing.extend((ids.len() < 2).then(|| format!("{PREFIX}.ha.rm-ids = rm1,rm2")));
    if !has_value(get(design, "ha.automatic-failover.enabled"), "false") {
        missing.extend(lacks("cluster-id").then(|| format!("{PREFIX}.cluster-id = NAME")));
        if lacks("zk-address") && design.first_of(&["hadoop.zk.address"]).is_none() {
            missing.push("hadoop.zk.address = HOST:2181,HOST:2181,HOST:2181".to_string());
        }
    }
    let consequence =
        "Unless another file supplies the setting, the ResourceManagers cannot start.";
    (!missing.is_empty())
        .then(|| Finding::missing(&INCOMPLETE, anchor).explain(consequence, missing.join("\n")))
}
