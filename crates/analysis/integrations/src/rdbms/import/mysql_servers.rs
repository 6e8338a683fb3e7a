//! Tells MySQL servers apart by `server_id`, which differs between the servers that replicate.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::Draft;
use hadr_import::formats::host_files::is_loopback;
use hadr_import::formats::lines::Line;
use hadr_import::formats::options::parse_bool;
use hadr_import::hadoop::DATABASE;
use hadr_import::importer::cluster::{Cluster, ImportedProcess};
use hadr_import::importer::display::file_name;
use hadr_import::inventory::hosts::HostTable;
use hadr_scenario::syntax::diagnostic::SourcePos;

const READ_ONLY: &str = "read_only";

pub(crate) struct MysqlServer {
    id: u32,
    /// The container that mounts its file or has its ID as an argument.
    container: Option<String>,
    /// The name under which it registers with its primary, and the line that gives it.
    report_host: Option<(String, SourcePos)>,
    /// The line of its ID. `None` if only the container's command has it.
    place: Option<SourcePos>,
    pub(crate) is_read_only: bool,
}

fn folder_of(path: &str) -> &str {
    &path[..path.len() - file_name(path).len()]
}

/// Whether a server that reads `base` also reads `path`, as it does `conf.d/id.cnf`.
fn is_included_by(path: &str, base: &str) -> bool {
    let subfolder = folder_of(path).strip_prefix(folder_of(base));
    subfolder.is_some_and(|it| it.ends_with(".d/") && it.matches('/').count() == 1)
}

/// The servers, the primary first. Empty unless there are several.
pub(crate) fn find(lines: &[Line], draft: &Draft<'_>) -> Vec<MysqlServer> {
    let ids = lines.iter().filter(|line| line.key == "server_id");
    let by_file = BTreeMap::from_iter(ids.filter_map(|line| {
        Some((draft.sources.name(line.place.source), (line.value.parse().ok()?, line.place)))
    }));
    let containers = &draft.inputs.containers.containers;
    let mut servers: BTreeMap<u32, MysqlServer> = BTreeMap::new();
    for (path, &(id, place)) in &by_file {
        if by_file.keys().any(|other| is_included_by(other, path)) {
            continue;
        }
        // A container that mounts the files of several servers is a tool.
        let owner = containers.iter().find(|container| {
            let mut others = by_file.iter().filter(|(_, (other, _))| *other != id);
            container.mounts(path) && !others.any(|(other, _)| container.mounts(other))
        });
        // An argument overrides the file.
        let id = owner.and_then(|container| container.server_id).unwrap_or(id);
        let own = |key| lines.iter().rfind(|it| it.key == key && it.place.source == place.source);
        let switch = own(READ_ONLY);
        let report_host = own("report_host").map(|it| (it.value.to_lowercase(), it.place));
        let is_read_only = switch.is_some_and(|it| parse_bool("mysql", &it.value) == Some(true));
        let container = owner.map(|container| container.names[0].clone());
        if container.is_some() || !servers.contains_key(&id) {
            let place = Some(place);
            servers.insert(id, MysqlServer { id, container, report_host, place, is_read_only });
        }
    }
    for (id, container) in containers.iter().filter_map(|it| Some((it.server_id?, it))) {
        let new = MysqlServer {
            id,
            container: None,
            report_host: None,
            place: None,
            is_read_only: false,
        };
        servers.entry(id).or_insert(new).container = Some(container.names[0].clone());
    }
    let mut servers = Vec::from_iter(servers.into_values());
    // Beside several containers, a file that none of them uses is a sample.
    if 1 < servers.iter().filter(|server| server.container.is_some()).count() {
        servers.retain(|server| server.container.is_some());
    }
    servers.sort_by_key(|server| server.is_read_only);
    if servers.len() < 2 { Vec::new() } else { servers }
}

/// The line of a server whose own file lacks `key`, if only other servers' own files have it. A
/// file that belongs to no one server may be included by all.
pub(super) fn left_at_default(
    servers: &[MysqlServer],
    lines: &[Line],
    key: &str,
) -> Option<SourcePos> {
    let setters = lines.iter().filter(|line| line.key == key);
    let setters = BTreeSet::from_iter(setters.map(|line| line.place.source));
    let places = Vec::from_iter(servers.iter().filter_map(|server| server.place));
    let are_own = setters.iter().all(|source| places.iter().any(|it| it.source == *source));
    let lacking = places.into_iter().find(|place| !setters.contains(&place.source));
    lacking.filter(|_| are_own && !setters.is_empty())
}

/// Whether the files name every server's host. A container's name takes precedence, and a value
/// that was copied from one file to another, or is a variable or a loopback address, names no host.
fn all_report_their_hosts(servers: &[MysqlServer]) -> bool {
    let is_plain = |host: &&String| {
        host.starts_with(|c: char| c.is_ascii_alphanumeric())
            && host.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c))
            && !is_loopback(host)
    };
    let without_container = servers.iter().filter(|server| server.container.is_none());
    let hosts = without_container.filter_map(|server| Some(&server.report_host.as_ref()?.0));
    !servers.is_empty() && BTreeSet::from_iter(hosts.filter(is_plain)).len() == servers.len()
}

/// Puts each server on its `report_host`. The one host that was known stays the primary if it is
/// among them, and is otherwise an alias of the primary.
fn add_reported(servers: &[MysqlServer], cluster: &mut Cluster, table: &HostTable) {
    let known = cluster.facts.withdraw(DATABASE);
    for (host, place) in servers.iter().filter_map(|server| server.report_host.as_ref()) {
        cluster.facts.state(&table.name(host), ImportedProcess::new(DATABASE), *place);
    }
    for (host, place) in known {
        cluster.facts.put_first(DATABASE, &host);
        cluster.facts.refer(DATABASE, &host, place);
    }
}

/// States the servers that no JDBC URL or load balancer has named.
pub(crate) fn add(
    servers: &[MysqlServer],
    lines: &mut [Line],
    cluster: &mut Cluster,
    table: &HostTable,
) {
    if cluster.count(DATABASE) == 1 && all_report_their_hosts(servers) {
        return add_reported(servers, cluster, table);
    }
    let host_of = |server: &MysqlServer| server.container.as_ref().map(|name| table.name(name));
    let is_known = |it: &MysqlServer| host_of(it).is_some_and(|host| cluster.runs(DATABASE, &host));
    let others = Vec::from_iter(servers.iter().filter(|server| !is_known(server)));
    // A host that matches no container is another name of one of these servers.
    let named = cluster.count(DATABASE);
    let aliases = named.saturating_sub(servers.len() - others.len());
    for server in others.iter().skip(aliases) {
        let (process, place) = (ImportedProcess::new(DATABASE), server.place.unwrap_or_default());
        match host_of(server) {
            Some(host) => cluster.facts.state(&host, process, place),
            None => cluster.facts.state_unnamed(&format!("mysql-{}", server.id), process, place),
        }
    }
    let Some(primary) = servers.first().filter(|_| named == 0) else { return };
    let note = format!("assuming the server with ID {} is the primary of the others", primary.id);
    cluster.note(primary.place.unwrap_or_default(), &note);
    // A replica's switch says nothing about the primary after its restart.
    for line in lines.iter_mut().filter(|line| line.key == READ_ONLY) {
        let is_own = |it: &MysqlServer| it.place.is_some_and(|at| at.source == line.place.source);
        line.only = servers.iter().position(is_own).map(|index| format!("db{}", index + 1));
    }
}
