//! Builds and splits the command lines that reproduce results.

use std::path::Path;
use std::sync::OnceLock;

/// The name of a custom binary. Printed commands must use it, because only it has the user's
/// systems.
pub(crate) static CUSTOM_PROGRAM: OnceLock<String> = OnceLock::new();

/// The program name for printed commands.
pub(crate) fn program() -> &'static str {
    CUSTOM_PROGRAM.get().map_or("hadr", String::as_str)
}

/// The command that replays a finding or a directory of findings.
pub(crate) fn replay_command(path: &Path) -> String {
    quoted(&[program().into(), "replay".into(), path.display().to_string()])
}

/// Joins arguments into a shell-quoted command line.
pub(crate) fn quoted(words: &[String]) -> String {
    let words = words.iter().map(|word| match shlex::try_quote(word) {
        Ok(quoted) => quoted.into_owned(),
        Err(_) => format!("{word:?}"),
    });
    words.collect::<Vec<_>>().join(" ")
}

/// Splits a command line using shell rules.
pub(crate) fn unquoted(line: &str) -> Option<Vec<String>> {
    shlex::split(line)
}
