//! Converts flag values from Go's syntax (`strconv.ParseBool`, `time.ParseDuration`).

use std::collections::BTreeMap;

use hadr_core::engine::config::parse_duration;
use hadr_core::engine::time::SimDuration;
use hadr_import::formats::lines::Line;
use hadr_scenario::syntax::diagnostic::SpannedError;

use super::{APISERVER, CONTROLLER_MANAGER, ETCD, KUBELET, SCHEDULER};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Syntax {
    Switch,
    Integer,
    Duration,
    Other,
}

const ELECTED: &[&str] = &[CONTROLLER_MANAGER, SCHEDULER];
/// The flags that the model or a check reads, and the programs that have them.
const FLAGS: [(&str, &[&str], Syntax); 17] = [
    ("heartbeat-interval", &[ETCD], Syntax::Integer),
    ("election-timeout", &[ETCD], Syntax::Integer),
    ("pre-vote", &[ETCD], Syntax::Switch),
    ("force-new-cluster", &[ETCD], Syntax::Switch),
    ("unsafe-no-fsync", &[ETCD], Syntax::Switch),
    ("etcd-servers", &[APISERVER], Syntax::Other),
    ("request-timeout", &[APISERVER], Syntax::Duration),
    ("default-unreachable-toleration-seconds", &[APISERVER], Syntax::Integer),
    ("leader-elect", ELECTED, Syntax::Switch),
    ("leader-elect-lease-duration", ELECTED, Syntax::Duration),
    ("leader-elect-renew-deadline", ELECTED, Syntax::Duration),
    ("leader-elect-retry-period", ELECTED, Syntax::Duration),
    ("node-monitor-period", &[CONTROLLER_MANAGER], Syntax::Duration),
    ("node-monitor-grace-period", &[CONTROLLER_MANAGER], Syntax::Duration),
    ("node-eviction-rate", &[CONTROLLER_MANAGER], Syntax::Other),
    ("disable-force-detach-on-timeout", &[CONTROLLER_MANAGER], Syntax::Switch),
    ("nodeLeaseDurationSeconds", &[KUBELET], Syntax::Integer),
];

/// Whether the flag takes a value only after `=`.
pub(super) fn is_switch(name: &str) -> bool {
    FLAGS.iter().any(|row| (row.0, row.2) == (name, Syntax::Switch))
}

/// The value in a scenario's syntax, or `None` if hadr does not read this flag of the program.
pub(super) fn convert(role: &str, flag: &Line) -> Result<Option<String>, SpannedError> {
    let Some((name, _, syntax)) =
        FLAGS.iter().find(|row| row.0 == flag.key && row.1.contains(&role))
    else {
        return Ok(None);
    };
    let text = flag.value.trim();
    let (value, expected) = match syntax {
        Syntax::Switch => (switch(text).map(|is_on| is_on.to_string()), "true or false"),
        Syntax::Integer => {
            (text.parse::<u32>().ok().map(|it| it.to_string()), "a whole number without a unit")
        }
        Syntax::Duration => (
            duration(text).map(|it| format!("{it}s")),
            "a duration with a unit, such as 15s or 1m30s",
        ),
        Syntax::Other => return Ok(Some(text.to_string())),
    };
    let hint = match text.contains('$') {
        true => "also pass the file that defines the variable".to_string(),
        false => format!("correct the value; {role} does not start with it"),
    };
    value.map(Some).ok_or_else(|| {
        SpannedError::at(flag.place, format!("{name}: expected {expected}")).hint(hint)
    })
}

fn switch(text: &str) -> Option<bool> {
    match &*text.to_lowercase() {
        "1" | "t" | "true" | "yes" | "on" => Some(true),
        "0" | "f" | "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

fn duration(mut text: &str) -> Option<SimDuration> {
    let mut total = None;
    while !text.is_empty() {
        let unit = text.find(char::is_alphabetic)?;
        let end =
            text[unit..].find(|c: char| c.is_ascii_digit()).map_or(text.len(), |at| unit + at);
        *total.get_or_insert_default() += parse_duration(&text[..end], None).ok()?;
        text = &text[end..];
    }
    total
}

/// Replaces `${NAME}` and `$NAME`, if the variable is defined.
pub(super) fn substitute(value: &str, variables: &BTreeMap<String, String>) -> String {
    /// Bounds the growth of a value that repeats a long variable.
    const BYTES_MAX: usize = 2_048;
    let mut parts = value.split('$');
    let mut result = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let end = part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(part.len());
        let (name, rest) =
            part.strip_prefix('{').and_then(|it| it.split_once('}')).unwrap_or(part.split_at(end));
        let is_usable = |text: &&String| {
            result.len() + text.len() <= BYTES_MAX
                && !hadr_import::importer::secrets::is_secret_variable(name)
        };
        match variables.get(name).filter(is_usable) {
            Some(text) => result.extend([text, rest]),
            None => result.extend(["$", part]),
        }
    }
    result
}
