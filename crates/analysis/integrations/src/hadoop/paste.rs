//! Pastes properties into site files.

use hadr_import::formats::{text, xml};
use hadr_import::hadoop::flags::{CORE_SITE, ENV_FILE, HDFS_RBF_SITE, HDFS_SITE};
use hadr_import::importer::pasting::{Snapshot, plain_lines, without, xml_elements};
use hadr_import::{FileFlag, Paste};
use hadr_scenario::syntax::diagnostic::Diagnostic;

/// HDFS's daemons read these as one configuration.
const HADOOP: [FileFlag; 3] = [CORE_SITE, HDFS_SITE, HDFS_RBF_SITE];

/// Hadoop reads a last resource as it reads the end of the one before. A separate resource also
/// suits an export or a saved `/conf` page, which has no such end.
pub(crate) fn paste_properties(
    files: &mut Snapshot,
    flag: FileFlag,
    fragment: Paste<'_>,
) -> Result<(), Diagnostic> {
    let resource = format!("<configuration>\n{}</configuration>\n", fragment.text);
    let keys = names(&resource);
    let is_included = |path: &&String| files.inputs.flags().all(|(_, given)| given != *path);
    let mut paths = Vec::from_iter(files.contents.keys().filter(is_included).cloned());
    paths.extend(files.paths(&[flag]));
    paths.extend(files.paths(if HADOOP.contains(&flag) { &HADOOP } else { &[] }));
    for path in paths {
        let Some(old) = files.text(&path).ok().filter(|old| text::is_xml(old)) else { continue };
        files.contents.insert(path, without(&old, &xml_elements(&old, &keys)).into_bytes());
    }

    // A container's variables override its files.
    let prefix = format!("{}_", fragment.file.to_uppercase());
    let variables = Vec::from_iter(keys.iter().map(|key| format!("{prefix}{key}")));
    for path in files.paths(&[ENV_FILE]) {
        let old = files.text(&path)?;
        files.contents.insert(path, without(&old, &plain_lines(&old, &variables)).into_bytes());
    }
    files.add(flag, Paste { text: &resource, ..fragment });
    Ok(())
}

fn names(xml: &str) -> Vec<String> {
    let properties = xml::parse(0, xml).map(xml::properties).unwrap_or_default();
    properties.into_iter().map(|property| property.name).collect()
}
