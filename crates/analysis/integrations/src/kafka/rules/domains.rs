//! Checks that each kind of Kafka topic survives the loss of a broker, a rack or a site.

use std::collections::BTreeMap;

use hadr_check::{Finding, Origin, Rule, Severity};
use hadr_scenario::model::ProcessSpec;

use super::servers::OFFSETS_FACTOR;
use super::{Cluster, FACTOR, MIN_ISR, files, mirrormaker, servers};

pub(super) const TOO_FEW_ELSEWHERE: Rule = Rule {
    id: "kafka/site-loss-stops-topic",
    severity: Severity::Warning,
    title: "a Kafka topic cannot survive the loss of one site or rack",
    because: "each topic has its own replication factor, and a write with acks=all needs \
              min.insync.replicas of those replicas",
};

pub(super) const USUAL_FACTOR: usize = 3;
/// Two in each of three sites. More replicas would be the wrong remedy.
const FACTOR_MAX: usize = 6;

type Brokers<'a> = BTreeMap<String, Vec<&'a ProcessSpec>>;

/// Where the brokers are, and what Kafka knows of it.
struct Layout<'a> {
    /// By their name in a finding: the sites, or the racks if there is only one site.
    domains: Brokers<'a>,
    /// By `broker.rack`. Kafka ignores it unless all have it, as if each were in a rack of its own.
    racks: Brokers<'a>,
}

impl<'a> Layout<'a> {
    /// `None` unless the brokers are in several domains.
    fn of(cluster: &Cluster<'a>) -> Option<Layout<'a>> {
        let group_by = |name: &dyn Fn(&ProcessSpec) -> String| {
            let mut groups = Brokers::new();
            for broker in &cluster.brokers {
                groups.entry(name(broker)).or_default().push(broker);
            }
            groups
        };
        let topology = &cluster.design.scenario.topology;
        let site = |broker: &ProcessSpec| topology.racks[topology.hosts[broker.host].rack].site;
        let rack =
            |broker: &ProcessSpec| cluster.design.effective_value(broker, "broker.rack").text;
        let has_racks = cluster.brokers.iter().all(|broker| !rack(broker).is_empty());

        let mut domains = group_by(&|it| format!("site {}", topology.sites[site(it)].name));
        if domains.len() == 1 && has_racks {
            domains = group_by(&|it| format!("rack {}", rack(it)));
        }
        let racks = if has_racks { group_by(&rack) } else { group_by(&|it| it.name.clone()) };
        (1 < domains.len()).then_some(Layout { domains, racks })
    }

    /// The domain whose loss leaves a partition the fewest replicas, and their number.
    fn worst_loss(&self, factor: usize) -> Option<(&str, usize)> {
        let survivors = |lost: &[&ProcessSpec]| {
            // Each round gives every rack one replica. At worst, the lost brokers come first.
            let mut turns = Vec::new();
            for rack in self.racks.values() {
                let is_lost = |broker: &&&ProcessSpec| lost.iter().any(|it| it.name == broker.name);
                let lost_here = rack.iter().filter(is_lost).count();
                turns.extend((0..rack.len()).map(|round| (round, lost_here <= round)));
            }
            turns.sort_unstable();
            turns.iter().take(factor).filter(|(_, survives)| *survives).count()
        };
        let all = self.domains.iter().map(|(name, lost)| (name.as_str(), survivors(lost)));
        all.min_by_key(|(_, survivors)| *survivors)
    }
}

/// The fewest replicas, at least three, that leave `min.insync.replicas` after the loss of any rack
/// or site. Three if no number does.
pub(super) fn safe_factor(cluster: &Cluster<'_>) -> usize {
    let minimums = cluster.brokers.iter().map(|broker| cluster.count(broker, MIN_ISR));
    let minimum = minimums.max().unwrap_or(1).max(2);
    let Some(layout) = Layout::of(cluster) else { return USUAL_FACTOR };
    let survives = |factor: &usize| layout.worst_loss(*factor).is_some_and(|it| minimum <= it.1);
    (USUAL_FACTOR..=cluster.brokers.len().min(FACTOR_MAX)).find(survives).unwrap_or(USUAL_FACTOR)
}

pub(super) fn find(cluster: &Cluster<'_>) -> Vec<Finding> {
    let brokers = || cluster.brokers.iter().copied();
    let minimum = brokers().map(|broker| cluster.count(broker, MIN_ISR)).max().unwrap_or(1);

    let mut topics = Vec::new();
    for (key, impact) in [
        (FACTOR, "some partitions reject writes with acks=all"),
        (OFFSETS_FACTOR, "some consumer groups can neither commit offsets nor admit a member"),
    ] {
        let lowest = brokers().min_by_key(|broker| cluster.count(broker, key));
        topics.extend(lowest.map(|broker| (broker, key, cluster.count(broker, key), impact)));
    }
    let mirrored = mirrormaker::topics_in(cluster.design, cluster.group);
    topics
        .extend(mirrored.iter().map(|topic| (topic.worker, topic.key, topic.factor, topic.impact)));

    let layout = Layout::of(cluster);
    let findings = topics.into_iter().filter_map(|(owner, key, factor, impact)| {
        let factor = factor.min(cluster.brokers.len());
        // The rules for single files do not see a scenario. User topics, and a mirror's with
        // several replicas, have rules that do.
        let has_no_rule = cluster.design.origin == Origin::Scenario
            && (key == OFFSETS_FACTOR || key != FACTOR && factor == 1);
        if has_no_rule && factor <= minimum && minimum < cluster.brokers.len() {
            let rule =
                if factor == 1 { &files::INTERNAL_TOPICS } else { &servers::INTERNAL_NO_SPARE };
            return Some(cluster.finding(rule, owner, key).explain(
                format!("The topic has no spare replica. While any broker is down, {impact}."),
                format!(
                    "{key} = {}\n(If the topic exists, reassign its partitions.)",
                    cluster.brokers.len().min(3).max(minimum + 1)
                ),
            ));
        }

        let layout = layout.as_ref()?;
        let (domain, survivors) = layout.worst_loss(factor)?;
        // A topic that cannot even lose one broker has other rules.
        if minimum <= survivors || factor <= minimum {
            return None;
        }

        let survives =
            |factor: &usize| layout.worst_loss(*factor).is_some_and(|it| minimum <= it.1);
        let fix = match (factor..=cluster.brokers.len()).find(survives) {
            Some(factor) => {
                format!("{key} = {factor}\n(If the topic exists, reassign its partitions.)")
            }
            None => format!("Add brokers outside {domain}, then raise {key}."),
        };
        let consequence = format!(
            "Without {domain}, a partition may keep {survivors} of {factor} replicas, and \
             {MIN_ISR} is {minimum}. Then {impact}."
        );
        Some(
            cluster
                .finding(&TOO_FEW_ELSEWHERE, owner, key)
                .naming([domain, key])
                .explain(consequence, fix),
        )
    });
    findings.collect()
}
