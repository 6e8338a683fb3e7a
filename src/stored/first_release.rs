//! The built-in files of release 0.1.0, whose stored results name their inputs without containing
//! them.

/// Entries that each start with a line `-- NAME --`.
const ARCHIVE: &str = include_str!("release-0.1.0.txt");

fn entry(name: &str) -> Option<&'static str> {
    let (_, rest) = ARCHIVE.split_once(&format!("\n-- {name} --\n"))?;
    rest.split("\n-- ").next()
}

/// The content of a `builtin/` file. The path may contain `..`, as includes do.
pub(super) fn read(path: &str) -> Option<&'static str> {
    let mut parts = Vec::new();
    for part in path.strip_prefix("builtin/")?.split('/') {
        match part {
            ".." => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    entry(&format!("builtin/{}", parts.join("/")))
}

/// Expands the family names among the arguments of `hadr compare`.
pub(super) fn expand_families(arguments: &[String]) -> Vec<String> {
    if arguments.is_empty() {
        return expand_families(&["whole".to_string()]);
    }
    let expand = |argument: &String| match entry(argument).filter(|_| !argument.contains('/')) {
        Some(members) => members.lines().map(|path| format!("builtin/{path}")).collect(),
        None => vec![argument.clone()],
    };
    arguments.iter().flat_map(expand).collect()
}
