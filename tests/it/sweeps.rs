//! Checks that parameters varied with `hadr sweep` change the results by the expected amount.

use crate::cli::{Folder, outcome};

/// One column of `runs.csv` in whole seconds, with one run per parameter value.
fn swept(files: &[&str], over: &str, column: &str) -> Vec<u64> {
    let folder = Folder::new();
    let path = |file| format!("{}/scenarios/{file}.toml", env!("CARGO_MANIFEST_DIR"));
    let (files, out) = (Vec::from_iter(files.iter().map(path)), folder.path("out"));
    let mut words =
        vec!["sweep", "--over", over, "--runs", "1", "--out", out.to_str().expect("UTF-8")];
    words.extend(files.iter().map(String::as_str));
    let (_, stderr, status) = outcome(&words);
    assert_eq!(status, 0, "{stderr}");
    let text = folder.read("out/runs.csv");
    let mut table = csv::Reader::from_reader(text.as_bytes());
    let at = table.headers().expect("a head").iter().position(|name| name == column);
    let at = at.unwrap_or_else(|| panic!("no {column} in {text}"));
    let seconds = |row: csv::StringRecord| row[at].split('.').next()?.parse().ok();
    table.records().map(|row| seconds(row.expect("a row")).expect("seconds")).collect()
}

const SITE_LOSS: [&str; 2] = ["architectures/switching/names", "disasters/sites/site-loss"];

#[test]
fn rto_follows_semi_sync_timeout() {
    let over = "config.mysql.rpl_semi_sync_master_timeout=3000,10000,20000";
    assert_eq!(
        swept(&["cases/metastore/semi-synchronous-replica-lost"], over, "rto_s"),
        [3, 10, 20]
    );
}

/// The switch takes 90 to 120 s. One of the twenty hosts resolves the name within the 20 s connect
/// timeout after the fault, and caches it for at least one TTL.
#[test]
fn rto_follows_dns_ttl() {
    let rto = swept(&SITE_LOSS, "config.sites.hadr.site-failover.name-ttl=30,300", "rto_s");
    assert!((90..=190).contains(&rto[0]) && (300..=460).contains(&rto[1]), "{rto:?}");
}

/// The RPO is at least the job's 20 s start-up, and at most one interval plus an 80 s copy.
#[test]
fn rpo_follows_distcp_interval() {
    let rpo = swept(&SITE_LOSS, "config.hdfs.hadr.distcp.interval=120,1200", "rpo_s");
    assert!((20..=200).contains(&rpo[0]) && (rpo[0]..=1_280).contains(&rpo[1]), "{rpo:?}");
    assert!(rpo[0] < rpo[1], "{rpo:?}");
}

/// The single poll at 300 s fetches 5,000 of 30,000 edits. Replaying the rest takes 2 ms each.
#[test]
fn slow_tailing_delays_promotion() {
    let over = "config.hdfs.dfs.ha.tail-edits.period=1s,300s";
    let gap = swept(&["cases/a-standby-far-behind"], over, "ack_gap_s");
    assert!(gap[0] <= 4 && (48..=56).contains(&gap[1]), "{gap:?}");
}
