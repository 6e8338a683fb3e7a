//! Tells container files from others, and detects charts that were not rendered.

use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::document;
use super::document::Node;
use super::origins::Place;
use crate::formats::kubernetes_secrets::defines_secret;
use crate::formats::{templates, text};
use crate::hadoop::variables::setting_of;
use crate::importer::Systems;
use crate::importer::display::file_name;

/// A file without any of these kinds, or of an importer's, describes no daemon that is read.
const KINDS: [&str; 6] = ["ConfigMap", "StatefulSet", "Deployment", "DaemonSet", "Service", "List"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Compose,
    Manifests,
    /// A list of Hadoop's variables, such as `hadoop.env`.
    Variables,
}

/// The kind of container file that a text seems to be. It need not be valid.
pub(crate) fn kind_of(systems: &Systems, path: &str, text: &str) -> Option<Kind> {
    if text.starts_with("#!") || path.ends_with(".sh") || text::is_xml(text) {
        return None;
    }
    let fields = || {
        let pairs = text.split(['\n', ',', '{']).filter_map(|field| field.split_once(':'));
        let marks = [' ', '\t', '"', '\'', '-'];
        pairs.map(move |(key, value)| (key.trim_matches(marks), value.trim_matches(marks)))
    };
    let has = |names: &[&str]| fields().any(|(key, _)| names.contains(&key));
    let is_read = |kind: &str| {
        KINDS
            .iter()
            .chain(systems.all(|system| system.manifest_kinds))
            .any(|known| kind.starts_with(known))
    };
    let is_top_level = |line: &str| line.starts_with("services:") || line.starts_with("include:");
    let has_services = text.lines().any(is_top_level) || text::is_json(text) && has(&["services"]);
    let is_named = file_name(path).contains("compose");
    let is_variable = |line: &str| {
        let name = line.trim_start().trim_start_matches("export ").split_once('=');
        name.is_some_and(|(name, _)| name.contains("_CONF_") && setting_of(name).is_some())
    };
    if has(&["apiVersion"]) && fields().any(|(key, value)| key == "kind" && is_read(value)) {
        Some(Kind::Manifests)
    } else if !has_services && defines_secret(text) {
        // An entry of a Secret may be a whole env file or Compose file.
        None
    } else if has_services && is_named || (has_services || is_named) && has(&["image", "build"]) {
        Some(Kind::Compose)
    } else {
        text.lines().any(is_variable).then_some(Kind::Variables)
    }
}

/// Parses a Compose file or manifests, unless they are a template.
pub(crate) fn parse_rendered(path: &str, text: &str) -> Result<Vec<Node>, Diagnostic> {
    let parsed = document::parse(path, text);
    // Valid documents also hold templates for other programs, such as Prometheus alerts.
    let is_chart =
        |rest: &str| [".Values", ".Release.", ".Chart."].iter().any(|it| rest.contains(it));
    for (index, line) in text.lines().enumerate() {
        let Some(start) = templates::find(line) else { continue };
        let is_cause = parsed.as_ref().is_err_and(|error| index < error.line);
        if !line.trim_start().starts_with('#') && (is_cause || is_chart(&line[start..])) {
            let column = line[..start].chars().count() + 1;
            let place = Place { line: index + 1, column, ..Place::start_of(path) };
            let hint = "render it first; for a Helm chart, pass the output of \
                        `helm template NAME CHART -f VALUES`";
            return Err(place.error("this file is an unrendered template", hint));
        }
    }
    parsed
}
