//! Describes what hadr's commands know about a built-in system, beyond its model.

use hadr_campaign::Facts;
use hadr_core::model::existing_data::DataAudit;
use hadr_core::model::{Placed, System};
use hadr_import::Importer;
use hadr_runner::pending::Rule;
use hadr_status::View;

use crate::consequences::leases::Session;
use crate::dependencies::Step;
use crate::failures::Failure;
use crate::fault_coverage::Declaration;
use crate::server_state::servers::Check;
use crate::server_state::stores::{Shards, Use};
use crate::tuning::Tuning;

/// No field has a default, so that a system that omits one does not compile.
pub struct Integration {
    pub(crate) system: System,
    /// Finds the stored data that a run destroyed.
    pub(crate) audit: Option<fn(&mut DataAudit<'_>)>,
    pub(crate) importers: &'static [Importer],
    /// The faults to which the model responds.
    pub(crate) coverage: Declaration,
    /// Keep a run going while a cache or lease hides the loss of a dependency.
    pub(crate) consequences: &'static [Rule],
    /// Keep a run going until a session that cannot be renewed has expired.
    pub(crate) sessions: &'static [Session],
    /// One for each service of `system`.
    pub(crate) services: &'static [Service],
    pub(crate) shards: &'static [Shards],
    /// The daemons in the dependency graph of `assess`.
    pub(crate) roles: &'static [RoleInfo],
    /// The server roles that are in neither `roles` nor `failures`.
    #[cfg_attr(not(test), expect(dead_code, reason = "a test checks that no role is forgotten"))]
    pub(crate) exempt: &'static [(&'static str, Exemption)],
    /// The failures that `assess` simulates.
    pub failures: &'static [Failure],
    /// The changes that `assess` may suggest.
    pub(crate) tunings: &'static [Tuning],
    pub(crate) dependencies: &'static [Step],
    /// Where it keeps and copies its data, for the recovery arithmetic and the cost.
    pub(crate) facts: Facts,
}

/// Why `assess` leaves a role out.
pub(crate) enum Exemption {
    /// It provides a DNS name or a virtual IP. The servers behind that are assessed.
    Address,
    /// No request waits for it.
    Background,
    /// It is assessed as the role that it replaces.
    Substitute,
    /// It stands for operators, or for the tools that coordinate a failover.
    Tool,
    /// It stands for an application or a benchmark.
    Workload,
}

pub struct RoleInfo {
    pub(crate) name: &'static str,
    /// Its name in reports.
    pub label: &'static str,
    /// Whether a group without such servers uses those of the first group.
    pub(crate) is_shared: bool,
}

impl RoleInfo {
    pub(crate) const fn new(name: &'static str, label: &'static str) -> RoleInfo {
        RoleInfo { name, label, is_shared: false }
    }

    pub(crate) const fn shared(self) -> RoleInfo {
        RoleInfo { is_shared: true, ..self }
    }
}

type Needs = fn(&dyn View, &Placed) -> Check;
type Stores = for<'a> fn(&'a dyn View, &'a Placed) -> Vec<Use<'a>>;

pub struct Service {
    pub(crate) name: &'static str,
    /// Finds the first unmet need of a client's requests.
    pub(crate) needs: Needs,
    /// Replaces `needs` while a shard must move, for which a data plane needs its master.
    pub(crate) needs_during_failover: Option<Needs>,
    /// The sharded data that it uses.
    pub(crate) stores: Stores,
    pub probe: Option<Probe>,
}

/// The workload with which `assess` tests a service of an imported cluster.
#[derive(Clone, Copy)]
pub struct Probe {
    pub clients: u32,
    pub pace: &'static str,
}

impl Service {
    pub(crate) const fn new(name: &'static str, needs: Needs) -> Service {
        Service { name, needs, needs_during_failover: None, stores: |_, _| Vec::new(), probe: None }
    }

    pub(crate) const fn during_failover(self, needs: Needs) -> Service {
        Service { needs_during_failover: Some(needs), ..self }
    }

    pub(crate) const fn using(self, stores: Stores) -> Service {
        Service { stores, ..self }
    }

    pub(crate) const fn probed(self, clients: u32, pace: &'static str) -> Service {
        Service { probe: Some(Probe { clients, pace }), ..self }
    }
}
