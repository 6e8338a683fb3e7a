//! `--program NAME=COMMAND`: the only way to give hadr a command to execute.
//!
//! The flag is no field of a command's arguments, so the command line in a stored result cannot set
//! it.

use std::collections::BTreeSet;
use std::path::Path;

use clap::{Arg, ArgAction, ArgMatches};
use hadr_core::model::Registry;
use hadr_core::model::programs::{self, EXTERNAL_ROLE};
use hadr_external::identity::is_only_placeholders;
use hadr_external::keys::PROGRAM;
use hadr_report::command_line::{PROGRAM_FLAGS, shell_join};
use hadr_scenario::Scenario;
use hadr_scenario::redact::REDACTED;

use super::{Failure, Outcome};

const FLAG: &str = "program";
const JAVA_LAUNCHER: &str = "hadr.Simulate";
const COMMANDS: [&str; 9] =
    ["compare", "fuzz", "merge", "replay", "run", "sweep", "trace", "validate", "years"];

/// Adds the flag to a subcommand that simulates a user's scenario.
pub(super) fn with_flag(command: clap::Command) -> clap::Command {
    if !COMMANDS.contains(&command.get_name()) {
        return command;
    }
    let help = "Run COMMAND for the role `external`; NAME is `controller` unless the scenario sets \
                hadr.external.program";
    let details = "COMMAND is split into words as by a shell, but no shell runs it. It has your \
                   privileges and no sandbox. See docs/guides/fuzz-your-code.md.";
    let flag = Arg::new(FLAG).long(FLAG).value_name("NAME=COMMAND").action(ArgAction::Append);
    command.arg(flag.help_heading("Scenario").help(help).long_help(format!("{help}\n\n{details}")))
}

/// An error does not quote the command, which may contain a secret.
fn parse(text: &str) -> Result<(&str, Vec<String>), &'static str> {
    let is_name = |name: &str| {
        !name.is_empty() && name.chars().all(|it| it.is_alphanumeric() || "-_.".contains(it))
    };
    let (name, command) = (text.split_once('=').filter(|(name, _)| is_name(name)))
        .ok_or("expected NAME=COMMAND, such as controller='python3 controller.py'")?;
    let words = shlex::split(command).ok_or("the command has an unclosed quote")?;
    if command.contains(REDACTED) {
        return Err(
            "printed commands hide the program's arguments; replace each [redacted] with the \
                    value that you gave",
        );
    }
    if words.is_empty() { Err("the command is empty") } else { Ok((name, words)) }
}

/// The command for printing. Any value may be a secret, so only files, modules, classes, hadr's
/// placeholders and the names of flags and system properties are shown.
fn without_secrets(words: &[String]) -> String {
    let is_flag = |word: &str| {
        let name = word.strip_prefix("--").or(word.strip_prefix('-').filter(|it| it.len() == 1));
        name.is_some_and(|name| name.chars().all(|it| it.is_ascii_alphabetic() || it == '-'))
    };
    // Java has argument files and class paths, and its main class follows the launcher's options.
    let is_files = |word: &str| {
        let paths = word.strip_prefix('@').unwrap_or(word);
        Path::new(word).exists() || std::env::split_paths(paths).all(|path| path.exists())
    };
    let is_property = |word: &str| word.starts_with("-D");
    let is_variable = |word: &str| {
        !word.is_empty() && word.chars().all(|letter| letter.is_ascii_uppercase() || letter == '_')
    };
    let launcher = words.iter().position(|word| word == JAVA_LAUNCHER);
    let java_program = launcher.map_or(0..0, |start| {
        let options = words[start + 1..].iter().take_while(|word| word.starts_with('-')).count();
        start..start + options + 2
    });
    let shown = words.iter().enumerate().map(|(index, word)| {
        let follows = |flags: &[&str]| 0 < index && flags.contains(&words[index - 1].as_str());
        let is_program = index == 0 || follows(&["-m", "-cp"]) || java_program.contains(&index);
        match word.split_once('=') {
            _ if is_program || word == "-cp" || is_flag(word) || is_files(word) => word.clone(),
            Some((name, value)) if is_flag(name) || is_property(name) => {
                let is_shown = Path::new(value).exists() || is_only_placeholders(value);
                format!("{name}={}", if is_shown { value } else { REDACTED })
            }
            // Any other word with an equals sign may be a secret as a whole, such as Base64.
            Some((name, value)) if is_variable(name) && is_only_placeholders(value) => word.clone(),
            None if is_only_placeholders(word) => word.clone(),
            Some(_) | None => REDACTED.to_string(),
        }
    });
    shell_join(Vec::from_iter(shown).iter().map(String::as_str))
}

fn bad(reason: &str) -> Failure {
    Failure::BadInput(format!("--program: {reason}"))
}

/// Makes the commands available to the role, and adds them to every printed command.
pub(super) fn register(matches: &ArgMatches, mut registry: Registry) -> Result<Registry, Failure> {
    let subcommand = matches.subcommand().filter(|(name, _)| COMMANDS.contains(name));
    let values = subcommand.and_then(|(_, args)| args.get_many::<String>(FLAG));
    let (mut names, mut printed) = (BTreeSet::new(), Vec::new());
    for text in values.into_iter().flatten() {
        let (name, words) = parse(text).map_err(bad)?;
        if !names.insert(name) {
            return Err(bad(&format!("{name} is given twice; remove one")));
        }
        printed.push(format!("{name}={}", without_secrets(&words)));
        programs::add(&mut registry, name, words);
    }
    PROGRAM_FLAGS.get_or_init(|| printed);
    Ok(registry)
}

/// The names of the programs that a design runs.
pub(super) fn used_by(design: &Scenario) -> impl Iterator<Item = String> {
    let processes = design.topology.processes.iter();
    let external = processes.filter(|process| process.built_by == EXTERNAL_ROLE);
    external.map(|process| design.settings.config_of(process).get(PROGRAM).to_string())
}

/// Fails if a program would be ignored, because the result would seem to vouch for it.
pub(super) fn check_used(registry: &Registry, used: &BTreeSet<String>) -> Outcome {
    let Some(name) = programs::of_registry(registry).keys().find(|name| !used.contains(*name))
    else {
        return Ok(());
    };
    Err(bad(&match used.first() {
        Some(expected) => format!("no process runs the program {name}; did you mean {expected}?"),
        None => "the scenario has no process of the role `external`; start from \
                 builtin/fuzz/external.toml"
            .to_string(),
    }))
}

#[cfg(test)]
mod tests {
    use super::{parse, without_secrets};

    #[test]
    fn java_command_keeps_its_files_and_main_class() {
        let command = "java @Cargo.toml -Dkey=1 -cp src:tests hadr.Simulate --allow-io a.Main k3y";
        let shown = without_secrets(&shlex::split(command).unwrap());
        let expected = command.replace("=1", "=[redacted]").replace(" k3y", " [redacted]");
        assert_eq!(shlex::split(&shown), shlex::split(&expected));
    }

    #[test]
    fn placeholders_are_shown_unless_they_are_part_of_a_value() {
        let shown = |command: &str| {
            shlex::split(&without_secrets(&shlex::split(command).unwrap())).unwrap().join(" ")
        };
        for command in [
            "ctl --id {hadr.number} {hadr.name}",
            "ctl --id={hadr.name}{hadr.number}",
            "java -Dnode.id={hadr.number}",
            "env NODE_ID={hadr.number} Cargo.toml",
        ] {
            assert_eq!(shown(command), command);
        }
        for value in ["x{hadr.number}", "{hadr.name}:x", "{hadr.x}", "{hadr.{hadr.name}number}"] {
            assert_eq!(shown(&format!("ctl {value}")), "ctl [redacted]");
            assert_eq!(shown(&format!("ctl --id={value}")), "ctl --id=[redacted]");
            assert_eq!(shown(&format!("env ID={value}")), "env [redacted]");
        }
        assert_eq!(shown("ctl a:x@b={hadr.name}"), "ctl [redacted]");
    }

    #[test]
    fn only_files_and_the_names_of_flags_are_shown() {
        let shown = |command: &str| without_secrets(&shlex::split(command).unwrap());
        let command = "python -m a.b Cargo.toml --fast -v";
        assert_eq!(shown(command), command);
        for secret in ["x", "Cargo.toml x", "--mode x", "-p x", "--mode=x", "-Da=x", "--url a:x@b"]
        {
            let shown = shown(&format!("ctl {secret}"));
            assert!(!shown.contains('x'), "{secret}");
            assert!(parse(&format!("a={shown}")).unwrap_err().contains("replace each"), "{shown}");
        }
    }
}
