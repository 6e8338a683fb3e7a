//! Compares a data node's free space with the watermarks: `DiskThresholdSettings`.
//!
//! Upstream's master polls every node. Here a node checks its own disk at the same interval and
//! reports only a change, so that a cluster with enough space sends nothing.

use hadr_core::engine::config::{Config, Millionths, Unit, Value};
use hadr_core::engine::{Ctx, SimDuration};

use crate::keys::{self, s};
use crate::protocol::state::DiskLevel;

/// `cluster.info.update.interval`, at which the master learns of a change in disk space.
pub(crate) const REFRESH: SimDuration = s(30);

const WHOLE: u32 = 1_000_000;
/// The units of `ByteSizeValue` are these letters, optionally followed by `b`, and `b` alone.
const PREFIXES: [char; 5] = ['k', 'm', 'g', 't', 'p'];

/// `RelativeByteSizeValue`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Watermark {
    /// The share of the capacity that may be used.
    Used(Millionths),
    /// The bytes that must stay free.
    Free(u64),
}

impl Watermark {
    pub(crate) const fn percent(percent: u32) -> Watermark {
        Watermark::Used(Millionths(percent * (WHOLE / 100)))
    }

    /// A share of a large disk never requires more than `headroom` bytes to be free.
    fn is_exceeded(self, headroom: u64, ctx: &Ctx<'_>) -> bool {
        match self {
            Watermark::Used(share) => {
                let capacity = u128::from(ctx.disk_capacity().unwrap_or(0));
                let required = capacity * u128::from(WHOLE - share.0) / u128::from(WHOLE);
                let required = u64::try_from(required).unwrap_or(u64::MAX).min(headroom);
                share.0 < WHOLE && !ctx.has_room() || ctx.lacks_space(required)
            }
            Watermark::Free(bytes) => bytes != 0 && !ctx.has_room() || ctx.lacks_space(bytes),
        }
    }
}

/// A decimal number, times `scale`.
fn scaled(number: &str, scale: u64) -> Option<u64> {
    let (whole, part) = number.trim().split_once('.').unwrap_or((number.trim(), "0"));
    let part = Millionths::parse(&format!("0.{part}"), Unit::Plain).ok()?;
    let part = u64::try_from(u128::from(scale) * u128::from(part.0) / u128::from(WHOLE)).ok()?;
    let whole =
        if whole.is_empty() && number.contains('.') { 0 } else { whole.parse::<u64>().ok()? };
    whole.checked_mul(scale)?.checked_add(part)
}

fn parse(text: &str) -> Option<Watermark> {
    let share = |number, scale| {
        let share = u32::try_from(scaled(number, scale)?).ok().filter(|share| *share <= WHOLE)?;
        Some(Watermark::Used(Millionths(share)))
    };
    let without_b = text.strip_suffix('b').unwrap_or(text);
    if let Some(number) = text.strip_suffix('%') {
        share(number, (WHOLE / 100).into())
    } else if let Some(at) = PREFIXES.iter().position(|prefix| without_b.ends_with(*prefix)) {
        scaled(without_b.strip_suffix(PREFIXES)?, 1 << (10 * (at + 1))).map(Watermark::Free)
    } else if without_b != text || text == "0" {
        without_b.trim().parse().ok().map(Watermark::Free)
    } else {
        share(text, WHOLE.into())
    }
}

impl Value for Watermark {
    type Out = Watermark;
    const EXPECTED: &'static str =
        "the used share of a disk, such as 90%, or its free space, such as 50gb";

    fn parse(text: &str, _unit: Unit) -> Result<Watermark, String> {
        parse(&text.trim().to_ascii_lowercase())
            .ok_or_else(|| format!("expected {}, found \"{text}\"", Self::EXPECTED))
    }

    fn out(self) -> Watermark {
        self
    }

    fn print(self, unit: Unit) -> String {
        match self {
            Watermark::Used(share) => format!("{}%", Millionths(share.0 * 100).print(unit)),
            Watermark::Free(bytes) => format!("{bytes}b"),
        }
    }
}

/// Each with its `max_headroom`, the highest first. Empty if they are turned off.
pub(crate) struct Watermarks(Vec<(DiskLevel, Watermark, u64)>);

impl Watermarks {
    pub(crate) fn read(config: &Config) -> Watermarks {
        let all = [
            (DiskLevel::FloodStage, keys::FLOOD_STAGE, 100 << 30),
            (DiskLevel::High, keys::HIGH_WATERMARK, 150 << 30),
            (DiskLevel::Low, keys::LOW_WATERMARK, 200 << 30),
        ];
        let enabled = all.into_iter().filter(|_| config.get(keys::DISK_THRESHOLDS));
        // The default headroom applies only to a watermark that is not set.
        let read = enabled.map(|(level, key, headroom)| {
            (level, config.get(key), config.written(key.name).map_or(headroom, |_| u64::MAX))
        });
        Watermarks(read.collect())
    }

    pub(crate) fn level(&self, ctx: &Ctx<'_>) -> DiskLevel {
        let exceeded = self.0.iter().find(|(_, mark, headroom)| mark.is_exceeded(*headroom, ctx));
        exceeded.map_or(DiskLevel::Normal, |(level, ..)| *level)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_percentages_ratios_and_sizes() {
        for (text, expected) in [
            ("85%", Some(Watermark::percent(85))),
            ("0.85", Some(Watermark::percent(85))),
            (".85", Some(Watermark::percent(85))),
            ("97.5%", Some(Watermark::Used(Millionths(975_000)))),
            ("50GB", Some(Watermark::Free(50 << 30))),
            ("1.5g", Some(Watermark::Free(3 << 29))),
            ("1b", Some(Watermark::Free(1))),
            ("0", Some(Watermark::Free(0))),
            ("85", None),
            ("101%", None),
            ("gb", None),
            ("99999999pb", None),
        ] {
            assert_eq!(Watermark::parse(text, Unit::Plain).ok(), expected, "{text}");
        }
    }
}
