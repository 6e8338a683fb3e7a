//! Adds the outages that follow from a setting which names only one of several servers.
//!
//! The simulated clients know every server, so a run alone would show the cluster with that
//! setting corrected. A saved scenario lacks the setting, so the server is marked there.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::Case;
use hadr_check::{Design, SoleServer};
use hadr_faults::Kind;
use hadr_import::Imported;
use hadr_integrations::sole_servers;
use hadr_scenario::Diagnostic;
use hadr_scenario::model::NAMED_ALONE_KEY;
use hadr_text::Phrase;
use toml_edit::{Item, Table};

use crate::failures::StandardFailure;
use crate::inspection::Inspection;
use crate::outcome::Outcome;

/// The text of the scenario that was `imported` for `inspection`, as a user saves it: without
/// secrets, and with a mark on each server that a setting names alone.
///
/// # Errors
/// Fails if the scenario cannot be loaded.
pub fn saved_scenario(inspection: &Inspection, imported: &Imported) -> Result<String, Diagnostic> {
    let Inspection { source, scenario, .. } = inspection;
    let (said, origin) = source.as_written(scenario, source.load(&[])?.1);
    let mut by_server: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let design = Design { scenario, said: &said, words: &source.vocabulary, origin };
    for SoleServer { server, setting, .. } in sole_servers(&design) {
        by_server.entry(&server.name).or_default().insert(setting);
    }

    let mut marked = imported.clone();
    for (server, settings) in by_server {
        let mut headless = Table::new();
        headless.set_implicit(true);
        let overrides = marked.document.entry("override").or_insert(Item::Table(headless));
        let own = overrides[server].or_insert(toml_edit::table());
        own[NAMED_ALONE_KEY] = toml_edit::value(Vec::from_iter(settings).join(", "));
    }
    Ok(marked.redacted())
}

/// A [`SoleServer`] that outlives its design.
#[derive(Clone)]
pub(crate) struct Dependence {
    user: Phrase,
    services: &'static str,
    stops_all: bool,
    role: String,
    /// An index into the topology.
    host: usize,
}

impl Dependence {
    pub(crate) fn on(sole: SoleServer<'_>) -> Dependence {
        let SoleServer { user, services, stops_all, server, .. } = sole;
        Dependence { user, services, stops_all, role: server.role.clone(), host: server.host }
    }

    fn is_broken_by(&self, failure: &StandardFailure, case: &Case, outcome: &Outcome) -> bool {
        let Some(scenario) = case.scenario.as_deref() else { return false };
        let mut faults = failure.disaster.faults.iter();
        if failure.is_of_place() {
            return faults.any(|fault| scenario.hosts_in(&fault.target.of).contains(&self.host));
        }
        if faults.any(|fault| fault.kind == Kind::PowerLoss) {
            return outcome.lost_hosts.contains(&scenario.topology.hosts[self.host].name);
        }
        // The named NameNode returns as a standby, so even a fault that ends leaves its users out.
        if self.role == "namenode" {
            return matches!(failure.role, Some("namenode" | "zkfc"));
        }
        // Any server of the role may be the leader that such a failure picks.
        let mut runs = case.runs.records().iter().filter_map(|record| record.faults.last());
        failure.role == Some(self.role.as_str()) && runs.any(|fault| fault.until.is_none())
    }

    /// Keeps its users down until an operator has corrected the setting and restarted them.
    pub(crate) fn add_outage(&self, failure: &StandardFailure, case: &Case, outcome: &mut Outcome) {
        if outcome.not_measured().is_some() || !self.is_broken_by(failure, case, outcome) {
            return;
        }
        let probed = outcome.figures.headline.rto_by_service.keys();
        let probed = probed.filter(|name| self.stops_all && name.starts_with(self.services));
        let mut stopped = Vec::from_iter(probed.cloned());
        if stopped.is_empty() {
            stopped.push(self.user.to_string());
            outcome.observed.stopped_uses.insert(self.user.to_string(), self.user.clone());
        }

        outcome.figures.add_outage(&stopped, &case.model.manual_restart());
        outcome.observed.partial_outage = false;
        outcome.observed.down_until_repair.extend(stopped);
    }
}
