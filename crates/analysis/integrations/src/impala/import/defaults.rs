//! Reads the daemons' flags from `/etc/default/impala`, a shell script of assignments.
//!
//! Quotes, continued lines and variables are interpreted. Nothing is executed.

use std::collections::{BTreeMap, BTreeSet};

use hadr_import::formats::lines::{Line, lines};
use hadr_import::formats::options::read_flags;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::source::FILE_BYTES_MAX;

/// The variable that each daemon's init script passes to it.
const ARGUMENTS: [(&str, &str); 3] = [
    ("IMPALA_STATE_STORE_ARGS", "statestored"),
    ("IMPALA_CATALOG_ARGS", "catalogd"),
    ("IMPALA_SERVER_ARGS", "impalad"),
];

/// An expanded value, with the source offset of each character.
type Expanded = Vec<(char, usize)>;

pub(crate) fn is_defaults_file(text: &str) -> bool {
    let mut names = text.lines().filter_map(|line| assignment(line.trim()));
    names.any(|(name, _)| ARGUMENTS.iter().any(|(known, _)| name.trim_end_matches('+') == *known))
}

/// Splits `[export] NAME=rest`. The name of an appending assignment ends in `+`.
fn assignment(line: &str) -> Option<(&str, &str)> {
    let (name, rest) = line.strip_prefix("export ").unwrap_or(line).trim_start().split_once('=')?;
    name.trim_end_matches('+').chars().all(is_name_character).then_some((name, rest))
}

const fn is_name_character(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

pub(crate) fn read(source: usize, text: &str) -> Result<Vec<Line>, SpannedError> {
    let mut shell = Shell { text, offset: 0, variables: BTreeMap::new(), budget: FILE_BYTES_MAX };
    for (line, place) in lines(source, text, &['#']) {
        if place.offset < shell.offset {
            continue;
        }
        if let Some((name, rest)) = assignment(line) {
            shell.offset = place.offset + line.len() - rest.len();
            let value = shell.word().map_err(|reason| SpannedError::at(place, reason))?;
            match name.strip_suffix('+') {
                Some(name) => shell.variables.entry(name).or_default().extend(value),
                None => drop(shell.variables.insert(name, value)),
            }
        } else if ["if ", "case ", "-"].iter().any(|start| line.starts_with(start)) {
            return Err(SpannedError::at(place, "this line is not a plain assignment").hint(
                "remove conditions, and keep every flag inside the quotes of IMPALA_*_ARGS",
            ));
        }
    }
    let mut found = Vec::new();
    for (variable, role) in ARGUMENTS {
        let flags = flags(source, &shell.variables.remove(variable).unwrap_or_default())?;
        found.extend(flags.into_iter().map(|line| Line { only: Some(role.to_string()), ..line }));
    }
    // A flag is specific to a daemon only if it has several values.
    let mut values: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for line in &found {
        values.entry(line.key.clone()).or_default().insert(line.value.clone());
    }
    found.iter_mut().filter(|line| values[&line.key].len() == 1).for_each(|line| line.only = None);
    Ok(found)
}

/// Splits a command line into flags of the form `-name`, `-name=value` or `-name value`.
fn flags(source: usize, arguments: &Expanded) -> Result<Vec<Line>, SpannedError> {
    let words = arguments.split(|(c, _)| c.is_whitespace()).filter(|word| !word.is_empty());
    let unquoted = |word: &[(char, usize)]| {
        (String::from_iter(word.iter().map(|(c, _)| c)).replace(['"', '\''], ""), word[0].1)
    };
    let (mut words, mut found) = (words.map(unquoted).peekable(), Vec::new());
    while let Some((mut word, offset)) = words.next() {
        let place = SourcePos { source, offset };
        if let Some((value, _)) =
            words.next_if(|(next, _)| !word.contains('=') && !next.starts_with(['-', '$']))
        {
            word = format!("{word}={value}");
        }
        let lines = read_flags(source, &word).map_err(|error| SpannedError { place, ..error })?;
        found.extend(lines.into_iter().map(|line| Line { place, ..line }));
    }
    Ok(found)
}

struct Shell<'a> {
    text: &'a str,
    offset: usize,
    variables: BTreeMap<&'a str, Expanded>,
    /// The number of characters that expansion may still produce.
    budget: usize,
}

impl Shell<'_> {
    fn next(&mut self) -> Option<(char, usize)> {
        let (c, offset) = (self.text[self.offset..].chars().next()?, self.offset);
        self.offset += c.len_utf8();
        Some((c, offset))
    }

    /// Reads up to the first unquoted space.
    fn word(&mut self) -> Result<Expanded, &'static str> {
        let (mut word, mut quote) = (Vec::new(), None);
        while let Some((c, offset)) = self.next() {
            match (c, quote) {
                (' ' | '\t' | '\n' | ';', None) => break,
                ('"' | '\'', None) => quote = Some(c),
                _ if quote == Some(c) => quote = None,
                ('\\', _) => word.extend(self.next().filter(|(next, _)| *next != '\n')),
                ('$', None | Some('"')) => {
                    let value = self.variable().unwrap_or_else(|| vec![(c, offset)]);
                    let left = self.budget.checked_sub(value.len());
                    self.budget =
                        left.ok_or("the value is too large after variable substitution")?;
                    word.extend(value);
                }
                _ => word.push((c, offset)),
            }
        }
        quote.map_or(Ok(word), |_| Err("the quotation mark of this value is never closed"))
    }

    /// Expands `NAME`, `{NAME}` or `{NAME:-default}` after a `$`. Unknown names stay as written.
    fn variable(&mut self) -> Option<Expanded> {
        let rest = &self.text[self.offset..];
        let inner = rest.strip_prefix('{').unwrap_or(rest);
        let (name, after) =
            inner.split_at(inner.find(|c| !is_name_character(c)).unwrap_or(inner.len()));
        let mut value = self.variables.get(name).cloned();
        let mut length = name.len();
        if rest.starts_with('{') {
            let end = after.find(['}', '$']).filter(|end| after[*end..].starts_with('}'))?;
            if 0 < end {
                let default = after[..end].trim_start_matches(':').strip_prefix(['-', '='])?;
                let default = || default.chars().map(|c| (c, self.offset)).collect();
                value = Some(value.filter(|value| !value.is_empty()).unwrap_or_else(default));
            }
            length += end + 2;
        }
        value.inspect(|_| self.offset += length)
    }
}
