//! Translates values that upstream accepts, but that a key's type cannot represent.
//!
//! The importer and the scenario reader share these rules.

use hadr_core::engine::config::Key;
use hadr_core::model::FactTables;

/// The largest value of a duration option, in that option's unit.
pub const NEVER: u64 = u32::MAX as u64;

/// A key that upstream allows to be negative.
#[derive(Clone, Copy, Debug)]
pub struct NegativeValue {
    pub key: &'static str,
    /// The value that has the same effect in the model.
    pub equivalent: u64,
    /// That effect, as a clause.
    pub effect: &'static str,
}

impl NegativeValue {
    pub const fn new(key: &'static str, equivalent: u64, effect: &'static str) -> NegativeValue {
        NegativeValue { key, equivalent, effect }
    }
}

/// The only modelled key whose default unit is days.
const IN_DAYS: &str = "metastore.repl.event.db.listener.timetolive";

/// What `text` means for `key`, if it is a negative value that upstream defines.
pub fn negative_equivalent(key: &dyn Key, text: &str, facts: &FactTables) -> Option<NegativeValue> {
    let negative = facts.rows::<NegativeValue>().iter().find(|row| row.key == key.name())?;
    key.check(text.trim().strip_prefix('-')?).ok()?;
    Some(*negative)
}

/// Converts a Hive duration to Hadoop's syntax, which has fewer unit spellings
/// (`MetastoreConf.convertTimeStr`).
pub fn normalize_hive_duration(key: &str, text: &str) -> String {
    const UNITS: [(&str, &str); 7] = [
        ("day", "d"),
        ("hour", "h"),
        ("min", "m"),
        ("sec", "s"),
        ("msec", "ms"),
        ("usec", "us"),
        ("nsec", "ns"),
    ];
    let text = text.to_lowercase();
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let unit = if unit == "l" { "" } else { unit }; // Old templates have Java literals: `5000L`.
    let unit = if unit.is_empty() && key == IN_DAYS { "d" } else { unit };
    let short = UNITS.iter().find(|(long, _)| unit.starts_with(long));
    format!("{}{}", number.trim(), short.map_or(unit, |(_, short)| short))
}

/// Reads the other spellings of a whole number that a family's parser has.
pub fn upstream_integer(family: &str, text: &str) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    match family {
        // `Configuration.getInt` and `getLong`
        "hadoop" | "hbase" => u64::from_str_radix(text.strip_prefix("0x")?, 16).ok(),
        "mysql" => {
            let (digits, bits) = [("k", 10), ("m", 20), ("g", 30)]
                .into_iter()
                .find_map(|(suffix, bits)| Some((text.strip_suffix(suffix)?, bits)))?;
            digits.parse::<u64>().ok()?.checked_mul(1 << bits)
        }
        // PyYAML, PostgreSQL's `strtol` and Go's flags take a leading zero for octal.
        "postgresql" | "etcd" | "kubernetes" => {
            u64::from_str_radix(text.strip_prefix('0')?, 8).ok()
        }
        _ => None,
    }
}

/// A valid value with the same effect as `text`, which `key` rejects.
pub fn upstream_equivalent(
    family: &str,
    key: &dyn Key,
    text: &str,
    facts: &FactTables,
) -> Option<String> {
    let is_endless = text.trim().parse().is_ok_and(|number: u64| NEVER < number);
    let value = match negative_equivalent(key, text, facts) {
        Some(negative) => negative.equivalent.to_string(),
        None if !key.is_span() => upstream_integer(family, text.trim())?.to_string(),
        None if is_endless => NEVER.to_string(),
        None if family == "hive" => normalize_hive_duration(key.name(), text),
        None => text.to_lowercase(), // `getTimeDurationHelper`
    };
    key.check(&value).is_ok().then_some(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn normalizes_hive_duration_units() {
        let read = ["600sec", "600S", "1hour", "5 minutes", "20msec", "7", "3weeks"]
            .map(|text| normalize_hive_duration("", text));
        assert_eq!(read, ["600s", "600s", "1h", "5m", "20ms", "7", "3weeks"]);
        let in_days = ["10", "10s"].map(|text| normalize_hive_duration(IN_DAYS, text));
        assert_eq!(in_days, ["10d", "10s"]);
    }
}
