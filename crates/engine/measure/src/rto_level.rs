//! The two definitions of the RTO, and a value for each of them.

use std::ops::{Index, IndexMut};

/// When a service counts as recovered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RtoLevel {
    /// The service is up, although requests may be slow. The RTO is the sum of its interruptions.
    Service,
    /// No request fails or is slow.
    FullRecovery,
}

/// One value for each [`RtoLevel`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ByLevel<T> {
    pub service: T,
    pub full_recovery: T,
}

impl<T> ByLevel<T> {
    pub fn from_fn(value_at: impl Fn(RtoLevel) -> T) -> ByLevel<T> {
        ByLevel {
            service: value_at(RtoLevel::Service),
            full_recovery: value_at(RtoLevel::FullRecovery),
        }
    }
}

impl<T> Index<RtoLevel> for ByLevel<T> {
    type Output = T;

    fn index(&self, level: RtoLevel) -> &T {
        match level {
            RtoLevel::Service => &self.service,
            RtoLevel::FullRecovery => &self.full_recovery,
        }
    }
}

impl<T> IndexMut<RtoLevel> for ByLevel<T> {
    fn index_mut(&mut self, level: RtoLevel) -> &mut T {
        match level {
            RtoLevel::Service => &mut self.service,
            RtoLevel::FullRecovery => &mut self.full_recovery,
        }
    }
}
