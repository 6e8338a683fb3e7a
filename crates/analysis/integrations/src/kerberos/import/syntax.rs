//! Parses the profile format of `krb5.conf`, and its durations.

use hadr_import::formats::lines::{Line, first_words, lines};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};

const DEPTH_MAX: usize = 8;

/// A `key = value` line. An include directive has the key `include` and no section.
pub(super) struct Relation<'a> {
    /// The section, then the enclosing subsections.
    pub(super) path: Vec<&'a str>,
    pub(super) line: Line,
}

pub(super) fn is_krb5_conf(text: &str) -> bool {
    let has = |section| text.lines().any(|line| line.trim_start().starts_with(section));
    // kdc.conf also has [realms], and some vendors put [kdcdefaults] in the client's file.
    let lists_kdc = || first_words(text).any(|key| key == "kdc");
    has("[libdefaults]") || has("[realms]") && (!has("[kdcdefaults]") || lists_kdc())
}

/// Whether the file names a realm or KDC, unlike the one that a distribution installs.
pub(super) fn is_configured(text: &str) -> bool {
    first_words(text).any(|key| ["kdc", "default_realm"].contains(&key))
}

pub(super) fn parse(source: usize, text: &str) -> Result<Vec<Relation<'_>>, SpannedError> {
    let (mut relations, mut path, mut opened) = (Vec::new(), Vec::new(), Vec::<SourcePos>::new());
    let mut rest = lines(source, text, &['#', ';']).into_iter().peekable();
    while let Some((line, place)) = rest.next() {
        let error = |message: &str, hint: &str| Err(SpannedError::at(place, message).hint(hint));
        let line =
            line.split(" #").flat_map(|part| part.split("\t#")).next().unwrap_or(line).trim();
        if let Some(header) = line.strip_prefix('[') {
            let Some((name, _)) = header.split_once(']') else {
                return error("a section without its `]`", "write it like [libdefaults]");
            };
            if !opened.is_empty() {
                break;
            }
            path = vec![name.trim()];
        } else if line.starts_with('}') {
            if opened.pop().is_none() {
                return error("a `}` without its `{`", "remove it");
            }
            path.pop();
        } else if matches!(
            line.split_whitespace().next(),
            Some("include" | "includedir" | "module")
        ) && !line.contains('=')
        {
            relations.push(Relation { path: Vec::new(), line: Line::new("include", "", place) });
        } else if let Some((key, value)) = line.split_once('=') {
            let (key, value) = (key.trim().trim_end_matches('*'), value.trim());
            if path.is_empty() {
                return error("a setting before the first section", "add [libdefaults] above it");
            }
            if value == "{" || value.is_empty() && rest.next_if(|(next, _)| *next == "{").is_some()
            {
                if DEPTH_MAX < path.len() {
                    return error("subsections are nested too deeply", "close each with `}`");
                }
                path.push(key);
                opened.push(place);
            } else if value.starts_with('{') {
                return error("text follows `{`", "put each setting and the `}` on its own line");
            } else {
                relations.push(Relation {
                    path: path.clone(),
                    line: Line::new(key, value.trim_matches(['"', '\'']), place),
                });
            }
        } else if !path.is_empty() {
            return error("expected `key = value`", "add the `=`, or start a comment with #");
        }
    }
    match opened.pop() {
        Some(place) => Err(SpannedError::at(place, "a `{` without its `}`")
            .hint("close it before the next section")),
        None => Ok(relations),
    }
}

/// Converts `36000`, `10:00`, `10:00:00` or `1d 2h 3m 4s` to seconds.
pub(super) fn seconds(text: &str) -> Option<u32> {
    let add = |sum: u32, number: &str, unit| {
        sum.checked_add(number.trim().parse::<u32>().ok()?.checked_mul(unit)?)
    };
    if text.is_empty() || text.contains(':') {
        return text
            .splitn(3, ':')
            .zip([3_600, 60, 1])
            .try_fold(0, |sum, (number, unit)| add(sum, number, unit));
    }
    let units = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];
    text.to_lowercase().split_inclusive(char::is_alphabetic).try_fold(0, |sum, part| {
        let found =
            units.iter().find_map(|(letter, unit)| Some((part.strip_suffix(*letter)?, *unit)));
        let (number, unit) = found.unwrap_or((part, 1));
        add(sum, number, unit)
    })
}
