//! Parts: any campaign that is cut and merged prints and writes the same bytes.
//!
//! Here: sweeps, years and searches.
//! Never here: comparisons, and parts that do not fit (`cli`).
//! Modelled on: docs/distributed.

use crate::cli::{Folder, KILL, SMALL, outcome};
use crate::years::hazard;

/// Returns what both have printed.
fn whole_and_merged_agree(folder: &Folder, command: &str, file: Option<&str>) -> String {
    let path = |name: &str| folder.path(name).display().to_string();
    let result = |command: &str| {
        let told =
            outcome(&format!("{command} --out {}", path("out")).split(' ').collect::<Vec<_>>());
        let written = file.map(|file| folder.read(&format!("out/{file}")));
        let _none = std::fs::remove_dir_all(path("out"));
        (told, written)
    };
    let parts = [3, 1, 2].map(|nth| {
        let part = format!("{command} --shard {nth}/3 --jobs 1 --out {}", path("parts"));
        let (kept, complaint, status) = outcome(&part.split(' ').collect::<Vec<_>>());
        assert_eq!(status, 0, "{complaint}");
        kept.trim().to_string()
    });
    let whole = result(command);
    assert_eq!(result(&format!("merge {}", parts.join(" "))), whole);
    whole.0.0
}

#[test]
fn a_sweep_and_a_screening() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{SMALL}{KILL}"));
    let turned = format!("sweep {design} --runs 7 --over fault.0.for=2s,9s");
    whole_and_merged_agree(&folder, &turned, Some("runs.csv"));
    let pair = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/hdfs-ha.toml");
    let knob = "config.hdfs.dfs.client.failover.sleep.base.millis = 500";
    let pair = folder.file("pair.toml", &format!("include = '{pair}'\n{knob}\n{KILL}"));
    let ranked = whole_and_merged_agree(&folder, &format!("sweep {pair} --runs 4 --screen"), None);
    assert!(ranked.contains("sleep.base") && ranked.contains("no knob moved it"), "{ranked}");
}

#[test]
fn years() {
    let folder = Folder::new();
    let design = folder.file("design.toml", SMALL);
    let hazards = folder.file("hazards.toml", &hazard("100d", "1m", 0));
    let command = format!("years {design} --hazards {hazards} --runs 5");
    whole_and_merged_agree(&folder, &command, Some("summary.json"));
}

#[test]
fn a_search_with_and_without_a_finding() {
    let folder = Folder::new();
    let search = "fuzz scenarios/fuzz/hdfs-ha-busy.toml --leg 16";
    assert!(
        whole_and_merged_agree(&folder, &format!("{search} --runs 64"), None)
            .starts_with("64 runs")
    );
    // Each has a finding that is not of the first leg.
    for (more, file) in [
        ("--runs 96 --plant HDFS-3891", "role-standby-outlives.toml"),
        ("--runs 64 --plant HDFS-2634 --keep-going", "log-complete.toml"),
    ] {
        whole_and_merged_agree(&folder, &format!("{search} {more}"), Some(file));
    }
}
