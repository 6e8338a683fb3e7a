//! Indexes the resources in Kubernetes manifests, and offers ConfigMap entries as files.

mod pod;

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::document::Node;
use super::loader::{Loader, Text};
use super::output::{Output, generated_path};
use super::service::{Platform, Service, Value, plain_name};
use super::settings::check_count;
use super::spelling::{Form, Target};
use super::{Expansion, UnusedConfigMap};
use crate::importer::Systems;

const WORKLOADS: [&str; 3] = ["StatefulSet", "Deployment", "DaemonSet"];
/// Resources that run nothing. Only their kinds are listed when they are left out.
const AUXILIARY: [&str; 17] = [
    "Secret",
    "Namespace",
    "ServiceAccount",
    "Role",
    "RoleBinding",
    "ClusterRole",
    "ClusterRoleBinding",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "PodSecurityPolicy",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "StorageClass",
    "Ingress",
    "ServiceMonitor",
    "PodMonitor",
    "CustomResourceDefinition",
];

#[derive(Clone, Copy)]
pub struct Resource<'a> {
    pub kind: &'a str,
    pub name: &'a str,
    /// Empty if the manifest leaves it to the command line.
    pub(crate) namespace: &'a str,
    pub node: &'a Node,
}

impl Resource<'_> {
    pub fn label(&self) -> String {
        format!("{} {}", plain_name(self.kind), plain_name(self.name))
    }

    pub fn is_beside(&self, other: &Resource<'_>) -> bool {
        self.namespace == other.namespace || self.namespace.is_empty() || other.namespace.is_empty()
    }
}

/// Derives a system's files from the custom resources of its Kubernetes operator.
#[derive(Clone, Copy, Debug)]
pub struct Operator {
    /// The start of the kinds that it reads.
    pub kind_prefix: &'static str,
    /// Its kinds that run nothing.
    pub auxiliary_kinds: &'static [&'static str],
    /// It is given the name of the cluster that the user selected.
    pub add: fn(&Resources<'_>, Option<&str>, &mut Output<'_>) -> Result<(), Diagnostic>,
}

/// The resources of each kind, in the order of the files.
pub struct Resources<'a>(BTreeMap<&'a str, Vec<Resource<'a>>>);

impl<'a> Resources<'a> {
    pub(crate) fn of(roots: &'a [Node], systems: &Systems) -> Result<Resources<'a>, Diagnostic> {
        let (mut kinds, mut places) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::new());
        let mut pending = Vec::from_iter(roots.iter().rev().map(|root| (root, "")));
        while let Some((node, implied)) = pending.pop() {
            let kind = node.get("kind").and_then(Node::text).unwrap_or(implied);
            // The items of a typed list such as `ConfigMapList` need not repeat their kind.
            if let Some(kind) = kind.strip_suffix("List") {
                pending.extend(node.items_at(&["items"]).iter().rev().map(|item| (item, kind)));
                continue;
            }
            let [name, namespace] = ["name", "namespace"].map(|it| node.text_at(&["metadata", it]));
            let resource = Resource { kind, name, namespace, node };
            let is_read = WORKLOADS.contains(&kind)
                || kind == "ConfigMap"
                || systems.operators().any(|operator| kind.starts_with(operator.kind_prefix));
            if let Some(first) =
                places.insert((kind, namespace, name), &node.place).filter(|_| is_read)
            {
                let (label, file, line) = (resource.label(), &first.file, first.line);
                let hint = "pass the files of one cluster, or the output of `kustomize build`";
                return Err(node.place.error(format!("{file}:{line} also defines {label}"), hint));
            }
            if crate::ENTRIES_MAX < places.len() {
                let message = format!("more than {} resources", crate::ENTRIES_MAX);
                return Err(node.place.error(message, "pass only the cluster's own resources"));
            }
            if !kind.is_empty() {
                kinds.entry(kind).or_default().push(resource);
            }
        }
        Ok(Resources(kinds))
    }

    pub fn of_kind(&self, kind: &str) -> &[Resource<'a>] {
        self.0.get(kind).map_or(&[], Vec::as_slice)
    }

    /// The containers of all workloads, and the variables of each ConfigMap.
    pub(crate) fn services(
        &self,
        loader: &Loader<'_>,
        expansion: &mut Expansion,
    ) -> Result<Vec<Service>, Diagnostic> {
        let mut services = Vec::new();
        for workload in WORKLOADS.iter().flat_map(|kind| self.of_kind(kind)) {
            let containers = pod::containers(workload, self, loader)?;
            if containers.is_empty() {
                expansion.left_out.push((workload.node.place.clone(), workload.label()));
            }
            services.extend(containers);
        }
        for map in self.of_kind("ConfigMap") {
            let mut service = Service::new(Platform::Detached, map.kind, map.name, &map.node.place);
            for (name, node) in map.node.entries_at(&["data"]) {
                let text = node.text().filter(|text| !text.starts_with('<'));
                text.into_iter()
                    .for_each(|it| service.set_variable(name, Value::new(it, &node.place)));
            }
            service.problem = check_count(service.variables.len(), &service.place).err();
            services.push(service);
        }
        Ok(services)
    }

    /// Adds each entry as a file, unless one of the `imported` services already uses it.
    pub(crate) fn add_config_maps(
        &self,
        imported: &[&Service],
        output: &mut Output<'_>,
    ) -> Result<(), Diagnostic> {
        let mut used = BTreeSet::new();
        for service in imported {
            used.extend(service.variables.values().map(|value| &value.place));
            used.extend(service.files.values().map(|file| &file.excerpt.start));
        }
        for map in self.of_kind("ConfigMap") {
            let (place, mut paths, mut is_used) = (&map.node.place, Vec::new(), false);
            let folder = plain_name(format!("{}.{}", map.name, map.namespace).as_str());
            for (name, node) in map.node.entries_at(&["data"]) {
                let file = Text::of_node(node, node.text().unwrap_or_default());
                is_used |= used.contains(&node.place) || used.contains(&file.excerpt.start);
                if name == plain_name(name) {
                    let path = generated_path(place, &folder, name);
                    output.add_copy(&path, None, &file, file.text.clone())?;
                    let form = Form::Entry { name: name.to_string(), path: path.clone() };
                    let (owner, place) = (map.label(), node.place.clone());
                    output.expansion.targets.push(Target { file: "", owner, place, form });
                    paths.push(path);
                }
            }
            if !is_used {
                let entries = map.node.entries_at(&["data"]);
                output.expansion.config_maps.push(UnusedConfigMap {
                    place: place.clone(),
                    label: map.label(),
                    paths,
                    entry_lines: entries.map(|(_, node)| node.place.line).collect(),
                });
            }
        }
        Ok(())
    }

    /// Lists the resources that nothing has read.
    pub(crate) fn name_others(&self, output: &mut Output<'_>) {
        let is_read = |kind| WORKLOADS.contains(kind) || ["ConfigMap", "Service"].contains(kind);

        for resource in self.0.iter().filter(|(kind, _)| !is_read(kind)).flat_map(|(_, all)| all) {
            let (label, place) = (resource.label(), resource.node.place.clone());
            let is_listed = |operator: Operator| operator.auxiliary_kinds.contains(&resource.kind);
            if AUXILIARY.contains(&resource.kind)
                || output.loader.systems.operators().any(is_listed)
            {
                output.remark(&place, "resources of these kinds are not read", resource.kind);
            } else if !output.handled.contains(&(label.clone(), place.clone())) {
                output.expansion.left_out.push((place, label));
            }
        }
    }
}
