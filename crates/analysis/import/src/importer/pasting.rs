//! Pastes fragments into a copy of the imported files, and imports that copy.
//!
//! The copy is in memory, and has the texts that the import read. It therefore also works for
//! archives and pipes, and if the files have changed since.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use hadr_scenario::syntax::diagnostic::Diagnostic;
use hadr_scenario::syntax::source::FileReader;
use hadr_scenario::vocabulary::Vocabulary;

use super::{FileKind, Systems};
use crate::discover::copies::CheckedCopy;
use crate::formats::{text, xml, yaml};
use crate::hadoop::flags::CLUSTER_EXPORT;
use crate::{FileFlag, Importer, Inputs, PathImport};

/// A fragment, which replaces all other definitions of its keys.
#[derive(Clone, Copy, Debug)]
pub struct Paste<'a> {
    /// The standard name of the file that takes it, such as `hdfs-site.xml`.
    pub file: &'a str,
    pub text: &'a str,
}

/// Pastes a fragment into the files of one flag.
pub type PasteRule = fn(&mut Snapshot, FileFlag, Paste<'_>) -> Result<(), Diagnostic>;

/// The files of an import.
#[derive(Clone)]
pub struct Snapshot {
    pub inputs: Inputs,
    pub contents: BTreeMap<String, Vec<u8>>,
}

/// Omits the contents, which may hold passwords.
impl fmt::Debug for Snapshot {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.debug_list().entries(self.contents.keys()).finish()
    }
}

impl FileReader for Snapshot {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        self.contents.get(path).cloned().ok_or_else(|| "not among the imported files".to_string())
    }
}

/// Keeps a copy of every file that is read through it.
pub(crate) struct Recorder<'a> {
    reader: &'a dyn FileReader,
    contents: RefCell<BTreeMap<String, Vec<u8>>>,
}

impl<'a> Recorder<'a> {
    pub(crate) fn new(reader: &'a dyn FileReader) -> Recorder<'a> {
        Recorder { reader, contents: RefCell::default() }
    }

    pub(crate) fn finish(self, inputs: Inputs) -> Snapshot {
        Snapshot { inputs, contents: self.contents.into_inner() }
    }
}

impl FileReader for Recorder<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let bytes = self.reader.read(path)?;
        self.contents.borrow_mut().insert(path.to_string(), bytes.clone());
        Ok(bytes)
    }
}

/// Imports the files of `import` again, with `fragments` pasted into them.
///
/// # Errors
/// A fragment's file is unknown, or the changed files are invalid.
pub fn import_pasted(
    importers: &[Importer],
    import: &PathImport,
    fragments: &[Paste<'_>],
    vocabulary: &Vocabulary,
) -> Result<PathImport, Diagnostic> {
    let systems = Systems::of(importers);
    let mut files = import.files.clone();
    for fragment in fragments {
        let kind = systems.files().find(|kind| kind.standard_name == fragment.file);
        let Some(FileKind { flag, paste: Some(paste), .. }) = kind else {
            return Err(Diagnostic::of_file(
                fragment.file,
                "fragments cannot be pasted into this file",
            ));
        };
        paste(&mut files, *flag, *fragment)?;
    }
    let (imported, used, coverage) =
        crate::import_listing_files(importers, &files.inputs, &files, vocabulary)?;
    let (targets, skipped) = (import.targets.clone(), import.skipped.clone());
    let pasted = PathImport::new((imported, used, coverage), files, targets, skipped);
    // The user pastes the fragments on every host.
    let copies = import.copies.iter().map(|copy| {
        let import = import_pasted(importers, &copy.import, fragments, vocabulary)?;
        Ok(CheckedCopy { import, is_partial: copy.is_partial })
    });
    let copies = copies.collect::<Result<_, Diagnostic>>()?;
    Ok(pasted.with_copies(copies, import.unread_copies.clone(), vocabulary))
}

impl Snapshot {
    pub fn paths(&self, flags: &[FileFlag]) -> Vec<String> {
        flags.iter().flat_map(|flag| self.inputs.paths(flag)).map(str::to_string).collect()
    }

    pub fn text(&self, path: &str) -> Result<String, Diagnostic> {
        text::read(path, self)
    }

    /// Adds a fragment as a file that takes precedence over the others of its kind.
    pub fn add(&mut self, flag: FileFlag, fragment: Paste<'_>) {
        let path = format!("(pasted)/{}", fragment.file);
        self.inputs.add(flag.name, &path);
        self.contents.insert(path, fragment.text.into());
    }

    /// Replaces each file of a flag for which `edit` returns a text. Returns whether there was one.
    pub fn rewrite(
        &mut self,
        flag: FileFlag,
        edit: impl Fn(String) -> Option<String>,
    ) -> Result<bool, Diagnostic> {
        let mut is_changed = false;
        for path in self.paths(&[flag]) {
            if let Some(text) = edit(self.text(&path)?) {
                self.contents.insert(path, text.into_bytes());
                is_changed = true;
            }
        }
        Ok(is_changed)
    }

    /// Without its own file or an export, a fragment would pass for a server's whole configuration.
    pub fn require_export(&self, fragment: Paste<'_>) -> Result<(), Diagnostic> {
        match self.paths(&[CLUSTER_EXPORT]).is_empty() {
            true => Err(Diagnostic::of_file(fragment.file, "not among the imported files")),
            false => Ok(()),
        }
    }
}

/// The keys of a fragment that has one setting on each line.
fn keys_of(fragment: &str) -> Vec<String> {
    crate::formats::properties::effective(0, fragment).into_iter().map(|line| line.key).collect()
}

/// A text of `key=value` lines, without those that the fragment replaces.
pub fn without_lines_of(old: &str, fragment: &str) -> String {
    without(old, &plain_lines(old, &keys_of(fragment)))
}

pub fn with_lines_appended(old: &str, fragment: &str) -> String {
    format!("{}\n{fragment}", without_lines_of(old, fragment))
}

pub fn with_yaml_appended(old: String, fragment: &str) -> String {
    format!("{}\n{fragment}", without_yaml_keys(old, keys_of(fragment)))
}

/// Removes `spans`, which are in order, but keeps the numbers of all lines.
pub fn without(text: &str, spans: &[Range<usize>]) -> String {
    let (mut kept, mut end) = (String::new(), 0);
    for span in spans {
        kept.push_str(&text[end..span.start]);
        kept.extend(text[span.clone()].matches('\n'));
        end = span.end;
    }
    kept + &text[end..]
}

/// The properties with these names, and the XML declaration, because the copy is in UTF-8.
pub fn xml_elements(text: &str, keys: &[String]) -> Vec<Range<usize>> {
    let declaration = text.find("?>").filter(|_| text.starts_with("<?xml "));
    let mut spans = Vec::from_iter(declaration.map(|end| 0..end + "?>".len()));
    let mut steps = xml::parse(0, text).unwrap_or_default();
    while let Some(step) = steps.pop() {
        match step {
            xml::Step::Property(property) if keys.contains(&property.name) => {
                spans.push(property.element);
            }
            xml::Step::Include(include) => steps.extend(include.fallback.into_iter().flatten()),
            xml::Step::Property(_) | xml::Step::Ignored(..) | xml::Step::SecondRoot(_) => {}
        }
    }
    spans.sort_by_key(|span| span.start);
    spans
}

/// The `key=value` lines with these keys, including their continuations.
pub fn plain_lines(text: &str, keys: &[String]) -> Vec<Range<usize>> {
    let lines = crate::formats::properties::readable(0, text).into_iter();
    let spans = lines.filter(|line| keys.contains(&line.key)).map(|line| {
        let start = line.place.offset;
        let mut ends = text[start..].match_indices('\n').map(|(at, _)| start + at);
        let is_continued = |end: usize| {
            let line = text::java_trim(&text[start..end]);
            line.ends_with('\\') && !line.ends_with("\\\\") && !text[..end].ends_with('\n')
        };
        start..ends.find(|end| !is_continued(*end)).unwrap_or(text.len())
    });
    spans.collect()
}

/// Also removes the mappings that become empty, which a daemon may reject.
fn without_yaml_keys(mut text: String, mut keys: Vec<String>) -> String {
    while let spans @ [_, ..] = &yaml_lines(&text, &keys)[..] {
        text = without(&text, spans);
        let fields = yaml::read(0, &text).unwrap_or_default().into_iter();
        let empty = fields.filter(|field| !field.is_quoted && ["", "~"].contains(&&*field.value));
        keys = empty.map(|field| field.key).collect();
    }
    text
}

/// The lines that define one of these keys, flat or nested, and nothing else.
fn yaml_lines(text: &str, keys: &[String]) -> Vec<Range<usize>> {
    let fields = yaml::read(0, text).unwrap_or_default();
    let (mut spans, mut rest, mut start) = (Vec::new(), &fields[..], 0);
    for line in text.split_inclusive('\n') {
        let end = start + line.len();
        let (own, later) = rest.split_at(rest.partition_point(|field| field.place.offset < end));
        if !line.trim().is_empty()
            && !own.is_empty()
            && own.iter().all(|field| keys.contains(&field.key))
        {
            spans.push(start..end);
        }
        (rest, start) = (later, end);
    }
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(names: &[&str]) -> Vec<String> {
        names.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn removes_only_the_named_properties() {
        let other = "<!-- <property><name>a</name></property> --><property name='ab' value='é'/>";
        let old = format!(
            "<?xml version='1.0' encoding='GBK'?>\n<configuration><property>\n<name> a </name>\
             <value>1</value><final>true</final></property>{other}<property name='a' value='2'/>\
             </configuration>"
        );
        let new = without(&old, &xml_elements(&old, &keys(&["a"])));
        assert_eq!(new, format!("\n<configuration>\n{other}</configuration>"));
    }

    #[test]
    fn removes_continued_and_repeated_lines() {
        let old = "a = 1,\\\n  2\nab=3\n# a=4\na=\\\n\nb=6\na: 5";
        assert_eq!(without(old, &plain_lines(old, &keys(&["a"]))), "\n\nab=3\n# a=4\n\n\nb=6\n");
    }

    #[test]
    fn removes_nested_yaml_keys_but_not_their_neighbours() {
        let old = "a:\n  b: 1\n  c: 2\nd:\n  e:\n    x: 3\nf: {g: 4, h: 5}\n";
        let new = without_yaml_keys(old.to_string(), keys(&["a.b", "d.e.x", "f.g"]));
        assert_eq!(new, "a:\n\n  c: 2\n\n\n\nf: {g: 4, h: 5}\n");
    }
}
