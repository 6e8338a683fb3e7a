//! What a system states about the harms that a run can measure on each of its services.

use hadr_core::model::FactTables;
use hadr_text::{Phrase, StaticPhrase};

use crate::record::{Record, ServiceRecord};

/// One row for each built-in service. The default stands for the service of a custom system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceFacts {
    pub service: &'static str,
    /// What reports call it.
    pub label: Option<StaticPhrase>,
    /// Whether it returns stored data, which may be out of date.
    pub reads_data: bool,
    pub audit: WriteAudit,
}

/// How a run finds out which of a service's writes were lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WriteAudit {
    /// Its clients read back all of their writes, if they make any.
    #[default]
    ByClients,
    /// Its clients do so only with some mixes of operations.
    ByClientsOfSomeMixes,
    /// No client can read them back, so they are looked up in the store's log if the run has one.
    FromLog { log: AuditedLog, peers: Peers },
    /// No run audits them.
    Never { peers: Peers },
}

/// The services that write to the same store, and whose clients read their writes back.
pub type Peers = &'static [&'static str];

/// The log that holds a service's writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AuditedLog {
    /// The system that owns it.
    pub store: &'static str,
    /// Whether every request writes. Otherwise the history says which ones do.
    pub only_writes: bool,
}

impl ServiceFacts {
    pub fn of(service: &str, facts: &FactTables) -> ServiceFacts {
        let declared = facts.rows::<ServiceFacts>().iter().find(|row| row.service == service);
        declared.copied().unwrap_or_default()
    }

    /// Whether the service writes data that no run audits.
    pub const fn writes_without_audit(self) -> bool {
        matches!(self.audit, WriteAudit::Never { .. })
    }

    /// The log from which its writes are audited, if no client can read them back.
    pub const fn audited_log(self) -> Option<AuditedLog> {
        if let WriteAudit::FromLog { log, .. } = self.audit { Some(log) } else { None }
    }

    /// `None` unless the service can lack an RPO of its own with any mix of operations.
    pub(crate) const fn audited_peers(self) -> Option<Peers> {
        match self.audit {
            WriteAudit::FromLog { peers, .. } | WriteAudit::Never { peers } => Some(peers),
            WriteAudit::ByClients | WriteAudit::ByClientsOfSomeMixes => None,
        }
    }
}

impl ServiceRecord {
    /// The service in a sentence. English has its name in scenarios, and Chinese its label.
    pub fn mention(&self) -> Phrase {
        let label = self.facts.label.map_or(self.name.as_str(), |label| label.chinese);
        Phrase::new(&self.name, format!("“{label}”"))
    }
}

impl Record {
    /// Looks up the facts of its services. They are not stored, so call this after deserializing.
    pub fn restore_facts(&mut self, facts: &FactTables) {
        for service in &mut self.services {
            service.facts = ServiceFacts::of(&service.name, facts);
        }
    }
}
