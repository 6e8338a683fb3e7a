//! The versions that runs, manifests, shards and findings record.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::model::Registry;
use serde::Deserialize;
use serde_json::{Value, json};

/// Versions of the models in a registry.
pub fn model_versions(registry: &Registry) -> BTreeMap<String, String> {
    let systems = registry.systems().iter();
    systems.map(|system| (system.name.to_string(), system.model_version.to_string())).collect()
}

/// The versions of hadr and of its models.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Versions {
    pub version: String,
    models: BTreeMap<String, String>,
}

impl Versions {
    pub fn current(registry: &Registry) -> Versions {
        let version = env!("CARGO_PKG_VERSION").to_string();
        Versions { version, models: model_versions(registry) }
    }

    /// The versions that simulated a stored result. They are unknown if its fields are damaged.
    pub fn of(stored: &Value) -> Versions {
        Versions::deserialize(stored).unwrap_or_else(|_| Versions {
            version: "unknown".to_string(),
            models: BTreeMap::new(),
        })
    }

    /// Sets the fields `version` and `models`.
    pub fn write_to(&self, result: &mut Value) {
        result["version"] = json!(self.version);
        result["models"] = json!(self.models);
    }

    /// The name and both versions of everything that differs from `other`.
    pub fn differences<'a>(&'a self, other: &'a Versions) -> Vec<(String, [&'a str; 2])> {
        let names = BTreeSet::from_iter(self.models.keys().chain(other.models.keys()));
        let models = names.into_iter().map(|name| {
            let both = [self, other].map(|of| of.models.get(name).map_or("none", String::as_str));
            (format!("model {name}"), both)
        });
        let program = ("hadr".to_string(), [&*self.version, &*other.version]);
        [program].into_iter().chain(models).filter(|(_, [one, other])| one != other).collect()
    }
}
