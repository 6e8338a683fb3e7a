//! Reads and extends the file of accepted findings.

use std::collections::BTreeSet;
use std::path::Path;

use hadr_fuzz::accepted::Accepted;
use hadr_fuzz::cause::Cause;
use hadr_fuzz::share::Share;
use hadr_integrations::known_bugs;
use hadr_runner::{Mechanism, is_known_property};
use hadr_scenario::FileReader;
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
        let offset = error.span().map_or(0, |span| span.start);
        let hint = "write [[accepted]] entries as `hadr fuzz` prints them";
        bad(offset, &format!("{}; {hint}", error.message()))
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
        if !is_any && !is_known_property(property) {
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
        cause.symptom.clone_from(&self.symptom);
        cause.needs =
            self.needs.iter().map(|need| hadr_migrate::findings::upgrade_need(need)).collect();
        (cause.upstream_bug, cause.injected_bugs) = (self.upstream_bug, self.injected_bugs.clone());
        Ok((cause, max_share.transpose()?))
    }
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
