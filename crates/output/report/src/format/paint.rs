//! Terminal colours and bars.
//!
//! The CLI decides whether colour is enabled (see <https://no-color.org>).

use anstyle::{AnsiColor, Style};

/// The semantic style of a piece of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ink {
    /// A heading.
    Strong,
    /// Secondary information.
    Faint,
    /// A failure.
    Bad,
    /// A success.
    Good,
    /// A warning or an uncertain result.
    Doubt,
}

/// Applies terminal styles when colour is enabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paint {
    /// Whether escape sequences are written.
    pub colour: bool,
}

impl Paint {
    /// Plain text.
    pub const PLAIN: Paint = Paint { colour: false };

    /// Returns `text` in the given style.
    pub fn with(self, ink: Ink, text: &str) -> String {
        if !self.colour || text.is_empty() {
            return text.to_owned();
        }
        let style = match ink {
            Ink::Strong => Style::new().bold(),
            Ink::Faint => Style::new().dimmed(),
            Ink::Bad => AnsiColor::Red.on_default().bold(),
            Ink::Good => AnsiColor::Green.on_default(),
            Ink::Doubt => AnsiColor::Yellow.on_default(),
        };
        format!("{style}{text}{style:#}")
    }
}

/// Draws `part / whole` as a bar of at most `width` columns, in steps of an eighth of a column.
pub fn bar(part: u64, whole: u64, width: u64) -> String {
    const EIGHTHS: [&str; 8] = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];
    let eighths = u128::from(part) * u128::from(width * 8) / u128::from(whole.max(1));
    let eighths =
        usize::try_from(eighths).unwrap_or(0).min(usize::try_from(width * 8).unwrap_or(0));
    let shown = eighths.max(usize::from(0 < part));
    format!("{}{}", "█".repeat(shown / 8), EIGHTHS[shown % 8])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_are_proportional_with_minimum_width() {
        assert_eq!(bar(1, 2, 4), "██");
        assert_eq!(bar(1, 1_000_000, 4), "▏");
        assert_eq!(bar(0, 5, 4), "");
        assert_eq!(bar(9, 5, 4), "████");
    }
}
