//! Seeded choices, for tests that take a sample of their inputs.

use hadr_core::engine::random::rng::{below, entity};

pub(super) struct Choices(u64);

impl Choices {
    /// `HADR_SAMPLE_SEED` selects another sample than that of CI.
    #[expect(clippy::disallowed_methods, reason = "the variable selects test inputs")]
    pub(super) fn for_test(name: &str) -> Choices {
        Choices(entity(&(std::env::var("HADR_SAMPLE_SEED").unwrap_or_default() + name)))
    }

    pub(super) fn below(&mut self, bound: u64) -> u64 {
        self.0 = entity(&self.0.to_string());
        below(self.0, bound)
    }

    pub(super) fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        options[usize::try_from(self.below(options.len() as u64)).unwrap()]
    }
}
