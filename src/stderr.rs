//! Writes messages to standard error.

use std::io::Write;

/// Prints a line. Unlike `eprintln!`, it does not panic if the stream is closed.
pub(crate) fn print_stderr(text: &str) {
    let mut out = std::io::stderr().lock();
    let _closed = writeln!(out, "{text}");
}
