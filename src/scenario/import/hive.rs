//! Hive: who runs where, as hive-site.xml says.
//!
//! Here: Metastores and their balancer out of their addresses, databases out of the JDBC address.
//! Never here: XML, substitution, the text of the scenario.
//! Modelled on: Hive `MetastoreConf.THRIFT_URIS`, `CONNECT_URL_KEY`; MySQL Connector/J's addresses.

use super::super::complaint::{Place, Wrong, shortened};
use super::cluster::{Cluster, Deriver, Run, list};
use super::host_and_port;
use super::hosts::HostTable;
use super::resources::{Resources, Set};
use super::secrets::bare_address;
use crate::engine::time::SimDuration;
use crate::systems::hms::api::driver::{Driver, is_read, options};

pub(super) const METASTORE: &str = "metastore";
pub(super) const METASTORE_PROXY: &str = "metastore-proxy";
pub(super) const DATABASE: &str = "database";
pub(super) const DATABASE_PROXY: &str = "database-proxy";

const URIS: [&str; 2] = ["metastore.thrift.uris", "hive.metastore.uris"];
const DISCOVERY: [&str; 2] =
    ["metastore.service.discovery.mode", "hive.metastore.service.discovery.mode"];
const CONNECTION_URL: &str = "javax.jdo.option.ConnectionURL";

/// Servers that other files name: whatever other address clients have is a balancer's.
pub(super) struct Behind<'a> {
    pub(super) hosts: &'a [String],
    /// Ports of the balancer alone, which may stand on one of these hosts.
    pub(super) binds: Vec<String>,
}

impl Behind<'_> {
    fn is_server(&self, host: &String, address: &str) -> bool {
        let is_bound = self.binds.iter().any(|port| Some(&**port) == host_and_port(address).1);
        self.hosts.is_empty() || self.hosts.contains(host) && !is_bound
    }
}

/// Adds Metastores and their database to a cluster.
pub(super) fn add(
    cluster: Cluster,
    keys: &mut Resources,
    (table, [behind, databases]): (&HostTable, [&Behind<'_>; 2]),
) -> Result<Cluster, Wrong> {
    hedging(keys);
    let mut deriver = Deriver::of(cluster, keys, table);
    let set = URIS.iter().find(|key| deriver.keys.place(key).is_some());
    let uris = set.and_then(|key| Some((*key, deriver.keys.take(key)?)));
    let Some((key, uris)) = uris else {
        let note = format!("{} lists no Metastore, so each client runs an embedded one", URIS[1]);
        deriver.note(deriver.first_place(), &note);
        deriver.databases(true, databases)?;
        return Ok(deriver.cluster);
    };
    let is_discovered = |mode: String| mode.eq_ignore_ascii_case("zookeeper");
    let mut uris = list(&uris);
    if DISCOVERY.iter().filter_map(|key| deriver.keys.take(key)).any(is_discovered) {
        let note = "Metastore discovery through ZooKeeper is not modelled; assuming two Metastores \
                    on separate hosts, both known to clients";
        deriver.note(deriver.place(key), note);
        uris = vec!["metastore1".to_string(), "metastore2".to_string()];
    }
    for uri in uris {
        let address = uri.split_once("://").map_or(uri.as_str(), |(_, address)| address);
        let host = deriver.host_of(address, key)?;
        let is_server = behind.is_server(&host, address);
        deriver.run(&host, Run::of(if is_server { METASTORE } else { METASTORE_PROXY }));
    }
    if !behind.hosts.is_empty() && deriver.cluster.count(METASTORE_PROXY) == 0 {
        let note = "clients connect directly to the Metastores; skipping the load balancer";
        deriver.note(deriver.place(key), note);
    }
    deriver.databases(false, databases)?;
    Ok(deriver.cluster)
}

/// Hive's own file may tell its clients of HDFS how to find a NameNode.
fn hedging(keys: &mut Resources) {
    let hedges = |name: &String, set: &mut Set| {
        name.starts_with("dfs.client.failover.proxy.provider")
            && set.value.ends_with("RequestHedgingProxyProvider")
    };
    if let Some((_, set)) = keys.set.extract_if(.., hedges).last() {
        let name = "hadr.metastore.hedges".to_string();
        keys.set.insert(name.clone(), Set { name, value: "true".to_string(), ..set });
    }
}

/// How many addresses of Metastores clients know.
pub(super) fn called(keys: &Resources) -> usize {
    let set = URIS.iter().find_map(|key| keys.set.get(*key));
    set.map_or(0, |set| list(&set.value).len())
}

/// The first port at which Metastores are called, and that of their database.
pub(super) fn ports(keys: &Resources) -> [Option<String>; 2] {
    let uris = URIS.iter().find_map(|key| keys.set.get(*key));
    [uris, keys.set.get(CONNECTION_URL)].map(|set| {
        let first = set?.value.split_once("://")?.1.split(['/', ';', '?', ',']).next()?;
        host_and_port(first).1.map(str::to_string)
    })
}

/// Where the JDBC address stands, if it names a server.
pub(super) fn address_of_database(keys: &Resources) -> Option<Place> {
    keys.set.get(CONNECTION_URL).filter(|set| servers_of(&set.value).is_some()).map(|set| set.place)
}

/// `jdbc:mysql://host:3306,host/name?option`: its product, and hosts with their ports.
fn servers_of(url: &str) -> Option<(&str, Vec<String>)> {
    let (product, rest) = url.strip_prefix("jdbc:")?.split_once("://")?;
    let servers = rest.split(['/', ';', '?']).next()?;
    Some((product, list(servers)))
}

/// The one modelled key whose bare number is days.
const IN_DAYS: &str = "metastore.repl.event.db.listener.timetolive";

/// A key's span in Hadoop's spelling; Hive's is wider (`MetastoreConf.convertTimeStr`).
pub(super) fn span(key: &str, text: &str) -> String {
    const UNITS: [(&str, &str); 7] = [
        ("day", "d"),
        ("hour", "h"),
        ("min", "m"),
        ("sec", "s"),
        ("msec", "ms"),
        ("usec", "us"),
        ("nsec", "ns"),
    ];
    let text = text.to_lowercase();
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let unit = if unit.is_empty() && key == IN_DAYS { "d" } else { unit };
    let short = UNITS.iter().find(|(long, _)| unit.starts_with(long));
    format!("{}{}", number.trim(), short.map_or(unit, |(_, short)| short))
}

/// How long a Metastore waits for its database's answer to a statement. None: for ever.
pub fn read_timeout(url: &str) -> Option<SimDuration> {
    let driver = Driver::read(url, SimDuration::MAX).ok()?;
    Some(driver.read_max).filter(|span| *span != SimDuration::MAX)
}

impl Deriver<'_> {
    /// Keeps of the address what the database's driver makes of it.
    fn driver(&mut self, url: &str, place: Place) -> Result<(), Wrong> {
        let driver = Driver::read(url, SimDuration::MAX)
            .map_err(|why| Wrong::at(place, format!("{CONNECTION_URL}: {}", shortened(&why))))?;
        let has_several = servers_of(url).is_some_and(|(_, servers)| 1 < servers.len());
        if self.cluster.is_postgres && has_several && !driver.seeks_primary {
            let note = "targetServerType=primary is not set; assuming Metastores write to the \
                        first listed server that responds, even if it is a standby";
            self.note(place, note);
        }
        let others = options(url).filter(|option| !is_read(option)).map(|(name, _)| name);
        let others: Vec<&str> = others.collect();
        if !others.is_empty() {
            let note = format!("{CONNECTION_URL}: options not modelled: {}", others.join(", "));
            self.note(place, &shortened(&note));
        }
        if let Some(set) = self.keys.set.get_mut(CONNECTION_URL) {
            set.value = bare_address(url);
        }
        Ok(())
    }

    fn databases(&mut self, is_local: bool, behind: &Behind<'_>) -> Result<(), Wrong> {
        let url = self.keys.take(CONNECTION_URL).unwrap_or_default();
        self.driver(&url, self.place(CONNECTION_URL))?;
        if is_local && (url.is_empty() || url.starts_with("jdbc:derby:")) {
            self.note(
                self.first_place(),
                "the database is embedded Derby, which only one process can open at a time",
            );
            self.run("database", Run::of(DATABASE));
            self.cluster.derby = true;
            return Ok(());
        }
        let (place, url) = (self.place(CONNECTION_URL), bare_address(&url));
        let Some((product, servers)) = servers_of(&url) else {
            let what = match url.is_empty() {
                true => format!("{CONNECTION_URL} is not set, as in a client configuration"),
                false => format!("{} names no server", shortened(&url)),
            };
            let place = if url.is_empty() { self.first_place() } else { place };
            self.note(place, &format!("{what}; assuming one database on a separate host"));
            self.run("database", Run::of(DATABASE));
            return Ok(());
        };
        let is_mysql = product.starts_with("mysql") || product.starts_with("mariadb");
        if !is_mysql && !self.cluster.is_postgres {
            self.note(place, &format!("{product} is modelled as MariaDB"));
        }
        if 1 < servers.len() {
            self.note(
                place,
                "assuming the first database is the primary and the others are replicas",
            );
        }
        let mut primary = None;
        for server in servers {
            let host = self.host_of(host_and_port(&server).0, CONNECTION_URL)?;
            let is_server = behind.is_server(&host, &server);
            self.run(&host, Run::of(if is_server { DATABASE } else { DATABASE_PROXY }));
            if is_server {
                self.cluster.put_first(DATABASE, primary.get_or_insert(host));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::{servers_of, span};

    #[test]
    fn a_jdbc_address_names_its_servers() {
        let two = servers_of("jdbc:mysql://db1:3306,db2/hive?useSSL=false");
        assert_eq!(two, Some(("mysql", vec!["db1:3306".to_string(), "db2".to_string()])));
        let old = servers_of("jdbc:postgresql://pg/metastore");
        assert_eq!(old, Some(("postgresql", vec!["pg".to_string()])));
        assert_eq!(servers_of("jdbc:derby:;databaseName=metastore_db;create=true"), None);
    }

    #[test]
    fn spans_in_every_spelling() {
        let read = ["600sec", "600S", "1hour", "5 minutes", "20msec", "7", "3weeks"]
            .map(|text| span("", text));
        assert_eq!(read, ["600s", "600s", "1h", "5m", "20ms", "7", "3weeks"]);
        assert_eq!(["10", "10s"].map(|text| span(super::IN_DAYS, text)), ["10d", "10s"]);
    }
}
