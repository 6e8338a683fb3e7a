//! One design under one disaster, with its runs so far.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_core::model::Registry;
use hadr_runner::Record;
use hadr_runner::run_cache::RunCache;
use hadr_scenario::Scenario;

use crate::recovery::{RecoveryModel, Verification};

/// What the [evaluator](crate::evaluator::Evaluator) runs, and what figures are computed from.
pub struct Case {
    /// `None` if no run can be made: the disaster is not applicable, or another release made them.
    pub scenario: Option<Arc<Scenario>>,
    pub model: RecoveryModel,
    pub runs: CellRuns,
}

/// [Verified](RecoveryModel::verified) runs. They do not depend on data volumes or prices.
#[derive(Clone, Default)]
pub struct CellRuns {
    records: Vec<Record>,
    /// The same runs [at the service level](Record::at_service_level).
    restated: Vec<Record>,
    verification: Verification,
}

impl CellRuns {
    pub const fn count(&self) -> usize {
        self.records.len()
    }

    /// In the order of their seeds.
    pub fn records(&self) -> &[Record] {
        &self.records
    }

    pub(crate) fn at_level(&self, is_full_recovery: bool) -> &[Record] {
        if is_full_recovery { &self.records } else { &self.restated }
    }
}

impl Case {
    pub fn new(scenario: Option<Arc<Scenario>>, model: RecoveryModel) -> Case {
        Case { scenario, model, runs: CellRuns::default() }
    }

    /// Skips the runs that only the time to full recovery needs, which is then unknown more often.
    #[must_use]
    pub const fn without_full_recovery(mut self) -> Case {
        self.model.ignores_slow_requests = true;
        self
    }

    /// The roles of the processes that the faults named, directly or by their host. A fault that
    /// names neither may affect any role.
    pub fn roles_hit(&self) -> BTreeSet<String> {
        let Some(Scenario { topology, faults, .. }) = self.scenario.as_deref() else {
            return BTreeSet::new();
        };
        let mut roles = BTreeSet::new();
        for (index, _) in faults.iter().enumerate().filter(|(_, fault)| !fault.is_setup()) {
            let injected = self.runs.records.iter().filter_map(|run| run.faults.get(index));
            let names = BTreeSet::from_iter(injected.flat_map(|it| it.target.split([' ', ','])));
            let (hit, others): (Vec<_>, Vec<_>) = topology.processes.iter().partition(|process| {
                let host = &topology.hosts[process.host];
                names.contains(&*process.name) || names.contains(&*host.name)
            });
            let affected = if hit.is_empty() { others } else { hit };
            roles.extend(affected.into_iter().map(|process| process.role.clone()));
        }
        roles
    }

    /// Returns only the `new` runs, for [`Self::append`].
    pub(crate) fn verify(
        &self,
        new: &[Record],
        registry: &Arc<Registry>,
        cache: &RunCache,
    ) -> CellRuns {
        let mut verification = self.runs.verification.clone();
        let records = match &self.scenario {
            Some(scenario) => self.model.prolong(scenario, new, registry, cache, &mut verification),
            None => new.to_vec(),
        };
        let restated = records.iter().map(Record::at_service_level).collect();
        CellRuns { records, restated, verification }
    }

    pub(crate) fn append(&mut self, new: CellRuns) {
        self.model.is_cut_short = new.verification.is_cut_short;
        self.runs.records.extend(new.records);
        self.runs.restated.extend(new.restated);
        self.runs.verification = new.verification;
    }
}
