//! Rules for MirrorMaker 2.

use hadr_check::{Design, Family, Finding, Rule, Severity};
use hadr_core::engine::config::parse_bytes;
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;

use super::{BROKER, FACTOR, MIN_ISR};
use crate::dangers::Danger;

const OFFSETS_NOT_SYNCED: Rule = Rule {
    id: "mirrormaker/offsets-not-synced",
    severity: Severity::Warning,
    title: "consumers have no offsets at a mirror's target",
    because: "MirrorMaker commits translated offsets only with checkpoints and \
              sync.group.offsets.enabled, which is false by default",
};
const NO_SPARE_REPLICA: Rule = Rule {
    id: "mirrormaker/no-spare-replica",
    severity: Severity::Warning,
    title: "a mirror's topic needs every replica",
    because: "copies have replication.factor replicas, which is 2 unless set, and the target's \
              min.insync.replicas",
};
const RECORD_TOO_LARGE: Rule = Rule {
    id: "mirrormaker/record-too-large",
    severity: Severity::Critical,
    title: "the source accepts records that a mirror cannot copy",
    because: "a record that cannot be written fails the task, which copies all its topics and \
              meets the same record after a restart",
};
const WRITES_ELSEWHERE: Rule = Rule {
    id: "mirrormaker/connect-cluster-not-target",
    severity: Severity::Critical,
    title: "a mirror does not write to its target",
    because: "Kafka Connect writes to the cluster that its workers belong to, and Strimzi 0.45 \
              rejects a resource whose connectCluster is not the target",
};
const CONNECTORS_DIFFER: Rule = Rule {
    id: "mirrormaker/connectors-differ",
    severity: Severity::Warning,
    title: "a mirror's two connectors disagree",
    because: "Strimzi gives each connector only its own config, and the checkpoint connector must \
              find the topics and offsets that the source connector writes",
};
const COPIES_NOTHING: Rule = Rule {
    id: "mirrormaker/copies-nothing",
    severity: Severity::Critical,
    title: "a mirror excludes every topic",
    because: "the exclude pattern takes precedence over the list of topics",
};

pub(crate) const COPIES_BACK: Danger = Danger {
    rule: Rule {
        id: "mirrormaker/copies-back",
        severity: Severity::Warning,
        title: "two mirrors can copy the same records back and forth",
        because: "IdentityReplicationPolicy keeps a topic's name, so a mirror cannot tell a copy \
                  from the original",
    },
    consequence: "Each record of a topic that both flows select is copied again without end, until \
                  the disks are full.",
    fix: "Give the two flows disjoint lists of topics, or enable only one of them.",
};

pub(crate) const FAMILY: Family = Family {
    name: "mirrormaker",
    about: "MirrorMaker 2",
    rules: &[
        &OFFSETS_NOT_SYNCED,
        &NO_SPARE_REPLICA,
        &RECORD_TOO_LARGE,
        &WRITES_ELSEWHERE,
        &CONNECTORS_DIFFER,
        &COPIES_NOTHING,
        &COPIES_BACK.rule,
    ],
    find: |design| find(design).into_iter().chain(COPIES_BACK.find(design)).collect(),
};

const MIRROR: &str = "mirrormaker";
const SYNCS_FACTOR: &str = "offset-syncs.topic.replication.factor";
/// The keys of the replication factors, and what stops with each topic.
const TOPICS: [(&str, &str); 4] = [
    ("replication.factor", "some partitions are not copied"),
    ("offset.storage.replication.factor", "the mirror cannot save its position"),
    ("checkpoints.topic.replication.factor", "translated offsets are not saved"),
    (SYNCS_FACTOR, "translated offsets do not advance"),
];

/// A topic that a mirror creates.
pub(super) struct Topic<'a> {
    pub(super) worker: &'a ProcessSpec,
    pub(super) key: &'static str,
    pub(super) factor: usize,
    pub(super) impact: &'static str,
}

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = offsets_not_synced(design);
    for (group, brokers) in design.groups(BROKER) {
        let topics = topics_in(design, group);
        found.extend(topics.iter().filter_map(|topic| no_spare_replica(design, &brokers, topic)));
    }
    found.extend(design.of_role(MIRROR).flat_map(|worker| size_limits(design, worker)));
    found.extend(writes_elsewhere(design));
    found.extend(design.said.iter().filter_map(unmodelled_setting));

    // Workers and flows may share a setting.
    let mut distinct: Vec<Finding> = Vec::new();
    for finding in found {
        if !distinct.contains(&finding) {
            distinct.push(finding);
        }
    }
    distinct
}

fn finding(design: &Design<'_>, rule: &'static Rule, process: &ProcessSpec, key: &str) -> Finding {
    match design.source_of(&design.effective_value(process, key)) {
        None => Finding::missing(
            rule,
            design.first_of(&["clusters", "hadr.mirrormaker.source", MIRROR]),
        ),
        setting => Finding::about(rule, setting),
    }
}

fn count(design: &Design<'_>, process: &ProcessSpec, key: &str) -> Option<usize> {
    design.effective_value(process, key).text.trim().parse().ok()
}

fn brokers<'a>(design: &Design<'a>, group: Option<&str>) -> Vec<&'a ProcessSpec> {
    design.of_role(BROKER).filter(|broker| broker.group.as_deref() == group).collect()
}

/// The group of brokers that a worker reads from.
fn source<'a>(design: &Design<'a>, worker: &ProcessSpec) -> Option<&'a str> {
    let named = design.effective_value(worker, "hadr.mirrormaker.source").text;
    let mut groups = design.of_role(BROKER).map(|broker| broker.group.as_deref());
    let is_source = |group: &Option<&str>| {
        *group != worker.group.as_deref() && (named.is_empty() || *group == Some(&named))
    };
    groups.find(is_source).flatten()
}

/// The topics that mirrors create in one group of brokers.
pub(super) fn topics_in<'a>(design: &Design<'a>, group: Option<&str>) -> Vec<Topic<'a>> {
    let brokers = brokers(design, group);
    let default = brokers.iter().filter_map(|broker| count(design, broker, FACTOR)).min();
    let mut topics = Vec::new();
    for worker in design.of_role(MIRROR) {
        let syncs_at = design.effective_value(worker, "offset-syncs.topic.location").text;
        for (key, impact) in TOPICS {
            let is_at_source = key == SYNCS_FACTOR && syncs_at.trim() == "source";
            let home = if is_at_source { source(design, worker) } else { worker.group.as_deref() };
            // A factor of -1 selects the brokers' default.
            let factor = count(design, worker, key).or(default).filter(|_| home == group);
            topics.extend(factor.map(|factor| Topic { worker, key, factor, impact }));
        }
    }
    topics
}

fn offsets_not_synced(design: &Design<'_>) -> Vec<Finding> {
    let needed = ["sync.group.offsets.enabled", "emit.checkpoints.enabled"];
    let findings = needed.into_iter().filter_map(|key| {
        let is_off = |worker: &&ProcessSpec| design.effective_value(worker, key).text == "false";
        let worker = design.of_role(MIRROR).find(is_off)?;
        Some(finding(design, &OFFSETS_NOT_SYNCED, worker, key).explain(
            "After a failover, consumers skip the unread records or repeat all, as \
             auto.offset.reset says, unless they translate their own offsets.",
            format!("{key} = true"),
        ))
    });
    findings.collect()
}

fn no_spare_replica(
    design: &Design<'_>,
    brokers: &[&ProcessSpec],
    topic: &Topic<'_>,
) -> Option<Finding> {
    let Topic { worker, key, factor, impact } = *topic;
    let minimum = brokers.iter().filter_map(|broker| count(design, broker, MIN_ISR)).max()?;
    // One replica, and a minimum that needs every broker, have rules of their own.
    if !(2..=minimum).contains(&factor) || brokers.len() <= minimum {
        return None;
    }
    Some(finding(design, &NO_SPARE_REPLICA, worker, key).explain(
        format!(
            "The topic has {factor} replicas, and {MIN_ISR} is {minimum}. While one of their \
             brokers is down, even for a restart, {impact}."
        ),
        format!("{key} = {}\n(If the topic exists, reassign its partitions.)", minimum + 1),
    ))
}

/// Compares the largest record that the source accepts with the limits on its way to the target.
fn size_limits(design: &Design<'_>, worker: &ProcessSpec) -> Vec<Finding> {
    const BROKER_LIMIT: &str = "message.max.bytes";
    /// With its default of 1 MiB, a producer sends nothing between that and this default.
    const BROKER_DEFAULT: u64 = 1_048_588;
    const PRODUCER_DEFAULT: u64 = 1 << 20;
    let bytes = |process: &ProcessSpec, key| {
        parse_bytes(&design.effective_value(process, key).text).unwrap_or(u64::MAX)
    };
    let sources = brokers(design, source(design, worker));
    let accepted = sources.iter().map(|broker| bytes(broker, BROKER_LIMIT)).max().unwrap_or(0);
    let largest =
        if accepted <= BROKER_DEFAULT { accepted.min(PRODUCER_DEFAULT) } else { accepted };

    let targets = brokers(design, worker.group.as_deref());
    let strictest = targets.into_iter().min_by_key(|broker| bytes(broker, BROKER_LIMIT));
    let limits = [
        Some((
            worker,
            "producer.max.request.size",
            "In mm2.properties, put the target's alias and a dot before it.",
        )),
        strictest.map(|broker| (broker, BROKER_LIMIT, "Set it on the target's brokers.")),
    ];
    let findings = limits.into_iter().flatten().filter_map(|(process, key, remark)| {
        let limit = Some(bytes(process, key)).filter(|limit| *limit < largest)?;
        Some(finding(design, &RECORD_TOO_LARGE, process, key).explain(
            format!(
                "The source accepts records of {largest} bytes. The first above {limit} ends all \
                 copying, while the mirror's process keeps running."
            ),
            format!("{key} = {largest}\n({remark})"),
        ))
    });
    findings.collect()
}

/// The importer keeps Strimzi's `connectCluster` only if it is not a mirror's target.
fn writes_elsewhere(design: &Design<'_>) -> Option<Finding> {
    let setting = design.first_of(&["connectCluster"])?;
    Some(Finding::about(&WRITES_ELSEWHERE, Some(setting)).explain(
        format!(
            "The target receives nothing. Strimzi rejects the resource, or an older release writes \
             the copies to {}.",
            setting.value
        ),
        "Set connectCluster to the alias in targetCluster, with one resource for each target.",
    ))
}

/// The finding about a setting that no model reads. Its key may start with a flow.
fn unmodelled_setting(setting: &RawSetting) -> Option<Finding> {
    if !setting.counts || setting.family != Some(MIRROR) {
        return None;
    }
    let is = |key: &str| setting.key == key || setting.key.ends_with(&format!(".{key}"));
    if let Some(key) = setting.key.strip_prefix("connectors-differ.") {
        let finding = Finding::missing(&CONNECTORS_DIFFER, Some(setting)).naming([&key]);
        return Some(finding.explain(
            format!(
                "The connectors have different values for {key}, so consumers find no usable \
                 offsets at the target."
            ),
            format!("Give {key} the same value in sourceConnector and checkpointConnector."),
        ));
    }
    if is("emit.offset-syncs.enabled") && setting.value.eq_ignore_ascii_case("false") {
        return Some(Finding::about(&OFFSETS_NOT_SYNCED, Some(setting)).explain(
            "No offsets can be translated. After a failover, consumers skip the unread records or \
             repeat all, as auto.offset.reset says.",
            "emit.offset-syncs.enabled = true",
        ));
    }
    let excludes_all =
        setting.value.split(',').any(|pattern| [".*", ".+"].contains(&pattern.trim()));
    ((is("topics.exclude") || is("topics.blacklist")) && excludes_all).then(|| {
        Finding::about(&COPIES_NOTHING, Some(setting))
            .explain("The target receives nothing.", "Exclude only the topics that need no copy.")
    })
}
