//! Lists the unmodelled, failover-related settings in the imported scenario, by name.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::ignored::{LIST_KEY, is_failover_related};
use hadr_scenario::reader::raw_settings::RawSetting;
use hadr_scenario::syntax::diagnostic::{SourcePos, Sources, shortened};
use hadr_scenario::syntax::plain_text::printable;

use super::write::ImportedSection;

/// Adds [`LIST_KEY`] to each family that needs it. `unused` yields the unused keys with their
/// positions, which several settings from an export may share.
pub(crate) fn list_ignored<'a>(
    sections: &mut [ImportedSection],
    settings: &[RawSetting],
    unused: impl Iterator<Item = (SourcePos, &'a str)>,
    partly_modelled: &[SourcePos],
    sources: &Sources,
) {
    let position = |place: SourcePos| (sources.name(place.source), sources.line_and_column(place));
    let unused = BTreeSet::from_iter(unused.map(|(place, key)| (position(place), key)));
    let partial = BTreeSet::from_iter(partly_modelled.iter().map(|place| position(*place)));
    let mut by_family: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for RawSetting { name, key, family, at, .. } in settings {
        let Some(family) = *family else { continue };
        let at = (at.file.as_str(), (at.line, at.column));
        let suffix = match () {
            () if unused.contains(&(at, key)) && is_failover_related(family, name) => "",
            () if partial.contains(&at) => " (in part)",
            () => continue,
        };
        by_family
            .entry(family)
            .or_default()
            .insert(printable(&shortened(name)).replace(',', " ") + suffix);
    }
    for (family, names) in by_family {
        if let Some(section) = sections.iter_mut().rfind(|section| section.family == family) {
            section.assume(LIST_KEY, &Vec::from_iter(names).join(", "));
        }
    }
}
