//! Stores the loss of pre-existing data in a [`Record`], and reads it back.
//!
//! The released `Record` cannot gain a field, so each loss is a violation whose message has a fixed
//! form. Shards and checkpoints contain that form.

use std::fmt;

use super::record::{Record, ServiceRecord};

const ESTIMATE: &str = "about ";
const VERB: &str = " lost ";
const SUFFIX: &str = " that existed before the run";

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

    fn parse(message: &str) -> Option<DestroyedData> {
        let (store, amount) = message.rsplit_once(SUFFIX)?.0.rsplit_once(VERB)?;
        let (lost, rest) = amount.trim_start_matches(ESTIMATE).split_once(" of ")?;
        let (total, unit) = rest.split_once(' ')?;
        Some(DestroyedData {
            store: store.to_string(),
            unit: unit.to_string(),
            lost: lost.parse().ok()?,
            total: total.parse().ok()?,
            is_estimate: amount.starts_with(ESTIMATE),
        })
    }
}

impl fmt::Display for DestroyedData {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let DestroyedData { store, unit, lost, total, is_estimate } = self;
        let about = if *is_estimate { ESTIMATE } else { "" };
        write!(formatter, "{store}{VERB}{about}{lost} of {total} {unit}{SUFFIX}")?;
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
        own.filter_map(|violation| DestroyedData::parse(&violation.claim)).collect()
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
