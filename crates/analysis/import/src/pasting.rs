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

use crate::copies::CheckedCopy;
use crate::elasticsearch::NODE_FILE;
use crate::flags::{
    CLUSTER_EXPORT, CORE_SITE, ENV_FILE, HBASE_SITE, HDFS_RBF_SITE, HDFS_SITE, HIVE_SITE,
    IMPALA_FLAGS, YARN_SITE, ZOO_CFG,
};
use crate::kafka::{PRODUCER, SERVER};
use crate::krb5::KRB5_CONF;
use crate::{FileFlag, Importer, Inputs, PathImport, impala_defaults, text, xml, yaml};

/// The standard name of each file that takes fragments.
const FILES: [(&str, FileFlag); 11] = [
    ("core-site.xml", CORE_SITE),
    ("hdfs-site.xml", HDFS_SITE),
    ("yarn-site.xml", YARN_SITE),
    ("hbase-site.xml", HBASE_SITE),
    ("hive-site.xml", HIVE_SITE),
    ("zoo.cfg", ZOO_CFG),
    ("server.properties", SERVER),
    ("producer.properties", PRODUCER),
    ("impala.flags", IMPALA_FLAGS),
    ("elasticsearch.yml", NODE_FILE),
    ("krb5.conf", KRB5_CONF),
];
/// HDFS's daemons read these as one configuration.
const HADOOP: [FileFlag; 3] = [CORE_SITE, HDFS_SITE, HDFS_RBF_SITE];

const KRB5_SECTION: &str = "[libdefaults]\n";

/// A fragment, which replaces all other definitions of its keys.
#[derive(Clone, Copy, Debug)]
pub struct Paste<'a> {
    /// The standard name of the file that takes it, such as `hdfs-site.xml`.
    pub file: &'a str,
    pub text: &'a str,
}

/// The files of an import.
#[derive(Clone)]
pub(crate) struct Snapshot {
    inputs: Inputs,
    contents: BTreeMap<String, Vec<u8>>,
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
    let mut files = import.files.clone();
    for fragment in fragments {
        files.paste(*fragment)?;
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
    fn paths(&self, flags: &[FileFlag]) -> Vec<String> {
        flags.iter().flat_map(|flag| self.inputs.paths(flag)).map(str::to_string).collect()
    }

    fn text(&self, path: &str) -> Result<String, Diagnostic> {
        text::read(path, self)
    }

    /// Adds a file that takes precedence over the others of its kind.
    fn add(&mut self, flag: FileFlag, name: &str, text: String) {
        let path = format!("(pasted)/{name}");
        self.inputs.add(flag.name, &path);
        self.contents.insert(path, text.into_bytes());
    }

    fn paste(&mut self, fragment: Paste<'_>) -> Result<(), Diagnostic> {
        let Paste { file, text: new } = fragment;
        let Some(&(_, flag)) = FILES.iter().find(|(name, _)| *name == file) else {
            return Err(Diagnostic::of_file(file, "fragments cannot be pasted into this file"));
        };
        if file.ends_with(".xml") {
            return self.paste_properties(flag, fragment);
        }

        let keys =
            Vec::from_iter(crate::properties::effective(0, new).into_iter().map(|line| line.key));
        let mut is_pasted = false;
        for path in self.paths(&[flag]) {
            let old = self.text(&path)?;
            // This is a shell script, in which a flag cannot have its own line.
            if flag == IMPALA_FLAGS && impala_defaults::is_defaults_file(&old) {
                continue;
            }
            let rest = match flag == NODE_FILE {
                true => without_yaml_keys(old, keys.clone()),
                false => without(&old, &plain_lines(&old, &keys)),
            };
            let text = match rest.split_once(KRB5_SECTION).filter(|_| flag == KRB5_CONF) {
                Some((before, after)) => format!("{before}{KRB5_SECTION}{new}{after}"),
                None => format!("{rest}\n{new}"),
            };
            self.contents.insert(path, text.into_bytes());
            is_pasted = true;
        }

        if is_pasted {
            return Ok(());
        }
        // The fragment alone would pass for the whole configuration of ZooKeeper or a broker.
        match (flag, self.paths(&[CLUSTER_EXPORT]).is_empty()) {
            (ZOO_CFG | SERVER, true) => {
                return Err(Diagnostic::of_file(file, "not among the imported files"));
            }
            (SERVER, false) => self.inputs.broker_fragment = Some(new.to_string()),
            _ => self.add(flag, file, new.to_string()),
        }
        Ok(())
    }

    /// Hadoop reads a last resource as it reads the end of the one before. A separate resource also
    /// suits an export or a saved `/conf` page, which has no such end.
    fn paste_properties(&mut self, flag: FileFlag, fragment: Paste<'_>) -> Result<(), Diagnostic> {
        let resource = format!("<configuration>\n{}</configuration>\n", fragment.text);
        let keys = names(&resource);
        let is_included = |path: &&String| self.inputs.flags().all(|(_, given)| given != *path);
        let mut paths = Vec::from_iter(self.contents.keys().filter(is_included).cloned());
        paths.extend(self.paths(&[flag]));
        paths.extend(self.paths(if HADOOP.contains(&flag) { &HADOOP } else { &[] }));
        for path in paths {
            let Some(old) = self.text(&path).ok().filter(|old| text::is_xml(old)) else { continue };
            self.contents.insert(path, without(&old, &xml_elements(&old, &keys)).into_bytes());
        }

        // A container's variables override its files.
        let prefix = format!("{}_", fragment.file.to_uppercase());
        let variables = Vec::from_iter(keys.iter().map(|key| format!("{prefix}{key}")));
        for path in self.paths(&[ENV_FILE]) {
            let old = self.text(&path)?;
            self.contents.insert(path, without(&old, &plain_lines(&old, &variables)).into_bytes());
        }
        self.add(flag, fragment.file, resource);
        Ok(())
    }
}

fn names(xml: &str) -> Vec<String> {
    let properties = xml::parse(0, xml).map(xml::properties).unwrap_or_default();
    properties.into_iter().map(|property| property.name).collect()
}

/// Removes `spans`, which are in order, but keeps the numbers of all lines.
fn without(text: &str, spans: &[Range<usize>]) -> String {
    let (mut kept, mut end) = (String::new(), 0);
    for span in spans {
        kept.push_str(&text[end..span.start]);
        kept.extend(text[span.clone()].matches('\n'));
        end = span.end;
    }
    kept + &text[end..]
}

/// The properties with these names, and the XML declaration, because the copy is in UTF-8.
fn xml_elements(text: &str, keys: &[String]) -> Vec<Range<usize>> {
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
fn plain_lines(text: &str, keys: &[String]) -> Vec<Range<usize>> {
    let lines = crate::properties::readable(0, text).into_iter();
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

/// Also removes the mappings that become empty, which Elasticsearch would reject.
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
