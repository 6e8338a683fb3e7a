//! Configuration checks.

#[doc(hidden)]
pub use hadr_check::cut_sets as cuts;
pub use hadr_check::{
    CheckReport, Design, FAMILIES, Family, Finding, Goal, Observation, Origin, Proof, Reproduction,
    Rule, Run, Severity, SourceSpan, check, check_with, cut_sets, design, finding, reproduction,
};
#[doc(hidden)]
pub use hadr_check::{
    CheckReport as Checked, Observation as Told, Reproduction as Drill, SourceSpan as Spot,
};
#[doc(hidden)]
pub mod drill {
    pub use hadr_check::reproduction::*;
    #[doc(hidden)]
    pub use hadr_check::reproduction::{
        Observation as Told, Reproduction as Drill, Symptom as Shows,
    };
}
