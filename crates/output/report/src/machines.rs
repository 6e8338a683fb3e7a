//! Shared helpers for SARIF 2.1.0 (OASIS) and GitHub workflow commands.

use std::fmt::Write;

use serde_json::{Value, json};

/// Builds a SARIF 2.1.0 log containing one run.
pub(super) fn sarif(rules: &[Value], results: &[Value]) -> Value {
    json!({
        "$schema": "https://json.schemastore.org/sarif-2.1.0.json",
        "version": "2.1.0",
        "runs": [{
            "columnKind": "unicodeCodePoints",
            "tool": { "driver": {
                "name": "hadr",
                "semanticVersion": env!("CARGO_PKG_VERSION"),
                "rules": rules,
            }},
            "results": results,
        }],
    })
}

/// Percent-encodes a path as a URI reference.
pub(super) fn uri(path: &str) -> String {
    let mut uri = String::new();
    for byte in path.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' | b'/' => {
                uri.push(char::from(byte));
            }
            other => drop(write!(uri, "%{other:02X}")),
        }
    }
    uri
}

/// Escapes the message of a workflow command.
pub(super) fn text(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes a property value of a workflow command.
pub(super) fn value(value: &str) -> String {
    text(value).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_uris_and_workflow_properties() {
        assert_eq!(uri("conf/my file,1.xml"), "conf/my%20file%2C1.xml");
        assert_eq!(value("100%, a:b\n"), "100%25%2C a%3Ab%0A");
    }
}
