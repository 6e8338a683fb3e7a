//! Reads times and booleans as spreadsheets of different locales write them.

use hadr_scenario::syntax::tree::Value;

const EMPTY: [&str; 10] = ["", "-", "–", "—", "n/a", "#n/a", "na", "nan", "null", "?"];
const TRUE: [&str; 9] = ["true", "yes", "y", "1", "wahr", "vrai", "verdadero", "vero", "是"];
const FALSE: [&str; 8] = ["false", "no", "n", "0", "falsch", "faux", "falso", "否"];

/// Whether the cell says that nothing was measured.
pub(super) fn is_empty(cell: &str) -> bool {
    EMPTY.iter().any(|word| cell.eq_ignore_ascii_case(word))
}

/// Whether the cell only states that its column is in seconds.
pub(super) fn is_unit(cell: &str) -> bool {
    ["s", "sec", "seconds"].contains(&cell.trim_matches(['(', ')', '[', ']']))
}

/// Returns a boolean, or else the text.
pub(super) fn flag(cell: &str) -> Value {
    let is = |words: &[&str]| words.iter().any(|word| cell.eq_ignore_ascii_case(word));
    if is(&TRUE) || is(&FALSE) { Value::Flag(is(&TRUE)) } else { Value::Text(cell.to_string()) }
}

/// Removes the unit, and the apostrophe with which a spreadsheet marks a number as text.
fn bare(cell: &str) -> &str {
    cell.strip_suffix('s').unwrap_or(cell).trim_start_matches(['\'', '+']).trim()
}

/// Whether the text could be an integer with thousands separators, such as `1,234`.
fn is_grouped(number: &str, separators: &[char]) -> bool {
    let Some((first, rest)) = number.split_once(separators) else { return false };
    let are_digits = |group: &str| group.bytes().all(|byte| byte.is_ascii_digit());
    (1..=3).contains(&first.len())
        && !first.starts_with('0')
        && rest.split(separators).all(|group| group.len() == 3 && are_digits(group))
}

/// Returns the decimal mark of a number, if it has one that cannot separate thousands.
pub(super) fn decimal_mark(cell: &str) -> Option<char> {
    let mark = cell.chars().rfind(|mark| ['.', ','].contains(mark))?;
    (!is_grouped(bare(cell), &[mark])).then_some(mark)
}

/// Returns seconds with a decimal point, or else the text. `usual` is the file's decimal mark.
///
/// # Errors
/// Fails if the number has two readings.
pub(super) fn time(cell: &str, usual: char) -> Result<Value, String> {
    if cell.eq_ignore_ascii_case("never") {
        return Ok(Value::Text("never".to_string()));
    }
    let (number, mark) = (bare(cell), decimal_mark(cell).unwrap_or(usual));
    let other = if mark == '.' { ',' } else { '.' };
    if is_grouped(number, &[other]) {
        return Err(format!(
            "'{other}' could be a decimal mark or a thousands separator; write decimals with \
             '{mark}', and no thousands separators"
        ));
    }
    let separators = [other, ' ', '\u{a0}', '\u{202f}', '\''];
    let whole = number.split(mark).next().unwrap_or_default();
    let separators: &[char] = if is_grouped(whole, &separators) { &separators } else { &[] };
    Ok(match number.replace(separators, "").replace(mark, ".").parse::<f64>() {
        Ok(seconds) if 0.0 <= seconds => Value::Number(format!("{seconds:e}")),
        Ok(_) | Err(_) => Value::Text(cell.to_string()),
    })
}
