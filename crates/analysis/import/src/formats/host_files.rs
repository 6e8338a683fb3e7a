//! Parses files that list hosts: hosts(5), rack tables and `workers`.
//!
//! The rack tables are those of Hadoop's `TableMapping`, of common topology scripts (`address name
//! /rack`), of Ambari (`name=/rack`) and of Cloudera Manager (`topology.map`).

use std::collections::BTreeMap;
use std::net::IpAddr;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

use super::lines::lines;
use super::{text, xml};
use crate::same_host;

const SYNTAX: &str = "expected \"address name\" or \"host /site/rack\"; a rack starts with /";

/// What one line says about a host.
#[derive(Clone, Debug)]
pub struct HostRow {
    /// Its names in lower case, starting with its address if that is given.
    pub names: Vec<String>,
    /// A path such as `/site/rack`.
    pub rack: Option<String>,
    pub place: SourcePos,
}

impl HostRow {
    pub fn in_rack(host: &str, rack: &str, place: SourcePos) -> HostRow {
        HostRow { names: vec![host.to_ascii_lowercase()], rack: Some(rack.to_string()), place }
    }
}

pub fn is_address(word: &str) -> bool {
    word.split('%').next().unwrap_or_default().parse::<IpAddr>().is_ok()
}

pub fn is_loopback(host: &str) -> bool {
    host.starts_with("127.") || ["::1", "localhost"].contains(&host)
}

/// Reads a hosts file or a rack table.
pub(crate) fn read_rows(source: usize, text: &str) -> Result<Vec<HostRow>, SpannedError> {
    if text::is_xml(text) {
        return read_topology_map(source, text);
    }
    let mut rows = Vec::new();
    for (line, place) in lines(source, text, &['#']) {
        let line = line.split('#').next().unwrap_or_default();
        let words = line.split(|c: char| c.is_whitespace() || "=,;\"".contains(c));
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        if !matches!(words[..], [] | ["[network_topology]"]) {
            rows.push(read_row(words, place)?);
        }
    }
    reject_racks_as_aliases(&rows)?;
    Ok(rows)
}

fn read_row(mut words: Vec<&str>, place: SourcePos) -> Result<HostRow, SpannedError> {
    if let [word] = words[..] {
        let message = format!("incomplete host entry \"{}\"", shortened(word));
        let hint = format!("{SYNTAX}; pass a list of DataNodes with --workers");
        return Err(SpannedError::at(place, message).hint(hint));
    }
    if words.iter().any(|word| text::is_undecoded(word)) {
        return Err(
            SpannedError::at(place, "this line is not UTF-8").hint("save the file as UTF-8")
        );
    }
    let rack = words.iter().position(|word| word.starts_with('/')).map(|at| words.remove(at));
    words.sort_by_key(|word| !is_address(word));
    let is_one_host = is_address(words[0]) || words.iter().all(|word| same_host(word, words[0]));
    if !is_one_host || words.iter().any(|word| word.contains('/')) {
        return Err(ambiguous(place));
    }
    let names = words.iter().map(|word| word.trim_end_matches(':').to_ascii_lowercase()).collect();
    Ok(HostRow { names, rack: rack.map(str::to_string), place })
}

fn ambiguous(place: SourcePos) -> SpannedError {
    SpannedError::at(place, "cannot tell whether this line gives an alias or a rack").hint(SYNTAX)
}

/// In `address [name] rack1`, a rack without its slash would pass for another name of the host.
fn reject_racks_as_aliases(rows: &[HostRow]) -> Result<(), SpannedError> {
    let mut owners = BTreeMap::new();
    for row in rows.iter().filter(|row| row.rack.is_none() && !is_loopback(&row.names[0])) {
        let (name, last) = (&row.names[1], &row.names[row.names.len() - 1]);
        let is_shared = owners.insert(last, name).is_some_and(|other| {
            other != last && name != last && !same_host(other, last) && !same_host(other, name)
        });
        if is_shared || last.strip_prefix("rack").is_some_and(|number| number.len() <= 3) {
            return Err(ambiguous(row.place));
        }
    }
    Ok(())
}

/// Reads `<topology><node name="host" rack="/rack"/></topology>`.
fn read_topology_map(source: usize, text: &str) -> Result<Vec<HostRow>, SpannedError> {
    let expected = |place| SpannedError::at(place, "expected <node name=\"HOST\" rack=\"/RACK\"/>");
    if !text.contains("<topology") {
        return Err(expected(SourcePos { source, offset: 0 }));
    }
    let document = xml::document(source, text)?;
    let nodes = document.descendants().filter(|node| node.has_tag_name("node"));
    let rows = nodes.map(|node| {
        let place = SourcePos { source, offset: node.range().start };
        let attributes = node.attribute("name").zip(node.attribute("rack"));
        let (name, rack) = attributes.ok_or_else(|| expected(place))?;
        Ok(HostRow::in_rack(name, rack, place))
    });
    rows.collect()
}

/// Reads `workers`, `slaves` or the `dfs.hosts` file: names separated by whitespace.
pub fn read_workers(source: usize, text: &str) -> Vec<(String, SourcePos)> {
    let hosts = lines(source, text, &['#']).into_iter().flat_map(|(line, place)| {
        let words = line.split('#').next().unwrap_or_default().split_whitespace();
        // The scripts pass each word to ssh, which accepts `user@host`.
        let hosts = words.map(|word| word.rsplit('@').next().unwrap_or(word));
        let hosts =
            hosts.map(|host| if is_address(host) { host } else { crate::host_and_port(host).0 });
        hosts.map(move |host| (host.to_string(), place))
    });
    hosts.collect()
}
