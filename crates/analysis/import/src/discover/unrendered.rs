//! Lists the templates of the kinds of file that the import otherwise lacks.
//!
//! Their daemons would be simulated with the defaults, or not at all.

use hadr_scenario::syntax::source::FileReader;
use hadr_text::Phrase;

use super::SkippedFile;
use super::recognise::{by_name, rendered_path};
use super::select::Candidate;
use crate::Inputs;
use crate::formats::{templates, text};
use crate::importer::Systems;
use crate::inventory::coverage::{Bearing, UnassessedService};
use crate::inventory::unassessed;

pub(super) fn without_result(
    systems: &Systems,
    skipped: &[SkippedFile],
    candidates: &[Candidate],
    inputs: &Inputs,
    reader: &dyn FileReader,
) -> Vec<UnassessedService> {
    let entry = |SkippedFile { path, .. }: &SkippedFile| {
        let by_content = || candidates.iter().find(|file| file.path == *path).map(|it| it.flag);
        let flag = by_name(systems, rendered_path(path)?).or_else(by_content)?;
        // The distributions ship samples with these extensions, but without expressions.
        let has_expression = |text: String| text.lines().any(|it| templates::find(it).is_some());
        let is_missed =
            inputs.paths(&flag).is_empty() && text::read(path, reader).is_ok_and(has_expression);
        let reason = Phrase::new(
            "it is an unrendered template; pass the rendered file too",
            "它是未渲染的模板，请一并传入渲染后的文件",
        );
        is_missed.then(|| unassessed::file(path, reason, Bearing::Findings))
    };
    skipped.iter().filter_map(entry).collect()
}
