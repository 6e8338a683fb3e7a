//! Formats finished results as text, JSON, CSV, HTML and SVG.

// Items are listed by name, because the modules of `hadr_report` also serve the commands.
pub use hadr_report::pretty;
pub mod check {
    pub mod json {
        pub use hadr_report::check::json::{github, json, sarif};
    }
    pub mod text {
        pub use hadr_report::check::text::{check, severity_id};
    }
}
pub mod ci {
    pub use hadr_report::ci::{TestResult, annotations, junit, sarif, summary};
}
pub mod compare {
    pub mod json {
        pub use hadr_report::compare::json::{document, manifest, summary};
    }
    pub mod overview {
        pub use hadr_report::compare::overview::{
            Flag, NO_OUTAGE, Overview, OverviewCell, flags, levels, not_applicable, overviews,
        };
    }
    pub mod page {
        pub use hadr_report::compare::page::{Language, Screened, Source, page};
    }
    pub mod runs_csv {
        pub use hadr_report::compare::runs_csv::runs;
    }
    pub mod table {
        pub use hadr_report::compare::table::{Entry, Row, Table, tables};
    }
    pub mod text {
        pub use hadr_report::compare::text::compare;
    }
}
pub mod format {
    pub mod columns {
        pub use hadr_report::format::columns::table;
    }
    pub mod decimal {
        pub use hadr_report::format::decimal::{
            brief, brief_signed, exact, maybe, moment, ratio, rounded, seconds, signed, thousandths,
        };
    }
    pub mod paint {
        pub use hadr_report::format::paint::{Ink, Paint, bar};
    }
}
pub mod fuzz {
    pub mod json {
        pub use hadr_report::fuzz::json::{SavedFinding, campaign};
    }
    pub mod scores {
        pub use hadr_report::fuzz::scores::{CampaignResult, Row, table};
    }
    pub mod text {
        pub use hadr_report::fuzz::text::{campaign, coincidence, table, with_caveat};
    }
}
pub mod plots {
    pub use hadr_report::plots::{Plot, plots, sweep, validation, validation_stem};
    pub mod space_time {
        pub use hadr_report::plots::space_time::draw;
    }
}
pub mod run {
    pub mod json {
        pub use hadr_report::run::json::{hex, run};
    }
    pub mod page {
        pub use hadr_report::run::page::page;
    }
    pub mod text {
        pub use hadr_report::run::text::{TextOptions, run};
    }
}
pub mod shard {
    pub use hadr_report::shard::{Shard, read, write};
}
pub mod sweep {
    pub use hadr_report::sweep::{ranking, table, violations};
}
pub mod trace {
    pub mod edn {
        pub use hadr_report::trace::edn::history;
    }
    pub mod perfetto {
        pub use hadr_report::trace::perfetto::trace;
    }
    pub mod shiviz {
        pub use hadr_report::trace::shiviz::log;
    }
    pub mod text {
        pub use hadr_report::trace::text::trace;
    }
}
pub mod validate {
    pub mod json {
        pub use hadr_report::validate::json::table;
    }
    pub mod table {
        pub use hadr_report::validate::table::{markdown, text};
    }
}
pub mod years {
    pub use hadr_report::years::{Repeat, json, text};
}

// The paths of release 0.1.0.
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
