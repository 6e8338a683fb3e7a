//! Reads a stored command line, and respells its old flags and values.

use crate::aliases::standard_name;

/// The flags that release 0.1.0 stored, with their present names.
const FLAGS: [(&str, &str); 3] =
    [("--leg", "--batch-size"), ("--past-known", "--skip-known-bugs"), ("--plant", "--inject-bug")];

/// The words of a command as hadr writes them: the program, the subcommand, its files, and then its
/// flags, each with any value as a word of its own.
#[derive(Default)]
pub(crate) struct Command(Vec<String>);

impl Command {
    /// Parses `line`, and rewrites it if it has an old spelling.
    pub(crate) fn upgrade(line: &mut String) -> Option<Command> {
        let stored = shlex::split(line)?;
        let mut words: Vec<String> = Vec::new();
        for word in &stored {
            let respelled = match words.last().map(String::as_str) {
                Some("--also") => standard_name("faults", word),
                _ => FLAGS.iter().find(|(old, _)| old == word).map_or(&**word, |(_, new)| new),
            };
            words.push(respelled.to_string());
        }
        if words != stored {
            *line = shlex::try_join(words.iter().map(String::as_str)).ok()?;
        }
        Some(Command(words))
    }

    pub(crate) fn is(&self, subcommand: &str) -> bool {
        self.0.get(1).is_some_and(|word| word == subcommand)
    }

    pub(crate) fn files(&self) -> Vec<String> {
        self.0.iter().skip(2).take_while(|word| !word.starts_with("--")).cloned().collect()
    }

    pub(crate) fn values(&self, flag: &str) -> impl Iterator<Item = &str> {
        self.0.windows(2).filter(move |pair| pair[0] == flag).map(|pair| pair[1].as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn respells_only_flags_and_fault_kinds() {
        let mut line = "hadr fuzz typo --also typo --set 'about=a --leg' --leg 16".to_string();
        Command::upgrade(&mut line).unwrap();
        let expected = "hadr fuzz typo --also misconfigure --set 'about=a --leg' --batch-size 16";
        assert_eq!(line, expected);
    }
}
