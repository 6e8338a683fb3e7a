//! Parses `keepalived.conf` into nested statements.
//!
//! Follows keepalived 2.3 `lib/parser.c`: a statement ends with its line. Supports quotes, comments
//! and `$NAME=value` definitions, but not includes, `~SEQ`, `~LST` or multi-line definitions.

use std::collections::BTreeMap;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};

/// Keepalived's grammar needs only three levels.
const DEPTH_MAX: usize = 16;

/// A statement and the contents of its block, if any.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Statement {
    pub(crate) words: Vec<String>,
    pub(crate) place: SourcePos,
    pub(crate) children: Vec<Statement>,
}

impl Statement {
    /// The keyword.
    pub(crate) fn key(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }

    /// The last statement in the block with this keyword.
    pub(crate) fn child(&self, key: &str) -> Option<&Statement> {
        self.children.iter().rfind(|child| child.key() == key)
    }

    /// The contents of the nested blocks with this keyword.
    pub(crate) fn entries(&self, key: &'static str) -> impl Iterator<Item = &Statement> {
        self.children.iter().filter(move |child| child.key() == key).flat_map(|list| &list.children)
    }

    /// The arguments after the keyword, joined with spaces.
    pub(crate) fn rest(&self) -> String {
        self.words.get(1..).unwrap_or_default().join(" ")
    }
}

/// Splits a line into tokens, stopping at a comment. Each brace or quoted string is one token.
fn tokenize(line: &str) -> Vec<String> {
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
        let (word, remainder) = rest.split_at(length);
        found.push(word.trim_matches(['"', '\'']).to_string());
        rest = remainder.trim_start();
    }
    found
}

pub(crate) fn read(source: usize, text: &str) -> Result<Vec<Statement>, SpannedError> {
    let mut defined: BTreeMap<String, Vec<String>> = BTreeMap::new();
    // Stack of open blocks, with the file itself at the bottom.
    let mut open = vec![Statement::default()];
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        let place = SourcePos { source, offset: offset + line.len() - line.trim_start().len() };
        offset += line.len();
        let definition = line.trim().strip_prefix('$').and_then(|rest| rest.split_once('='));
        if let Some((name, value)) = definition.filter(|(name, _)| !name.contains([' ', '{'])) {
            defined.insert(name.to_string(), tokenize(value));
            continue;
        }
        let mut statement = Statement { place, ..Statement::default() };
        for word in tokenize(line) {
            match word.as_str() {
                "{" => {
                    let mut opened = std::mem::take(&mut statement);
                    if opened.words.is_empty() {
                        // A brace on its own line belongs to the previous statement.
                        let last = open.last_mut().and_then(|block| block.children.pop());
                        opened = last
                            .ok_or_else(|| SpannedError::at(place, "missing keyword before `{`"))?;
                    }
                    if DEPTH_MAX <= open.len() {
                        return Err(SpannedError::at(place, "blocks are nested too deeply"));
                    }
                    open.push(opened);
                    statement.place = place;
                }
                "}" => {
                    finish_statement(&mut open, std::mem::take(&mut statement));
                    let closed = open.pop().filter(|_| !open.is_empty());
                    let closed =
                        closed.ok_or_else(|| SpannedError::at(place, "a `}` without its `{`"))?;
                    finish_statement(&mut open, closed);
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
            let message = format!("the directive \"{}\" is not supported", shortened(line.trim()));
            return Err(SpannedError::at(place, message)
                .hint("replace this line with the contents of the included files"));
        }
        finish_statement(&mut open, statement);
    }
    match open.as_mut_slice() {
        [file] => Ok(std::mem::take(&mut file.children)),
        [.., last] => Err(SpannedError::at(last.place, "a `{` without its `}`")),
        [] => Ok(Vec::new()),
    }
}

/// Appends a complete statement to the innermost open block.
fn finish_statement(open: &mut [Statement], statement: Statement) {
    if !statement.words.is_empty()
        && let Some(block) = open.last_mut()
    {
        block.children.push(statement);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(statements: &[Statement]) -> String {
        let one = |statement: &Statement| match statement.children.is_empty() {
            true => statement.words.join(" "),
            false => format!("{} ({})", statement.words.join(" "), render(&statement.children)),
        };
        statements.iter().map(one).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn statement_ends_at_newline_or_brace() {
        let text = "$PRIO=150 ! ours\nvrrp_instance VI_1 {\n  priority $PRIO # most\n\
                    virtual_ipaddress { 10.0.0.1/24 }\n  notify \"/bin/x {a}\" root\n}\n\
                    virtual_server 10.0.0.1 9083\n{\n  delay_loop 6\n}\n";
        let expected = "vrrp_instance VI_1 (priority 150; virtual_ipaddress (10.0.0.1/24); \
                        notify /bin/x {a} root); virtual_server 10.0.0.1 9083 (delay_loop 6)";
        assert_eq!(render(&read(0, text).expect("it can be read")), expected);
        assert_eq!(render(&read(0, "$A=1 2\nx ${A}\n").expect("it can be read")), "x 1 2");
    }

    #[test]
    fn rejects_unbalanced_braces_and_includes() {
        for invalid in ["a {\n", "}\n", "{\n", "include /etc/keepalived/conf.d/*.conf\n"] {
            assert!(read(0, invalid).is_err(), "{invalid}");
        }
        assert!(read(0, &"a {\n".repeat(100_000)).is_err());
    }
}
