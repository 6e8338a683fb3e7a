//! Methods and constants of release 0.1.0 that have since been renamed.

use crate::rules::Rules;
use crate::types::Contents;

#[doc(hidden)]
impl Contents {
    #[deprecated(note = "use `NULL`")]
    pub const NOBODY: Contents = Self::NULL;
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;

    #[deprecated(note = "use `patched`")]
    pub const fn mended(self) -> Rules {
        self.patched()
    }
}
