//! Rules for the durability and availability of Kafka's records.

use std::collections::BTreeSet;

use hadr_check::overrides::{add_processes, integer};
use hadr_check::{Finding, Origin, Reproduction, Rule, Severity, Symptom, fault};
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

use super::servers::OFFSETS_FACTOR;
use super::{BROKER, CONTROLLER, Cluster, FACTOR, MIN_ISR, PRODUCE, domains};

pub(super) const SINGLE_REPLICA: Rule = Rule {
    id: "kafka/single-replica",
    severity: Severity::Critical,
    title: "Kafka partitions have one replica",
    because: "default.replication.factor, which is 1 unless set, applies to every topic that is \
              created without a replication factor",
};
pub const DEFAULT_SINGLE_REPLICA: Rule = Rule {
    id: "kafka/default-single-replica",
    severity: Severity::Warning,
    title: "Kafka topics get one replica by default",
    because: "default.replication.factor is 1 unless set, and the brokers' files do not show which \
              topics were created with a factor of their own",
};
pub(super) const NO_SPARE_REPLICA: Rule = Rule {
    id: "kafka/no-spare-replica",
    severity: Severity::Critical,
    title: "a Kafka write needs every replica",
    because: "a leader rejects writes with acks=all while fewer than min.insync.replicas replicas \
              are in sync",
};
pub(super) const MIN_ISR_ONE: Rule = Rule {
    id: "kafka/min-isr-one",
    severity: Severity::Warning,
    title: "a Kafka leader may acknowledge writes alone",
    because: "acks=all waits only for the in-sync replicas, and min.insync.replicas defaults to 1",
};
pub(super) const UNCLEAN: Rule = Rule {
    id: "kafka/unclean-election",
    severity: Severity::Warning,
    title: "an outdated Kafka replica may become leader",
    because: "after such an election, the other replicas truncate their logs to the new leader's",
};
pub(super) const RACKS_UNKNOWN: Rule = Rule {
    id: "kafka/racks-unknown",
    severity: Severity::Warning,
    title: "Kafka does not know its brokers' racks",
    because: "replicas are spread over racks only if every broker sets broker.rack",
};
pub(super) const WEAK_ACKS: Rule = Rule {
    id: "kafka/weak-acks",
    severity: Severity::Warning,
    title: "a Kafka producer does not wait for replication",
    because: "a leader keeps accepting writes with acks=0 or 1 until it learns that it has been \
              replaced; min.insync.replicas does not apply to them",
};
pub(super) const GIVES_UP: Rule = Rule {
    id: "kafka/producer-gives-up",
    severity: Severity::Warning,
    title: "a Kafka producer gives up before a failover ends",
    because: "a record reaches the new leader only in a retry, after both the broker's session and \
              the request have timed out",
};

pub(super) fn find(cluster: &Cluster<'_>) -> impl Iterator<Item = Finding> {
    let factor = cluster.count(least_replicating(cluster), FACTOR);
    let mut found = vec![no_redundancy(cluster, factor)];
    if 1 < factor {
        found.extend([min_isr_one(cluster, factor), unclean(cluster), racks(cluster, factor)]);
    }
    let producers = cluster.design.of_role("kafka-client");
    for producer in producers.filter(|client| client.group.as_deref() == cluster.group) {
        for finding in [weak_acks(cluster, producer), gives_up(cluster, producer)] {
            found.push(finding.map(|it| Finding { drill: it.drill.filter(|_| 1 < factor), ..it }));
        }
    }
    found.into_iter().flatten()
}

/// A topic gets the default factor of whichever broker creates it.
fn least_replicating<'a>(cluster: &Cluster<'a>) -> &'a ProcessSpec {
    let brokers = cluster.brokers.iter().copied();
    brokers.min_by_key(|broker| cluster.count(broker, FACTOR)).unwrap_or(cluster.brokers[0])
}

/// Recommends at least three replicas, of which a write needs two.
fn with_three_replicas(
    cluster: &Cluster<'_>,
    finding: Finding,
    consequence: &str,
    repro: Reproduction,
) -> Finding {
    let advised = domains::safe_factor(cluster);
    let factor = cluster.count(cluster.brokers[0], FACTOR).max(advised);
    let (added, remark) = match 3_usize.saturating_sub(cluster.brokers.len()) {
        0 => (Some(Vec::new()), ""),
        lacking => (add_processes(cluster.design, BROKER, lacking), "This needs three brokers. "),
    };
    let sets = vec![
        Override::config("kafka", FACTOR, integer(factor)),
        Override::config("kafka", MIN_ISR, 2),
    ];
    let advice = added.map(|added| [added, sets].concat());
    // With this minimum, an offsets topic with fewer replicas would have none to spare.
    let is_low = cluster.design.all_of(OFFSETS_FACTOR).any(|it| ["1", "2"].contains(&&*it.value));
    let offsets = if is_low { format!("{OFFSETS_FACTOR} = {advised}\n") } else { String::new() };
    let controllers =
        if cluster.voters.is_empty() { "" } else { "Set the factor on the controllers too. " };
    let fix = format!(
        "{FACTOR} = {factor}\n{offsets}{MIN_ISR} = 2\n({remark}{controllers}First reassign \
         existing topics that have fewer than three replicas.)"
    );
    finding.explain(consequence, fix).with_reproduction(Reproduction { advice, ..repro })
}

/// Whether only Kafka's default says that topics have one replica. Applications may give theirs
/// more, unless there is one broker. Any topic that is stated with one replica settles it too.
fn is_factor_unknown(cluster: &Cluster<'_>) -> bool {
    let design = cluster.design;
    let states_one = design.said.iter().any(|setting| {
        // An entry of KAFKA_CREATE_TOPICS is `name:partitions:replicas`.
        let is_lone = |topic: &str| topic.trim().split(':').nth(2) == Some("1");
        let is_one = match setting.key.as_str() {
            "create.topics" => setting.value.split(',').any(is_lone),
            // Confluent's licence and metrics topics hold nothing that an application needs.
            key if key.starts_with("confluent.") => false,
            key => key.ends_with(".replication.factor") && setting.value == "1",
        };
        setting.family == Some("kafka") && setting.counts && is_one
    });
    design.origin == Origin::Upstream
        && 1 < cluster.brokers.len()
        && design.effective_value(least_replicating(cluster), FACTOR).stock
        && !states_one
}

fn no_redundancy(cluster: &Cluster<'_>, factor: usize) -> Option<Finding> {
    let strict = cluster.brokers.iter().find(|broker| factor <= cluster.count(broker, MIN_ISR))?;
    let (finding, consequence) = match factor {
        1 if is_factor_unknown(cluster) => (
            cluster.finding(&DEFAULT_SINGLE_REPLICA, least_replicating(cluster), FACTOR),
            "A topic that is created automatically, or without a replication factor, has one \
             replica. Its partitions are offline while their broker is down, and lost with its \
             disk.",
        ),
        1 => (
            cluster.finding(&SINGLE_REPLICA, least_replicating(cluster), FACTOR),
            "While any broker is down, its partitions are offline. If its disk fails, their \
             records are lost.",
        ),
        _ => (
            cluster.finding(&NO_SPARE_REPLICA, strict, MIN_ISR),
            "While any broker is down, even for a restart, its partitions reject writes with \
             acks=all.",
        ),
    };
    let other = cluster.brokers.iter().find(|broker| broker.name != strict.name);
    let faults = cluster.kill(&[*other.unwrap_or(strict)], 0, None);
    let repro = cluster.reproduce("a broker is killed", PRODUCE, &faults, Symptom::SomeWait);
    Some(with_three_replicas(cluster, finding, consequence, repro))
}

fn min_isr_one(cluster: &Cluster<'_>, factor: usize) -> Option<Finding> {
    let mut others = cluster.brokers.clone();
    let last = others.remove(others.iter().position(|broker| cluster.count(broker, MIN_ISR) == 1)?);
    let mut faults = cluster.kill(&others, 0, Some(3));
    faults.push(fault("power-loss", &last.name, &cluster.stages(1), &cluster.stages(1)));
    let description = "all brokers but one are killed, and the last loses power";
    let repro = cluster.reproduce(description, PRODUCE, &faults, Symptom::Forgotten);
    let consequence = format!(
        "While its followers are down or slow, a leader acknowledges records that are on 1 of \
         {factor} replicas. They are lost if it then loses power or its disk."
    );
    Some(with_three_replicas(
        cluster,
        cluster.finding(&MIN_ISR_ONE, last, MIN_ISR),
        &consequence,
        repro,
    ))
}

fn unclean(cluster: &Cluster<'_>) -> Option<Finding> {
    const KEY: &str = "unclean.leader.election.enable";
    let controllers = if cluster.voters.is_empty() { &cluster.brokers } else { &cluster.voters };
    let controller = controllers.iter().find(|process| cluster.text(process, KEY) == "true")?;
    let (first, others) = cluster.brokers.split_at(1);
    let faults = [cluster.kill(first, 0, Some(2)), cluster.kill(others, 1, Some(2))].concat();
    let description = "all brokers are killed, and the first to fail returns first";
    let repro = cluster.reproduce(description, PRODUCE, &faults, Symptom::Forgotten);
    let finding = cluster.finding(&UNCLEAN, controller, KEY).explain(
        "If all in-sync replicas are down, an outdated one takes over. The records that it lacks \
         are lost, even with acks=all and intact disks.",
        format!("{KEY} = false"),
    );
    Some(finding.with_reproduction(repro.with_fix(vec![Override::config("kafka", KEY, false)])))
}

fn racks(cluster: &Cluster<'_>, factor: usize) -> Option<Finding> {
    const KEY: &str = "broker.rack";
    let (brokers, hosts) = (&cluster.brokers, &cluster.design.scenario.topology.hosts);
    let unset =
        Vec::from_iter(brokers.iter().filter(|broker| cluster.text(broker, KEY).is_empty()));
    let racks = BTreeSet::from_iter(brokers.iter().map(|broker| hosts[broker.host].rack));
    let has_choice = factor < brokers.len() && (2..brokers.len()).contains(&racks.len());
    let broker = unset.first().filter(|_| has_choice || unset.len() < brokers.len())?;
    Some(cluster.finding(&RACKS_UNKNOWN, broker, KEY).naming([cluster.design.host(broker)]).explain(
        format!(
            "The broker on {} has no {KEY}. Several replicas of a partition may share a rack and \
             fail together.",
            cluster.design.host(broker)
        ),
        format!("Set {KEY} on every broker, then reassign existing partitions."),
    ))
}

fn weak_acks(cluster: &Cluster<'_>, producer: &ProcessSpec) -> Option<Finding> {
    if !["0", "1"].contains(&cluster.text(producer, "acks").as_str()) {
        return None;
    }
    let quorum = if cluster.voters.is_empty() { "zookeeper" } else { CONTROLLER };
    let cut = fault("network-partition", &cluster.brokers.last()?.name, "0s", &cluster.stages(1));
    let cut = cut.with_list("from", &[BROKER, quorum]);
    let description = "a leader is cut off from the other servers";
    let repro = cluster.reproduce(description, PRODUCE, &[cut], Symptom::Forgotten);
    let finding = cluster.finding(&WEAK_ACKS, producer, "acks").explain(
        "A leader that is cut off from the cluster keeps accepting records, and discards them when \
         it rejoins. The producer sees no error.",
        "acks = all",
    );
    let corrected = Override::config("kafka-client", "acks", "all");
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}

fn gives_up(cluster: &Cluster<'_>, producer: &ProcessSpec) -> Option<Finding> {
    const DELIVERY: &str = "delivery.timeout.ms";
    let failover_ms = cluster.session_ms().max(cluster.millis(producer, "request.timeout.ms"));
    let fixes = [
        (cluster.count(producer, "retries") == 0).then_some(("retries", i32::MAX as u64)),
        (cluster.millis(producer, DELIVERY) <= failover_ms).then_some((DELIVERY, 4 * failover_ms)),
    ];
    let fixes = || fixes.iter().flatten();
    // With acks=0, a producer sees no failure at all.
    let (key, _) = fixes().next().filter(|_| cluster.text(producer, "acks") != "0")?;
    let faults = [fault("pause", &cluster.brokers[0].name, "0s", "never")];
    let repro = cluster.reproduce("a leader hangs", PRODUCE, &faults, Symptom::FailedCalls);
    let finding = cluster.finding(&GIVES_UP, producer, key).explain(
        "If a leader hangs or loses power, sends fail although another replica takes over.",
        Vec::from_iter(fixes().map(|(key, value)| format!("{key} = {value}"))).join("\n"),
    );
    let sets = fixes().map(|(key, value)| Override::config("kafka-client", key, integer(*value)));
    Some(finding.with_reproduction(repro.with_fix(sets.collect())))
}
