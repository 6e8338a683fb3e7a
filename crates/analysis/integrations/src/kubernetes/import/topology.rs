//! Places etcd and the control plane from the addresses in their flags. One host's files say little
//! about the others.

use hadr_import::formats::host_files::is_loopback;
use hadr_import::formats::lines::Line;
use hadr_import::importer::cluster::ImportedProcess;
use hadr_import::inventory::Need;
use hadr_import::{Draft, host_and_port, same_host};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

use super::files::Program;
use super::{APISERVER, CONTROLLER_MANAGER, ETCD, KUBELET, SCHEDULER, gaps};

/// The flags that the topology replaces.
pub(super) const ADDRESS_FLAGS: [&str; 8] =
    [MEMBERS, SERVERS, CLIENT_URLS, ADDRESS, "name", ENDPOINT, PORT, NODE_NAME];
const MEMBERS: &str = "initial-cluster";
const SERVERS: &str = "etcd-servers";
const CLIENT_URLS: &str = "advertise-client-urls";
pub(super) const ADDRESS: &str = "advertise-address";
pub(super) const PORT: &str = "secure-port";
/// The address that kubeadm writes into every kubeconfig. Empty if its configuration has none.
pub(super) const ENDPOINT: &str = "controlPlaneEndpoint";
pub(super) const NODE_NAME: &str = "nodeRegistration.name";
const DEFAULT_PORT: &str = "6443";
const MEMBERS_MAX: usize = 99;

pub(super) struct Placer<'a, 'b> {
    pub(super) draft: &'a mut Draft<'b>,
    pub(super) programs: &'a [Program],
    /// Where notes without a flag are reported.
    pub(super) place: SourcePos,
}

fn items(flag: &Line) -> impl Iterator<Item = &str> {
    flag.value.split(',').map(str::trim).filter(|item| !item.is_empty())
}

impl<'a> Placer<'a, '_> {
    pub(super) fn place_all(&mut self) -> Result<(), SpannedError> {
        let (members, is_complete) = self.members()?;
        let listed = [(ETCD, MEMBERS), (APISERVER, SERVERS), (APISERVER, ADDRESS)];
        let line = listed.iter().find_map(|(role, key)| self.flags(role, key).first().copied());
        let (place, facts) =
            (line.map_or(self.place, |it| it.place), &mut self.draft.cluster.facts);
        for (nth, host) in (1..).zip(&members) {
            let name = Some(format!("{ETCD}{nth}"));
            facts.state(host, ImportedProcess { name, ..ImportedProcess::new(ETCD) }, place);
        }
        if !is_complete {
            let need = Need::new(ETCD, &gaps::ETCD_MEMBERS, place);
            facts.need(Need { prefix: Some(ETCD.to_string()), ..need });
        }
        if self.programs.iter().all(|program| program.role == ETCD) {
            self.draft.add_workload(ETCD);
            return Ok(());
        }

        let is_stacked = self.add_api_servers(&members)?;
        let stated = Vec::from_iter(self.draft.cluster.hosts_of(APISERVER).cloned());
        let hosts = if is_stacked { members } else { stated };
        let is_single = is_stacked && is_complete && hosts.iter().all(|host| *host == hosts[0]);
        let direct = self.direct_endpoint(&hosts)?;
        let (place, facts) = (self.place, &mut self.draft.cluster.facts);
        match direct {
            // Without a load balancer, clients call the first API server.
            Some(host) => facts.put_first(if is_stacked { ETCD } else { APISERVER }, &host),
            None if is_single => {}
            None => facts.lack("kube-apiserver-proxy", &gaps::API_BALANCERS, place),
        }
        facts.lack(CONTROLLER_MANAGER, &gaps::CONTROL_PLANE, place);
        facts.lack(SCHEDULER, &gaps::CONTROL_PLANE, place);
        facts.lack(KUBELET, &gaps::KUBERNETES_NODES, place);
        facts.lack("kube-app", &gaps::PODS, place);
        [APISERVER, SCHEDULER, "kube-app"]
            .into_iter()
            .for_each(|role| self.draft.add_workload(role));
        Ok(())
    }

    /// The API server's host, if kubeadm points clients at it rather than at a load balancer.
    fn direct_endpoint(&self, hosts: &[String]) -> Result<Option<String>, SpannedError> {
        let flags = self.programs.iter().flat_map(|program| &program.flags);
        let endpoints = flags.filter(|flag| flag.key == ENDPOINT);
        let Some(endpoint) = endpoints.min_by_key(|flag| flag.value.is_empty()) else {
            return Ok(None);
        };
        let own = self.remote_hosts(&self.flags(APISERVER, ADDRESS))?;
        let first = own.iter().find(|host| hosts.contains(host)).or(hosts.first()).cloned();
        if endpoint.value.is_empty() {
            // If no host is known, the first assumed one is called.
            return Ok(Some(first.unwrap_or_default()));
        }
        let (name, port) = host_and_port(&endpoint.value);
        let ports = self.flags(APISERVER, PORT);
        // A load balancer on the same host needs another port.
        if port.is_some_and(|port| port != ports.first().map_or(DEFAULT_PORT, |it| &it.value)) {
            return Ok(None);
        }
        let name = self.draft.table.name(name).replace(':', "-");
        let is_name = |other: &str| same_host(other, &name);
        let is_first = own.iter().any(|host| is_name(host))
            || self.flags(APISERVER, NODE_NAME).iter().any(|flag| is_name(&flag.value));
        Ok(hosts.iter().find(|host| is_name(host)).cloned().or(first.filter(|_| is_first)))
    }

    fn flags(&self, role: &str, name: &str) -> Vec<&'a Line> {
        self.programs.iter().filter(|it| it.role == role).filter_map(|it| it.get(name)).collect()
    }

    /// The host in a URL. Errors do not quote it, because a URL may hold a password.
    fn host(&self, url: &str, flag: &Line) -> Result<String, SpannedError> {
        let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
        let address =
            rest.rsplit('@').next().and_then(|it| it.split('/').next()).unwrap_or_default();
        let host = if flag.key == ADDRESS { address } else { host_and_port(address).0 };
        self.draft
            .table
            .host(if is_loopback(host) { "localhost" } else { host }, flag.place)
            .map_err(|_| {
                SpannedError::at(
                    flag.place,
                    format!("{}: an entry has no valid host name", flag.key),
                )
                .hint("use literal addresses, or also pass the file that defines their variables")
            })
    }

    /// The distinct hosts in the flags, other than the loopback address.
    fn remote_hosts(&self, flags: &[&Line]) -> Result<Vec<String>, SpannedError> {
        let mut hosts = Vec::new();
        for flag in flags {
            for url in items(flag) {
                let host = self.host(url, flag)?;
                if !is_loopback(&host) && host != "0.0.0.0" && !hosts.contains(&host) {
                    hosts.push(host);
                }
                check_count(hosts.len(), flag)?;
            }
        }
        Ok(hosts)
    }

    /// The hosts in all `initial-cluster` flags. A member's own lists only earlier members.
    fn listed_members(&self) -> Result<Vec<String>, SpannedError> {
        let (mut names, mut hosts) = (Vec::new(), Vec::new());
        for flag in self.flags(ETCD, MEMBERS) {
            for item in items(flag) {
                let Some((name, url)) =
                    item.split_once('=').filter(|it| it.1.matches("://").count() == 1)
                else {
                    return Err(SpannedError::at(
                        flag.place,
                        format!("{MEMBERS}: an entry is not NAME=URL"),
                    )
                    .hint("use a=URL,b=URL, and pass the files that define any variables"));
                };
                if !names.contains(&name) {
                    names.push(name);
                    hosts.push(self.host(url, flag)?);
                }
                check_count(hosts.len(), flag)?;
            }
        }
        Ok(hosts)
    }

    /// The hosts of the known members, and whether a file lists them all.
    fn members(&mut self) -> Result<(Vec<String>, bool), SpannedError> {
        let (listed, used) =
            (self.listed_members()?, self.remote_hosts(&self.flags(APISERVER, SERVERS))?);
        let mut members = if listed.len() < used.len() { used } else { listed };
        let discovers = ["discovery", "discovery-srv", "discovery-token"]
            .iter()
            .any(|it| !self.flags(ETCD, it).is_empty());
        if let Some(own) =
            self.flags(ETCD, CLIENT_URLS).first().filter(|_| members.is_empty() && !discovers)
        {
            members.push(self.host(items(own).next().unwrap_or_default(), own)?);
        }
        if members.is_empty() {
            // kubeadm runs a member beside each API server.
            return Ok((self.remote_hosts(&self.flags(APISERVER, ADDRESS))?, false));
        }
        if members.len() < 3 {
            let place = self.flags(ETCD, MEMBERS).first().map_or(self.place, |flag| flag.place);
            self.draft.note(place, "if more etcd members have joined since, pass their files too");
        }
        Ok((members, true))
    }

    /// States the API servers, and sets the members that they use. Returns whether they run on the
    /// members' hosts.
    fn add_api_servers(&mut self, members: &[String]) -> Result<bool, SpannedError> {
        let lists = self.flags(APISERVER, SERVERS);
        let hosts = self.remote_hosts(&self.flags(APISERVER, ADDRESS))?;
        let used = self.remote_hosts(&lists)?;
        let position = |host: &String| members.iter().position(|member| same_host(member, host));
        let is_stacked =
            used.is_empty() || !hosts.is_empty() && hosts.iter().all(|it| position(it).is_some());
        let uses_own = is_stacked
            && (used.is_empty() || used == hosts)
            && lists.iter().all(|it| items(it).count() == 1);
        let place = lists.first().map_or(self.place, |flag| flag.place);
        let names: Option<Vec<_>> =
            used.iter().map(|it| Some(format!("{ETCD}{}", position(it)? + 1))).collect();
        if names.is_none() {
            self.draft.note(
                place,
                "these are not the hosts in initial-cluster; assuming they reach all members",
            );
        }
        let value =
            if uses_own { "localhost".to_string() } else { names.unwrap_or_default().join(",") };
        self.draft.add_setting("kubernetes", SERVERS, &value, place);
        let at = self.flags(APISERVER, ADDRESS).first().map_or(place, |flag| flag.place);
        let facts = &mut self.draft.cluster.facts;
        for host in &hosts {
            match position(host).map(|index| &members[index]) {
                Some(member) => facts.state(member, ImportedProcess::new(APISERVER), at),
                // The members may be listed by name, and the API server by its address.
                None if is_stacked => facts.refer(APISERVER, host, at),
                None => facts.state(host, ImportedProcess::new(APISERVER), at),
            }
        }
        if is_stacked {
            facts.lack(APISERVER, &gaps::STACKED_API_SERVERS, place);
        } else if hosts.len() < 2 {
            facts.lack(APISERVER, &gaps::API_SERVERS, place);
        }
        Ok(is_stacked)
    }
}

fn check_count(count: usize, flag: &Line) -> Result<(), SpannedError> {
    match count <= MEMBERS_MAX {
        true => Ok(()),
        false => Err(SpannedError::at(flag.place, format!("{} lists too many hosts", flag.key))
            .hint(format!("at most {MEMBERS_MAX} can be imported"))),
    }
}
