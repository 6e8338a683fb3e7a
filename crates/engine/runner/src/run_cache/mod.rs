//! Reuses finished runs. The caller provides the storage.
//!
//! A run is stored without its scenario's name and objectives, which are applied afterwards. Runs
//! take the same path with and without a store, so their results cannot differ.

mod key;

use std::sync::Arc;

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_scenario::Scenario;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use self::key::Key;
use self::key::simulated_part;
use crate::objectives::Objectives;
use crate::record::Weight;
use crate::sequel::{Prefix, Sequel};
use crate::warm::WarmUps;
use crate::write_latency::WriteLatencies;
use crate::{Record, Session, Watch};

/// Holds the results of one program. It may lose any entry, but must not return a damaged one.
pub trait Store: Send + Sync {
    fn get(&self, key: Key) -> Option<String>;
    fn put(&self, key: Key, value: &str);
}

/// A handle to a [`Store`]. The default has none, and simulates everything.
#[derive(Clone, Default)]
pub struct RunCache(Option<Arc<dyn Store>>);

impl RunCache {
    pub fn new(store: Arc<dyn Store>) -> RunCache {
        RunCache(Some(store))
    }

    /// The result of a single run.
    ///
    /// # Errors
    /// Fails if a role's builder rejects its configuration.
    pub fn run(
        &self,
        scenario: &Scenario,
        registry: &Arc<Registry>,
        seed: u64,
        watch: Watch,
    ) -> Result<Record, String> {
        let key = entry(self.key_of(scenario), &format!("{watch:?}"), seed);
        self.stored_or(key, scenario, |simulated| {
            Ok(Session::open(simulated, registry.clone(), seed, watch)?.finish())
        })
    }

    /// The result, without a timeline, of repeating a run of `scenario` that has left `prefix`.
    ///
    /// # Errors
    /// Fails if the design has no use for a command that `sequel` adds.
    pub fn repeat(
        &self,
        (scenario, sequel): (&Scenario, &Sequel),
        registry: &Arc<Registry>,
        seed: u64,
        prefix: &Prefix,
    ) -> Result<Record, String> {
        let scenario = sequel.applied_to(scenario);
        self.stored_or(entry(self.key_of(&scenario), REPEAT, seed), &scenario, |simulated| {
            let unstarted = Session::open(simulated, registry.clone(), seed, Watch::default())?;
            Ok(prefix.finish(sequel, unstarted))
        })
    }

    fn stored_or(
        &self,
        key: Option<Key>,
        scenario: &Scenario,
        simulate: impl FnOnce(Arc<Scenario>) -> Result<Record, String>,
    ) -> Result<Record, String> {
        if let Some(record) = self.get(key) {
            return Ok(evaluated(record, scenario));
        }
        let record = simulate(Arc::new(simulated_part(scenario)))?;
        self.put(key, &record);
        Ok(evaluated(record, scenario))
    }

    /// The result of [`WriteLatencies::measure`].
    pub fn write_latencies(
        &self,
        design: &Scenario,
        registry: &Arc<Registry>,
        seed: u64,
    ) -> WriteLatencies {
        let key = entry(self.key_of(design), "write latencies", seed);
        self.get(key).unwrap_or_else(|| {
            let latencies = WriteLatencies::measure(design, registry.clone(), seed);
            self.put(key, &latencies);
            latencies
        })
    }

    /// Calls `action` with the runs of a campaign, which share their warm-ups. With `timelines`,
    /// new runs keep the main lines of their timelines.
    pub fn with_campaign<T>(
        &self,
        scenarios: &[Option<Arc<Scenario>>],
        registry: Arc<Registry>,
        timelines: bool,
        action: impl FnOnce(&CampaignRuns<'_>) -> T,
    ) -> T {
        let each = || scenarios.iter().map(Option::as_deref);
        let simulated = Vec::from_iter(each().map(|one| one.map(simulated_part).map(Arc::new)));
        let watch = Watch { story: timelines, ..Watch::default() };
        action(&CampaignRuns {
            cache: self,
            scenarios,
            keys: each().map(|scenario| self.key_of(scenario?)).collect(),
            warm_ups: WarmUps::new(&simulated, registry, watch),
            timelines,
        })
    }

    fn key_of(&self, scenario: &Scenario) -> Option<Key> {
        self.0.as_ref().and_then(|_| Key::of_scenario(scenario))
    }

    fn get<T: DeserializeOwned>(&self, key: Option<Key>) -> Option<T> {
        serde_json::from_str(&self.0.as_ref()?.get(key?)?).ok()
    }

    fn put(&self, key: Option<Key>, value: &impl Serialize) {
        if let (Some(store), Some(key)) = (&self.0, key)
            && let Ok(text) = serde_json::to_string(value)
        {
            store.put(key, &text);
        }
    }
}

/// The runs of a campaign, by scenario index and seed.
pub struct CampaignRuns<'a> {
    cache: &'a RunCache,
    scenarios: &'a [Option<Arc<Scenario>>],
    keys: Vec<Option<Key>>,
    warm_ups: WarmUps<'a>,
    timelines: bool,
}

impl CampaignRuns<'_> {
    /// A stored run, without its timeline.
    pub fn stored(&self, cell: usize, seed: u64) -> Option<Record> {
        let record = self.cache.get(entry(self.keys[cell], RUN, seed))?;
        Some(evaluated(record, self.scenarios[cell].as_ref()?))
    }

    /// A stored run, if its timeline is stored too.
    pub fn stored_with_timeline(&self, cell: usize, seed: u64) -> Option<Record> {
        let timeline = self.cache.get(entry(self.keys[cell], TIMELINE, seed))?;
        Some(Record { timeline, ..self.stored(cell, seed)? })
    }

    /// Simulates a run and stores it.
    ///
    /// # Panics
    /// Panics if the scenario does not exist or cannot be built.
    pub fn simulate(&self, cell: usize, seed: u64) -> Record {
        self.simulate_with_prefix(cell, seed, None).0
    }

    /// Also returns what [`RunCache::repeat`] can resume, if repairs begin `repair_delay` after
    /// the last fault.
    ///
    /// # Panics
    /// Panics if the scenario does not exist or cannot be built.
    pub fn simulate_with_prefix(
        &self,
        cell: usize,
        seed: u64,
        repair_delay: Option<SimDuration>,
    ) -> (Record, Prefix) {
        let (mut record, prefix) = self.warm_ups.run_with_prefix(cell, seed, repair_delay);
        let mut timeline = std::mem::take(&mut record.timeline);
        record.evidence.named_events.0 = Vec::new();
        timeline.retain(|line| self.timelines && line.weight != Weight::Detail);
        timeline.shrink_to_fit();
        if self.timelines {
            self.cache.put(entry(self.keys[cell], TIMELINE, seed), &timeline);
        }
        self.cache.put(entry(self.keys[cell], RUN, seed), &record);
        let scenario = self.scenarios[cell].as_ref().expect("it was simulated");
        (evaluated(Record { timeline, ..record }, scenario), prefix)
    }
}

const RUN: &str = "run";
const REPEAT: &str = "repeat";
const TIMELINE: &str = "timeline";

fn entry(scenario: Option<Key>, kind: &str, seed: u64) -> Option<Key> {
    Some(scenario?.with(kind.as_bytes()).with(&seed.to_le_bytes()))
}

/// Applies what [`simulated_part`] removed. Coverage goals are not stored, so no run has them.
fn evaluated(record: Record, scenario: &Scenario) -> Record {
    let mut record = Record { scenario: scenario.name.clone(), ..record.without_coverage() };
    record.restore_facts(&scenario.facts);
    Objectives::by(scenario).apply_to(&mut record);
    record
}
