//! Stable SARIF fingerprints for import errors.
//!
//! Release 0.1.0 used an error's message as its fingerprint. Reworded messages are mapped back to
//! that text so that code-scanning tools keep recognising existing alerts.

/// Pairs of a current message and its fingerprint. `{}` marks variable parts, in the same order.
const REWORDED: &[(&str, &str)] = &[
    ("the file has {} bytes; the limit is {}", "{} bytes; at most {} are read"),
    ("the file is UTF-16; save it as UTF-8", "it is UTF-16; save it as UTF-8"),
    (
        "{}: clients reject this port in a nameservice URI",
        "{}: every client refuses this port behind a nameservice",
    ),
    ("missing keyword before `{`", "a `{` of nothing"),
    ("blocks are nested too deeply", "blocks within too many blocks"),
    ("the directive \"{}\" is not supported", "\"{}\" names other files"),
    ("{} lists {} entries", "{} names {} places"),
    (
        "nameservice {}: hadr does not support dots in nameservice names",
        "nameservice {}: expected no dot, which keys' suffixes would end at",
    ),
    ("{}: unknown NameNode ID \"{}\"", "{}: no NameNode starts as \"{}\""),
    ("{} is not set; add it to give the host of {}", "no {}: where does {} run?"),
    ("{}: unsupported journal URI \"{}\"", "{}: \"{}\" is no journal known here"),
    ("{}: separate JournalNodes with ';', not ','", "{}: journals are parted by ';', not ','"),
    ("{}: the URI must list at least one JournalNode", "{}: no JournalNode in it"),
    (
        "{}: the URI must have a journal ID and no whitespace",
        "{}: with a blank, or without an id, it names no journal",
    ),
    ("{}: invalid journal ID \"{}\"", "{}: no NameNode starts with the id \"{}\""),
    ("{}: NameNodes cannot start with this value", "{}: no NameNode starts with it"),
    ("{}: JournalNodes cannot start with this value", "{}: no JournalNode starts with it"),
    (
        "automatic failover is enabled, but no ZooKeeper servers are configured",
        "automatic failover, and no ZooKeeper anywhere",
    ),
    (
        "server.{}: another server on {} already uses this port",
        "server.{}: {} has this port already",
    ),
    ("the value of {} is not defined in this file", "{} has its value from elsewhere"),
    ("the rack path is empty; expected /site/rack", "an empty path to a rack"),
    ("invalid host name \"{}\"", "\"{}\" is no host"),
    ("incomplete host entry \"{}\"", "\"{}\" alone says nothing"),
    ("too many hosts for one role", "one host too many for the same work"),
    ("{}: expected a number, found only whitespace", "{}: blanks are no number"),
    (
        "{}: the value refers to a variable that these files do not define",
        "{}: these files give its variable no value",
    ),
    ("the value is too large after variable substitution", "a value that substitution blows up"),
    (
        "{}: this NameNode is in no nameservice, so clients cannot resolve {}",
        "{}: nobody lists this NameNode, so that no client finds {}",
    ),
    ("{}: {} already uses this journal", "{}: {} has this journal already"),
    (
        "{}: the NameNodes ignore this key, so they have no shared edits",
        "{}: by this key the NameNodes share no edits",
    ),
    (
        "{}: {} lacks this setting, so it has no shared edits",
        "{}: {} has no such line, and shares no edits",
    ),
    ("{}: {} already uses this address", "{}: {} has this address already"),
    ("includes are nested too deeply", "includes of includes without end"),
    ("{}: more than 19 substitutions in one value", "{}: more than 20 substitutions in one value"),
    ("the line has {} bytes; the limit is {}", "a line of {} bytes; {} are read"),
    ("settings are nested deeper than {} levels", "more than {} settings deep"),
    ("YAML aliases (`*`) are not supported", "a value that stands elsewhere (`*`)"),
    ("the key path exceeds {} bytes", "its names have more than {} bytes"),
    (
        "{}={}: ZooKeeper 3.8 cannot start with this line",
        "{}={}: with this line no server of 3.8 starts",
    ),
    ("{} is not set, and ZooKeeper cannot start without it", "no {}: without it no server starts"),
    (
        "ZooKeeper cannot start with an observer and only one voter",
        "an observer beside one voter: no server starts",
    ),
    (
        "minSessionTimeout ({}) exceeds maxSessionTimeout ({}), so ZooKeeper cannot start",
        "minSessionTimeout ({}) is above maxSessionTimeout ({}): no server starts",
    ),
    ("ZooKeeper cannot start with {} unless {} is enabled", "{} without {}: no server starts"),
    ("invalid address in server.{} = \"{}\"", "server.{} = \"{}\""),
    ("expected a file, but this is a folder", "it is a folder"),
    ("{}: expected a non-negative duration{}", "{}: expected a span that is not negative{}"),
    ("{}: expected a duration {}", "{}: expected a span {}"),
    ("{}Timeout: expected a number of {}, found {}", "{}Timeout is a number of {}, not {}"),
];

/// The fingerprint of an import error with this message.
pub fn fingerprint(message: &str) -> String {
    let released = REWORDED.iter().find_map(|(current, released)| {
        let values = captures(current, message)?.into_iter().chain([""]);
        Some(released.split("{}").zip(values).flat_map(<[&str; 2]>::from).collect())
    });
    released.unwrap_or_else(|| message.to_string())
}

/// The variable parts of `message`, if it matches `template`.
fn captures<'a>(template: &str, message: &'a str) -> Option<Vec<&'a str>> {
    let literals = Vec::from_iter(template.split("{}"));
    let [first, middle @ .., last] = &literals[..] else {
        return (template == message).then(Vec::new);
    };
    let mut rest = message.strip_prefix(first)?.strip_suffix(last)?;
    let mut values = Vec::new();
    for literal in middle {
        let (value, after) = rest.split_once(literal)?;
        values.push(value);
        rest = after;
    }
    values.push(rest);
    Some(values)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reworded_messages_keep_their_fingerprints() {
        for (current, released) in REWORDED {
            assert_eq!(fingerprint(&current.replace("{}", "x")), released.replace("{}", "x"));
        }
        assert_eq!(
            fingerprint("k: nn1 already uses this address"),
            "k: nn1 has this address already"
        );
        assert_eq!(fingerprint("no NameNode in these files"), "no NameNode in these files");
    }
}
