//! Cluster: who runs where, as the operator's files say without saying it.
//!
//! Here: nameservices, NameNodes, journals and controllers out of keys.
//! Never here: ZooKeeper's servers (`ensembles`), XML, substitution, the text of the scenario.
//! Modelled on: Hadoop `DFSUtil.getAddresses`, `HAUtil`, `QuorumJournalManager`'s URIs.

use std::collections::{BTreeMap, BTreeSet};

use super::super::complaint::{Place, Wrong, shortened};
use super::hosts::{HostTable, NAMES_MAX};
use super::resources::{Resources, Set};
use super::secrets::repeated;
use super::zoo::Server;
use super::{addresses, host_and_port, same_host, slips};

/// A process on a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Run {
    pub(super) role: &'static str,
    pub(super) name: Option<String>,
    pub(super) group: Option<String>,
}

/// What was derived.
#[derive(Default)]
pub(super) struct Cluster {
    /// In the order in which the files name them.
    pub(super) hosts: Vec<(String, Vec<Run>)>,
    /// Nameservices; one without a name if there is no HA.
    pub(super) groups: Vec<Option<String>>,
    /// NameNode ids that two nameservices share get new names; suffixes of keys follow.
    pub(super) renamed: BTreeMap<(String, String), String>,
    /// The first NameNode of each nameservice without automatic failover.
    pub(super) by_hand: Vec<String>,
    /// Nameservices whose controllers are told of only some servers: which, and where.
    pub(super) told_of: BTreeMap<String, (Vec<String>, Place)>,
    /// The NameNode on whose host the files lie, if they say so.
    pub(super) own: Option<String>,
    /// The files are a client's: the servers' side is unknown, and stock servers stand in.
    pub(super) client_only: bool,
    /// The databases are PostgreSQL servers under Patroni.
    pub(super) is_postgres: bool,
    /// Their files have options that MariaDB does not know.
    pub(super) is_mysql: bool,
    /// The tables lie in an embedded Derby.
    pub(super) derby: bool,
    /// Remarks on what was read.
    pub(super) notes: Vec<(Place, String)>,
}

impl Cluster {
    pub(super) fn run(&mut self, host: &str, run: Run) {
        match self.hosts.iter_mut().find(|(name, _)| name == host) {
            Some((_, runs)) => runs.push(run),
            None => self.hosts.push((host.to_string(), vec![run])),
        }
    }

    pub(super) fn note(&mut self, place: Place, note: &str) {
        self.notes.push((place, note.to_string()));
    }

    /// The host of each process of a role, in the order in which they get their numbers.
    pub(super) fn hosts_of(&self, role: &str) -> impl Iterator<Item = &String> {
        let all =
            self.hosts.iter().flat_map(|(host, runs)| runs.iter().map(move |run| (host, run)));
        all.filter(move |(_, run)| run.role == role).map(|(host, _)| host)
    }

    /// How many processes have a role.
    pub(super) fn count(&self, role: &str) -> usize {
        self.hosts_of(role).count()
    }

    /// Each controller that is told of only some servers, by the name that it will get.
    pub(super) fn short_lists(&self) -> impl Iterator<Item = (String, &(Vec<String>, Place))> {
        let runs = self.hosts.iter().flat_map(|(_, runs)| runs).filter(|run| run.role == ZKFC);
        (1_u32..).zip(runs).filter_map(|(number, run)| {
            Some((format!("{ZKFC}{number}"), self.told_of.get(run.group.as_ref()?)?))
        })
    }

    /// Puts a host before all others with a role, even those that an earlier file has named.
    pub(super) fn put_first(&mut self, role: &str, host: &str) {
        let at = |host: &str| self.hosts.iter().position(|(name, _)| name == host);
        let first = self.hosts_of(role).next().and_then(|one| at(one));
        if let Some((first, at)) = first.zip(at(host))
            && first < at
        {
            self.hosts[first..=at].rotate_right(1);
        }
    }
}

impl Run {
    /// A process that needs neither a name nor a nameservice.
    pub(super) const fn of(role: &'static str) -> Run {
        Run { role, name: None, group: None }
    }
}

pub(super) const NAMENODE: &str = "namenode";
pub(super) const JOURNALNODE: &str = "journalnode";
pub(super) const ZKFC: &str = "zkfc";
pub(super) const ZOOKEEPER: &str = "zookeeper";
pub(super) const SECONDARY: &str = "secondary-namenode";
pub(super) const FILER: &str = "filer";

pub(super) const SHARED: &str = "dfs.namenode.shared.edits.dir";
/// Journals and voters that stand in for unknown ones.
pub(super) const STAND_INS: u32 = 3;
/// Keys that list nameservices, NameNodes, JournalNodes or ZooKeeper servers, or begin so.
const LISTS: &[&str] = &[
    "dfs.nameservices",
    "dfs.internal.nameservices",
    "dfs.ha.namenodes.",
    "dfs.namenode.shared.edits.dir",
    "ha.zookeeper.quorum",
];

pub(super) const RPC: &str = "dfs.namenode.rpc-address";
const HTTP: &str = "dfs.namenode.http-address";
/// Proxy providers that are modelled.
const PROVIDERS: [&str; 3] = [
    "ConfiguredFailoverProxyProvider",
    "RequestHedgingProxyProvider",
    ".ObserverReadProxyProvider",
];
/// Keys that say on whose host the files lie, which the topology stands for.
const WHOSE: [&str; 2] = ["dfs.nameservice.id", "dfs.ha.namenode.id"];

/// Derives the cluster. `servers` are those of zoo.cfg, if there is one.
pub(super) fn derive(
    keys: &mut Resources,
    servers: Option<Vec<Server>>,
    table: &HostTable,
) -> Result<Cluster, Wrong> {
    refuse_crowds(keys, servers.as_deref().unwrap_or_default())?;
    let mut deriver = Deriver::of(Cluster::default(), keys, table);
    // zoo.cfg alone is an ensemble alone.
    let alone = deriver.keys.set.is_empty() && servers.is_some();
    let automatic = !alone && deriver.nameservices()?;
    deriver.zookeeper(servers, automatic)?;
    let [group, id] = WHOSE.map(|key| deriver.keys.take(key));
    let renamed = group.zip(id.clone()).and_then(|ids| deriver.cluster.renamed.get(&ids));
    deriver.cluster.own = renamed.cloned().or_else(|| id.as_deref().map(clean));
    Ok(deriver.cluster)
}

fn refuse_crowds(keys: &Resources, servers: &[Server]) -> Result<(), Wrong> {
    let lists = keys.set.iter().filter(|(key, _)| LISTS.iter().any(|list| key.starts_with(list)));
    let lists =
        lists.map(|(key, set)| (key.as_str(), set.value.split([',', ';']).count(), set.place));
    let last = servers.last().map(|server| ("server", servers.len(), server.place));
    match lists.chain(last).find(|(_, names, _)| NAMES_MAX < *names) {
        Some((key, names, place)) => Err(Wrong::at(place, format!("{key} lists {names} entries"))
            .hint(format!("at most {NAMES_MAX} can be imported"))),
        None => Ok(()),
    }
}

pub(super) struct Deriver<'a> {
    pub(super) keys: &'a mut Resources,
    pub(super) table: &'a HostTable,
    journals: BTreeSet<(String, String, Option<String>)>,
    /// Nameservices that share no JournalNode with another.
    apart: BTreeSet<String>,
    pub(super) cluster: Cluster,
}

impl<'a> Deriver<'a> {
    pub(super) fn of(
        cluster: Cluster,
        keys: &'a mut Resources,
        table: &'a HostTable,
    ) -> Deriver<'a> {
        Deriver { keys, table, journals: BTreeSet::new(), apart: BTreeSet::new(), cluster }
    }
}

impl Deriver<'_> {
    fn nameservices(&mut self) -> Result<bool, Wrong> {
        if let Some(place) = self.keys.place("fs.defaultFs") {
            let note =
                "Hadoop ignores fs.defaultFs because keys are case-sensitive; use fs.defaultFS";
            self.note(place, note);
        }
        let listed = self.keys.take("dfs.nameservices").unwrap_or_default();
        let internal = self.keys.take("dfs.internal.nameservices");
        slips::internal_are_listed(self.keys, &list(&listed))?;
        let mut ids: Vec<(String, Vec<String>)> = Vec::new();
        for name in list(internal.as_deref().unwrap_or(&listed)) {
            let key = format!("dfs.ha.namenodes.{name}");
            let of = list(&self.keys.take(&key).unwrap_or_default());
            if of.is_empty() && listed.contains(',') {
                let note = format!("{key} is not set; skipping nameservice {name}");
                self.note(self.place("dfs.nameservices"), &note);
            } else if name.contains('.') && !of.is_empty() {
                let claim = format!(
                    "nameservice {}: hadr does not support dots in nameservice names",
                    shortened(&name)
                );
                let wrong = Wrong::at(self.place("dfs.nameservices"), claim);
                return Err(wrong.hint(
                    "Hadoop allows them; import copies of the files with - instead of the dot",
                ));
            } else if !of.is_empty() {
                ids.push((name, of));
            }
        }
        if ids.is_empty() {
            self.single_namenode()?;
            return Ok(false);
        }
        let ids = self.served_here(ids)?;
        self.own_ids()?;
        slips::journals_differ(self.keys, ids.iter().map(|(group, _)| group.as_str()))?;
        let mut taken: BTreeSet<String> = BTreeSet::new();
        for (group, ids) in &ids {
            for id in ids {
                let name = match taken.contains(&clean(id)) {
                    false => clean(id),
                    true => clean(&format!("{group}-{id}")),
                };
                if *id != name {
                    self.cluster.renamed.insert((group.clone(), id.clone()), name.clone());
                }
                taken.insert(name);
            }
        }
        self.apart = self.with_journals_of_their_own(&ids);
        let mut automatic = false;
        for (group, ids) in &ids {
            automatic |= self.nameservice(group, ids)?;
        }
        self.default_filesystem(&ids.iter().map(|(group, _)| group.as_str()).collect::<Vec<_>>());
        Ok(automatic)
    }

    /// `NameNode.initializeGenericKeys`: who is told its ids looks for its address under them.
    fn own_ids(&self) -> Result<(), Wrong> {
        if self.cluster.client_only || self.keys.place(RPC).is_some() {
            return Ok(());
        }
        let suffixes = self.keys.set.keys().filter_map(|key| key.strip_prefix(RPC));
        let mut suffixes = Vec::from_iter(suffixes.map(|suffix| format!("{suffix}.")));
        for (key, list) in WHOSE.iter().zip(["dfs.nameservices", "dfs.ha.namenodes"]) {
            let is_known = |set: &&Set| !set.value.is_empty() && !set.value.contains("${");
            let Some(set) = self.keys.set.get(*key).filter(is_known) else { continue };
            let id = format!(".{}.", set.value);
            suffixes.retain(|suffix| suffix.contains(&id));
            if suffixes.is_empty() {
                let claim = format!("{key}: unknown NameNode ID \"{}\"", shortened(&set.value));
                return Err(Wrong::at(set.place, claim).hint(format!("expected one of {list}")));
            }
        }
        Ok(())
    }

    fn with_journals_of_their_own(&mut self, ids: &[(String, Vec<String>)]) -> BTreeSet<String> {
        let mut journals: Vec<(&str, BTreeSet<String>)> = Vec::new();
        for (group, ids) in ids {
            let shared = self.shared_of(group, ids).unwrap_or_default();
            let authority = shared.trim_start_matches("qjournal://").split('/').next();
            let addresses = authority.unwrap_or_default().split(';');
            journals.push((group, addresses.map(|address| address.trim().to_string()).collect()));
        }
        let apart = |of: &&(&str, BTreeSet<String>)| {
            let mut others = journals.iter().filter(|other| other.0 != of.0);
            1 < journals.len() && others.all(|other| other.1.is_disjoint(&of.1))
        };
        // Those that share some have one quorum, unless their lists differ.
        let shared = BTreeSet::from_iter(journals.iter().filter(|of| !apart(of)).map(|of| &of.1));
        let is_own = |of: &&(&str, BTreeSet<String>)| 1 < shared.len() || apart(of);
        journals.iter().filter(is_own).map(|of| of.0.to_string()).collect()
    }

    /// Those whose journals these files name: others are somebody else's clusters, which clients
    /// here can reach.
    fn served_here(
        &mut self,
        ids: Vec<(String, Vec<String>)>,
    ) -> Result<Vec<(String, Vec<String>)>, Wrong> {
        let strangers = self.without_the_journal(&ids);
        let mut here = Vec::new();
        let mut others = Vec::new();
        for (group, ids) in &ids {
            match self.shared_of(group, ids).filter(|_| !strangers.contains(group)) {
                Some(_) => here.push((group.clone(), ids.clone())),
                None => others.push(group.clone()),
            }
        }
        let place = self.place("dfs.nameservices");
        if here.is_empty() {
            slips::no_journal_was_meant(self.keys)?;
            let note = format!(
                "{SHARED} is not set, so this is treated as a client configuration; assuming \
                 {STAND_INS} JournalNodes, {STAND_INS} ZooKeeper servers and fencing by \
                 shell(/bin/true)"
            );
            self.note(place, &note);
            self.cluster.client_only = true;
            return Ok(ids);
        }
        for group in others {
            let note = format!("{SHARED} is not set for {group}; skipping it as a remote cluster");
            self.note(place, &note);
        }
        Ok(here)
    }

    /// A journal without a suffix seems to be everybody's, and is one nameservice's. If the files
    /// say whose: the others that have none of their own.
    fn without_the_journal(&self, ids: &[(String, Vec<String>)]) -> BTreeSet<String> {
        let said = |key: &str| self.keys.set.get(key).map(|set| set.value.as_str());
        let inherits = |(group, ids): &&(String, Vec<String>)| {
            let own = ids.iter().map(|id| format!("{SHARED}.{group}.{id}"));
            own.chain([format!("{SHARED}.{group}")]).all(|key| said(&key).is_none())
        };
        let mut heirs = BTreeSet::from_iter(ids.iter().filter(inherits).map(|of| of.0.clone()));
        let names = [
            said("dfs.nameservice.id"),
            said(SHARED).and_then(|journal| journal.rsplit('/').next()),
            said("fs.defaultFS").and_then(|default| default.split('/').nth(2)),
        ];
        let is_open = said("dfs.internal.nameservices").is_none();
        let has_owner = is_open && names.into_iter().flatten().any(|name| heirs.remove(name));
        if has_owner { heirs } else { BTreeSet::new() }
    }

    fn shared_of(&mut self, group: &str, ids: &[String]) -> Option<String> {
        let each = ids.iter().filter_map(|id| self.keys.take_scoped(SHARED, &[group, id]));
        each.collect::<Vec<_>>().into_iter().next()
    }

    /// Each NameNode reads the line with its own suffix, and nothing compares them. One directory
    /// may well be mounted at two paths.
    fn one_journal(&mut self, group: &str, ids: &[String]) -> Result<(), Wrong> {
        let table = self.table;
        let journal = |shared: &str| {
            let (authority, id) = shared.strip_prefix("qjournal://")?.split_once('/')?;
            let addresses = authority.split(';').filter(|one| !one.is_empty()).map(host_and_port);
            let daemon = |(host, port): (&str, Option<&str>)| {
                let is_own = host == "localhost" || host.starts_with("127.");
                ((!is_own).then(|| table.name(host)), port.unwrap_or("8485").to_string())
            };
            Some((Vec::from_iter(addresses.map(daemon)), id.to_string()))
        };
        // The reader's own host may be any.
        let may_be = |one: &(Option<String>, String), other: &(Option<String>, String)| {
            let hosts = one.0.as_ref().zip(other.0.as_ref());
            one.1 == other.1 && hosts.is_none_or(|(one, other)| same_host(one, other))
        };
        let is_within = |one: &str, other: &str| match (journal(one), journal(other)) {
            (Some((some, id)), Some((all, its))) => {
                id == its && some.iter().all(|one| all.iter().any(|other| may_be(one, other)))
            }
            (one, other) => one.is_none() && other.is_none(),
        };
        let read = |id| Some((id, self.keys.take_scoped(SHARED, &[group, String::as_str(id)])?));
        let mut each = ids.iter().filter_map(read);
        let Some((first, text)) = each.next() else { return Ok(()) };
        let differs = |own: &str| own != text && !(is_within(own, &text) && is_within(&text, own));
        let Some((other, _)) = each.find(|(_, own)| differs(own)) else { return Ok(()) };
        let place = |id| self.keys.place(&format!("{SHARED}.{group}.{id}"));
        let claim = format!(
            "{SHARED}: {first} and {other} name different journals, so neither ever reads the \
             other's edits"
        );
        Err(Wrong::at(place(other).or_else(|| place(first)).unwrap_or_default(), claim)
            .hint("use the same JournalNodes and journal ID; declare host aliases with --hosts"))
    }

    /// One nameservice with several NameNodes. Whether ZooKeeper decides who is active.
    fn nameservice(&mut self, group: &str, ids: &[String]) -> Result<bool, Wrong> {
        let key = "dfs.ha.automatic-failover.enabled";
        let automatic = self.keys.take_scoped(key, &[group]);
        let automatic = automatic.is_some_and(|flag| flag.eq_ignore_ascii_case("true"))
            || self.cluster.client_only;
        slips::addresses_differ(self.keys, group, ids)?;
        self.cluster.groups.push(Some(clean(group)));
        for id in ids {
            self.keys.take(&format!("{HTTP}.{group}.{id}")); // the same host
            let key = format!("{RPC}.{group}.{id}");
            let list = format!("dfs.ha.namenodes.{group}");
            let Some(address) = self.keys.take(&key) else {
                let place = self.place(&list);
                return Err(Wrong::at(
                    place,
                    format!("{key} is not set; add it to give the host of {id}"),
                ));
            };
            let host = self.host_of(&address, &key)?;
            let renamed = self.cluster.renamed.get(&(group.to_string(), id.clone()));
            let name = Some(renamed.cloned().unwrap_or_else(|| id.clone()));
            let group = Some(clean(group));
            self.run(&host, Run { role: NAMENODE, name, group: group.clone() });
            if automatic {
                self.run(&host, Run { role: ZKFC, name: None, group });
            }
        }
        let provider = format!("dfs.client.failover.proxy.provider.{group}");
        let is_modelled = |set: &Set| PROVIDERS.iter().any(|class| set.value.ends_with(class));
        match self.keys.set.get(&provider) {
            Some(set) if is_modelled(set) => addresses::has_no_port(self.keys, group)?,
            Some(set) => {
                let note = format!("{provider} is not modelled; using {} instead", PROVIDERS[0]);
                self.note(set.place, &note);
            }
            None => {
                let note = format!(
                    "{provider} is not set, so clients that use these files cannot fail over"
                );
                self.note(self.place("dfs.nameservices"), &note);
            }
        }
        if !automatic {
            let renamed = self.cluster.renamed.get(&(group.to_string(), ids[0].clone()));
            self.cluster.by_hand.push(renamed.unwrap_or(&ids[0]).clone());
            let note =
                "automatic failover is off; assuming an operator makes the first NameNode active";
            self.note(self.place(&format!("dfs.ha.namenodes.{group}")), note);
        }
        match self.shared_of(group, ids) {
            Some(shared) => self.shared_edits(group, &shared)?,
            None => self.stand_ins(JOURNALNODE, "unknown-jn"),
        }
        let has_controller = automatic && !self.cluster.client_only;
        for id in ids {
            addresses::are_readable(self.keys, [group, id], has_controller)?;
        }
        self.cluster.notes.extend(slips::lists_apart(self.keys, group, ids));
        slips::all_share_edits(self.keys, group, ids)?;
        self.one_journal(group, ids)?;
        Ok(automatic)
    }

    fn shared_edits(&mut self, group: &str, shared: &str) -> Result<(), Wrong> {
        let (key, place) = (SHARED, self.place(SHARED));
        let Some(rest) = shared.strip_prefix("qjournal://") else {
            if shared.contains("://") && !shared.starts_with("file:") {
                let claim = format!("{key}: unsupported journal URI \"{}\"", shortened(shared));
                return Err(Wrong::at(place, claim)
                    .hint("expected qjournal://jn1:8485;…/id or file:///dir"));
            }
            let note = "assuming the shared edits directory is an NFS mount that all NameNodes \
                        use; a local directory would not be shared";
            self.note(place, note);
            self.run("nfs1", Run { role: FILER, name: None, group: Some(clean(group)) });
            return Ok(());
        };
        let (authority, id) = rest.split_once('/').unwrap_or((rest, ""));
        let mut journals = 0;
        for address in authority.split(';').filter(|address| !address.trim().is_empty()) {
            if address.contains(',') {
                let claim = format!("{key}: separate JournalNodes with ';', not ','");
                return Err(Wrong::at(place, claim));
            }
            let host = self.host_of(address, key)?;
            // One daemon on a host serves the journals of all nameservices; another port is
            // another daemon. Here one that votes in two different quorums is two.
            let port = host_and_port(address).1.map_or("8485", str::trim);
            let group = self.apart.contains(group).then(|| clean(group));
            if self.journals.insert((host.clone(), port.to_string(), group.clone())) {
                self.run(&host, Run { role: JOURNALNODE, name: None, group });
            }
            journals += 1;
        }
        match journals {
            0 => {
                return Err(Wrong::at(
                    place,
                    format!("{key}: the URI must list at least one JournalNode"),
                ));
            }
            n if n % 2 == 0 => {
                let note = format!("{n} JournalNodes tolerate no more failures than {}", n - 1);
                self.note(place, &note);
            }
            _ => {}
        }
        if id.is_empty() || rest.contains(char::is_whitespace) {
            let claim = format!("{key}: the URI must have a journal ID and no whitespace");
            return Err(
                Wrong::at(place, claim).hint("expected qjournal://jn1:8485;jn2:8485;jn3:8485/id")
            );
        }
        // `QuorumJournalManager.checkJournalId`
        if id.contains('/') || id.starts_with('.') {
            let claim = format!("{key}: invalid journal ID \"{}\"", shortened(id));
            return Err(
                Wrong::at(place, claim).hint("the ID must not contain '/' or start with '.'")
            );
        }
        self.length_of_calls()?;
        self.journal_directory(group)
    }

    /// `QuorumJournalManager.setOutputBufferCapacity`: a buffer of edits has to fit a call.
    fn length_of_calls(&self) -> Result<(), Wrong> {
        const KEY: &str = "ipc.maximum.data.length";
        const BUFFER_BYTES: u64 = 512 * 1024;
        let is_short = |value: &str| value.parse().is_ok_and(|bytes: u64| bytes <= BUFFER_BYTES);
        match self.keys.set.get(KEY).filter(|set| is_short(&set.value)) {
            Some(set) => {
                Err(Wrong::at(set.place, format!("{KEY}: NameNodes cannot start with this value"))
                    .hint(format!("it must exceed the edit buffer size of {BUFFER_BYTES} bytes")))
            }
            None => Ok(()),
        }
    }

    /// `JournalNode.validateAndCreateJournalDir`: unlike a NameNode's, it is no URI.
    fn journal_directory(&self, group: &str) -> Result<(), Wrong> {
        const KEY: &str = "dfs.journalnode.edits.dir";
        let is_relative = |first: char| first.is_ascii_alphanumeric() || ".~".contains(first);
        let set = self.keys.set.get(&format!("{KEY}.{group}")).or_else(|| self.keys.set.get(KEY));
        match set.filter(|set| set.value.starts_with(is_relative)) {
            Some(set) => Err(Wrong::at(
                set.place,
                format!("{KEY}: JournalNodes cannot start with this value"),
            )
            .hint("expected an absolute path without the file: scheme")),
            None => Ok(()),
        }
    }

    /// Stock servers in the place of unknown ones.
    pub(super) fn stand_ins(&mut self, role: &'static str, host: &str) {
        for host in (1..=STAND_INS).map(|number| format!("{host}{number}")) {
            if self.cluster.hosts.iter().all(|(known, _)| *known != host) {
                self.run(&host, Run::of(role));
            }
        }
    }

    fn single_namenode(&mut self) -> Result<(), Wrong> {
        let address = self.keys.take(RPC);
        self.keys.take(HTTP); // the same host
        let default = self.keys.take("fs.defaultFS");
        let from_default = || {
            let rest = default.as_deref()?.strip_prefix("hdfs://")?;
            rest.split('/').next().filter(|authority| !authority.is_empty())
        };
        let Some(address) = address.as_deref().or_else(from_default) else {
            return Err(Wrong::at(Place::default(), "no NameNode in these files")
                .hint("looked for dfs.nameservices, dfs.namenode.rpc-address and fs.defaultFS"));
        };
        slips::is_no_nameservice(self.keys, host_and_port(address).0)?;
        let host = self.host_of(address, "fs.defaultFS")?;
        self.run(&host, Run::of(NAMENODE));
        let secondary = self.keys.take("dfs.namenode.secondary.http-address");
        let beside = secondary.as_deref().filter(|address| !address.starts_with("0.0.0.0"));
        let key = "dfs.namenode.secondary.http-address";
        let host = beside.map_or(Ok(host), |address| self.host_of(address, key))?;
        self.run(&host, Run::of(SECONDARY));
        self.cluster.groups.push(None);
        Ok(())
    }

    fn default_filesystem(&mut self, groups: &[&str]) {
        let Some(default) = self.keys.take("fs.defaultFS") else { return };
        let authority = default.strip_prefix("hdfs://").unwrap_or_default();
        let authority = authority.split('/').next().unwrap_or_default();
        if !groups.contains(&host_and_port(authority).0) {
            let note = format!(
                "fs.defaultFS = \"{}\" is not one of the nameservices ({}), so clients that use \
                 the default file system will not fail over",
                shortened(&repeated("fs.defaultFS", &default)),
                groups.join(", ")
            );
            self.note(self.place("fs.defaultFS"), &note);
        }
    }

    /// The host of `host:port`, under its one name.
    pub(super) fn host_of(&self, address: &str, key: &str) -> Result<String, Wrong> {
        self.table.host(host_and_port(address).0, self.place(key))
    }

    pub(super) fn run(&mut self, host: &str, run: Run) {
        self.cluster.run(host, run);
    }

    pub(super) fn note(&mut self, place: Place, note: &str) {
        self.cluster.note(place, note);
    }

    /// The place of whatever was said first.
    pub(super) fn first_place(&self) -> Place {
        self.keys.set.values().map(|set| set.place).min().unwrap_or_default()
    }

    /// Where a key or one of its suffixed forms was set.
    pub(super) fn place(&self, key: &str) -> Place {
        let suffixed =
            |name: &str| name.strip_prefix(key).is_some_and(|rest| rest.starts_with('.'));
        let mut set = self.keys.set.iter();
        let found = set.find(|(name, _)| *name == key || suffixed(name));
        found.map_or_else(Place::default, |(_, set)| set.place)
    }
}

/// A list with commas; blanks around them are legal.
pub(super) fn list(text: &str) -> Vec<String> {
    let items = text.split(',').map(str::trim).filter(|item| !item.is_empty());
    items.map(str::to_string).collect()
}

/// With characters that a name of the scenario cannot have replaced.
pub(super) fn clean(name: &str) -> String {
    let fits = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    name.chars().map(|c| if fits(c) { c } else { '-' }).take(253).collect()
}
