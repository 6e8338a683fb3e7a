//! Summarises the degradation under one failure.

use hadr_recovery::Seconds;
use hadr_runner::Record;
use serde::Serialize;

/// The most degraded service, in its median run among those with a degradation.
#[derive(Clone, Serialize)]
pub struct Degraded {
    pub service: String,
    pub share_ppm: u64,
    pub added_delay_s: Seconds,
    pub duration_s: Seconds,
    /// Whether it lasted to the end of the run.
    pub censored: bool,
}

impl Degraded {
    pub(crate) fn of(records: &[Record]) -> Option<Degraded> {
        let levels = records.iter().flat_map(|record| &record.evidence.services);
        let mut all = Vec::from_iter(levels.filter_map(|(service, level)| {
            let found = level.degradation?;
            Some(Degraded {
                service: service.clone(),
                share_ppm: found.share_ppm,
                added_delay_s: Seconds(found.added_delay),
                duration_s: Seconds(found.duration),
                censored: found.is_open,
            })
        }));
        all.sort_by_key(|one| (one.service.clone(), one.weight()));
        let by_service = all.chunk_by(|one, next| one.service == next.service);
        by_service.map(|runs| &runs[runs.len() / 2]).max_by_key(|one| one.weight()).cloned()
    }

    /// Proportional to the number of delayed requests.
    pub const fn weight(&self) -> u64 {
        self.share_ppm.saturating_mul(self.duration_s.0.as_millis())
    }
}
