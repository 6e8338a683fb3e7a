//! Says how a setting of an ordinary file is written in the user's container files.

use std::sync::Arc;

use super::origins::Place;
use crate::PathImport;

/// How a container or resource takes the settings of one file.
#[derive(Clone, Debug)]
pub enum Form {
    /// A way that is particular to an image or an operator.
    Own(Arc<dyn Spell>),
    /// A variable with the key's own name.
    Plain,
    /// A mounted file, which starts at this place.
    File(Place),
    /// An entry of a ConfigMap, and the path of the file that is generated from it.
    Entry {
        name: String,
        path: String,
    },
    Unsupported,
}

impl Form {
    pub fn own(form: impl Spell + 'static) -> Form {
        Form::Own(Arc::new(form))
    }
}

pub trait Spell: std::fmt::Debug + Send + Sync {
    /// The edits that give `key` a value, which has only one line.
    fn edits(&self, key: &str, value: &str) -> Vec<Edit>;
}

/// The part of a [`Spelling`] that does not depend on the container.
pub struct Edit {
    section: String,
    operation: Operation,
    name: String,
    value: String,
}

/// The section that holds a container's variables.
pub const ENVIRONMENT: &str = "environment";

impl Edit {
    pub fn new(section: &str, operation: Operation, name: &str, value: &str) -> Edit {
        Edit { section: section.into(), operation, name: name.into(), value: value.into() }
    }

    pub fn variable(name: &str, value: &str) -> Edit {
        Edit::new(ENVIRONMENT, Operation::Set, name, value)
    }

    pub fn unsupported(key: &str, value: &str) -> Edit {
        Edit::new("", Operation::Unsupported, key, value)
    }
}

/// A container or resource that supplies a generated file.
#[derive(Clone, Debug)]
pub struct Target {
    /// The standard name of the file.
    pub file: &'static str,
    pub owner: String,
    pub place: Place,
    pub form: Form,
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
    let edits = match &target.form {
        Form::File(_) => vec![Edit::new(target.file, Operation::Paste, key, value)],
        Form::Entry { name, .. } => vec![Edit::new(name, Operation::Paste, key, value)],
        // The entry scripts join the lines of a variable, or drop all but the first.
        _ if value.contains('\n') => vec![Edit::unsupported(key, value)],
        Form::Own(form) => form.edits(key, value),
        Form::Plain => vec![Edit::variable(key, value)],
        Form::Unsupported => vec![Edit::unsupported(key, value)],
    };
    let place = if let Form::File(start) = &target.form { start } else { &target.place };
    let spelling = |Edit { section, operation, name, value }| Spelling {
        path: place.file.to_string(),
        line: place.line,
        owner: target.owner.clone(),
        section,
        operation,
        name,
        value,
    };
    edits.into_iter().map(spelling).collect()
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
