//! Rates the RTO and RPO of a single cell from 1 to 6, as release 0.1.0 did.
//!
//! The limits are hadr's own. Reports instead give one tier per design: see [`crate::assessment`].

use hadr_core::engine::time::SimDuration;

use super::summary::{CellSummary, Rpo, Rto};

const MINUTE: u64 = 60;
const DAY: u64 = 86_400;

/// Level, longest RTO, longest RPO, in seconds.
const LEVELS: [(u8, u64, u64); 5] = [
    (6, 60 * MINUTE, 0),
    (5, 2 * DAY, 30 * MINUTE),
    (4, 2 * DAY, DAY),
    (2, 7 * DAY, 7 * DAY),
    (1, 30 * DAY, 7 * DAY),
];

/// The highest level met. `None` if there are no runs, or if in some run the fault was not
/// injected, a service did not recover or the loss is unknown.
pub fn level(cell: &CellSummary) -> Option<u8> {
    if !cell.is_audited() || 0 < cell.unharmed {
        return None;
    }
    let mut worst = (SimDuration::ZERO, SimDuration::ZERO);
    for service in &cell.services {
        let Some(Rto::Lasted(rto)) = service.rto.max else { return None };
        let rpo = match service.rpo.max {
            // A longer history would give a larger RPO.
            Some(Rpo::Lost(_)) if service.rpo_at_least => return None,
            Some(Rpo::Lost(rpo)) => rpo,
            Some(Rpo::NotAudited) => return None,
            None => SimDuration::ZERO,
        };
        // Writes that a deposed server acknowledged after the onset have no age but still count as
        // lost.
        let rpo = rpo.max(service.span_most).max(SimDuration::from_nanos(service.lost_most.min(1)));
        worst = (worst.0.max(rto), worst.1.max(rpo));
    }
    let fits = |(_, rto, rpo): &&(u8, u64, u64)| {
        worst.0 <= SimDuration::from_secs(*rto) && worst.1 <= SimDuration::from_secs(*rpo)
    };
    LEVELS.iter().find(fits).map(|(level, _, _)| *level)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use crate::summary::{Spread, summarize};

    #[test]
    fn loss_lowers_level_and_censoring_removes_it() {
        let mut cell = summarize(&sample::comparison(5)).cells.remove(0);
        cell.services.truncate(1);
        (cell.services[0].lost_most, cell.services[0].span_most) = (0, SimDuration::ZERO);
        let mut with = |rto: Rto, rpo: u64| {
            let service = &mut cell.services[0];
            service.rto = Spread { max: Some(rto), ..service.rto.clone() };
            let rpo = Rpo::Lost(SimDuration::from_secs(rpo));
            service.rpo = Spread { max: Some(rpo), ..service.rpo.clone() };
            level(&cell)
        };
        let lasted = |s| Rto::Lasted(SimDuration::from_secs(s));
        assert_eq!(with(lasted(900), 0), Some(6));
        assert_eq!(with(lasted(900), 60), Some(5));
        assert_eq!(with(lasted(7_200), 0), Some(5));
        assert_eq!(with(lasted(7_200), 7_200), Some(4));
        assert_eq!(with(Rto::LongerThan(SimDuration::from_secs(900)), 0), None);
        assert_eq!(with(lasted(900), 60), Some(5));
        with(lasted(900), 0);
        cell.services[0].lost_most = 46;
        assert_eq!(level(&cell), Some(5), "a loss without an age");
        cell.services[0].span_most = SimDuration::from_secs(3_600);
        assert_eq!(level(&cell), Some(4), "the writes of an hour, all from after the fault");
        cell.services[0].rpo_at_least = true;
        assert_eq!(level(&cell), None, "all that was ever written is gone");
    }
}
