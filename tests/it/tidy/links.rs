//! Links in the manual, and references to it from the sources, lead to existing files.

use super::{assert_no_problems, file, files};

#[test]
fn sources_cite_existing_pages() {
    let folders =
        ["src", "crates", "tests/it", "tests/findings", "examples", "benches", "scenarios"];
    let mut missing = Vec::new();
    for source in files(&folders, "rs").into_iter().chain(files(&folders, "toml")) {
        let words = source.text.split(|c: char| !c.is_alphanumeric() && !"/-_.".contains(c));
        for page in words.map(|word| word.trim_end_matches('.')) {
            let is_page = page.starts_with("docs/") && page.ends_with(".md");
            if is_page && !std::path::Path::new(page).exists() {
                missing.push(format!("{} cites {page}, which does not exist", source.path));
            }
        }
    }
    assert_no_problems(&missing);
}

#[test]
fn documentation_links_resolve() {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut pages = files(&["docs", "reports/gallery"], "md");
    for page in ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "testbed/README.md"] {
        pages.push(super::Source { path: page.to_string(), text: file(page) });
    }
    let mut problems = Vec::new();
    for page in pages {
        for rest in page.text.split("](").skip(1) {
            let link = rest.split([')', '#']).next().unwrap_or_default();
            let target = root.join(&page.path).with_file_name(link);
            if !link.is_empty() && !link.starts_with("https:") && !target.exists() {
                problems.push(format!("{} links to {link}, which is not there", page.path));
            }
        }
    }
    assert_no_problems(&problems);
}
