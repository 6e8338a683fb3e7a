//! Derives the placement of NameNodes, JournalNodes and ZKFCs from Hadoop configuration keys.
//!
//! Follows Hadoop's `DFSUtil.getAddresses`, `HAUtil` and the URI parsing in `QuorumJournalManager`.

use std::collections::BTreeSet;

use hadr_import::hadoop::resources::{ResolvedProperty, Resources};
use hadr_import::hadoop::{NAMENODE, RPC, SHARED_EDITS, ZKFC};
use hadr_import::importer::cluster::{Cluster, ImportedProcess, list, sanitize_name};
use hadr_import::importer::secrets::redact;
use hadr_import::inventory::hosts::{HostTable, NAMES_MAX};
use hadr_import::{host_and_port, same_host};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};
use hadr_text::StaticPhrase;

use super::{FILER, JOURNALNODE, SECONDARY, addresses, consistency, gaps};
use crate::zookeeper::import::zoo_cfg::Server;

/// Prefixes of the keys that list nameservices, NameNodes, JournalNodes or ZooKeeper servers.
const LIST_KEYS: &[&str] = &[
    "dfs.nameservices",
    "dfs.internal.nameservices",
    "dfs.ha.namenodes.",
    "dfs.namenode.shared.edits.dir",
    "ha.zookeeper.quorum",
];

const HTTP: &str = "dfs.namenode.http-address";
/// Proxy providers that are modelled.
const PROVIDERS: [&str; 3] = [
    "ConfiguredFailoverProxyProvider",
    "RequestHedgingProxyProvider",
    ".ObserverReadProxyProvider",
];
/// Keys that identify the local NameNode. The topology replaces them.
const LOCAL_ID_KEYS: [&str; 2] = ["dfs.nameservice.id", "dfs.ha.namenode.id"];

/// Adds HDFS and ZooKeeper to `cluster`. `servers` are those of zoo.cfg, if there is one.
pub(crate) fn derive(
    cluster: Cluster,
    keys: &mut Resources,
    servers: Option<Vec<Server>>,
    table: &HostTable,
) -> Result<Cluster, SpannedError> {
    check_list_lengths(keys, servers.as_deref().unwrap_or_default())?;
    let mut builder = ClusterBuilder::new(cluster, keys, table);
    // Importing only `zoo.cfg` yields a ZooKeeper-only cluster.
    let zookeeper_only = builder.keys.properties.is_empty() && builder.cluster.has_zoo_cfg;
    let automatic = !zookeeper_only && builder.nameservices()?;
    builder.zookeeper(servers, automatic)?;
    let [group, id] = LOCAL_ID_KEYS.map(|key| builder.keys.take(key));
    let renamed = group.zip(id.clone()).and_then(|ids| builder.cluster.renamed.get(&ids));
    builder.cluster.local_namenode = renamed.cloned().or_else(|| id.as_deref().map(sanitize_name));
    Ok(builder.cluster)
}

fn check_list_lengths(keys: &Resources, servers: &[Server]) -> Result<(), SpannedError> {
    let lists = keys
        .properties
        .iter()
        .filter(|(key, _)| LIST_KEYS.iter().any(|list| key.starts_with(list)));
    let lists =
        lists.map(|(key, set)| (key.as_str(), set.value.split([',', ';']).count(), set.place));
    let last = servers.last().map(|server| ("server", servers.len(), server.place));
    match lists.chain(last).find(|(_, names, _)| NAMES_MAX < *names) {
        Some((key, names, place)) => {
            Err(SpannedError::at(place, format!("{key} lists {names} entries"))
                .hint(format!("at most {NAMES_MAX} can be imported")))
        }
        None => Ok(()),
    }
}

pub(crate) struct ClusterBuilder<'a> {
    pub(crate) keys: &'a mut Resources,
    pub(crate) table: &'a HostTable,
    journals: BTreeSet<(String, String, Option<String>)>,
    /// Nameservices that share no JournalNode with another.
    dedicated_journals: BTreeSet<String>,
    pub(crate) cluster: Cluster,
}

impl<'a> ClusterBuilder<'a> {
    pub(crate) fn new(
        cluster: Cluster,
        keys: &'a mut Resources,
        table: &'a HostTable,
    ) -> ClusterBuilder<'a> {
        ClusterBuilder {
            keys,
            table,
            journals: BTreeSet::new(),
            dedicated_journals: BTreeSet::new(),
            cluster,
        }
    }
}

impl ClusterBuilder<'_> {
    fn nameservices(&mut self) -> Result<bool, SpannedError> {
        if let Some(place) = self.keys.place("fs.defaultFs") {
            let note =
                "Hadoop ignores fs.defaultFs because keys are case-sensitive; use fs.defaultFS";
            self.note(place, note);
        }
        let listed = self.keys.take("dfs.nameservices").unwrap_or_default();
        let internal = self.keys.take("dfs.internal.nameservices");
        consistency::check_internal_nameservices(self.keys, &list(&listed))?;
        let mut ids: Vec<(String, Vec<String>)> = Vec::new();
        for name in list(internal.as_deref().unwrap_or(&listed)) {
            let key = format!("dfs.ha.namenodes.{name}");
            let namenodes = list(&self.keys.take(&key).unwrap_or_default());
            if namenodes.is_empty() && listed.contains(',') {
                let note = format!("{key} is not set; skipping nameservice {name}");
                self.note(self.place("dfs.nameservices"), &note);
            } else if name.contains('.') && !namenodes.is_empty() {
                let message = format!(
                    "nameservice {}: hadr does not support dots in nameservice names",
                    shortened(&name)
                );
                let error = SpannedError::at(self.place("dfs.nameservices"), message);
                return Err(error.hint(
                    "Hadoop allows them; import copies of the files with - instead of the dot",
                ));
            } else if !namenodes.is_empty() {
                ids.push((name, namenodes));
            }
        }
        if ids.is_empty() {
            self.single_namenode()?;
            return Ok(false);
        }
        let ids = self.local_nameservices(ids)?;
        self.check_local_ids()?;
        consistency::check_distinct_journals(
            self.keys,
            ids.iter().map(|(group, _)| group.as_str()),
        )?;
        let mut taken: BTreeSet<String> = BTreeSet::new();
        for (group, ids) in &ids {
            for id in ids {
                let name = match taken.contains(&sanitize_name(id)) {
                    false => sanitize_name(id),
                    true => sanitize_name(&format!("{group}-{id}")),
                };
                if *id != name {
                    self.cluster.renamed.insert((group.clone(), id.clone()), name.clone());
                }
                taken.insert(name);
            }
        }
        self.dedicated_journals = self.with_dedicated_journals(&ids);
        let mut automatic = false;
        for (group, ids) in &ids {
            automatic |= self.nameservice(group, ids)?;
        }
        let groups = Vec::from_iter(ids.iter().map(|(group, _)| group.as_str()));
        self.keys.take("fs.defaultFS");
        let note = consistency::default_filesystem_note(self.keys, &groups);
        let default = self.keys.scoped("fs.defaultFS", &[]);
        if default.is_some_and(|set| set.value.starts_with("viewfs://")) {
            // The note concerns a link of the mount table.
            self.cluster.notes.extend(note);
        } else {
            self.cluster.default_fs_note = note;
        }
        Ok(automatic)
    }

    /// Explicit IDs must match an RPC address key, because `NameNode.initializeGenericKeys` looks
    /// up the address by them.
    fn check_local_ids(&self) -> Result<(), SpannedError> {
        if self.cluster.client_only || self.keys.place(RPC).is_some() {
            return Ok(());
        }
        let suffixes = self.keys.properties.keys().filter_map(|key| key.strip_prefix(RPC));
        let mut suffixes = Vec::from_iter(suffixes.map(|suffix| format!("{suffix}.")));
        for (key, list) in LOCAL_ID_KEYS.iter().zip(["dfs.nameservices", "dfs.ha.namenodes"]) {
            let is_known =
                |set: &&ResolvedProperty| !set.value.is_empty() && !set.value.contains("${");
            let Some(set) = self.keys.properties.get(*key).filter(is_known) else { continue };
            let id = format!(".{}.", set.value);
            suffixes.retain(|suffix| suffix.contains(&id));
            if suffixes.is_empty() {
                let message = format!("{key}: unknown NameNode ID \"{}\"", shortened(&set.value));
                return Err(
                    SpannedError::at(set.place, message).hint(format!("expected one of {list}"))
                );
            }
        }
        Ok(())
    }

    fn with_dedicated_journals(&mut self, ids: &[(String, Vec<String>)]) -> BTreeSet<String> {
        let mut journals: Vec<(&str, BTreeSet<String>)> = Vec::new();
        for (group, ids) in ids {
            let shared = self.shared_edits_uri(group, ids).unwrap_or_default();
            let authority = shared.trim_start_matches("qjournal://").split('/').next();
            let addresses = authority.unwrap_or_default().split(';');
            journals.push((group, addresses.map(|address| address.trim().to_string()).collect()));
        }
        let is_disjoint = |entry: &&(&str, BTreeSet<String>)| {
            let mut others = journals.iter().filter(|other| other.0 != entry.0);
            1 < journals.len() && others.all(|other| other.1.is_disjoint(&entry.1))
        };
        // Nameservices with overlapping JournalNodes share a quorum only if their lists are
        // identical.
        let shared = BTreeSet::from_iter(
            journals.iter().filter(|entry| !is_disjoint(entry)).map(|entry| &entry.1),
        );
        let is_own = |entry: &&(&str, BTreeSet<String>)| 1 < shared.len() || is_disjoint(entry);
        journals.iter().filter(is_own).map(|entry| entry.0.to_string()).collect()
    }

    /// Keeps the nameservices that have a shared edits directory. The others are remote clusters,
    /// listed for clients.
    fn local_nameservices(
        &mut self,
        ids: Vec<(String, Vec<String>)>,
    ) -> Result<Vec<(String, Vec<String>)>, SpannedError> {
        let remote = self.non_owners_of_journal(&ids);
        let mut local = Vec::new();
        let mut others = Vec::new();
        for (group, ids) in &ids {
            match self.shared_edits_uri(group, ids).filter(|_| !remote.contains(group)) {
                Some(_) => local.push((group.clone(), ids.clone())),
                None => others.push(group.clone()),
            }
        }
        let place = self.place("dfs.nameservices");
        if local.is_empty() {
            consistency::check_shared_edits_spelling(self.keys)?;
            let note = format!(
                "{SHARED_EDITS} is not set, so this is treated as a client configuration; assuming \
                 automatic failover and fencing by shell(/bin/true)"
            );
            self.note(place, &note);
            self.cluster.client_only = true;
            return Ok(ids);
        }
        for group in others {
            let reason = StaticPhrase::new(
                "it has no shared edits in these files, so it is a remote nameservice",
                "这些文件中没有它的共享编辑日志，因此它是远程的名称服务",
            );
            self.cluster.facts.state_unmodelled(NAMENODE, (&sanitize_name(&group), place), reason);
            let note =
                format!("{SHARED_EDITS} is not set for {group}; skipping it as a remote cluster");
            self.note(place, &note);
        }
        Ok(local)
    }

    /// An unsuffixed shared edits key is inherited by every nameservice but belongs to one. Returns
    /// the others that inherit it.
    fn non_owners_of_journal(&mut self, ids: &[(String, Vec<String>)]) -> BTreeSet<String> {
        let value_of = |key: &str| self.keys.properties.get(key).map(|set| set.value.as_str());
        let inherits = |(group, ids): &&(String, Vec<String>)| {
            let own = ids.iter().map(|id| format!("{SHARED_EDITS}.{group}.{id}"));
            own.chain([format!("{SHARED_EDITS}.{group}")]).all(|key| value_of(&key).is_none())
        };
        let mut inheritors =
            BTreeSet::from_iter(ids.iter().filter(inherits).map(|entry| entry.0.clone()));
        let names = [
            value_of("dfs.nameservice.id"),
            value_of(SHARED_EDITS).and_then(|journal| journal.rsplit('/').next()),
            value_of("fs.defaultFS").and_then(|default| default.split('/').nth(2)),
        ];
        // Each host may define the variable differently, or mount another directory at the path.
        let is_one_journal = |uri: &str| uri.starts_with("qjournal:") && !uri.contains("${");
        let is_contested =
            1 < inheritors.len() && value_of(SHARED_EDITS).is_some_and(is_one_journal);
        let is_open = value_of("dfs.internal.nameservices").is_none();
        let owner = names.into_iter().flatten().find_map(|name| inheritors.take(name));
        if is_open && owner.is_some() {
            return inheritors;
        }
        let Some(owner) = owner.or_else(|| inheritors.pop_first()).filter(|_| is_contested) else {
            return BTreeSet::new();
        };
        let note = format!(
            "several nameservices share this journal, but only one can use it; importing only \
             {owner} (set {SHARED_EDITS}.NAMESERVICE with a journal ID for each)"
        );
        self.note(self.place(SHARED_EDITS), &note);
        inheritors
    }

    fn shared_edits_uri(&mut self, group: &str, ids: &[String]) -> Option<String> {
        let each = ids.iter().filter_map(|id| self.keys.take_scoped(SHARED_EDITS, &[group, id]));
        each.collect::<Vec<_>>().into_iter().next()
    }

    /// Checks that all NameNodes use the same journal. Hadoop does not: each reads only the key
    /// with its own suffix. Directories are not compared, since one may be mounted at two paths.
    fn check_same_journal(&mut self, group: &str, ids: &[String]) -> Result<(), SpannedError> {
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
        // A loopback address may match any host.
        let may_match = |one: &(Option<String>, String), other: &(Option<String>, String)| {
            let hosts = one.0.as_ref().zip(other.0.as_ref());
            one.1 == other.1 && hosts.is_none_or(|(one, other)| same_host(one, other))
        };
        let is_within = |one: &str, other: &str| match (journal(one), journal(other)) {
            (Some((some, id)), Some((all, other_id))) => {
                id == other_id
                    && some.iter().all(|one| all.iter().any(|other| may_match(one, other)))
            }
            (one, other) => one.is_none() && other.is_none(),
        };
        let read =
            |id| Some((id, self.keys.take_scoped(SHARED_EDITS, &[group, String::as_str(id)])?));
        let mut each = ids.iter().filter_map(read);
        let Some((first, text)) = each.next() else { return Ok(()) };
        let differs = |own: &str| own != text && !(is_within(own, &text) && is_within(&text, own));
        let Some((other, _)) = each.find(|(_, own)| differs(own)) else { return Ok(()) };
        let place = |id| self.keys.place(&format!("{SHARED_EDITS}.{group}.{id}"));
        let message = format!(
            "{SHARED_EDITS}: {first} and {other} name different journals, so neither ever reads \
             the other's edits"
        );
        Err(SpannedError::at(place(other).or_else(|| place(first)).unwrap_or_default(), message)
            .hint("use the same JournalNodes and journal ID; declare host aliases with --hosts"))
    }

    /// Adds an HA nameservice. Returns whether it uses automatic failover.
    fn nameservice(&mut self, group: &str, ids: &[String]) -> Result<bool, SpannedError> {
        let key = "dfs.ha.automatic-failover.enabled";
        let automatic = self.keys.take_scoped(key, &[group]);
        let automatic = automatic.is_some_and(|flag| flag.eq_ignore_ascii_case("true"))
            || self.cluster.client_only;
        consistency::check_distinct_addresses(self.keys, group, ids)?;
        self.cluster.groups.push(Some(sanitize_name(group)));
        for id in ids {
            self.keys.take(&format!("{HTTP}.{group}.{id}")); // the same host
            let key = format!("{RPC}.{group}.{id}");
            let list = format!("dfs.ha.namenodes.{group}");
            let Some(address) = self.keys.take(&key) else {
                let place = self.place(&list);
                return Err(SpannedError::at(
                    place,
                    format!("{key} is not set; add it to give the host of {id}"),
                ));
            };
            let host = self.host_of(&address, &key)?;
            let renamed = self.cluster.renamed.get(&(group.to_string(), id.clone()));
            let name = Some(renamed.cloned().unwrap_or_else(|| id.clone()));
            let group = Some(sanitize_name(group));
            let (place, facts) = (self.place(&key), &mut self.cluster.facts);
            facts.state(
                &host,
                ImportedProcess { role: NAMENODE, name, group: group.clone() },
                place,
            );
            if automatic {
                facts.state(&host, ImportedProcess { role: ZKFC, name: None, group }, place);
            }
            if self.cluster.client_only {
                facts.doubt(
                    ZKFC,
                    (&host, place),
                    StaticPhrase::new(
                        "a client's files do not show automatic failover",
                        "客户端的文件不显示自动故障切换",
                    ),
                );
            }
        }
        let provider = format!("dfs.client.failover.proxy.provider.{group}");
        let is_modelled =
            |set: &ResolvedProperty| PROVIDERS.iter().any(|class| set.value.ends_with(class));
        match self.keys.properties.get(&provider) {
            Some(set) if is_modelled(set) => addresses::reject_nameservice_port(self.keys, group)?,
            Some(set) => {
                let note = format!("{provider} is not modelled; using {} instead", PROVIDERS[0]);
                self.cluster.note_unmodelled(set.place, &note);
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
            self.cluster.manual_actives.push(renamed.unwrap_or(&ids[0]).clone());
            let note =
                "automatic failover is off; assuming an operator makes the first NameNode active";
            self.note(self.place(&format!("dfs.ha.namenodes.{group}")), note);
        }
        match self.shared_edits_uri(group, ids) {
            Some(shared) => self.shared_edits(group, &shared)?,
            None => {
                let place = self.place("dfs.nameservices");
                self.cluster.facts.lack(JOURNALNODE, &gaps::JOURNALNODES, place);
            }
        }
        let has_zkfc = automatic && !self.cluster.client_only;
        for id in ids {
            addresses::validate(self.keys, [group, id], has_zkfc)?;
        }
        self.cluster.notes.extend(consistency::disjoint_quorums_note(self.keys, group, ids));
        consistency::check_all_share_edits(self.keys, group, ids)?;
        self.check_same_journal(group, ids)?;
        Ok(automatic)
    }

    fn shared_edits(&mut self, group: &str, shared: &str) -> Result<(), SpannedError> {
        let (key, place) = (SHARED_EDITS, self.place(SHARED_EDITS));
        let Some(rest) = shared.strip_prefix("qjournal://") else {
            if shared.contains("://") && !shared.starts_with("file:") {
                let message = format!(
                    "{key}: unsupported journal URI \"{}\"",
                    shortened(&redact(key, shared))
                );
                return Err(SpannedError::at(place, message)
                    .hint("expected qjournal://jn1:8485;…/id or file:///dir"));
            }
            let note = "assuming the shared edits directory is an NFS mount that all NameNodes \
                        use; a local directory would not be shared";
            self.note(place, note);
            let filer =
                ImportedProcess { role: FILER, name: None, group: Some(sanitize_name(group)) };
            self.cluster.facts.state_unnamed("nfs1", filer, place);
            return Ok(());
        };
        let (authority, id) = rest.split_once('/').unwrap_or((rest, ""));
        let mut journals = 0;
        for address in authority.split(';').filter(|address| !address.trim().is_empty()) {
            if address.contains(',') {
                let message = format!("{key}: separate JournalNodes with ';', not ','");
                return Err(SpannedError::at(place, message));
            }
            let host = self.host_of(address, key)?;
            // One JournalNode per host and port serves all nameservices. A JournalNode in two
            // different quorums is modelled as two processes.
            let port = host_and_port(address).1.map_or("8485", str::trim);
            let group = self.dedicated_journals.contains(group).then(|| sanitize_name(group));
            if self.journals.insert((host.clone(), port.to_string(), group.clone())) {
                let journal = ImportedProcess { role: JOURNALNODE, name: None, group };
                self.cluster.facts.state(&host, journal, place);
            }
            journals += 1;
        }
        match journals {
            0 => {
                return Err(SpannedError::at(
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
            let message = format!("{key}: the URI must have a journal ID and no whitespace");
            return Err(SpannedError::at(place, message)
                .hint("expected qjournal://jn1:8485;jn2:8485;jn3:8485/id"));
        }
        // `QuorumJournalManager.checkJournalId`
        if id.contains('/') || id.starts_with('.') {
            let message = format!("{key}: invalid journal ID \"{}\"", shortened(id));
            return Err(SpannedError::at(place, message)
                .hint("the ID must not contain '/' or start with '.'"));
        }
        self.check_max_rpc_length()?;
        self.check_journal_directory(group)
    }

    /// The edit buffer must fit in one RPC (`QuorumJournalManager.setOutputBufferCapacity`).
    fn check_max_rpc_length(&self) -> Result<(), SpannedError> {
        const KEY: &str = "ipc.maximum.data.length";
        const BUFFER_BYTES: u64 = 512 * 1024;
        let is_short = |value: &str| value.parse().is_ok_and(|bytes: u64| bytes <= BUFFER_BYTES);
        match self.keys.properties.get(KEY).filter(|set| is_short(&set.value)) {
            Some(set) => Err(SpannedError::at(
                set.place,
                format!("{KEY}: NameNodes cannot start with this value"),
            )
            .hint(format!("it must exceed the edit buffer size of {BUFFER_BYTES} bytes"))),
            None => Ok(()),
        }
    }

    /// Unlike a NameNode directory, this must be a path, not a URI
    /// (`JournalNode.validateAndCreateJournalDir`).
    fn check_journal_directory(&self, group: &str) -> Result<(), SpannedError> {
        const KEY: &str = "dfs.journalnode.edits.dir";
        let is_relative = |first: char| first.is_ascii_alphanumeric() || ".~".contains(first);
        let set = self
            .keys
            .properties
            .get(&format!("{KEY}.{group}"))
            .or_else(|| self.keys.properties.get(KEY));
        match set.filter(|set| set.value.starts_with(is_relative)) {
            Some(set) => Err(SpannedError::at(
                set.place,
                format!("{KEY}: JournalNodes cannot start with this value"),
            )
            .hint("expected an absolute path without the file: scheme")),
            None => Ok(()),
        }
    }

    fn single_namenode(&mut self) -> Result<(), SpannedError> {
        let address = self.keys.take(RPC);
        self.keys.take(HTTP); // the same host
        let default = self.keys.take("fs.defaultFS");
        let from_default = || {
            let rest = default.as_deref()?.strip_prefix("hdfs://")?;
            rest.split('/').next().filter(|authority| !authority.is_empty())
        };
        let Some(address) = address.as_deref().or_else(from_default) else {
            return Err(SpannedError::at(SourcePos::default(), "no NameNode in these files").hint(
                "looked for dfs.nameservices, dfs.namenode.rpc-address and fs.defaultFS; pass \
                 hdfs-site.xml and core-site.xml",
            ));
        };
        consistency::check_not_nameservice(self.keys, host_and_port(address).0)?;
        let host = self.host_of(address, "fs.defaultFS")?;
        let place = self.keys.place(RPC).unwrap_or_else(|| self.place("fs.defaultFS"));
        self.cluster.facts.state(&host, ImportedProcess::new(NAMENODE), place);
        let key = "dfs.namenode.secondary.http-address";
        match self.keys.take(key).filter(|address| !address.starts_with("0.0.0.0")) {
            Some(address) => {
                let (host, place) = (self.host_of(&address, key)?, self.place(key));
                self.cluster.facts.state(&host, ImportedProcess::new(SECONDARY), place);
            }
            None => self.cluster.facts.lack(SECONDARY, &gaps::SECONDARY, place),
        }
        self.cluster.groups.push(None);
        Ok(())
    }

    /// The canonical host name in `host:port`.
    pub(crate) fn host_of(&self, address: &str, key: &str) -> Result<String, SpannedError> {
        self.table.host(host_and_port(address).0, self.place(key))
    }

    pub(crate) fn note(&mut self, place: SourcePos, note: &str) {
        self.cluster.note(place, note);
    }

    /// The position of the first setting.
    pub(crate) fn first_place(&self) -> SourcePos {
        self.keys.properties.values().map(|set| set.place).min().unwrap_or_default()
    }

    /// Where a key or one of its suffixed forms was set.
    pub(crate) fn place(&self, key: &str) -> SourcePos {
        let suffixed =
            |name: &str| name.strip_prefix(key).is_some_and(|rest| rest.starts_with('.'));
        let mut set = self.keys.properties.iter();
        let found = set.find(|(name, _)| *name == key || suffixed(name));
        found.map_or_else(SourcePos::default, |(_, set)| set.place)
    }
}
