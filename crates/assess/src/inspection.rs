//! A cluster's scenario and its findings, located in the user's own files.

use hadr_check::{CheckReport, Design, Finding, Origin, Severity};
use hadr_import::PathImport;
use hadr_import::internal::{Coverage, Paste, coverage, import_pasted};
use hadr_scenario::{
    Diagnostic, Document, FileReader, Loaded, RawSetting, Scenario, Vocabulary, load,
};
use hadr_systems::{IMPORTERS, check};

/// The name of an imported scenario, which exists only in memory.
pub const IMPORTED: &str = "imported.toml";

/// A loaded and checked cluster.
pub struct Inspection {
    pub source: Source,
    pub scenario: Scenario,
    pub report: CheckReport,
}

/// What is needed to load the scenario again with other overrides.
pub struct Source {
    /// The scenario's path, which this value can read.
    pub path: String,
    /// The scenario's text, the assumptions and the files. `None` if the user gave a scenario.
    pub import: Option<PathImport>,
    pub sets: Vec<String>,
    pub vocabulary: Vocabulary,
    /// Reads the user's files and the built-in scenarios.
    pub files: &'static (dyn FileReader + Sync),
}

impl FileReader for Source {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        match &self.import {
            Some(import) if path == IMPORTED => Ok(import.imported.toml.as_bytes().to_vec()),
            Some(_) | None => self.files.read(path),
        }
    }
}

impl Source {
    /// Loads the scenario with additional overrides, and returns it with its raw settings.
    pub fn load(&self, more: &[String]) -> Result<(Scenario, Vec<RawSetting>), Diagnostic> {
        match load(&self.path, &[&self.sets[..], more].concat(), self, &self.vocabulary)? {
            Loaded { document: Document::Scenario(scenario), said, .. } => Ok((*scenario, said)),
            Loaded { document: Document::Disaster(_), .. } => {
                let message = "a disaster has no topology to check; pass a design instead";
                Err(Diagnostic::of_file(&self.path, message))
            }
        }
    }

    /// What the import left out or assumed. Empty for a scenario.
    pub fn coverage(&self) -> Coverage {
        self.import.as_ref().map(coverage).cloned().unwrap_or_default()
    }

    /// Adds the other servers' files that repeat the setting of a finding, and adapts the fixes to
    /// containers.
    pub fn complete_findings(&self, report: &mut CheckReport) {
        if let Some(import) = &self.import {
            hadr_check::internal::cite_all_files(&mut report.findings, &import.imported.said);
            crate::containers::adapt_fixes(import, &mut report.findings);
        }
    }

    /// Replaces an imported scenario's settings with those in the original files.
    pub fn as_written(
        &self,
        scenario: &Scenario,
        mut loaded: Vec<RawSetting>,
    ) -> (Vec<RawSetting>, Origin) {
        let Some(PathImport { imported, .. }) = &self.import else {
            return (loaded, Origin::Scenario);
        };
        // A cluster-wide `--set` replaces the imported value of the same key.
        loaded.retain(RawSetting::is_from_cli);
        let overrides = || scenario.settings.overrides.values();
        let is_for_all =
            |set: &&RawSetting| overrides().all(|own| !own.keys.contains_key(&set.key));
        let mut settings = imported.said.clone();
        settings
            .retain(|written| loaded.iter().filter(is_for_all).all(|set| set.key != written.key));
        settings.append(&mut loaded);
        (settings, if imported.client_only { Origin::Client } else { Origin::Upstream })
    }
}

impl Inspection {
    /// Loads the scenario and runs the check rules.
    pub fn of(source: Source) -> Result<Inspection, Diagnostic> {
        let (scenario, settings) = source.load(&[])?;
        let (said, origin) = source.as_written(&scenario, settings);
        let report =
            check(&Design { scenario: &scenario, said: &said, words: &source.vocabulary, origin });
        Ok(Inspection { source, scenario, report })
    }

    /// Inspects a copy of the input that has `fragments` pasted into its files, and other `sets`.
    pub(crate) fn revised(
        &self,
        fragments: &[Paste<'_>],
        sets: Vec<String>,
    ) -> Result<Inspection, Diagnostic> {
        let Source { path, import, vocabulary, .. } = &self.source;
        let import = import.as_ref().map(|it| import_pasted(IMPORTERS, it, fragments, vocabulary));
        let (path, import, vocabulary) = (path.clone(), import.transpose()?, vocabulary.clone());
        Inspection::of(Source { path, import, sets, vocabulary, files: self.source.files })
    }

    /// Returns critical findings that apply to the original files but not to the imported scenario,
    /// which therefore behaves as if they were fixed.
    pub fn lost_by_import(&self) -> Result<Vec<&Finding>, Diagnostic> {
        let ((scenario, said), words) = (&self.source.load(&[])?, &self.source.vocabulary);
        let kept = check(&Design { scenario, said, words, origin: Origin::Scenario }).findings;
        let critical =
            self.report.findings.iter().filter(|it| it.rule.severity == Severity::Lethal);
        Ok(critical.filter(|finding| kept.iter().all(|kept| kept.rule != finding.rule)).collect())
    }
}
