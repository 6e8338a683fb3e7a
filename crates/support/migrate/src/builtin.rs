//! The built-in files of release 0.1.0, whose stored results name their inputs without containing
//! them.

use std::collections::BTreeSet;
use std::path::Path;

/// Entries that each start with a line `-- NAME --`.
const ARCHIVE: &str = include_str!("release-0.1.0.txt");

const DEFAULT_FAMILY: &str = "whole";

/// The name and content of each family and file.
fn entries() -> impl Iterator<Item = (&'static str, &'static str)> {
    ARCHIVE.split("\n-- ").filter_map(|entry| entry.split_once(" --\n"))
}

/// The content that a `builtin/` file had for a result without copies of its input files. The path
/// may contain `..`, as includes do.
pub fn read(path: &str) -> Option<&'static str> {
    let wanted = path_clean::clean(path);
    let mut files = entries().filter(|(name, _)| name.starts_with("builtin/"));
    files.find(|(name, _)| Path::new(name) == wanted).map(|(_, content)| content)
}

/// The files that the arguments of `hadr compare` stood for, in order and without repeats.
pub(crate) fn expand_families(arguments: &[String]) -> Vec<String> {
    if arguments.is_empty() {
        return expand_families(&[DEFAULT_FAMILY.to_string()]);
    }
    let expand = |argument: &String| {
        let mut families = entries().filter(|(name, _)| !name.contains('/'));
        match families.find(|(name, _)| name == argument) {
            Some((_, members)) => members.lines().map(|path| format!("builtin/{path}")).collect(),
            None => vec![argument.clone()],
        }
    };
    let mut seen = BTreeSet::new();
    arguments.iter().flat_map(expand).filter(|path| seen.insert(path.clone())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_family_is_complete() {
        let files = expand_families(&[]);
        assert_eq!(files[0], "builtin/architectures/whole/secondary-namenode.toml");
        assert!(files.iter().all(|file| read(file).is_some()));
        assert_eq!(read(&files[0].replace("whole/", "hms/../whole/")), read(&files[0]));
        assert_eq!(read("whole"), None);
    }
}
