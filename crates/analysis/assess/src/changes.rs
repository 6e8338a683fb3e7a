//! Describes edits of the user's files, and derives the candidates from the tuning table.

use std::collections::BTreeSet;

use hadr_check::{CheckReport, Design, Origin, Procedure};
use hadr_core::engine::config::parse_duration;
use hadr_integrations::config_files::{ConfigFile, KeyOrigin};
use hadr_integrations::tuning::{Pause, Tuning, tunings};
use hadr_scenario::Override;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::reader::settings::find;
use hadr_scenario::redact::redact_setting;
use hadr_text::{Phrase, StaticPhrase};
use serde::{Serialize, Serializer};

use super::fixes::fix;
use super::gains::Gain;
use super::rpc_timeout;

/// A new value for one key.
#[derive(Clone, Serialize)]
pub struct Edit {
    pub file: ConfigFile,
    /// Spelt as in the user's file.
    pub key: String,
    /// The current name of the key, with any suffix.
    #[serde(skip)]
    pub(crate) name: String,
    /// Without secrets.
    pub from: String,
    pub to: String,
    /// The `file:line` of the value to replace.
    pub replaces: Option<String>,
    /// The user's own file that takes a new key, such as a Compose file.
    pub user_file: Option<String>,
    /// The equivalent `--set` overrides. Empty if no model reads the key.
    #[serde(serialize_with = "as_arguments")]
    pub(crate) sets: Vec<Override>,
}

fn as_arguments<S: Serializer>(sets: &[Override], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(sets.iter().map(Override::as_str))
}

/// Edits that are made together.
#[derive(Clone, Serialize)]
pub struct Change {
    pub edits: Vec<Edit>,
    pub effect: Phrase,
    pub caution: Option<StaticPhrase>,
    /// The ID of the finding that it fixes, if that is critical or explains one of the worst
    /// failures. Such a change is kept whatever its RTO.
    pub fixes: Option<&'static str>,
    /// The steps that replace a rolling restart.
    pub procedures: Vec<&'static Procedure>,
    /// `None` if it was not ranked, or if no recovery is clearly slower without it.
    pub gain: Option<Gain>,
    /// The role whose failure it concerns, or `None` for any.
    #[serde(skip)]
    pub(crate) role: Option<&'static str>,
    #[serde(skip)]
    pub(crate) pauses: &'static [Pause],
}

pub(crate) fn overrides(changes: &[Change]) -> Vec<Override> {
    changes.iter().flat_map(|change| &change.edits).flat_map(|edit| edit.sets.clone()).collect()
}

/// Orders the fixes of `causes` first, then those of other critical findings, and then the rest.
pub fn urgency(fixes: Option<&str>, causes: &[&str]) -> (usize, bool) {
    let rank = causes.iter().position(|cause| Some(*cause) == fixes);
    (rank.unwrap_or(causes.len()), fixes.is_none())
}

/// The changes to search. A later one overrides an earlier one.
pub(crate) fn candidates(
    design: &Design<'_>,
    risks: &CheckReport,
    causes: &[&str],
    may_be_tight: bool,
) -> Vec<Change> {
    let fixes =
        risks.findings.iter().filter_map(|it| fix(design, it, causes.contains(&it.rule.id)));
    let mut changes = Vec::from_iter(fixes);
    changes.sort_by_key(|change| urgency(change.fixes, causes));
    let tunings = tunings().filter(|tuning| (tuning.is_allowed)(design, risks));
    for is_tight in [false, true].into_iter().filter(|is_tight| may_be_tight || !is_tight) {
        for change in tunings.clone().filter_map(|tuning| tuned(design, tuning, is_tight)) {
            let sets = overrides(std::slice::from_ref(&change));
            if !sets.iter().all(|set| overrides(&changes).contains(set)) {
                changes.push(change);
            }
        }
    }
    changes
}

fn tuned(design: &Design<'_>, tuning: &Tuning, is_tight: bool) -> Option<Change> {
    let mut edits: Vec<Edit> = Vec::new();
    for &(key, usual, tight) in tuning.keys {
        let to = if is_tight { tight } else { usual };
        let is_for_clients = key.contains("client.");
        let mut rows = design.words.sections.iter().flat_map(|section| section.keys);
        let span = parse_duration(to, Some(rows.find(|row| row.name() == key)?.unit())).ok();
        for process in design.of_role(tuning.role).take(16) {
            let now = (tuning.value)(design, process, key);
            let helps = match (now.text.parse::<u64>(), to.parse::<u64>(), now.span.zip(span)) {
                _ if design.origin == Origin::Client && !is_for_clients => false,
                _ if !(tuning.concerns)(design, process) => false,
                (Ok(old), Ok(new), _) if tuning.raised_key == Some(key) => {
                    old < new && !edits.is_empty()
                }
                (.., Some((old, new))) => new < old || old.is_zero() && is_for_clients,
                (Ok(old), Ok(new), None) => new < old,
                _ => now.text != to,
            };
            let edit = edit(design, &now, to).filter(|_| helps);
            edits.extend(edit.filter(|edit| edits.iter().all(|known| known.key != edit.key)));
        }
    }
    let Tuning { role, effect, caution, pauses, .. } = *tuning;
    let (effect, caution, role) = (effect.into(), Some(caution), Some(role));
    (!edits.is_empty()).then_some(Change {
        edits,
        effect,
        caution,
        fixes: None,
        procedures: Vec::new(),
        gain: None,
        role,
        pauses,
    })
}

/// Leaves one edit for each key: the last value, under the first change that sets the key.
pub(crate) fn without_overridden(mut changes: Vec<Change>) -> Vec<Change> {
    let all = Vec::from_iter(changes.iter().flat_map(|change| change.edits.clone()));
    let mut seen = BTreeSet::new();
    changes.retain_mut(|change| {
        let own = change.edits.iter().filter(|edit| seen.insert(edit.key.clone()));
        let last = own.filter_map(|edit| all.iter().rfind(|last| last.key == edit.key));
        change.edits = last.cloned().collect();
        !change.edits.is_empty()
    });
    changes
}

/// Gives a setting one value in the whole report, where a target needs another than the usual fix.
pub(crate) fn align_fixes(risks: &mut CheckReport, changes: &[Change]) {
    let tuned = changes.iter().filter(|change| change.role.is_some());
    let mut edits = Vec::from_iter(tuned.flat_map(|change| &change.edits));
    // The servers' RPC timeout has a lower bound, which the clients' own files need not keep.
    edits.retain(|edit| !rpc_timeout::is_safe_value(edit));
    let aligned = |line: &str| {
        let (key, usual) = line.split_once(" = ")?;
        let edit = edits.iter().find(|edit| edit.key == key && edit.to != usual)?;
        Some(format!("{key} = {}\n(As in the changes. {usual} removes only this risk.)", edit.to))
    };
    for risk in risks.findings.iter_mut().filter(|risk| risk.rule.id != rpc_timeout::RULE) {
        let lines = risk.instead.lines().map(|line| aligned(line).unwrap_or_else(|| line.into()));
        risk.instead = Vec::from_iter(lines).join("\n");
    }
}

pub(crate) fn edit(design: &Design<'_>, now: &EffectiveValue, to: &str) -> Option<Edit> {
    let (section, row) = design.words.sections.iter().find_map(|section| {
        let rows = section.keys.iter().map(|key| (key.name(), *key)).collect();
        Some((section, find(&rows, &now.name)?.key))
    })?;
    let source = design.source_of(now).filter(|setting| !setting.is_from_cli());
    let path = source.map_or("", |setting| &setting.at.file);
    let file = ConfigFile::of(&KeyOrigin {
        section: section.name,
        family: section.family,
        key: &now.name,
        path,
    })?;
    let sets = design.with_overrides(&Override::config(section.name, &now.name, to));
    // A default is a bare number, which would not compare with a new value that has a unit.
    let from = now.text.trim();
    let lacks_unit = row.is_span() && from.parse::<u64>().is_ok() && to.ends_with('s');
    let span = parse_duration(from, Some(row.unit())).ok().filter(|_| lacks_unit);
    Some(Edit {
        file,
        key: design.name_of(now),
        name: now.name.clone(),
        from: span.map_or_else(|| redact_setting(&now.name, from), |span| format!("{span}s")),
        to: to.to_string(),
        replaces: source.map(|setting| format!("{}:{}", setting.at.file, setting.at.line)),
        user_file: None,
        sets,
    })
}
