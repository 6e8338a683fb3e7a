//! Removes the arguments of fencing commands and scripts.

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::config::parse_duration;

use super::REDACTED;

/// Redacts related values.
///
/// `hadr.fencing.shell.outcomes` refers to a command by its text. Different commands of one program
/// are therefore numbered: `ipmitool [redacted]`, `ipmitool [redacted 2]`.
#[derive(Default)]
pub struct Redactor {
    /// The number of each command, by program.
    pub(super) commands: BTreeMap<String, BTreeMap<String, usize>>,
    /// Programs for which an override's outcome was already redacted. Loading binds that outcome to
    /// the file's command, so both must get the same number.
    pub(super) unbound: BTreeSet<String>,
}

impl Redactor {
    /// Redacts a shell command, or a fencer class with its argument.
    pub fn command(&mut self, text: &str) -> String {
        let command = text.trim();
        if is_harmless(command) {
            return text.to_string();
        }
        let class = command.split_once('(').map(|(class, _)| class).filter(|name| is_class(name));
        let program = class.unwrap_or_else(|| program(command));
        let known = self.commands.entry(program.to_string()).or_default();
        let is_bound = !is_redacted(command) && self.unbound.remove(program);
        let next = if is_bound { 1 } else { known.len() + 1 };
        let arguments = match *known.entry(command.to_string()).or_insert(next) {
            1 => REDACTED.to_string(),
            number => format!("[redacted {number}]"),
        };
        match class {
            Some(class) => format!("{class}({arguments})"),
            None => format!("{program} {arguments}"),
        }
    }

    /// Redacts `dfs.ha.fencing.methods`. An invalid list stays invalid.
    pub(super) fn methods(&mut self, text: &str) -> String {
        let mut lines = Vec::new();
        for line in text.split('\n') {
            let (code, comment) = line.split_once('#').map_or((line, ""), |(code, _)| (code, "#"));
            let method = code.trim();
            let Some(redacted) = self.method(method) else {
                let name = method.split(|c| !is_path_character(c)).next().unwrap_or_default();
                lines.push(match name {
                    "" => REDACTED.to_string(),
                    _ if name == method => name.to_string(),
                    _ => format!("{name} {REDACTED}"),
                });
                // The remaining lines may continue this command, and have no effect.
                break;
            };
            lines.push(code.replacen(method, &redacted, 1) + comment);
        }
        lines.join("\n")
    }

    /// Returns `None` for a line that Hadoop's `NodeFencer` rejects.
    fn method(&mut self, line: &str) -> Option<String> {
        let Some((name, rest)) = line.split_once('(') else {
            return (["", "sshfence"].contains(&line) || is_class(line)).then(|| line.to_string());
        };
        let argument = rest.strip_suffix(')').filter(|argument| !argument.is_empty())?;
        match name {
            "sshfence" | "org.apache.hadoop.ha.SshFenceByTcpPort" => {
                let (user, port) = argument.split_at(argument.find(':').unwrap_or(argument.len()));
                let user = if is_path(user) { user } else { REDACTED };
                (port.is_empty() || port[1..].parse::<u16>().is_ok())
                    .then(|| format!("{name}({user}{port})"))
            }
            "shell" | "powershell" | "org.apache.hadoop.ha.ShellCommandFencer" => {
                Some(format!("{name}({})", self.command(argument)))
            }
            _ => is_class(name).then(|| self.command(line)),
        }
    }

    /// Redacts `hadr.fencing.shell.outcomes`.
    pub(super) fn outcomes(&mut self, text: &str) -> String {
        let lines = text.split('\n').map(|line| match line.rsplit_once("=>") {
            Some((command, outcome)) if is_outcome(outcome) => {
                let redacted = self.command(command.trim());
                format!("{}=>{outcome}", command.replacen(command.trim(), &redacted, 1))
            }
            Some(_) | None if line.trim().is_empty() => line.to_string(),
            Some(_) | None => REDACTED.to_string(),
        });
        Vec::from_iter(lines).join("\n")
    }
}

/// Redacts MHA's `secondary_check_script`, keeping the `-s HOST` arguments that the model reads.
pub(super) fn secondary_check(script: &str) -> String {
    let words = Vec::from_iter(script.split_whitespace());
    let hosts = words.windows(2).filter(|pair| pair[0] == "-s").flatten().copied();
    let kept = Vec::from_iter([program(script)].into_iter().chain(hosts));
    match words.is_empty() || kept == words {
        true => script.to_string(),
        false => format!("{} {REDACTED}", kept.join(" ")),
    }
}

pub(super) fn is_redacted(command: &str) -> bool {
    command.contains("[redacted")
}

fn is_outcome(text: &str) -> bool {
    let (end, after) = text.split_once(" after ").unwrap_or((text, "0s"));
    ["success", "failure", "hang", "kill", "power-off"].contains(&end.trim())
        && parse_duration(after, None).is_ok()
}

/// Whether the command has no arguments other than an exit status or Hadoop's own variables.
fn is_harmless(command: &str) -> bool {
    let mut words = command.split_whitespace();
    let is_variable = |word| ["$target_host", "$target_port", "$target_address"].contains(&word);
    ["exit 0", "exit 1"].contains(&command)
        || words.next().is_none_or(is_path) && words.all(is_variable)
}

/// The first word after any variable assignments, or `command` if quoting makes that uncertain.
fn program(command: &str) -> &str {
    let is_assignment = |word: &&str| word.contains('=') && word.split('=').all(is_path);
    let first = command.split_whitespace().find(|word| !is_assignment(word));
    first.filter(|word| is_path(word) && !word.starts_with('-')).unwrap_or("command")
}

fn is_path(word: &str) -> bool {
    word.chars().all(is_path_character)
}

fn is_path_character(c: char) -> bool {
    c.is_alphanumeric() || "/._-~+".contains(c)
}

pub(super) fn is_class(name: &str) -> bool {
    let is_part = |part: &str| {
        !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || "$_".contains(c))
    };
    name.contains('.') && name.split('.').all(is_part)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn methods_lose_their_arguments() {
        for (methods, expected) in [
            (" sshfence(hdfs:22)\nshell(exit 1)\n", " sshfence(hdfs:22)\nshell(exit 1)\n"),
            ("shell(a -P PW)\nshell(a PW)", "shell(a [redacted])\nshell(a [redacted 2])"),
            ("shell(P=PW a) # PW", "shell(a [redacted]) #"),
            ("shell(P='x PW y' a)", "shell(command [redacted])"),
            ("org.x.Pdu(PW)", "org.x.Pdu([redacted])"),
            ("shell(a -P\nPW\n)", "shell [redacted]"),
            ("sshfence(root:PW)", "sshfence [redacted]"),
        ] {
            assert_eq!(Redactor::default().methods(methods), expected);
            assert_eq!(Redactor::default().methods(expected), expected);
        }
    }

    #[test]
    fn secondary_check_keeps_its_hosts() {
        assert_eq!(secondary_check("c -s a --password=PW -s b"), "c -s a -s b [redacted]");
    }
}
