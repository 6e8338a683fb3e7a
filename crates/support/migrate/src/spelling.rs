//! Converts the names in a scenario between their old and standard spellings.
//!
//! A name is converted only at the paths where it has that meaning, so a host called `isolate`
//! keeps its name. Paths are those of `--set`: a list item contributes its index.

use crate::aliases::{ALIASES, in_topic, old_name, standard_name};

/// The spelling to convert to.
#[derive(Clone, Copy)]
pub enum Spelling {
    /// The names that hadr uses.
    Standard,
    /// The names of release 0.1.0. Stored results identify their inputs by hashes of these.
    Hashed,
}

impl Spelling {
    /// Converts a name of `topic`.
    pub fn name<'a>(self, topic: &str, name: &'a str) -> &'a str {
        match self {
            Spelling::Hashed => old_name(topic, name),
            Spelling::Standard => standard_name(topic, name),
        }
    }

    /// Converts the measure in `[SERVICE.]MEASURE[_STATISTIC]`.
    fn measure(self, name: &str) -> String {
        let (service, rest) = name.split_at(name.rfind('.').map_or(0, |dot| dot + 1));
        let mut measures = in_topic("measures").flat_map(|alias| [alias.old, alias.new]);
        let converted = measures.find_map(|measure| {
            let statistic = rest.strip_prefix(measure)?;
            (statistic.is_empty() || statistic.starts_with('_'))
                .then(|| format!("{service}{}{statistic}", self.name("measures", measure)))
        });
        converted.unwrap_or_else(|| name.to_string())
    }

    /// Converts the name of an entry of the table at `parent`.
    pub fn key(self, parent: &[&str], name: &str) -> String {
        match (parent, standard_name("fields", name)) {
            ([], "inject_bugs")
            | (["run"], "outage_threshold")
            | (["expect"], "events")
            | (["fault", _], "target_timeout")
            | (["fault", _, "on" | "until"], "tracepoint" | "event") => {
                self.name("fields", name).into()
            }
            (["config" | "override", _], _) => self.name("keys", name).into(),
            (["expect", "measures"], _) => self.measure(name),
            _ => name.into(),
        }
    }

    /// Converts each step of a path.
    pub fn path(self, steps: &[String]) -> Vec<String> {
        let steps = Vec::from_iter(steps.iter().map(String::as_str));
        steps.iter().enumerate().map(|(depth, step)| self.key(&steps[..depth], step)).collect()
    }

    /// Converts the string at `path`.
    pub fn value<'a>(self, path: &[&str], text: &'a str) -> &'a str {
        match path {
            ["fault", _, "kind"] => self.name("faults", text),
            ["fault", _, "command"] => self.name("commands", text),
            ["fault", _, "key"] => self.name("keys", text),
            ["config" | "override", _, "profile"] => self.name("profiles", text),
            _ => text,
        }
    }
}

/// Converts the `Debug` output of a fault to the text whose hash shard files store.
pub fn hashed_fault(debug: &str) -> String {
    let mut text = debug
        .replace("kind: DnsMissing", r#"kind: Admin { command: "dns-missing", arguments: [] }"#)
        .replace("trigger: Tracepoint {", "trigger: Mark {");
    for alias in ALIASES {
        let field = match alias.topic {
            "commands" => "command",
            "keys" => "key",
            _ => continue,
        };
        let written = |name| format!("{field}: {name:?}");
        text = text.replace(&written(alias.new), &written(alias.old));
    }
    text
}
