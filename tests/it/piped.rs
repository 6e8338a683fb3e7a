//! A program over the pipe is the user's input: its mistakes are neither a pass nor a bug of ours.

use std::process::{Command, Stdio};
use std::sync::{Arc, OnceLock};

use hadr::engine::{Process, SimDuration, SimTime};
use hadr::fuzz::{Finding, Fuzz};
use hadr::history::ResourceName;
use hadr::oracle::{Gap, Verdict};
use hadr::runner::{Session, Watch};
use hadr::scenario::{Document, Vocabulary, load};
use hadr::systems::piped::{Piped, ProgramFailed, Surroundings};
use hadr::systems::{Registry, RoleSpec, System};

use crate::cases::Disk;
use crate::examples::my_controller::MINE;
use crate::runs::Case;

const DESIGN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/python.toml");

struct Mute;

impl hadr::engine::Interface for Mute {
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
    Box::new(Piped::<Mute>::new(Surroundings { command, resources, ..Surroundings::default() }))
}

/// A role whose program answers every input with these wishes.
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
        // A child that outlives it says so to the pipe; without writers that has its end.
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
fn a_program_that_fails_is_bad_input_and_what_it_was_told_is_said() {
    let folder = tempfile::tempdir().expect("a folder");
    for (role, said) in [
        ("ends", &["false` failed: it exited", "false` failed: cannot write to its"][..]),
        ("sleeps", &["exceeds the limit"]),
        ("misspells", &["unknown connection \"keper\""]),
    ] {
        let fuzz = Fuzz::of(DESIGN).with(SYSTEM).set(&as_server(role)).findings_in(folder.path());
        let found = fuzz.runs(1).check();
        let Err(Finding::BadInput(why)) = found else { panic!("{role}: {found:?}") };
        assert!(why.starts_with("the program `sh -c ") && why.contains("last input: {"), "{why}");
        assert!(said.iter().any(|cause| why.contains(cause)), "{why}");
    }
}

fn open(role: &str) -> Session {
    let registry = Arc::new(Registry::builtin().with(SYSTEM));
    let loaded = load(DESIGN, &[as_server(role)], &Disk, &Vocabulary::of(&registry));
    let Document::Scenario(scenario) = loaded.expect("it is right").document else {
        panic!("it has a topology")
    };
    Case { scenario: Arc::new(*scenario), registry }.open(0, Watch::default())
}

#[test]
fn a_program_that_spins_or_answers_a_fork_otherwise_is_given_up() {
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
    assert!(forked("spins").is_err_and(|why| why.contains("timers of 0 ms in a row")));
    assert!(forked("names-its-pid").is_err_and(|why| why.contains("not deterministic")));
}

#[test]
fn what_a_program_has_started_ends_with_it() {
    let folder = crate::cli::Folder::new();
    let fifo = FIFO.get_or_init(|| folder.path("fifo").display().to_string());
    assert!(Command::new("mkfifo").arg(fifo).status().is_ok_and(|made| made.success()));
    let reader = Command::new("cat").arg(fifo).stdout(Stdio::piped()).spawn().expect("it starts");
    open("begets").advance(SimTime::START + SimDuration::from_secs(10));
    assert_eq!(reader.wait_with_output().expect("it ends").stdout, b"");
}

#[test]
fn who_never_serves_does_not_pass() {
    let what = "lease-write never served a request".to_string();
    assert_eq!(open("idles").finish().verdict(), Verdict::Inconclusive(vec![Gap::Unseen { what }]));
}

#[test]
fn two_programs_that_acknowledge_one_position_break_a_property() {
    let broken = open("boasts").finish().violations;
    assert!(broken.iter().any(|one| one.property.starts_with("log/")), "{broken:?}");
}
