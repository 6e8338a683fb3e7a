//! The paths that a DistCp job leaves out.
//!
//! Upstream: Hadoop `DistCp -filters`, `RegexCopyFilter`, `DistCpSync.getAllDiffs` (3.4.1). A
//! filter hides deletions as well as new files. Simulated paths are numbers, so a filter names a
//! kind of data instead of giving a regular expression.

use hadr_core::engine::config::Config;
use hadr_core::model::{Placed, Population};
use hadr_core::{key_table, mutation};

use super::HADR_DISTCP_SOURCE;
use crate::api::client_namenode::FilePath;
use crate::keys::HADOOP_3_4;
use crate::protocol::namenode::namespace::Name;
use crate::protocol::namenode::trash::is_trash;

key_table! {
    /// The data that DistCp leaves out, separated by commas: `hbase` (HBase's root directory) and
    /// `streams` (the directories of streaming writers). The trash is always left out.
    HADR_DISTCP_FILTERS: &'static str {
        name: "hadr.distcp.filters",
        unit: Plain,
        default: &[(HADOOP_3_4, "hbase")],
        sweep: ("hbase", "hbase,streams"),
        mechanism: "hdfs/distcp",
    }
}

const HBASE_ROOT: u64 = 1 << 61;
const KIND_SHIFT: u32 = 56;
/// The bits of an HBase directory that its kind and id may use.
const BELOW_HBASE_ROOT: u64 = 0xf << KIND_SHIFT | ((1 << 48) - 1);

/// A directory below `hbase.rootdir`. `kind` must be less than 16, and `id` less than 2^48.
pub const fn hbase_directory(kind: u64, id: u64) -> u64 {
    HBASE_ROOT | kind << KIND_SHIFT | id
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Filters {
    excludes_hbase: bool,
    directories: Vec<u64>,
}

/// Whether the filters list `hbase` and `streams`.
fn parse(config: &Config) -> Result<(bool, bool), String> {
    let (mut hbase, mut streams) = (false, false);
    let list = config.get(HADR_DISTCP_FILTERS);
    for name in list.split(',').map(str::trim).filter(|name| !name.is_empty()) {
        match name {
            "hbase" => hbase = true,
            "streams" => streams = true,
            _ => {
                let key = HADR_DISTCP_FILTERS.name;
                return Err(format!("{key}: unknown filter {name}; expected hbase or streams"));
            }
        }
    }
    Ok((hbase, streams))
}

impl Filters {
    pub(crate) fn of(job: &Placed, population: &Population) -> Result<Filters, String> {
        let (lists_hbase, lists_streams) = parse(&job.config)?;
        let source = job.config.get(HADR_DISTCP_SOURCE);
        let is_on_source = |master: &Placed| {
            let namenodes = population.serving_or_first("namenode", master.group.as_deref());
            namenodes.first().is_some_and(|namenode| namenode.group.as_ref() == Some(&source))
        };
        let masters = || population.of_role("hbase-master");
        if !lists_hbase && masters().any(is_on_source) {
            return Err(format!(
                "a copy of a running HBase's files is not a usable cluster; add hbase to {}, and \
                 use the role hbase-replication",
                HADR_DISTCP_FILTERS.name
            ));
        }

        // Each writer has a directory of its own.
        let writers = population.of_role("hdfs-stream-client").filter(|_| lists_streams);
        Ok(Filters {
            excludes_hbase: mutation!(
                "sites/distcp-copies-hbase",
                masters().next().is_some(),
                false
            ),
            directories: writers.map(|writer| writer.process.0.into()).collect(),
        })
    }

    /// `CopyFilter.shouldCopy`.
    pub(crate) fn should_copy(&self, FilePath { directory, .. }: FilePath) -> bool {
        let is_hbase = directory & !BELOW_HBASE_ROOT == HBASE_ROOT;
        !(is_trash(Name(directory))
            || self.excludes_hbase && is_hbase
            || self.directories.contains(&directory))
    }
}
