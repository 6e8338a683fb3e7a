//! Shows the notes of any command, on the screen, in JSON and on a page.

use hadr_notes::{Note, NoteKind, Notes};
use hadr_text::{paragraph, plural};
use serde_json::{Value, json};

use crate::format::paint::{Ink, Paint};
use crate::frame::texts::both;

/// A reader with half a minute takes in no more.
const SHOWN_MAX: usize = 3;
/// A note may concern all but one of 50 applications. The JSON and the page name them all.
const NAMES_MAX: usize = 8;

/// How a command shows its notes on the screen.
#[derive(Clone, Copy)]
pub struct NoteStyle {
    pub paint: Paint,
    /// The number of designs in the result. A note that concerns all of them names none.
    pub designs: usize,
    /// Where the notes that do not fit can be found. `None` shows them all.
    pub rest: Option<&'static str>,
}

impl NoteStyle {
    /// For a command that has a page and `--details`.
    pub const fn with_page(paint: Paint, designs: usize, details: bool) -> NoteStyle {
        NoteStyle {
            paint,
            designs,
            rest: if details { None } else { Some("the report and --details") },
        }
    }

    /// For a command that shows all its notes.
    pub const fn complete(paint: Paint, designs: usize) -> NoteStyle {
        NoteStyle { paint, designs, rest: None }
    }
}

/// A note with its subject, on one line.
pub fn sentence(note: &Note, designs: usize) -> String {
    let mut subjects = Vec::new();
    if (1..designs).contains(&note.designs.len())
        || 1 < designs && note.kind == NoteKind::Hypothetical
    {
        let mark = if note.kind == NoteKind::Hypothetical { crate::hypothetical::MARK } else { "" };
        let names = note.designs.iter().take(NAMES_MAX).map(|name| format!("{name}{mark}"));
        let others = note.designs.len().checked_sub(NAMES_MAX).filter(|count| 0 < *count);
        let others = others.map(|count| format!(" and {count} more")).unwrap_or_default();
        subjects.push(Vec::from_iter(names).join(", ") + &others);
    }
    subjects.extend(note.disaster.iter().map(|disaster| format!("under {disaster}")));
    let text = match subjects.is_empty() {
        true => note.text.english.clone(),
        false => format!("{}: {}", subjects.join(" "), note.text),
    };
    text.replace(char::is_control, " ")
}

/// The notes that affect the answer, and then the others or their number. Empty without notes.
pub fn screen(notes: &Notes, style: NoteStyle) -> String {
    screen_with_limit(notes, style, SHOWN_MAX)
}

pub(crate) fn screen_with_limit(notes: &Notes, style: NoteStyle, shown_max: usize) -> String {
    let NoteStyle { paint, designs, rest } = style;
    let (important, others): (Vec<_>, Vec<_>) = notes.iter().partition(|note| note.affects_answer);
    let list = |heading: &str, notes: &[&Note], ink: Ink| {
        let items = (1..).zip(notes).map(|(number, note)| {
            let text = paragraph(&format!("{number:3}. "), &sentence(note, designs));
            paint.with(ink, text.trim_end()) + "\n"
        });
        let items = String::from_iter(items);
        if notes.is_empty() {
            items
        } else {
            format!("\n{}\n{items}", paint.with(Ink::Strong, heading))
        }
    };

    let shown = if rest.is_some() { important.len().min(shown_max) } else { important.len() };
    let mut text = list("Check before you rely on this", &important[..shown], Ink::Doubt);
    let hidden = important.len() - shown + others.len();
    match rest {
        None => text += &list("Other notes", &others, Ink::Faint),
        Some(_) if hidden == 0 => {}
        Some(place) => {
            let count = plural(hidden, if shown == 0 { "note" } else { "more note" });
            let line = paint.with(Ink::Faint, &format!("See {place} for {count}."));
            text += &format!("{}{line}\n", if shown == 0 { "\n" } else { "" });
        }
    }
    text
}

/// Sets `notes`, and the field `warnings`, which has one entry for each design of a note.
pub fn write_to(notes: &Notes, document: &mut Value) {
    let mut warnings = Vec::new();
    for Note { kind, designs, disaster, text, .. } in notes.iter().filter(|it| it.kind.is_warning())
    {
        let message = disaster.as_ref().map_or(text.to_string(), |name| format!("{text} ({name})"));
        let entry = |design| json!({ "architecture": design, "kind": kind, "message": message });
        warnings.extend(designs.iter().map(entry));
        warnings.extend(designs.is_empty().then(|| json!({ "kind": kind, "message": message })));
    }
    document["warnings"] = warnings.into();
    document["notes"] = json!(notes);
}

/// The `notes` of a page's data, whose `text` has an entry for each language.
pub(crate) fn for_page(notes: &Notes) -> Value {
    Value::from_iter(notes.iter().map(|note| {
        let mut entry = json!(note);
        entry["text"] = both(&note.text);
        entry
    }))
}
