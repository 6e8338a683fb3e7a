//! Finds the reasons why a scenario's results may not hold for the real cluster.

use std::collections::BTreeSet;

use hadr_core::model::Registry;
use hadr_integrations::{fault_coverage, rows, simplifications};
use hadr_runner::is_hypothetical;
use hadr_scenario::Scenario;
use hadr_scenario::syntax::diagnostic::shortened;
use hadr_text::{Phrase, phrase};

use super::{Note, NoteKind};

pub const HYPOTHETICAL_NOTE: &str =
    "hypothetical design, in no release; assumptions: docs/guides/research-designs.md";

pub(super) fn notes(scenario: &Scenario, registry: &Registry) -> impl Iterator<Item = Note> {
    let hypothetical = is_hypothetical(scenario, registry).then(|| {
        Phrase::new(
            HYPOTHETICAL_NOTE,
            "假想方案，尚无软件版本实现；其假设见 docs/guides/research-designs.md",
        )
    });
    let by_kind = [
        (NoteKind::Hypothetical, Vec::from_iter(hypothetical)),
        (NoteKind::NotModelled, fault_coverage::warnings(scenario)),
        (NoteKind::IgnoredSetting, Vec::from_iter(ignored_settings(scenario))),
        (NoteKind::Simplification, simplifications::warnings(scenario)),
    ];
    let of_systems =
        rows(|system| system.notes).map(|(kind, find)| (*kind, find(scenario, registry)));
    by_kind
        .into_iter()
        .chain(of_systems)
        .flat_map(|(kind, texts)| texts.into_iter().map(move |text| Note::new(kind, text)))
}

/// Names the settings that were given but are not modelled. Values may be secrets.
fn ignored_settings(scenario: &Scenario) -> Option<Phrase> {
    let settings = &scenario.settings;
    let layers = settings.families.values().chain(settings.overrides.values());
    let keys = layers.flat_map(|layer| layer.keys.keys()).map(String::as_str);
    // A key may have a nameservice suffix.
    let unread =
        keys.filter(|key| rows(|system| system.unread_keys).any(|unread| key.starts_with(unread)));
    let printable = |name: &str| shortened(name).replace(char::is_control, " ");
    let names = BTreeSet::from_iter(settings.ignored().chain(unread).map(printable));
    let subject = match names.len() {
        0 => return None,
        1 => "a setting that is".to_string(),
        count => format!("{count} settings that are"),
    };
    let names = Vec::from_iter(names).join(", ");
    Some(phrase!(
        "the results ignore {subject} not modelled: {names}",
        "本结果未考虑以下配置项：{names}"
    ))
}
