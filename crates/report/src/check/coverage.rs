//! What a result does not cover: services that are left out, and servers that were assumed.

use hadr_import::internal::{AssumedServers, Coverage};
use hadr_text::{WIDTH, wrap};
use serde_json::{Value, json};

/// The names of the services, dependencies first. `None` if there are none.
pub(crate) fn unassessed(coverage: &Coverage) -> Option<String> {
    let names = Vec::from_iter(coverage.unassessed.iter().map(|service| service.name.as_str()));
    (!names.is_empty()).then(|| names.join(", "))
}

/// For example `Kafka broker (2 of 3), database (1)`. `None` if the files show every server.
pub(crate) fn assumed(coverage: &Coverage) -> Option<String> {
    let describe = |AssumedServers { role, hosts, total, is_minimum, .. }: &AssumedServers| {
        let label = hadr_systems::role(role).map_or(*role, |role| role.label);
        match hosts.len() {
            _ if *is_minimum => format!("{label} (at least {total})"),
            count if count == *total => format!("{label} ({total})"),
            count => format!("{label} ({count} of {total})"),
        }
    };
    let all = Vec::from_iter(coverage.assumed.iter().map(describe));
    (!all.is_empty()).then(|| all.join(", "))
}

/// The lines that follow the totals of `hadr check`.
pub fn text(coverage: &Coverage) -> String {
    let rows = [
        unassessed(coverage).map(|names| format!("not assessed: {names}")),
        assumed(coverage).map(|servers| format!("assumed, so redundancy is unknown: {servers}")),
        coverage.assumed_placement.map(|placement| format!("assumed: {placement}")),
    ];
    let rows = rows.iter().flatten().map(|row| wrap(row, WIDTH - 2).join("\n  ") + "\n");
    rows.collect()
}

/// Adds the fields `not_assessed`, `assumed_servers` and `assumed_placement` to a document.
pub fn write_to(coverage: &Coverage, document: &mut Value) {
    let services = coverage.unassessed.iter().map(|service| {
        json!({
            "name": service.name,
            "dependency": service.is_dependency,
            "file": service.file,
            "line": service.line,
        })
    });
    let servers = coverage.assumed.iter().map(|servers| {
        json!({
            "role": servers.role,
            "hosts": servers.hosts,
            "total": servers.total,
            "minimum": servers.is_minimum,
        })
    });
    document["not_assessed"] = services.collect();
    document["assumed_servers"] = servers.collect();
    document["assumed_placement"] = coverage.assumed_placement.into();
}
