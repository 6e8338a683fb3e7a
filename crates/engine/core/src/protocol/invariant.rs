//! Declares the invariants that a model checks on itself.

/// A rule that a model reports by name when it is violated. See [`invariant_table!`].
///
/// [`invariant_table!`]: crate::invariant_table
#[derive(Clone, Copy, Debug)]
pub struct Invariant {
    /// For example `model/zab-commit-in-order`.
    pub name: &'static str,
    pub kind: InvariantKind,
    /// The rule, as `hadr list invariants` shows it.
    pub meaning: &'static str,
    /// What a process did to violate it. A message puts the name of that process in front.
    pub violation: &'static str,
}

/// What an invariant checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InvariantKind {
    /// An action of a server.
    Action,
    /// The state of a model.
    State,
    /// The responses to a client.
    Client,
}

impl InvariantKind {
    pub const fn name(self) -> &'static str {
        match self {
            InvariantKind::Action => "action",
            InvariantKind::State => "state",
            InvariantKind::Client => "client",
        }
    }
}

/// Declares a table of [`Invariant`]s of one kind for a system's descriptor, and a constant with
/// the name of each for its check. The compiler warns of an invariant that no check uses.
#[macro_export]
macro_rules! invariant_table {
    (pub $table:ident: $kind:ident {$(
        $constant:ident = $name:literal {
            meaning: $meaning:literal,
            violation: $violation:literal,
        }
    )+}) => {
        $(
            pub(crate) const $constant: &str = $name;
        )+

        pub const $table: &[$crate::protocol::Invariant] = &[$(
            $crate::protocol::Invariant {
                name: $name,
                kind: $crate::protocol::InvariantKind::$kind,
                meaning: $meaning,
                violation: $violation,
            }
        ),+];
    };
}
