//! The settings on the critical path of a recovery, and the values that the search may give them.
//!
//! The values are limits chosen for hosts that normally respond within milliseconds. None of these
//! settings affects quorums, durability or the fencing methods.

use hadr_check::{CheckReport, Design};
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_text::StaticPhrase;

/// Settings that are changed together.
pub struct Tuning {
    /// Orders the tunings of all systems. The search tries to do without the riskier ones first.
    pub(crate) risk: u16,
    /// The role whose failure they concern.
    pub role: &'static str,
    /// Each key, its usual value and the value for a target that needs more. A number is only ever
    /// lowered.
    pub keys: &'static [(&'static str, &'static str, &'static str)],
    pub effect: StaticPhrase,
    pub caution: StaticPhrase,
    /// The daemons that these values would take for failed after a shorter pause.
    pub pauses: &'static [Pause],
    /// Whether the values are safe for this cluster, given its findings.
    pub is_allowed: fn(&Design<'_>, &CheckReport) -> bool,
    /// Whether the keys have any effect on a daemon of `role`.
    pub concerns: fn(&Design<'_>, &ProcessSpec) -> bool,
    /// The value of a key that decides how the failure of this daemon is handled. Another process
    /// may be the one that reads it.
    pub value: fn(&Design<'_>, &ProcessSpec, &str) -> EffectiveValue,
    /// A key whose number is raised instead, to make up for the change of an earlier key.
    pub raised_key: Option<&'static str>,
}

impl Tuning {
    /// Supplies the fields of a timeout that detects no failure, and that any cluster may lower.
    pub(crate) const PLAIN: Tuning = Tuning {
        risk: 0,
        role: "",
        keys: &[],
        effect: StaticPhrase::verbatim(""),
        caution: StaticPhrase::verbatim(""),
        pauses: &[],
        is_allowed: |_, _| true,
        concerns: |_, _| true,
        value: |design, daemon, key| design.effective_value(daemon, key),
        raised_key: None,
    };
}

/// Pauses of one daemon, such as those of a garbage collector, that show the price of a tuning.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Pause {
    pub daemon: StaticPhrase,
    pub selector: &'static str,
    /// The role that may then fail over or exit.
    pub role: &'static str,
    pub seconds: [u64; 4],
}

/// The value that every command advises for a tuned key, unless a target needs a lower one.
///
/// # Panics
/// Panics if no tuning has the key.
pub(crate) fn advised(key: &str) -> &'static str {
    let mut rows = tunings().flat_map(|tuning| tuning.keys);
    rows.find(|(name, ..)| *name == key).expect("a rule asks only for a tuned key").1
}

/// Least risky first.
pub fn tunings() -> impl Iterator<Item = &'static Tuning> + Clone {
    crate::sorted_rows(|system| system.tunings, |tuning| tuning.risk).into_iter()
}
