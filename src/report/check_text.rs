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

/// The identifier of a severity in JSON output: `lethal`, `warning` or `note`.
pub const fn word(severity: Severity) -> &'static str {
    match severity {
        Severity::Lethal => "lethal",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

/// The name of a severity in text output.
pub(crate) const fn label(severity: Severity) -> &'static str {
    match severity {
        Severity::Lethal => "critical",
        Severity::Warning | Severity::Note => word(severity),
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
    let severity = format!("{:<INDENT$}", label(rule.severity));
    let id = paint.with(Ink::Faint, &format!("({})", rule.id));
    let (severity, title) =
        (paint.with(ink(rule.severity), &severity), paint.with(Ink::Strong, rule.title));
    let mut text = format!("{severity}{title} {id}\n");
    if let Some(at) = &finding.at {
        let place = format!("{}:{}", at.file, at.line);
        match &finding.wrote {
            Some(wrote) => {
                text.push_str(&row("setting", &format!("{place}: {wrote}"), Lines::AsTheyAre));
            }
            None => text.push_str(&row("near", &place, Lines::AsTheyAre)),
        }
    }
    text.push_str(&row("impact", &finding.consequence, Lines::Wrapped));
    text.push_str(&fix_rows(&finding.instead));
    if let Some(proof) = &finding.proof {
        text.push_str(&row("proof", &shown(finding, proof), Lines::Wrapped));
    }
    if let Some(outcome) = finding.rule.tried() {
        text.push_str(&row("tested", &format!("On the real software: {outcome}."), Lines::Wrapped));
    }
    text
}

/// Formats a fix. Settings stay unwrapped so that they can be copied. A fix without settings is
/// wrapped, as is a remark: a line in parentheses after a setting.
fn fix_rows(fix: &str) -> String {
    let is_remark = |line: &str| line.starts_with('(');
    let lines = Vec::from_iter(fix.lines());
    let blocks = lines.chunk_by(|above, below| is_remark(above) == is_remark(below));
    let rows = blocks.enumerate().map(|(index, block)| {
        let text = block.join("\n");
        let layout = if text.contains(" = ") { Lines::AsTheyAre } else { Lines::Wrapped };
        row(if index == 0 { "fix" } else { "" }, &text, layout)
    });
    rows.collect()
}

/// What a drill showed, in sentences.
pub(super) fn shown(finding: &Finding, proof: &Proof) -> String {
    let injury = finding.drill.as_ref().map_or("", |drill| drill.injury.as_str());
    let mut text = format!("Scenario: {injury}. Result: {}.", proof.as_written.what);
    match (&proof.with_advice, &proof.with_all) {
        (_, Some(told)) => text.push_str(&format!(" With all fixes: {}.", told.what)),
        (Some(told), None) => text.push_str(&format!(" With the fix: {}.", told.what)),
        (None, None) => {}
    }
    if !proof.holds() {
        text.push_str(" NOT CONFIRMED: this is a bug in hadr check.");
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
    let words = Vec::from_iter(text.split_whitespace());
    // A unit stays on the same line as its number.
    let is_unit = |word: &str| matches!(word.trim_end_matches(['.', ',', ')']), "s" | "ms");
    for word in words.chunk_by(|_, next| is_unit(next)).map(|chunk| chunk.join(" ")) {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 1 + word.chars().count() <= width => {
                line.push(' ');
                line.push_str(&word);
            }
            _ => lines.push(word),
        }
    }
    lines
}

/// The name of a goal in text output. JSON output uses `Goal::name`.
fn goal_label(goal: &Goal) -> &'static str {
    match goal.name {
        "writing" => "HDFS writes",
        "election" => "ZooKeeper quorum",
        name => name,
    }
}

/// Each cut once, with all that it ends.
fn goals(goals: &[Goal], paint: Paint) -> String {
    let mut rows: Vec<(String, &Cut)> = Vec::new();
    for goal in goals {
        let of = goal.of.as_ref().map_or(String::new(), |of| format!(" ({of})"));
        let name = format!("{}{of}", goal_label(goal));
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
    rows.sort_by(|one, other| one.0.cmp(&other.0));
    let mut text = format!(
        "\n{}\n",
        paint.with(Ink::Strong, "Smallest sets of host failures that stop each function")
    );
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
        names => format!("; losing {kind} {} is enough", names.join(" or ")),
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
        counted(Severity::Lethal, "critical"),
        counted(Severity::Warning, "warning"),
        counted(Severity::Note, "note"),
    ];
    let counts: Vec<String> = counts.into_iter().flatten().collect();
    let worst = checked.findings.first().map(|finding| finding.rule.severity);
    let unproved = |one: &Finding| one.drill.is_some() && one.proof.is_none();
    let unshown = checked.findings.iter().filter(|one| one.drill.is_none()).count();
    let hints = [
        checked.findings.iter().any(unproved).then(|| "use --prove to simulate them".to_string()),
        (0 < unshown).then(|| format!("{unshown} cannot be simulated")),
    ];
    let hints: Vec<String> = hints.into_iter().flatten().collect();
    let hint = match hints.is_empty() {
        true => String::new(),
        false => paint.with(Ink::Faint, &format!(" ({})", hints.join("; "))),
    };
    let (ink, text) = match worst {
        None => (Ink::Good, "no findings".to_string()),
        Some(Severity::Lethal) => (Ink::Bad, counts.join(", ")),
        Some(Severity::Warning | Severity::Note) => {
            (Ink::Good, format!("no critical findings; {}", counts.join(", ")))
        }
    };
    format!("{}{hint}\n", paint.with(ink, &text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_units_with_their_numbers() {
        assert_eq!(wrapped("after 30 s.", 9), ["after", "30 s."]);
    }

    #[test]
    fn wraps_remarks_but_not_settings() {
        let long = ["word"; 20].join(" ");
        let text = fix_rows(&format!("a = {long}\n({long})\nb = 1"));
        let lines = Vec::from_iter(text.lines());
        assert_eq!(lines[0], format!("  fix      a = {long}"));
        assert!(lines[1].starts_with("           (word") && lines[1].len() <= WIDTH);
        assert_eq!(lines[2..], ["           word word word)", "           b = 1"]);
    }

    #[test]
    fn every_heading_fits_on_one_line() {
        for rule in crate::check::FAMILIES.iter().flat_map(|family| family.rules) {
            let heading = format!("{} ({})", rule.title, rule.id);
            assert!(INDENT + heading.len() <= WIDTH, "{heading}");
        }
    }

    #[test]
    fn text_says_critical_and_json_says_lethal() {
        assert_eq!([label(Severity::Lethal), word(Severity::Lethal)], ["critical", "lethal"]);
    }

    #[test]
    fn lines_break_between_words_and_values_stand_below_values() {
        assert_eq!(wrapped("one two three", 7), ["one two", "three"]);
        let text = row("fix", "a.b = sshfence\nshell(/bin/true)", Lines::AsTheyAre);
        assert_eq!(text, "  fix      a.b = sshfence\n                 shell(/bin/true)\n");
    }
}
