//! Removes secrets from settings before they are printed or stored.
//!
//! A redacted value keeps everything that a model reads, so it simulates identically. Redacting it
//! again changes nothing.

mod commands;
mod document;
mod excerpt;
mod jdbc;
pub(crate) mod toml_text;
mod znodes;

pub use commands::Redactor;
pub(crate) use document::{bind_outcomes, each_setting};
pub(crate) use excerpt::quotable;
use hadr_faults::Kind;
pub use jdbc::redact_jdbc_url;

/// Replaces the removed text.
pub const REDACTED: &str = "[redacted]";

const METHODS: &str = "dfs.ha.fencing.methods";
const OUTCOMES: &str = "hadr.fencing.shell.outcomes";
const JDBC_URL: &str = "javax.jdo.option.ConnectionURL";
const ZNODE_KEYS: [&str; 2] = ["ha.zookeeper.acl", "ha.zookeeper.auth"];
/// The endings of modelled keys whose value is a command line.
const COMMAND_KEYS: [&str; 4] = ["_script", "_cmd", "_command", "script.file.name"];

/// Redacts the value of a modelled key. Use one [`Redactor`] for values that refer to each other.
pub fn redact_setting(key: &str, value: &str) -> String {
    Redactor::default().setting(key, value)
}

/// Redacts the value of a key that no model reads. Only numbers and booleans are kept, and only if
/// the key does not suggest a secret.
pub fn redact_unused<'a>(key: &str, value: &'a str) -> &'a str {
    let word = value.trim().to_ascii_lowercase();
    let is_flag = ["", "true", "false", "yes", "no", "on", "off"].contains(&word.as_str());
    let is_number = word.parse::<f64>().is_ok() && !mentions_secret(key);
    if is_flag || is_number { value } else { REDACTED }
}

/// Redacts the value of a `misconfigure` fault.
pub fn redact_fault(kind: &Kind) -> Kind {
    let Kind::Typo { key, value } = kind else { return kind.clone() };
    Kind::Typo { key: key.clone(), value: redact_setting(key, value) }
}

/// Whether an address that is no URL has the form `user:password@host`.
pub fn has_credentials(value: &str) -> bool {
    !value.contains("://") && value.split_once('@').is_some_and(|(user, _)| user.contains(':'))
}

pub(crate) fn mentions_secret(text: &str) -> bool {
    const WORDS: [&str; 8] =
        ["pass", "pwd", "secret", "token", "credential", "auth", "key", ".sas"];
    let text = text.to_ascii_lowercase();
    WORDS.iter().any(|word| text.contains(word))
}

impl Redactor {
    /// Redacts the value of a modelled key, which may have a nameservice suffix.
    pub fn setting(&mut self, key: &str, value: &str) -> String {
        if key.starts_with(METHODS) {
            self.methods(value)
        } else if key.starts_with(OUTCOMES) {
            self.outcomes(value)
        } else if key == JDBC_URL || value.trim_start().starts_with("jdbc:") {
            redact_jdbc_url(value)
        } else if ZNODE_KEYS.iter().any(|start| key.starts_with(start)) {
            znodes::redact_digests(key, value)
        } else if key == "secondary_check_script" {
            commands::secondary_check(value)
        } else if COMMAND_KEYS.iter().any(|ending| key.ends_with(ending)) {
            Redactor::default().command(value)
        } else {
            value.to_string()
        }
    }
}
