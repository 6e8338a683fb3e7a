//! Gives a design one DR tier, from its site-level disasters.
//!
//! The numbering follows GB/T 20988-2007, whose annex gives only ranges such as "hours to two
//! days". The limits are hadr's own, and the 2025 edition has not been consulted.

use hadr_core::engine::time::SimDuration;
use serde::Serialize;

use super::ClassFigures;
use hadr_recovery::{Figure, Seconds};

#[derive(Clone, Copy, Debug, Serialize)]
struct Limits {
    tier: u8,
    rto_s: Option<Seconds>,
    rpo_s: Seconds,
}

const fn minutes(count: u64) -> Seconds {
    Seconds(SimDuration::from_secs(60 * count))
}

const DAY: u64 = 24 * 60;

/// The tiers and where they come from.
#[derive(Clone, Debug, Serialize)]
pub struct TierScale {
    standard: &'static str,
    superseded_by: &'static str,
    thresholds: &'static str,
    levels: [Limits; 6],
}

pub(crate) const SCALE: TierScale = TierScale {
    standard: "GB/T 20988-2007",
    superseded_by: "GB/T 20988-2025",
    thresholds: "assumed",
    levels: [
        Limits { tier: 6, rto_s: Some(minutes(60)), rpo_s: minutes(0) },
        Limits { tier: 5, rto_s: Some(minutes(2 * DAY)), rpo_s: minutes(30) },
        Limits { tier: 4, rto_s: Some(minutes(2 * DAY)), rpo_s: minutes(DAY) },
        Limits { tier: 3, rto_s: Some(minutes(7 * DAY)), rpo_s: minutes(DAY) },
        Limits { tier: 2, rto_s: Some(minutes(7 * DAY)), rpo_s: minutes(7 * DAY) },
        Limits { tier: 1, rto_s: None, rpo_s: minutes(7 * DAY) },
    ],
};

/// The highest tier that every site-level class meets, or 0. `None` if the runs cannot tell.
pub(super) fn of(classes: &[ClassFigures], rto: fn(&ClassFigures) -> Figure) -> Option<u8> {
    let relevant = || classes.iter().filter(|figures| figures.class.is_site_level());
    let rto = relevant().map(rto).max()?;
    let rpo = relevant().map(|figures| figures.rpo).max()?;
    let met = SCALE.levels.into_iter().find(|limits| {
        limits.rto_s.is_none_or(|limit| rto.meets(limit)) && rpo.meets(limits.rpo_s)
    });
    let is_known = rto != Figure::UNKNOWN && ![Figure::UNKNOWN, Figure::NO_WRITES].contains(&rpo);
    is_known.then(|| met.map_or(0, |limits| limits.tier))
}
