//! One thing that a service is waiting for.

/// Whether time alone can end a wait. The greatest among a service's waits applies to the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outlook {
    MayEnd,
    /// The server cannot recover by itself, and another one has not taken over so far.
    NeedsRepairOrFailover,
    /// It lasts until a fault ends or an operator acts.
    NeedsRepair,
    /// It may end, and then makes the other waits irrelevant, as a site failover does.
    Remedy,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    /// Completes the sentence "The service was waiting for …".
    pub what: String,
    pub outlook: Outlook,
}

impl Wait {
    pub fn new(outlook: Outlook, what: impl Into<String>) -> Wait {
        Wait { what: what.into(), outlook }
    }
}
