//! Host: what a machine gives its processes: cores, and how long work takes on them.
//!
//! Here: the first free core; contention with others' work, which stretches every span of work, and
//! puts off its beginning, but no timer; how eager its users are.
//! Never here: what the work is; disks, network.
//! Modelled on: a scheduler's run queue as its victims see it: a factor with a long tail.

use super::ctx::Ctx;
use super::dice::{Address, Noise, Purpose};
use super::disk::DiskOptions;
use super::distributions::log_normal;
use super::time::{SimDuration, SimTime};
use crate::mutation;

const CONTENTION: Purpose = Purpose::named("engine/contention");

/// How a host is equipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HostOptions {
    /// Cores that its processes share.
    pub cores: u32,
    /// How much longer work takes than on a machine of its own.
    pub contention: Contention,
    /// Its first disk.
    pub disk: DiskOptions,
    /// Drift of its clock, parts per million.
    pub drift_ppm: i32,
}

impl Default for HostOptions {
    fn default() -> HostOptions {
        let (contention, disk) = (Contention::default(), DiskOptions::default());
        HostOptions { cores: 8, contention, disk, drift_ppm: 0 }
    }
}

/// No thread waits longer for a core: schedulers are fair.
const WAIT_MAX: SimDuration = SimDuration::from_millis(100);

/// Each span of work takes a factor longer, and first waits for a core; both log-normal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contention {
    /// The median factor, in millionths.
    pub factor_ppm: u64,
    /// Standard deviation of the factor's logarithm, in millionths.
    pub spread_ppm: u64,
    /// The median wait, before the factor.
    pub wait: SimDuration,
    /// Standard deviation of the wait's logarithm, in millionths.
    pub wait_spread_ppm: u64,
}

impl Default for Contention {
    fn default() -> Contention {
        let wait = SimDuration::ZERO;
        Contention { factor_ppm: 1_000_000, spread_ppm: 0, wait, wait_spread_ppm: 0 }
    }
}

impl Ctx<'_> {
    /// From one call of a user on this host to the next: the `usual` span, or less in a surge.
    #[inline]
    pub fn think_time(&self, usual: SimDuration) -> SimDuration {
        let host = self.core.processes[self.me().index()].host;
        match self.core.hosts[host.index()].demand {
            1 => usual,
            times => usual.scaled(1, times.into()),
        }
    }
}

/// How fast a device works: until some moment all that it does takes so many times longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// 1: as it should.
    pub times: u32,
    /// From then on it is as fast as before, also with what it is at.
    pub until: SimTime,
}

impl Default for Pace {
    fn default() -> Pace {
        Pace { times: 1, until: SimTime::NEVER }
    }
}

impl Pace {
    /// How long work of `span` takes that begins at `from`.
    #[inline]
    pub(super) fn stretch(self, from: SimTime, span: SimDuration) -> SimDuration {
        if self.times == 1 {
            return span;
        }
        let slow = if from < self.until { self.until.since(from) } else { SimDuration::ZERO };
        let all = span.times(self.times.into());
        if all <= slow { all } else { slow + (span - slow.scaled(1, self.times.into())) }
    }
}

/// The cores of a host.
#[derive(Clone)]
pub(super) struct Cores {
    /// When each is free again: a ring that rises from `first` on, up to `latest`.
    free_at: Vec<SimTime>,
    first: usize,
    latest: SimTime,
    contention: Contention,
    is_contended: bool,
    pub(super) pace: Pace,
    noise: Noise,
    /// So far.
    draws: u64,
}

impl Cores {
    pub(super) fn new(options: &HostOptions, address: Address) -> Cores {
        Cores {
            free_at: vec![SimTime::START; options.cores.max(1) as usize],
            first: 0,
            latest: SimTime::START,
            is_contended: options.contention != Contention::default(),
            contention: options.contention,
            pace: Pace::default(),
            noise: Noise::of(address, CONTENTION, 0),
            draws: 0,
        }
    }

    pub(super) fn rekey(&mut self, address: Address) {
        self.noise = Noise::of(address, CONTENTION, 0);
    }

    /// When work of `span` that may start at `from` will be done, on the first free core; `woken`:
    /// by a thread that slept until then.
    #[inline]
    pub(super) fn occupy(&mut self, from: SimTime, span: SimDuration, woken: bool) -> SimTime {
        let from = self.free_at[self.first].max(from);
        let done = from
            + match (self.is_contended || self.pace.times != 1, woken) {
                (false, _) => span,
                (true, true) => self.stretched(from, span),
                (true, false) => self.slowed(from, span),
            };
        self.free_at[self.first] = done;
        self.first = if self.first + 1 == self.free_at.len() { 0 } else { self.first + 1 };
        if done < self.latest {
            self.overtake();
        }
        self.latest = self.latest.max(done);
        done
    }

    /// The core that was taken last is free before others.
    #[cold]
    fn overtake(&mut self) {
        self.free_at.rotate_left(std::mem::take(&mut self.first));
        let done = self.free_at.pop().expect("a host has a core");
        self.free_at.insert(self.free_at.partition_point(|other| *other <= done), done);
    }

    /// How long a thread that is woken takes for work of `span`, beside others' work.
    #[inline(never)]
    pub(super) fn stretched(&mut self, from: SimTime, span: SimDuration) -> SimDuration {
        let Contention { wait, wait_spread_ppm, .. } = self.contention;
        self.drawn(wait, wait_spread_ppm).min(WAIT_MAX) + self.slowed(from, span)
    }

    #[inline(never)]
    fn slowed(&mut self, from: SimTime, span: SimDuration) -> SimDuration {
        let span = self.drawn(span, self.contention.spread_ppm);
        self.pace.stretch(from, span)
    }

    #[inline]
    fn drawn(&mut self, median: SimDuration, spread_ppm: u64) -> SimDuration {
        if median.is_zero() || !self.is_contended {
            return median;
        }
        self.draw(median, spread_ppm)
    }

    #[inline(never)]
    fn draw(&mut self, median: SimDuration, spread_ppm: u64) -> SimDuration {
        self.draws += 1;
        let median = median.scaled(self.contention.factor_ppm, 1_000_000);
        mutation!(
            "engine/uniform-slowdown",
            log_normal(median, spread_ppm, self.noise.at(self.draws)),
            median
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cores(contention: Contention) -> Cores {
        let address = Address { seed: 1, lineage: 0, entity: 2 };
        Cores::new(&HostOptions { cores: 2, contention, ..HostOptions::default() }, address)
    }

    #[test]
    fn who_is_slow_for_a_while_finishes_the_rest_as_fast_as_before() {
        let at = |ms| SimTime::START + SimDuration::from_millis(ms);
        let pace = Pace { times: 10, until: at(100) };
        let takes = |from, ms| pace.stretch(at(from), SimDuration::from_millis(ms)).as_millis();
        assert_eq!([takes(0, 5), takes(0, 10), takes(0, 50), takes(90, 50)], [50, 100, 140, 59]);
        assert_eq!([takes(100, 50), takes(200, 50)], [50, 50]);
    }

    #[test]
    fn work_waits_for_a_core_and_others_make_it_longer() {
        let (now, span) = (SimTime::START, SimDuration::from_millis(10));
        let mut alone = cores(Contention::default());
        let done = [(); 3].map(|()| alone.occupy(now, span, true).as_nanos() / 1_000_000);
        assert_eq!(done, [10, 10, 20]);
        let slow =
            Contention { factor_ppm: 3_000_000, spread_ppm: 500_000, ..Contention::default() };
        let mut shared = cores(slow);
        let mut spans: Vec<_> =
            (0..2_001).map(|_| shared.stretched(SimTime::START, span)).collect();
        spans.sort_unstable();
        let median = spans[1_000].as_nanos() / 1_000_000;
        assert!((28..=32).contains(&median), "{median}");
        // One in six lies beyond a deviation: 30 ms x e^0.5.
        let beyond = spans.iter().filter(|one| SimDuration::from_micros(49_462) < **one).count();
        assert!((250..=390).contains(&beyond), "{beyond}");
    }

    #[test]
    fn work_takes_the_core_that_is_free_first() {
        let address = Address { seed: 1, lineage: 0, entity: 2 };
        for count in [1, 2, 5] {
            let mut ring =
                Cores::new(&HostOptions { cores: count, ..HostOptions::default() }, address);
            let mut twin = vec![SimTime::START; count as usize];
            for n in 0..2_000 {
                let [late, span] = Noise::keyed(1, 2).at(n).0.map(|word| word % 100);
                let (from, span) =
                    (SimTime::from_nanos(12 * n + late), SimDuration::from_nanos(span));
                let first = twin.iter_mut().min().unwrap();
                *first = from.max(*first) + span;
                assert_eq!(ring.occupy(from, span, true), *first);
            }
        }
    }

    #[test]
    fn even_the_smallest_work_waits_for_a_core_that_others_have() {
        let wait = SimDuration::from_millis(1);
        let busy = Contention { wait, wait_spread_ppm: 2_000_000, ..Contention::default() };
        let mut busy = cores(busy);
        let mut waits: Vec<_> =
            (0..2_001).map(|_| busy.stretched(SimTime::START, SimDuration::ZERO)).collect();
        waits.sort_unstable();
        let median_us = waits[1_000].as_nanos() / 1_000;
        assert!((880..=1_120).contains(&median_us), "{median_us}");
        assert_eq!(waits[2_000], WAIT_MAX);
    }
}
