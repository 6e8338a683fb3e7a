//! Per-host clocks with offset and drift: Linux's `CLOCK_MONOTONIC` and `CLOCK_REALTIME`.

use super::time::{LocalTime, Monotonic, SimDuration, SimTime, Wall};

#[derive(Clone, Copy, Default)]
pub(super) struct Clock {
    /// The monotonic reading at the start of the run, that is, the host's initial uptime.
    booted_ns: u64,
    drift_ppm: i32,
    /// When the drift last changed. `counted_ns` is the local time elapsed by then.
    since_ns: u64,
    counted_ns: u64,
    pub(super) wall_offset_ns: i64,
}

impl Clock {
    pub(super) fn new(booted_ns: u64, drift_ppm: i32) -> Clock {
        Clock { booted_ns, drift_ppm, ..Clock::default() }
    }

    #[inline]
    pub(super) fn read(&self, now: SimTime, may_drift: bool) -> LocalTime {
        let local = if may_drift { self.elapsed_ns(now) } else { now.as_nanos() };
        LocalTime {
            monotonic: Monotonic::from_nanos(self.booted_ns + local),
            wall: Wall::from_nanos(local.saturating_add_signed(self.wall_offset_ns)),
        }
    }

    /// The wall clock plus `epoch`, which leaves room for a step back past the start of the run.
    pub(super) fn wall_from(&self, epoch: SimDuration, now: SimTime) -> Wall {
        let local = self.elapsed_ns(now).saturating_add(epoch.as_nanos());
        Wall::from_nanos(local.saturating_add_signed(self.wall_offset_ns))
    }

    /// Local nanoseconds since the start of the run.
    #[cold]
    fn elapsed_ns(&self, now: SimTime) -> u64 {
        let ns = now.as_nanos() - self.since_ns;
        self.counted_ns + if self.drift_ppm == 0 { ns } else { Clock::drifted(ns, self.drift_ppm) }
    }

    #[cold]
    fn drifted(ns: u64, drift_ppm: i32) -> u64 {
        let rate = 1_000_000 + i128::from(drift_ppm);
        u64::try_from(i128::from(ns) * rate / 1_000_000).unwrap_or(0)
    }

    pub(super) fn set_drift(&mut self, now: SimTime, drift_ppm: i32) {
        (self.counted_ns, self.since_ns) = (self.elapsed_ns(now), now.as_nanos());
        self.drift_ppm = drift_ppm;
    }

    /// Converts a local duration to simulated time. Rounds up so that no timer fires early by the
    /// host's clock.
    #[inline(never)]
    pub(super) fn to_sim(self, duration: SimDuration) -> SimDuration {
        let rate = u128::try_from(1_000_000 + i128::from(self.drift_ppm)).unwrap_or(1).max(1);
        let ns = (u128::from(duration.as_nanos()) * 1_000_000).div_ceil(rate);
        SimDuration::from_nanos(u64::try_from(ns).unwrap_or(u64::MAX))
    }
}
