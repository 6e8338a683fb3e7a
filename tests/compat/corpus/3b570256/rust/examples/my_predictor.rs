//! Example 8: a variant of a research design, compared and fuzzed with the ordinary commands.
//!
//! The built-in predictor watches how full the heap is, so a harmless load burst can alarm it. This
//! rule watches the length of the short GC pauses instead: more load makes them more frequent, but
//! only a slow host makes them longer. In return, it cannot foresee an overload.
//!
//! ```sh
//! cargo run --release --example my_predictor -- compare examples/my_predictor.toml \
//!   builtin/architectures/research/predictive-failover.toml \
//!   builtin/disasters/research/load-burst.toml builtin/disasters/research/slow-namenode-host.toml
//! cargo run --release --example my_predictor -- fuzz builtin/fuzz/predictor.toml \
//!   --set topology.replace.predictor=my-predictor
//! ```
//!
//! This file also works as the `src/main.rs` of a package whose only dependency is `hadr`.

use std::process::ExitCode;

use hadr::extend::{Registry, RoleSpec, System, system};
use hadr::systems::predictor::{self, Sample};

/// The mean pause that counts as a risk of 100. A healthy NameNode pauses for about 50 ms.
const PAUSE_LIMIT_MS: u64 = 150;

/// Computes a NameNode's risk from its recent samples, oldest first.
fn pause_length(samples: &[Sample]) -> u64 {
    let [first, .., last] = samples else { return 0 };
    let paused_ms = last.jvm.gc_time.as_millis() - first.jvm.gc_time.as_millis();
    let pauses = last.jvm.gc_count - first.jvm.gc_count;
    100 * paused_ms / pauses.max(1) / PAUSE_LIMIT_MS
}

/// Reuses the built-in predictor's polling, keys and failover. Results are labelled as hypothetical
/// because `meaning` starts with that word.
const ROLE: RoleSpec = RoleSpec {
    name: "my-predictor",
    short: "my-predictor",
    meaning: "hypothetical failure predictor; requests a failover when GC pauses get longer",
    build: |build, placed| predictor::build_with(pause_length, build, placed),
    ..predictor::ROLE
};

pub(crate) const MINE: System = system("my-predictor", &[&[ROLE]]);

fn main() -> ExitCode {
    hadr::cli::run(Registry::builtin().with(MINE))
}
