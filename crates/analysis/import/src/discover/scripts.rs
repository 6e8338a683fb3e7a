//! Finds the data directories that a script or a Dockerfile may set.
//!
//! Such a file is a program, so its values are not read. It only shows that a default may not
//! apply.

use hadr_scenario::syntax::source::FileReader;

use crate::Imported;
use crate::formats::text;
use crate::importer::Systems;
use crate::importer::display::file_name;
use crate::inventory::{Inventory, Location};

/// A key, the role that reads it, and the lower-case ends of the variables that set it.
pub(crate) type ScriptedDirectory = (&'static str, &'static str, &'static [&'static str]);

/// A line of a script that may set a key.
#[derive(Clone, Debug)]
pub(crate) struct ScriptedKey {
    pub(crate) key: &'static str,
    role: &'static str,
    pub(crate) at: Location,
}

/// Whether the name is that of a build tool's program, such as `Dockerfile.slave`.
pub(crate) fn is_build_file(path: &str) -> bool {
    const NAMES: [&str; 4] = ["dockerfile", "containerfile", "makefile", "vagrantfile"];
    let name = file_name(path).to_lowercase();
    name.split(['.', '-', '_']).any(|word| NAMES.contains(&word))
}

/// The first line for each key, among those of `paths` that are scripts.
pub(crate) fn scripted_keys<'a>(
    systems: &Systems,
    paths: impl Iterator<Item = &'a str>,
    reader: &dyn FileReader,
) -> Vec<ScriptedKey> {
    let mut found: Vec<ScriptedKey> = Vec::new();
    for path in paths.filter(|path| is_build_file(path) || path.ends_with(".sh")) {
        let text = text::read(path, reader).unwrap_or_default().to_lowercase();
        let lines = (1..).zip(text.lines()).filter(|(_, it)| !it.trim_start().starts_with('#'));
        for (line, content) in lines {
            for &(key, role, variables) in systems.all(|system| system.directories) {
                if found.iter().all(|known| known.key != key) && may_set(content, key, variables) {
                    found.push(ScriptedKey { key, role, at: Location { file: path.into(), line } });
                }
            }
        }
    }
    found
}

fn may_set(line: &str, key: &str, variables: &[&str]) -> bool {
    let mut words = line.split(|c: char| !c.is_ascii_alphanumeric() && !"._${".contains(c));
    // A word with `$` and a call of `hdfs getconf` only read the value.
    let names_key =
        |word: &str| word.ends_with(key) || variables.iter().any(|it| word.ends_with(it));
    !line.contains("getconf") && words.any(|word| !word.contains('$') && names_key(word))
}

/// A note for each key that only a script may set.
pub(crate) fn notes(
    keys: &[ScriptedKey],
    imported: &Imported,
    inventory: &Inventory,
) -> Vec<String> {
    let open = keys.iter().filter(|scripted| {
        inventory.servers.iter().any(|server| server.role == scripted.role)
            && imported.said.iter().all(|setting| setting.key != scripted.key)
    });
    let note = |ScriptedKey { key, at, .. }: &ScriptedKey| {
        format!("{at}: this line may set {key}; scripts are not run, so it is not checked")
    };
    open.map(note).collect()
}
