//! Compares the Compose reader with Compose itself, on generated projects.

use std::process::Command;

use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_json::Value;

use super::*;
use crate::cli::Folder;

const VARIABLE: &str = "KAFKA_REPLICA_LAG_TIME_MAX_MS";
const KEY: &str = "replica.lag.time.max.ms";
const PROJECTS: usize = 400;
/// A ZooKeeper server keeps the project readable if the broker is removed.
const BASE: &str = "services:
  zk:
    image: zookeeper:3.9
  kafka:
    image: apache/kafka:3.9.1
    extends: {file: broker.yaml, service: broker}
";
const BROKER: &str = "services:
  broker:
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zk:2181
      KAFKA_LISTENERS: PLAINTEXT://:9092
";

/// The parts of a project that vary. `$V` stands for [`VARIABLE`].
#[derive(Clone, Debug, Default)]
struct Project {
    dot_env: String,
    /// Fields of the broker in the base file and in the override.
    fields: [String; 2],
    /// Replaces the broker's fields in the override with a tag.
    is_reset: bool,
    /// Selects the override with `COMPOSE_FILE` rather than by its name.
    has_file_list: bool,
}

impl Project {
    fn files(&self) -> Files {
        let (name, list) = match self.has_file_list {
            true => ("prod.yaml", "COMPOSE_FILE=compose.yaml:prod.yaml\n"),
            false => ("compose.override.yaml", ""),
        };
        let later = match self.is_reset {
            true => "services:\n  kafka: !reset null\n".to_string(),
            false => format!("services:\n  kafka:\n    restart: always\n{}", self.fields[1]),
        };
        let texts = [
            (".env", format!("{list}{}", self.dot_env)),
            ("compose.yaml", format!("{BASE}{}", self.fields[0])),
            ("broker.yaml", BROKER.to_string()),
            ("one.env", "FIRST=15000\n$V=16000\n".to_string()),
            ("two.env", "$V=${FIRST:-17000}\n".to_string()),
            ("three.env", "LAG=18000\nLAG=19000\nexport $V=\"${LAG}\" # note\n".to_string()),
            (name, later),
        ];
        Files(texts.map(|(name, text)| (name.into(), text.replace("$V", VARIABLE).into())).into())
    }

    /// The broker's setting, or `None` if no broker runs.
    fn read_by_hadr(&self) -> Option<Option<String>> {
        let reading = read(&self.files());
        let has_broker = !reading.hosts("kafka-broker").is_empty();
        has_broker.then(|| reading.value(KEY).map(String::from))
    }

    fn read_by_compose(&self) -> Option<Option<String>> {
        let (files, folder) = (self.files(), Folder::new());
        files.0.keys().for_each(|name| drop(folder.file(name, &text(&files, name))));
        let mut command = Command::new("docker-compose");
        command.args(["-p", "test", "config", "--format", "json"]).current_dir(folder.path(""));
        let output = command.output().expect("docker-compose is on PATH");
        assert!(output.status.success(), "{self:?}: {}", String::from_utf8_lossy(&output.stderr));
        let config: Value = serde_json::from_slice(&output.stdout).unwrap();
        let broker = config["services"].get("kafka")?;
        Some(broker["environment"][VARIABLE].as_str().map(String::from))
    }
}

fn fields() -> impl Strategy<Value = String> {
    let values =
        ["11000", "'012000'", "012000", "12_000", "0x4000", "${LAG:-13000}", "${A-${LAG-14000}}"];
    let environment = prop_oneof![
        Just(String::new()),
        select(values.to_vec()).prop_map(|it| format!("    environment:\n      $V: {it}\n")),
        select(vec!["$V", "$V=21000", "$V=${LAG:-22000}"])
            .prop_map(|it| format!("    environment:\n      - {it}\n")),
    ];
    let files = ["", "one.env", "[one.env, two.env]", "two.env", "three.env", "[{path: two.env}]"];
    let profiles = ["", "", "", "[a]", "[b]", "['${PROFILE:-b}']"];
    let field = |name: &'static str| {
        move |value: &str| {
            if value.is_empty() { String::new() } else { format!("    {name}: {value}\n") }
        }
    };
    let files = select(files.to_vec()).prop_map(field("env_file"));
    let profiles = select(profiles.to_vec()).prop_map(field("profiles"));
    (environment, files, profiles).prop_map(|(one, two, three)| one + &two + &three)
}

fn projects() -> impl Strategy<Value = Project> {
    let variables =
        ["", "LAG=23000\n", "X=1000\nX=24000\nLAG=${X}\n", "$V=25000\n", "FIRST=26000\n"];
    let profiles =
        ["", "COMPOSE_PROFILES=a\n", "COMPOSE_PROFILES=a\nPROFILE=a\n", "COMPOSE_PROFILES=*\n"];
    let dot_env = (select(variables.to_vec()), select(profiles.to_vec()));
    let flags = (prop::bool::weighted(0.05), any::<bool>());
    (dot_env, [fields(), fields()], flags).prop_map(|(dot_env, fields, flags)| Project {
        dot_env: [dot_env.0, dot_env.1].concat(),
        fields,
        is_reset: flags.0,
        has_file_list: flags.1,
    })
}

#[test]
#[ignore = "run by .ci/long compose"]
fn generated_projects_are_read_as_compose_reads_them() {
    let (mut runner, mut values) = (TestRunner::deterministic(), BTreeSet::new());
    for _ in 0..PROJECTS {
        let project = projects().new_tree(&mut runner).unwrap().current();
        let expected = project.read_by_compose();
        assert_eq!(project.read_by_hadr(), expected, "{project:#?}");
        values.insert(expected);
    }
    assert!(12 < values.len(), "{values:?}");
}

/// The values are those that Compose gives.
#[test]
fn files_profiles_and_variables_resolve_as_in_compose() {
    let set = |value: &str| format!("    environment:\n      $V: {value}\n");
    let field = |text: &str| format!("    {text}\n");
    let none = String::new;
    let rows = [
        ("", [set("11000"), set("24000")], Some(Some("24000"))),
        ("", [set("012000"), none()], Some(Some("5120"))),
        ("", [set("12_000"), none()], Some(Some("12000"))),
        ("", [set(""), none()], Some(None)),
        ("X=1000\nX=24000\nLAG=${X}", [set("${LAG}"), none()], Some(Some("24000"))),
        ("", [field("env_file: [one.env, two.env]"), none()], Some(Some("15000"))),
        ("COMPOSE_PROFILES=a", [field("profiles: [a]"), field("profiles: [b]")], Some(None)),
        ("COMPOSE_PROFILES=a\nP=a", [field("profiles: ['${P}']"), none()], Some(None)),
        ("", [field("profiles: [a]"), none()], None),
    ];
    for (dot_env, fields, expected) in rows {
        let project =
            Project { dot_env: dot_env.into(), fields, is_reset: false, has_file_list: true };
        assert_eq!(project.read_by_hadr().as_ref().map(Option::as_deref), expected, "{project:?}");
    }
    assert_eq!(Project { is_reset: true, ..Project::default() }.read_by_hadr(), None);
}
