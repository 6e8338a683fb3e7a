//! Rules for the KRaft quorum and for brokers' sessions.

use hadr_check::failure_domains::failure_domains;
use hadr_check::overrides::add_processes;
use hadr_check::{Finding, Reproduction, Rule, Severity, Symptom};
use hadr_scenario::Override;

use super::{ADMIN, CONTROLLER, Cluster, PRODUCE, QUORUM_KEYS, SESSION};

pub(super) const FEW: Rule = Rule {
    id: "kafka/few-controllers",
    severity: Severity::Critical,
    title: "the KRaft quorum tolerates no failure",
    because: "every metadata change, including a partition's failover, needs a majority of the \
              controllers",
};
pub(super) const EVEN: Rule = Rule {
    id: "kafka/even-controllers",
    severity: Severity::Note,
    title: "the number of KRaft controllers is even",
    because: "half of the voters are not a majority, so the last one adds no fault tolerance",
};
pub(super) const TOGETHER: Rule = Rule {
    id: "kafka/controllers-together",
    severity: Severity::Warning,
    title: "one failure domain can stop the KRaft quorum",
    because: "the controllers outside it are not a majority",
};
pub(super) const SHORT_SESSION: Rule = Rule {
    id: "kafka/session-below-heartbeat",
    severity: Severity::Critical,
    title: "a Kafka broker's session expires between its heartbeats",
    because: "the controller fences a broker after broker.session.timeout.ms without a heartbeat",
};
pub(super) const ONE_SERVER: Rule = Rule {
    id: "kafka/one-zookeeper-server",
    severity: Severity::Critical,
    title: "Kafka depends on one ZooKeeper server",
    because: "a broker connects only to the servers in zookeeper.connect, and everything after the \
              first slash is the chroot",
};

const NO_CONTROLLER: &str = "Kafka cannot create topics or replace a failed partition leader";

pub(super) fn find(cluster: &Cluster<'_>) -> impl Iterator<Item = Finding> {
    let found = match cluster.voters.is_empty() {
        true => vec![one_server(cluster)],
        false => vec![voter_count(cluster), together(cluster), short_session(cluster)],
    };
    found.into_iter().flatten()
}

fn voter_count(cluster: &Cluster<'_>) -> Option<Finding> {
    let count = cluster.voters.len();
    let (wanted, fatal) = ((count | 1).max(3), count.div_ceil(2));
    let rule = (count < wanted).then_some(if count < 3 { &FEW } else { &EVEN })?;
    // Bootstrap servers need not list every voter.
    if rule == &EVEN && cluster.anchor(CONTROLLER).is_some_and(|it| it.key == QUORUM_KEYS[1]) {
        return None;
    }
    let faults = cluster.kill(&cluster.voters[..fatal], 0, None);
    let description = match fatal {
        1 => "one controller is down".to_string(),
        _ => format!("{fatal} controllers are down"),
    };
    let repro = cluster.reproduce(&description, ADMIN, &faults, Symptom::Outage);
    let advice = add_processes(cluster.design, CONTROLLER, wanted - count);
    let finding = Finding::about(rule, cluster.anchor(CONTROLLER)).explain(
        format!("While {description}, {NO_CONTROLLER}."),
        format!("Run {wanted} controllers on separate hosts."),
    );
    Some(finding.with_reproduction(Reproduction { advice, ..repro }))
}

fn together(cluster: &Cluster<'_>) -> Option<Finding> {
    let count = Some(cluster.voters.len()).filter(|count| 3 <= *count)?;
    failure_domains(&cluster.design.scenario.topology).iter().flatten().find_map(|domain| {
        let mut inside = cluster.voters.clone();
        inside.retain(|voter| domain.hosts.contains(&voter.host));
        let (kind, name, held) = (domain.kind, domain.name, inside.len());
        let faults = cluster.kill(inside.get(..count.div_ceil(2))?, 0, None);
        let description = format!("controllers in {kind} {name} are killed");
        let finding = Finding::about(&TOGETHER, cluster.anchor(CONTROLLER)).naming([name]).explain(
            format!("If {kind} {name} fails with {held} of {count} controllers, {NO_CONTROLLER}."),
            format!("Spread the controllers over three {kind}s."),
        );
        Some(finding.with_reproduction(cluster.reproduce(
            &description,
            ADMIN,
            &faults,
            Symptom::Outage,
        )))
    })
}

fn short_session(cluster: &Cluster<'_>) -> Option<Finding> {
    const HEARTBEAT: &str = "broker.heartbeat.interval.ms";
    let voter = cluster.voters.iter().min_by_key(|voter| cluster.millis(voter, SESSION))?;
    let session = cluster.millis(voter, SESSION);
    let broker =
        cluster.brokers.iter().find(|broker| session <= cluster.millis(broker, HEARTBEAT))?;
    let (process, key) = if session < 9_000 { (voter, SESSION) } else { (broker, HEARTBEAT) };
    let finding = cluster.finding(&SHORT_SESSION, process, key).explain(
        "Healthy brokers are fenced again and again, and their partitions keep changing leader.",
        format!("{HEARTBEAT} = 2000\n{SESSION} = 9000"),
    );
    let repro = cluster.reproduce("no fault is injected", PRODUCE, &[], Symptom::Failover);
    let sets =
        vec![Override::config("kafka", HEARTBEAT, 2000), Override::config("kafka", SESSION, 9000)];
    Some(finding.with_reproduction(repro.with_fix(sets)))
}

fn one_server(cluster: &Cluster<'_>) -> Option<Finding> {
    const SERVERS: &str = "hadr.kafka.zookeeper-servers";
    let design = cluster.design;
    let listed = design.effective_value(cluster.brokers[0], SERVERS).text;
    let server = design.of_role("zookeeper").find(|server| server.name == listed)?;
    let ensemble =
        Vec::from_iter(design.of_role("zookeeper").filter(|it| it.group == server.group));
    // The `voters` rules report an ensemble that is too small.
    ensemble.get(2)?;
    let hosts = Vec::from_iter(ensemble.iter().map(|server| design.host(server))).join(", ");
    let names = Vec::from_iter(ensemble.iter().map(|server| server.name.as_str())).join(",");
    let faults = cluster.kill(&[server], 0, None);
    let repro = cluster.reproduce("that server is killed", ADMIN, &faults, Symptom::Outage);
    let finding = Finding::about(&ONE_SERVER, cluster.anchor(SERVERS)).explain(
        format!("While {} is down, {NO_CONTROLLER}.", design.host(server)),
        format!("List {hosts} in zookeeper.connect, with any chroot once, at the end."),
    );
    Some(finding.with_reproduction(repro.with_fix(vec![Override::config("kafka", SERVERS, names)])))
}
