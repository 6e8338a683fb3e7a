//! Writes an imported scenario as TOML, with each value's source line in a comment.
//!
//! The format is described in docs/reference/scenarios.md.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use hadr_core::engine::config::{Key, Unit, parse_duration};
use hadr_scenario::syntax::diagnostic::SourcePos;
use hadr_scenario::vocabulary::{Section, Vocabulary};

use super::cluster::{Cluster, NAMENODE, ZOOKEEPER, sanitize_name};
use super::datanodes::DATANODE;
use super::display::one_line;
use super::hive::DATABASE;
use super::hosts::HostTable;
use super::inputs::Inputs;
use super::inventory::Server;
use super::options::Line;
use super::stack::{CATALOGD, IMPALAD};
use super::yarn::{NODE_MANAGER, RESOURCE_MANAGER};

const POSTGRESQL: &str = "postgresql";

const GROUP_NAME: &str = "group_replication_group_name";

/// Collects the imported values of one configuration section.
pub(super) struct ImportedSection {
    pub(super) section: &'static str,
    pub(super) family: &'static str,
    pub(super) rows: BTreeMap<&'static str, &'static dyn Key>,
    profile: Option<&'static str>,
    found: Values,
    /// Values by role or process name.
    overrides: BTreeMap<String, Values>,
}

/// Values and source positions by key. Assumed values have no position.
type Values = BTreeMap<String, (String, Option<SourcePos>)>;

impl ImportedSection {
    pub(super) fn new(section: &Section) -> ImportedSection {
        let mut rows: BTreeMap<&'static str, &'static dyn Key> = BTreeMap::new();
        for key in section.keys.iter().copied() {
            rows.extend(key.deprecated().iter().map(|old| (*old, key)));
            rows.insert(key.name(), key);
        }
        let profile = section.profiles.first().map(|profile| profile.0);
        let (section, family) = (section.name, section.family);
        ImportedSection {
            section,
            family,
            rows,
            profile,
            found: Values::new(),
            overrides: BTreeMap::new(),
        }
    }

    pub(super) fn add(&mut self, name: String, value: String, place: SourcePos) {
        self.found.insert(name, (value, Some(place)));
    }

    pub(super) fn add_line(&mut self, name: String, value: String, line: &Line) {
        match &line.only {
            Some(target) => self.add_for(target.clone(), name, value, line.place),
            None => self.add(name, value, line.place),
        }
    }

    /// Where another file set the key to a different value, if one did.
    pub(super) fn conflicting_position(
        &self,
        name: &str,
        value: &str,
        at: SourcePos,
    ) -> Option<SourcePos> {
        let (before, place) = self.found.get(name)?;
        place.filter(|place| place.source != at.source && before != value)
    }

    pub(super) fn add_for(
        &mut self,
        target: String,
        name: String,
        value: String,
        place: SourcePos,
    ) {
        self.overrides.entry(target).or_default().insert(name, (value, Some(place)));
    }

    /// Restricts a globally enabled flag to `target`. Returns its position, or `None` if it was not
    /// enabled.
    pub(super) fn restrict_to(&mut self, name: &str, target: &str) -> Option<SourcePos> {
        self.found.get(name).filter(|(value, _)| value.eq_ignore_ascii_case("true"))?;
        let (value, place) = self.found.remove(name)?;
        self.add_for(target.to_string(), name.to_string(), value, place?);
        place
    }

    /// Sets a value unless the files already did.
    pub(super) fn assume(&mut self, name: &str, value: &str) {
        self.found.entry(name.to_string()).or_insert_with(|| (value.to_string(), None));
    }
}

pub(super) struct ScenarioWriter<'a> {
    pub(super) vocabulary: &'a Vocabulary,
    pub(super) cluster: &'a Cluster,
    pub(super) table: &'a HostTable,
    pub(super) at: &'a dyn Fn(SourcePos) -> String,
}

impl ScenarioWriter<'_> {
    pub(super) fn toml(
        &self,
        inputs: &Inputs,
        keys: &[ImportedSection],
        (notes, unused): (&[String], &[String]),
    ) -> String {
        let mut out = String::new();
        let paths: Vec<&str> = inputs.flags().map(|(_, path)| path).collect();
        let _ = writeln!(out, "# Imported from {}.", one_line(&paths.join(", ")));
        let _ = writeln!(
            out,
            "# Add [[fault]] entries, or pass this design to `hadr compare` with disasters."
        );
        for note in notes {
            let _ = writeln!(out, "# NOTE {}", one_line(note));
        }
        self.run(&mut out, keys);
        if let Some(count) = self.cluster.stored_applications {
            let _ = writeln!(out, "\n[sizes]\nyarn-stored-applications = {count} # a full store");
        }
        self.sites(&mut out);
        self.hosts(&mut out);
        out.extend(crate::kubernetes::restarts(self.cluster));
        if self.cluster.is_postgres {
            let (database, postgres) = (DATABASE, quoted(POSTGRESQL));
            let _ = writeln!(out, "\n[topology.replace]\n{database} = {postgres}");
        }
        // Group Replication exists only in MySQL, not in MariaDB.
        let has_group = keys.iter().any(|keys| keys.found.contains_key(GROUP_NAME));
        for keys in keys {
            let profile = match keys.family {
                "hadoop" => inputs.profile.as_deref().or(keys.profile),
                // Otherwise omit the profile, so that a design using this configuration keeps its
                // own.
                "mysql" => (has_group || self.cluster.is_mysql).then_some("mysql-8.4"),
                _ => keys.profile,
            };
            self.section(&mut out, keys, profile);
        }
        self.workload(&mut out);
        for name in &self.cluster.manual_actives {
            let name = quoted(name);
            let _ = writeln!(out, "\n[[fault]]\nkind = \"admin\"\ntarget = {name}\nat = \"0s\"");
            let _ =
                writeln!(out, "command = \"haadmin-transition-to-active\"\narguments = [{name}]");
        }
        if !unused.is_empty() {
            let _ = writeln!(out, "\n# Keys that the simulation does not use ({}):", unused.len());
        }
        for row in unused {
            let _ = writeln!(out, "#   {}", one_line(row));
        }
        out
    }

    fn run(&self, out: &mut String, keys: &[ImportedSection]) {
        let threshold =
            "outage_threshold = \"1500ms\" # clients retry a dead node for 1 s at times";
        let threshold = self.has_family("elasticsearch").then(|| threshold.to_string());
        let lines = Vec::from_iter(self.warm_up(keys).into_iter().chain(threshold));
        if !lines.is_empty() {
            let _ = writeln!(out, "\n[run]\n{}", lines.join("\n"));
        }
    }

    /// With DataNodes, the NameNodes start in safe mode, which outlasts the default warm-up.
    fn warm_up(&self, keys: &[ImportedSection]) -> Option<String> {
        if self.cluster.count(DATANODE) == 0 {
            return None;
        }
        let set = keys.iter().find_map(|keys| keys.found.get("dfs.namenode.safemode.extension"));
        let extension = set.and_then(|(value, _)| parse_duration(value, Some(Unit::Millis)).ok());
        let seconds = 30 + extension.map_or(0, |it| it.as_millis() / 1_000).clamp(30, 3_600);
        // HBase, and YARN with a state store in HDFS, start after safe mode.
        let waits = self.cluster.stored_applications.is_some() || self.has_family("hbase");
        let seconds = seconds + if waits { 30 } else { 0 };
        Some(format!("warm_up = \"{seconds}s\" # includes safe mode"))
    }

    fn sites(&self, out: &mut String) {
        let mut sites: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        let hosts = self.cluster.facts.hosts().iter();
        for (site, rack) in hosts.filter_map(|(host, _)| self.table.place(host)) {
            sites.entry(sanitize_name(site)).or_default().insert(rack_name(site, rack));
        }
        for (site, racks) in sites {
            let racks: Vec<String> = racks.iter().map(|rack| quoted(rack)).collect();
            let (site, racks) = (quoted(&site), racks.join(", "));
            let _ = writeln!(out, "\n[[topology.site]]\nname = {site}\nracks = [{racks}]");
        }
    }

    fn hosts(&self, out: &mut String) {
        for (host, runs) in self.cluster.facts.hosts() {
            let _ = writeln!(out, "\n[[topology.host]]\nname = {}", quoted(host));
            if let Some((site, rack)) = self.table.place(host) {
                let _ = writeln!(out, "rack = {}", quoted(&rack_name(site, rack)));
            }
            let runs: Vec<String> = runs.iter().map(entry).collect();
            let _ = writeln!(out, "runs = [\n    {},\n]", runs.join(",\n    "));
        }
        for (node, hosts) in self.cluster.facts.nodes().iter().filter(|(_, all)| 1 < all.len()) {
            let hosts = Vec::from_iter(hosts.iter().map(|host| quoted(&format!("host:{host}"))));
            let (node, hosts) = (quoted(node), hosts.join(", "));
            let _ = writeln!(out, "\n[[topology.domain]]\nname = {node}\nholds = [{hosts}]");
        }
    }

    fn section(&self, out: &mut String, keys: &ImportedSection, profile: Option<&str>) {
        // Clients read these keys, even if no server does.
        let is_embedded = ["hive", "kafka-client"].contains(&keys.family) && !keys.found.is_empty();
        if !self.has_family(keys.family) && !is_embedded {
            return;
        }
        let _ = writeln!(out, "\n[config.{}]", keys.section);
        if let Some(profile) = profile.map(|profile| profile) {
            let _ = writeln!(out, "profile = {} # provides the defaults", quoted(profile));
        }
        self.values(out, &keys.found);
        for (role, values) in &keys.overrides {
            let _ = writeln!(out, "\n[override.{role}]");
            self.values(out, values);
        }
    }

    fn values(&self, out: &mut String, values: &Values) {
        for (name, (value, place)) in values {
            let name = name;
            let at = place.map_or_else(|| "assumed".to_string(), |at| one_line(&(self.at)(at)));
            let _ = writeln!(out, "{} = {} # {at}", quoted(name), bare_or_quoted(value));
        }
    }

    fn has_family(&self, family: &str) -> bool {
        let mut runs = self.cluster.facts.servers().map(|(_, server)| server);
        let built_by = |role| match self.cluster.is_postgres && role == DATABASE {
            true => POSTGRESQL,
            false => role,
        };
        let role = |run: &Server| self.vocabulary.role(built_by(run.role));
        runs.any(|run| role(run).is_some_and(|role| role.family == family))
    }

    fn workload(&self, out: &mut String) {
        let groups = &self.cluster.groups;
        let has = |role| self.cluster.count(role) != 0;
        let mut needed: Vec<(&str, Option<&String>)> =
            groups.iter().map(|group| (NAMENODE, group.as_ref())).collect();
        needed.extend(
            groups.iter().filter(|_| has(DATANODE)).map(|group| (DATANODE, group.as_ref())),
        );
        let mut servers = self.cluster.facts.servers();
        let has_ensemble = servers.any(|(_, it)| it.role == ZOOKEEPER && !it.is_stand_in());
        if groups.is_empty() && has_ensemble && !has(RESOURCE_MANAGER) && !has("hbase-master") {
            needed.push((ZOOKEEPER, None));
        }
        let others = [DATABASE, IMPALAD, CATALOGD].into_iter().filter(|role| has(role));
        needed.extend(others.map(|role| (role, None)));
        needed.extend(self.cluster.kafka_with_clients.iter().map(|it| ("kafka-broker", Some(it))));
        for &role in &self.cluster.workload_roles {
            if needed.iter().all(|(known, _)| *known != role) {
                needed.push((role, None));
            }
        }
        for (needs, group) in needed {
            // SQL inserts need HDFS. Hive inserts take seconds each and block one another.
            let is_suitable = |name| match name {
                "sql-insert" => has(NAMENODE),
                "hdfs-stream" => self.cluster.has_streams,
                "hdfs-bulk-write" | "hive-insert" => false,
                "kafka-consume" => has("mirrormaker"),
                "kerberos-admin" => false, // No cluster service depends on it.
                _ => true,
            };
            let services = self.vocabulary.services.iter().filter(|service| service.needs == needs);
            let services = services.filter(|service| is_suitable(service.name));
            for service in services {
                let _ = writeln!(out, "\n[[workload]]\nservice = {}", quoted(service.name));
                // A file, an application or a pod costs far more events than a metadata operation.
                let is_costly = [DATANODE, RESOURCE_MANAGER, NODE_MANAGER].contains(&needs)
                    || needs.starts_with("kube-")
                    || service.name == "hbase-admin";
                let load = if is_costly { "pace = \"1s\"" } else { "rate = \"20/s\"" };
                // Topics are created one at a time, so a high rate would leave a long backlog.
                let load = if ["kafka-admin", "es-admin"].contains(&service.name) {
                    "rate = \"4/s\""
                } else {
                    load
                };
                let _ = writeln!(out, "clients = 4\n{load}");
                if let Some(group) = group {
                    let _ = writeln!(out, "group = {}", quoted(group));
                }
            }
        }
    }
}

/// Rack names must be globally unique in a scenario, unlike in a topology table.
fn rack_name(site: &str, rack: &str) -> String {
    sanitize_name(&format!("{site}-{rack}"))
}

fn entry(run: &Server) -> String {
    let mut entry = format!("{{ role = {}", quoted(run.role));
    for (field, value) in [("name", &run.name), ("group", &run.group)] {
        if let Some(value) = value {
            let _ = write!(entry, ", {field} = {}", quoted(value));
        }
    }
    entry.push_str(" }");
    entry
}

fn quoted(text: &str) -> String {
    toml::Value::String(text.to_string()).to_string()
}

fn bare_or_quoted(text: &str) -> String {
    let is_count = text.parse::<i64>().is_ok_and(|number| number.to_string() == text);
    if is_count || text == "true" || text == "false" { text.to_string() } else { quoted(text) }
}
