//! Checks that no scenario file makes the loader panic, hang or exhaust memory.
//!
//! `ASAN_OPTIONS=quarantine_size_mb=8 cargo +nightly fuzz run --fuzz-dir .fuzz scenario -- \
//!     -max_len=1048576 -timeout=1 -rss_limit_mb=256`
//!
//! The input is parsed as TOML and as JSON, with the limits of tests/it/scenario/malformed.rs.

#![no_main]

use std::sync::LazyLock;

use hadr_scenario::{FileReader, Vocabulary, load};
use libfuzzer_sys::fuzz_target;

struct SingleFile<'a>(&'a [u8]);

impl FileReader for SingleFile<'_> {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.to_vec())
    }
}

fuzz_target!(|bytes: &[u8]| {
    static VOCABULARY: LazyLock<Vocabulary> =
        LazyLock::new(|| Vocabulary::of(&hadr_integrations::registry()));
    for path in ["a.toml", "a.json"] {
        let _ = load(path, &[], &SingleFile(bytes), &VOCABULARY);
    }
});
