//! The built-in rule families.
//!
//! No family imports another. Shared code belongs in `analysis`, `fixes` or `scenarios`, and this
//! module handles findings that affect those of other families.

pub(crate) mod clients;
mod data;
mod defaults;
mod disks;
mod elasticsearch;
mod failover;
mod fencing;
mod hbase;
pub(crate) mod hiveserver2;
pub(crate) mod kafka;
mod kerberos;
mod keys;
mod kubernetes;
mod mirrormaker;
mod names;
mod placement;
mod routers;
mod statements;
mod streams;
mod tenants;
mod timeouts;
mod voters;
pub(crate) mod yarn;

use hadr_import::EPHEMERAL_STORAGE;

use crate::design::Design;
use crate::family::Family;
use crate::finding::Finding;

/// This crate's rule families, in documentation order.
pub const FAMILIES: &[Family] = &[
    fencing::FAMILY,
    failover::FAMILY,
    voters::FAMILY,
    placement::FAMILY,
    timeouts::FAMILY,
    clients::FAMILY,
    disks::FAMILY,
    names::FAMILY,
    data::FAMILY,
    statements::FAMILY,
    keys::FAMILY,
    defaults::FAMILY,
    yarn::FAMILY,
    kerberos::FAMILY,
    hiveserver2::FAMILY,
    kafka::FAMILY,
    kubernetes::etcd::FAMILY,
    kubernetes::control_plane::FAMILY,
    routers::FAMILY,
    streams::FAMILY,
    tenants::FAMILY,
    hbase::FAMILY,
    elasticsearch::FAMILY,
    mirrormaker::FAMILY,
];

/// Removes all other findings about a setting whose value cannot be parsed.
pub(crate) fn drop_invalidated_findings(findings: &mut Vec<Finding>) {
    let is_unparsable = |finding: &Finding| finding.rule == &keys::NOT_A_NUMBER;
    let unparsable = findings
        .iter()
        .filter(|finding| is_unparsable(finding))
        .map(|finding| finding.wrote.clone());
    let unparsable: Vec<Option<String>> = unparsable.collect();
    findings.retain(|finding| is_unparsable(finding) || !unparsable.contains(&finding.wrote));
}

/// The rules that report too few servers, and the role that each counts.
const COUNTING_RULES: [(&str, &str); 15] = [
    ("routers/single-router", "router"),
    ("places/zookeeper-together", "zookeeper"),
    ("statements/one-database", "database"),
    ("statements/one-catalogd", "catalogd"),
    ("statements/one-statestored", "statestored"),
    ("hiveserver2/one-server", "hiveserver2"),
    ("voters/journals-without-spare", "journalnode"),
    ("voters/journals-even", "journalnode"),
    ("voters/zookeeper-without-spare", "zookeeper"),
    ("voters/zookeeper-even", "zookeeper"),
    ("streams/no-spare-datanode", "datanode"),
    ("statements/one-metastore", "metastore"),
    ("hbase/one-master", "hbase-master"),
    ("hbase/one-regionserver", "hbase-regionserver"),
    ("hbase/waits-for-all-servers", "hbase-regionserver"),
];

/// Removes the findings about a number of servers that the importer chose.
pub(crate) fn drop_guessed_findings(design: &Design<'_>, findings: &mut Vec<Finding>) {
    for (rule, _) in COUNTING_RULES.iter().filter(|(_, role)| design.may_have_more(role)) {
        findings.retain(|finding| finding.rule.id != *rule);
    }
}

/// Removes the finding of a missing volume where a system's own critical rule asks for that volume.
pub(crate) fn drop_repeated_storage_findings(design: &Design<'_>, findings: &mut Vec<Finding>) {
    const OWN_RULES: [(&str, &str); 2] = [
        ("kafka-broker", "kafka/temporary-directory"),
        ("elasticsearch", "elasticsearch/temporary-directory"),
    ];
    for (role, rule) in OWN_RULES {
        if findings.iter().any(|finding| finding.rule.id == rule) {
            let markers = design.all_of(EPHEMERAL_STORAGE);
            for marker in markers.filter(|marker| marker.only.as_deref() == Some(role)) {
                findings
                    .retain(|it| it.rule != &disks::EPHEMERAL || it.at != Some(marker.at.clone()));
            }
        }
    }
}

/// Removes the reproductions that another finding would prevent from working.
pub(crate) fn drop_masked_reproductions(design: &Design<'_>, findings: &mut [Finding]) {
    // Reproductions need exactly one active NameNode, with all its JournalNodes in sync.
    let masks_others = |finding: &Finding| {
        [&disks::FEW_DIRECTORIES, &disks::NO_QUEUE, &failover::TWO_LOCKS, &failover::OBSERVERS_ONLY]
            .contains(&finding.rule)
            || kubernetes::prevents_start(finding)
    };
    if findings.iter().any(masks_others) {
        findings
            .iter_mut()
            .filter(|finding| !masks_others(finding))
            .for_each(|finding| finding.drill = None);
    }
    statements::drop_unpromotable_reproductions(design, findings);
    routers::adapt_reproductions(design, findings);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counting_rules_exist() {
        let ids = Vec::from_iter(FAMILIES.iter().flat_map(|it| it.rules).map(|rule| rule.id));
        for (id, _) in COUNTING_RULES {
            assert!(ids.contains(&id), "{id}");
        }
    }
}
