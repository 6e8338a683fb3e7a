//! Formats text for people. Every layer that writes a sentence uses these forms.

mod duration;

pub use duration::{exact, rounded};

/// Columns of a terminal screen.
pub const WIDTH: usize = 100;

/// Wraps `text` after `prefix`, with a hanging indent. A number stays with its unit.
pub fn paragraph(prefix: &str, text: &str) -> String {
    let indent = prefix.chars().count();
    let mut lines: Vec<String> = Vec::new();
    let words = Vec::from_iter(text.split(' '));
    for words in words.chunk_by(|word, _| word.ends_with(|last: char| last.is_ascii_digit())) {
        let word = words.join(" ");
        match lines.last_mut() {
            Some(line) if indent + line.chars().count() + word.chars().count() < WIDTH => {
                line.extend([" ", &word]);
            }
            _ => lines.push(word),
        }
    }
    format!("{prefix}{}\n", lines.join(&format!("\n{:indent$}", "")))
}
