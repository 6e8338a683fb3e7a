//! Rules for Kafka's replication, controllers and producers.

pub(crate) mod addresses;
mod control;
mod domains;
mod files;
pub(crate) mod mirrormaker;
mod records;
mod servers;

use hadr_check::overrides::{integer, run_setting};
use hadr_check::{Design, Family, Fault, Finding, Reproduction, Rule, Symptom, Workload, fault};
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::{Override, RawSetting};

pub(super) const FAMILY: Family = Family {
    name: "kafka",
    about: "Kafka's replication, controllers and producers",
    rules: &[
        &records::SINGLE_REPLICA,
        &records::DEFAULT_SINGLE_REPLICA,
        &records::NO_SPARE_REPLICA,
        &records::MIN_ISR_ONE,
        &records::UNCLEAN,
        &records::RACKS_UNKNOWN,
        &domains::TOO_FEW_ELSEWHERE,
        &records::WEAK_ACKS,
        &records::GIVES_UP,
        &control::FEW,
        &control::EVEN,
        &control::TOGETHER,
        &control::SHORT_SESSION,
        &control::ONE_SERVER,
        &files::INTERNAL_TOPICS,
        &files::TEMPORARY,
        &files::MISSPELT,
        &servers::INTERNAL_NO_SPARE,
        &servers::CONTROLLER_FACTOR,
        &addresses::VOTERS_DIFFER,
        &addresses::SAME_ADDRESS,
        &addresses::ONE_BOOTSTRAP,
    ],
    find,
};

pub use records::DEFAULT_SINGLE_REPLICA;

pub(super) const BROKER: &str = "kafka-broker";
const CONTROLLER: &str = "kafka-controller";
const PRODUCE: &str = "kafka-produce";
const ADMIN: &str = "kafka-admin";
pub(super) const FACTOR: &str = "default.replication.factor";
pub(super) const MIN_ISR: &str = "min.insync.replicas";
const SESSION: &str = "broker.session.timeout.ms";
const QUORUM_KEYS: [&str; 3] =
    ["controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect"];

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = [files::find(design), servers::find(design), addresses::find(design)].concat();
    for cluster in clusters(design) {
        found.extend(records::find(&cluster).chain(control::find(&cluster)));
        found.extend(domains::find(&cluster));
    }
    found
}

fn clusters<'a>(design: &'a Design<'a>) -> impl Iterator<Item = Cluster<'a>> {
    design.groups(BROKER).into_iter().map(|(group, brokers)| {
        let voters = design.of_role(CONTROLLER).filter(|voter| voter.group.as_deref() == group);
        Cluster { design, group, brokers, voters: voters.collect() }
    })
}

/// The replication factor to advise for the topics of the first cluster.
pub fn advised_factor(design: &Design<'_>) -> usize {
    clusters(design).next().map_or(domains::USUAL_FACTOR, |it| domains::safe_factor(&it))
}

struct Cluster<'a> {
    design: &'a Design<'a>,
    group: Option<&'a str>,
    brokers: Vec<&'a ProcessSpec>,
    /// Empty in ZooKeeper mode.
    voters: Vec<&'a ProcessSpec>,
}

impl<'a> Cluster<'a> {
    fn text(&self, process: &ProcessSpec, key: &str) -> String {
        self.design.effective_value(process, key).text.to_lowercase()
    }

    fn count(&self, process: &ProcessSpec, key: &str) -> usize {
        self.text(process, key).parse().unwrap_or(usize::MAX)
    }

    fn millis(&self, process: &ProcessSpec, key: &str) -> u64 {
        self.design.effective_value(process, key).span.unwrap_or_default().as_millis()
    }

    /// The time after which the controller considers a silent broker failed.
    fn session_ms(&self) -> u64 {
        match self.voters.first() {
            Some(voter) => self.millis(voter, SESSION),
            None => self.millis(self.brokers[0], "zookeeper.session.timeout.ms"),
        }
    }

    /// The setting that defines the cluster.
    fn anchor(&self, role: &str) -> Option<&'a RawSetting> {
        self.design.first_of(&QUORUM_KEYS).or_else(|| self.design.first_of(&[role]))
    }

    fn finding(&self, rule: &'static Rule, process: &ProcessSpec, key: &str) -> Finding {
        match self.design.source_of(&self.design.effective_value(process, key)) {
            None => Finding::missing(rule, self.anchor(BROKER)),
            Some(setting) if is_assumed_factor(self.design, setting) => {
                Finding::missing(rule, Some(setting))
            }
            setting => Finding::about(rule, setting),
        }
    }

    /// A time in units that each let the cluster detect a failure and settle.
    fn stages(&self, count: u64) -> String {
        format!("{}s", count * (self.session_ms().min(600_000) / 1_000 + 45))
    }

    /// Kills processes at one stage, for a number of stages or permanently.
    fn kill(&self, processes: &[&ProcessSpec], at: u64, stages: Option<u64>) -> Vec<Fault> {
        let until = stages.map_or("never".to_string(), |count| self.stages(count));
        processes
            .iter()
            .map(|process| fault("kill", &process.name, &self.stages(at), &until))
            .collect()
    }

    /// Every broker leads a partition in the reproduction.
    fn reproduce(
        &self,
        description: &str,
        service: &'static str,
        faults: &[Fault],
        symptom: Symptom,
    ) -> Reproduction {
        Reproduction::new(description, Workload::light(service, self.group), faults, symptom)
            .set(Override::new(
                &["sizes", "kafka-partitions"],
                integer(self.brokers.len().min(1_000)),
            ))
            .set(run_setting("horizon", &self.stages(6)))
    }
}

/// Whether no line sets this replication factor. Without automatic creation the import assumes one,
/// and gives it the position of the line that turns the creation off.
pub fn is_assumed_factor(design: &Design<'_>, setting: &RawSetting) -> bool {
    let (at, mut switches) = (&setting.at, design.all_of("auto.create.topics.enable"));
    let is_at = |switch: &RawSetting| {
        (&switch.at.file, switch.at.line, switch.at.column) == (&at.file, at.line, at.column)
    };
    setting.key == FACTOR && switches.any(|it| is_at(it) && it.value.eq_ignore_ascii_case("false"))
}
