//! The result of an action check.
//!
//! A model's `action_checks` module watches what a process receives and decides whether that
//! justifies each action. It keeps its own state and reads no `Rules`, so a bug in the protocol
//! does not also disable the check. A passing check has no effect on the run or its digests.

/// An error holds the name of the violated invariant.
pub type Checked = Result<(), &'static str>;

/// Checks one condition.
///
/// # Errors
/// Returns `invariant` unless it `holds`.
#[inline]
pub const fn require(invariant: &'static str, holds: bool) -> Checked {
    if holds { Ok(()) } else { Err(invariant) }
}
