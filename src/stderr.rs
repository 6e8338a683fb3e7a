//! Writes messages to standard error.

use std::io::Write;

use hadr_scenario::syntax::plain_text::printable;

/// Prints a message, escaping anything that a terminal or a CI runner would execute.
pub(crate) fn print_stderr(text: &str) {
    print_unescaped(&Vec::from_iter(text.split('\n').map(printable)).join("\n"));
}

/// Prints a line. Unlike `eprintln!`, it does not panic if the stream is closed.
pub(crate) fn print_unescaped(text: &str) {
    let mut out = std::io::stderr().lock();
    let _closed = writeln!(out, "{text}");
}
