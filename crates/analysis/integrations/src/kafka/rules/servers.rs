//! Rules that compare the settings within one server's file, or those of brokers and controllers.

use std::collections::BTreeMap;

use hadr_check::{Design, Finding, Rule, Severity};
use hadr_scenario::RawSetting;

use super::{FACTOR, MIN_ISR};

pub(super) const INTERNAL_NO_SPARE: Rule = Rule {
    id: "kafka/internal-topic-no-spare",
    severity: Severity::Critical,
    title: "an internal Kafka topic needs every replica",
    because: "coordinators write with acks=all, and the offsets topic has the broker's \
              min.insync.replicas",
};
pub(super) const CONTROLLER_FACTOR: Rule = Rule {
    id: "kafka/controller-single-replica",
    severity: Severity::Warning,
    title: "KRaft controllers create topics with one replica",
    because: "a broker's default.replication.factor applies only to automatically created topics \
              (ReplicationControlManager.createTopic)",
};

pub(super) const OFFSETS_FACTOR: &str = "offsets.topic.replication.factor";
const INTERNAL_FACTOR_DEFAULT: u64 = 3;

/// The keys of a topic's replicas and of its minimum, the minimum's default, and what stops.
const INTERNAL_TOPICS: [(&str, &str, u64, &str); 2] = [
    (OFFSETS_FACTOR, MIN_ISR, 1, "consumer groups cannot commit offsets"),
    (
        "transaction.state.log.replication.factor",
        "transaction.state.log.min.isr",
        2,
        "producers cannot commit transactions",
    ),
];

/// The settings of one file, by key.
#[derive(Default)]
struct ServerFile<'a>(BTreeMap<&'a str, &'a RawSetting>);

impl<'a> ServerFile<'a> {
    fn get(&self, key: &str) -> Option<&'a RawSetting> {
        self.0.get(key).copied()
    }

    /// `None` if the value is not a number, such as a variable.
    fn number(&self, key: &str, default: u64) -> Option<u64> {
        self.get(key).map_or(Some(default), |setting| setting.value.parse().ok())
    }

    /// The `process.roles` of a controller that is not a broker.
    fn controller_role(&self) -> Option<&'a RawSetting> {
        self.get("process.roles").filter(|roles| roles.value == "controller")
    }
}

pub(super) fn find(design: &Design<'_>) -> Vec<Finding> {
    let files = design.files_of("kafka").into_iter();
    let files = Vec::from_iter(
        files.map(|file| ServerFile(file.into_iter().map(|it| (&*it.key, it)).collect())),
    );
    let (controllers, brokers): (Vec<_>, Vec<_>) =
        files.iter().partition(|file| file.controller_role().is_some());
    let advised = super::advised_factor(design) as u64;
    let mut found =
        Vec::from_iter(brokers.iter().flat_map(|file| internal_topics(file, advised)).flatten());
    if let Some(factor @ 2..) = brokers.iter().filter_map(|file| file.number(FACTOR, 1)).max() {
        found.extend(controllers.iter().filter_map(|file| controller_factor(file, factor)));
    }
    found
}

fn internal_topics(file: &ServerFile<'_>, advised: u64) -> [Option<Finding>; 2] {
    INTERNAL_TOPICS.map(|(factor_key, minimum_key, default, impact)| {
        let factor = file.number(factor_key, INTERNAL_FACTOR_DEFAULT)?;
        // One replica has its own rule.
        let minimum = file.number(minimum_key, default).filter(|it| (2..=*it).contains(&factor))?;
        // If no topic has a spare replica, the fix of that finding covers this one.
        if minimum_key == MIN_ISR && factor > 2 && file.number(FACTOR, 1)? <= minimum {
            return None;
        }
        let (condition, reassign) = ("While any broker is down", "If the topic exists, reassign");
        let fix = match factor {
            2 => {
                format!("{factor_key} = {}\n({reassign} its partitions.)", advised.max(minimum + 1))
            }
            _ => format!("{minimum_key} = {}", factor - 1),
        };
        let consequence = match factor < minimum {
            true => format!("Even with all brokers up, {impact}."),
            false => format!("{condition}, even for a restart, some {impact}."),
        };
        let setting = file.get(if factor == 2 { factor_key } else { minimum_key });
        Some(Finding::about(&INTERNAL_NO_SPARE, setting).explain(consequence, fix))
    })
}

fn controller_factor(file: &ServerFile<'_>, wanted: u64) -> Option<Finding> {
    file.number(FACTOR, 1).filter(|factor| *factor == 1)?;
    let finding = match file.get(FACTOR) {
        None => Finding::missing(&CONTROLLER_FACTOR, file.controller_role()),
        setting => Finding::about(&CONTROLLER_FACTOR, setting),
    };
    Some(finding.explain(
        format!(
            "A topic that an operator or application creates without a replication factor has one \
             replica, although the brokers set {wanted}."
        ),
        format!("{FACTOR} = {wanted}\n(Set it on every controller, and check existing topics.)"),
    ))
}
