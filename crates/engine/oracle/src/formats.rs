//! Keeps terms increasing across a log format (Hadoop `Journal#format`).
//!
//! A formatted log restarts its terms, but its acknowledged entries must still survive. Checkers
//! therefore see offset terms: 1,000,002 is the second term after one format.

use hadr_core::history::{HistoryEvent, ResourceName};

/// Exceeds the number of terms between any two formats.
const TERM_OFFSET: u64 = 1_000_000;

/// One element per format of a log.
#[derive(Clone, Debug, Default)]
pub(super) struct Formats(Vec<ResourceName>);

impl Formats {
    /// Returns the event with its term offset, or `None` if no log has been formatted.
    #[inline(always)]
    pub(super) fn offset_term(&mut self, event: &HistoryEvent) -> Option<HistoryEvent> {
        if let HistoryEvent::Formatted { resource } = *event {
            self.0.push(resource);
        }
        self.0.first()?;
        let mut event = *event;
        if let HistoryEvent::TermBegun { resource, term }
        | HistoryEvent::Promised { resource, term }
        | HistoryEvent::RoleClaimed { resource, term, .. }
        | HistoryEvent::Acknowledged { resource, term, .. }
        | HistoryEvent::Durable { resource, term, .. }
        | HistoryEvent::Confirmed { resource, term, .. }
        | HistoryEvent::Applied { resource, term, .. } = &mut event
            && term.0 != 0
        {
            term.0 += TERM_OFFSET * self.0.iter().filter(|name| **name == *resource).count() as u64;
        }
        Some(event)
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::history::Term;

    use super::*;

    #[test]
    fn offsets_only_terms_of_formatted_log() {
        let begun =
            |log, term| HistoryEvent::TermBegun { resource: ResourceName(log), term: Term(term) };
        let mut formats = Formats::default();
        assert_eq!(formats.offset_term(&begun(0, 5)), None);
        formats.offset_term(&HistoryEvent::Formatted { resource: ResourceName(0) });
        assert_eq!(formats.offset_term(&begun(0, 2)), Some(begun(0, 1_000_002)));
        assert_eq!(formats.offset_term(&begun(1, 2)), Some(begun(1, 2)));
    }
}
