//! Metrics and statistics.

pub use hadr_measure::{
    Failover, GoodRequest, Loss, Measured, Measures, Occurrence, Outage, Rto, ServiceMeasure,
    Setup, SplitBrain, failover, interval, latency, loss, mean, quantile, survival,
};
#[doc(hidden)]
pub use hadr_measure::{GoodRequest as Good, Occurrence as Moment};
pub mod agreement {
    pub use hadr_measure::agreement::*;
    #[doc(hidden)]
    pub use hadr_measure::agreement::{
        DurationSamples as Spans, Observation as Seen, compare_durations as judge_spans,
        compare_outcome as judge_outcome,
    };
}
pub mod outage {
    #[doc(hidden)]
    pub use hadr_measure::outage::GoodRequest as Good;
    pub use hadr_measure::outage::*;
}
pub mod service_level {
    pub use hadr_measure::service_level::{Degradation, Interruption, ServiceLevel};
}
pub mod split_brain {
    #[doc(hidden)]
    pub use hadr_measure::split_brain::Occurrence as Moment;
    pub use hadr_measure::split_brain::*;
}
