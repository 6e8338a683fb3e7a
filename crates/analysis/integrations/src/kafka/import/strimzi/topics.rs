//! Chooses the replication settings to simulate, given a cluster's `KafkaTopic` resources.
//!
//! The model gives the applications' topics the brokers' defaults. Checking only those would pass a
//! cluster whose declared topics have one replica.

use hadr_import::containers::kubernetes::Resource;
use hadr_import::containers::output::Output;
use hadr_import::containers::service::{Value, plain_name};
use hadr_import::containers::settings::Settings;
use hadr_import::containers::spelling::{Edit, Form, Spell, Target};
use hadr_import::{Bearing, Operation};
use hadr_scenario::syntax::diagnostic::Diagnostic;
use hadr_text::Phrase;

use super::{config_of, mark_imported, owner};
use crate::kafka::import::image::{FACTOR, FILE};

const MIN_ISR: &str = "min.insync.replicas";
const UNCLEAN: &str = "unclean.leader.election.enable";
/// The settings of a topic that replace the brokers' setting of the same name.
const TOPIC_KEYS: [&str; 2] = [MIN_ISR, UNCLEAN];

/// What a topic sets itself, so that the brokers' defaults do not change it.
#[derive(Clone, Copy, Debug)]
struct Replication {
    replicas: Option<u64>,
    minimum: Option<u64>,
    is_unclean: bool,
}

impl Replication {
    fn of(own: &Settings) -> Replication {
        let [replicas, minimum] = [FACTOR, MIN_ISR].map(|key| own.text(key).parse().ok());
        Replication {
            replicas,
            minimum,
            is_unclean: own.text(UNCLEAN).eq_ignore_ascii_case("true"),
        }
    }

    /// The section, field and value of each edit that makes this topic as safe as one that has a
    /// new default of the brokers.
    fn edits_for(self, key: &str, value: &str) -> Vec<(&'static str, &'static str, String)> {
        let (replicas, minimum) = match (key, value.parse::<u64>()) {
            (FACTOR, Ok(factor @ 2..)) => (factor, factor - 1),
            // A higher minimum blocks the writes of a topic that has no replica to spare.
            (MIN_ISR, Ok(minimum)) => (minimum.saturating_add(1), minimum),
            (UNCLEAN, _) if self.is_unclean => return vec![("spec.config", UNCLEAN, value.into())],
            _ => return Vec::new(),
        };
        let mut edits = Vec::new();
        if self.replicas.is_some_and(|own| own < replicas) {
            edits.push(("spec", "replicas", replicas.to_string()));
        }
        let replicas = self.replicas.unwrap_or_default().max(replicas);
        if self.minimum.is_some_and(|own| replicas <= own || own < minimum) {
            edits.push(("spec.config", MIN_ISR, minimum.to_string()));
        }
        edits
    }
}

/// Orders settings by their worst fault: no copy, no spare replica, a lone leader, lost records.
fn strength(own: &Settings, defaults: &Settings) -> (bool, bool, bool, bool) {
    let text = |key| own.get(key).or(defaults.get(key)).map_or("", |value| value.text.trim());
    let [factor, minimum] = [FACTOR, MIN_ISR].map(|key| text(key).parse::<u64>().unwrap_or(1));
    (1 < factor, minimum < factor, 1 < minimum, !text(UNCLEAN).eq_ignore_ascii_case("true"))
}

/// Lists the topics that the operator does not create in this cluster.
pub(super) fn omit_foreign(all: &[Resource<'_>], cluster: &Resource<'_>, output: &mut Output<'_>) {
    for topic in all.iter().filter(|topic| owner(topic) != cluster.name) {
        mark_imported(topic, output);
        let (place, reason) = (
            &topic.node.place,
            Phrase::new(
                "its strimzi.io/cluster label does not name this cluster",
                "其 strimzi.io/cluster 标签指向的不是本集群",
            ),
        );
        output.expansion.omit(place, Phrase::quoted(&topic.label()), reason, Bearing::None);
        let note = "skipping the topics whose strimzi.io/cluster label does not name this cluster";
        output.remark(place, note, &plain_name(topic.name));
    }
}

/// Replaces the defaults with the weakest topic's settings, unless topics can be created with
/// defaults that are weaker still.
pub(super) fn apply_weakest(
    topics: &[&Resource<'_>],
    defaults: &mut Settings,
    output: &mut Output<'_>,
) -> Result<(), Diagnostic> {
    let mut all = Vec::new();
    for topic in topics {
        mark_imported(topic, output);
        let spec = topic.node.get("spec").unwrap_or(topic.node);
        let mut own = config_of(spec)?;
        own.0.retain(|(key, _)| TOPIC_KEYS.contains(&key.as_str()));
        if let Some(count) = spec.get("replicas") {
            own.set(FACTOR, Value::new(count.text().unwrap_or_default(), &count.place));
        }
        let (owner, place) = (topic.label(), topic.node.place.clone());
        let form = Form::own(Replication::of(&own));
        output.expansion.targets.push(Target { file: FILE, owner, place, form });
        all.push((strength(&own, defaults), *topic, own));
    }
    // The unset default is one replica too, but only a stated one makes the finding certain.
    let lone = all.iter().find_map(|(.., own)| own.get(FACTOR).filter(|it| it.text.trim() == "1"));
    if let Some(factor) = lone.filter(|_| defaults.get(FACTOR).is_none()) {
        defaults.set(FACTOR, factor.clone());
    }
    let usual = strength(defaults, defaults);
    let Some((weakest, topic, own)) = all.iter().min_by_key(|(strength, ..)| *strength) else {
        return Ok(());
    };
    let is_closed = defaults.text("auto.create.topics.enable").eq_ignore_ascii_case("false");
    if usual <= *weakest && !is_closed {
        let note = "no KafkaTopic is weaker than the brokers' defaults, so those are simulated";
        output.note(&topic.node.place, note);
        return Ok(());
    }
    for (_, topic, _) in
        all.iter().filter(|(strength, ..)| strength <= weakest || *strength < usual)
    {
        let note = "the weakest of these topics stands for all topics";
        output.remark(&topic.node.place, note, &plain_name(topic.name));
    }
    let note = format!(
        "using the replication settings of {} in place of the brokers' defaults",
        topic.label()
    );
    output.note(&topic.node.place, &note);
    own.0.iter().for_each(|(key, value)| defaults.set(key, value.clone()));
    Ok(())
}

impl Spell for Replication {
    fn edits(&self, key: &str, value: &str) -> Vec<Edit> {
        let edits = self.edits_for(key, value).into_iter();
        edits
            .map(|(section, name, value)| Edit::new(section, Operation::Set, name, &value))
            .collect()
    }
}
