//! Rules that need only one setting of Kafka's files.

use hadr_check::{Design, Finding, Rule, Severity};
use hadr_scenario::RawSetting;
use hadr_scenario::syntax::diagnostic::distance;

use super::QUORUM_KEYS;

pub(super) const INTERNAL_TOPICS: Rule = Rule {
    id: "kafka/internal-topic-single-replica",
    severity: Severity::Critical,
    title: "an internal Kafka topic has one replica",
    because: "the sample server.properties sets 1, and each consumer group or transaction is \
              coordinated by the leader of one partition of these topics",
};
pub(super) const TEMPORARY: Rule = Rule {
    id: "kafka/temporary-directory",
    severity: Severity::Critical,
    title: "Kafka stores its logs in a temporary directory",
    because: "log.dirs defaults to /tmp/kafka-logs, which many systems clear at boot or by age",
};
pub(super) const MISSPELT: Rule = Rule {
    id: "kafka/misspelt-key",
    severity: Severity::Warning,
    title: "a Kafka key is misspelt",
    because: "Kafka ignores keys that it does not know",
};

/// Bounds the spelling search.
const SETTINGS_MAX: usize = 100_000;
const LOG_DIRS: [&str; 2] = ["log.dirs", "log.dir"];

pub(super) fn find(design: &Design<'_>) -> Vec<Finding> {
    let (mut found, factor) = (Vec::new(), super::advised_factor(design));
    for family in ["kafka", "kafka-client", "mirrormaker"] {
        let known = design.words.keys_of(family);
        let files = design.files_of(family);
        let all = files.iter().flat_map(|file| file.iter().map(move |setting| (*setting, file)));
        for (setting, file) in all.take(SETTINGS_MAX) {
            found.extend(internal_topic(setting, factor));
            if known.contains_key(&*setting.key) {
                continue;
            }
            let is_set = |key: &str| file.iter().any(|it| it.key == key);
            let is_stated =
                |it: &Finding| it.wrote.is_some() || !design.may_be_scripted(LOG_DIRS[0]);
            found.extend(temporary(setting, is_set).filter(is_stated));
            let name = setting.name.to_lowercase().replace(['_', '-'], ".");
            let is_meant =
                |key: &&&str| is_near(&name, key) || key.strip_suffix(".ms") == Some(&name);
            found.extend(known.keys().find(is_meant).map(|key| {
                Finding::missing(&MISSPELT, Some(setting))
                    .naming([format!("{} → {key}", setting.name)])
                    .explain(
                        format!("{} has no effect.", setting.name),
                        format!("Rename it to {key}."),
                    )
            }));
        }
    }
    found
}

/// Allows one typing error in a short key, and two in a long one.
fn is_near(name: &str, key: &str) -> bool {
    let max = if key.len() < 16 { 1 } else { 2 };
    name.len().abs_diff(key.len()) <= max && distance(name, key) <= max
}

fn internal_topic(setting: &RawSetting, factor: usize) -> Option<Finding> {
    // MirrorMaker's keys can start with a cluster's alias or a flow.
    let is_mirror_key =
        |key: &str| setting.family == Some("mirrormaker") && setting.key.ends_with(key);
    let impact = match (setting.key.as_str(), setting.value.as_str()) {
        ("offsets.topic.replication.factor", "1") => "consumer groups cannot commit offsets",
        ("transaction.state.log.replication.factor", "1") => "producers cannot commit transactions",
        (_, "1") if is_mirror_key("replication.factor") => "of MirrorMaker's topics are offline",
        _ => return None,
    };
    Some(Finding::about(&INTERNAL_TOPICS, Some(setting)).explain(
        format!("While any broker is down, some {impact}."),
        format!("{} = {factor}\n(If the topic exists, reassign its partitions.)", setting.key),
    ))
}

/// `is_set` tells whether the setting's file has another key.
fn temporary(setting: &RawSetting, is_set: impl Fn(&str) -> bool) -> Option<Finding> {
    let is_temporary = |path: &str| {
        ["/tmp/", "/var/tmp/", "/dev/shm/"]
            .iter()
            .any(|root| format!("{}/", path.trim()).starts_with(root))
    };
    let (finding, key) = match setting.key.as_str() {
        "log.dir" if is_set("log.dirs") => return None,
        key @ ("log.dirs" | "log.dir" | "metadata.log.dir")
            if setting.value.split(',').any(is_temporary) =>
        {
            (Finding::about(&TEMPORARY, Some(setting)), key)
        }
        key if QUORUM_KEYS.contains(&key)
            && !LOG_DIRS.into_iter().any(&is_set)
            && !is_set("metadata.log.dir") =>
        {
            (Finding::missing(&TEMPORARY, Some(setting)), LOG_DIRS[0])
        }
        _ => return None,
    };
    Some(finding.explain(
        "A reboot may delete this server's logs. After a power failure, all replicas may be gone.",
        format!("{key} = /var/lib/kafka\n(Stop the server and move its files first.)"),
    ))
}
