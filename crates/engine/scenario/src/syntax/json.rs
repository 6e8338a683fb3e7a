//! Parses strict JSON (RFC 8259) into the scenario tree.
//!
//! `serde_json` is not used for the structure because it does not keep source positions.

use super::diagnostic::{SourcePos, SpannedError};
use super::tree::{Entry, Node, Table, Value};

/// Deeper nesting is refused: no scenario needs it.
const DEPTH_MAX: usize = 64;

struct Reader<'a> {
    source: usize,
    text: &'a str,
    offset: usize,
}

/// Parses a JSON document whose root is an object.
///
/// # Errors
/// Returns the first syntax error.
pub fn read_json(source: usize, text: &str) -> Result<Node, SpannedError> {
    let mut reader = Reader { source, text, offset: 0 };
    reader.skip_whitespace();
    if reader.peek() != Some(b'{') {
        return Err(reader.expected("an object in braces"));
    }
    let root = reader.node(0)?;
    reader.skip_whitespace();
    match reader.peek() {
        None => Ok(root),
        Some(_) => Err(reader.expected("the end of the file after the object")),
    }
}

/// Parses a sequence of objects, such as JSON Lines. Blank lines are ignored.
///
/// # Errors
/// Returns the first syntax error.
pub fn read_json_lines(source: usize, text: &str) -> Result<Vec<Node>, SpannedError> {
    let mut reader = Reader { source, text, offset: 0 };
    let mut found = Vec::new();
    loop {
        reader.skip_whitespace();
        match reader.peek() {
            None => return Ok(found),
            Some(b'{') => found.push(reader.node(0)?),
            Some(_) => return Err(reader.expected("an object in braces")),
        }
    }
}

impl Reader<'_> {
    fn node(&mut self, depth: usize) -> Result<Node, SpannedError> {
        let place = self.place();
        if depth > DEPTH_MAX {
            return Err(SpannedError::at(place, format!("nested deeper than {DEPTH_MAX} levels")));
        }
        let value = match self.peek() {
            Some(b'{') => self.object(depth)?,
            Some(b'[') => self.array(depth)?,
            Some(b'"') => Value::Text(self.string()?),
            Some(b'-' | b'0'..=b'9') => self.number()?,
            Some(_) | None => self.keyword()?,
        };
        Ok(Node { place, value })
    }

    fn object(&mut self, depth: usize) -> Result<Value, SpannedError> {
        self.offset += 1;
        let mut table = Table::new();
        if self.closed(b'}') {
            return Ok(Value::Table(table));
        }
        loop {
            self.skip_whitespace();
            let place = self.place();
            if self.peek() != Some(b'"') {
                return Err(self.expected("a name in double quotes"));
            }
            let name = self.string()?;
            self.skip_whitespace();
            if self.peek() != Some(b':') {
                return Err(self.expected("a colon"));
            }
            self.offset += 1;
            self.skip_whitespace();
            let node = self.node(depth + 1)?;
            if table.insert(name.clone(), Entry { place, node }).is_some() {
                return Err(SpannedError::at(
                    place,
                    format!("duplicate key \"{name}\"; remove one"),
                ));
            }
            if self.closed(b'}') {
                return Ok(Value::Table(table));
            }
            self.comma("a comma or a closing brace")?;
        }
    }

    fn array(&mut self, depth: usize) -> Result<Value, SpannedError> {
        self.offset += 1;
        let mut list = Vec::new();
        if self.closed(b']') {
            return Ok(Value::List(list));
        }
        loop {
            self.skip_whitespace();
            list.push(self.node(depth + 1)?);
            if self.closed(b']') {
                return Ok(Value::List(list));
            }
            self.comma("a comma or a closing bracket")?;
        }
    }

    fn string(&mut self) -> Result<String, SpannedError> {
        let place = self.place();
        let bytes = self.text.as_bytes();
        let mut end = self.offset + 1;
        while let Some(byte) = bytes.get(end) {
            match byte {
                b'\\' => end += 2,
                b'"' => break,
                _ => end += 1,
            }
        }
        let literal = self.text.get(self.offset..=end).unwrap_or_default();
        self.offset = (end + 1).min(self.text.len());
        serde_json::from_str(literal)
            .map_err(|_| SpannedError::at(place, "expected a valid JSON string in double quotes"))
    }

    fn number(&mut self) -> Result<Value, SpannedError> {
        let place = self.place();
        let rest = &self.text[self.offset..];
        let is_number = |c: char| c.is_ascii_digit() || "+-.eE".contains(c);
        let literal = &rest[..rest.find(|c| !is_number(c)).unwrap_or(rest.len())];
        self.offset += literal.len();
        match serde_json::from_str::<serde_json::Number>(literal) {
            Ok(_) => Ok(Value::Number(literal.to_string())),
            Err(_) => Err(SpannedError::at(place, "expected a valid JSON number")),
        }
    }

    fn keyword(&mut self) -> Result<Value, SpannedError> {
        for (keyword, value) in [("true", Value::Flag(true)), ("false", Value::Flag(false))] {
            if self.text[self.offset..].starts_with(keyword) {
                self.offset += keyword.len();
                return Ok(value);
            }
        }
        if self.text[self.offset..].starts_with("null") {
            return Err(
                SpannedError::at(self.place(), "null is not supported").hint("omit the field")
            );
        }
        Err(self.expected("a value"))
    }

    fn closed(&mut self, by: u8) -> bool {
        self.skip_whitespace();
        let closed = self.peek() == Some(by);
        self.offset += usize::from(closed);
        closed
    }

    fn comma(&mut self, expected: &str) -> Result<(), SpannedError> {
        if self.peek() != Some(b',') {
            return Err(self.expected(expected));
        }
        self.offset += 1;
        Ok(())
    }

    fn skip_whitespace(&mut self) {
        let rest = &self.text.as_bytes()[self.offset..];
        self.offset += rest.iter().take_while(|byte| b" \t\r\n".contains(byte)).count();
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.offset).copied()
    }

    const fn place(&self) -> SourcePos {
        SourcePos { source: self.source, offset: self.offset }
    }

    fn expected(&self, what: &str) -> SpannedError {
        SpannedError::at(self.place(), format!("invalid JSON: expected {what}"))
    }
}

#[cfg(test)]
mod tests {
    use super::super::tree::read_toml;
    use super::*;

    #[test]
    fn json_and_toml_give_same_tree() {
        let json = r#"{ "a": [1, 2.5, true], "b": { "c.d": "x\n\u00e4" } }"#;
        let toml = "a = [1, 2.5, true]\n[b]\n\"c.d\" = \"x\\nä\"\n";
        let (json, toml) = (read_json(0, json).unwrap(), read_toml(0, toml).unwrap());
        assert_eq!(json.canonical(), toml.canonical());
    }

    #[test]
    fn tracks_json_source_positions() {
        let root = read_json(3, "{\n  \"a\": [7]\n}").unwrap();
        let seven = &root.get("a").unwrap().list().unwrap()[0];
        assert_eq!(seven.place, SourcePos { source: 3, offset: 10 });
        let offsets =
            [("{", 1), ("{\"a\" 1}", 5), ("{\"a\": nul}", 6), ("{\"a\": \"\\q\"}", 6), ("", 0)];
        for (text, offset) in offsets {
            assert_eq!(read_json(0, text).unwrap_err().place.offset, offset, "{text}");
        }
        let deep = format!("{{\"a\": {}", "[".repeat(10_000));
        assert_eq!(read_json(0, &deep).unwrap_err().claim, "nested deeper than 64 levels");
    }
}
