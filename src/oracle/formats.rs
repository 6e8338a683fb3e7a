//! Formats: a log that is erased counts its terms anew, and still owes all that it acknowledged.
//!
//! Here: terms as checkers hear them, which go on growing: 1,000,002 is the second after a format.
//! Never here: a property.
//! Modelled on: Hadoop `Journal#format`.

use crate::history::{Fact, ResourceName};

/// More than a run has between two formats.
const TERMS: u64 = 1_000_000;

/// The logs that were formatted, once for each time.
#[derive(Clone, Debug, Default)]
pub(super) struct Formats(Vec<ResourceName>);

impl Formats {
    /// The fact with its term counted on; none: it stays as it is.
    #[inline(always)]
    pub(super) fn counted_on(&mut self, fact: &Fact) -> Option<Fact> {
        if let Fact::Formatted { resource } = *fact {
            self.0.push(resource);
        }
        self.0.first()?;
        let mut fact = *fact;
        if let Fact::TermBegun { resource, term }
        | Fact::Promised { resource, term }
        | Fact::RoleClaimed { resource, term, .. }
        | Fact::Acknowledged { resource, term, .. }
        | Fact::Durable { resource, term, .. }
        | Fact::Confirmed { resource, term, .. }
        | Fact::Applied { resource, term, .. } = &mut fact
            && term.0 != 0
        {
            term.0 += TERMS * self.0.iter().filter(|one| **one == *resource).count() as u64;
        }
        Some(fact)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Term;

    #[test]
    fn only_terms_of_the_formatted_log_are_counted_on() {
        let begun = |log, term| Fact::TermBegun { resource: ResourceName(log), term: Term(term) };
        let mut formats = Formats::default();
        assert_eq!(formats.counted_on(&begun(0, 5)), None);
        formats.counted_on(&Fact::Formatted { resource: ResourceName(0) });
        assert_eq!(formats.counted_on(&begun(0, 2)), Some(begun(0, 1_000_002)));
        assert_eq!(formats.counted_on(&begun(1, 2)), Some(begun(1, 2)));
    }
}
