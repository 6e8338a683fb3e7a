//! Collects the generated files, with their origins and notes.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::dns::Directory;
use super::loader::{Loader, Text, normalise};
use super::origins::{Origin, Place};
use super::service::{Platform, Service, Value};
use super::settings::{Format, Settings};
use super::spelling::{Form, Target};
use super::{Expansion, GeneratedFile};
use crate::ARCHIVE_SEPARATOR;
use crate::display::name_list;
use crate::flags::ENV_FILE;
use crate::flags::{REGIONSERVERS, WORKERS, YARN_SITE};
use crate::inputs::FileFlag;
use crate::secrets::{key_without_value, mentions_secret};

/// The width of a list of names in a note.
pub(super) const LIST_WIDTH: usize = 1_000;

/// A file that is to be generated.
pub(super) struct NewFile<'a> {
    pub(super) flag: FileFlag,
    /// The container or resource that it belongs to.
    pub(super) owner: &'a str,
    pub(super) place: &'a Place,
    pub(super) name: &'a str,
    pub(super) format: Format,
}

pub(super) struct Output<'a> {
    pub(super) loader: &'a Loader<'a>,
    pub(super) directory: Directory,
    pub(super) expansion: Expansion,
    /// The paths and flags of the ordinary files that no imported container mounts.
    pub(super) others: Vec<(&'a str, &'static str)>,
    /// The labels and positions of the services and resources that are imported.
    pub(super) handled: BTreeSet<(String, Place)>,
    /// The first position of each kind of remark, and the names that it concerns.
    remarks: BTreeMap<&'static str, (Place, BTreeSet<String>)>,
    /// The notes on placement that have been added.
    platforms: BTreeSet<&'static str>,
}

pub(super) fn generated_path(place: &Place, owner: &str, name: &str) -> String {
    format!("{}{ARCHIVE_SEPARATOR}{owner}/{name}", place.file)
}

impl<'a> Output<'a> {
    pub(super) fn new(loader: &'a Loader<'a>, directory: Directory) -> Output<'a> {
        let (expansion, others, handled, remarks, platforms) = Default::default();
        Output { loader, directory, expansion, others, handled, remarks, platforms }
    }

    pub(super) fn note(&mut self, place: &Place, note: &str) {
        self.expansion.notes.push(place.note(note));
    }

    /// Adds a name to the list at the end of a note, which is shown once.
    pub(super) fn remark(&mut self, place: &Place, note: &'static str, name: &str) {
        let entry = self.remarks.entry(note).or_insert_with(|| (place.clone(), BTreeSet::new()));
        entry.1.insert(name.to_string());
    }

    /// Whether ordinary files already describe the system that `flags` belong to. They are then
    /// preferred, because merging two descriptions would give a cluster that does not exist.
    pub(super) fn is_described(&mut self, flags: &[FileFlag], label: &str, place: &Place) -> bool {
        let Some((path, _)) =
            self.others.iter().find(|(_, name)| flags.iter().any(|it| it.name == *name))
        else {
            return false;
        };
        let note =
            format!("left out {label}, because {path} is used; pass this file alone to read it");
        self.note(place, &note);
        if flags.contains(&ENV_FILE) {
            self.expansion.withdrawable_notes.push((place.clone(), place.note(&note)));
        }
        true
    }

    /// Decides whether to import the services of one system.
    pub(super) fn accept(
        &mut self,
        flags: &[FileFlag],
        services: &[&Service],
    ) -> Result<bool, Diagnostic> {
        let Some(first) = services.first() else { return Ok(false) };

        let labels = Vec::from_iter(services.iter().map(|service| &service.label));
        if self.is_described(flags, &name_list(&labels, LIST_WIDTH), &first.place) {
            return Ok(false);
        }
        for service in services {
            self.handled.insert((service.label.clone(), service.place.clone()));
            if let Some(problem) = &service.problem {
                return Err(problem.clone());
            }
            // The number of Hadoop's workers hardly affects a failover, unlike that of voters.
            let has_workers =
                [WORKERS, YARN_SITE, REGIONSERVERS].iter().any(|it| flags.contains(it));
            if service.is_on_every_node && !has_workers {
                let message = format!("{} runs on an unknown number of nodes", service.label);
                return Err(service.place.error(message, "pass a copy that sets replicas instead"));
            }
            if let Some(node) = service.node.as_ref().filter(|_| 1 < service.hosts.len()) {
                let label = &service.label;
                self.leave_out(&service.place, format!("loss of {node}, the only node of {label}"));
            }
            self.expansion.notes.extend(service.notes.iter().cloned());
            self.expansion.variable_files.extend(service.variable_files.iter().cloned());
        }
        self.note_placement(first.platform, &first.place);
        Ok(true)
    }

    pub(super) fn note_placement(&mut self, platform: Platform, place: &Place) {
        let (placement, note) = match platform {
            Platform::Detached => return,
            Platform::Compose => (
                "each container has its own host",
                "assuming a host for each container; on one Docker host, they all fail together",
            ),
            Platform::Kubernetes => (
                "each pod has its own node",
                "assuming a node for each pod; affinity, probes and rescheduling are not simulated",
            ),
        };
        self.expansion.facts.placement.get_or_insert(placement);
        // It comes first, since it qualifies every result.
        if self.platforms.insert(note) {
            self.expansion.notes.insert(0, place.note(note));
        }
    }

    /// Lists something as not assessed, which unlike a note appears in the headline.
    pub(super) fn leave_out(&mut self, place: &Place, name: String) {
        self.expansion.left_out.push((place.clone(), name));
    }

    /// Reports a daemon whose data, in `folders`, does not outlive its container.
    pub(super) fn check_storage(&mut self, service: &Service, folders: &str) {
        if service.loses(folders) {
            self.note_ephemeral(&service.place, &service.label);
        }
    }

    pub(super) fn note_ephemeral(&mut self, place: &Place, label: &str) {
        let note =
            "the simulation keeps data across restarts, but a replaced container loses it in";
        self.remark(place, note, label);
        self.leave_out(place, format!("data loss in {label} (no volume)"));
    }

    /// Notes settings that hadr cannot see.
    pub(super) fn check_script(&mut self, service: &Service) {
        if service.has_script() {
            let note = "start-up scripts are not run; assuming they change no other setting in";
            self.remark(&service.place, note, &service.label);
        }
    }

    pub(super) fn add_target(&mut self, file: &'static str, service: &Service, form: Form) {
        let (owner, place) = (service.label.clone(), service.place.clone());
        self.expansion.targets.push(Target { file, owner, place, form });
    }

    /// Generates a file, and returns its path.
    pub(super) fn add(
        &mut self,
        file: &NewFile<'_>,
        settings: &Settings,
    ) -> Result<String, Diagnostic> {
        let mut lines = vec![file.place.clone()];
        for (key, value) in &settings.0 {
            self.loader.charge(key.len() + value.text.len(), &value.place)?;
            self.note_variables(key, value);
            lines.push(value.place.clone());
        }
        let path = generated_path(file.place, file.owner, file.name);
        self.insert(&path, Some(file.flag), settings.render(file.format), Origin::Lines(lines));
        Ok(path)
    }

    /// Adds a file that keeps the lines of `source`. Without a flag, it has yet to be recognised.
    pub(super) fn add_copy(
        &mut self,
        path: &str,
        flag: Option<FileFlag>,
        source: &Text,
        text: String,
    ) -> Result<(), Diagnostic> {
        self.loader.charge(text.len(), &source.excerpt.start)?;
        match &source.path {
            // Its includes are beside it.
            Some(own) if text == source.text => {
                self.expansion.files.push(GeneratedFile { path: own.clone(), flag, text: None });
            }
            _ => self.insert(path, flag, text, Origin::Copy(source.excerpt.clone())),
        }
        Ok(())
    }

    fn insert(&mut self, path: &str, flag: Option<FileFlag>, text: String, origin: Origin) {
        self.expansion.facts.origins.files.insert(path.to_string(), origin);
        self.expansion.files.push(GeneratedFile { path: path.into(), flag, text: Some(text) });
    }

    fn note_variables(&mut self, key: &str, value: &Value) {
        let key = key_without_value(key);
        if value.is_unresolved {
            self.expansion.facts.origins.unresolved.insert(value.place.clone());
        }
        if mentions_secret(&key) || key.ends_with("jaas.config") {
            return;
        }
        if value.is_unresolved {
            self.remark(&value.place, "not checked, since a variable has no known value", &key);
        } else if value.is_default {
            self.remark(&value.place, "assuming the default of a variable in", &key);
        }
    }

    /// Removes the files that a service reads from those that compete with the containers.
    pub(super) fn claim_files(&mut self, service: &Service) {
        let mounted = service.files.values().filter_map(|file| file.path.as_ref());
        for path in mounted.chain(&service.variable_files) {
            self.others.retain(|(other, _)| normalise(other) != *path);
        }
    }

    pub(super) fn finish(mut self) -> Expansion {
        let mut notes = Vec::new();
        for (note, (place, names)) in &self.remarks {
            let names = name_list(&Vec::from_iter(names), LIST_WIDTH);

            notes.push(place.note(&format!("{note}: {names}")));
        }
        let mut seen = BTreeSet::new();
        self.expansion.notes.retain(|note| seen.insert(note.clone()));
        self.expansion.notes.append(&mut notes);
        let texts = self.expansion.files.iter().filter_map(|file| file.text.as_deref());
        self.expansion.facts.aliases = self.directory.aliases(texts);
        self.expansion
    }
}
