//! The versions that runs, manifests, shards and findings record.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::sync::OnceLock;

use hadr_core::engine::digest::Digest;
use hadr_core::model::Registry;
use serde::Deserialize;
use serde_json::{Value, json};

/// Versions of the models in a registry.
pub(crate) fn model_versions(registry: &Registry) -> BTreeMap<String, String> {
    let systems = registry.systems().iter();
    systems.map(|system| (system.name.to_string(), system.model_version.to_string())).collect()
}

/// A hash of the running executable, which distinguishes builds of one version.
pub(crate) fn program_hash() -> Option<u64> {
    static HASH: OnceLock<Option<u64>> = OnceLock::new();
    *HASH.get_or_init(|| {
        // On Linux, the first path opens this program even if its file has been replaced.
        let file = File::open("/proc/self/exe").or_else(|_| File::open(std::env::current_exe()?));
        let (file, mut piece, mut digest) = (file.ok()?, Vec::new(), Digest::default());
        // In pieces, because it is larger than a typical campaign's memory.
        while 0 < (&file).take(1 << 20).read_to_end(&mut piece).ok()? {
            digest = digest.with(&piece);
            piece.clear();
        }
        Some(digest.0)
    })
}

/// The versions of hadr and of its models.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct Versions {
    pub(crate) version: String,
    models: BTreeMap<String, String>,
}

/// The models of release 0.1.0, whose run.json does not record them.
const FIRST_RELEASE: [(&str, u32); 11] = [
    ("dns", 3),
    ("hdfs", 23),
    ("hms", 13),
    ("impala", 14),
    ("keepalived", 3),
    ("kudu", 10),
    ("proxy", 4),
    ("rdbms", 11),
    ("sites", 6),
    ("workloads", 1),
    ("zookeeper", 12),
];

impl Versions {
    pub(crate) fn current(registry: &Registry) -> Versions {
        let version = env!("CARGO_PKG_VERSION").to_string();
        Versions { version, models: model_versions(registry) }
    }

    /// The versions that simulated a stored result.
    pub(crate) fn of(stored: &Value) -> Versions {
        Versions::deserialize(stored).unwrap_or_else(|_| Versions {
            version: "0.1.0".to_string(),
            models: FIRST_RELEASE.map(|(name, at)| (name.to_string(), at.to_string())).into(),
        })
    }

    /// Sets the fields `version` and `models`.
    pub(crate) fn write_to(&self, result: &mut Value) {
        result["version"] = json!(self.version);
        result["models"] = json!(self.models);
    }

    /// The name and both versions of everything that differs from `other`.
    pub(crate) fn differences<'a>(&'a self, other: &'a Versions) -> Vec<(String, [&'a str; 2])> {
        let names = BTreeSet::from_iter(self.models.keys().chain(other.models.keys()));
        let models = names.into_iter().map(|name| {
            let both = [self, other].map(|of| of.models.get(name).map_or("none", String::as_str));
            (format!("model {name}"), both)
        });
        let program = ("hadr".to_string(), [&*self.version, &*other.version]);
        [program].into_iter().chain(models).filter(|(_, [one, other])| one != other).collect()
    }
}
