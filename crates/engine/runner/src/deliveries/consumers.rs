//! Measures which records consumer groups repeat or skip.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::evidence::Consumption;

/// Record IDs. A producer's are consecutive, so 64 share an entry.
#[derive(Clone, Default)]
struct Ids(OrdMap<u64, u64>);

impl Ids {
    /// Returns whether the ID is new.
    fn insert(&mut self, id: u64) -> bool {
        let (bits, bit) = (self.0.entry(id / 64).or_default(), 1 << (id % 64));
        std::mem::replace(bits, *bits | bit) & bit == 0
    }

    fn count_outside(&self, other: &Ids) -> u64 {
        let outside = self.0.iter().map(|(key, bits)| bits & !other.0.get(key).unwrap_or(&0));
        outside.map(|bits| u64::from(bits.count_ones())).sum()
    }
}

#[derive(Clone, Default)]
pub(super) struct Group {
    read: Ids,
    passed: Ids,
    read_again: u64,
    delay_max: SimDuration,
}

impl Group {
    /// `age` is the time since the record was created.
    pub(super) fn on_consumed(&mut self, id: u64, age: SimDuration, at: SimTime, zero: SimTime) {
        if !self.read.insert(id) {
            self.read_again += 1;
        } else if zero + age <= at {
            self.delay_max = self.delay_max.max(age);
        }
    }

    pub(super) fn on_passed(&mut self, id: u64) {
        self.passed.insert(id);
    }

    pub(super) fn consumption(&self, consumer: &str) -> Consumption {
        Consumption {
            consumer: consumer.to_owned(),
            read: self.read.count_outside(&Ids::default()),
            read_again: self.read_again,
            delay_max: self.delay_max,
            skipped: (!self.passed.0.is_empty()).then(|| self.passed.count_outside(&self.read)),
        }
    }
}
