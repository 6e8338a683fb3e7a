//! Places the processes behind a keepalived virtual IP: HAProxy instances, LVS directors, or a
//! keepalived daemon on each Metastore host.
//!
//! The layouts follow the examples in keepalived's documentation.

use hadr_import::Bearing;
use hadr_import::formats::lines::Line;
use hadr_import::hadoop::DATABASE;
use hadr_import::importer::cluster::{Cluster, ImportedProcess, sanitize_name};
use hadr_import::inventory::hosts::HostTable;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_text::{Phrase, StaticPhrase};

use super::gaps;
use super::vrrp::{Keepalived, OWNER_PRIORITY};
use crate::hadoop::stack::METASTORE_PORTS;
use crate::hms::import::metastore::{METASTORE, METASTORE_PROXY};
use crate::keepalived::rules::UNCHECKED_SERVER;
use crate::proxy::import as proxy;
use crate::proxy::import::haproxy::Server;
use crate::rdbms::rules::routing::TWO_WRITABLE;

const ADDRESS: &str = "metastore-address";
const DIRECTOR: &str = "metastore-lvs";
const DAEMON: &str = "metastore-keepalived";

type Hosts = Vec<(String, SourcePos)>;

impl Keepalived {
    /// The real servers that are Metastores.
    fn real_servers(&self) -> impl Iterator<Item = &Server> {
        let servers = self.virtual_servers.iter().flat_map(|section| &section.servers);
        servers.filter(|server| METASTORE_PORTS.contains(&server.port.as_str()))
    }

    /// Whether the file only moves an address between hosts.
    pub(crate) const fn is_plain_vrrp(&self) -> bool {
        self.instance.is_some() && self.virtual_servers.is_empty()
    }

    /// Clients that list several Metastores need no virtual IP.
    pub(crate) const fn has_vip_on_metastores(&self, uri_count: usize) -> bool {
        self.is_plain_vrrp() && uri_count <= 1
    }

    /// The Metastore hosts that the file names: the VRRP members, or the real servers.
    pub(crate) fn metastores(
        &self,
        uri_count: usize,
        table: &HostTable,
    ) -> Result<Hosts, SpannedError> {
        if self.has_vip_on_metastores(uri_count) {
            return self.members(table);
        }
        table.hosts(self.real_servers().map(|server| (server.host.as_str(), server.place)))
    }

    /// The hosts in the VRRP group.
    fn members(&self, table: &HostTable) -> Result<Hosts, SpannedError> {
        let named = self.instance.iter().flat_map(|instance| &instance.hosts);
        table.hosts(named.map(|(host, place)| (host.as_str(), *place)))
    }

    /// Reports the file as not assessed.
    pub(crate) fn leave_out(&self, cluster: &mut Cluster) {
        let reason = StaticPhrase::new(
            "no file shows a Metastore or HAProxy behind its address",
            "没有文件显示其地址背后有 Metastore 或 HAProxy",
        );
        let place = self.leave_out_members(cluster, reason);
        cluster.omit(place, Phrase::verbatim("keepalived"), reason.into(), Bearing::None);
    }

    /// Reports an address that moves between the databases themselves, which no model does.
    /// `writable` is the number of servers whose files lack `read_only`.
    pub(crate) fn leave_out_for_databases(&self, cluster: &mut Cluster, writable: usize) {
        let reason = StaticPhrase::new(
            "no model moves an address between databases, so their loss is not simulated",
            "hadr 不仿真地址在数据库之间的漂移，因此未测试数据库故障",
        );
        let place = self.leave_out_members(cluster, reason);
        cluster.omit(
            place,
            Phrase::new("the failover of the database's virtual IP", "数据库虚拟 IP 的故障切换"),
            reason.into(),
            Bearing::Figures,
        );
        cluster.behind_vip.push(DATABASE);
        if 1 < writable {
            TWO_WRITABLE.report(cluster, place);
        }
    }

    /// Returns the line that stands for the file.
    fn leave_out_members(&self, cluster: &mut Cluster, reason: StaticPhrase) -> SourcePos {
        for (host, place) in self.instance.iter().flat_map(|instance| &instance.hosts) {
            cluster.facts.state_unmodelled("keepalived", (&sanitize_name(host), *place), reason);
        }
        let place = self.instance.as_ref().map(|instance| instance.place);
        let place = place.or(self.virtual_servers.first().map(|section| section.place));
        cluster.note(place.unwrap_or_default(), &format!("skipping this file: {reason}"));
        place.unwrap_or_default()
    }

    /// Puts a load balancer on each VRRP member, in place of the one address that clients call.
    pub(crate) fn add_proxies(
        &self,
        role: &'static str,
        cluster: &mut Cluster,
        table: &HostTable,
    ) -> Result<(), SpannedError> {
        let Some(instance) = &self.instance else { return Ok(()) };
        // Clients that list several load balancers do not use the virtual IP.
        if !cluster.facts.expects(role) || 1 < cluster.count(role) {
            return Ok(());
        }
        for (address, place) in cluster.facts.withdraw(role) {
            cluster.facts.state_unmodelled(
                role,
                (&address, place),
                StaticPhrase::new("it is the virtual IP", "它是虚拟 IP"),
            );
        }
        for (host, place) in self.members(table)? {
            cluster.facts.state(&host, ImportedProcess::new(role), place);
        }
        cluster.facts.lack(role, &gaps::VRRP_PROXIES, instance.place);
        let note = "the virtual IP is modelled as clients that try each HAProxy host in turn";
        cluster.note(instance.place, note);
        cluster.behind_vip.push(role);
        cluster.unassessed.push((
            instance.place,
            Phrase::new("the failover of HAProxy's virtual IP", "HAProxy 虚拟 IP 的故障切换"),
        ));
        Ok(())
    }

    /// Puts the virtual IP or LVS director in front of the Metastores, if clients call it.
    pub(crate) fn add(
        &self,
        cluster: &mut Cluster,
        is_used: bool,
        table: &HostTable,
    ) -> Result<(), SpannedError> {
        let first_server = self.real_servers().next();
        if !is_used {
            if let Some(instance) = self.instance.as_ref().filter(|_| first_server.is_none()) {
                let note = "skipping this VRRP instance: no Metastore client uses its address";
                cluster.note(instance.place, note);
            }
            return Ok(());
        }
        let (front, gap) = match self.instance {
            Some(_) => (ADDRESS, &gaps::VIRTUAL_IP),
            None => (DIRECTOR, &proxy::gaps::LOAD_BALANCER),
        };
        for (host, place) in cluster.facts.withdraw(METASTORE_PROXY) {
            cluster.facts.state(&host, ImportedProcess::new(front), place);
        }
        let place = self.instance.as_ref().map(|instance| instance.place);
        let place = place.or(first_server.map(|server| server.place)).unwrap_or_default();
        cluster.facts.lack(front, gap, place);
        match (&self.instance, first_server) {
            (None, _) => {}
            (Some(_), Some(_)) => {
                for (host, place) in self.members(table)? {
                    cluster.facts.state(&host, ImportedProcess::new(DIRECTOR), place);
                }
                cluster.facts.lack(DIRECTOR, &gaps::VRRP_DIRECTORS, place);
            }
            (Some(_), None) => {
                cluster.facts.lack(METASTORE, &gaps::VRRP_METASTORES, place);
                cluster.facts.lack(DAEMON, &gaps::VRRP_DAEMONS, place);
            }
        }
        Ok(())
    }

    /// Returns the settings to import and adds notes about skipped sections.
    pub(crate) fn lines(self, cluster: &mut Cluster) -> Vec<Line> {
        let mut lines: Vec<Line> = self.settings.into_values().chain(self.unread).collect();
        self.notes.iter().for_each(|(place, note)| cluster.note(*place, note));
        // Only one host can own the address.
        let first = [(DAEMON, "keepalived1"), (DIRECTOR, "lvs1")];
        let first = first.into_iter().find(|(role, _)| cluster.facts.expects(role));
        let owner =
            lines.iter_mut().find(|line| line.key == "priority" && line.value == OWNER_PRIORITY);
        if let Some((line, (_, name))) = owner.zip(first) {
            line.only = Some(name.to_string());
            let note = format!(
                "assuming that {name} is the address owner (priority {OWNER_PRIORITY}) and that \
                 the other hosts have the default priority"
            );
            cluster.note(line.place, &note);
        }
        for place in self.unchecked {
            UNCHECKED_SERVER.report(cluster, place);
            let reason = Phrase::new(
                "the simulation checks every server; add a check to this one",
                "仿真假定每台服务器都有健康检查，请为它添加",
            );
            cluster.omit(
                place,
                Phrase::new(
                    "a real server without a health check",
                    "没有健康检查的 LVS 后端服务器",
                ),
                reason,
                Bearing::Figures,
            );
        }
        let mut is_first = true;
        for section in self.virtual_servers {
            let mut ports = section.servers.iter().map(|server| server.port.as_str());
            let is_known = ports.any(|port| METASTORE_PORTS.contains(&port));
            if is_known && std::mem::take(&mut is_first) {
                lines.extend(section.settings.into_values());
            } else {
                let note = format!("skipping `{}`: it has no Metastore backends", section.title);
                let duplicate_note = format!(
                    "`{}` is treated as a duplicate of the first Metastore virtual server",
                    section.title
                );
                cluster.note(section.place, if is_known { &duplicate_note } else { &note });
            }
        }
        lines
    }
}
