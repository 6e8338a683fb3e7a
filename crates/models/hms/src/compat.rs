//! Methods and constants of release 0.1.0 that have since been renamed.

use crate::bugs::Rules;
use crate::client_lib::transactions::{TxnEvent, TxnManager};
use crate::client_lib::wire::{HmsRequest, TableName};

#[doc(hidden)]
impl HmsRequest {
    #[deprecated(note = "use `created_table`")]
    pub const fn makes(self) -> Option<TableName> {
        self.created_table()
    }
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;
}

#[doc(hidden)]
impl TableName {
    #[deprecated(note = "use `PARTIAL`")]
    pub const HALF: u64 = Self::PARTIAL;

    #[deprecated(note = "use `PREEXISTING`")]
    pub const STOCK: u32 = Self::PREEXISTING;
}

#[doc(hidden)]
impl TxnManager {
    #[deprecated(note = "use `next_event`")]
    pub fn told(&mut self) -> Option<TxnEvent> {
        self.next_event()
    }
}
