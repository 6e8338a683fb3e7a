//! An item that is `pub` for a sibling crate must not reach the users of `hadr` by accident.

use super::{Source, assert_no_problems, files};

/// The paths that a `use` tree imports, as segments, without `self` and `as NAME`.
fn paths(tree: &str) -> Vec<Vec<&str>> {
    let mut prefixes = Vec::new();
    let mut found = Vec::new();
    for piece in tree.split_inclusive(['{', ',', '}']) {
        let written = piece.trim_end_matches(['{', ',', '}']).split_whitespace().next();
        let segments = written.unwrap_or_default().split("::");
        let mut path: Vec<&str> = prefixes.last().cloned().unwrap_or_default();
        path.extend(segments.filter(|segment| !["", "self"].contains(segment)));

        if piece.ends_with('{') {
            prefixes.push(path);
        } else if written.is_some() {
            found.push(path);
        }
        if piece.ends_with('}') {
            prefixes.pop();
        }
    }
    found
}

/// Why a path must not be re-exported, if it must not.
fn objection(path: &[&str]) -> Option<&'static str> {
    match path {
        [name] | [name, "*"] if name.starts_with("hadr_") => {
            Some("is a whole crate; list its items by name")
        }
        ["hadr_campaign" | "hadr_runner", "sample", ..] => Some("is only for tests"),
        _ => path.contains(&"internal").then_some("is only for sibling crates"),
    }
}

/// Applies to every crate, because `hadr` exports many of their modules whole.
fn leaks(source: &Source) -> Vec<String> {
    let file = &source.path;
    let place = Vec::from_iter(file.split('/'));
    if matches!(place[..], ["crates", _, _, "src", "internal" | "internal.rs", ..]) {
        return Vec::new();
    }

    let code = source.code();
    let mut problems = Vec::new();
    for rest in ["pub use ", "pub extern crate "].iter().flat_map(|by| code.split(by).skip(1)) {
        for path in paths(rest.split(';').next().unwrap_or_default()) {
            let explain = |why| format!("{file}: exports {}, which {why}", path.join("::"));
            problems.extend(objection(&path).map(explain));
        }
    }

    let has_internal = code.contains("pub mod internal;") || code.contains("pub mod internal {");
    if has_internal && !matches!(place[..], ["crates", _, _, "src", "lib.rs"]) {
        problems.push(format!("{file}: `pub mod internal` belongs in crates/NAME/src/lib.rs"));
    }
    problems
}

#[test]
fn crates_and_their_internals_are_not_exported() {
    let sources = files(&["src", "crates"], "rs");
    assert_no_problems(&Vec::from_iter(sources.iter().flat_map(leaks)));
}

#[test]
fn each_form_of_leak_is_found() {
    for (path, text, expected) in [
        ("src/lib.rs", "pub use hadr_hdfs::*;", 1),
        ("src/lib.rs", "pub use ::hadr_hdfs::{api::{a, b},\n    *,\n};", 1),
        ("src/lib.rs", "pub use {hadr_hdfs, hadr_kudu as kudu};", 2),
        ("src/lib.rs", "pub use hadr_kudu::{self as kudu, api};", 1),
        ("src/lib.rs", "pub extern crate hadr_kudu as kudu;", 1),
        ("src/lib.rs", "pub use hadr_runner::{internal as extra, record, sample};", 2),
        ("src/lib.rs", "pub mod internal;", 1),
        ("src/lib.rs", "pub use hadr_hdfs::{api::*, keys::{self, *}};", 0),
        ("src/lib.rs", "pub(crate) use hadr_hdfs::internal; // pub use hadr_hdfs::*;", 0),
        ("crates/models/hdfs/src/api/mod.rs", "pub use crate::internal::probe;", 1),
        ("crates/models/hdfs/src/api/mod.rs", "pub mod internal {}", 1),
        ("crates/models/hdfs/src/lib.rs", "pub mod internal;", 0),
        ("crates/models/hdfs/src/internal.rs", "pub use hadr_core::internal::probe;", 0),
    ] {
        let found = leaks(&Source { path: path.to_owned(), text: text.to_owned() });
        assert_eq!(found.len(), expected, "{text}: {found:?}");
    }
}
