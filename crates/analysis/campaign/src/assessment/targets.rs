//! The RTO and RPO that a design must achieve.

use hadr_core::engine::time::SimDuration;
use serde::{Serialize, Serializer};

use super::Confidence;
use hadr_measure::rto_level::RtoLevel;
use hadr_recovery::{FailureClass, Seconds};

/// What a design must achieve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Targets {
    /// For every failure class without a target of its own.
    pub rto_s: Option<Seconds>,
    pub rpo_s: Option<Seconds>,
    /// The cost of one hour of downtime, in the currency of the prices.
    pub downtime_cost: Option<f64>,
    pub rto_by_class: ClassTargets,
    pub rpo_by_class: ClassTargets,
    /// Whether the RTO lasts until no request is slow, rather than until the service is up.
    pub full_recovery: bool,
    pub confidence: Confidence,
}

/// The targets of single failure classes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClassTargets([Option<Seconds>; ClassTargets::CLASSES.len()]);

impl ClassTargets {
    /// Every failure class.
    pub const CLASSES: &[FailureClass] = &[
        FailureClass::Host,
        FailureClass::Rack,
        FailureClass::Site,
        FailureClass::Region,
        FailureClass::Partition,
        FailureClass::Logical,
    ];

    pub const fn get(&self, class: FailureClass) -> Option<Seconds> {
        self.0[class as usize]
    }

    pub const fn set(&mut self, class: FailureClass, target: SimDuration) {
        self.0[class as usize] = Some(Seconds(target));
    }

    pub fn iter(&self) -> impl Iterator<Item = (FailureClass, Seconds)> {
        Self::CLASSES.iter().filter_map(|&class| Some((class, self.get(class)?)))
    }

    pub const fn is_empty(&self) -> bool {
        matches!(self.0, [None, None, None, None, None, None])
    }
}

impl Serialize for ClassTargets {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_map(self.iter())
    }
}

impl Targets {
    pub fn new(
        rto: Option<SimDuration>,
        rpo: Option<SimDuration>,
        downtime_cost: Option<f64>,
    ) -> Targets {
        let (rto_s, rpo_s) = (rto.map(Seconds), rpo.map(Seconds));
        Targets { rto_s, rpo_s, downtime_cost, ..Targets::default() }
    }

    /// Whether there is an RTO or RPO target.
    pub const fn are_set(&self) -> bool {
        self.rto_s.is_some()
            || self.rpo_s.is_some()
            || !self.rto_by_class.is_empty()
            || !self.rpo_by_class.is_empty()
    }

    /// The level at which the RTO targets apply.
    pub const fn level(&self) -> RtoLevel {
        if self.full_recovery { RtoLevel::FullRecovery } else { RtoLevel::Service }
    }

    /// The RTO target that applies to `class`.
    pub fn rto(&self, class: FailureClass) -> Option<Seconds> {
        self.rto_by_class.get(class).or(self.rto_s)
    }

    /// The RPO target that applies to `class`.
    pub fn rpo(&self, class: FailureClass) -> Option<Seconds> {
        self.rpo_by_class.get(class).or(self.rpo_s)
    }

    /// Whether any target applies to `class`.
    pub fn cover(&self, class: FailureClass) -> bool {
        self.rto(class).or(self.rpo(class)).is_some()
    }

    /// The classes with a target of their own. A pass needs a test of each.
    pub fn named_classes(&self) -> impl Iterator<Item = FailureClass> {
        let own = |class| self.rto_by_class.get(class).or(self.rpo_by_class.get(class));
        ClassTargets::CLASSES.iter().copied().filter(move |&class| own(class).is_some())
    }

    /// The equivalent command-line arguments.
    pub fn arguments(&self) -> Vec<String> {
        let mut words = Vec::new();
        let mut add = |flag: &str, value: String| words.extend([flag.to_owned(), value]);
        for (flag, bare, by_class) in
            [("--rto", self.rto_s, self.rto_by_class), ("--rpo", self.rpo_s, self.rpo_by_class)]
        {
            if let Some(target) = bare {
                add(flag, format!("{}s", target.0));
            }
            for (class, target) in by_class.iter() {
                add(flag, format!("{}={}s", class.name(), target.0));
            }
        }

        if let Some(cost) = self.downtime_cost {
            add("--downtime-cost", cost.to_string());
        }
        if self.confidence != Confidence::default() {
            add("--percentile", self.confidence.share_percent().to_string());
            add("--confidence", self.confidence.level_percent().to_string());
        }
        words.extend(self.full_recovery.then(|| "--full-recovery".to_owned()));
        words
    }
}
