//! The released names of renamed methods of this crate.

use crate::fuzz::Fuzz;
use crate::report::compare::overview::Overview;

#[doc(hidden)]
impl Fuzz {
    #[deprecated(note = "use `base_seed`")]
    pub fn root(self, root: u64) -> Fuzz {
        self.base_seed(root)
    }

    #[deprecated(note = "use `inject_bug`")]
    pub fn plant(self, name: &str) -> Fuzz {
        self.inject_bug(name)
    }
}

#[doc(hidden)]
impl Overview {
    #[deprecated(note = "use `transposed`")]
    pub fn turned(self) -> Overview {
        self.transposed()
    }
}
