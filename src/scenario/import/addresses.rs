//! Addresses: those that Hadoop or a ZooKeeper client throws at.
//!
//! Here: the syntax of hosts, ports and paths, as tried in `tests/data/parsers`.
//! Never here: whether anybody listens there (`check`).
//! Modelled on: Hadoop 3.4.1 `NetUtils.createSocketAddr`; ZooKeeper 3.8.4 `ConnectStringParser`,
//! `PathUtils.validatePath`.

use super::super::complaint::{Wrong, shortened};
use super::cluster::{RPC, SHARED};
use super::ensembles::QUORUM;
use super::host_and_port;
use super::resources::Resources;

/// What was expected of a value; none: it can be read.
type Lack = fn(&str) -> Option<&'static str>;

const OF_NAMENODE: [(&str, Lack); 3] = [
    (RPC, |value| socket(value).or(port_of(value).is_none().then_some("host:port"))),
    ("dfs.namenode.servicerpc-address", socket),
    (SHARED, journals),
];
const OF_CONTROLLER: [(&str, Lack); 2] = [
    (QUORUM, servers),
    ("ha.zookeeper.parent-znode", |value| path(value.strip_suffix('/').unwrap_or(value))),
];

/// Of what a NameNode reads, by its nameservice and id, and its controller if it has one.
pub(super) fn are_readable(
    keys: &Resources,
    suffixes: [&str; 2],
    has_controller: bool,
) -> Result<(), Wrong> {
    for (key, lack) in OF_NAMENODE.iter().chain(OF_CONTROLLER.iter().filter(|_| has_controller)) {
        if let Some(set) = keys.scoped(key, &suffixes).filter(|set| !is_template(&set.value))
            && let Some(expected) = lack(&set.value)
        {
            let claim = format!("{}: Hadoop cannot read this value", shortened(&set.name));
            return Err(Wrong::at(set.place, claim).hint(format!("expected {expected}")));
        }
    }
    Ok(())
}

/// A port behind a nameservice is left over from the time before HA
/// (`NameNodeProxiesClient.createFailoverProxyProvider`).
pub(super) fn has_no_port(keys: &Resources, nameservice: &str) -> Result<(), Wrong> {
    let Some(set) = keys.set.get("fs.defaultFS") else { return Ok(()) };
    let bare = format!("hdfs://{nameservice}");
    let port = set.value.strip_prefix(&format!("{bare}:")).and_then(|rest| rest.split('/').next());
    if port.is_none_or(|port| !is_port(port) || port == "8020") {
        return Ok(());
    }
    let claim = format!("{}: clients reject this port in a nameservice URI", set.name);
    Err(Wrong::at(set.place, claim).hint(format!("expected {bare}")))
}

/// Somebody fills a part of it in before a daemon reads it.
pub(super) fn is_template(value: &str) -> bool {
    ["$", "{{", "<%"].iter().any(|mark| value.contains(mark))
}

pub(super) fn is_port(text: &str) -> bool {
    text.parse::<u16>().is_ok()
}

fn port_of(address: &str) -> Option<&str> {
    host_and_port(address).1.filter(|port| !port.is_empty())
}

/// It is read as the authority of a URI.
fn socket(address: &str) -> Option<&'static str> {
    if address.is_empty() || !port_of(address).is_none_or(is_port) {
        return Some("host:port, with a port below 65536");
    }
    address
        .contains('_')
        .then_some("a host name without _; if the file is a template, render it first")
}

fn journals(uri: &str) -> Option<&'static str> {
    let Some(rest) = uri.strip_prefix("qjournal:")?.strip_prefix("//") else {
        return Some("qjournal://jn1:8485;jn2:8485;jn3:8485/id");
    };
    rest.split('/').next()?.trim_end_matches(';').split(';').find_map(socket)
}

/// All before the last colon is taken for a host: what is run together there is found by `check`.
fn servers(list: &str) -> Option<&'static str> {
    let (addresses, chroot) = list.split_at(list.find('/').unwrap_or(list.len()));
    let mut ports = addresses.split(',').filter_map(|one| port_of(one)?.rsplit(':').next());
    match ports.all(|port| port.is_empty() || is_port(port)) {
        true => path(chroot).filter(|_| chroot != "/"),
        false => Some("host:port,host:port, with ports below 65536"),
    }
}

/// Below the root, which is the empty text here.
fn path(path: &str) -> Option<&'static str> {
    let mut steps = path.split('/');
    let is_path = steps.next() == Some("") && steps.all(|step| !["", ".", ".."].contains(&step));
    (!is_path).then_some("an absolute path with no doubled or trailing /, such as /a/b")
}
