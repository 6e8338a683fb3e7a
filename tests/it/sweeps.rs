//! Sweeps: the knobs that docs/reference/scenarios.md turns move what they should, by as much as
//! they should.
//!
//! Here: `hadr sweep` as a user types it, and its `runs.csv` against the knob's own value.
//! Never here: distributions (`sites`, `theory`).
//! Modelled on: -

use crate::cli::{Folder, outcome};

/// A column of the one run at each value of a knob, in whole seconds.
fn swept(files: &[&str], over: &str, column: &str) -> Vec<u64> {
    let folder = Folder::new();
    let path = |file| format!("{}/scenarios/{file}.toml", env!("CARGO_MANIFEST_DIR"));
    let (files, out) = (Vec::from_iter(files.iter().map(path)), folder.path("out"));
    let mut words =
        vec!["sweep", "--over", over, "--runs", "1", "--out", out.to_str().expect("UTF-8")];
    words.extend(files.iter().map(String::as_str));
    let (_, complaints, status) = outcome(&words);
    assert_eq!(status, 0, "{complaints}");
    let text = folder.read("out/runs.csv");
    let mut table = csv::Reader::from_reader(text.as_bytes());
    let at = table.headers().expect("a head").iter().position(|name| name == column);
    let at = at.unwrap_or_else(|| panic!("no {column} in {text}"));
    let seconds = |row: csv::StringRecord| row[at].split('.').next()?.parse().ok();
    table.records().map(|row| seconds(row.expect("a row")).expect("seconds")).collect()
}

const SITE_LOSS: [&str; 2] = ["architectures/switching/names", "disasters/sites/site-loss"];

#[test]
fn commits_hang_for_the_time_out_of_a_silent_replica() {
    let over = "config.mysql.rpl_semi_sync_master_timeout=3000,10000,20000";
    assert_eq!(
        swept(&["cases/metastore/semi-synchronous-replica-lost"], over, "rto_s"),
        [3, 10, 20]
    );
}

/// The switch comes after 90 to 120 s. Some host of twenty has asked for the name within the 20 s
/// of a connect after the fault, and so keeps it until a TTL after that at least.
#[test]
fn the_last_user_arrives_a_ttl_late() {
    let rto = swept(&SITE_LOSS, "config.sites.hadr.site-failover.name-ttl=30,300", "rto_s");
    assert!((90..=190).contains(&rto[0]) && (300..=460).contains(&rto[1]), "{rto:?}");
}

/// At least the 20 s in which a job starts, at most an interval and a run of 80 s.
#[test]
fn a_copy_that_is_made_more_often_loses_less() {
    let rpo = swept(&SITE_LOSS, "config.hdfs.hadr.distcp.interval=120,1200", "rpo_s");
    assert!((20..=200).contains(&rpo[0]) && (rpo[0]..=1_280).contains(&rpo[1]), "{rpo:?}");
    assert!(rpo[0] < rpo[1], "{rpo:?}");
}

/// Of 30,000 edits one look at 300 s has brought 5,000; the others take 2 ms each.
#[test]
fn a_standby_that_seldom_looks_replays_the_rest_before_it_serves() {
    let over = "config.hdfs.dfs.ha.tail-edits.period=1s,300s";
    let gap = swept(&["cases/a-standby-far-behind"], over, "ack_gap_s");
    assert!(gap[0] <= 4 && (48..=56).contains(&gap[1]), "{gap:?}");
}
