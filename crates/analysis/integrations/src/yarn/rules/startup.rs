//! The settings with which a ResourceManager exits at start-up.
//!
//! Based on `HAUtil.verifyAndSetConfiguration` and `RMStateStoreFactory` in Hadoop 3.4.1.

use hadr_check::{Design, Finding, Rule, Severity};

use super::{PREFIX, get, has_value};
use crate::hdfs::analysis::names::listed;

pub(super) const CANNOT_START: Rule = Rule {
    id: "yarn/cannot-start",
    severity: Severity::Critical,
    title: "the ResourceManagers cannot start",
    because: "at start-up, each needs an elector, all addresses of every ID, and the class of its \
              state store",
};

const STORE_PACKAGE: &str = "org.apache.hadoop.yarn.server.resourcemanager.recovery";

pub(super) fn find(design: &Design<'_>) -> impl Iterator<Item = Finding> {
    let is_ha = has_value(get(design, "ha.enabled"), "true");
    let pair = is_ha.then(|| [no_elector(design), missing_addresses(design)]);
    pair.into_iter().flatten().chain([unknown_store(design)]).flatten()
}

fn no_elector(design: &Design<'_>) -> Option<Finding> {
    let embedded = get(design, "ha.automatic-failover.embedded");
    let is_needed = !has_value(get(design, "ha.automatic-failover.enabled"), "false")
        && !has_value(get(design, "ha.curator-leader-elector.enabled"), "true");
    (is_needed && has_value(embedded, "false")).then(|| {
        Finding::about(&CANNOT_START, embedded).explain(
            "Automatic failover is on and no elector is enabled, so each ResourceManager exits.",
            format!("{PREFIX}.ha.automatic-failover.embedded = true"),
        )
    })
}

/// Each address that an ID lacks is derived from its `hostname`, not from its `address`.
fn missing_addresses(design: &Design<'_>) -> Option<Finding> {
    let is_https = has_value(design.first_of(&["yarn.http.policy"]), "HTTPS_ONLY");
    let web = if is_https { "webapp.https.address" } else { "webapp.address" };
    let others = ["scheduler.address", "admin.address", "resource-tracker.address", web];
    let (mut first, mut fix) = (None, Vec::new());
    for id in listed(get(design, "ha.rm-ids")?) {
        let own = |name: &str| get(design, &format!("{name}.{id}"));
        let lacking = others.into_iter().find(|name| own(name).is_none());
        if let Some((address, lacking)) = own("address").zip(lacking)
            && own("hostname").is_none()
        {
            first = first.or(Some((address, format!("{PREFIX}.{lacking}.{id}"))));
            let host = hadr_import::host_and_port(&address.value).0;
            fix.push(format!("{PREFIX}.hostname.{id} = {host}"));
        }
    }
    let (address, lacking) = first?;
    Some(Finding::missing(&CANNOT_START, Some(address)).explain(
        format!("Each ResourceManager exits, because it has no value for {lacking}."),
        fix.join("\n"),
    ))
}

fn unknown_store(design: &Design<'_>) -> Option<Finding> {
    let is_loaded = has_value(get(design, "recovery.enabled"), "true");
    let setting = get(design, "store.class").filter(|it| is_loaded && !it.value.contains("${"))?;
    let (package, class) = setting.value.rsplit_once('.').unwrap_or(("", &setting.value));
    (package != STORE_PACKAGE && class.ends_with("RMStateStore")).then(|| {
        Finding::about(&CANNOT_START, Some(setting)).explain(
            "Each ResourceManager exits with a ClassNotFoundException.",
            format!("{PREFIX}.store.class = {STORE_PACKAGE}.{class}"),
        )
    })
}
