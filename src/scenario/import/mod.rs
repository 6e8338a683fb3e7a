//! Import: an operator's own files become a scenario that runs as it is.
//!
//! Here: the order of reading, and which key lands where.
//! Never here: a guess that is not noted; the disk.
//! Modelled on: Hadoop `Configuration`, ZooKeeper `QuorumPeerConfig`.

mod addresses;
mod blocks;
mod cluster;
mod directors;
mod ensembles;
mod environment;
mod files;
mod fingerprint;
mod haproxy;
mod hive;
mod hosts;
mod keepalived;
mod options;
mod patroni;
mod resources;
mod secrets;
mod slips;
mod stack;
mod write;
mod xml;
mod yaml;
mod zoo;

use super::aliases::internal_name;
use super::complaint::{Complaint, Place, Sources, Wrong, shortened};
use super::said::Said;
use super::settings::find;
use super::source::{FILE_BYTES_MAX, FileReader, read_text};
use super::vocabulary::Vocabulary;
use crate::engine::config::{Key, Value};
use crate::systems::hdfs::fencing::methods::{Line as Method, always_fails, lines as methods};

use cluster::{Cluster, derive};
use environment::Environment;
pub use files::Files;
pub(crate) use fingerprint::fingerprint;
pub use hive::read_timeout;
use hosts::HostTable;
use options::{Line, is_mysqls, is_on, read_flags, read_my_cnf, switched};
use resources::{Resources, Rows, Set};
use secrets::{repeated, said_openly};
use stack::Stack;
use write::{Keys, Writing};
use xml::read_properties;
use zoo::{meant, read_lines, read_servers};

/// The longest span of an option, in its own unit.
const NEVER: u64 = u32::MAX as u64;
/// Spans that Hadoop lets be negative: the value that does the same here, and what it does
/// (`EditLogTailer`, `ipc.Client.getRpcTimeout`, `ObserverReadProxyProvider`).
const NEGATIVE: &[(&str, u64, &str)] = &[
    (AUTO_MSYNC, NEVER, "clients call msync once"),
    (
        "dfs.client.failover.observer.probe.retry.period",
        0,
        "clients probe for an observer on every read",
    ),
    ("dfs.ha.log-roll.period", NEVER, "the standby never triggers an edit log roll"),
    ("dfs.ha.tail-edits.period.backoff-max", 0, "backoff is disabled"),
    ("ipc.client.rpc-timeout.ms", 0, "RPCs have no timeout"),
];
/// What an `ha.zookeeper.quorum` that leaves servers out comes to in a scenario.
const SERVERS: &str = "hadr.zkfc.servers";

/// `ObserverReadProxyProvider` reads it with its suffix alone.
const AUTO_MSYNC: &str = "dfs.client.failover.observer.auto-msync-period";

/// Holds for the NameNode on whose host the files lie.
const OBSERVER: &str = "dfs.namenode.observer.enabled";

/// What came of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// A scenario, in TOML.
    pub toml: String,
    /// `file:line: remark` on what was read otherwise than someone may think.
    pub notes: Vec<String>,
    /// `file:line: key = value` for each key that no model reads.
    pub unused: Vec<String>,
    /// Everything that stands in the files.
    pub said: Vec<Said>,
    /// The files are a client's, and stock servers stand in for the unknown ones.
    pub client_only: bool,
}

/// Imports files.
///
/// # Errors
/// The first thing that cannot be read, or that the daemons themselves would refuse.
pub fn import(
    files: &Files,
    reader: &dyn FileReader,
    words: &Vocabulary,
) -> Result<Imported, Complaint> {
    if let Some(profile) = &files.profile {
        let known: Vec<&str> = words.profiles_of("hadoop").iter().map(|known| known.0).collect();
        if !known.contains(&internal_name("profiles", profile)) {
            let wrong = Wrong::unknown_in("profiles", Place::default(), "profile", profile, known);
            let Wrong { claim, hint, .. } = wrong;
            return Err(Complaint { hint, ..Complaint::of_file("--profile", claim) });
        }
    }
    let mut sources = Sources::default();
    let mut environment = Environment::default();
    for path in &files.env_file {
        let text = read_text(path, reader, FILE_BYTES_MAX)?;
        let source = sources.add_unquoted(path, &text);
        environment.read(path, source, &text).map_err(|wrong| sources.complaint(wrong))?;
    }
    let Environment { core_site, hdfs_site, hive_site, mut notes } = environment;
    let has_hive = !(files.hive_site.is_empty() && hive_site.is_empty());
    let mut remarks = Vec::new();
    let mut read = |paths: &[String], variables: Vec<_>, into: &mut Vec<_>| {
        paths.iter().try_for_each(|path| {
            read_properties(path, reader, &mut sources, (into, &mut remarks))
        })?;
        into.extend(variables);
        Ok::<(), Complaint>(())
    };
    let (mut properties, mut hive) = (Vec::new(), Vec::new());
    read(&files.core_site, core_site, &mut properties)?;
    notes.extend(resources::load_hdfs_default(&mut properties, &words.keys_of("hadoop")));
    read(&files.hdfs_site, hdfs_site, &mut properties)?;
    read(&files.hive_site, hive_site, &mut hive)?;
    notes.append(&mut remarks);
    let mut text = |path: &String| -> Result<(usize, String), Complaint> {
        let text = read_text(path, reader, FILE_BYTES_MAX)?;
        let source = sources.add(path, &text);
        if text.trim().is_empty() {
            notes.push((Place { source, offset: 0 }, "this file is empty".to_string()));
        }
        Ok((source, text))
    };
    let mut texts = |paths: &[String]| paths.iter().map(&mut text).collect::<Result<Vec<_>, _>>();
    let options = texts(&files.my_cnf)?;
    let members = texts(&files.patroni_yml)?;
    let manager = texts(files.orchestrator_conf.as_slice())?;
    let balancers = texts(files.haproxy_cfg.as_slice())?;
    let directors = texts(files.keepalived_conf.as_slice())?;
    let flags = texts(&files.impala_flags)?;
    let zoo = texts(files.zoo_cfg.as_slice())?;
    let lines = zoo.first().map(|(source, text)| read_lines(*source, text));
    let hosts = texts(files.hosts.as_slice())?.pop().unwrap_or_default();
    let work = || -> Result<Imported, Wrong> {
        let mut table = HostTable::read(hosts.0, &hosts.1)?;
        let mut keys = Resources::load(properties, &words.keys_of("hadoop"))?;
        let mut importer = Importer { words, sources: &sources, notes };
        let servers = lines.as_deref().map(read_servers).transpose()?;
        // Servers that stand in a file of their own are those that clients are told of.
        let apart = lines.iter().flatten().find(|line| line.key == "dynamicConfigFile");
        let apart = apart.filter(|_| servers.as_ref().is_some_and(Vec::is_empty));
        let note = "dynamicConfigFile is not read; append its server lines to this file";
        importer.notes.extend(apart.map(|line| (line.place, note.to_string())));
        let servers = servers.filter(|_| apart.is_none() || keys.set.is_empty());
        let mut stack = Stack {
            // `MetastoreConf` prefers the newer name, wherever the older one stands.
            hive: has_hive.then(|| Resources::load(hive, &Rows::new())).transpose()?,
            my_cnf: read_all(&options, read_my_cnf)?,
            patroni: read_all(&members, yaml::read)?,
            manager: read_all(&manager, yaml::read)?,
            haproxy: balancers.first().map(|(source, text)| haproxy::read(*source, text)),
            keepalived: directors
                .first()
                .map(|(source, text)| keepalived::read(*source, text))
                .transpose()?,
            flags: read_all(&flags, read_flags)?,
            derived: Vec::new(),
        };
        let mut cluster = match !stack.is_empty() && keys.set.is_empty() && servers.is_none() {
            true => Cluster::default(),
            false => derive(&mut keys, servers, &table)?,
        };
        if !stack.is_empty() {
            cluster = stack.add(cluster, &table)?;
        }
        if let Some(line) = stack.my_cnf.iter().flatten().find(|line| is_mysqls(&line.key)) {
            cluster.is_mysql = true;
            cluster.note(
                line.place,
                &format!(
                    "{} is a MySQL option; using the defaults of MySQL 8.4",
                    shortened(&line.key)
                ),
            );
        }
        let balanced = stack.settings(&mut cluster, &table, words)?;
        let unread = stack.haproxy.map(|balancers| balancers.unread).unwrap_or_default();
        let keepalived = stack.keepalived.map(|found| found.lines(&mut cluster));
        let hosts: Vec<&str> = cluster.hosts.iter().map(|(host, _)| host.as_str()).collect();
        importer.notes.extend(table.complete(&hosts));
        let others = [
            ("mysql", stack.my_cnf.unwrap_or_default()),
            ("mysql", stack.manager.unwrap_or_default()),
            ("postgresql", stack.patroni.map(patroni::settings).unwrap_or_default()),
            ("haproxy", [balanced, unread].concat()),
            ("keepalived", keepalived.unwrap_or_default()),
            ("hive", stack.derived),
            ("impala", stack.flags.unwrap_or_default()),
            ("zookeeper", lines.unwrap_or_default()),
        ];
        let hive = stack.hive.unwrap_or_default();
        importer.finish(files, cluster, [keys, hive], (&others, &table))
    };
    work().map_err(|wrong| match wrong.place == Place::default() && sources.is_empty() {
        true => Complaint::of_file("import", wrong.claim),
        false => sources.complaint(wrong),
    })
}

/// The lines of files that are read one after the other; none if there are none.
fn read_all(
    texts: &[(usize, String)],
    read: fn(usize, &str) -> Result<Vec<Line>, Wrong>,
) -> Result<Option<Vec<Line>>, Wrong> {
    let lines = texts.iter().map(|(source, text)| read(*source, text));
    let lines = lines.collect::<Result<Vec<_>, _>>()?;
    Ok((!lines.is_empty()).then(|| lines.concat()))
}

/// `host:port` or `[address]:port`: the host, and what stands behind the colon.
pub fn host_and_port(address: &str) -> (&str, Option<&str>) {
    let address = address.trim();
    match address.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((host, rest)) => (host, rest.strip_prefix(':')),
        None => address.split_once(':').map_or((address, None), |(host, port)| (host, Some(port))),
    }
}

/// `zk1` and `zk1.corp.example` are one host.
pub fn same_host(one: &str, other: &str) -> bool {
    let short = |name: &str, long: &str| {
        long.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let (one, other) = (one.to_ascii_lowercase(), other.to_ascii_lowercase());
    short(&one, &other) || short(&other, &one)
}

struct Importer<'a> {
    words: &'a Vocabulary,
    sources: &'a Sources,
    notes: Vec<(Place, String)>,
}

impl Importer<'_> {
    fn finish(
        &mut self,
        files: &Files,
        mut cluster: Cluster,
        [keys, hive]: [Resources; 2],
        (others, table): (&[(&'static str, Vec<Line>)], &HostTable),
    ) -> Result<Imported, Wrong> {
        self.notes.extend(cluster.notes.iter().cloned());
        self.notes.extend(keys.notes.iter().chain(&hive.notes).cloned());
        let mut written: Vec<Keys> = self.words.sections.iter().map(Keys::of).collect();
        let mut unused = Vec::new();
        let said = self.said([&keys, &hive], others, (&cluster, table));
        let hadoop =
            keys.set.into_iter().map(|(name, set)| ("hadoop", renamed(&name, &cluster), set));
        let hive = hive.set.into_iter().map(|(name, set)| ("hive", name, set));
        for (family, name, set) in hadoop.chain(hive) {
            let read = self.key((family, &name), &set, &mut written)?;
            if !read && !set.used {
                unused.push((set.place, name, set.value));
            } else if set.value.contains("${") {
                let value = shortened(&repeated(&name, &set.value));
                let note = format!("{name}: \"{value}\" refers to an undefined variable");
                self.notes.push((set.place, note));
            }
        }
        let lines =
            others.iter().flat_map(|(family, lines)| lines.iter().map(|line| (*family, line)));
        for (family, line) in lines {
            let read = match family {
                "zookeeper" => self.zoo_key(line, &mut written)?,
                _ => self.option(family, line, &mut written)? || line.used,
            };
            if !read {
                unused.push((line.place, line.key.clone(), line.value.clone()));
            }
        }
        if let Some(keys) = written.iter_mut().find(|keys| keys.rows.contains_key(SERVERS)) {
            for (zkfc, (servers, place)) in cluster.short_lists() {
                keys.add_for(zkfc, SERVERS.to_string(), servers.join(","), *place);
            }
        }
        if let Some(keys) = written.iter_mut().find(|keys| keys.rows.contains_key(OBSERVER)) {
            self.observer(keys, &mut cluster);
        }
        let hadoop = written.iter_mut().rfind(|keys| keys.family == "hadoop");
        if let Some(keys) = hadoop.filter(|_| cluster.client_only) {
            keys.assume("dfs.ha.automatic-failover.enabled", "true");
            keys.assume("dfs.ha.fencing.methods", "shell(/bin/true)");
        }
        let balancer = written.iter_mut().find(|keys| keys.family == "haproxy");
        if let Some(keys) = balancer.filter(|_| cluster.is_postgres) {
            keys.assume("httpchk", "yes"); // of Patroni, as its documentation says
        }
        let has_zoo = files.zoo_cfg.is_some();
        for keys in written.iter_mut().filter(|keys| keys.family == "zookeeper" && has_zoo) {
            keys.assume("tickTime", "3000"); // `DEFAULT_TICK_TIME`; the sample file says 2000
        }
        let mysql = written.iter_mut().find(|keys| keys.family == "mysql");
        if let Some(keys) = mysql.filter(|_| cluster.derby) {
            keys.assume("hadr.database.single-process", "true");
        }
        unused.sort();
        self.notes.sort();
        let at = |place: Place| {
            let (line, _) = self.sources.line_and_column(place);
            format!("{}:{line}", self.sources.name(place.source))
        };
        let row = |(place, key, value): &(Place, String, String)| {
            let value = repeated(key, value).replace('\n', " ");
            format!("{}: {} = {}", at(*place), shortened(key), shortened(&value))
        };
        let unused: Vec<String> = unused.iter().map(row).collect();
        let note = |(place, note): &(Place, String)| format!("{}: {note}", at(*place));
        let notes: Vec<String> = self.notes.iter().map(note).collect();
        let writing = Writing { words: self.words, cluster: &cluster, table, at: &at };
        let toml = writing.toml(files, &written, (&notes, &unused));
        if FILE_BYTES_MAX < toml.len() {
            let claim = format!("these files make a scenario of {} bytes", toml.len());
            let hint = format!(
                "the limit is {FILE_BYTES_MAX} bytes; remove the keys of unrelated systems"
            );
            return Err(Wrong::at(Place::default(), claim).hint(hint));
        }
        Ok(Imported { toml, notes, unused, said, client_only: cluster.client_only })
    }

    /// The files are an observer's, and the other NameNodes have others.
    fn observer(&mut self, keys: &mut Keys, cluster: &mut Cluster) {
        let runs = cluster.hosts.iter().flat_map(|(_, runs)| runs);
        let namenodes = runs.filter(|run| run.role == cluster::NAMENODE);
        let mut all = namenodes.filter_map(|run| Some((run.name.as_ref()?, &run.group)));
        let own = all.clone().find(|(name, _)| Some(*name) == cluster.own.as_ref());
        let Some((name, group)) = own.or_else(|| all.clone().next_back()) else { return };
        let Some(place) = keys.narrow(OBSERVER, name) else { return };
        let note = format!("assuming {OBSERVER} applies only to {name}; see [override.{name}]");
        self.notes.push((place, note));
        if let Some(promoted) = cluster.by_hand.iter_mut().find(|promoted| *promoted == name)
            && let Some((other, _)) = all.find(|(other, of)| *other != name && *of == group)
        {
            promoted.clone_from(other);
        }
    }

    /// Everything that stands in the files, in their order.
    fn said(
        &self,
        files: [&Resources; 2],
        others: &[(&'static str, Vec<Line>)],
        (cluster, table): (&Cluster, &HostTable),
    ) -> Vec<Said> {
        let [hadoop, hive] = ["hadoop", "hive"].map(|family| self.words.keys_of(family));
        let rows: Vec<_> = others.iter().map(|(family, _)| self.words.keys_of(family)).collect();
        let families = [("hadoop", &hadoop), ("hive", &hive)];
        let properties = families.into_iter().zip(files).flat_map(|(rows, keys)| {
            let overruled = keys.overruled.iter();
            let overruled = overruled.map(|one| (&one.name, &one.value, one.place, false, None));
            let heard = keys.set.values().map(|set| (&set.name, &set.value, set.place, true, None));
            overruled.chain(heard).map(move |said| (rows, said))
        });
        let lines = rows.iter().zip(others).flat_map(|(rows, (family, lines))| {
            let said = lines.iter().map(|it| (&it.key, &it.value, it.place, true, it.only.clone()));
            said.map(move |said| ((*family, rows), said))
        });
        let mut all: Vec<_> = properties.chain(lines).collect();
        all.sort_by_key(|(_, said)| said.2);
        let said = all.into_iter().map(|((family, rows), (name, value, place, counts, only))| {
            let newest = renamed(resources::newest(name, rows), cluster);
            let row = find(rows, &newest).map(|found| found.name);
            let at = self.sources.spot(place, name.chars().count());
            let value = match counts && row.is_some() {
                true => said_openly(name, value).trim().to_string(),
                false => repeated(name, value),
            };
            Said {
                name: name.clone(),
                key: row.unwrap_or(newest),
                family: Some(family),
                only,
                aliases: table.aliases_in(&value),
                value,
                at,
                counts,
            }
        });
        said.collect()
    }

    /// Puts a key into the first section of its family that has its row. Whether one has.
    fn key(
        &mut self,
        (family, name): (&str, &str),
        set: &Set,
        written: &mut [Keys],
    ) -> Result<bool, Wrong> {
        for keys in written.iter_mut().filter(|keys| keys.family == family) {
            let Some(found) = find(&keys.rows, name) else { continue };
            if set.is_blank && (found.key.is_span() || found.key.expected() == u64::EXPECTED) {
                let wrong = Wrong::at(
                    set.place,
                    format!("{name}: expected a number, found only whitespace"),
                );
                return Err(wrong.hint("set a number, or leave the value empty to use the default"));
            }
            if set.value.is_empty() {
                let note = format!("{name} is empty; using the default");
                self.notes.push((set.place, note));
                return Ok(true);
            }
            if found.name == AUTO_MSYNC {
                let note = format!("{name} has no effect without a .NAMESERVICE suffix");
                self.notes.push((set.place, note));
                return Ok(true);
            }
            if found.key.name() == "dfs.ha.fencing.methods" {
                self.note_scripts(set);
            }
            if found.key.name() == "dfs.datanode.socket.write.timeout" && set.value == "0" {
                let note = format!(
                    "{name} is 0: modelled as no timeout, but real Hadoop 3.4.1 clients with this \
                     setting fail whenever they wait for an acknowledgement"
                );
                self.notes.push((set.place, note));
            }
            let value = match (family, found.key.is_span()) {
                ("hive", true) => hive::span(found.key.name(), &set.value),
                (_, true) => set.value.to_lowercase(), // `getTimeDurationHelper`
                (_, false) => set.value.clone(),
            };
            let value = self.negative(found.key, set).unwrap_or(value);
            // A line with a suffix hides the bare one, even if it says nothing that can be read.
            let stock = || Some(found.key.stock_text(found.key.profiles().pop()?));
            let hiding = || stock().filter(|_| found.name != found.key.name());
            if let Some(value) = self.checked(found.key, name, (&value, set.place))?.or_else(hiding)
            {
                keys.add(found.name, value, set.place);
            }
            return Ok(true);
        }
        Ok(false)
    }

    /// What stands for a negative value, where upstream gives it a meaning.
    fn negative(&mut self, key: &dyn Key, set: &Set) -> Option<String> {
        let (name, value, meaning) = NEGATIVE.iter().find(|row| row.0 == key.name())?;
        key.check(set.value.strip_prefix('-')?).ok()?;
        self.notes
            .push((set.place, format!("{name} is negative, so {meaning}; imported as {value}")));
        Some(value.to_string())
    }

    /// What a script does cannot be read out of its name.
    fn note_scripts(&mut self, set: &Set) {
        for method in methods(&set.value).flatten() {
            let script = match method {
                Method::Shell("/bin/true" | "true") | Method::Ssh { .. } | Method::Powershell => {
                    continue;
                }
                Method::Shell(command) if always_fails(command) => continue,
                Method::Shell(command) => format!("shell({command})"),
                Method::Class(class) => class.to_string(),
            };
            let note = format!(
                "assuming the fencing method {} always succeeds; set hadr.fencing.shell.outcomes \
                 to change this",
                shortened(&script)
            );
            self.notes.push((set.place, note));
        }
    }

    fn zoo_key(&mut self, line: &Line, written: &mut [Keys]) -> Result<bool, Wrong> {
        let lower = line.key.to_lowercase();
        if line.key.starts_with("server.") {
            return Ok(true);
        }
        if lower.starts_with("server.") {
            let note = "ZooKeeper ignores this line; write `server.` in lower case";
            self.notes.push((line.place, note.to_string()));
            return Ok(false);
        }
        let name = line.key.as_str();
        if name == "snapshotSizeFactor" && line.value.starts_with('-') {
            let note = "a negative snapshotSizeFactor is not modelled: the simulated leader still \
                        syncs learners from its transaction log";
            self.notes.push((line.place, note.to_string()));
            return Ok(false);
        }
        for keys in written.iter_mut().filter(|keys| keys.family == "zookeeper") {
            let Some(found) = find(&keys.rows, name) else { continue };
            if let Some(value) = meant(line)
                && let Some(value) = self.checked(found.key, name, (value, line.place))?
            {
                keys.add(found.name, value, line.place);
            }
            return Ok(true);
        }
        Ok(false)
    }

    /// An option or a flag that some process reads. Switches have several spellings.
    fn option(&mut self, family: &str, line: &Line, written: &mut [Keys]) -> Result<bool, Wrong> {
        for keys in written.iter_mut().filter(|keys| keys.family == family) {
            let switched =
                switched(family, &line.key).filter(|(name, _)| keys.rows.contains_key(&**name));
            let name = switched.as_ref().map_or(&line.key, |(name, _)| name);
            let Some(found) = find(&keys.rows, name) else { continue };
            let (off, on) = found.key.sweep_text();
            let is_switch = [("OFF", "ON"), ("false", "true")].contains(&(&*off, &*on));
            let is_on =
                switched.as_ref().map_or_else(|| is_on(family, &line.value), |(_, on)| Some(*on));
            let value = match is_on.filter(|_| is_switch) {
                Some(true) => on,
                Some(false)
                    if line.value.starts_with(['y', 'Y', 't', 'T']) && switched.is_none() =>
                {
                    let note = format!("{name} is off: only 1, on and true enable it");
                    self.notes.push((line.place, note));
                    off
                }
                Some(false) => off,
                // A number as large as the server takes says "never", and so do 49 days.
                None if found.key.is_span() && line.value.parse().is_ok_and(|n: u64| NEVER < n) => {
                    self.notes.push((line.place, format!("{name} is capped at {NEVER}")));
                    NEVER.to_string()
                }
                // Words of a list stand in any case.
                None => {
                    let same = |word: &String| word.eq_ignore_ascii_case(&line.value);
                    [off, on].into_iter().find(same).unwrap_or_else(|| line.value.clone())
                }
            };
            if let Some(value) = self.checked(found.key, name, (&value, line.place))? {
                if let Some(before) = keys.said_elsewhere(&found.name, &value, line.place) {
                    let other = self.sources.name(before.source);
                    let note = format!(
                        "{name} differs in {other}; using the last file's value for all servers"
                    );
                    self.notes.push((line.place, note));
                }
                keys.add_line(found.name, value, line);
            }
            return Ok(true);
        }
        Ok(false)
    }

    /// A value that the key takes. Hadoop takes a flag that is neither true nor false for unset.
    fn checked(
        &mut self,
        key: &dyn Key,
        name: &str,
        (value, place): (&str, Place),
    ) -> Result<Option<String>, Wrong> {
        match key.check(value) {
            Ok(()) => Ok(Some(value.to_string())),
            Err(_) if key.expected() == "true or false" => {
                let note = format!("{name} is neither true nor false; using the default");
                self.notes.push((place, note));
                Ok(None)
            }
            Err(_) if value.contains("${") => {
                let claim = format!(
                    "{}: the value refers to a variable that these files do not define",
                    shortened(name)
                );
                let hint = "use a literal value; hadr does not substitute defaults or environment \
                            variables";
                Err(Wrong::at(place, claim).hint(hint))
            }
            Err(why) => {
                let claim = format!("{}: {}", shortened(name), shortened(&why));
                Err(Wrong::at(place, claim).hint(key.meaning()))
            }
        }
    }
}

/// A key whose suffix names a NameNode that had to be renamed.
fn renamed(name: &str, cluster: &Cluster) -> String {
    let new = cluster.renamed.iter().find_map(|((group, id), new)| {
        let base = name.strip_suffix(&format!(".{group}.{id}"))?;
        Some(format!("{base}.{group}.{new}"))
    });
    new.unwrap_or_else(|| name.to_string())
}
