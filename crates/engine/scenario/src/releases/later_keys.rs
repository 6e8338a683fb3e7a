//! Identifies the settings that an earlier release listed as unused.
//!
//! That release accepted any value for them. Modelling a key must not make such a file invalid, so
//! a value that the model cannot use is ignored with a warning.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use serde::Deserialize;

use crate::vocabulary::Vocabulary;

const ROLES: &str = "roles";

/// The roles, and the keys of each section, that a release knew.
type Release = BTreeMap<String, BTreeSet<String>>;

fn releases() -> &'static [Release] {
    #[derive(Deserialize)]
    struct File {
        release: Vec<BTreeMap<String, String>>,
    }
    static RELEASES: OnceLock<Vec<Release>> = OnceLock::new();
    RELEASES.get_or_init(|| {
        let file: File = toml::from_str(include_str!("names.toml")).expect("the file is valid");
        let mut known = Release::new();
        let accumulate = |added: BTreeMap<String, String>| {
            for (entry, names) in added {
                let names = names.split(',').map(|name| name.trim().to_string());
                known.entry(entry).or_default().extend(names);
            }
            known.clone()
        };
        file.release.into_iter().map(accumulate).collect()
    })
}

/// The table in which a setting is written.
#[derive(Clone, Copy, Debug)]
pub enum SettingScope<'a> {
    /// `[config.SECTION]`.
    Section(&'a str),
    /// The `[override]` of a role, or of one of its processes.
    Role(&'a str),
}

impl SettingScope<'_> {
    /// Whether a release accepted this table, but read none of `keys` in it.
    pub fn predates(self, keys: &[&str], vocabulary: &Vocabulary) -> bool {
        let family = match self {
            SettingScope::Section(name) => vocabulary.section(name).map(|section| section.family),
            SettingScope::Role(name) => vocabulary.role(name).map(|role| role.family),
        };
        releases().iter().any(|release| {
            let had_table = match self {
                SettingScope::Section(name) => release.contains_key(name),
                SettingScope::Role(name) => release[ROLES].contains(name),
            };
            let sections = vocabulary.sections.iter().filter(|it| Some(it.family) == family);
            let mut read = sections.filter_map(|section| release.get(section.name));
            had_table && !read.any(|names| keys.iter().any(|key| names.contains(*key)))
        })
    }
}
