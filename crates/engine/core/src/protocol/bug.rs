//! Describes a known bug as a change to a protocol's rules.

/// A known bug of a protocol whose rules have type `R`.
#[derive(Clone, Copy, Debug)]
pub struct Bug<R> {
    /// The upstream issue ID.
    pub name: &'static str,
    /// The ID in the bug catalogue.
    pub entry: &'static str,
    /// How hard the bug is to trigger.
    pub difficulty: Difficulty,
    /// A one-line description.
    pub meaning: &'static str,
    /// Injects the bug by changing the rules.
    pub inject: fn(&mut R),
}

/// The faults needed to trigger a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Difficulty {
    /// No fault: concurrency or configuration alone.
    F0,
    /// One fault, without precise timing.
    F1,
    /// Two interacting faults, or one within a narrow window.
    F2,
    /// Three or more faults, or two consecutive recoveries.
    F3,
    /// Harmless alone, but removes a safeguard against other bugs.
    Amplifier,
}

impl Difficulty {
    /// The label used in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Difficulty::F0 => "F0",
            Difficulty::F1 => "F1",
            Difficulty::F2 => "F2",
            Difficulty::F3 => "F3",
            Difficulty::Amplifier => "n/a",
        }
    }
}
