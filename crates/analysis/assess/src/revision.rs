//! Applies changes to a copy of the cluster in the way that the user will: by pasting fragments.

use std::collections::BTreeSet;

use hadr_check::{CheckReport, Rule, Severity};
use hadr_import::Paste;
use hadr_scenario::{Override, Scenario};

use super::changes::{Change, Edit, overrides, without_overridden};
use super::cluster::Cluster;
use super::containers;
use super::fragments::fragments;
use super::rollout::Rollout;
use super::simulator::Subject;
use crate::inspection::Inspection;

/// The cluster after some changes.
pub(crate) struct Revision {
    pub(crate) inspection: Inspection,
    pub(crate) subject: Subject,
}

impl Revision {
    /// `None` if the changed files are invalid, describe other hosts, or cannot take an edit.
    pub(crate) fn of(cluster: &Cluster<'_>, changes: &[Change]) -> Option<Revision> {
        let (old, changes) = (cluster.inspection, without_overridden(changes.to_vec()));
        let edits = || changes.iter().flat_map(|change| &change.edits);
        let inspection = if let Some(import) = &old.source.import {
            edits().all(|edit| containers::is_possible(import, edit)).then_some(())?;
            let written = fragments(&changes, &Rollout::default(), &[], Some(import));
            let pastes =
                written.iter().map(|one| Paste { file: one.file, text: &one.text.english });
            // A `--set` stands for a line of the files, which the fragment replaces.
            let mut sets = old.source.sets.clone();
            sets.retain(|set| !edits().any(|edit| is_set_by(edit, set)));
            old.revised(&Vec::from_iter(pastes), sets)
        } else {
            old.revised(&[], [old.source.sets.clone(), overrides(&changes)].concat())
        };
        let inspection = inspection.ok()?;
        let subject = cluster.changed(&inspection).ok()?.subject().ok()?;
        let is_faithful = server_hosts(&old.scenario) == server_hosts(&inspection.scenario)
            && edits().all(|edit| takes_effect(edit, old, &inspection));
        is_faithful.then_some(Revision { inspection, subject })
    }

    /// The warnings and critical findings that `before` does not have.
    pub(crate) fn added_risks(&self, before: &CheckReport) -> Vec<&'static Rule> {
        let mut known = BTreeSet::from_iter(before.findings.iter().map(|finding| finding.rule.id));
        let rules = self.inspection.report.findings.iter().map(|finding| finding.rule);
        rules.filter(|rule| rule.severity != Severity::Note && known.insert(rule.id)).collect()
    }
}

fn is_set_by(edit: &Edit, set: &Override) -> bool {
    matches!(&set.path()[..], [_, _, key] if *key == edit.key || *key == edit.name)
}

fn server_hosts(scenario: &Scenario) -> BTreeSet<&str> {
    let servers = scenario.topology.processes.iter().filter(|process| process.load.is_none());
    servers.map(|server| &*scenario.topology.hosts[server.host].name).collect()
}

/// A definition that the fragment does not replace, such as a variable, may override the edit.
fn takes_effect(edit: &Edit, old: &Inspection, new: &Inspection) -> bool {
    let values = |inspection: &Inspection| {
        let settings = &inspection.scenario.settings;
        let layers = settings.families.values().chain(settings.overrides.values());
        Vec::from_iter(layers.filter_map(|layer| layer.keys.get(&edit.name).cloned()))
    };
    let is_written = new.source.import.as_ref().is_none_or(|import| {
        let mut settings = import.imported.said.iter().filter(|setting| setting.counts);
        settings.any(|setting| setting.name == edit.key && setting.value == edit.to)
    });
    // The importer may convert the value, for example to another unit.
    is_written || values(old) != values(new)
}

#[cfg(test)]
mod tests {
    use hadr_import::{FolderReader, Inputs, import_paths};
    use hadr_integrations::IMPORTERS;
    use hadr_integrations::config_files::{FILES, SCENARIO};
    use hadr_scenario::{FileReader, Vocabulary};

    use super::*;
    use crate::changes::{candidates, edit};

    use crate::inspection::{IMPORTED, Source};

    struct Disk;

    impl FileReader for Disk {
        fn read(&self, path: &str) -> Result<Vec<u8>, String> {
            std::fs::read(path).map_err(|error| error.to_string())
        }
    }

    impl FolderReader for Disk {
        fn files_below(&self, _path: &str) -> Result<Option<Vec<(String, u64)>>, String> {
            Ok(None)
        }
    }

    const EDITS: &str = include_str!("../../../../tests/data/fragments/edits.txt");

    /// The example cluster, and a file of every other kind.
    fn paths() -> Vec<String> {
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");
        let folder = std::fs::read_dir(format!("{root}/tests/data/fragments/files")).unwrap();
        let others = folder.map(|entry| entry.unwrap().path().display().to_string());
        let example = ["core-site.xml", "hdfs-site.xml", "zoo.cfg"]
            .map(|name| format!("{root}/scenarios/example/{name}"));
        example.into_iter().chain(BTreeSet::from_iter(others)).collect()
    }

    /// A candidate that cannot be pasted is dropped, so no other test would notice it.
    #[test]
    fn every_kind_of_file_takes_its_fragment() {
        let registry = hadr_integrations::registry();
        let vocabulary = Vocabulary::of(&registry);
        let import = import_paths(IMPORTERS, &paths(), &Inputs::default(), &Disk, &vocabulary);
        let source = Source {
            path: IMPORTED.to_owned(),
            import: Some(import.unwrap()),
            sets: Vec::new(),
            vocabulary,
            files: &Disk,
        };
        let inspection = Inspection::of(source).unwrap();
        let cluster = Cluster::new(&inspection, &registry).unwrap();
        let design = cluster.design();

        let mut changes = candidates(&design, &inspection.report, &[], true);
        for line in EDITS.lines().filter(|line| !line.starts_with('#')) {
            let [role, key, value] = Vec::from_iter(line.split(' '))[..] else { panic!("{line}") };
            let now = design.effective_value(design.of_role(role).next().unwrap(), key);
            let edits = vec![edit(&design, &now, value).unwrap()];
            changes.push(Change { edits, ..changes[0].clone() });
        }
        for change in &changes {
            let revision = Revision::of(&cluster, std::slice::from_ref(change));
            assert!(revision.is_some(), "{}", change.edits[0].key);
        }
        for file in FILES.iter().filter(|file| **file != SCENARIO) {
            let mut edits = changes.iter().flat_map(|change| &change.edits);
            assert!(edits.any(|edit| edit.file == *file), "{}", file.name);
        }
        assert!(Revision::of(&cluster, &changes).is_some());
    }
}
