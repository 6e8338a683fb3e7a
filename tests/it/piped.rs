//! Tests external programs connected by a pipe. Their failures must be reported as bad input.

use std::process::{Command, Stdio};
use std::sync::{Arc, OnceLock};

use hadr::fuzz::{Finding, Fuzz};
use hadr_core::engine::{Process, SimDuration, SimTime};
use hadr_core::history::ResourceName;
use hadr_core::model::{RoleSpec, System};
use hadr_oracle::{Gap, Verdict};
use hadr_runner::piped::{Piped, PipedOptions, ProgramFailed};
use hadr_runner::{Session, Watch};
use hadr_scenario::{Document, Vocabulary, load};

use crate::cases::Disk;
use crate::examples::my_controller::MINE;
use crate::test_support::Case;

const DESIGN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/python.toml");

struct EmptyInterface;

impl hadr_core::engine::Interface for EmptyInterface {
    const NAME: &'static str = "Mute";
    type Message = ();
    fn kind((): &()) -> &'static str {
        "nothing"
    }
    fn bytes((): &()) -> u32 {
        0
    }
}

fn shell(script: &str) -> Box<dyn Process> {
    let command = ["sh", "-c", script].map(str::to_string).to_vec();
    let resources = [("lease".to_string(), ResourceName(0))].into_iter().collect();
    Box::new(Piped::<EmptyInterface>::new(PipedOptions {
        command,
        resources,
        ..PipedOptions::default()
    }))
}

/// A role whose program responds to every input with these effects.
macro_rules! saying {
    ($name:literal, $wishes:literal) => {
        RoleSpec {
            name: $name,
            build: |_, _| Ok(shell(concat!("while read a; do echo '[", $wishes, "]'; done"))),
            ..MINE.roles[0][0]
        }
    };
}

static FIFO: OnceLock<String> = OnceLock::new();

const PROGRAMS: &[RoleSpec] = &[
    RoleSpec { name: "ends", build: |_, _| Ok(shell("false")), ..MINE.roles[0][0] },
    saying!("sleeps", r#"{"arm":{"timer":"t","ms":9223372036854775807}}"#),
    saying!("spins", r#"{"arm":{"timer":"t","ms":0}}"#),
    saying!("misspells", r#"{"send":{"conn":"keper","message":null}}"#),
    saying!("names-its-pid", r#"{"arm":{"timer":"'$$'","ms":1000}}"#),
    saying!("ticks", r#"{"arm":{"timer":"t","ms":1000}}"#),
    saying!("idles", ""),
    RoleSpec {
        name: "begets",
        // A surviving child writes to the FIFO. Once all writers are gone, the reader sees end of
        // file.
        build: |_, _| {
            let fifo = FIFO.get().expect("its test has made one");
            let child = format!("exec 3>'{fifo}'; (sleep 60; echo alive >&3) &");
            Ok(shell(&format!("{child} while read a; do echo []; done")))
        },
        ..MINE.roles[0][0]
    },
    saying!(
        "boasts",
        r#"{"acknowledged":{"resource":"lease","term":1,"position":0,"content":'$$'}}"#
    ),
];
const SYSTEM: System = System { roles: &[MINE.roles[0], PROGRAMS], ..MINE };

fn as_server(role: &str) -> String {
    format!("topology.replace.lease-server={role}")
}

#[test]
fn failing_program_is_reported_with_its_input() {
    let folder = tempfile::tempdir().expect("a folder");
    for (role, expected) in [
        ("ends", &["false` failed: it exited", "false` failed: cannot write to its"][..]),
        ("sleeps", &["exceeds the limit"]),
        ("misspells", &["unknown connection \"keper\""]),
    ] {
        let fuzz = Fuzz::of(DESIGN).with(SYSTEM).set(&as_server(role)).findings_in(folder.path());
        let found = fuzz.runs(1).check();
        let Err(Finding::BadInput(error)) = found else { panic!("{role}: {found:?}") };
        assert!(
            error.starts_with("the program `sh -c ") && error.contains("last input: {"),
            "{error}"
        );
        assert!(expected.iter().any(|cause| error.contains(cause)), "{error}");
    }
}

fn open(role: &str) -> Session {
    let registry = Arc::new(hadr_integrations::registry().with(SYSTEM));
    let loaded = load(DESIGN, &[as_server(role)], &Disk, &Vocabulary::of(&registry));
    let Document::Scenario(scenario) = loaded.expect("it is right").document else {
        panic!("it has a topology")
    };
    Case { scenario: Arc::new(*scenario), registry }.open(0, Watch::default())
}

#[test]
fn aborts_spinning_or_nondeterministic_program() {
    let at = |s| SimTime::START + SimDuration::from_secs(s);
    let forked = |role| {
        let ended = std::panic::catch_unwind(|| {
            let mut session = open(role);
            session.advance(at(10));
            session.fork(1).advance(at(20));
        });
        ended.map_err(|cause| cause.downcast::<ProgramFailed>().expect("its own failure").0)
    };
    assert_eq!(forked("ticks"), Ok(()));
    assert!(forked("spins").is_err_and(|error| error.contains("timers of 0 ms in a row")));
    assert!(forked("names-its-pid").is_err_and(|error| error.contains("not deterministic")));
}

#[test]
fn program_children_are_terminated() {
    let folder = crate::cli::Folder::new();
    let fifo = FIFO.get_or_init(|| folder.path("fifo").display().to_string());
    assert!(Command::new("mkfifo").arg(fifo).status().is_ok_and(|made| made.success()));
    let reader = Command::new("cat").arg(fifo).stdout(Stdio::piped()).spawn().expect("it starts");
    open("begets").advance(SimTime::START + SimDuration::from_secs(10));
    assert_eq!(reader.wait_with_output().expect("it ends").stdout, b"");
}

#[test]
fn idle_program_is_inconclusive() {
    let what = "lease-write never served a request".to_string();
    assert_eq!(open("idles").finish().verdict(), Verdict::Inconclusive(vec![Gap::Unseen { what }]));
}

#[test]
fn conflicting_program_acks_are_a_violation() {
    let violations = open("boasts").finish().violations;
    assert!(
        violations.iter().any(|violation| violation.property.starts_with("log/")),
        "{violations:?}"
    );
}
