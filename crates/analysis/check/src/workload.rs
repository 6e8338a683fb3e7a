//! Builds the workloads that hadr puts on a design.

use hadr_scenario::Override;
use toml_edit::{Array, InlineTable, Value};

use crate::overrides::integer;

/// One entry of a scenario's `workload` list.
#[derive(Clone, Debug)]
pub struct Clients {
    service: &'static str,
    fields: InlineTable,
}

impl Clients {
    fn new(service: &'static str, count: usize) -> Clients {
        Clients { service, fields: InlineTable::new() }
            .with("service", service)
            .with("clients", integer(count))
    }

    /// Clients that each wait for `pace` between their requests.
    pub fn paced(service: &'static str, count: usize, pace: &str) -> Clients {
        Clients::new(service, count).with("pace", pace)
    }

    /// Clients that together send requests at `rate`, such as `10/s`.
    pub fn at_rate(service: &'static str, count: usize, rate: &str) -> Clients {
        Clients::new(service, count).with("rate", rate)
    }

    /// Sets any other field.
    pub fn with(mut self, field: &str, value: impl Into<Value>) -> Clients {
        self.fields.insert(field, value.into());
        self
    }

    /// Selects one of several clusters.
    pub fn of_group(self, group: Option<&str>) -> Clients {
        match group {
            Some(group) => self.with("group", group),
            None => self,
        }
    }
}

impl PartialEq for Clients {
    fn eq(&self, other: &Clients) -> bool {
        self.fields.to_string() == other.fields.to_string()
    }
}

impl Eq for Clients {}

/// All clients of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workload {
    /// Never empty.
    clients: Vec<Clients>,
    /// The one resource whose failovers count, or `None` for any.
    pub(crate) resource: Option<String>,
}

impl Workload {
    pub fn new(measured: Clients) -> Workload {
        Workload { clients: vec![measured], resource: None }
    }

    /// A light load on one service of one cluster.
    pub fn light(service: &'static str, group: Option<&str>) -> Workload {
        Workload::new(Clients::at_rate(service, 2, "10/s").of_group(group))
    }

    pub fn and(mut self, clients: Clients) -> Workload {
        self.clients.push(clients);
        self
    }

    /// Counts only the failovers of this resource, such as a nameservice.
    pub fn watching(self, resource: Option<&str>) -> Workload {
        Workload { resource: resource.map(str::to_string), ..self }
    }

    /// Puts the clients in a place such as `rack:a`.
    pub fn on(self, place: &str) -> Workload {
        let clients = self.clients.into_iter().map(|clients| clients.with("on", place)).collect();
        Workload { clients, ..self }
    }

    /// The service of the first clients, which a reproduction measures.
    pub fn service(&self) -> &'static str {
        self.clients[0].service
    }

    pub fn to_override(&self) -> Override {
        let entries = self.clients.iter().map(|clients| clients.fields.clone());
        Override::new(&["workload"], Array::from_iter(entries))
    }
}
