//! The NameNode's Java heap: what fills it, and the garbage collections that follow.
//!
//! The collector is generational, like HotSpot's ParNew with CMS. Young collections are short. The
//! old generation is cleaned concurrently; if it fills first, a full collection stops the JVM for a
//! time proportional to the live data. See docs/systems/resources.md.

use hadr_core::engine::config::Config;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::rpc::hadoop_ipc_keys::IPC_SERVER_HANDLER_QUEUE_SIZE;

use crate::api::jmx::JvmMetrics;
use crate::keys::{DFS_NAMENODE_HANDLER_COUNT, DFS_NAMENODE_RETRYCACHE_HEAP_PERCENT, heap as keys};

// Assumed sizes, in bytes.
const EMPTY_NAMENODE: u64 = 64 << 20;
const RETRY_CACHE_ENTRY: u64 = 100;
const GARBAGE_PER_EDIT: u64 = 1_024;
const GARBAGE_PER_REPLICA: u64 = 100;

/// The young generation is this fraction of the heap.
const YOUNG_DIVISOR: u64 = 8;
/// `CMSInitiatingOccupancyFraction`.
const CONCURRENT_START_PERCENT: u64 = 75;
/// A concurrent cycle has a quarter of the collector's threads.
const CONCURRENT_SLOWDOWN: u64 = 4;
/// `GCHeapFreeLimit`: the JVM is out of memory if a full collection leaves less than this free.
const FREE_MIN_PERCENT: u64 = 2;
/// `GCTimeLimit`: it is also out of memory if the old generation is that full, and this many full
/// collections in a row take this share of the time.
const OVERHEAD_COLLECTIONS: u64 = 5;
const OVERHEAD_PERCENT: u64 = 98;
/// The time to stop the threads and scan the roots.
const PAUSE_MIN: SimDuration = SimDuration::from_millis(10);
/// The thresholds of `JvmPauseMonitor`.
const INFO_PAUSE: SimDuration = SimDuration::from_secs(1);
const WARN_PAUSE: SimDuration = SimDuration::from_secs(10);

const BEAN: &str = "NameNode/JvmMetrics";
const USED: Metric = Metric::gauge(BEAN, "MemHeapUsedM", "Heap in use (MiB)").plotted();
const COMMITTED: Metric = Metric::gauge(BEAN, "MemHeapCommittedM", "Heap committed (MiB)");
const MAX: Metric = Metric::gauge(BEAN, "MemHeapMaxM", "Maximum heap (MiB)");
const COUNT: Metric = Metric::counter(BEAN, "GcCount", "Garbage collections");
const TIME: Metric = Metric::counter(BEAN, "GcTimeMillis", "Time in GC pauses (ms)").plotted();
const INFOS: Metric = Metric::counter(BEAN, "GcNumInfoThresholdExceeded", "Pauses of 1 to 10 s");
const WARNINGS: Metric = Metric::counter(BEAN, "GcNumWarnThresholdExceeded", "Pauses over 10 s");
const EXTRA_SLEEP: Metric =
    Metric::counter(BEAN, "GcTotalExtraSleepTime", "Delay seen by the pause monitor (ms)");

/// What the NameNode holds and has done, in simulated units.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Demand {
    /// Files, directories and blocks.
    pub(super) objects: u64,
    pub(super) retry_entries: u64,
    /// Calls in the queue or in a handler.
    pub(super) pending_calls: u64,
    /// Client calls since the start.
    pub(super) calls: u64,
    /// The last edit written or replayed.
    pub(super) txid: u64,
}

/// A stop-the-world collection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Collection {
    pub(super) pause: SimDuration,
    pub(super) is_full: bool,
}

/// A concurrent collection of the old generation.
#[derive(Clone, Copy, Debug)]
struct Cycle {
    end: Monotonic,
    duration: SimDuration,
    /// The garbage that existed when it started, which is all that it frees.
    garbage: u64,
}

#[derive(Clone, Debug, Default)]
struct Settings {
    fixed_bytes: u64,
    object_bytes: u64,
    call_bytes: u64,
    load_factor: u64,
    promotion_ppm: u64,
    gc_bytes_s: u64,
    /// Objects that existed before the run. The load factor does not apply to them.
    base_objects: u64,
    /// Further calls wait in the kernel.
    pending_calls_max: u64,
}

/// All sizes are in bytes.
#[derive(Clone, Debug, Default)]
pub(super) struct Heap {
    settings: Settings,
    pub(super) max: u64,
    pub(super) live: u64,
    young_garbage: u64,
    old_garbage: u64,
    demand: Demand,
    cycle: Option<Cycle>,
    is_collection_requested: bool,
    /// When the last pause ended.
    resumed_at: Monotonic,
    /// Consecutive collections above the overhead limit.
    futile_collections: u64,
    collections: u64,
    paused: SimDuration,
    info_pauses: u64,
    warn_pauses: u64,
}

fn fraction(bytes: u64, numerator: u64, denominator: u64) -> u64 {
    let scaled = u128::from(bytes) * u128::from(numerator) / u128::from(denominator);
    u64::try_from(scaled).unwrap_or(u64::MAX)
}

fn sum<const N: usize>(parts: [u64; N]) -> u64 {
    parts.into_iter().fold(0, u64::saturating_add)
}

impl Heap {
    /// Returns `None` unless the heap has a size.
    pub(super) fn new(config: &Config, base_objects: u64) -> Option<Heap> {
        let max = Some(config.get(keys::HADR_NAMENODE_HEAP)).filter(|max| *max != 0)?;
        let table_percent = config.get(DFS_NAMENODE_RETRYCACHE_HEAP_PERCENT);
        let calls_per_handler = config.get(IPC_SERVER_HANDLER_QUEUE_SIZE).saturating_add(1);
        let settings = Settings {
            fixed_bytes: sum([EMPTY_NAMENODE, fraction(max, table_percent.0.into(), 100_000_000)]),
            object_bytes: config.get(keys::HADR_NAMENODE_HEAP_OBJECT_BYTES),
            call_bytes: config.get(keys::HADR_NAMENODE_HEAP_CALL_BYTES),
            load_factor: config.get(keys::HADR_NAMENODE_HEAP_LOAD_FACTOR),
            promotion_ppm: config.get(keys::HADR_NAMENODE_GC_PROMOTION).0.min(1_000_000).into(),
            gc_bytes_s: config.get(keys::HADR_NAMENODE_GC_RATE),
            base_objects,
            pending_calls_max: calls_per_handler
                .saturating_mul(config.get(DFS_NAMENODE_HANDLER_COUNT)),
        };
        Some(Heap { max, live: settings.fixed_bytes, settings, ..Heap::default() })
    }

    /// Sets the live data without producing garbage, as after loading an image.
    pub(super) fn hold(&mut self, demand: Demand) {
        let settings = &self.settings;
        let real = |count: u64| count.saturating_mul(settings.load_factor);
        let base = demand.objects.min(settings.base_objects);
        let pending_calls = real(demand.pending_calls).min(settings.pending_calls_max);
        self.live = sum([
            settings.fixed_bytes,
            sum([base, real(demand.objects - base)]).saturating_mul(settings.object_bytes),
            real(demand.retry_entries).saturating_mul(RETRY_CACHE_ENTRY),
            pending_calls.saturating_mul(settings.call_bytes),
        ]);
        self.demand = demand;
    }

    pub(super) const fn on_block_report(&mut self, replicas: u64) {
        let garbage = replicas.saturating_mul(GARBAGE_PER_REPLICA);
        self.young_garbage = self.young_garbage.saturating_add(garbage);
    }

    /// Accounts for the calls and edits since the last update. Returns true if the caller must now
    /// arrange a call of `collect`.
    ///
    /// Heartbeats and health checks allocate nothing, so that they can be fast-forwarded.
    pub(super) fn update(&mut self, demand: Demand) -> bool {
        let garbage = sum([
            (demand.calls - self.demand.calls).saturating_mul(self.settings.call_bytes),
            demand.txid.saturating_sub(self.demand.txid) * GARBAGE_PER_EDIT,
        ]);
        if garbage != 0 {
            self.hold(demand);
            self.young_garbage =
                sum([self.young_garbage, garbage.saturating_mul(self.settings.load_factor)]);
        }
        self.eden() <= self.young_garbage
            && !std::mem::replace(&mut self.is_collection_requested, true)
    }

    fn tenured(&self) -> u64 {
        sum([self.live, self.old_garbage])
    }

    const fn old_max(&self) -> u64 {
        self.max - self.max / YOUNG_DIVISOR
    }

    fn needs_cycle(&self, garbage: u64) -> bool {
        fraction(self.old_max(), CONCURRENT_START_PERCENT, 100) <= sum([self.live, garbage])
    }

    /// The old generation's garbage, without what has been freed since the last pause.
    fn old_garbage_at(&self, now: Monotonic) -> u64 {
        let Some(cycle) = self.cycle.filter(|cycle| cycle.end <= now) else {
            return self.old_garbage;
        };
        let left = self.old_garbage - cycle.garbage;
        // The collector also runs in an idle JVM, such as a NameNode that has become a standby.
        let has_repeated = self.needs_cycle(left) && cycle.duration <= now.since(cycle.end);
        if has_repeated { 0 } else { left }
    }

    /// The space for new objects. It shrinks when the old generation overflows.
    fn eden(&self) -> u64 {
        (self.max / YOUNG_DIVISOR).min(self.max.saturating_sub(self.tenured())).max(1)
    }

    fn time_for(&self, bytes: u64) -> SimDuration {
        SimDuration::from_secs(1).scaled(bytes.min(self.max), self.settings.gc_bytes_s)
    }

    /// Empties the young generation, and the old one too if the survivors do not fit into it.
    /// `stretch` gives the time that an amount of work takes on this host.
    pub(super) fn collect(
        &mut self,
        now: Monotonic,
        mut stretch: impl FnMut(SimDuration) -> SimDuration,
    ) -> Collection {
        self.is_collection_requested = false;
        self.old_garbage = self.old_garbage_at(now);
        self.cycle = self.cycle.filter(|cycle| now < cycle.end);
        let garbage = std::mem::take(&mut self.young_garbage);
        let promoted = fraction(garbage, self.settings.promotion_ppm, 1_000_000);
        self.old_garbage = sum([self.old_garbage, promoted]);
        let old_max = self.old_max();
        let is_full = old_max < self.tenured();
        if is_full {
            (self.old_garbage, self.cycle) = (0, None);
        } else if self.cycle.is_none() && self.needs_cycle(self.old_garbage) {
            let duration = stretch(self.time_for(self.live).times(CONCURRENT_SLOWDOWN));
            self.cycle = Some(Cycle { end: now + duration, duration, garbage: self.old_garbage });
        }
        let pause = stretch(PAUSE_MIN + self.time_for(if is_full { self.live } else { promoted }));
        let elapsed = now.since(self.resumed_at.min(now)) + pause;
        let is_futile = is_full
            && fraction(old_max, 100 - FREE_MIN_PERCENT, 100) < self.live
            && elapsed.scaled(OVERHEAD_PERCENT, 100) < pause;
        self.futile_collections = if is_futile { self.futile_collections + 1 } else { 0 };
        self.resumed_at = now + pause;
        self.count_pause(pause);
        Collection { pause, is_full }
    }

    fn count_pause(&mut self, pause: SimDuration) {
        self.collections += 1;
        self.paused += pause;
        self.warn_pauses += u64::from(WARN_PAUSE < pause);
        self.info_pauses += u64::from(INFO_PAUSE < pause && pause <= WARN_PAUSE);
    }

    /// The error that ends the JVM, if any.
    pub(super) fn out_of_memory(&self) -> Option<&'static str> {
        if fraction(self.max, 100 - FREE_MIN_PERCENT, 100) < self.live {
            return Some("OutOfMemoryError: Java heap space");
        }
        (OVERHEAD_COLLECTIONS <= self.futile_collections)
            .then_some("OutOfMemoryError: GC overhead limit exceeded")
    }

    pub(super) fn metrics(&self, now: Monotonic) -> JvmMetrics {
        JvmMetrics {
            old_used_bytes: sum([self.live, self.old_garbage_at(now)]).min(self.old_max()),
            old_max_bytes: self.old_max(),
            gc_count: self.collections,
            gc_time: self.paused,
        }
    }

    /// Reports Hadoop's `JvmMetrics`.
    pub(super) fn export_metrics(&self, scrape: &mut Scrape) {
        let old_garbage = self.old_garbage_at(scrape.now().monotonic);
        let used = sum([self.live, old_garbage, self.young_garbage]);
        scrape.add(USED, used.min(self.max) >> 20);
        scrape.add(COMMITTED, self.max >> 20);
        scrape.add(MAX, self.max >> 20);
        scrape.add(COUNT, self.collections);
        scrape.add(TIME, self.paused.as_millis());
        scrape.add(INFOS, self.info_pauses);
        scrape.add(WARNINGS, self.warn_pauses);
        scrape.add(EXTRA_SLEEP, self.paused.as_millis());
    }
}
