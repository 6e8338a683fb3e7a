//! A TOML or JSON document tree with source positions and deep merging.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use hadr_core::engine::config::parse_duration;
use hadr_core::engine::time::SimDuration;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::diagnostic::{SourcePos, SpannedError};

/// A value and its source position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    pub place: SourcePos,
    pub value: Value,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A string.
    Text(String),
    /// A number, as written.
    Number(String),
    /// `true` or `false`.
    Flag(bool),
    List(Vec<Node>),
    Table(Table),
}

/// Table entries by key.
pub type Table = BTreeMap<String, Entry>;

/// A named value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The position of the key.
    pub place: SourcePos,
    pub node: Node,
}

impl Node {
    /// Converts a generated document, all of whose values get one position.
    pub fn of_table(table: &dyn toml_edit::TableLike, place: SourcePos) -> Node {
        let entries = table.iter().filter_map(|(name, item)| {
            let value = item.clone().into_value().ok()?;
            Some((name.to_string(), Entry { place, node: Node::of_value(&value, place) }))
        });
        Node { place, value: Value::Table(entries.collect()) }
    }

    /// Converts a generated value.
    pub fn of_value(value: &toml_edit::Value, place: SourcePos) -> Node {
        use toml_edit::Value as Toml;
        let value = match value {
            Toml::String(text) => Value::Text(text.value().clone()),
            Toml::Integer(number) => Value::Number(number.value().to_string()),
            // A scenario's hash covers a number as it is written.
            Toml::Float(number) => Value::Number(number.display_repr().into_owned()),
            Toml::Boolean(flag) => Value::Flag(*flag.value()),
            Toml::Datetime(time) => Value::Text(time.value().to_string()),
            Toml::Array(items) => {
                Value::List(items.iter().map(|item| Node::of_value(item, place)).collect())
            }
            Toml::InlineTable(table) => return Node::of_table(table, place),
        };
        Node { place, value }
    }

    /// What kind of value it is, for messages.
    pub fn kind(&self) -> &'static str {
        match self.value {
            Value::Text(_) => "a string",
            Value::Number(_) => "a number",
            Value::Flag(_) => "a boolean",
            Value::List(_) => "a list",
            Value::Table(_) => "a table",
        }
    }

    /// The string value, if it is one.
    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Text(text) => Some(text),
            Value::Number(_) | Value::Flag(_) | Value::List(_) | Value::Table(_) => None,
        }
    }

    /// A string, number or boolean as it would appear in an upstream file.
    pub fn scalar(&self) -> Option<String> {
        match &self.value {
            Value::Text(text) | Value::Number(text) => Some(text.clone()),
            Value::Flag(flag) => Some(flag.to_string()),
            Value::List(_) | Value::Table(_) => None,
        }
    }

    /// Interprets a number as seconds, for fields such as `outage_s`.
    pub fn seconds(&self) -> Option<SimDuration> {
        match &self.value {
            // Generated files may use exponents, such as `5e-05`.
            Value::Number(number) if number.contains(['e', 'E']) => {
                parse_duration(&format!("{:.9}s", number.parse::<f64>().ok()?), None).ok()
            }
            Value::Number(number) => parse_duration(&format!("{number}s"), None).ok(),
            Value::Text(_) | Value::Flag(_) | Value::List(_) | Value::Table(_) => None,
        }
    }

    pub fn table(&self) -> Option<&Table> {
        match &self.value {
            Value::Table(table) => Some(table),
            Value::Text(_) | Value::Number(_) | Value::Flag(_) | Value::List(_) => None,
        }
    }

    pub fn list(&self) -> Option<&[Node]> {
        match &self.value {
            Value::List(list) => Some(list),
            Value::Text(_) | Value::Number(_) | Value::Flag(_) | Value::Table(_) => None,
        }
    }

    /// Looks up `name` if this is a table.
    pub fn get(&self, name: &str) -> Option<&Node> {
        self.table()?.get(name).map(|entry| &entry.node)
    }

    /// Merges `over` into this node. Tables are merged recursively and other values are replaced.
    pub fn merge(&mut self, over: Node) {
        match (&mut self.value, over) {
            (Value::Table(base), Node { value: Value::Table(over), .. }) => {
                for (name, entry) in over {
                    match base.get_mut(&name) {
                        Some(existing) => {
                            if entry.node.table().is_none() {
                                existing.place = entry.place;
                            }
                            existing.node.merge(entry.node);
                        }
                        None => drop(base.insert(name, entry)),
                    }
                }
            }
            (_, over) => *self = over,
        }
    }

    /// A canonical serialisation, which is the input of the scenario hash.
    pub fn canonical(&self) -> String {
        let mut out = String::new();
        self.write(&mut out);
        out
    }

    fn write(&self, out: &mut String) {
        match &self.value {
            Value::Text(text) => drop(write!(out, "{text:?}")),
            Value::Number(number) => out.push_str(number),
            Value::Flag(flag) => drop(write!(out, "{flag}")),
            Value::List(list) => {
                out.push('[');
                for node in list {
                    node.write(out);
                    out.push(',');
                }
                out.push(']');
            }
            Value::Table(table) => {
                out.push('{');
                for (name, entry) in table {
                    let _ = write!(out, "{name:?}:");
                    entry.node.write(out);
                    out.push(',');
                }
                out.push('}');
            }
        }
    }
}

/// Parses a TOML document.
///
/// # Errors
/// Returns the first syntax error.
pub fn read_toml(source: usize, text: &str) -> Result<Node, SpannedError> {
    match DeTable::parse(text) {
        Ok(root) => {
            let place = SourcePos { source, offset: root.span().start };
            let value = Value::Table(table(source, root.into_inner())?);
            Ok(Node { place, value })
        }
        Err(error) => {
            let offset = error.span().map_or(0, |span| span.start);
            let message = format!("invalid TOML: {}", error.message().replace('\n', ", "));
            let error = SpannedError::at(SourcePos { source, offset }, message);
            // The excerpt cannot show that a space or a quotation mark is not the ASCII one.
            let found = text.get(offset..).and_then(|rest| rest.chars().next());
            Err(match found.filter(|found| !found.is_ascii()).map(u32::from) {
                Some(code) => {
                    error.hint(format!("found U+{code:04X}, which is not ASCII; retype it"))
                }
                None => error,
            })
        }
    }
}

/// Parses the value of `--set path=value` as TOML, falling back to a plain string.
pub fn read_set_value(source: usize, offset: usize, text: &str) -> Node {
    let place = SourcePos { source, offset };
    let bare = || Node { place, value: Value::Text(text.to_string()) };
    let parsed = DeValue::parse(text).ok().and_then(|value| node(source, value).ok());
    parsed.map_or_else(bare, |node| Node { place, value: node.value })
}

fn table(source: usize, from: DeTable<'_>) -> Result<Table, SpannedError> {
    from.into_iter()
        .map(|(name, value)| {
            let place = SourcePos { source, offset: name.span().start };
            let node = node(source, value)?;
            Ok((name.into_inner().into_owned(), Entry { place, node }))
        })
        .collect()
}

fn node(source: usize, from: Spanned<DeValue<'_>>) -> Result<Node, SpannedError> {
    let place = SourcePos { source, offset: from.span().start };
    let value = match from.into_inner() {
        DeValue::String(text) => Value::Text(text.into_owned()),
        DeValue::Integer(number) => match number.radix() {
            10 => Value::Number(number.as_str().to_string()),
            radix => i64::from_str_radix(number.as_str(), radix)
                .map(|number| Value::Number(number.to_string()))
                .map_err(|_| {
                    SpannedError::at(place, "the number is too large for a 64-bit integer")
                })?,
        },
        DeValue::Float(number) => Value::Number(number.as_str().to_string()),
        DeValue::Boolean(flag) => Value::Flag(flag),
        DeValue::Datetime(_) => {
            return Err(SpannedError::at(place, "TOML dates and times are not supported")
                .hint("quote the value"));
        }
        DeValue::Array(list) => {
            let nodes = list.into_iter().map(|value| node(source, value));
            Value::List(nodes.collect::<Result<_, _>>()?)
        }
        DeValue::Table(entries) => Value::Table(table(source, entries)?),
    };
    Ok(Node { place, value })
}
