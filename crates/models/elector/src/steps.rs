//! The points at which the methods of `ActiveStandbyElector.java` block.

use hadr_core::engine::time::SimDuration;

/// Why a connection is being made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConnectReason {
    Start,
    /// `reEstablishSession`, the n-th of at most `op_retries` attempts.
    Join {
        attempt: u32,
    },
    GetActive,
}

/// What to do after closing the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AfterClose {
    Quit,
    Rejoin { sleep: SimDuration },
    Fatal(&'static str),
}

/// The result that triggered a promotion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// The create succeeded: the lock is watched once active.
    Created,
    /// `exists` found that this session owns the lock, and has already set a watch.
    Checked,
}

/// What the running operation waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Idle,
    Connecting(ConnectReason),
    Closing(Closing),
    Sleeping(Sleeping),
    Reading(Reading),
    Fencing { origin: Origin, version: u32 },
    Writing(Writing),
    Promoting(Origin),
    Demoting { then_watch: bool },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Closing {
    Unconnected(ConnectReason),
    Session(AfterClose),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sleeping {
    Unconnected { attempt: u32 },
    ToRejoin,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reading {
    Breadcrumb { origin: Origin, tries: u32 },
    OwnBreadcrumb,
    Lock { tries: u32 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Writing {
    Breadcrumb { origin: Origin, expected_version: Option<u32>, tries: u32 },
    DeleteOwnBreadcrumb { version: u32, tries: u32 },
}
