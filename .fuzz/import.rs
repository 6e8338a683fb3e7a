//! Checks that no configuration file makes the importer panic, hang or exhaust memory, and that
//! every successful import loads as a scenario.
//!
//! `ASAN_OPTIONS=quarantine_size_mb=8 cargo +nightly fuzz run --fuzz-dir .fuzz import -- \
//!     -max_len=1048576 -timeout=1 -rss_limit_mb=256`
//!
//! The input replaces one of the example's files. Its first byte selects the file.

#![no_main]

use std::sync::LazyLock;

use hadr_integrations::hadoop::{Files, import};
use hadr_scenario::{FileReader, Vocabulary, load};
use libfuzzer_sys::fuzz_target;

macro_rules! example {
    ($name:literal) => {
        ($name, include_bytes!(concat!("../scenarios/architectures/example/", $name)))
    };
}

/// The empty files are optional, and are imported only when the input replaces them.
const EXAMPLE: [(&str, &[u8]); 13] = [
    example!("core-site.xml"),
    example!("hdfs-site.xml"),
    example!("zoo.cfg"),
    example!("hosts"),
    example!("hive-site.xml"),
    example!("my.cnf"),
    example!("impala.flags"),
    ("haproxy.cfg", b""),
    ("keepalived.conf", b""),
    ("patroni.yml", b""),
    ("orchestrator.conf.json", b""),
    ("hadoop.env", b""),
    ("map.yaml", b""),
];

struct Folder<'a>([(&'a str, &'a [u8]); EXAMPLE.len()]);

impl FileReader for Folder<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let found = self.0.iter().find(|(name, _)| *name == path);
        found.map(|(_, bytes)| bytes.to_vec()).ok_or_else(|| "no such file".to_string())
    }
}

fuzz_target!(|bytes: &[u8]| {
    static VOCABULARY: LazyLock<Vocabulary> =
        LazyLock::new(|| Vocabulary::of(&hadr_integrations::registry()));
    let Some((which, bytes)) = bytes.split_first() else { return };
    let mut folder = Folder(EXAMPLE);
    let replaced = &mut folder.0[usize::from(*which) % EXAMPLE.len()];
    replaced.1 = bytes;
    let input = replaced.0;
    let if_input = |name: &str| (name == input).then(|| name.to_string());
    let files = Files {
        core_site: vec!["core-site.xml".to_string()],
        hdfs_site: vec!["hdfs-site.xml".to_string()],
        zoo_cfg: Some("zoo.cfg".to_string()),
        hosts: Some("hosts".to_string()),
        hive_site: vec!["hive-site.xml".to_string()],
        env_file: ["hadoop.env", "map.yaml"].into_iter().filter_map(if_input).collect(),
        my_cnf: vec!["my.cnf".to_string()],
        impala_flags: vec!["impala.flags".to_string()],
        haproxy_cfg: if_input("haproxy.cfg"),
        keepalived_conf: if_input("keepalived.conf"),
        patroni_yml: if_input("patroni.yml").into_iter().collect(),
        orchestrator_conf: if_input("orchestrator.conf.json"),
        profile: None,
    };
    if let Ok(imported) = import(&files, &folder, &VOCABULARY) {
        folder.0[0] = ("imported.toml", imported.toml.as_bytes());
        let loaded = load("imported.toml", &[], &folder, &VOCABULARY);
        assert!(loaded.is_ok(), "{}", imported.toml);
    }
});
