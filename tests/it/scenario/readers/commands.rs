//! Tests `hadr import PATH` and `hadr check PATH` on disk.

use serde_json::Value;

use super::*;
use crate::cli::{Folder, outcome};

#[test]
fn import_prints_one_screen_and_writes_files_to_datanodes() {
    let folder = Folder::new();
    let names = Vec::from_iter((0..200).map(|n| (format!("key{}", n / 2), n.to_string())));
    let keys = Vec::from_iter(names.iter().map(|(key, value)| (&**key, &**value)));
    folder.file("conf/hdfs-site.xml", &site(&keys));
    folder.file("conf/workers", "w1\nw2\nw3\n");
    folder.file("conf/log4j.properties", "a=b\n");
    #[cfg(unix)]
    std::os::unix::fs::symlink(".", folder.path("conf/loop")).unwrap();
    let (toml, summary, status) = outcome(&["import", folder.path("conf").to_str().unwrap()]);
    assert!(status == 0 && summary.lines().count() <= 24, "{summary}");
    for part in
        ["3 DataNodes", "used: hdfs-site.xml, workers", "log4j.properties", "unused: 101 keys"]
    {
        assert_contains(&summary, part);
    }
    let (result, _, status) =
        outcome(&["run", &folder.file("a.toml", &toml), "--set", "run.horizon=1m"]);
    assert!(
        status == 0 && result.contains("hdfs-write") && !result.contains("outage started"),
        "{result}"
    );
}

#[test]
fn sarif_has_help_and_locations_on_disk() {
    let folder = Folder::new();
    let archive = folder.file("conf.zip", "");
    std::fs::write(&archive, zip(&[("hdfs-site.xml", &site(&[]))])).unwrap();
    for path in [archive, folder.file("haproxy.cfg", "listen a\n server a m1:9083\n")] {
        let sarif = outcome(&["check", &path, "--format", "sarif"]).0;
        let run = &serde_json::from_str::<Value>(&sarif).unwrap()["runs"][0];
        let results = run["results"].as_array().unwrap();
        assert!(!results.is_empty());
        for result in results {
            assert_eq!(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], path);
        }
        let rules = run["tool"]["driver"]["rules"].as_array().unwrap();
        assert!(rules.iter().all(|rule| rule["help"]["text"].is_string()));
    }
}
