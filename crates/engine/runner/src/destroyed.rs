//! The loss of pre-existing data in a [`Record`].
//!
//! Each loss is a violation, and its counts are in the record's evidence.

use std::fmt;

use hadr_measure::evidence::DestroyedCount;

use super::record::{Record, ServiceRecord};
use super::released_text;

/// Data that existed before the run and has no copy left on any disk, in any backup or at any site.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DestroyedData {
    /// The system and its group, such as `hdfs/ns1`.
    pub store: String,
    /// What is counted, such as `blocks` or `tablets`.
    pub unit: String,
    /// The number destroyed. Never zero.
    pub lost: u64,
    /// The number that existed.
    pub total: u64,
    /// Whether `lost` is an expected value rather than a count.
    pub is_estimate: bool,
}

impl DestroyedData {
    /// The property that such a loss violates.
    pub const PROPERTY: &str = "audit/existing-data-survives";

    pub(crate) fn to_count(&self) -> DestroyedCount {
        let DestroyedData { store, unit, lost, total, is_estimate } = self.clone();
        DestroyedCount { store, unit, lost, total, is_estimate }
    }

    fn from_count(count: &DestroyedCount) -> DestroyedData {
        let DestroyedCount { store, unit, lost, total, is_estimate } = count.clone();
        DestroyedData { store, unit, lost, total, is_estimate }
    }
}

impl fmt::Display for DestroyedData {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let DestroyedData { store, unit, lost, total, is_estimate } = self;
        let about = if *is_estimate { "about " } else { "" };
        write!(
            formatter,
            "{store} lost {about}{lost} of {total} {unit} that existed before the run"
        )?;
        if lost < total {
            // Three significant digits, however small the share is.
            let scaled =
                |digits| u128::from(*lost) * 100 * 10_u128.pow(digits) / u128::from(*total);
            let digits = (1..20).find(|digits| 100 <= scaled(*digits)).unwrap_or(20);
            let (percent, one, width) = (scaled(digits), 10_u128.pow(digits), digits as usize);
            write!(formatter, " ({}.{:0width$} %)", percent / one, percent % one)?;
        }
        Ok(())
    }
}

impl Record {
    /// Returns the data that existed before the run and was destroyed during it.
    pub fn destroyed_data(&self) -> Vec<DestroyedData> {
        let own = self.violations.iter().filter(|found| found.property == DestroyedData::PROPERTY);
        let counts = &self.evidence.destroyed;
        if counts.is_empty() {
            return own.filter_map(|found| released_text::destroyed_data(&found.claim)).collect();
        }
        // A caller may have removed the violations, to accept the loss.
        own.zip(counts).map(|(_, count)| DestroyedData::from_count(count)).collect()
    }

    /// Whether a service of this run lost acknowledged writes or data that existed before the run.
    pub fn lost_data(&self, service: &ServiceRecord) -> bool {
        service.measure.loss.is_some_and(|loss| 0 < loss.lost_ops) || self.lost_old_data(service)
    }

    /// Destroyed data belongs to the services that write to its store. If there is none, it counts
    /// for all services, so that no per-service result hides it.
    pub(super) fn lost_old_data(&self, service: &ServiceRecord) -> bool {
        let reaches_back =
            |service: &ServiceRecord| service.measure.loss.is_some_and(|loss| loss.rpo_at_least);
        self.violations.iter().any(|found| found.property == DestroyedData::PROPERTY)
            && (reaches_back(service) || !self.services.iter().any(reaches_back))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Violation;
    use crate::sample;

    #[test]
    fn counts_do_not_depend_on_the_message() {
        let (store, unit) = ("hdfs/ns1".to_owned(), "blocks".to_owned());
        let data = DestroyedData { store, unit, lost: 2, total: 90, is_estimate: true };
        let mut record = sample::record();
        record.violations = vec![Violation {
            property: DestroyedData::PROPERTY,
            at: record.ended_at,
            claim: "any wording".to_owned(),
            evidence: Vec::new(),
        }];
        record.evidence.destroyed.push(data.to_count());
        assert_eq!(record.destroyed_data(), [data]);

        record.violations.clear();
        assert_eq!(record.destroyed_data(), []);
    }
}
