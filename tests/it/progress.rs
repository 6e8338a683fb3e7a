//! Progress: what somebody sees who waits for a campaign at a terminal.
//!
//! Here: the bar, behind a pseudo-terminal of `script`(1).
//! Never here: results.
//! Modelled on: -

use std::process::Command;

use crate::cli::{Folder, KILL, SMALL};

#[test]
fn a_terminal_is_told_how_many_runs_are_done_and_how_long_the_rest_takes() {
    let folder = Folder::new();
    let file = folder.file("small.toml", &format!("{SMALL}{KILL}"));
    let (hadr, out) = (env!("CARGO_BIN_EXE_hadr"), folder.path("out"));
    let shown = |more: &str| {
        let line = format!("'{hadr}' compare '{file}' --runs 40 --out '{}' {more}", out.display());
        let mut script = Command::new("script");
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
    let told = shown("");
    let (_, rest) = told.split_once("/40 runs, ").unwrap_or_else(|| panic!("no bar: {told}"));
    assert!(rest.starts_with(char::is_numeric) && rest.contains("s remaining"), "{told}");
}
