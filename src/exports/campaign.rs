//! Comparisons, sweeps and fuzzing campaigns.

pub use hadr_campaign::{
    compare, control, cost, decision, drill, gate, lead, level, pool, precision, recovery,
    regression, shard, shrink, sweep, year,
};
/// The conclusions of a comparison: RTO and RPO by failure class, risks, cost and the
/// recommendation.
pub mod assessment {
    pub use hadr_campaign::Evaluation;
    pub use hadr_campaign::assessment::*;
}
#[doc(hidden)]
pub mod bill {
    pub use hadr_campaign::cost::*;
    #[doc(hidden)]
    pub use hadr_campaign::cost::{AnnualCost as Bill, annual_cost as bill};
}
#[doc(hidden)]
pub mod choice {
    pub use hadr_campaign::decision::*;
    #[doc(hidden)]
    pub use hadr_campaign::decision::{
        PricedDesign as Offer, RateSensitivity as Unless, Recommendation as Advice,
        RecommendationReason as Why,
    };
}
pub mod expect {
    #[doc(hidden)]
    pub use hadr_campaign::expect::unmet_expectations as disappointments;
    pub use hadr_campaign::expect::*;
}
pub mod finding {
    #[doc(hidden)]
    pub use hadr_campaign::finding::CaseRunner as Workbench;
    pub use hadr_campaign::finding::*;
}
pub mod fuzz {
    pub use hadr_campaign::fuzz::*;
    #[doc(hidden)]
    pub use hadr_campaign::fuzz::{
        AbortedRun as Aborted, FORKS as FUTURES, FailingRun as Found, FuzzReport as Searched,
        RunawayRun as Circling,
    };
    #[doc(hidden)]
    pub mod about {
        #[doc(hidden)]
        pub use hadr_campaign::fuzz::neighbours::NeighbourReport as About;
        pub use hadr_campaign::fuzz::neighbours::*;
    }
    #[doc(hidden)]
    pub mod leg {
        #[doc(hidden)]
        pub use hadr_campaign::fuzz::batch::BatchSummary as Leg;
        pub use hadr_campaign::fuzz::batch::*;
    }
}
pub mod layout {
    #[doc(hidden)]
    pub use hadr_campaign::layout::SiteSummary as Place;
    pub use hadr_campaign::layout::*;
}
pub mod long_horizon {
    pub use hadr_campaign::long_horizon::*;
    #[doc(hidden)]
    pub use hadr_campaign::long_horizon::{
        EpisodeImpact as Harm, EpisodeRun as Lived, run_episode as harm,
    };
    pub mod estimate {
        #[doc(hidden)]
        pub use hadr_campaign::long_horizon::estimate::ViolatedProperty as Broken;
        pub use hadr_campaign::long_horizon::estimate::*;
    }
}
#[doc(hidden)]
pub mod part {
    #[doc(hidden)]
    pub use hadr_campaign::shard::ShardIndex as Part;
    pub use hadr_campaign::shard::*;
}
pub mod screen {
    #[doc(hidden)]
    pub use hadr_campaign::screen::EffectDirection as Way;
    pub use hadr_campaign::screen::*;
}
pub mod severity {
    pub use hadr_campaign::severity::*;
    #[doc(hidden)]
    pub use hadr_campaign::severity::{Rating as Standing, ratings as standings};
}
pub mod summary {
    #[doc(hidden)]
    pub use hadr_campaign::summary::ExampleSeeds as ShownBy;
    pub use hadr_campaign::summary::*;
}
pub mod validate {
    pub use hadr_campaign::validate::*;
    #[doc(hidden)]
    pub use hadr_campaign::validate::{DurationSamples as Spans, Observation as Seen};
}
#[doc(hidden)]
pub use hadr_campaign::regression as worse;
