//! Checks that no file or archive makes recognition or import panic, hang or exhaust memory, and
//! that every successful import loads as a scenario.
//!
//! `cargo +nightly fuzz run --fuzz-dir .fuzz paths -- -max_len=1048576 -timeout=5`
//!
//! The first byte selects the input's name and whether the example's site files accompany it.

#![no_main]

use std::sync::LazyLock;

use hadr_import::{FolderReader, Inputs, import_paths};
use hadr_integrations::IMPORTERS;
use hadr_scenario::{FileReader, Vocabulary, load};
use libfuzzer_sys::fuzz_target;

const NAMES: [&str; 6] =
    ["input", "workers", "topology.data", "yarn-site.xml", "hbase-site.xml", "zoo.cfg"];
const SITES: [(&str, &[u8]); 2] = [
    ("core-site.xml", include_bytes!("../scenarios/architectures/example/core-site.xml")),
    ("hdfs-site.xml", include_bytes!("../scenarios/architectures/example/hdfs-site.xml")),
];

struct Files<'a>(Vec<(&'a str, &'a [u8])>);

impl FileReader for Files<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let found = self.0.iter().find(|(name, _)| *name == path);
        found.map(|(_, bytes)| bytes.to_vec()).ok_or_else(|| "no such file".to_string())
    }
}

impl FolderReader for Files<'_> {
    fn files_below(&self, _path: &str) -> Result<Option<Vec<(String, u64)>>, String> {
        Ok(None)
    }
}

fuzz_target!(|bytes: &[u8]| {
    static VOCABULARY: LazyLock<Vocabulary> =
        LazyLock::new(|| Vocabulary::of(&hadr_integrations::registry()));
    let Some((selector, bytes)) = bytes.split_first() else { return };
    let mut files = Files(vec![(NAMES[usize::from(selector / 2) % NAMES.len()], bytes)]);
    files.0.extend(SITES.into_iter().filter(|_| selector % 2 == 1));
    let paths = Vec::from_iter(files.0.iter().map(|(name, _)| name.to_string()));
    if let Ok(import) = import_paths(IMPORTERS, &paths, &Inputs::default(), &files, &VOCABULARY) {
        let toml = import.imported.toml;
        let scenario = Files(vec![("imported.toml", toml.as_bytes())]);
        assert!(load("imported.toml", &[], &scenario, &VOCABULARY).is_ok(), "{toml}");
    }
});
