//! Stores edits as disk records on NameNodes and JournalNodes.
//!
//! Upstream: Hadoop `EditLogFileOutputStream`. Preallocation takes no simulated time.

use crate::engine::volume::Record;
use crate::protocols::namenode::edit::Edit;

impl Record for Edit {
    fn bytes(&self) -> u32 {
        Edit::bytes(self)
    }
}
