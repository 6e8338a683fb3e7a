//! Check, as text: what is wrong, what will happen, what to write instead.
//!
//! Here: one paragraph a finding, the gravest first; what may not be lost together; the sum.
//! Never here: an opinion that the check does not have.
//! Modelled on: rustc's diagnostics; this program's own `run`.

use super::paint::{Ink, Paint};
use super::run_text::plural;
use crate::check::cuts::Cut;
use crate::check::{Checked, Finding, Goal, Proof, Severity};

/// Nothing is wider, values of the operator's excepted.
const WIDTH: usize = 100;
/// Where texts begin.
const INDENT: usize = 11;

/// The whole page. `title` says what was looked at.
pub fn check(checked: &Checked, title: &str, paint: Paint) -> String {
    let mut page = format!("{}\n{}\n", paint.with(Ink::Strong, title), checked.design);
    for finding in &checked.findings {
        page.push('\n');
        page.push_str(&paragraph(finding, paint));
    }
    page.push_str(&goals(&checked.goals, paint));
    page.push('\n');
    page.push_str(&sum(checked, paint));
    page
}

/// `lethal`, as it is printed.
pub const fn word(severity: Severity) -> &'static str {
    match severity {
        Severity::Lethal => "lethal",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

const fn ink(severity: Severity) -> Ink {
    match severity {
        Severity::Lethal => Ink::Bad,
        Severity::Warning => Ink::Doubt,
        Severity::Note => Ink::Faint,
    }
}

fn paragraph(finding: &Finding, paint: Paint) -> String {
    let rule = finding.rule;
    let severity = format!("{:<INDENT$}", word(rule.severity));
    let id = paint.with(Ink::Faint, &format!("({})", rule.id));
    let (severity, title) =
        (paint.with(ink(rule.severity), &severity), paint.with(Ink::Strong, rule.title));
    let mut text = format!("{severity}{title} {id}\n");
    if let Some(at) = &finding.at {
        let place = format!("{}:{}", at.file, at.line);
        match &finding.wrote {
            Some(wrote) => {
                text.push_str(&row("written", &format!("{place}: {wrote}"), Lines::AsTheyAre));
            }
            None => text.push_str(&row("beside", &place, Lines::AsTheyAre)),
        }
    }
    text.push_str(&row("then", &finding.consequence, Lines::Wrapped));
    let sentence = !finding.instead.contains(" = ");
    let lines = if sentence { Lines::Wrapped } else { Lines::AsTheyAre };
    text.push_str(&row("instead", &finding.instead, lines));
    if let Some(proof) = &finding.proof {
        text.push_str(&row("shown", &shown(finding, proof), Lines::Wrapped));
    }
    if let Some(outcome) = finding.rule.tried() {
        text.push_str(&row("tried", &format!("on the real thing: {outcome}."), Lines::Wrapped));
    }
    text
}

/// What a drill showed, in sentences.
pub(super) fn shown(finding: &Finding, proof: &Proof) -> String {
    let injury = finding.drill.as_ref().map_or("", |drill| drill.injury.as_str());
    let mut text = format!("{injury}: {}.", proof.as_written.what);
    match (&proof.with_advice, &proof.with_all) {
        (_, Some(told)) => text.push_str(&format!(" With all changes: {}.", told.what)),
        (Some(told), None) => text.push_str(&format!(" With the change: {}.", told.what)),
        (None, None) => {}
    }
    if !proof.holds() {
        text.push_str(" THIS SHOWS NOTHING: a bug of the check.");
    }
    text
}

/// How the lines of a text are kept.
#[derive(Clone, Copy)]
enum Lines {
    /// Sentences.
    Wrapped,
    /// Settings, one a line; what has no key goes on with the value above.
    AsTheyAre,
}

fn row(label: &str, text: &str, lines: Lines) -> String {
    let lines = match lines {
        Lines::Wrapped => wrapped(text, WIDTH - INDENT),
        Lines::AsTheyAre => {
            let below = text.split_once(" = ").map_or(0, |(key, _)| key.chars().count() + 3);
            let lines = text.lines().map(str::trim).enumerate();
            let indent = |at, line: &str| if at == 0 || line.contains(" = ") { 0 } else { below };
            lines.map(|(at, line)| format!("{}{line}", " ".repeat(indent(at, line)))).collect()
        }
    };
    let mut text = String::new();
    for (at, line) in lines.iter().enumerate() {
        let label = if at == 0 { label } else { "" };
        text.push_str(format!("  {label:<width$}{line}", width = INDENT - 2).trim_end());
        text.push('\n');
    }
    text
}

/// Words in lines of at most `width` characters, unless one word is longer.
fn wrapped(text: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= width => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_string()),
        }
    }
    lines
}

/// Each cut once, with all that it ends.
fn goals(goals: &[Goal], paint: Paint) -> String {
    let mut rows: Vec<(String, &Cut)> = Vec::new();
    for goal in goals {
        let of = goal.of.as_ref().map_or(String::new(), |of| format!(" of {of}"));
        let name = format!("{}{of}", goal.name);
        for cut in &goal.cuts {
            match rows.iter_mut().find(|(_, known)| *known == cut) {
                Some((names, _)) => names.push_str(&format!(", {name}")),
                None => rows.push((name.clone(), cut)),
            }
        }
    }
    let Some(widest) = rows.iter().map(|(names, _)| names.chars().count()).max() else {
        return String::new();
    };
    rows.sort_by(|one, other| one.0.cmp(&other.0).reverse());
    let mut text = format!("\n{}\n", paint.with(Ink::Strong, "lost together, these end"));
    let mut before = String::new();
    for (names, cut) in rows {
        let mut label = if names == before { "" } else { names.as_str() };
        let room = WIDTH.saturating_sub(widest + 4).max(40);
        for line in wrapped(&format!("{}{}", hosts(cut), places(cut)), room) {
            text.push_str(&format!("  {label:<widest$}  {line}\n"));
            label = "";
        }
        before = names;
    }
    text
}

fn hosts(cut: &Cut) -> String {
    match (cut.any, cut.of.len()) {
        (1, _) => cut.of.join(" or "),
        (any, all) if any == all => cut.of.join(" and "),
        (any, _) => format!("any {any} of {}", cut.of.join(", ")),
    }
}

/// The racks, sites and domains that are enough.
fn places(cut: &Cut) -> String {
    let named = |kind: &str, names: &[String]| match names {
        [] => String::new(),
        names => format!("; {kind} {} is enough", names.join(" or ")),
    };
    if cut.any == 1 {
        String::new()
    } else {
        named("rack", &cut.racks) + &named("site", &cut.sites) + &named("domain", &cut.domains)
    }
}

fn sum(checked: &Checked, paint: Paint) -> String {
    let counted = |severity, noun: &str| match checked.count(severity) {
        0 => None,
        count if severity == Severity::Lethal => Some(format!("{count} {noun}")),
        count => Some(plural(count, noun)),
    };
    let counts = [
        counted(Severity::Lethal, "lethal"),
        counted(Severity::Warning, "warning"),
        counted(Severity::Note, "note"),
    ];
    let counts: Vec<String> = counts.into_iter().flatten().collect();
    let worst = checked.findings.first().map(|finding| finding.rule.severity);
    let unproved = |one: &Finding| one.drill.is_some() && one.proof.is_none();
    let unshown = checked.findings.iter().filter(|one| one.drill.is_none()).count();
    let hints = [
        checked.findings.iter().any(unproved).then(|| "--prove runs their scenarios".to_string()),
        (0 < unshown).then(|| format!("{unshown} without a scenario")),
    ];
    let hints: Vec<String> = hints.into_iter().flatten().collect();
    let hint = match hints.is_empty() {
        true => String::new(),
        false => paint.with(Ink::Faint, &format!(" ({})", hints.join("; "))),
    };
    let (ink, text) = match worst {
        None => (Ink::Good, "nothing found".to_string()),
        Some(Severity::Lethal) => (Ink::Bad, counts.join(", ")),
        Some(Severity::Warning | Severity::Note) => {
            (Ink::Good, format!("nothing lethal: {}", counts.join(", ")))
        }
    };
    format!("{}{hint}\n", paint.with(ink, &text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_break_between_words_and_values_stand_below_values() {
        assert_eq!(wrapped("one two three", 7), ["one two", "three"]);
        let text = row("instead", "a.b = sshfence\nshell(/bin/true)", Lines::AsTheyAre);
        assert_eq!(text, "  instead  a.b = sshfence\n                 shell(/bin/true)\n");
    }
}
