//! Blocks: the words of keepalived.conf, and what stands in whose braces.
//!
//! Here: words, quotes, comments, definitions (`$NAME=words`).
//! Never here: what a keyword means (`keepalived`); files that name other files.
//! Modelled on: keepalived 2.3 `lib/parser.c`: a statement ends with its line.
//! Left out: `~SEQ`, `~LST`, definitions of several lines.

use std::collections::BTreeMap;

use super::super::complaint::{Place, Wrong, shortened};

/// Upstream nests three deep.
const DEPTH_MAX: usize = 16;

/// A statement, with what stands in its braces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Statement {
    pub(super) words: Vec<String>,
    pub(super) place: Place,
    pub(super) inside: Vec<Statement>,
}

impl Statement {
    /// The keyword.
    pub(super) fn key(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }

    /// All that stands behind it on its line.
    pub(super) fn rest(&self) -> String {
        self.words.get(1..).unwrap_or_default().join(" ")
    }
}

/// The words of a line up to a comment. Braces are words; what is quoted is one.
fn words(line: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut rest = line.trim_start();
    while let Some(first) = rest.chars().next() {
        let ends = |next: char| next.is_whitespace() || "{}#!".contains(next);
        let length = match first {
            '#' | '!' => break,
            '{' | '}' => 1,
            '"' | '\'' => rest[1..].find(first).map_or(rest.len(), |at| at + 2),
            '$' if rest.starts_with("${") => rest.find('}').map_or(rest.len(), |at| at + 1),
            _ => rest.find(ends).unwrap_or(rest.len()),
        };
        let (word, behind) = rest.split_at(length);
        found.push(word.trim_matches(['"', '\'']).to_string());
        rest = behind.trim_start();
    }
    found
}

/// Reads a file.
pub(super) fn read(source: usize, text: &str) -> Result<Vec<Statement>, Wrong> {
    let mut defined: BTreeMap<String, Vec<String>> = BTreeMap::new();
    // The file, and the blocks that are open.
    let mut open = vec![Statement::default()];
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        let place = Place { source, offset: offset + line.len() - line.trim_start().len() };
        offset += line.len();
        let definition = line.trim().strip_prefix('$').and_then(|rest| rest.split_once('='));
        if let Some((name, value)) = definition.filter(|(name, _)| !name.contains([' ', '{'])) {
            defined.insert(name.to_string(), words(value));
            continue;
        }
        let mut statement = Statement { place, ..Statement::default() };
        for word in words(line) {
            match word.as_str() {
                "{" => {
                    let mut opened = std::mem::take(&mut statement);
                    if opened.words.is_empty() {
                        // It stands on a line of its own.
                        let last = open.last_mut().and_then(|block| block.inside.pop());
                        opened =
                            last.ok_or_else(|| Wrong::at(place, "missing keyword before `{`"))?;
                    }
                    if DEPTH_MAX <= open.len() {
                        return Err(Wrong::at(place, "blocks are nested too deeply"));
                    }
                    open.push(opened);
                    statement.place = place;
                }
                "}" => {
                    end(&mut open, std::mem::take(&mut statement));
                    let closed = open.pop().filter(|_| !open.is_empty());
                    let closed = closed.ok_or_else(|| Wrong::at(place, "a `}` without its `{`"))?;
                    end(&mut open, closed);
                    statement.place = place;
                }
                _ => {
                    let name = word.strip_prefix('$').map(|name| name.trim_matches(['{', '}']));
                    match name.and_then(|name| defined.get(name)) {
                        Some(words) => statement.words.extend(words.iter().cloned()),
                        None => statement.words.push(word),
                    }
                }
            }
        }
        if statement.key().starts_with("include") {
            let claim = format!("the directive \"{}\" is not supported", shortened(line.trim()));
            return Err(Wrong::at(place, claim)
                .hint("replace this line with the contents of the included files"));
        }
        end(&mut open, statement);
    }
    match open.as_mut_slice() {
        [file] => Ok(std::mem::take(&mut file.inside)),
        [.., last] => Err(Wrong::at(last.place, "a `{` without its `}`")),
        [] => Ok(Vec::new()),
    }
}

/// A statement is whole: it belongs to the innermost block.
fn end(open: &mut [Statement], statement: Statement) {
    if !statement.words.is_empty()
        && let Some(block) = open.last_mut()
    {
        block.inside.push(statement);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(statements: &[Statement]) -> String {
        let one = |statement: &Statement| match statement.inside.is_empty() {
            true => statement.words.join(" "),
            false => format!("{} ({})", statement.words.join(" "), shown(&statement.inside)),
        };
        statements.iter().map(one).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn a_statement_ends_with_its_line_or_a_brace() {
        let text = "$PRIO=150 ! ours\nvrrp_instance VI_1 {\n  priority $PRIO # most\n\
                    virtual_ipaddress { 10.0.0.1/24 }\n  notify \"/bin/x {a}\" root\n}\n\
                    virtual_server 10.0.0.1 9083\n{\n  delay_loop 6\n}\n";
        let expected = "vrrp_instance VI_1 (priority 150; virtual_ipaddress (10.0.0.1/24); \
                        notify /bin/x {a} root); virtual_server 10.0.0.1 9083 (delay_loop 6)";
        assert_eq!(shown(&read(0, text).expect("it can be read")), expected);
        assert_eq!(shown(&read(0, "$A=1 2\nx ${A}\n").expect("it can be read")), "x 1 2");
    }

    #[test]
    fn braces_come_in_pairs_and_no_other_file_is_read() {
        for wrong in ["a {\n", "}\n", "{\n", "include /etc/keepalived/conf.d/*.conf\n"] {
            assert!(read(0, wrong).is_err(), "{wrong}");
        }
        assert!(read(0, &"a {\n".repeat(100_000)).is_err());
    }
}
