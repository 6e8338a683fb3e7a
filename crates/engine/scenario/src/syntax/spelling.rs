//! Respells the names in a document tree. `hadr-migrate` has the rules.

use hadr_migrate::aliases::in_topic;
use hadr_migrate::spelling::Spelling;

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
            let [old, new] = [Spelling::Hashed, Spelling::Standard]
                .map(|spelling| shortened(&spelling.key(path, &name)));
            let message = format!("both \"{new}\" and its old name \"{old}\" are set");
            let error = SpannedError::at(place.max(other.place), message);
            return Err(error.hint(format!("remove \"{old}\"")));
        }
    }
    Ok(converted)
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assumptions::hazards::{HAZARDS, Hazard};
    use crate::assumptions::prices::{PRICES, Prices};

    #[test]
    fn prices_and_hazards_accept_every_old_name() {
        let with_old_names = |topic, template: &str| {
            in_topic(topic).fold(template.to_string(), |text, alias| {
                assert!(text.contains(alias.new), "{alias:?}");
                text.replace(alias.new, alias.old)
            })
        };
        let prices = |text: &str| format!("{:?}", Prices::read(text).unwrap());
        assert_eq!(prices(&with_old_names("prices", PRICES)), prices(PRICES));
        let hazards = |text: &str| format!("{:?}", Hazard::read(text).unwrap());
        assert_eq!(hazards(&with_old_names("hazards", HAZARDS)), hazards(HAZARDS));
    }
}
