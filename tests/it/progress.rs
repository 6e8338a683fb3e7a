//! Tests the progress bar in a pseudo-terminal provided by `script`(1).

use std::process::Command;

use crate::cli::{Folder, KILL, SMALL};

#[test]
fn progress_bar_shows_count_and_eta() {
    let folder = Folder::new();
    let file = folder.file("small.toml", &format!("{SMALL}{KILL}"));
    let (hadr, out) = (env!("CARGO_BIN_EXE_hadr"), folder.path("out"));
    let shown = |more: &str| {
        let line = format!("'{hadr}' compare '{file}' --runs 40 --out '{}' {more}", out.display());
        let mut script = Command::new("script");
        script.env("HADR_CACHE_SIZE", "0");
        let output = script.args(["-qec", &line, "/dev/null"]).env("TERM", "xterm").output();
        let output = output.expect("it is there");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    if !Command::new("script").arg("--version").output().is_ok_and(|it| it.status.success()) {
        eprintln!("skipped: no script(1) of util-linux on PATH, so there was no terminal");
        return;
    }
    let quiet = shown("--quiet");
    assert!(!quiet.contains("remaining"), "{quiet}");
    let normal = shown("");
    let (_, rest) = normal.split_once("/40 runs, ").unwrap_or_else(|| panic!("no bar: {normal}"));
    assert!(rest.starts_with(char::is_numeric) && rest.contains("s remaining"), "{normal}");
}
