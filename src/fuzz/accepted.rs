//! Reads and extends the file of accepted findings.

use std::collections::BTreeSet;
use std::path::Path;

use hadr_campaign::fuzz::cause::{Cause, CauseGroup};
use hadr_oracle::PROPERTIES;
use hadr_runner::internal::Mechanism;
use hadr_scenario::{FileReader, serialize};
use serde::Deserialize;
use toml::Spanned;

use super::known_bugs;
use super::share::Share;
use crate::Error;
use crate::files::{Disk, write_extended};

/// Enough for thousands of entries.
const BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    #[serde(default)]
    accepted: Vec<Spanned<Entry>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    property: Option<Spanned<String>>,
    mechanism: Option<Spanned<String>>,
    bug: Option<Spanned<String>>,
    min_faults: Option<Spanned<u8>>,
    max_share: Option<Spanned<String>>,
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
    /// More runs with this cause show a regression.
    pub(crate) max_share: Option<Share>,
}

impl Accepted {
    /// Whether it states a limit of what designs promise, and so comes from no file.
    pub(crate) const fn is_promise(&self) -> bool {
        self.line == 0
    }
}

/// The failures that no design promises to avoid. They apply with or without a file, after it.
///
/// Replication tolerates the loss of a copy only while another is in sync. A failure that one fault
/// causes is never among these.
pub(crate) fn beyond_promises() -> Vec<Accepted> {
    let mut cause = Cause::default();
    (cause.property, cause.min_faults) = (Cause::ANY_PROPERTY.to_string(), 2);
    cause.mechanisms.insert(Mechanism::LAST_COPY_LOST.name().to_string());
    let reason = "Earlier faults left one in-sync copy, and that copy was then destroyed.".into();
    vec![Accepted { cause, reason, file: String::new(), line: 0, max_share: Some(Share::of(5)) }]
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
        let at = entry.get_ref().first_offset().unwrap_or(entry.span().start);
        let entry = entry.into_inner();
        let (cause, max_share) = entry.validated(at).map_err(|(at, message)| bad(at, &message))?;
        if entry.scenarios.is_empty() || entry.scenarios.iter().any(|name| name == scenario) {
            let (reason, file) = (entry.reason.into_inner(), file.to_string());
            all.push(Accepted { cause, reason, file, line: line(at), max_share });
        }
    }
    Ok(all)
}

/// An offset in the file, and the message.
type Invalid = (usize, String);

/// The value of a field, if it is one of `known`.
fn one_of<'a>(
    value: Option<&Spanned<String>>,
    (field, known): (&str, impl Iterator<Item = &'a str>),
) -> Result<Option<String>, Invalid> {
    let Some(value) = value else { return Ok(None) };
    let (name, known) = (value.get_ref(), Vec::from_iter(known));
    if known.contains(&name.as_str()) {
        return Ok(Some(name.clone()));
    }
    let message = format!("unknown {field} {name:?}; expected one of: {}", known.join(", "));
    Err((value.span().start, message))
}

impl Entry {
    /// Where the field that identifies the entry begins.
    fn first_offset(&self) -> Option<usize> {
        let fields = [&self.property, &self.mechanism, &self.bug].into_iter().flatten();
        fields.map(|field| field.span().start).min()
    }

    fn validated(&self, at: usize) -> Result<(Cause, Option<Share>), Invalid> {
        let mut cause = Cause::default();
        let mechanisms = Mechanism::all().map(Mechanism::name);
        cause.mechanisms.extend(one_of(self.mechanism.as_ref(), ("mechanism", mechanisms))?);
        cause.bug = one_of(self.bug.as_ref(), ("bug", known_bugs::all().map(|bug| bug.name)))?;
        let is_named = self.mechanism.is_some() || self.bug.is_some();
        cause.property = match &self.property {
            Some(property) => property.get_ref().clone(),
            None if is_named => Cause::ANY_PROPERTY.to_string(),
            None => return Err((at, "the entry needs a `mechanism`, `bug` or `property`".into())),
        };

        let property = &cause.property;
        let is_any = property == Cause::ANY_PROPERTY && (self.upstream_bug || is_named);
        if !is_any
            && !property.starts_with("model/")
            && PROPERTIES.iter().all(|it| it.name != property)
        {
            return Err((at, format!("unknown property {property:?}; see `hadr list properties`")));
        }
        if self.reason.get_ref().trim().is_empty() {
            let message = "`reason` is empty; say why this finding is acceptable";
            return Err((self.reason.span().start, message.into()));
        }
        if self.symptom.is_empty()
            && self.injected_bugs.is_empty()
            && !(self.upstream_bug || is_named)
        {
            let message = "this entry would hide new violations of its property; add the `symptom` \
                           that `hadr fuzz` prints";
            return Err((at, message.into()));
        }

        cause.min_faults = match &self.min_faults {
            // A mechanism that one fault triggers usually points to a setting.
            None if self.mechanism.is_some() => 2,
            None => 0,
            Some(count) if (1..=2).contains(count.get_ref()) => *count.get_ref(),
            Some(count) => return Err((count.span().start, "`min_faults` must be 1 or 2".into())),
        };
        let max_share = self.max_share.as_ref().map(|share| {
            let message = "`max_share` must be a percentage above 0 and up to 100, such as \"2%\"";
            Share::parse(share.get_ref()).ok_or_else(|| (share.span().start, message.to_string()))
        });
        if is_named && max_share.is_none() {
            let message =
                "add `max_share`, such as \"2%\", so that a more frequent failure is noticed";
            return Err((at, message.into()));
        }
        (cause.symptom, cause.needs) = (self.symptom.clone(), self.needs.clone());
        (cause.upstream_bug, cause.injected_bugs) = (self.upstream_bug, self.injected_bugs.clone());
        Ok((cause, max_share.transpose()?))
    }
}

/// The entry that accepts the cause of `group`, which occurred in a campaign of `runs` runs. It
/// falls back on the symptom if hadr knows no bug or mechanism for it.
pub(crate) fn entry(group: &CauseGroup, runs: u64, reason: &str) -> String {
    let (cause, mut fields) = (&group.cause, Vec::new());
    let list = |names: &BTreeSet<String>| {
        format!("[{}]", Vec::from_iter(names.iter().map(|it| serialize::text(it))).join(", "))
    };
    if let Some(bug) = &cause.bug {
        fields.push(("bug", serialize::text(bug)));
    } else if let Some(mechanism) = cause.mechanisms.first().filter(|_| 0 < cause.min_faults) {
        fields.push(("mechanism", serialize::text(mechanism)));
        fields.push(("min_faults", cause.min_faults.to_string()));
    } else {
        fields.push(("property", serialize::text(&cause.property)));
        let optional = [
            (!cause.symptom.is_empty(), "symptom", serialize::text(&cause.symptom)),
            (!cause.main_needs().is_empty(), "needs", list(&cause.main_needs())),
            (!cause.injected_bugs.is_empty(), "injected_bugs", list(&cause.injected_bugs)),
            (cause.upstream_bug, "upstream_bug", true.to_string()),
        ];
        fields.extend(optional.into_iter().filter(|it| it.0).map(|(_, key, value)| (key, value)));
    }
    if cause.injected_bugs.is_empty() {
        fields.push(("max_share", format!("\"{}\"", Share::with_margin(group.runs, runs))));
    }
    fields.push(("reason", toml::Value::from(reason).to_string()));
    let lines = fields.iter().map(|(key, value)| format!("{key} = {value}\n"));
    format!("[[accepted]]\n{}", String::from_iter(lines))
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
