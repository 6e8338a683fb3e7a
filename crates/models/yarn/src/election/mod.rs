//! The two implementations of `EmbeddedElector`.

mod embedded;
mod latch;

pub(crate) use embedded::Embedded;
pub(crate) use latch::Latch;

/// What an elector asks of its ResourceManager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Callback {
    BecomeActive,
    BecomeStandby,
    EnterNeutral,
    Fatal,
    /// ZooKeeper could not be reached at start-up.
    CannotStart,
}
