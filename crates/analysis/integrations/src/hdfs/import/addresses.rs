//! Rejects addresses that Hadoop or the ZooKeeper client cannot parse.
//!
//! Follows Hadoop 3.4.1 `NetUtils.createSocketAddr` and ZooKeeper 3.8.4 `ConnectStringParser` and
//! `PathUtils.validatePath`. Recorded upstream behaviour is in `tests/data/parsers`.

use hadr_import::hadoop::resources::Resources;
use hadr_import::hadoop::{RPC, SHARED_EDITS};
use hadr_import::host_and_port;
use hadr_scenario::syntax::diagnostic::{SpannedError, shortened};

use crate::zookeeper::import::ensembles::QUORUM;

/// Returns the expected syntax, or `None` if the value is valid.
type Validator = fn(&str) -> Option<&'static str>;

const NAMENODE_VALIDATORS: [(&str, Validator); 3] = [
    (RPC, |value| validate_socket(value).or(port_of(value).is_none().then_some("host:port"))),
    ("dfs.namenode.servicerpc-address", validate_socket),
    (SHARED_EDITS, validate_journal_uri),
];
const ZKFC_VALIDATORS: [(&str, Validator); 2] = [
    (QUORUM, validate_connect_string),
    ("ha.zookeeper.parent-znode", |value| path(value.strip_suffix('/').unwrap_or(value))),
];

/// Validates the addresses that a NameNode and its ZKFC read. `suffixes` holds the nameservice and
/// NameNode IDs.
pub(crate) fn validate(
    keys: &Resources,
    suffixes: [&str; 2],
    has_zkfc: bool,
) -> Result<(), SpannedError> {
    for (key, validator) in
        NAMENODE_VALIDATORS.iter().chain(ZKFC_VALIDATORS.iter().filter(|_| has_zkfc))
    {
        if let Some(set) = keys.scoped(key, &suffixes).filter(|set| !is_template(&set.value))
            && let Some(expected) = validator(&set.value)
        {
            let message = format!("{}: Hadoop cannot read this value", shortened(&set.name));
            return Err(SpannedError::at(set.place, message).hint(format!("expected {expected}")));
        }
    }
    Ok(())
}

/// Rejects a non-default port in a nameservice URI, a common leftover from a non-HA setup
/// (`NameNodeProxiesClient.createFailoverProxyProvider`).
pub(crate) fn reject_nameservice_port(
    keys: &Resources,
    nameservice: &str,
) -> Result<(), SpannedError> {
    let Some(set) = keys.properties.get("fs.defaultFS") else { return Ok(()) };
    let bare = format!("hdfs://{nameservice}");
    let port = set.value.strip_prefix(&format!("{bare}:")).and_then(|rest| rest.split('/').next());
    if port.is_none_or(|port| !is_port(port) || port == "8020") {
        return Ok(());
    }
    let message = format!("{}: clients reject this port in a nameservice URI", set.name);
    Err(SpannedError::at(set.place, message).hint(format!("expected {bare}")))
}

/// Whether the value contains an unexpanded placeholder.
pub(crate) fn is_template(value: &str) -> bool {
    ["$", "{{", "<%"].iter().any(|mark| value.contains(mark))
}

pub(crate) fn is_port(text: &str) -> bool {
    text.parse::<u16>().is_ok()
}

fn port_of(address: &str) -> Option<&str> {
    host_and_port(address).1.filter(|port| !port.is_empty())
}

/// Hadoop parses a socket address as a URI authority.
fn validate_socket(address: &str) -> Option<&'static str> {
    if address.is_empty() || !port_of(address).is_none_or(is_port) {
        return Some("host:port, with a port below 65536");
    }
    address
        .contains('_')
        .then_some("a host name without _; if the file is a template, render it first")
}

fn validate_journal_uri(uri: &str) -> Option<&'static str> {
    let Some(rest) = uri.strip_prefix("qjournal:")?.strip_prefix("//") else {
        return Some("qjournal://jn1:8485;jn2:8485;jn3:8485/id");
    };
    rest.split('/').next()?.trim_end_matches(';').split(';').find_map(validate_socket)
}

/// ZooKeeper treats everything before the last colon as the host, so missing separators are
/// accepted here and reported by `check`.
fn validate_connect_string(list: &str) -> Option<&'static str> {
    let (addresses, chroot) = list.split_at(list.find('/').unwrap_or(list.len()));
    let mut ports = addresses.split(',').filter_map(|one| port_of(one)?.rsplit(':').next());
    match ports.all(|port| port.is_empty() || is_port(port)) {
        true => path(chroot).filter(|_| chroot != "/"),
        false => Some("host:port,host:port, with ports below 65536"),
    }
}

/// Validates a znode path. The empty string denotes the root.
fn path(path: &str) -> Option<&'static str> {
    let mut steps = path.split('/');
    let is_path = steps.next() == Some("") && steps.all(|step| !["", ".", ".."].contains(&step));
    (!is_path).then_some("an absolute path with no doubled or trailing /, such as /a/b")
}
