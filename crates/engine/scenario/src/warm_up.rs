//! How long a cluster takes to reach the state of one that has been running for a while.

use hadr_core::engine::config::{Config, Key, parse_duration};
use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Kind};

use crate::model::ProcessSpec;
use crate::{Scenario, Vocabulary};

/// A role that makes periodic copies, and the key of their interval.
#[derive(Clone, Copy, Debug)]
pub struct CopyInterval {
    pub role: &'static str,
    pub key: &'static str,
}

/// A fact about the first activation of a system without automatic failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activation {
    /// The operator command that makes a server active.
    Command(&'static str),
    /// A role that can start only after HDFS has become active.
    WaitingRole(&'static str),
}

/// A warm-up below the default was chosen to study the start itself.
const DEFAULT: SimDuration = SimDuration::from_secs(30);
/// The warm-ups that a system without automatic failover needs.
const UNTIL_CLIENTS_RETRY: SimDuration = SimDuration::from_secs(60);
const UNTIL_DAEMONS_START: SimDuration = SimDuration::from_secs(180);
/// A warm-up of this length is meant to cover the design's copies.
const COVERS_COPIES: SimDuration = SimDuration::from_secs(600);
/// Rarer copies would make every run too slow, so they get a warning instead.
const INTERVAL_MAX: SimDuration = SimDuration::from_secs(6 * 3_600);
/// The time that a copy job gets to finish.
pub const COPY_TIME: SimDuration = SimDuration::from_secs(300);

/// A schedule of copies.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct PeriodicCopy<'a> {
    pub process: &'a ProcessSpec,
    pub key: &'static str,
    pub interval: SimDuration,
    is_default: bool,
}

/// The value of a key whose type is a duration.
pub fn duration_of(key: &dyn Key, config: &Config) -> Option<SimDuration> {
    let default = key.default_text(config.profile());
    let text = config.explicit_setting(key).map_or(&*default, |(_, value)| value);
    parse_duration(text, Some(key.unit())).ok()
}

/// Omits an interval of zero, which means continuous or on demand.
pub fn periodic_copies<'a>(
    scenario: &'a Scenario,
    vocabulary: &Vocabulary,
) -> Vec<PeriodicCopy<'a>> {
    let copy = |process: &'a ProcessSpec, name: &'static str| {
        let mut keys = vocabulary.sections.iter().flat_map(|section| section.keys);
        let key = *keys.find(|key| key.name() == name)?;
        let config = scenario.settings.config_of(process).scoped(process.group.as_deref(), None);
        let interval = duration_of(key, &config).filter(|interval| !interval.is_zero())?;
        let is_default = config.explicit_setting(key).is_none();
        Some(PeriodicCopy { process, key: name, interval, is_default })
    };

    let mut copies = Vec::new();
    for &CopyInterval { role, key } in scenario.facts.rows() {
        let jobs = scenario.topology.processes.iter().filter(|process| process.built_by == role);
        copies.extend(jobs.filter_map(|job| copy(job, key)));
    }
    copies
}

/// The scenario's warm-up, lengthened if the start would otherwise be measured.
pub(crate) fn needed(scenario: &Scenario, vocabulary: &Vocabulary) -> SimDuration {
    let given = scenario.run.warm_up;
    if given >= COVERS_COPIES {
        // An interval that the user has raised past the warm-up would leave the standby no copy.
        let changed =
            periodic_copies(scenario, vocabulary).into_iter().filter(|copy| !copy.is_default);
        let missed = changed
            .map(|copy| copy.interval)
            .filter(|interval| (given..=INTERVAL_MAX).contains(interval));
        return missed.max().map_or(given, |interval| interval + COPY_TIME);
    }

    let activation = scenario.facts.rows::<Activation>();
    if given < DEFAULT
        || !scenario.faults.iter().any(|fault| is_first_activation(fault, activation))
    {
        return given;
    }

    // The command runs halfway through the warm-up. By then, clients sleep for up to 23 s between
    // attempts, and the daemons that need HDFS have yet to start.
    let waits = |process: &ProcessSpec| {
        activation
            .iter()
            .any(|fact| matches!(fact, Activation::WaitingRole(role) if *role == process.role))
    };
    let has_waiting_daemons = scenario.topology.processes.iter().any(waits);
    given.max(if has_waiting_daemons { UNTIL_DAEMONS_START } else { UNTIL_CLIENTS_RETRY })
}

fn is_first_activation(fault: &Fault, activation: &[Activation]) -> bool {
    let Kind::Admin { command, .. } = &fault.kind else { return false };
    fault.is_setup()
        && activation
            .iter()
            .any(|fact| matches!(fact, Activation::Command(name) if name == command))
}
