//! Renders the znodes and the threads of external programs at the time of a violation.

use std::fmt::Write;

use hadr_core::history::EventName;
use hadr_external::inspection::{Inspection, ProgramState};
use hadr_external::system::SESSION;
use hadr_runner::Record;
use serde_json::{Value, json};

/// The JSON has the other nodes.
const NODES_SHOWN_MAX: usize = 30;

/// The process that opened a session, perhaps before it restarted.
fn owner(session: u64, record: &Record) -> Option<&str> {
    let mut events = record.events_named(EventName::named(SESSION));
    events.find(|event| event.fields[1] == session).map(|event| event.process.as_str())
}

fn write_znodes(out: &mut String, inspection: &Inspection, record: &Record) {
    let Some(znodes) = &inspection.znodes else {
        out.push_str("znodes at the violation: no program could read them\n");
        return;
    };
    let none = if znodes.is_empty() { ": none" } else { "" };
    let _ = writeln!(out, "znodes at the violation{none}");
    // Ephemeral nodes decide elections, so they are the last to be left out.
    let mut shown = Vec::from_iter(znodes);
    shown.sort_by_key(|node| node.session.is_none());
    shown.truncate(NODES_SHOWN_MAX);
    shown.sort_by_key(|node| &node.path);
    for node in &shown {
        let owned = node.session.map(|session| {
            let owner = owner(session, record).unwrap_or("another client");
            format!("  owned by {owner}, session {session:x}")
        });
        let _ = writeln!(out, "  {}{}", node.path, owned.unwrap_or_default());
    }
    if shown.len() < znodes.len() || inspection.is_truncated {
        out.push_str("  … and more\n");
    }
}

pub fn text(inspection: &Inspection, record: &Record) -> String {
    let mut out = String::from("\n");
    write_znodes(&mut out, inspection, record);
    let is_alike = |one: &ProgramState, other: &ProgramState| {
        (one.is_running, &one.threads) == (other.is_running, &other.threads)
    };
    for (index, program) in inspection.programs.iter().enumerate() {
        if inspection.programs[..index].iter().any(|earlier| is_alike(earlier, program)) {
            continue;
        }
        let alike = inspection.programs.iter().filter(|other| is_alike(other, program));
        let names = Vec::from_iter(alike.map(|other| other.name.as_str())).join(", ");
        if !program.is_running {
            let _ = writeln!(out, "threads of {names}: paused or down");
        } else if !program.threads.is_empty() {
            let _ = writeln!(out, "threads of {names}\n  {}", program.threads.join("\n  "));
        }
    }
    out + "\n"
}

pub fn json(inspection: &Inspection, record: &Record) -> Value {
    let znodes = inspection.znodes.as_ref().map(|znodes| {
        Vec::from_iter(znodes.iter().map(|node| {
            json!({
                "path": node.path,
                "session": node.session.map(|session| format!("{session:#x}")),
                "owner": node.session.and_then(|session| owner(session, record)),
            })
        }))
    });
    json!({
        "znodes": znodes,
        "znodes_truncated": inspection.is_truncated,
        "programs": inspection.programs,
    })
}
