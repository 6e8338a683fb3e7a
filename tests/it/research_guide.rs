//! Runs the researchers' guide from its sweep to its plot to the replay of the outlier.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::cli::Folder;
use crate::data_files::rows;
use crate::manual::blocks;

const GUIDE: &str = include_str!("../../docs/guides/replay-and-extend.md");
const SCRIPT: &str = include_str!("../../examples/analysis/plot_sweep.py");

/// Runs a script in `folder` with this build of hadr on the path, and returns its output.
fn execute(folder: &Folder, [program, flag, script]: [&str; 3]) -> String {
    let binaries = Path::new(env!("CARGO_BIN_EXE_hadr")).parent().unwrap().to_path_buf();
    let path = std::env::var_os("PATH").unwrap_or_default();
    let path = std::env::join_paths([binaries].into_iter().chain(std::env::split_paths(&path)));
    let output = Command::new(program)
        .args([flag, script])
        .env("PATH", path.unwrap())
        .env("HADR_CACHE_SIZE", "0")
        .env("MPLCONFIGDIR", folder.path("matplotlib"))
        .env("PYTHONWARNINGS", "error::FutureWarning")
        .current_dir(folder.path(""))
        .output()
        .unwrap_or_else(|error| panic!("{program}: {error}"));
    assert!(output.status.success(), "{script}\n{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "run by .ci/run: needs pandas"]
fn sweep_leads_to_a_plot_and_a_replayed_outlier() {
    let folder = Folder::new();
    folder.file("examples/analysis/plot_sweep.py", SCRIPT);
    let (analysis, _) = GUIDE.split_once("\n## Inspect a run").unwrap();
    let commands = blocks(analysis, "sh").filter(|block| !block.contains("pip install"));
    let text = execute(&folder, ["sh", "-ec", &String::from_iter(commands)]);

    for part in ["the clients hide the failover", "grants a session timeout of 40 s", "same run"] {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
    let picture = std::fs::read(folder.path("timeouts.png")).unwrap();
    assert!(picture.starts_with(b"\x89PNG") && 10_000 < picture.len());

    let run: Value = serde_json::from_str(&folder.read("outlier/run.json")).unwrap();
    let runs = rows(&folder, "timeouts/runs.csv");
    let row = runs.iter().find(|row| run["digest"] == row["digest"]).expect("a run of the sweep");
    assert_eq!(run["services"][&row["service"]]["rto_s"].to_string(), row["rto_s"]);

    let printed =
        execute(&folder, ["python3", "-c", &String::from_iter(blocks(analysis, "python"))]);
    for part in ["phase_client_retry_s", "served", "nn2"] {
        assert!(printed.contains(part), "{part} is missing:\n{printed}");
    }
}
