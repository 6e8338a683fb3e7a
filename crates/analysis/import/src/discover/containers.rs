//! Adds the files that containers would read to those that were found.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::Diagnostic;
use hadr_scenario::syntax::source::FileReader;
use hadr_text::{Phrase, phrase};

use super::copies::Usage;
use super::recognise::{EMPTY, UNRELATED};
use super::select::{Candidate, inactive_content};
use super::{Discovery, Found, prose, recognise};
use crate::containers::unread::mentions_product;
use crate::containers::{ContainerFile, Expansion};
use crate::formats::text;
use crate::hadoop::environment::property_lines;
use crate::hadoop::flags::{CORE_SITE, ENV_FILE, HDFS_SITE, HIVE_SITE};
use crate::importer::display::name_list;
use crate::importer::inputs::FileFlag;
use crate::inventory::coverage::Bearing;
use crate::inventory::unassessed;
use crate::{Inputs, PathImport, containers};

/// Starts the reason to skip a container file from which nothing is imported.
pub(super) const NO_SETTINGS: &str = "no settings that hadr reads in";

impl Discovery {
    /// Remembers a file if it describes containers.
    pub(super) fn examine_container(
        &mut self,
        path: &str,
        bytes: &[u8],
        text: &str,
        is_given: bool,
    ) {
        let systems = &self.systems.clone();
        let is_inactive = !is_given && recognise::inactive_reason(systems, path).is_some();
        if let Some(kind) = containers::kind_of(systems, path, text).filter(|_| !is_inactive)
            && recognise::by_name(systems, path).is_none()
            && !recognise::is_document(systems, path, text)
            && self.containers.iter().all(|known| known.path != path)
        {
            let text = text::decode(path, bytes);
            self.containers.push(ContainerFile { path: path.into(), kind, text, is_given });
        }
    }

    /// Calls `import` with the containers' files added. If that fails only because of container
    /// files that lie beside other configuration, they are skipped with a note.
    pub(super) fn import_with_containers(
        mut self,
        candidates: &[Candidate],
        flagged: &Inputs,
        reader: &dyn FileReader,
        import: impl Fn(Discovery, &[Candidate]) -> Result<PathImport, Diagnostic>,
    ) -> Result<PathImport, Diagnostic> {
        let systems = &self.systems.clone();
        let mut files = std::mem::take(&mut self.containers);
        files.retain(|file| flagged.flags().all(|(_, path)| path != file.path));
        if files.is_empty() {
            return import(self, candidates);
        }
        let (mut expanded, mut all) = (self.clone(), candidates.to_vec());
        let result = expanded
            .expand(&files, &mut all, flagged, reader)
            .and_then(|()| import(expanded, &all));
        let Err(error) = result else { return result };
        // Hadoop's variables in a YAML file are also read without the rest of it.
        let is_container = |it: &Candidate| files.iter().any(|file| file.path == it.path);
        let is_readable = |it: &Candidate| {
            !is_container(it) || systems.reads_manifests(it.flag) || has_plain_variables(it)
        };
        let readable = Vec::from_iter(candidates.iter().filter(|it| is_readable(it)).cloned());
        if files.iter().any(|file| file.is_given && readable.iter().all(|it| it.path != file.path))
        {
            return Err(error);
        }
        self.notes.push(format!("{error} (so the container files are skipped)"));
        files.iter().for_each(|file| self.leave_out(file, &error));
        let found = Found { contents: std::mem::take(&mut self.contents), reader };
        self.facts = containers::without_settings(systems, &files, &found);
        self.contents = found.contents;
        import(self, &readable).map_err(|_| error)
    }

    fn leave_out(&mut self, file: &ContainerFile, error: &Diagnostic) {
        self.set_reason(
            &file.path,
            Phrase::new(
                "cannot be imported; see the notes",
                "无法导入，可用 `hadr import` 查看原因",
            ),
        );
        let is_unrelated = file.text.as_ref().is_ok_and(|text| !mentions_product(text));
        let bearing = if is_unrelated { Bearing::None } else { Bearing::Findings };
        let (place, claim) = (format!("{}:{}", error.file, error.line.max(1)), &error.claim);
        let reason = phrase!(
            "it cannot be imported ({place}: {claim}); correct that, or pass only the other files",
            "它无法导入，错误位于 {place}；请更正，或只传入其他文件",
        );
        self.unassessed.push(unassessed::file(&file.path, reason, bearing));
    }

    fn set_reason(&mut self, path: &str, reason: Phrase) {
        self.skipped.retain(|file| file.path != path);
        self.skip(path, reason);
    }

    fn expand(
        &mut self,
        files: &[ContainerFile],
        candidates: &mut Vec<Candidate>,
        flagged: &Inputs,
        reader: &dyn FileReader,
    ) -> Result<(), Diagnostic> {
        let systems = &self.systems.clone();
        let paths = BTreeSet::from_iter(files.iter().map(|file| file.path.as_str()));
        let is_ordinary = |it: &&Candidate| {
            !paths.contains(&*it.path) && recognise::inactive_reason(systems, &it.path).is_none()
        };
        let mut ordinary = Vec::from_iter(
            candidates.iter().filter(is_ordinary).map(|it| (&*it.path, it.flag.name)),
        );
        ordinary.extend(flagged.files().map(|(flag, path)| (path, flag)));
        let found = Found { contents: std::mem::take(&mut self.contents), reader };
        let mut expansion =
            containers::expand(systems, files, &ordinary, flagged.cluster.as_deref(), &found)?;
        self.contents = found.contents;

        let flags = Vec::from_iter(expansion.files.iter().filter_map(|file| file.flag));
        let has_hadoop = [CORE_SITE, HDFS_SITE, HIVE_SITE].iter().any(|flag| flags.contains(flag));
        for file in
            candidates.extract_if(.., |file| match (file.flag, paths.contains(&*file.path)) {
                (ENV_FILE, true) => has_hadoop || !has_plain_variables(file),
                (ENV_FILE, false) => has_hadoop && expansion.reads_variables_from(&file.path),
                (flag, _) if systems.reads_manifests(flag) => false,
                (flag, is_container) => {
                    is_container || flags.contains(&flag) && flagged.paths(&flag).is_empty()
                }
            })
        {
            // An application's own site file can still weaken its clients.
            // A manifest only looks like one, because it holds those that were read.
            let is_read = expansion.is_mounted(&file.path) || paths.contains(&*file.path);
            let inactive =
                recognise::inactive_reason(systems, &file.path).or(inactive_content(&file));
            if file.flag == HDFS_SITE && !is_read && inactive.is_none() {
                self.add_copy(&file, Usage::Last);
            }
            self.skip(
                &file.path,
                Phrase::new("the containers' settings are used instead", "改用了容器的配置"),
            );
        }
        for file in candidates.iter().filter(|file| file.flag == ENV_FILE) {
            expansion.mark_as_read(&file.path, &property_lines(&file.path, &file.text));
        }
        let entries = self.add_generated(&mut expansion, &flags, candidates)?;
        let is_empty = flags.is_empty() && entries.is_empty();
        if let Some(error) = expansion.errors.first().filter(|_| is_empty) {
            return Err(error.clone());
        }
        let unassessed = expansion.unassessed(|path| entries.contains_key(path));
        self.unassessed.extend(unassessed.iter().cloned());
        let names = Vec::from_iter(unassessed.iter().map(|service| &service.name.english));
        let reason = match is_empty && !names.is_empty() {
            true => {
                let listed = name_list(&names, 200);
                phrase!("{NO_SETTINGS} {listed}", "其中的容器没有 hadr 能读取的配置")
            }
            false => Phrase::new("no container is imported from it", "没有从中导入任何容器"),
        };
        for path in paths.iter().filter(|path| candidates.iter().all(|it| it.path != **path)) {
            let omitted = expansion.omissions.iter().find(|it| it.file == *path && !is_empty);
            self.set_reason(path, omitted.map_or(&reason, |input| &input.reason).clone());
        }
        self.notes
            .extend(expansion.errors.iter().map(|error| format!("{error} (so it is skipped)")));
        for error in &expansion.errors {
            let own = files.iter().filter(|file| file.path == error.file);
            own.for_each(|file| self.leave_out(file, error));
        }
        self.notes.append(&mut expansion.notes);
        for target in &mut expansion.targets {
            target.identify(|path| Some(systems.file(*entries.get(path)?)?.standard_name));
        }
        for (copy, text) in expansion.copies {
            self.contents.extend(text.map(|text| (copy.path.clone(), text.into_bytes())));
            self.copies.push(copy);
        }
        self.targets = expansion.targets;
        self.facts = expansion.facts;
        Ok(())
    }

    /// Returns the kind of each entry of a ConfigMap that was recognised. `flags` are the kinds
    /// that come from containers.
    fn add_generated(
        &mut self,
        expansion: &mut Expansion,
        flags: &[FileFlag],
        candidates: &mut Vec<Candidate>,
    ) -> Result<BTreeMap<String, FileFlag>, Diagnostic> {
        let systems = &self.systems.clone();
        let mut entries = BTreeMap::new();
        for file in std::mem::take(&mut expansion.files) {
            let text = file.text.as_deref().unwrap_or_default();
            let is_program = recognise::has_other_extension(systems, &file.path);
            match (
                file.flag,
                file.flag.ok_or(()).or_else(|()| recognise::kind(systems, &file.path, text, false)),
            ) {
                (Some(flag), _) => self.generated.push((flag, file.path.clone())),
                (None, Ok(flag)) if is_program || flags.contains(&flag) => continue,
                (None, Ok(flag)) => {
                    entries.insert(file.path.clone(), flag);
                    let (path, text) = (file.path.clone(), text.to_string());
                    candidates.push(Candidate { path, flag, text, is_given: false });
                }
                // Another entry may include it.
                (None, Err(UNRELATED | prose::REASON | EMPTY)) => {}
                (None, Err(reason)) => self.skip(&file.path, reason.into()),
            }
            self.contents.extend(file.text.map(|text| (file.path, text.into_bytes())));
        }
        Ok(entries)
    }
}

/// Whether the reader of `--env-file` finds settings in a file.
fn has_plain_variables(file: &Candidate) -> bool {
    file.flag == ENV_FILE && !property_lines(&file.path, &file.text).is_empty()
}
