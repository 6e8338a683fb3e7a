//! Says how a setting of an ordinary file is written in the user's container files.

use super::images::hadoop_variables::{Site, Style};
use super::images::{kafka_variables, zookeeper_variables};
use super::origins::Place;
use super::strimzi;
use crate::PathImport;

/// How a container or resource takes the settings of one file.
#[derive(Clone, Debug)]
pub(super) enum Form {
    /// `aliases` are the variables without `CFG_` that are set, which Bitnami's image prefers.
    Kafka {
        prefix: &'static str,
        aliases: Vec<String>,
    },
    KafkaArguments,
    ZooKeeper(zookeeper_variables::Image),
    Hadoop(Site, Style),
    HiveOptions,
    /// A variable with the key's own name.
    Plain,
    /// A mounted file, which starts at this place.
    File(Place),
    /// An entry of a ConfigMap, and the path of the file that is generated from it.
    Entry {
        name: String,
        path: String,
    },
    /// The `config` mapping of a Strimzi resource, such as `spec.kafka.config`.
    Strimzi(&'static str),
    /// A KafkaTopic, which takes only the settings for replication.
    Topic(strimzi::Replication),
    Unsupported,
}

/// A container or resource that supplies a generated file.
#[derive(Clone, Debug)]
pub(crate) struct Target {
    /// The standard name of the file.
    pub(super) file: &'static str,
    pub(super) owner: String,
    pub(super) place: Place,
    pub(super) form: Form,
}

impl Target {
    /// Gives an entry of a ConfigMap the standard name of the kind that it was recognised as.
    pub(crate) fn identify(&mut self, standard_name: impl Fn(&str) -> Option<&'static str>) {
        if let Form::Entry { path, .. } = &self.form {
            self.file = standard_name(path).unwrap_or_default();
        }
    }
}

/// What the user does with a [`Spelling`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Operation {
    /// Sets the variable or YAML field `name` to `value`.
    Set,
    /// Adds `value` as a further word to the variable or field `name`.
    Append,
    /// Pastes the ordinary fragment into the mounted file or ConfigMap entry.
    Paste,
    /// The image or operator has no way to pass this setting to the daemon.
    Unsupported,
}

/// A setting in the form that one container or resource takes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Spelling {
    /// The user's file, and the line on which the container, resource or mounted file starts.
    pub path: String,
    pub line: usize,
    /// Such as `service kafka1`, `StatefulSet zk` or `Kafka events`.
    pub owner: String,
    /// The part of the owner that takes it, such as `environment` or `spec.kafka.config`.
    pub section: String,
    pub operation: Operation,
    pub name: String,
    /// Not quoted or escaped. Compose needs `$$` for a `$`.
    pub value: String,
}

fn spell_for(target: &Target, key: &str, value: &str) -> Vec<Spelling> {
    use Operation::{Append, Paste, Set, Unsupported};
    const VARIABLES: &str = "environment";
    let (own, pair) = (key.to_string(), format!("{key}={value}"));
    let place = if let Form::File(start) = &target.form { start } else { &target.place };
    let spelling = |(section, operation, name, value): (&str, _, _, _)| Spelling {
        path: place.file.to_string(),
        line: place.line,
        owner: target.owner.clone(),
        section: section.to_string(),
        operation,
        name,
        value,
    };
    let edit = match &target.form {
        Form::File(_) => (target.file, Paste, own, value.into()),
        Form::Entry { name, .. } => (name.as_str(), Paste, own, value.into()),
        // The entry scripts join the lines of a variable, or drop all but the first.
        _ if value.contains('\n') => ("", Unsupported, own, value.into()),
        Form::Kafka { prefix, aliases } => {
            let alias =
                Some(kafka_variables::variable_of(key, "KAFKA_")).filter(|it| aliases.contains(it));
            (
                VARIABLES,
                Set,
                alias.unwrap_or_else(|| kafka_variables::variable_of(key, prefix)),
                value.into(),
            )
        }
        Form::KafkaArguments => ("", Append, "command".into(), format!("--override {pair}")),
        Form::ZooKeeper(image) => match (image.variable_of(key), image) {
            (Some(name), _) => (VARIABLES, Set, name.into(), value.into()),
            (None, zookeeper_variables::Image::Official) => {
                (VARIABLES, Append, "ZOO_CFG_EXTRA".into(), pair)
            }
            (None, zookeeper_variables::Image::Bitnami) => {
                (VARIABLES, Set, format!("ZOO_CFG_{}", key.replace('.', "_")), value.into())
            }
            (None, zookeeper_variables::Image::Confluent) => ("", Unsupported, own, value.into()),
        },
        Form::Hadoop(site, style) => (VARIABLES, Set, site.variable_of(key, *style), value.into()),
        Form::HiveOptions => (VARIABLES, Append, "SERVICE_OPTS".into(), format!("-D{pair}")),
        Form::Plain => (VARIABLES, Set, own, value.into()),
        Form::Strimzi(section) if strimzi::may_be_ignored(key) => {
            (*section, Unsupported, own, value.into())
        }
        Form::Strimzi(section) => (*section, Set, own, value.into()),
        Form::Topic(topic) => {
            let edits = topic.edits_for(key, value).into_iter();
            let edits = edits.map(|(section, name, value)| (section, Set, name.into(), value));
            return edits.map(spelling).collect();
        }
        Form::Unsupported => ("", Unsupported, own, value.into()),
    };
    vec![spelling(edit)]
}

/// Every edit of the user's container files that sets `key` in `file`, which is a standard name
/// such as `server.properties`. Empty if that file does not come from containers.
pub fn spell(import: &PathImport, file: &str, key: &str, value: &str) -> Vec<Spelling> {
    let targets = import.targets.iter().filter(|target| target.file == file);
    let mut spellings: Vec<Spelling> = Vec::new();
    for spelling in targets.flat_map(|target| spell_for(target, key, value)) {
        // Several containers may mount one file.
        let is_same =
            |other: &Spelling| (&other.path, other.line) == (&spelling.path, spelling.line);
        if spelling.operation != Operation::Paste || !spellings.iter().any(is_same) {
            spellings.push(spelling);
        }
    }
    spellings
}
