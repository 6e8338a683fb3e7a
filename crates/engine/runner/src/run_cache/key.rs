//! Identifies a result by everything in its input that can affect it.

use std::fmt;

use hadr_core::engine::digest::Digest;
use hadr_core::model::programs::EXTERNAL_ROLE;
use hadr_scenario::Scenario;
use hadr_scenario::redact::{Redactor, redact_fault};

/// A 128-bit hash, displayed as 32 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Key([Digest; 2]);

impl Key {
    pub fn of(bytes: &[u8]) -> Key {
        Key([Digest(1), Digest(2)]).with(bytes)
    }

    #[must_use]
    pub fn with(self, bytes: &[u8]) -> Key {
        Key(self.0.map(|digest| digest.with(bytes)))
    }

    /// Hashes the whole value, because programs change scenarios without updating their `hash`.
    ///
    /// Secrets are left out, so that a key cannot confirm a guess. Returns `None` if a fault has a
    /// secret, because the timeline describes faults, or if an external program takes part, because
    /// it can change while the scenario does not.
    pub(super) fn of_scenario(scenario: &Scenario) -> Option<Key> {
        if scenario.faults.iter().any(|fault| redact_fault(&fault.kind) != fault.kind)
            || scenario.topology.processes.iter().any(|process| process.built_by == EXTERNAL_ROLE)
        {
            return None;
        }
        let (mut scenario, mut redactor) = (simulated_part(scenario), Redactor::default());
        let settings = &mut scenario.settings;
        for layer in settings.families.values_mut().chain(settings.overrides.values_mut()) {
            layer.keys.iter_mut().for_each(|(key, value)| *value = redactor.setting(key, value));
        }
        Some(Key::of(format!("{scenario:?}").as_bytes()))
    }
}

impl fmt::Display for Key {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}{}", self.0[0], self.0[1])
    }
}

/// The scenario without what only labels or evaluates a finished run.
pub(super) fn simulated_part(scenario: &Scenario) -> Scenario {
    let (name, about, hash, expect) = Default::default();
    let mut simulated = Scenario { name, about, hash, expect, ..scenario.clone() };
    // A run waits for the copies that an objective or an expectation limits.
    simulated.expect.measures.clone_from(&scenario.expect.measures);
    for bounds in [&mut simulated.objectives, &mut simulated.expect.measures] {
        bounds.retain(|bound| bound.measure.is_of_copies());
    }
    simulated.clear_computed_inputs();
    simulated
}
