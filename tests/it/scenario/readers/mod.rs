//! Tests importing and checking the forms in which operators hold their configuration.

mod commands;
mod containers;
mod coverage;
mod discovery;
mod elasticsearch;
mod exports;
mod formats;
mod hbase;
mod kafka;
mod krb5;
mod kubernetes;
mod malformed;
mod repeats;
mod secrets;
mod single_points;

use std::io::{Cursor, Write};
use std::sync::LazyLock;

use hadr_check::{CheckReport, Design, Origin};
use hadr_import::{FolderReader, Inputs, PathImport, import_paths};
use hadr_integrations::{IMPORTERS, check};
use hadr_scenario::Vocabulary;

use super::Files;

static VOCABULARY: LazyLock<Vocabulary> =
    LazyLock::new(|| Vocabulary::of(&hadr_integrations::registry()));

const DEPLOYMENT: &str = include_str!("../../../data/exports/deployment.json");
const BLUEPRINT: &str = include_str!("../../../data/exports/blueprint.json");
const FULL_DEPLOYMENT: &str = include_str!("../../../data/exports/deployment-all-services.json");
const FULL_BLUEPRINT: &str = include_str!("../../../data/exports/blueprint-all-services.json");
const ZOO: &str = "dataDir=/zk\ninitLimit=10\nsyncLimit=5\n";
const SERVERS: &str = "server.1=m1:2888:3888\nserver.2=m2:2888:3888\nserver.3=m3:2888:3888\n";
const IMPALA: &str = r#"HOST=m1 # the statestore
export IMPALA_CATALOG_ARGS=' -enable_catalogd_ha'
IMPALA_STATE_STORE_ARGS="-statestore_max_missed_heartbeats ${MISSED:-4} $EXTRA"
IMPALA_SERVER_ARGS=" \
    -state_store_host=${HOST}"
"#;
const SESSION: &str = "ha.zookeeper.session-timeout.ms";

/// A working HA cluster on three hosts.
const CLUSTER: [(&str, &str); 12] = [
    ("fs.defaultFS", "hdfs://ns"),
    ("ha.zookeeper.quorum", "m1:2181,m2:2181,m3:2181"),
    ("dfs.nameservices", "ns"),
    ("dfs.ha.namenodes.ns", "nn1,nn2"),
    ("dfs.namenode.rpc-address.ns.nn1", "m1:8020"),
    ("dfs.namenode.rpc-address.ns.nn2", "m2:8020"),
    ("dfs.namenode.shared.edits.dir", "qjournal://m1:8485;m2:8485;m3:8485/edits"),
    ("dfs.namenode.name.dir", "/nn"),
    ("dfs.journalnode.edits.dir", "/jn"),
    ("dfs.ha.automatic-failover.enabled", "true"),
    ("dfs.ha.fencing.methods", "shell(/bin/true)"),
    (
        "dfs.client.failover.proxy.provider.ns",
        "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider",
    ),
];

fn xml(properties: &[(&str, &str)]) -> String {
    let rows = properties.iter().map(|(name, value)| {
        format!("<property><name>{name}</name><value>{value}</value></property>\n")
    });
    format!("<configuration>\n{}</configuration>\n", String::from_iter(rows))
}

/// The cluster's site file with `changes`, which start on line 2.
fn site(changes: &[(&str, &str)]) -> String {
    let kept = CLUSTER.iter().filter(|(name, _)| changes.iter().all(|change| change.0 != *name));
    xml(&Vec::from_iter(changes.iter().chain(kept).copied()))
}

fn zip(files: &[(&str, &str)]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        writer.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
        writer.write_all(text.as_bytes()).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

fn tar(files: &[(&str, &str)]) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    for (name, text) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        builder.append_data(&mut header, name, text.as_bytes()).unwrap();
    }
    builder.into_inner().unwrap()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

impl FolderReader for Files {
    fn files_below(&self, path: &str) -> Result<Option<Vec<(String, u64)>>, String> {
        let files = self.0.iter().map(|(name, bytes)| (name.clone(), bytes.len() as u64));
        Ok((path == ".").then(|| files.collect()))
    }
}

#[derive(Debug)]
struct Checked {
    import: PathImport,
    report: CheckReport,
}

impl Checked {
    fn rules(&self) -> Vec<&str> {
        self.report.findings.iter().map(|finding| finding.rule.id).collect()
    }

    /// The `file:line` of the rule's finding.
    #[track_caller]
    fn location(&self, rule: &str) -> String {
        let finding = self.report.findings.iter().find(|finding| finding.rule.id == rule);
        let at = finding.and_then(|finding| finding.at.as_ref());
        let at = at.unwrap_or_else(|| panic!("no {rule} in {:?}", self.rules()));
        format!("{}:{}", at.file, at.line)
    }

    /// The fix in the rule's first finding.
    #[track_caller]
    fn fix(&self, rule: &str) -> &str {
        let finding = self.report.findings.iter().find(|finding| finding.rule.id == rule);
        &finding.unwrap_or_else(|| panic!("no {rule} in {:?}", self.rules())).instead
    }

    fn unassessed(&self) -> Vec<&str> {
        self.import
            .coverage
            .unassessed
            .iter()
            .map(|service| service.name.english.as_str())
            .collect()
    }

    /// Each role with assumed servers, and their number.
    fn assumed(&self) -> Vec<(&str, usize)> {
        self.import.coverage.assumed.iter().map(|it| (it.role, it.hosts.len())).collect()
    }

    /// The scenario, which includes the notes.
    fn toml(&self) -> &str {
        &self.import.imported.toml
    }
}

/// Imports and checks. Panics if the imported scenario does not load.
fn run(paths: &[&str], inputs: &Inputs, files: &Files) -> Result<Checked, String> {
    let paths = Vec::from_iter(paths.iter().map(ToString::to_string));
    let import = import_paths(IMPORTERS, &paths, inputs, files, &VOCABULARY)
        .map_err(|error| error.to_string())?;
    let scenario = &crate::field::read(&import.imported, &[], &VOCABULARY).unwrap();
    let said = &import.imported.said;
    let report = check(&Design { scenario, said, words: &VOCABULARY, origin: Origin::Upstream });
    Ok(Checked { import, report })
}

fn folder(files: &[(&str, &str)]) -> Result<Checked, String> {
    run(&["."], &Inputs::default(), &Files::of(files))
}

/// Imports a folder with the cluster's site file and `files`.
fn beside_site(files: &[(&str, &str)]) -> Result<Checked, String> {
    folder(&[&[("hdfs-site.xml", &*site(&[]))], files].concat())
}

fn file(name: &str, bytes: impl Into<Vec<u8>>) -> Result<Checked, String> {
    run(&[name], &Inputs::default(), &Files([(name.to_string(), bytes.into())].into()))
}

fn flagged(flag: &'static str, text: &str) -> Result<Checked, String> {
    let mut inputs = Inputs::default();
    inputs.add(flag, "file");
    run(&[], &inputs, &Files::of(&[("file", text)]))
}

#[track_caller]
fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "no {part:?} in:\n{text}");
}

#[track_caller]
fn assert_refused(result: Result<Checked, String>, part: &str) {
    assert_contains(&result.map(|checked| checked.report.design).expect_err(part), part);
}
