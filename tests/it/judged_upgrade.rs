//! Configuration files that a model brought when it tried the upgrade from 0.4.0 as a user would.
//! They are in tests/data/judged-upgrade.

use super::cli::Folder;

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/judged-upgrade");

#[test]
fn values_are_read_as_upstream_reads_them() {
    for (case, setting) in [
        ("my-1k", "max_connections = 2048"),
        ("hbase-cleaner", r#""hbase.master.cleaner.interval" = 0"#),
        ("hdfs-empty", r#""ipc.maximum.data.length" = 134217728"#),
        ("zoo-uescape", "tickTime = 3000"),
        ("xml-gbk", r#""dfs.ha.tail-edits.period" = "7s""#),
    ] {
        Folder::new().expect(&format!("import {INPUTS}/{case}"), 0, setting);
    }
}

#[test]
fn refusals_have_a_line_and_a_next_step() {
    for (case, place, next_step) in [
        ("es-var", "elasticsearch.yml:5:", "90%"),
        ("xml-entity", "hdfs-site.xml:2:1:", "use literal values"),
        ("hdfs-var", "hdfs-site.xml:12:", "use a literal value"),
        ("kafka-emoji", "server.properties:", "the character itself"),
        ("xml-amp-secret", "hdfs-site.xml:", "&amp;"),
    ] {
        let (status, text) = Folder::new().run(&format!("import {INPUTS}/{case}"));
        assert!(status == 2 && text.contains(place) && text.contains(next_step), "{case}: {text}");
        assert!(!text.contains("hunter2"), "{case}: {text}");
    }
}
