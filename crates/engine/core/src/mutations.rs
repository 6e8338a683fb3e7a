//! Mutation testing: disables one modelled mechanism to check that a test notices.
//!
//! Only a build with the `mutations` feature can activate a mutation. In every other build the
//! mutated code is type-checked and then removed by the compiler.

/// Whether this build can activate mutations.
pub const ENABLED: bool = cfg!(feature = "mutations");

/// Whether the environment variable `HADR_MUTATION` selects this mutation.
#[expect(clippy::disallowed_methods, reason = "only mutation test builds call this")]
pub fn is_active(name: &str) -> bool {
    static ACTIVE: std::sync::OnceLock<Option<String>> = std::sync::OnceLock::new();
    ACTIVE.get_or_init(|| std::env::var("HADR_MUTATION").ok()).as_deref() == Some(name)
}

/// Marks a mutation site. Each name needs a row in `tests/data/mutations.tsv`.
///
/// In a normal build, `mutation!(name, correct, mutated)` is `correct` and `mutation!(name)` is
/// `false`.
#[macro_export]
macro_rules! mutation {
    ($name:literal) => {
        $crate::mutations::ENABLED && $crate::mutations::is_active($name)
    };
    ($name:literal, $correct:expr, $mutated:expr $(,)?) => {
        if $crate::mutation!($name) { $mutated } else { $correct }
    };
}
