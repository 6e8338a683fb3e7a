//! A run has typed evidence for what its messages say, and the run cache preserves it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use hadr_hdfs::namenode::tracepoints::CAUGHT_UP_EVENT;
use hadr_runner::run_cache::{Key, RunCache, Store};
use hadr_runner::{Record, Watch};

use crate::test_support::Case;

#[derive(Default)]
struct Memory(Mutex<BTreeMap<String, String>>);

impl Store for Memory {
    fn get(&self, key: Key) -> Option<String> {
        self.0.lock().unwrap().get(&key.to_string()).cloned()
    }

    fn put(&self, key: Key, value: &str) {
        let replaced = self.0.lock().unwrap().insert(key.to_string(), value.to_owned());
        assert_eq!(replaced, None, "a stored run was simulated again");
    }
}

/// Runs a failover twice, and returns the second result, which comes from the cache.
fn cached_run(sets: &[&str]) -> Record {
    let Case { scenario, registry } = Case::load("nn-process-kill", sets).unwrap();
    let store = Arc::new(Memory::default());
    let cache = RunCache::new(store.clone());
    let watch = Watch { story: true, ..Watch::default() };
    let [fresh, cached] = [(); 2].map(|()| cache.run(&scenario, &registry, 0, watch).unwrap());
    assert_eq!(store.0.lock().unwrap().len(), 1);
    assert_eq!(cached, fresh);
    assert_eq!(cached.evidence.named_events.0, fresh.evidence.named_events.0);
    cached
}

#[test]
fn timeline_events_keep_their_fields() {
    let record = cached_run(&[]);
    let event = record.events_named(CAUGHT_UP_EVENT.event_name()).last().expect("a promotion");
    assert!(record.active_at_end.contains(&event.process));
    let message = CAUGHT_UP_EVENT.render(event.fields, |_| String::new());
    assert!(record.timeline.iter().any(|line| line.at == event.at && line.what == message));
    assert!(!record.evidence.faults_misfired);
}

#[test]
fn late_fault_is_recorded_as_a_misfire() {
    let record =
        cached_run(&["fault=[{kind='kill',target='nn1',at='1h',until='never'}]", "run.horizon=1m"]);
    assert!(record.evidence.faults_misfired);
}

#[test]
fn destroyed_data_is_recorded_as_counts() {
    let record = cached_run(&[
        "fault=[{kind='disk-wipe',target='zookeeper',at='1s',for='5s'}]",
        "run.horizon=1m",
    ]);
    let destroyed = record.destroyed_data();
    assert_eq!((record.evidence.destroyed.len(), destroyed.len()), (1, 1));
    assert!(record.violations.iter().any(|found| found.claim == destroyed[0].to_string()));
}
