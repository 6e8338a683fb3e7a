//! Explains a TOML syntax error that is due to a character which only looks like ASCII.
//!
//! Word processors, chat programs and Chinese input methods insert such characters, and the
//! parser's own message then describes a mistake that the user cannot see.

use super::diagnostic::{SourcePos, SpannedError};

/// The character's name, and the next step.
fn describe(character: char) -> Option<(&'static str, String)> {
    /// The full-width forms are in the order of ASCII, at this distance from it.
    const FULL_WIDTH_OFFSET: u32 = 0xfee0;
    let use_space = || "replace it with an ordinary space".to_string();
    Some(match character {
        '\u{a0}' | '\u{2007}' | '\u{202f}' => ("a no-break space", use_space()),
        '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' | '\u{ad}' => {
            ("an invisible character", "delete it".to_string())
        }
        '“' | '”' | '„' | '‘' | '’' | '«' | '»' => {
            ("a typographic quotation mark", "replace it with \"".to_string())
        }
        '\u{ff01}'..='\u{ff5e}' => {
            let ascii = char::from_u32(u32::from(character) - FULL_WIDTH_OFFSET)?;
            ("a full-width character", format!("replace it with {ascii}"))
        }
        _ if character.is_whitespace() && !character.is_ascii() => ("a special space", use_space()),
        _ => return None,
    })
}

/// The error for the first such character in the line of a syntax error at `place`.
pub fn lookalike_error(text: &str, place: SourcePos) -> Option<SpannedError> {
    let line_start = text.get(..place.offset)?.rfind('\n').map_or(0, |end| end + 1);
    let line = text[line_start..].lines().next()?;
    let mut open_quote = None;
    let mut is_escaped = false;
    for (at, character) in line.char_indices() {
        // Any character is valid in a string or a comment, and a string may be a secret.
        match (open_quote, character) {
            _ if is_escaped => is_escaped = false,
            (Some('"'), '\\') => is_escaped = true,
            (Some(quote), _) if character == quote => open_quote = None,
            (Some(_), _) => {}
            (None, '"' | '\'') => open_quote = Some(character),
            (None, '#') => break,
            (None, _) => {
                let Some((name, hint)) = describe(character) else { continue };
                let code = u32::from(character);
                let message = format!("invalid TOML: {name} (U+{code:04X}) is outside a string");
                let place = SourcePos { offset: line_start + at, ..place };
                return Some(SpannedError::at(place, message).hint(hint));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use crate::syntax::tree::read_toml;

    #[test]
    fn names_the_character() {
        for (line, name, offset) in [
            ("a =\u{a0}\"x\"", "a no-break space (U+00A0)", 3),
            ("a\u{3000}= 1", "a special space (U+3000)", 1),
            ("a = “x”", "a typographic quotation mark (U+201C)", 4),
            ("a = [\"\\\"\"，2]", "a full-width character (U+FF0C)", 9),
            ("\u{200b}a = 1", "an invisible character (U+200B)", 0),
        ] {
            let error = read_toml(0, &format!("b = 1\n{line}\n")).unwrap_err();
            assert!(error.claim.contains(name), "{error:?}");
            assert_eq!(error.place.offset, "b = 1\n".len() + offset, "{line}");
        }
    }

    #[test]
    fn ignores_strings_and_comments() {
        for line in ["a = \"x\u{a0}y\" z", "a = z # “x”"] {
            let error = read_toml(0, line).unwrap_err();
            assert!(!error.claim.contains("U+"), "{error:?}");
        }
    }
}
