//! Level: which level of GB/T 20988-2007 the figures of a design reach under a disaster.
//!
//! The standard asks for equipment, staff and drills, too; here are only its times. Those of levels
//! 3 to 6 are from general knowledge (docs/systems/site-failover.md).
//!
//! Here: the worst run of the worst service against the table.
//! Never here: what is equipped.
//! Modelled on: GB/T 20988-2007, annex A: RTO and RPO by level.

use super::summary::{CellSummary, Rpo, Rto};
use crate::engine::time::SimDuration;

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

/// The level; `None`: nothing was run, some run was not struck or did not come back, or its losses
/// are not known, so that nobody can say.
pub fn level(cell: &CellSummary) -> Option<u8> {
    if !cell.is_audited() || 0 < cell.unharmed {
        return None;
    }
    let mut worst = (SimDuration::ZERO, SimDuration::ZERO);
    for service in &cell.services {
        let Some(Rto::Lasted(rto)) = service.rto.max else { return None };
        let rpo = match service.rpo.max {
            // With a longer history the loss would be older.
            Some(Rpo::Lost(_)) if service.rpo_at_least => return None,
            Some(Rpo::Lost(rpo)) => rpo,
            Some(Rpo::NotAudited) => return None,
            None => SimDuration::ZERO,
        };
        // What a deposed server acknowledged after the onset has no age, and is lost all the same.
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
    use crate::campaign::sample;
    use crate::campaign::summary::{Spread, summarize};

    #[test]
    fn a_loss_costs_the_highest_level_and_a_run_without_end_costs_all() {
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
