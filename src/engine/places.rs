//! Places: who is where in a world, by name.
//!
//! Here: processes, hosts, racks, sites and regions looked up.
//! Never here: building them (that is `world`).
//! Modelled on: -

use super::core::{Delivery, Parked};
use super::id::{HostId, ProcessId};
use super::net::HostNet;
use super::process::Input;
use super::world::{World, id};

impl World {
    /// A process's name.
    pub fn process_name(&self, process: ProcessId) -> &str {
        self.core.name_of(process)
    }

    /// A process by name.
    pub fn process_named(&self, name: &str) -> Option<ProcessId> {
        let found = self.core.processes.iter().position(|state| state.name == name);
        found.map(|index| ProcessId(id(index)))
    }

    /// How many processes there are.
    pub const fn process_count(&self) -> usize {
        self.core.processes.len()
    }

    /// How many connections others have open to a process.
    pub fn connections_to(&self, process: ProcessId) -> usize {
        self.core.connections_to(process)
    }

    /// The host of a process.
    pub fn host_of(&self, process: ProcessId) -> HostId {
        self.core.processes[process.index()].host
    }

    /// Whether the host of a process has power, and has booted.
    pub fn can_start(&self, process: ProcessId) -> bool {
        self.core.net.hosts[self.host_of(process).index()].up
    }

    /// The first living process that is at work on an operator's command, or has yet to hear one.
    pub fn on_errand(&self) -> Option<ProcessId> {
        let is_command = |one: &Parked| matches!(one.delivery, Delivery::Input(Input::Admin(_)));
        let has_one = |process: &ProcessId| {
            self.is_on_errand(*process)
                || self.core.processes[process.index()].parked.iter().any(is_command)
        };
        let mut busy = (0..self.process_count()).map(|index| ProcessId(id(index))).filter(has_one);
        busy.find(|process| self.is_alive(*process))
    }

    /// Whether a process is at work on an operator's command; a dead one, whether it was.
    pub fn is_on_errand(&self, process: ProcessId) -> bool {
        self.processes[process.index()].as_ref().is_some_and(|one| one.is_on_errand())
    }

    /// A host's name.
    pub fn host_name(&self, host: HostId) -> &str {
        &self.core.hosts[host.index()].name
    }

    /// A host by name.
    pub fn host_named(&self, name: &str) -> Option<HostId> {
        let found = self.core.hosts.iter().position(|state| state.name == name);
        found.map(|index| HostId(id(index)))
    }

    /// Hosts of a rack, by its name.
    pub fn hosts_in_rack(&self, name: &str) -> Vec<HostId> {
        self.hosts_where(|host| self.core.racks[host.rack.index()].0 == name)
    }

    /// Says that these hosts depend on one thing, wherever they stand.
    pub fn add_domain(&mut self, name: &str, hosts: Vec<HostId>) {
        self.core.domains.insert(name.to_string(), hosts);
    }

    /// Hosts of such a domain, by its name.
    pub fn hosts_in_domain(&self, name: &str) -> Vec<HostId> {
        self.core.domains.get(name).cloned().unwrap_or_default()
    }

    /// Hosts of a site, by its name.
    pub fn hosts_in_site(&self, name: &str) -> Vec<HostId> {
        self.hosts_where(|host| self.core.sites[host.site.index()].0 == name)
    }

    /// Hosts of every site of a region, by its name.
    pub fn hosts_in_region(&self, name: &str) -> Vec<HostId> {
        self.hosts_where(|host| self.core.sites[host.site.index()].1 == name)
    }

    /// Hosts of every site of the region in which a site lies.
    pub fn hosts_around(&self, site: &str) -> Vec<HostId> {
        let region = self.core.sites.iter().find(|known| known.0 == site).map(|known| &known.1);
        self.hosts_where(|host| Some(&self.core.sites[host.site.index()].1) == region)
    }

    /// Every host.
    pub fn hosts(&self) -> Vec<HostId> {
        self.hosts_where(|_| true)
    }

    fn hosts_where(&self, wanted: impl Fn(&HostNet) -> bool) -> Vec<HostId> {
        let hosts = self.core.net.hosts.iter().enumerate();
        hosts.filter(|(_, host)| wanted(host)).map(|(index, _)| HostId(id(index))).collect()
    }

    /// Processes of a host.
    pub fn processes_on(&self, host: HostId) -> Vec<ProcessId> {
        let states = self.core.processes.iter().enumerate();
        let here = states.filter(|(_, state)| state.host == host);
        here.map(|(index, _)| ProcessId(id(index))).collect()
    }
}
