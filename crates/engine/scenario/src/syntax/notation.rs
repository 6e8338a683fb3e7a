//! Reads the numbers of quantities, and explains those whose notation differs between countries,
//! such as `1.200 km` or `2,5 PB`.
//!
//! A point always starts the decimals, and a comma always separates thousands. Accepting decimal
//! commas as well would invite `1,250 PB`, which could not be told from a grouped number.

use super::diagnostic::shortened;

/// Characters that separate groups of digits in some countries.
const GROUP_MARKS: [char; 5] = [' ', '\u{a0}', '\u{202f}', '\'', '’'];

/// The text after a leading number, and that number without its separators. Commas count only
/// between groups of three digits, because `1,5` is a decimal in many countries.
pub fn split_number(text: &str) -> Option<(&str, String)> {
    let text = text.trim();
    let end = text.find(|c: char| !c.is_ascii_digit() && !".,_+".contains(c)).unwrap_or(text.len());
    let (number, rest) = text.split_at(end);

    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let is_grouped = whole.split(',').skip(1).all(|group| group.len() == 3)
        && !whole.starts_with(',')
        && !whole.starts_with("0,")
        && !fraction.contains(',');
    is_grouped.then(|| (rest.trim_start(), number.replace([',', '_'], "")))
}

/// Splits a quantity into its terms, each a number and the text after it: `1h 30 min` has two.
fn terms(text: &str) -> Vec<(&str, &str)> {
    let is_digit = |c: char| c.is_ascii_digit();
    let is_in_number = |c: char| is_digit(c) || ".,_".contains(c) || GROUP_MARKS.contains(&c);
    let mut terms = Vec::new();
    let mut rest = text.trim();
    while rest.starts_with(is_digit) {
        let (number, tail) = rest.split_at(rest.find(|c| !is_in_number(c)).unwrap_or(rest.len()));
        let (unit, next) = tail.split_at(tail.find(is_digit).unwrap_or(tail.len()));
        terms.push((number.trim_end(), unit.trim_end()));
        rest = next;
    }
    terms
}

/// Writes decimals so that they cannot be taken for a group of thousands.
fn plain_decimal(whole: &str, decimals: &str) -> String {
    match decimals.trim_end_matches('0') {
        "" => whole.to_owned(),
        three if three.len() == 3 && whole != "0" => format!("{whole}.{three}0"),
        decimals => format!("{whole}.{decimals}"),
    }
}

/// The readings of a term that has two, with that of the documented notation first.
fn readings(number: &str, unit: &str) -> Option<[String; 2]> {
    // No percentage or factor is in the thousands.
    if !unit.starts_with(char::is_alphabetic) || unit == "x" {
        return None;
    }
    // In capitals throughout, the B does not show that bytes are meant.
    if let Some(prefix) = unit.strip_suffix("BPS") {
        return Some([format!("{number} {prefix}bit/s"), format!("{number} {prefix}B/s")]);
    }

    let (whole, last) = number.split_once(['.', ','])?;
    let could_be_group = last.len() == 3 && last.chars().all(|c| c.is_ascii_digit());
    if !could_be_group || whole.starts_with('0') {
        return None;
    }
    let decimal = format!("{} {unit}", plain_decimal(whole, last));
    let grouped = format!("{whole}{last} {unit}");
    let starts_like_groups = whole.len() <= 3;
    match (number.contains('.'), starts_like_groups) {
        (true, true) => Some([decimal, grouped]),
        (false, false) => Some([grouped, decimal]),
        // `1200.500` and `1,200` are the documented forms.
        (true, false) | (false, true) => None,
    }
}

/// Names both readings of a quantity that its writer may have meant differently.
pub fn ambiguity(text: &str) -> Option<String> {
    ambiguity_among(text, |_| true)
}

/// The same, but only for a number with a comma.
pub(super) fn ambiguous_comma(text: &str) -> Option<String> {
    ambiguity_among(text, |number| number.contains(','))
}

fn ambiguity_among(text: &str, is_suspect: fn(&str) -> bool) -> Option<String> {
    let mut suspects = terms(text).into_iter().filter(|(number, _)| is_suspect(number));
    let [first, other] = suspects.find_map(|(number, unit)| readings(number, unit))?;
    let [text, first, other] = [text.trim(), &first, &other].map(shortened);
    Some(format!("\"{text}\" could mean {first} or {other}; write the one you mean"))
}

/// The advice for a number with a decimal comma, or with other marks between its groups.
fn respelling(number: &str) -> Option<String> {
    let digits = |part: &str| part.replace(|c: char| !c.is_ascii_digit(), "");
    if let Some((whole, decimals)) = number.split_once(',')
        && !decimals.contains([',', '.'])
        // Otherwise the comma separates thousands.
        && (decimals.len() != 3 || whole == "0" || whole != digits(whole))
    {
        let standard = plain_decimal(&digits(whole), &digits(decimals));
        return Some(format!(
            "decimals follow a point, not a comma: write {}",
            shortened(&standard)
        ));
    }

    let has_points_as_marks =
        1 < number.matches('.').count() && number.split('.').skip(1).all(|group| group.len() == 3);
    let joined = if has_points_as_marks { digits(number) } else { number.replace(GROUP_MARKS, "") };
    (joined != number)
        .then(|| format!("only commas may separate thousands: write {}", shortened(&joined)))
}

/// That advice for the first number of a quantity that needs it.
pub(super) fn misspelled_number(text: &str) -> Option<String> {
    terms(text).into_iter().find_map(|(number, _)| respelling(number))
}

/// Why a quantity was refused, if its notation is the cause. `is_readable` tells whether a text
/// has a valid number and unit, whatever its size.
pub fn refusal_cause(text: &str, is_readable: impl Fn(&str) -> bool) -> Option<String> {
    if is_readable(text) {
        // It is out of range, which the other reading may not be.
        return ambiguity(text);
    }
    terms(text).into_iter().find_map(|(number, unit)| {
        let is_unknown = !unit.is_empty() && !is_readable(&format!("1 {unit}"));
        let unknown_unit = || format!("\"{}\" is not such a unit", shortened(unit));
        respelling(number).or_else(|| is_unknown.then(unknown_unit))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_both_readings() {
        for (text, readings) in [
            ("1.200 km", "1.2 km or 1200 km"),
            ("2.500TB", "2.5 TB or 2500 TB"),
            ("1.125 GB/s", "1.1250 GB/s or 1125 GB/s"),
            ("12345,678 GB", "12345678 GB or 12345.6780 GB"),
            ("1h 1.000 s", "1 s or 1000 s"),
            ("10 GBPS", "10 Gbit/s or 10 GB/s"),
        ] {
            let message = ambiguity(text).expect(text);
            assert!(message.contains(readings), "{message}");
        }
    }

    #[test]
    fn clear_quantities_have_one_reading() {
        let numbers = ["1,200", "1.2", "0.125", "1.1250", "1200.500", "1,200.500", "1,200,000"];
        for text in numbers.map(|number| format!("{number} km")) {
            assert_eq!(ambiguity(&text), None);
        }
        assert_eq!(["2.125%", "1.375x", "1.375", "any"].map(ambiguity), [None, None, None, None]);
    }
}
