//! Bug: a historic mistake as the rules that bring it back.
//!
//! Here: a row of a room's list, how hard a bug is to meet.
//! Never here: the rules themselves, who plants a bug.
//! Modelled on: reference/bugs.md, "how to read an entry".

/// A historic bug of a room that decides by `R`.
#[derive(Clone, Copy, Debug)]
pub struct Bug<R> {
    /// As its issue.
    pub name: &'static str,
    /// Its number in the catalogue.
    pub entry: &'static str,
    /// What it takes to meet it.
    pub difficulty: Difficulty,
    /// What it does.
    pub meaning: &'static str,
    /// Breaks the rules.
    pub plant: fn(&mut R),
}

/// What it takes to meet a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Difficulty {
    /// No fault: concurrency or configuration alone.
    F0,
    /// One fault, at no exact moment.
    F1,
    /// Two faults that fit together, or one within a narrow window.
    F2,
    /// Three or more, or two recoveries in a row.
    F3,
    /// It breaks nothing alone: it takes away a guard against other mistakes.
    Amplifier,
}

impl Difficulty {
    /// As printed.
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
