//! The paths of release 0.1.0 in `hadr::report`.

#[doc(hidden)]
pub use crate::report::check::json as check_json;
#[doc(hidden)]
pub mod check_text {
    #[doc(hidden)]
    pub use crate::report::check::text::severity_id as word;
    pub use crate::report::check::text::*;
}
#[doc(hidden)]
pub use crate::report::compare::json as compare_json;
#[doc(hidden)]
pub use crate::report::format::columns;
#[doc(hidden)]
pub mod compare_overview {
    pub use crate::report::compare::overview::*;
    #[doc(hidden)]
    pub use crate::report::compare::overview::{NO_OUTAGE as UNNOTICED, OverviewCell as Glance};
}
#[doc(hidden)]
pub use crate::report::compare::page as compare_page;
#[doc(hidden)]
pub use crate::report::compare::table as compare_table;
#[doc(hidden)]
pub use crate::report::compare::text as compare_text;
#[doc(hidden)]
pub use crate::report::format::decimal;
#[doc(hidden)]
pub use crate::report::trace::edn;
#[doc(hidden)]
pub mod fuzz_json {
    pub use crate::report::fuzz::json::*;
    #[doc(hidden)]
    pub use crate::report::fuzz::json::{SavedFinding as Kept, campaign as searched};
}
#[doc(hidden)]
pub mod fuzz_text {
    pub use crate::report::fuzz::text::*;
    #[doc(hidden)]
    pub use crate::report::fuzz::text::{campaign as searched, with_caveat as doubted};
}
#[doc(hidden)]
pub use crate::report::format::paint;
#[doc(hidden)]
pub use crate::report::trace::perfetto;
#[doc(hidden)]
pub mod plants_table {
    #[doc(hidden)]
    pub use crate::report::fuzz::scores::CampaignResult as Hunt;
    pub use crate::report::fuzz::scores::*;
}
#[doc(hidden)]
pub use crate::report::run::json as run_json;
#[doc(hidden)]
pub use crate::report::run::page as run_page;
#[doc(hidden)]
pub mod run_text {
    #[doc(hidden)]
    pub use crate::report::run::text::TextOptions as Shown;
    pub use crate::report::run::text::*;
}
#[doc(hidden)]
pub use crate::report::compare::runs_csv;
#[doc(hidden)]
pub use crate::report::trace::shiviz;
#[doc(hidden)]
pub mod sweep_text {
    #[doc(hidden)]
    pub use crate::report::sweep::violations as broken;
    pub use crate::report::sweep::*;
}
#[doc(hidden)]
pub mod told {
    #[doc(hidden)]
    pub use crate::report::ci::TestResult as Told;
    pub use crate::report::ci::*;
}
#[doc(hidden)]
pub use crate::report::trace::text as trace_text;
#[doc(hidden)]
pub use crate::report::validate::json as validate_json;
#[doc(hidden)]
pub use crate::report::validate::table as validate_table;
