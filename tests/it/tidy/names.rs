//! Registered names and their hashes must be unique, and `hadr list` must describe them.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;
use std::sync::LazyLock;

use hadr_core::engine::Gate;
use hadr_core::history::EventName;

use super::{Source, assert_no_problems, files};

/// The modules that are declared for tests only, each with the path of its parent.
fn test_modules(sources: &[Source]) -> BTreeSet<(String, &str)> {
    let declared = sources.iter().flat_map(|source| {
        let declarations = source.text.split("#[cfg(test)]\nmod ").skip(1);
        declarations.filter_map(|rest| Some((source.module(), rest.split_once(';')?.0)))
    });
    declared.collect()
}

/// The path of each source file, with its code outside tests.
static PRODUCTION: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
    let sources = files(&["src", "crates"], "rs");
    let test_modules = test_modules(&sources);
    let is_test = |source: &Source| {
        let name = source.path.rsplit('/').next().unwrap_or_default().trim_end_matches(".rs");
        let module = source.module();
        let parent = module.rsplit_once("::").map_or("", |(parent, _)| parent);
        source.path.contains("/tests/") || test_modules.contains(&(parent.to_string(), name))
    };
    let production = sources.iter().filter(|source| !is_test(source)).map(|source| {
        let code = source.code().split("#[cfg(test)]").next().unwrap_or_default().to_string();
        (source.path.clone(), code)
    });
    production.collect()
});

/// The string literals passed to a constructor outside tests, with their file paths.
fn literals(constructor: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for (path, production) in PRODUCTION.iter() {
        for rest in production.split(constructor).skip(1) {
            if let Some(name) = rest.trim_start().strip_prefix('"') {
                let name = name.split('"').next().unwrap_or_default();
                found.push((name.to_string(), path.clone()));
            }
        }
    }
    found
}

fn unique<'a, K: Ord>(
    what: &str,
    names: impl Iterator<Item = (&'a str, K)>,
    problems: &mut Vec<String>,
) {
    let (mut seen, mut hashes) = (BTreeSet::new(), BTreeMap::new());
    for (name, hash) in names {
        if !seen.insert(name) {
            problems.push(format!("{what} {name} stands twice"));
        } else if let Some(other) = hashes.insert(hash, name) {
            problems.push(format!("{what} {name} has the hash of {other}"));
        }
    }
}

#[test]
fn registered_names_and_hashes_are_unique() {
    let registry = hadr_integrations::registry();
    let mut problems = Vec::new();
    unique(
        "mark",
        registry.tracepoints().map(|spec| (spec.name, spec.tracepoint())),
        &mut problems,
    );
    unique("note", registry.events().map(|spec| (spec.name, spec.event_name())), &mut problems);
    let gates = literals("Gate::named(");
    unique("gate", gates.iter().map(|(name, _)| (&**name, Gate::named(name))), &mut problems);
    let purposes = literals("Purpose::named(");
    let hashed =
        purposes.iter().map(|(name, _)| (&**name, hadr_core::engine::random::rng::entity(name)));
    unique("purpose", hashed, &mut problems);
    for (what, names) in [
        ("role", registry.roles().map(|role| role.name).collect::<Vec<_>>()),
        ("service", registry.services().map(|service| service.name).collect()),
        ("size", registry.sizes().map(|size| size.name).collect()),
        ("selector", registry.selectors().map(|selector| selector.name).collect()),
        ("command", registry.commands().map(|command| command.name).collect()),
        ("bug", registry.bugs().map(|bug| bug.name).collect()),
    ] {
        unique(what, names.iter().map(|name| (*name, *name)), &mut problems);
    }
    assert_no_problems(&problems);
}

#[test]
fn all_tracepoints_and_events_are_registered() {
    let registry = hadr_integrations::registry();
    let mut problems = Vec::new();
    let tracepoints: BTreeSet<&str> = registry.tracepoints().map(|spec| spec.name).collect();
    for (name, path) in literals("Tracepoint::named(") {
        if !tracepoints.contains(&*name) {
            problems.push(format!("{path}: nobody registers the mark {name}"));
        }
    }
    let events: BTreeSet<EventName> = registry.events().map(|spec| spec.event_name()).collect();
    for (name, path) in literals("EventName::named(") {
        if !events.contains(&EventName::named(&name)) {
            problems.push(format!("{path}: nobody registers the note {name}"));
        }
    }
    assert_no_problems(&problems);
}

fn listed(what: &str) -> String {
    let hadr = Command::new(env!("CARGO_BIN_EXE_hadr")).args(["list", what]).output();
    let hadr = hadr.expect("the command runs");
    assert!(hadr.status.success(), "hadr list {what}");
    String::from_utf8(hadr.stdout).expect("UTF-8")
}

#[test]
fn list_describes_all_registered_names() {
    let registry = hadr_integrations::registry();
    let keys = registry.sections().flat_map(|section| section.keys);
    let messages: Vec<(String, &str)> = registry.messages().collect();
    let mut problems = Vec::new();
    for (what, rows) in [
        ("messages", messages.iter().map(|(name, meaning)| (&**name, *meaning)).collect()),
        ("roles", registry.roles().map(|role| (role.name, role.meaning)).collect::<Vec<_>>()),
        ("services", registry.services().map(|service| (service.name, service.meaning)).collect()),
        (
            "selectors",
            registry.selectors().map(|selector| (selector.name, selector.meaning)).collect(),
        ),
        ("commands", registry.commands().map(|command| (command.name, command.meaning)).collect()),
        ("sizes", registry.sizes().map(|size| (size.name, size.meaning)).collect()),
        (
            "tracepoints",
            registry
                .tracepoints()
                .map(|tracepoint| (tracepoint.name, tracepoint.meaning))
                .collect(),
        ),
        ("events", registry.events().map(|event| (event.name, event.phrase)).collect()),
        ("bugs", registry.bugs().map(|bug| (bug.name, bug.meaning)).collect()),
        ("keys", keys.map(|key| (key.name(), key.meaning())).collect()),
        (
            "properties",
            hadr_oracle::PROPERTIES.map(|property| (property.name, property.meaning)).to_vec(),
        ),
    ] {
        let listing = listed(what);
        let mut lines_by_cell = BTreeMap::<&str, Vec<&str>>::new();
        for line in listing.lines() {
            for cell in line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()) {
                lines_by_cell.entry(cell).or_default().push(line);
            }
        }
        for (name, meaning) in rows {
            let row = |name| {
                // Two systems may have a key of the same name.
                let rows = lines_by_cell.get(name)?.iter().copied();
                rows.min_by_key(|line| !line.ends_with(meaning))
            };
            let standard = row(name).and_then(|line| line.split("  alias of ").nth(1));
            let line = row(standard.unwrap_or(name));
            if meaning.is_empty() || !line.is_some_and(|line| line.ends_with(meaning)) {
                problems.push(format!("hadr list {what} does not explain {name}"));
            }
        }
    }
    assert_no_problems(&problems);
}
