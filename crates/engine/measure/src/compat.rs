//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::event::ServiceName;

use crate::{Measures, ServiceMeasure};

#[doc(hidden)]
impl Measures {
    #[deprecated(note = "use `fault_injected`")]
    pub fn fault_struck(&mut self, at: SimTime) {
        self.fault_injected(at)
    }

    #[deprecated(note = "use `first_request_at`")]
    pub fn first_asked(&self, service: ServiceName) -> Option<SimTime> {
        self.first_request_at(service)
    }

    #[deprecated(note = "use `is_steady`")]
    pub fn limps(&self, now: SimTime, long: SimDuration) -> bool {
        self.is_steady(now, long)
    }

    #[deprecated(note = "use `latency_threshold`")]
    pub fn noticeable(&self, service: ServiceName) -> Option<SimDuration> {
        self.latency_threshold(service)
    }
}

#[doc(hidden)]
impl ServiceMeasure {
    #[deprecated(note = "use `merged_rto`")]
    pub fn unbroken(&self) -> Option<SimDuration> {
        self.merged_rto()
    }
}
