//! Property checkers.

pub use hadr_oracle::{
    AFTER_HEALING, Findings, Gap, Names, Notation, Oracle, PROPERTIES, Property, Verdict,
    Violation, copies, log, process, role, service, session, sometimes, state, verdict,
};
