//! Resolves the names by which containers reach each other.
//!
//! A container has several names, and the name of a Service or a scaled Compose service stands for
//! all its replicas.

use std::collections::{BTreeMap, BTreeSet};

use hadr_scenario::syntax::diagnostic::Diagnostic;

use super::service::{Platform, Service, Value, plain_name};
use crate::formats::host_files::{is_address, is_loopback};
use crate::host_and_port;
use crate::inventory::hosts::NAMES_MAX;

#[derive(Default)]
pub struct Directory {
    hosts: BTreeMap<String, Vec<String>>,
    /// The replica counts of Kubernetes workloads, by name.
    replicas: BTreeMap<String, usize>,
    /// The Compose file of each container.
    projects: BTreeMap<String, String>,
}

/// Whether the name means "this container".
pub fn is_own_address(host: &str) -> bool {
    is_loopback(host) || ["", "0.0.0.0", "::"].contains(&host)
}

/// The host in an address such as `1@host:9093` or `thrift://host:9083/path`.
pub fn host_of(address: &str) -> &str {
    let address = address.split_once("://").map_or(address, |(_, rest)| rest);
    let address = address.split('/').next().unwrap_or_default();
    host_and_port(address.rsplit('@').next().unwrap_or_default()).0
}

/// The hosts in a list of addresses.
pub fn hosts_in(list: &str) -> impl Iterator<Item = &str> {
    list.split([',', ';']).filter(|item| !item.trim().is_empty()).map(host_of)
}

impl Directory {
    pub(crate) fn of(services: &[Service]) -> Directory {
        let mut directory = Directory::default();
        for service in services {
            for name in &service.aliases {
                let hosts = directory.hosts.entry(name.to_lowercase()).or_default();
                // The containers of one pod have the same hosts.
                if service.hosts.first().is_some_and(|first| !hosts.contains(first)) {
                    hosts.extend(service.hosts.iter().take(NAMES_MAX - hosts.len()).cloned());
                }
            }
            if service.platform == Platform::Kubernetes {
                directory.replicas.insert(service.name.clone(), service.hosts.len());
            } else {
                let project = |host: &String| (host.clone(), service.place.file.to_string());
                directory.projects.extend(service.hosts.iter().map(project));
            }
        }
        for host in services.iter().flat_map(|service| &service.hosts) {
            directory.hosts.insert(host.clone(), vec![host.clone()]);
        }
        directory
    }

    /// The hosts of the containers that have this name.
    pub fn resolve(&self, name: &str) -> &[String] {
        let name = name.trim().to_lowercase();
        let label = name.split('.').next().filter(|_| !is_address(&name));
        self.hosts.get(&name).or_else(|| self.hosts.get(label?)).map_or(&[], Vec::as_slice)
    }

    pub fn is_name_of(&self, name: &str, host: &str) -> bool {
        self.resolve(name) == [host]
    }

    /// Lists the replicas in place of each name that stands for several.
    pub fn expand(&self, list: &str) -> String {
        // ZooKeeper's chroot follows the last address.
        let end = if list.contains("://") { None } else { list.find('/') };
        let (addresses, chroot) = list.split_at(end.unwrap_or(list.len()));
        let mut expanded = Vec::new();
        for address in addresses.split(',') {
            let name = host_of(address);
            match self.resolve(name) {
                hosts @ [_, _, ..] if expanded.len() <= NAMES_MAX && address.len() <= 300 => {
                    expanded.extend(hosts.iter().map(|host| address.replacen(name, host, 1)));
                }
                _ => expanded.push(address.to_string()),
            }
        }
        expanded.join(",") + chroot
    }

    /// Rejects a member of a quorum that its StatefulSet does not start. It would be simulated as a
    /// working server.
    pub fn check_members(&self, list: &Value) -> Result<(), Diagnostic> {
        for host in hosts_in(&list.text).filter(|host| self.resolve(host).is_empty()) {
            let pod = host.split('.').next().unwrap_or_default();
            if let Some((name, index)) = pod.rsplit_once('-')
                && let (Some(count), Ok(index)) = (self.replicas.get(name), index.parse::<u16>())
            {
                let message = format!("{name}-{index} is listed, but {name} has replicas: {count}");
                return Err(list.place.error(message, "make the list and the count agree"));
            }
        }
        Ok(())
    }

    /// Rejects a voter that is missing from the Compose file that has several of the others. A
    /// cluster on several machines has one voter in each file, or lists full names or addresses.
    pub(crate) fn check_voters(&self, voters: &[(&Value, &str)]) -> Result<(), Diagnostic> {
        let hosts = BTreeSet::from_iter(voters.iter().flat_map(|(_, host)| self.resolve(host)));
        let projects = Vec::from_iter(hosts.into_iter().filter_map(|host| self.projects.get(host)));
        let is_shared = BTreeSet::from_iter(&projects).len() < projects.len();
        let is_service = |host: &str| plain_name(host) == host && !host.contains('.');
        let is_missing =
            |host| self.resolve(host).is_empty() && is_service(host) && !is_own_address(host);
        match voters.iter().find(|(_, host)| is_shared && is_missing(host)) {
            Some((list, host)) => Err(list.place.error(
                format!("{host} is listed as a voter, but no container has that name"),
                "add its service, remove it from the list, or pass its Compose file too",
            )),
            None => Ok(()),
        }
    }

    /// Each host, followed by its other names and by the longer forms that occur in `texts`.
    pub(crate) fn aliases<'a>(&'a self, texts: impl Iterator<Item = &'a str>) -> Vec<Vec<String>> {
        let is_separator = |c: char| !c.is_ascii_alphanumeric() && !"._-".contains(c);
        let words = texts.flat_map(|text| text.split(is_separator)).filter(|it| it.contains('.'));
        let mut names: BTreeMap<&String, BTreeSet<String>> = BTreeMap::new();
        for name in self.hosts.keys().map(String::as_str).chain(words) {
            if let [host] = self.resolve(name) {
                names.entry(host).or_default().insert(name.to_lowercase());
            }
        }
        let row = |(host, names): (&String, _)| [host.clone()].into_iter().chain(names).collect();
        names.into_iter().map(row).collect()
    }
}
