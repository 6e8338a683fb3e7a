//! Rule families, through which a crate supplies check rules.

use crate::design::Design;
use crate::finding::{Finding, Rule};

/// A group of related rules.
pub struct Family {
    /// The prefix of its rule IDs.
    pub name: &'static str,
    /// A description of what the rules cover.
    pub about: &'static str,
    pub rules: &'static [&'static Rule],
    pub find: fn(&Design<'_>) -> Vec<Finding>,
}

impl Family {
    /// Defines a family. `find` is called for every design, including those without the family's
    /// system, and must report only rules that are listed in `rules`.
    pub const fn new(
        name: &'static str,
        about: &'static str,
        rules: &'static [&'static Rule],
        find: fn(&Design<'_>) -> Vec<Finding>,
    ) -> Family {
        Family { name, about, rules, find }
    }
}
