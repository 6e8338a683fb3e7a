//! Reads and extends the file of accepted findings.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use hadr_campaign::fuzz::cause::Cause;
use hadr_oracle::PROPERTIES;
use hadr_scenario::{FileReader, serialize};
use serde::Deserialize;
use toml::Spanned;

use crate::Error;
use crate::files::{Disk, write_extended};

/// Enough for thousands of entries.
const BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    #[serde(default)]
    accepted: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    property: Spanned<String>,
    #[serde(default)]
    symptom: String,
    #[serde(default)]
    needs: BTreeSet<String>,
    #[serde(default)]
    upstream_bug: bool,
    #[serde(default)]
    injected_bugs: BTreeSet<String>,
    #[serde(default)]
    scenarios: Vec<String>,
    reason: Spanned<String>,
}

/// A known failure that does not fail a campaign.
#[derive(Clone, Debug)]
pub(crate) struct Accepted {
    pub(crate) cause: Cause,
    pub(crate) reason: String,
    pub(crate) file: String,
    pub(crate) line: usize,
}

fn text_of(file: &str) -> Result<String, Error> {
    let bad = |reason: &str| Error::InvalidInput(format!("{file}: {reason}"));
    let bytes = Disk.read(file).map_err(|reason| {
        bad(&format!("{reason}; check the path, or create the file with --accept REASON"))
    })?;
    if BYTES_MAX < bytes.len() {
        return Err(bad("the limit for accepted findings is 1 MiB; use one file per scenario"));
    }
    String::from_utf8(bytes).map_err(|_| bad("the file is not UTF-8; convert it"))
}

/// Reads the entries that apply to the scenario with this name.
pub(crate) fn read(file: &str, scenario: &str) -> Result<Vec<Accepted>, Error> {
    parse(file, &text_of(file)?, scenario)
}

/// Whether a file holds accepted findings, and so is not a scenario.
pub(crate) fn is_accepted_file(file: &Path) -> bool {
    let text = text_of(&file.to_string_lossy()).unwrap_or_default();
    toml::from_str::<Document>(&text).is_ok_and(|document| !document.accepted.is_empty())
}

fn parse(file: &str, text: &str, scenario: &str) -> Result<Vec<Accepted>, Error> {
    let line_ends = Vec::from_iter(text.match_indices('\n').map(|(at, _)| at));
    let line = |offset: usize| 1 + line_ends.partition_point(|end| *end < offset);
    let bad = |offset, message: &str| {
        let message = message.replace(char::is_control, " ");
        Error::InvalidInput(format!("{file}:{}: {message}", line(offset)))
    };
    let document: Document = toml::from_str(text).map_err(|error| {
        let hint = "write [[accepted]] entries as `hadr fuzz` prints them";
        bad(error.span().map_or(0, |span| span.start), &format!("{}; {hint}", error.message()))
    })?;
    let mut all = Vec::new();
    for entry in document.accepted {
        let (at, property) = (entry.property.span().start, entry.property.into_inner());
        let is_any = property == Cause::ANY_PROPERTY && entry.upstream_bug;
        if !is_any
            && !property.starts_with("model/")
            && PROPERTIES.iter().all(|it| it.name != property)
        {
            return Err(bad(
                at,
                &format!("unknown property {property:?}; see `hadr list properties`"),
            ));
        }
        if entry.reason.get_ref().trim().is_empty() {
            let message = "`reason` is empty; say why this finding is acceptable";
            return Err(bad(entry.reason.span().start, message));
        }
        if entry.symptom.is_empty() && entry.injected_bugs.is_empty() && !entry.upstream_bug {
            let message = "this entry would hide new violations of its property; add the `symptom` \
                           that `hadr fuzz` prints";
            return Err(bad(at, message));
        }
        if entry.scenarios.is_empty() || entry.scenarios.iter().any(|name| name == scenario) {
            let mut cause = Cause::default();
            (cause.property, cause.symptom, cause.needs) = (property, entry.symptom, entry.needs);
            (cause.upstream_bug, cause.injected_bugs) = (entry.upstream_bug, entry.injected_bugs);
            let (reason, file) = (entry.reason.into_inner(), file.to_string());
            all.push(Accepted { cause, reason, file, line: line(at) });
        }
    }
    Ok(all)
}

/// The entry that accepts `cause`.
pub(crate) fn entry(cause: &Cause, reason: &str) -> String {
    let mut out = format!("[[accepted]]\nproperty = {}\n", serialize::text(&cause.property));
    if !cause.symptom.is_empty() {
        let _ = writeln!(out, "symptom = {}", serialize::text(&cause.symptom));
    }
    for (key, names) in [("needs", &cause.needs), ("injected_bugs", &cause.injected_bugs)] {
        if !names.is_empty() {
            let names = Vec::from_iter(names.iter().map(|name| serialize::text(name)));
            let _ = writeln!(out, "{key} = [{}]", names.join(", "));
        }
    }
    if cause.upstream_bug {
        out.push_str("upstream_bug = true\n");
    }
    let _ = writeln!(out, "reason = {}", toml::Value::from(reason));
    out
}

/// Appends entries to a file, keeping its text. Creates the file if it does not exist.
pub(crate) fn append(file: &str, entries: impl Iterator<Item = String>) -> Result<(), Error> {
    if file.starts_with("builtin/") {
        let message = "built-in files cannot be changed; pass a file of your own to --accepted";
        return Err(Error::InvalidInput(format!("{file}: {message}")));
    }
    let mut text = match Path::new(file).exists() {
        true => text_of(file)?,
        false => "# Known failures, for `hadr fuzz --accepted`.\n".to_string(),
    };
    text.extend(entries.map(|entry| format!("\n{entry}")));
    // Tables cannot follow an inline `accepted = [...]`.
    parse(file, &text, "")?;
    write_extended(Path::new(file), text)
}
