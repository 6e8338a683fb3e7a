//! The released names of renamed methods of this crate.

use crate::compare::overview::Overview;

#[doc(hidden)]
impl Overview {
    #[deprecated(note = "use `transposed`")]
    pub fn turned(self) -> Overview {
        self.transposed()
    }
}
