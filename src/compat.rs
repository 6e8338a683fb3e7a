//! The released names of renamed methods of this crate.

use crate::fuzz::Fuzz;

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
