//! Directors: who runs where for an address that keepalived moves.
//!
//! Here: directors of LVS, or a daemon beside each Metastore; stand-ins for whom no file names.
//! Never here: how the file is read (`keepalived`), the servers behind a balancer (`stack`).
//! Modelled on: the examples of keepalived's documentation.

use super::super::complaint::Wrong;
use super::cluster::{Cluster, Run};
use super::haproxy::Server;
use super::hive::{METASTORE, METASTORE_PROXY};
use super::hosts::HostTable;
use super::keepalived::Keepalived;
use super::options::Line;
use super::stack::METASTORE_PORTS;

const ADDRESS: &str = "metastore-address";
const DIRECTOR: &str = "metastore-lvs";
const DAEMON: &str = "metastore-keepalived";
/// Hosts that stand in for those between which an address moves.
const STAND_INS: usize = 2;

impl Keepalived {
    /// The real servers that are Metastores.
    fn real(&self) -> impl Iterator<Item = &Server> {
        let servers = self.virtual_servers.iter().flat_map(|section| &section.servers);
        servers.filter(|server| METASTORE_PORTS.contains(&server.port.as_str()))
    }

    /// The hosts of the Metastores: real servers, or those between which the address moves, unless
    /// clients know several.
    pub(super) fn metastores(
        &self,
        called: usize,
        table: &HostTable,
    ) -> Result<Vec<String>, Wrong> {
        let hosts = table.hosts(self.real().map(|server| (server.host.as_str(), server.place)))?;
        match &self.instance {
            Some(_) if self.virtual_servers.is_empty() && called <= 1 => {
                self.members("metastore", table)
            }
            Some(_) | None => Ok(hosts),
        }
    }

    /// The hosts between which the address moves.
    fn members(&self, stand_in: &str, table: &HostTable) -> Result<Vec<String>, Wrong> {
        let named = self.instance.iter().flat_map(|instance| &instance.hosts);
        let mut hosts = table.hosts(named.map(|(host, place)| (host.as_str(), *place)))?;
        let missing = hosts.len()..STAND_INS;
        hosts.extend(missing.map(|number| format!("{stand_in}{}", number + 1)));
        Ok(hosts)
    }

    /// Whatever stands before the Metastores is this address.
    pub(super) fn add(&self, cluster: &mut Cluster, table: &HostTable) -> Result<(), Wrong> {
        let directs = self.real().next().is_some();
        let moves = self.instance.as_ref();
        if cluster.count(METASTORE_PROXY) == 0 {
            if let Some(instance) = moves.filter(|_| !directs) {
                cluster.note(
                    instance.place,
                    "skipping this VRRP instance: no Metastore client uses its address",
                );
            }
            return Ok(());
        }
        let front = if moves.is_some() { ADDRESS } else { DIRECTOR };
        for (host, runs) in &mut cluster.hosts {
            for run in runs.iter_mut().filter(|run| run.role == METASTORE_PROXY) {
                run.role = front;
                if host == "haproxy" {
                    *host = "keepalived".to_string();
                }
            }
        }
        let Some(instance) = moves else { return Ok(()) };
        if instance.hosts.len() < STAND_INS {
            let note =
                "unicast_src_ip and unicast_peer do not name both hosts; using placeholder hosts";
            cluster.note(instance.place, note);
        }
        if directs {
            let hosts = self.members("director", table)?;
            hosts.iter().for_each(|host| cluster.run(host, Run::of(DIRECTOR)));
            return Ok(());
        }
        for (_, runs) in &mut cluster.hosts {
            if runs.iter().any(|run| run.role == METASTORE) {
                runs.push(Run::of(DAEMON));
            }
        }
        Ok(())
    }

    /// What holds for all that is placed, and notes on what is not.
    pub(super) fn lines(self, cluster: &mut Cluster) -> Vec<Line> {
        let mut lines: Vec<Line> = self.settings.into_values().chain(self.unread).collect();
        for place in self.unchecked {
            let note = "this server has no health check, so keepalived never removes it; the \
                        simulation does check it";
            cluster.note(place, note);
        }
        let mut is_first = true;
        for section in self.virtual_servers {
            let mut ports = section.servers.iter().map(|server| server.port.as_str());
            let is_known = ports.any(|port| METASTORE_PORTS.contains(&port));
            if is_known && std::mem::take(&mut is_first) {
                lines.extend(section.settings.into_values());
            } else {
                let note = format!("skipping `{}`: it has no Metastore backends", section.title);
                let again = format!(
                    "`{}` is treated as a duplicate of the first Metastore virtual server",
                    section.title
                );
                cluster.note(section.place, if is_known { &again } else { &note });
            }
        }
        lines
    }
}
