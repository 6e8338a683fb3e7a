//! Decides which kind of configuration a file holds.
//!
//! A file with a standard name has that kind whatever it contains, because the daemons would load
//! it. A list of workers also needs a telling name, since other host lists look the same.

use hadr_scenario::syntax::source::FILE_BYTES_MAX;
use hadr_text::StaticPhrase;

use super::prose;
use super::select::Candidate;
use crate::formats::kubernetes_secrets::defines_secret;
use crate::formats::{host_files, json, kubernetes_secrets, text};
use crate::hadoop::environment::property_lines;
use crate::hadoop::flags::ENV_FILE;
use crate::importer::Systems;
use crate::importer::display::file_name;
use crate::importer::inputs::{FileFlag, HOSTS};
use crate::inventory;

/// Documents, diagrams, programs, logs and key stores, which are not opened when found in a folder.
const OTHER_EXTENSIONS: [&str; 27] = [
    "md", "rst", "adoc", "html", "pdf", "png", "svg", "jar", "class", "so", "java", "py", "cmd",
    "log", "out", "keytab", "jks", "jceks", "pem", "key", "p12", "toml", "dot", "gv", "puml",
    "mmd", "drawio",
];

pub(super) const UNRELATED: StaticPhrase =
    StaticPhrase::new("not a file that hadr reads", "不是 hadr 读取的文件");
pub(super) const EMPTY: StaticPhrase = StaticPhrase::new("empty", "空文件");
pub(super) const IDLE: StaticPhrase =
    StaticPhrase::new("no settings that hadr reads", "没有 hadr 读取的配置");

/// What a file looks like, before its kind is known.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    Empty,
    Binary,
    Json,
    Xml,
    Script,
    Yaml,
    Lines,
}

/// A file that is to be recognised.
#[derive(Clone, Copy)]
pub struct Sample<'a> {
    pub path: &'a str,
    pub text: &'a str,
    /// The user named this file rather than its folder.
    pub is_given: bool,
    pub syntax: Syntax,
}

fn syntax(path: &str, text: &str, is_given: bool) -> Syntax {
    match () {
        () if text.trim().is_empty() => Syntax::Empty,
        () if text.contains('\0') => Syntax::Binary,
        () if text::is_json(text) || path.ends_with(".json") => Syntax::Json,
        () if text::is_xml(text) || is_given && text.contains("<property>") => Syntax::Xml,
        () if text.starts_with("#!") || path.ends_with(".sh") => Syntax::Script,
        () if path.ends_with(".yml") || path.ends_with(".yaml") => Syntax::Yaml,
        () => Syntax::Lines,
    }
}

pub(super) fn by_name(systems: &Systems, path: &str) -> Option<FileFlag> {
    systems.files().find(|kind| kind.names.contains(&file_name(path))).map(|kind| kind.flag)
}

pub(super) fn has_other_extension(systems: &Systems, path: &str) -> bool {
    let extension = path.rsplit_once('.').map(|(_, extension)| extension);
    extension.is_some_and(|it| OTHER_EXTENSIONS.contains(&it)) && by_name(systems, path).is_none()
}

/// Whether only its content suggests that a file is configuration, of a kind that lists servers.
pub(super) fn is_doubtful(systems: &Systems, file: &Candidate) -> bool {
    let is_named = by_name(systems, &file.path).is_some() || has_settings_extension(&file.path);
    !is_named && file.flag != HOSTS
}

pub(super) fn has_settings_extension(path: &str) -> bool {
    const EXTENSIONS: [&str; 9] =
        ["cfg", "cnf", "conf", "gflagfile", "json", "properties", "xml", "yaml", "yml"];
    file_name(path).rsplit_once('.').is_some_and(|(_, extension)| EXTENSIONS.contains(&extension))
}

/// The path of the file that a template renders.
pub(super) fn rendered_path(path: &str) -> Option<&str> {
    let ends = [".j2", ".jinja", ".jinja2", ".erb", ".mustache", ".template", ".tmpl", ".tpl"];
    ends.iter().find_map(|end| path.strip_suffix(end))
}

/// Whether the file is a document, which may quote any kind of file.
pub(super) fn is_document(systems: &Systems, path: &str, text: &str) -> bool {
    let path = rendered_path(path).unwrap_or(path);
    by_name(systems, path).is_none() && prose::is_prose(path, text)
}

/// Whether a word in the file's name is one of `words`, or its plural.
pub fn is_named(path: &str, words: &[&str]) -> bool {
    let name = file_name(path).to_lowercase();
    let mut own = name.split(|c: char| !c.is_ascii_alphabetic());
    own.any(|word| words.contains(&word.strip_suffix('s').unwrap_or(word)))
}

/// Why the name suggests that the file is not in use, if it does.
pub(super) fn inactive_reason(systems: &Systems, path: &str) -> Option<StaticPhrase> {
    let ends = |ends: &[&str]| ends.iter().any(|end| path.ends_with(end));
    let backups = ["bak", "backup", "old", "orig", "rpmnew", "rpmsave", "dpkg"];
    if rendered_path(path).is_some() {
        Some(StaticPhrase::new("an unrendered template", "未渲染的模板"))
    } else if ends(&["~", "-default.xml", ".example", ".sample", "_sample.cfg"])
        || is_named(path, &backups) && by_name(systems, path).is_none()
    {
        Some(StaticPhrase::new("a backup or sample", "备份或示例文件"))
    } else {
        file_name(path).contains(".cfg.dynamic").then_some(StaticPhrase::new(
            "not named by dynamicConfigFile",
            "未被 dynamicConfigFile 引用",
        ))
    }
}

/// Whether the file is a scenario of hadr's own.
pub fn is_scenario(path: &str, bytes: &[u8]) -> bool {
    const KEYS: [&str; 3] = ["topology", "include", "fault"];
    if file_name(path) == inventory::FILE_NAME {
        return false;
    }
    if path.ends_with(".toml") || text::EXPORT_BYTES_MAX < bytes.len() {
        return path.ends_with(".toml");
    }
    let text = text::lossy(bytes);
    match text::is_json(&text) {
        true => {
            json::read(0, &text).is_ok_and(|root| KEYS.iter().any(|key| root.get(key).is_some()))
        }
        // A longer text is a manifest, and costly to parse.
        false if FILE_BYTES_MAX < text.len() => false,
        false => text
            .parse::<toml::Table>()
            .is_ok_and(|root| KEYS.iter().any(|key| root.contains_key(*key))),
    }
}

/// The file's kind, or the reason to skip it. `is_given` means that the user named this file.
pub(super) fn kind(
    systems: &Systems,
    path: &str,
    text: &str,
    is_given: bool,
) -> Result<FileFlag, StaticPhrase> {
    if is_document(systems, path, text) {
        return Err(prose::REASON);
    }
    let kind = apparent_kind(systems, path, text, is_given);
    // A build file may contain the files that it generates, or be named after a role.
    if crate::discover::scripts::is_build_file(path) {
        let has_variables = kind == Ok(ENV_FILE) && !property_lines(path, text).is_empty();
        if !has_variables {
            return Err(UNRELATED);
        }
    }
    if !defines_secret(text) {
        return kind;
    }
    // A Secret may hold a file of any kind. Only these readers can take the resources beside it
    // and leave it out.
    match kind {
        Ok(flag) if systems.reads_manifests(flag) => kind,
        Ok(ENV_FILE) if !property_lines(path, text).is_empty() => kind,
        _ => Err(kubernetes_secrets::NOT_READ),
    }
}

fn apparent_kind(
    systems: &Systems,
    path: &str,
    text: &str,
    is_given: bool,
) -> Result<FileFlag, StaticPhrase> {
    let sample = Sample { path, text, is_given, syntax: syntax(path, text, is_given) };
    if let Some(flag) = by_name(systems, path) {
        let is_idle = systems.file(flag).is_some_and(|kind| (kind.is_idle)(&sample));
        return if is_idle { Err(IDLE) } else { Ok(flag) };
    }
    if let Some(flag) = systems.iter().rev().find_map(|system| (system.recognise)(&sample)) {
        return Ok(flag);
    }
    let lists_hosts = match sample.syntax {
        Syntax::Empty => return Err(EMPTY),
        Syntax::Xml => text.contains("<topology>") && text.contains("<node"),
        Syntax::Lines => is_host_table(path, text, is_given),
        Syntax::Binary | Syntax::Json | Syntax::Script | Syntax::Yaml => false,
    };
    lists_hosts.then_some(HOSTS).ok_or(UNRELATED)
}

pub fn is_host(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || "-.:%".contains(c))
}

/// A file that is named like a rack table counts even if it is invalid, so that this is reported.
fn is_host_table(path: &str, text: &str, is_given: bool) -> bool {
    let rows = || host_files::read_rows(0, text).unwrap_or_default();
    is_named(path, &["topology", "rack"])
        || text.contains("[network_topology]")
        || is_given && file_name(path) == "hosts"
        || !text.lines().any(|line| line.split('#').next().is_some_and(|it| it.contains('=')))
            && rows().first().is_some_and(|row| is_host(&row.names[0]))
}
