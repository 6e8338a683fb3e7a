//! Tests of scenario loading and import, with in-memory files and a vocabulary independent of the
//! registry.

mod aliases;
mod diagnostics;
mod docs;
mod import;
mod import_quirks;
mod import_routing;
pub(crate) mod import_stack;
mod malformed;
mod overlays;
mod readers;
mod schema;
mod semantics;

use std::collections::BTreeMap;

use hadr_core::rpc::hadoop_ipc_keys;
use hadr_hdfs as hdfs;
use hadr_scenario::vocabulary::{
    CommandInfo, NameInfo, RoleInfo, Section, SelectorInfo, ServiceInfo, SizeInfo, Vocabulary,
};
use hadr_scenario::{Diagnostic, Document, FileReader, Loaded, Scenario, load};
use hadr_zookeeper as zookeeper;

/// In-memory files by path.
pub(crate) struct Files(pub(crate) BTreeMap<String, Vec<u8>>);

impl Files {
    pub(crate) fn of(files: &[(&str, &str)]) -> Files {
        let bytes = |text: &str| text.as_bytes().to_vec();
        Files(files.iter().map(|(path, text)| ((*path).to_string(), bytes(text))).collect())
    }
}

impl FileReader for Files {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        self.0.get(path).cloned().ok_or_else(|| "no such file".to_string())
    }
}

pub(crate) fn test_vocabulary() -> Vocabulary {
    let role = |name, short, beside, family| RoleInfo {
        name,
        short,
        beside,
        family,
        is_client: name == "hdfs-client",
        meaning: "",
    };
    let hadoop = "hadoop";
    let profiles = &[hdfs::keys::HADOOP_3_4, hdfs::keys::HADOOP_3_3];
    let section =
        |name, family, keys: &'static [&'static dyn hadr_core::engine::config::Key], profiles| {
            Section { name, family, keys, profiles, patched: &[] }
        };
    Vocabulary {
        facts: hadr_integrations::registry().facts().clone(),
        key_index: Default::default(),
        phases: Vec::new(),
        parts: Vec::new(),
        roles: vec![
            role("zookeeper", "zk", None, "zookeeper"),
            role("journalnode", "jn", None, hadoop),
            role("namenode", "nn", None, hadoop),
            role("zkfc", "zkfc", Some("namenode"), hadoop),
            role("secondary-namenode", "snn", None, hadoop),
            role("filer", "nfs", None, hadoop),
            role("hdfs-client", "client", None, hadoop),
        ],
        selectors: vec![
            SelectorInfo {
                name: "active-namenode",
                role: "namenode",
                is_minority: false,
                is_drawn: false,
                is_expendable: false,
                is_leader: true,
                meaning: "",
            },
            SelectorInfo {
                name: "zk-leader",
                role: "zookeeper",
                is_minority: false,
                is_drawn: false,
                is_expendable: false,
                is_leader: true,
                meaning: "",
            },
            SelectorInfo {
                name: "jn-minority",
                role: "journalnode",
                is_minority: true,
                is_drawn: true,
                is_expendable: false,
                is_leader: false,
                meaning: "",
            },
        ],
        marks: ["qjm/accept-recovery:sent", "engine/disk-write"]
            .map(|name| NameInfo { name, meaning: "" })
            .to_vec(),
        notes: vec![NameInfo { name: "zkfc/fenced", meaning: "" }],
        messages: ["QJournalProtocol.journal", "ClientProtocol.mkdirs"]
            .map(str::to_string)
            .to_vec(),
        services: vec![ServiceInfo {
            name: "hdfs-meta-write",
            client: "hdfs-client",
            needs: "namenode",
            operations: &["mkdir", "create"],
            meaning: "",
        }],
        commands: vec![
            CommandInfo { name: "haadmin-failover", tried: ("", &[]) },
            CommandInfo { name: "haadmin-transition-to-active", tried: ("", &[]) },
        ],
        sizes: vec![SizeInfo { name: "namespace-files", stock: 1_000_000, meaning: "" }],
        sections: vec![
            section("core", hadoop, hadoop_ipc_keys::ALL, profiles),
            section("hdfs", hadoop, hdfs::keys::ALL, profiles),
            section(
                "zookeeper",
                "zookeeper",
                zookeeper::keys::ALL,
                &[zookeeper::keys::ZOOKEEPER_3_8],
            ),
        ],
        bugs: vec![NameInfo { name: "HDFS-3845", meaning: "" }],
    }
}

pub(crate) fn read(text: &str) -> Result<Loaded, Diagnostic> {
    load("a.toml", &[], &Files::of(&[("a.toml", text)]), &test_vocabulary())
}

pub(crate) fn scenario(text: &str) -> Scenario {
    match read(text).unwrap_or_else(|diagnostic| panic!("{diagnostic}")).document {
        Document::Scenario(scenario) => *scenario,
        Document::Disaster(disaster) => panic!("a disaster: {disaster:?}"),
    }
}

/// A standard small HDFS HA cluster.
pub(crate) const CLUSTER: &str = "
[topology.roles]
zookeeper = 3
journalnode = 3
namenode = 2
zkfc = 2
";
