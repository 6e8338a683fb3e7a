//! Formats log positions and terms the way each modelled system prints them.

use hadr_core::history::{Position, Term};

/// The notation of one replicated log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Notation {
    /// ZooKeeper: `zxid 0x100000002`, `epoch 1`.
    Zxid,
    /// HDFS: `txid 61`, `epoch 1`.
    Txid,
    /// Any other log: `position 61`, `term 1`.
    #[default]
    Generic,
}

impl Notation {
    /// Formats a position with its unit.
    pub fn position(self, Position(position): Position) -> String {
        match self {
            Notation::Zxid => format!("zxid {position:#x}"),
            Notation::Txid => format!("txid {position}"),
            Notation::Generic => format!("position {position}"),
        }
    }

    /// Formats a term with its unit.
    pub fn term(self, Term(term): Term) -> String {
        match self {
            Notation::Zxid | Notation::Txid => format!("epoch {term}"),
            Notation::Generic => format!("term {term}"),
        }
    }

    /// Formats the position in a response to a client. The history does not say which log that
    /// belongs to, so there is no unit. Values that may be zxids are printed in hexadecimal.
    pub fn response_position(Position(position): Position) -> String {
        if position >> 32 == 0 {
            format!("position {position}")
        } else {
            format!("position {position:#x}")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zxids_are_hexadecimal() {
        assert_eq!(Notation::Zxid.position(Position(1 << 32 | 2)), "zxid 0x100000002");
        assert_eq!(Notation::Txid.position(Position(61)), "txid 61");
        assert_eq!(Notation::response_position(Position(61)), "position 61");
        assert_eq!(Notation::response_position(Position(2 << 32)), "position 0x200000000");
    }
}
