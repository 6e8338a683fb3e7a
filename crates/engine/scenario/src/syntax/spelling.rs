//! Converts a document tree between the old and new names in [`aliases`](crate::aliases).
//!
//! A name is converted only at the paths where it has that meaning, so a host called `isolate`
//! keeps its name. Paths are those of `--set`: a list item contributes its index.

use super::diagnostic::{SourcePos, SpannedError, shortened};
use super::tree::{Node, Table, Value};
use crate::aliases::{in_topic, internal_name, standard_name};

/// The spelling to convert to.
#[derive(Clone, Copy)]
pub(crate) enum Spelling {
    /// Old names, for merging, lookup and hashing.
    Internal,
    /// New names, for output.
    Standard,
}

impl Spelling {
    /// Converts a name of `topic`.
    pub(crate) fn name<'a>(self, topic: &str, name: &'a str) -> &'a str {
        match self {
            Spelling::Internal => internal_name(topic, name),
            Spelling::Standard => standard_name(topic, name),
        }
    }

    /// Converts the measure in `[SERVICE.]MEASURE[_STATISTIC]`.
    pub(crate) fn measure(self, name: &str) -> String {
        let (service, rest) = name.split_at(name.rfind('.').map_or(0, |dot| dot + 1));
        let mut measures = in_topic("measures").flat_map(|alias| [alias.old, alias.new]);
        let converted = measures.find_map(|measure| {
            let statistic = rest.strip_prefix(measure)?;
            (statistic.is_empty() || statistic.starts_with('_'))
                .then(|| format!("{service}{}{statistic}", self.name("measures", measure)))
        });
        converted.unwrap_or_else(|| name.to_string())
    }

    /// Converts the name of an entry of the table at `parent`.
    fn key(self, parent: &[&str], name: &str) -> String {
        match (parent, internal_name("fields", name)) {
            ([], "plants")
            | (["run"], "noticeable")
            | (["expect"], "moments")
            | (["fault", _], "give_up")
            | (["fault", _, "on" | "until"], "mark" | "note") => self.name("fields", name).into(),
            (["config" | "override", _], _) => self.name("keys", name).into(),
            (["expect", "measures"], _) => self.measure(name),
            _ => name.into(),
        }
    }

    /// Converts each step of a path.
    pub(crate) fn path(self, steps: &[String]) -> Vec<String> {
        let steps = Vec::from_iter(steps.iter().map(String::as_str));
        steps.iter().enumerate().map(|(depth, step)| self.key(&steps[..depth], step)).collect()
    }

    /// Converts `node`, which is at `path` in its document, and everything below it.
    ///
    /// # Errors
    /// A table has both spellings of one name.
    pub(crate) fn tree(self, node: Node, path: &[&str]) -> Result<Node, SpannedError> {
        let value = match node.value {
            Value::Text(text) => Value::Text(match path {
                ["fault", _, field] => self.fault_value(field, &text).into(),
                ["config" | "override", _, "profile"] => self.name("profiles", &text).into(),
                _ => text,
            }),
            Value::List(items) => {
                let path = [path, &["0"]].concat(); // no rule depends on the index
                let items = items.into_iter().map(|item| self.tree(item, &path));
                Value::List(items.collect::<Result<_, _>>()?)
            }
            Value::Table(table) => Value::Table(self.table(table, path)?),
            scalar @ (Value::Number(_) | Value::Flag(_)) => scalar,
        };
        Ok(Node { place: node.place, value })
    }

    /// Converts the value of a fault's field.
    fn fault_value<'a>(self, field: &str, value: &'a str) -> &'a str {
        value_topic(field).map_or(value, |topic| self.name(topic, value))
    }

    fn table(self, table: Table, path: &[&str]) -> Result<Table, SpannedError> {
        let mut converted = Table::new();
        for (name, mut entry) in table {
            let place = entry.place;
            entry.node = self.tree(entry.node, &[path, &[&name]].concat())?;
            if let Some(other) = converted.insert(self.key(path, &name), entry) {
                let [old, new] = [Spelling::Internal, Spelling::Standard]
                    .map(|spelling| shortened(&spelling.key(path, &name)));
                let message = format!("both \"{new}\" and its old name \"{old}\" are set");
                let error = SpannedError::at(place.max(other.place), message);
                return Err(error.hint(format!("remove \"{old}\"")));
            }
        }
        Ok(converted)
    }
}

/// The alias topic of a fault field's values.
pub(crate) fn value_topic(field: &str) -> Option<&'static str> {
    match field {
        "kind" => Some("faults"),
        "command" => Some("commands"),
        "key" => Some("keys"),
        _ => None,
    }
}

/// Formats an error in a prices or hazards file. Serde would offer the old names as well, and
/// would report both spellings in one table as an unexplained duplicate.
pub(crate) fn serde_error(topic: &str, error: &toml::de::Error) -> String {
    with_standard_names(topic, error, error.to_string().trim_end())
}

/// Like [`serde_error`], for a diagnostic. The file must be the first of its sources.
pub(crate) fn spanned_serde_error(topic: &str, error: &toml::de::Error) -> SpannedError {
    let place = SourcePos { source: 0, offset: error.span().map_or(0, |span| span.start) };
    let spanned = SpannedError::at(place, with_standard_names(topic, error, error.message()));
    match error.message().starts_with("missing field") {
        true => spanned.hint(format!("add it; `hadr show {topic}` prints a complete file")),
        false => spanned,
    }
}

fn with_standard_names(topic: &str, error: &toml::de::Error, text: &str) -> String {
    let is_duplicate = |name| error.message() == format!("duplicate field `{name}`");
    if let Some(alias) = in_topic(topic).find(|alias| is_duplicate(alias.new)) {
        return format!("{text}: `{0}` is its old name; remove `{0}`", alias.old);
    }
    let Some((_, names)) = error.message().rsplit_once("expected one of ") else {
        return text.to_string();
    };
    let is_standard =
        |name: &&str| in_topic(topic).all(|alias| alias.old != name.trim_matches('`'));
    text.replace(names, &Vec::from_iter(names.split(", ").filter(is_standard)).join(", "))
}
