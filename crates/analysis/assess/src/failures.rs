//! The standard failures. What fails is not repaired during a run, so a service that depends on it
//! shows the assumed repair time.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr_check::{Design, Fault, Origin};
use hadr_faults::Group;
use hadr_import::Coverage;
use hadr_integrations::LIVENESS_TIMEOUT;
use hadr_integrations::failures::{Action, Failure, HANG, HOST, Victim};
use hadr_integrations::graph::{Impact, Kind, NODE};
use hadr_scenario::{Disaster, Document, FileReader, Request, Scenario, Vocabulary};
use hadr_text::{Phrase, StaticPhrase, phrase};
use toml_edit::DocumentMut;

use super::cluster::count;
use crate::Error;

/// The most racks, domains or sites that are tried, of each kind.
const PLACES_MAX: usize = 4;
/// A later restart would leave a run too little time to recover.
const RESTART_MAX_S: u64 = 15 * 60;

#[derive(Clone)]
pub struct StandardFailure {
    pub name: Phrase,
    pub fault: Fault,
    /// `None` for the loss of one of the cluster's own hosts, racks or sites.
    pub declared: Option<&'static Failure>,
    /// The role that it is aimed at, if any.
    pub role: Option<&'static str>,
    /// Whether no file shows any server of that role, so that only the settings are the user's.
    pub is_assumed: bool,
    /// Whether it hits a machine that runs several containers.
    pub(crate) is_of_node: bool,
    /// The hosts whose loss stops nothing, according to the dependency graph.
    pub(crate) spare_hosts: Arc<BTreeSet<String>>,
    pub(crate) disaster: Disaster,
}

/// A file that holds only faults.
struct Faults(DocumentMut);

impl FileReader for Faults {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Err("a standard failure includes no file".to_owned())
    }

    fn generated(&self, _path: &str) -> Option<&DocumentMut> {
        Some(&self.0)
    }
}

impl StandardFailure {
    pub(crate) fn new(name: Phrase, fault: Fault, vocabulary: &Vocabulary) -> Result<Self, Error> {
        let mut document = DocumentMut::new();
        document["fault"] = toml_edit::value(Fault::list([&fault]));
        let request =
            Request { path: "failure.toml", sets: &[], reader: &Faults(document), vocabulary };
        let Document::Disaster(disaster) = request.load()?.loaded.document else {
            unreachable!("the document has no topology")
        };
        Ok(Self {
            name,
            declared: None,
            fault,
            role: None,
            is_assumed: false,
            is_of_node: false,
            spare_hosts: Arc::default(),
            disaster,
        })
    }

    /// Whether it hits a rack, a failure domain or a site, rather than one host.
    pub(crate) fn is_of_place(&self) -> bool {
        let mut targets = self.disaster.faults.iter().map(|fault| &fault.target.of);
        targets.any(|target| matches!(target, Group::Rack(_) | Group::Domain(_) | Group::Site(_)))
    }
}

/// Whether the import added this role only so that another system can run. The real one may well be
/// redundant, so its failure would be an invented result.
pub(crate) fn is_stand_in(design: &Design<'_>, role: &'static str) -> bool {
    design.origin != Origin::Scenario
        && 0 < count(design.scenario, role)
        && design.of_role(role).next().is_none()
}

/// The time after which the kubelet restarts a hung etcd member, if the files give it a probe.
pub(crate) fn etcd_restart_s(design: &Design<'_>) -> Option<u64> {
    let timeouts = design.all_of(LIVENESS_TIMEOUT).filter_map(|setting| setting.value.parse().ok());
    timeouts.max().filter(|seconds| *seconds <= RESTART_MAX_S)
}

/// The hosts that are single points of failure, but that the loss of a role's host may miss, as it
/// picks the leader's or the busiest. One stands for all that stop the same services.
fn unsampled_hosts<'a>(
    design: &Design<'_>,
    scenario: &Scenario,
    impacts: &'a [Impact],
) -> Vec<&'a Impact> {
    let hosts = || impacts.iter().filter(|impact| impact.kind == Kind::Host);
    let standard = hadr_integrations::sorted_rows(|system| system.failures, |failure| failure.rank);
    let is_sampled = |point: &Impact| {
        let losses = standard
            .iter()
            .filter(|failure| failure.action == HOST && point.roles.contains(failure.role));
        // A stand-in, such as the store of Patroni's lock, has no failure of its own.
        let losses = losses.filter(|failure| !is_stand_in(design, failure.role));
        losses.filter(|failure| failure.victim_in(scenario).is_some()).any(|failure| {
            let mut peers = hosts().filter(|host| host.roles.contains(failure.role));
            peers.all(|peer| point.services.iter().all(|service| peer.services.contains(service)))
        })
    };
    let mut seen = BTreeSet::new();
    let points = hosts().filter(|host| host.is_single_point() && seen.insert(&host.services));
    points.filter(|point| !is_sampled(point)).take(PLACES_MAX).collect()
}

/// For example `rack loss (r1)`.
fn loss_of(place: StaticPhrase, name: &str) -> Phrase {
    phrase!("{place} loss ({name})", "{place}断电（{name}）", place)
}

/// The failures of the roles in `scenario`, and of its most important racks, domains and sites.
pub(crate) fn applicable(
    design: &Design<'_>,
    scenario: &Scenario,
    impacts: &[Impact],
    coverage: &Coverage,
) -> Result<Vec<StandardFailure>, Error> {
    let vocabulary = design.words;
    let mut failures = Vec::new();
    for failure in hadr_integrations::sorted_rows(|system| system.failures, |failure| failure.rank)
    {
        let Failure { name, role, action, .. } = *failure;
        let assumed = coverage
            .assumed
            .iter()
            .find(|servers| servers.role == role && servers.hosts.len() == servers.total);
        // That an assumed server has no spare is a guess, and so would its outage be.
        let is_invented =
            is_stand_in(design, role) || assumed.is_some_and(|servers| servers.total == 1);
        let victim = failure
            .victim_in(scenario)
            .filter(|_| !is_invented && !coverage.behind_vip.contains(&role));
        let Some(victim) = victim else { continue };
        // A restart cannot follow a selector's earlier match, so the member resumes instead.
        let restart_s = etcd_restart_s(design).filter(|_| (role, action) == ("etcd", HANG));
        let fault = restart_s.map_or(action, Action::Pause).on(&victim);
        let declared = Some(failure);
        let failure = StandardFailure::new(name.into(), fault, vocabulary)?;
        failures.push(StandardFailure {
            declared,
            role: Some(role),
            is_assumed: assumed.is_some(),
            ..failure
        });
    }
    for Impact { name, .. } in unsampled_hosts(design, scenario, impacts) {
        let fault = HOST.on(&Victim::Place(Kind::Host, name.clone()));
        failures.push(StandardFailure::new(loss_of(Kind::Host.noun(), name), fault, vocabulary)?);
    }

    let has_namenode = |place: &Impact| place.roles.contains("namenode");
    for kind in [Kind::Rack, Kind::Domain, Kind::Site] {
        let places =
            impacts.iter().filter(|impact| impact.kind == kind && !impact.holds_everything);
        // Any NameNode may be the active one, so the place of each is tried.
        let chosen = places.enumerate().filter(|(rank, place)| *rank == 0 || has_namenode(place));
        for (_, Impact { name, .. }) in chosen.take(PLACES_MAX) {
            // An import has a failure domain only for a node that runs containers.
            let is_node = kind == Kind::Domain && design.origin != Origin::Scenario;
            let title = loss_of(if is_node { NODE } else { kind.noun() }, name);
            let fault = HOST.on(&Victim::Place(kind, name.clone()));
            let failure = StandardFailure::new(title, fault, vocabulary)?;
            failures.push(StandardFailure { is_of_node: is_node, ..failure });
        }
    }

    let spare =
        impacts.iter().filter(|impact| impact.kind == Kind::Host && impact.services.is_empty());
    let spare = Arc::new(BTreeSet::from_iter(spare.map(|host| host.name.clone())));
    failures.iter_mut().for_each(|failure| failure.spare_hosts = spare.clone());
    failures.retain(|failure| scenario.with_disaster(&failure.disaster, vocabulary).is_ok());
    Ok(failures)
}
