//! Checks that no estate file makes its reader panic, hang or exhaust memory.
//!
//! `cargo +nightly fuzz run --fuzz-dir .fuzz estate -- -max_len=65536 -timeout=1`
//!
//! With a stable toolchain, omit `+nightly` and add `--sanitizer none`. The files in
//! examples/estates make a good first corpus.

#![no_main]

use hadr_plan::estate::{EstateFile, NamedFiles, with_defaults};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|text: &str| {
    let Ok(file) = EstateFile::read("e.toml", text) else { return };
    assert!(EstateFile::read("e.toml", &with_defaults(text)).is_ok());
    let cluster_configurations = vec![Default::default(); file.cluster_configs.len()];
    let _ = file.complete(NamedFiles { cluster_configurations, ..NamedFiles::default() });
});
