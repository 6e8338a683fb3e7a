//! Describes what hadr's commands know about a built-in system, beyond its model.

use hadr_check::{Design, Family, Finding, Goal, SoleServer};
use hadr_core::model::decorator::Decorator;
use hadr_core::model::existing_data::DataAuditor;
use hadr_core::model::{Placed, Registry, System};
use hadr_core::protocol::Invariant;
use hadr_import::Importer;
use hadr_recovery::facts::Facts;
use hadr_runner::pending::Rule;
use hadr_runner::service_facts::{AuditedLog, Peers, ServiceFacts, WriteAudit};
use hadr_scenario::backup::{BackupSystem, StandbyRole};
use hadr_scenario::leader::Leader;
use hadr_scenario::neutral_targets::MetadataStore;
use hadr_scenario::reader::limits::{SettingLimit, SizeLimit};
use hadr_scenario::reader::metastore_store::RowStore;
use hadr_scenario::warm_up::{Activation, CopyInterval};
use hadr_scenario::{NegativeValue, Scenario};
use hadr_status::View;
use hadr_status::delivery::CopyFinder;
use hadr_text::{Phrase, StaticPhrase};

use crate::NoteKind;
use crate::causes::Cause;
use crate::checks::Headcount;
use crate::config_files::ConfigFile;
use crate::consequences::sessions::Session;
use crate::dependencies::Step;
use crate::failures::Failure;
use crate::fault_coverage::Declaration;
use crate::hadoop::gather::ReadBesideHadoop;
use crate::known_bugs::KnownBugs;
use crate::procedures::Usage;
use crate::quorum_size::Voters;
use crate::rollout::{Daemons, Keys, Limit};
use crate::server_state::servers::Check;
use crate::server_state::stores::{Shards, Use};
use crate::simplifications::Simplification;
use crate::simplifications::scripts::ScriptAssumption;
use crate::storage::Storage;
use crate::tuning::Tuning;

/// Rows that follow their position among those of all systems.
type Ranked<T> = &'static [(u16, T)];
type Pair = (&'static str, &'static str);
type FindNotes = fn(&Scenario, &Registry) -> Vec<Phrase>;
type ReviseFindings = fn(&Design<'_>, &mut Vec<Finding>);
type FindAssumptions = fn(&Design<'_>) -> Vec<Phrase>;
type FindGoals = fn(&Design<'_>) -> Vec<Goal>;
type FindSoleServers = for<'a> fn(&Design<'a>) -> Vec<SoleServer<'a>>;

/// A descriptor sets the fields that its system needs, and ends with `..Integration::of(..)`.
pub struct Integration {
    pub(crate) system: System,
    /// The faults to which the model responds.
    pub(crate) coverage: Declaration,
    /// Whether it exists in no release. Its designs are then labelled, and never recommended.
    pub(crate) is_hypothetical: bool,
    /// The tables in the model's `invariants.rs`. The rank orders `hadr list invariants`.
    pub(crate) invariants: Ranked<&'static [Invariant]>,
    /// Wrap the processes of any system. The lowest rank is innermost.
    pub(crate) decorators: Ranked<Decorator>,
    /// Finds the stored data that a run destroyed.
    pub(crate) audit: Option<DataAuditor>,
    pub(crate) importers: &'static [Importer],
    /// Read the settings that refer to Hadoop's, or that come from a cluster manager's export. The
    /// rank orders the systems' hosts.
    pub(crate) beside_hadoop: &'static [(u16, ReadBesideHadoop)],
    /// Keep a run going while a cache or lease hides the loss of a dependency.
    pub(crate) consequences: &'static [Rule],
    /// Keep a run going until a session that cannot be renewed has expired.
    pub(crate) sessions: &'static [Session],
    /// One for each service of `system`.
    pub(crate) services: &'static [Service],
    pub(crate) shards: &'static [Shards],
    /// Find the asynchronous copies whose lag a run measures.
    pub(crate) copy_specs: Ranked<CopyFinder>,
    /// Where it keeps and copies its data, for the recovery arithmetic and the cost.
    pub(crate) facts: Facts,
    pub(crate) known_bugs: &'static [KnownBugs],

    // How a scenario is read.
    /// The selectors that the fault target `leader` stands for.
    pub(crate) leaders: &'static [Leader],
    /// The selectors that `store-leader` and the other neutral targets stand for.
    pub(crate) metadata_stores: Ranked<MetadataStore>,
    /// Its name in a `[[backup]]`.
    pub(crate) backups: Ranked<BackupSystem>,
    pub(crate) standby_roles: Ranked<StandbyRole>,
    /// Set if the Metastore can keep its rows in this system.
    pub(crate) row_store: Option<RowStore>,
    pub(crate) size_limits: &'static [SizeLimit],
    pub(crate) setting_limits: &'static [SettingLimit],
    pub(crate) negative_values: &'static [NegativeValue],
    /// The periodic copies that the warm-up must cover.
    pub(crate) copy_intervals: &'static [CopyInterval],
    /// What lengthens the warm-up of a design that an operator must activate.
    pub(crate) activation: &'static [Activation],

    // What qualifies a result.
    pub(crate) simplifications: &'static [Simplification],
    pub(crate) script_assumptions: &'static [ScriptAssumption],
    pub notes: &'static [(NoteKind, FindNotes)],
    /// Keys that are registered, so that their values are validated, but that no model reads.
    pub unread_keys: &'static [&'static str],

    // `hadr check`.
    /// A new family ranks last, since SARIF output refers to rules by index.
    pub(crate) rule_families: Ranked<Family>,
    /// The rules that report too few servers, and the role that each counts.
    pub(crate) counting_rules: &'static [Pair],
    /// Rules whose findings keep the reproductions of all other rules from working.
    pub(crate) masking_rules: &'static [&'static hadr_check::Rule],
    /// Drop or adapt the findings and reproductions of any system.
    pub(crate) revise_findings: &'static [ReviseFindings],
    /// Rules, and what real daemons did with the settings that they report.
    pub(crate) observed: &'static [Pair],
    /// The safe orders of the fixes that change a topology or an address.
    pub(crate) procedures: &'static [Usage],
    pub(crate) headcounts: &'static [Headcount],
    /// Find the capabilities whose cut sets are reported.
    pub(crate) goals: Ranked<FindGoals>,
    pub(crate) sole_servers: &'static [FindSoleServers],
    pub(crate) voters: &'static [Voters],
    /// Keys that list redundant servers, and their default ports.
    pub(crate) address_lists: &'static [Pair],
    pub(crate) storage: &'static [Storage],

    // `hadr assess`.
    /// The daemons in the dependency graph.
    pub(crate) roles: &'static [RoleInfo],
    /// The server roles that are in neither `roles` nor `failures`.
    #[cfg_attr(not(test), expect(dead_code, reason = "a test checks that no role is forgotten"))]
    pub(crate) exempt: &'static [(&'static str, Exemption)],
    pub(crate) dependencies: &'static [Step],
    pub failures: &'static [Failure],
    pub causes: &'static [Cause],
    /// Rules, and the service that the mistake stops even without a fault.
    pub breaking_rules: &'static [Pair],
    /// The roles of which only a sample is simulated.
    pub workers: Ranked<Workers>,
    /// Find what the figures assume about a cluster.
    pub assumptions: Ranked<FindAssumptions>,
    /// The changes that may be suggested.
    pub(crate) tunings: &'static [Tuning],
    pub(crate) config_files: Ranked<ConfigFile>,
    pub restarts: &'static [Daemons],
    /// The keys that applications read.
    pub client_keys: &'static [Keys],
    pub limits: Ranked<&'static [Limit]>,
    /// A prefix of service names, and the operator's name for the system behind them.
    pub service_owners: &'static [(&'static str, StaticPhrase)],
    /// Programs whose names are not capitalised at the start of a sentence.
    pub lower_case_names: &'static [&'static str],
}

impl Integration {
    /// A system without any of the optional parts.
    pub(crate) const fn of(system: System, coverage: Declaration) -> Integration {
        Integration {
            system,
            coverage,
            is_hypothetical: false,
            invariants: &[],
            decorators: &[],
            audit: None,
            importers: &[],
            beside_hadoop: &[],
            consequences: &[],
            sessions: &[],
            services: &[],
            shards: &[],
            copy_specs: &[],
            facts: Facts::NONE,
            known_bugs: &[],
            leaders: &[],
            metadata_stores: &[],
            backups: &[],
            standby_roles: &[],
            row_store: None,
            size_limits: &[],
            setting_limits: &[],
            negative_values: &[],
            copy_intervals: &[],
            activation: &[],
            simplifications: &[],
            script_assumptions: &[],
            notes: &[],
            unread_keys: &[],
            rule_families: &[],
            counting_rules: &[],
            masking_rules: &[],
            revise_findings: &[],
            observed: &[],
            procedures: &[],
            headcounts: &[],
            goals: &[],
            sole_servers: &[],
            voters: &[],
            address_lists: &[],
            storage: &[],
            roles: &[],
            exempt: &[],
            dependencies: &[],
            failures: &[],
            causes: &[],
            breaking_rules: &[],
            workers: &[],
            assumptions: &[],
            tunings: &[],
            config_files: &[],
            restarts: &[],
            client_keys: &[],
            limits: &[],
            service_owners: &[],
            lower_case_names: &[],
        }
    }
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
    pub label: StaticPhrase,
    /// Whether a group without such servers uses those of the first group.
    pub(crate) is_shared: bool,
}

impl RoleInfo {
    pub(crate) const fn new(name: &'static str, label: StaticPhrase) -> RoleInfo {
        RoleInfo { name, label, is_shared: false }
    }

    pub(crate) const fn shared(self) -> RoleInfo {
        RoleInfo { is_shared: true, ..self }
    }
}

type Needs = fn(&dyn View, &Placed) -> Check;
type Stores = for<'a> fn(&'a dyn View, &'a Placed) -> Vec<Use<'a>>;

pub struct Service {
    pub name: &'static str,
    /// Finds the first unmet need of a client's requests.
    pub(crate) needs: Needs,
    /// Replaces `needs` while a shard must move, for which a data plane needs its master.
    pub(crate) needs_during_failover: Option<Needs>,
    /// The sharded data that it uses.
    pub(crate) stores: Stores,
    pub probe: Option<Probe>,
    /// Another service that is probed with it, because an import gives that one no workload.
    pub companion: Option<&'static str>,
    /// Whether it returns stored data, which may be out of date.
    reads_data: bool,
    audit: WriteAudit,
}

/// The workload with which `assess` tests a service of an imported cluster.
#[derive(Clone, Copy)]
pub struct Probe {
    pub clients: usize,
    pub pace: &'static str,
}

impl Service {
    pub(crate) const fn new(name: &'static str, needs: Needs) -> Service {
        Service {
            name,
            needs,
            needs_during_failover: None,
            stores: |_, _| Vec::new(),
            probe: None,
            companion: None,
            reads_data: false,
            audit: WriteAudit::ByClients,
        }
    }

    pub(crate) fn facts(&self) -> ServiceFacts {
        ServiceFacts {
            service: self.name,
            label: crate::service_labels::find(self.name),
            reads_data: self.reads_data,
            audit: self.audit,
        }
    }

    pub(crate) const fn reading(self) -> Service {
        Service { reads_data: true, ..self }
    }

    pub(crate) const fn audited(self, audit: WriteAudit) -> Service {
        Service { audit, ..self }
    }

    /// Its requests mix reads and writes, which are audited from the log of the system `store`.
    pub(crate) const fn sharing_log(self, store: &'static str, peers: Peers) -> Service {
        let log = AuditedLog { store, only_writes: false };
        self.audited(WriteAudit::FromLog { log, peers })
    }

    /// Each of its requests is a write, which is audited from the log of the system `store`.
    pub(crate) const fn writing_to_log(self, store: &'static str, peers: Peers) -> Service {
        let log = AuditedLog { store, only_writes: true };
        self.audited(WriteAudit::FromLog { log, peers })
    }

    pub(crate) const fn during_failover(self, needs: Needs) -> Service {
        Service { needs_during_failover: Some(needs), ..self }
    }

    pub(crate) const fn using(self, stores: Stores) -> Service {
        Service { stores, ..self }
    }

    pub(crate) const fn with_companion(self, service: &'static str) -> Service {
        Service { companion: Some(service), ..self }
    }

    pub(crate) const fn probed(self, clients: usize, pace: &'static str) -> Service {
        Service { probe: Some(Probe { clients, pace }), ..self }
    }
}

/// A role with many servers that are all alike.
pub struct Workers {
    pub role: &'static str,
    /// Their name in reports.
    pub plural: &'static str,
    /// Whether the figures of a sample are scaled to the real number.
    pub is_scaled: bool,
}
