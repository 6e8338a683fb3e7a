//! The model versions that manifests, shards and findings record.

use std::collections::BTreeMap;

use hadr_core::model::Registry;

/// Versions of the models in a registry.
pub(crate) fn model_versions(registry: &Registry) -> BTreeMap<String, String> {
    let systems = registry.systems().iter();
    systems.map(|system| (system.name.to_string(), system.model_version.to_string())).collect()
}
