//! Repository checks that neither the compiler nor clippy makes.

mod homes;
mod layers;
mod links;
mod names;
mod properties;

use std::path::Path;

const COLUMNS_MAX: usize = 100;

/// A source file of ours.
pub(super) struct Source {
    /// From the root of the repository: `src/engine/time.rs`.
    path: String,
    pub(super) text: String,
}

impl Source {
    /// `engine::time`, for files of `src/`.
    fn module(&self) -> String {
        let inside = self.path.trim_start_matches("src/").trim_end_matches(".rs");
        inside.trim_end_matches("/mod").replace('/', "::")
    }

    /// Each line with its number, without what stands behind `//`.
    fn code(&self) -> String {
        let lines = self.text.lines().map(|line| {
            let comment = line.find("// ").or_else(|| line.find("///"));
            let comment = comment.or_else(|| line.find("//!"));
            comment.map_or(line, |at| &line[..at])
        });
        lines.collect::<Vec<_>>().join("\n")
    }
}

fn collect(folder: &Path, ending: &str, found: &mut Vec<Source>) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    for entry in std::fs::read_dir(folder).expect("a folder of the repository") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            collect(&path, ending, found);
        } else if path.extension().is_some_and(|found| found == ending) {
            let inside = path.strip_prefix(root).expect("below the root");
            let text = std::fs::read(&path).expect("a readable file");
            found.push(Source {
                path: inside.to_string_lossy().replace('\\', "/"),
                text: String::from_utf8(text).expect("UTF-8"),
            });
        }
    }
}

/// Files below these folders, in order of path.
pub(super) fn files(folders: &[&str], ending: &str) -> Vec<Source> {
    let mut found = Vec::new();
    for folder in folders {
        collect(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), ending, &mut found);
    }
    found.sort_by(|one, other| one.path.cmp(&other.path));
    found
}

/// One file of the repository.
fn file(path: &str) -> String {
    let bytes = std::fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join(path));
    let bytes = bytes.unwrap_or_else(|error| panic!("{path}: {error}"));
    String::from_utf8(bytes).expect("UTF-8")
}

/// Fails with all that is wrong, a line each.
fn nothing_wrong(wrong: &[String]) {
    assert!(wrong.is_empty(), "\n  {}\n", wrong.join("\n  "));
}

#[test]
fn sources_respect_the_width_limit() {
    let mut wrong = Vec::new();
    let mut sources = files(&["src", "tests", "examples", "benches"], "rs");
    sources.extend(files(&["scenarios", "examples"], "toml"));
    for source in sources {
        let mut expected = false; // inside what a program is expected to print
        for (number, line) in (1..).zip(source.text.lines()) {
            expected |= line.contains("expect![[r");
            if !expected && COLUMNS_MAX < line.chars().count() {
                wrong.push(format!("{}:{number}: over {COLUMNS_MAX} columns", source.path));
            }
            expected &= !line.contains("#]]");
        }
    }
    nothing_wrong(&wrong);
}

/// serde's `flatten` and tagged enums lose line and column of what a user wrote; `untagged` too.
fn loses_places(code: &str) -> bool {
    code.split("serde(").skip(1).any(|rest| {
        let inside = rest.split(')').next().unwrap_or_default();
        ["flatten", "tag", "untagged"].iter().any(|word| inside.contains(word))
    })
}

#[test]
fn nothing_between_a_users_file_and_its_error_loses_the_place() {
    assert!(loses_places("#[serde(tag = \"kind\")]") && loses_places("#[serde(default, flatten)]"));
    assert!(!loses_places("#[serde(default)] flatten"));
    let found = files(&["src"], "rs").into_iter().filter(|source| loses_places(&source.code()));
    nothing_wrong(&found.map(|source| source.path).collect::<Vec<_>>());
}
