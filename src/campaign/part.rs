//! Part: every so many pieces of a campaign, and the whole again.
//!
//! Here: arithmetic.
//! Never here: what a piece is; files.
//! Modelled on: round robin, so that parts cost alike.

/// One of several parts of a campaign, which may run anywhere: every so many replications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    /// Which, from 0.
    pub nth: u64,
    /// Of how many.
    pub of: u64,
}

impl Part {
    /// All of it.
    pub const WHOLE: Part = Part { nth: 0, of: 1 };

    /// How many of so many replications are in it.
    pub const fn size(self, runs: u64) -> u64 {
        runs / self.of + (self.nth < runs % self.of) as u64
    }

    /// Their numbers in the whole.
    pub fn numbers(self, runs: u64) -> impl Iterator<Item = u64> {
        (0..self.size(runs)).map(move |own| self.nth + own * self.of)
    }
}

/// So many pieces out of all parts, in their order. `None`: they do not make them.
pub fn interleave<T>(parts: Vec<Vec<T>>, pieces: u64) -> Option<Vec<T>> {
    let mut parts: Vec<_> = parts.into_iter().map(Vec::into_iter).collect();
    let turns = (0..parts.len()).cycle().zip(0..pieces);
    let whole = turns.map(|(part, _)| parts[part].next()).collect::<Option<Vec<T>>>()?;
    parts.iter().all(|left| left.len() == 0).then_some(whole)
}
