//! Counters and timings that exist only for metrics.
//!
//! The engine keeps them, and only in a monitored run, so other runs neither update nor copy them.

use std::collections::{BTreeMap, VecDeque};

use super::ctx::Ctx;
use super::time::{LocalTime, Monotonic, SimDuration};

/// A meter's name, and an index for a process that has several of that name.
pub type MeterKey = (&'static str, u64);

/// The default period of Hadoop's metrics system.
const MEAN_WINDOW: SimDuration = SimDuration::from_secs(10);
const PERCENTILE_WINDOW: SimDuration = SimDuration::from_secs(60);

/// The durations of an operation that does not overlap with itself.
#[derive(Clone, Debug, Default)]
struct Timing {
    running: Option<(u64, Monotonic)>,
    count: u64,
    /// End times and durations within `PERCENTILE_WINDOW` of the last.
    recent: VecDeque<(Monotonic, SimDuration)>,
}

/// The meters of one process since it last started.
#[derive(Clone, Debug)]
pub struct Meters {
    pub(super) now: LocalTime,
    values: BTreeMap<MeterKey, u64>,
    timings: BTreeMap<MeterKey, Timing>,
}

impl Meters {
    pub(super) const fn new(now: LocalTime) -> Meters {
        Meters { now, values: BTreeMap::new(), timings: BTreeMap::new() }
    }

    /// The host's wall clock, as Java's `currentTimeMillis`.
    pub const fn wall_ms(&self) -> u64 {
        self.now.wall.as_nanos() / 1_000_000
    }

    /// The host's monotonic clock.
    pub const fn monotonic_ms(&self) -> u64 {
        self.now.monotonic.as_nanos() / 1_000_000
    }

    /// Zero until it is first set.
    pub fn get(&self, key: MeterKey) -> u64 {
        self.values.get(&key).copied().unwrap_or(0)
    }

    /// Returns the previous value.
    pub fn set(&mut self, key: MeterKey, value: u64) -> u64 {
        self.values.insert(key, value).unwrap_or(0)
    }

    pub fn add(&mut self, key: MeterKey, amount: u64) {
        *self.values.entry(key).or_default() += amount;
    }

    /// Says which operation is in progress, if any. A change ends the previous operation.
    pub fn time(&mut self, key: MeterKey, operation: Option<u64>) {
        let (now, timing) = (self.now.monotonic, self.timings.entry(key).or_default());
        if timing.running.map(|(id, _)| id) == operation {
            return;
        }
        if let Some((_, start)) = timing.running {
            timing.count += 1;
            timing.recent.push_back((now, now.since(start)));
            while PERCENTILE_WINDOW < now.since(timing.recent[0].0) {
                timing.recent.pop_front();
            }
        }
        timing.running = operation.map(|id| (id, now));
    }

    /// The number of timed operations that have ended.
    pub fn count(&self, key: MeterKey) -> u64 {
        self.timings.get(&key).map_or(0, |timing| timing.count)
    }

    /// The mean duration over the last ten seconds in which an operation ended.
    pub fn mean_ms(&self, key: MeterKey) -> u64 {
        let last = self.timings.get(&key).and_then(|timing| timing.recent.back());
        last.map_or(0, |(end, _)| {
            let durations = self.durations_us(key, *end, MEAN_WINDOW);
            (durations.iter().sum::<u64>() / durations.len() as u64 + 500) / 1_000
        })
    }

    /// The durations of the last minute in microseconds, shortest first.
    pub fn last_minute_us(&self, key: MeterKey) -> Vec<u64> {
        let mut durations = self.durations_us(key, self.now.monotonic, PERCENTILE_WINDOW);
        durations.sort_unstable();
        durations
    }

    fn durations_us(&self, key: MeterKey, until: Monotonic, window: SimDuration) -> Vec<u64> {
        let recent = self.timings.get(&key).into_iter().flat_map(|timing| &timing.recent);
        let recent = recent.filter(|(end, _)| until.since(*end) <= window);
        recent.map(|(_, duration)| duration.as_nanos() / 1_000).collect()
    }
}

impl Ctx<'_> {
    /// Updates this process's meters if the run is monitored. They must not affect its behaviour.
    #[inline(always)]
    pub fn meter(&mut self, update: impl FnOnce(&mut Meters)) {
        if self.core.meters.is_some() {
            update(self.meters());
        }
    }

    #[cold]
    fn meters(&mut self) -> &mut Meters {
        let (me, now) = (self.me(), self.now());
        let life = (me, self.core.processes[me.index()].starts);
        let meters = self.core.meters.get_or_insert_default().entry(life);
        let meters = meters.or_insert(Meters::new(now));
        meters.now = now;
        meters
    }
}
