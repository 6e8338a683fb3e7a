//! Respells the names in a document tree. `hadr-migrate` has the rules.

use hadr_migrate::aliases::standard_name;
use hadr_migrate::spelling::Spelling;
use serde::de::DeserializeOwned;
use toml::de::{DeTable, DeValue};

use super::diagnostic::{SourcePos, SpannedError, shortened};
use super::tree::{Node, Table, Value};

/// Converts `node`, which is at `path` in its document, and everything below it.
///
/// # Errors
/// A table has both spellings of one name.
pub(crate) fn respell(node: Node, path: &[&str], spelling: Spelling) -> Result<Node, SpannedError> {
    let value = match node.value {
        Value::Text(text) => Value::Text(spelling.value(path, &text).into()),
        Value::List(items) => {
            let path = [path, &["0"]].concat(); // no rule depends on the index
            let items = items.into_iter().map(|item| respell(item, &path, spelling));
            Value::List(items.collect::<Result<_, _>>()?)
        }
        Value::Table(table) => Value::Table(respell_table(table, path, spelling)?),
        scalar @ (Value::Number(_) | Value::Flag(_)) => scalar,
    };
    Ok(Node { place: node.place, value })
}

fn respell_table(table: Table, path: &[&str], spelling: Spelling) -> Result<Table, SpannedError> {
    let mut converted = Table::new();
    for (name, mut entry) in table {
        let place = entry.place;
        entry.node = respell(entry.node, &[path, &[&name]].concat(), spelling)?;
        if let Some(other) = converted.insert(spelling.key(path, &name), entry) {
            let [old, new] =
                [Spelling::Hashed, Spelling::Standard].map(|spelling| spelling.key(path, &name));
            return Err(both_spellings(place.max(other.place), &new, &old));
        }
    }
    Ok(converted)
}

/// Reads a file of prices or hazards, with the aliases of `topic`. Positions are in source 0.
pub(crate) fn read_assumptions<T: DeserializeOwned>(
    topic: &str,
    text: &str,
) -> Result<T, SpannedError> {
    let invalid = |error: toml::de::Error| {
        let place = SourcePos { source: 0, offset: error.span().map_or(0, |span| span.start) };
        let spanned = SpannedError::at(place, error.message());
        match error.message().starts_with("missing field") {
            true => spanned.hint(format!("add it; `hadr show {topic}` prints a complete file")),
            false => spanned,
        }
    };
    let mut root = DeTable::parse(text).map_err(invalid)?;
    respell_assumptions(topic, root.get_mut())?;
    T::deserialize(toml::Deserializer::from(root)).map_err(invalid)
}

fn respell_assumptions(topic: &str, table: &mut DeTable<'_>) -> Result<(), SpannedError> {
    for (mut key, mut value) in std::mem::take(table) {
        match value.get_mut() {
            DeValue::String(kind) if key.get_ref() == "kind" => {
                *kind = standard_name(topic, kind).to_string().into();
            }
            DeValue::Table(inner) => respell_assumptions(topic, inner)?,
            DeValue::Array(items) => {
                for item in items.iter_mut() {
                    if let DeValue::Table(inner) = item.get_mut() {
                        respell_assumptions(topic, inner)?;
                    }
                }
            }
            DeValue::String(_)
            | DeValue::Integer(_)
            | DeValue::Float(_)
            | DeValue::Boolean(_)
            | DeValue::Datetime(_) => {}
        }
        let name = standard_name(topic, key.get_ref()).to_string();
        let place = SourcePos { source: 0, offset: key.span().start };
        *key.get_mut() = name.clone().into();
        if table.insert(key, value).is_some() {
            return Err(both_spellings(place, &name, Spelling::Hashed.name(topic, &name)));
        }
    }
    Ok(())
}

fn both_spellings(place: SourcePos, new: &str, old: &str) -> SpannedError {
    let [new, old] = [new, old].map(shortened);
    SpannedError::at(place, format!("both \"{new}\" and its old name \"{old}\" are set"))
        .hint(format!("remove \"{old}\""))
}

#[cfg(test)]
mod tests {
    use hadr_migrate::aliases::in_topic;

    use crate::assumptions::hazards::{HAZARDS, Hazard};
    use crate::assumptions::price_list::{PRICES, PriceList};

    #[test]
    fn prices_and_hazards_accept_every_old_name() {
        let with_old_names = |topic, template: &str| {
            in_topic(topic).fold(template.to_string(), |text, alias| {
                assert!(text.contains(alias.new), "{alias:?}");
                text.replace(alias.new, alias.old)
            })
        };
        let prices = |text: &str| format!("{:?}", PriceList::read(text).unwrap());
        assert_eq!(prices(&with_old_names("prices", PRICES)), prices(PRICES));
        let hazards = |text: &str| format!("{:?}", Hazard::read(text).unwrap());
        assert_eq!(hazards(&with_old_names("hazards", HAZARDS)), hazards(HAZARDS));
    }
}
