//! Written: a plan of faults as a file has it, so that what was drawn can be read and replayed.
//!
//! Here: the inverse of the plan's reader; the file of a finding.
//! Never here: any other part of a scenario.
//! Modelled on: docs/reference/scenarios.md, "fault".

use super::model::Finding;
use super::spelling::Spelling;
use super::vocabulary::Vocabulary;
use crate::engine::impair::Impairment;
use crate::engine::intercept::Mishap;
use crate::engine::time::SimDuration;
use crate::faults::{
    Backup, Device, Direction, End, Fault, Group, Kind, Part, Pick, Reach, Shape, Trigger, When,
};
use crate::history::NoteName;

/// Fields in their order, each with its value as TOML.
type Fields = Vec<(&'static str, String)>;

/// `[[fault]]` tables.
pub fn tables(faults: &[Fault], words: &Vocabulary) -> String {
    let table = |fault: &Fault| {
        let lines = fields(fault, words, Spelling::Standard)
            .into_iter()
            .map(|(name, value)| format!("{name} = {value}\n"));
        format!("[[fault]]\n{}", lines.collect::<String>())
    };
    faults.iter().map(table).collect::<Vec<_>>().join("\n")
}

/// The same as a value of `--set fault=`, with the names of release 0.1.0. The file name of a
/// finding hashes this text, so it must not change.
pub fn list(faults: &[Fault], words: &Vocabulary) -> String {
    list_in(faults, words, Spelling::Internal)
}

/// Like [`list`] with standard names, for commands that are shown to users.
pub(crate) fn standard_list(faults: &[Fault], words: &Vocabulary) -> String {
    list_in(faults, words, Spelling::Standard)
}

fn list_in(faults: &[Fault], words: &Vocabulary, spelling: Spelling) -> String {
    let faults = faults.iter().map(|fault| inline(fields(fault, words, spelling)));
    format!("[{}]", faults.collect::<Vec<_>>().join(", "))
}

fn inline(fields: Fields) -> String {
    let fields = fields.into_iter().map(|(name, value)| format!("{name} = {value}"));
    format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
}

/// A text in quotes.
pub fn text(text: &str) -> String {
    toml::Value::from(text).to_string()
}

/// Exact, in the largest unit that needs no fraction.
fn span(span: SimDuration) -> String {
    let ns = span.as_nanos();
    let units = [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us"), (1, "ns")];
    let (size, unit) =
        units.into_iter().find(|(size, _)| ns.is_multiple_of(*size)).expect("whole ns");
    format!("\"{}{unit}\"", ns / size)
}

fn group(group: &Group, words: &Vocabulary) -> String {
    text(&name(group, words))
}

fn name(group: &Group, words: &Vocabulary) -> String {
    let means_another = |name: &str| {
        ["actor", "everything", Group::SERVERS].contains(&name)
            || words.role(name).is_some()
            || words.selector(name).is_some()
    };
    match group {
        Group::Process(name) if means_another(name) => format!("process:{name}"),
        Group::Selector(name) | Group::Role(name) | Group::Process(name) => name.clone(),
        Group::Host(name) => format!("host:{name}"),
        Group::Rack(name) => format!("rack:{name}"),
        Group::Site(name) => format!("site:{name}"),
        Group::Domain(name) => format!("domain:{name}"),
        Group::Region(name) => format!("region:{name}"),
        Group::RegionOf(site) => format!("region-of:{site}"),
        Group::Beside { role, whom } => format!("{role}@{}", name(whom, words)),
        Group::Actor => "actor".to_string(),
        Group::Servers => "servers".to_string(),
        Group::Everything => "everything".to_string(),
    }
}

fn groups(all: &[Group], words: &Vocabulary) -> String {
    match all {
        [one] => group(one, words),
        _ => {
            format!("[{}]", all.iter().map(|one| group(one, words)).collect::<Vec<_>>().join(", "))
        }
    }
}

fn fields(fault: &Fault, words: &Vocabulary, spelling: Spelling) -> Fields {
    let mut fields = vec![
        ("kind", text(spelling.name("faults", fault.kind.name()))),
        ("target", group(&fault.target.of, words)),
    ];
    match fault.target.pick {
        Pick::Newest => {}
        Pick::Oldest | Pick::First if super::plan::is_struck_whole(&fault.target.of, words) => {}
        Pick::Oldest => fields.push(("pick", text("oldest"))),
        Pick::First => fields.push(("pick", text("first"))),
        Pick::All => fields.push(("pick", text("all"))),
    }
    fields.extend(of_kind(&fault.kind, words, spelling));
    if fault.when.trigger == Trigger::Clock {
        fields.push(("at", span(fault.when.after)));
    } else {
        fields.push(("on", inline(trigger(&fault.when, words, spelling))));
    }
    if !fault.when.within.is_zero() && !matches!(fault.when.trigger, Trigger::Step { .. }) {
        fields.push(("within", span(fault.when.within)));
    }
    match &fault.until {
        End::After(after) => fields.push(("for", span(*after))),
        End::On(when) => fields.push(("until", inline(trigger(when, words, spelling)))),
        End::Never => fields.push(("until", text("never"))),
        End::Tolerated => fields.push(("until", text("tolerated"))),
        End::Act => {}
    }
    if fault.give_up != SimDuration::from_secs(60) {
        fields.push((spelling.name("fields", "give_up"), span(fault.give_up)));
    }
    fields.push(("name", text(&fault.name)));
    fields
}

fn of_kind(kind: &Kind, words: &Vocabulary, spelling: Spelling) -> Fields {
    match kind {
        Kind::Cut(reach) => reached(reach, words),
        Kind::Flap { reach, down, up } => {
            let mut fields = reached(reach, words);
            fields.extend([("down", span(*down)), ("up", span(*up))]);
            fields
        }
        Kind::Swizzle { reach, pause } => {
            let mut fields = reached(reach, words);
            fields.push(("pause", span(*pause)));
            fields
        }
        Kind::Partition(shape) => vec![(
            "shape",
            text(match shape {
                Shape::One => "one",
                Shape::Halves => "halves",
                Shape::Bridge => "bridge",
                Shape::Ring => "ring",
            }),
        )],
        Kind::Impair { reach, by } => {
            let mut fields = reached(reach, words);
            fields.extend(ailment(by));
            fields
        }
        Kind::Intercept { message, part, reach, nth, more, mishap } => {
            let mut fields = vec![("message", text(message))];
            if *part == Part::Reply {
                fields.push(("part", text("reply")));
            }
            fields.extend(nth.map(|nth| ("nth", nth.to_string())));
            fields.extend((0 < *more).then(|| ("more", more.to_string())));
            if let Mishap::Late(by) = mishap {
                fields.push(("by", span(*by)));
            }
            fields.extend(reached(reach, words));
            fields
        }
        Kind::Slow { device: Device::Cpu | Device::Disk, times } | Kind::Surge { times } => {
            vec![("times", times.to_string())]
        }
        Kind::DiskWipe { files: Some(files) } => vec![("files", text(files))],
        Kind::DiskCorrupt { records } => vec![("records", records.to_string())],
        Kind::ClockDrift { ppm } => vec![("ppm", ppm.to_string())],
        Kind::Restart { down, pause } => vec![("down", span(*down)), ("pause", span(*pause))],
        Kind::ClockJump { by_ns } => {
            let size = span(SimDuration::from_nanos(by_ns.unsigned_abs()));
            let sign = if *by_ns < 0 { "-" } else { "" };
            vec![("by", format!("\"{sign}{}", &size[1..]))]
        }
        Kind::Admin { command, arguments } => {
            let arguments: Vec<String> = arguments.iter().map(|word| text(word)).collect();
            vec![
                ("command", text(spelling.name("commands", command))),
                ("arguments", format!("[{}]", arguments.join(", "))),
            ]
        }
        Kind::Typo { key, value } => {
            vec![("key", text(spelling.name("keys", key))), ("value", text(value))]
        }
        Kind::Restore(Backup::Of(from)) => vec![("from", group(from, words))],
        Kind::Restore(Backup::Taken(at)) => vec![("taken", span(*at))],
        Kind::Kill
        | Kind::Stop
        | Kind::Freeze
        | Kind::PowerLoss
        | Kind::Silence
        | Kind::NewAddress
        | Kind::DiskStall
        | Kind::DiskFull
        | Kind::DiskLie
        | Kind::DiskWipe { files: None }
        | Kind::Supervise => Vec::new(),
    }
}

fn ailment(by: &Impairment) -> Fields {
    let share = |ppm: u32| vec![("share", format!("{}.{:06}", ppm / 1_000_000, ppm % 1_000_000))];
    match by {
        Impairment::Loss { ppm } | Impairment::Duplication { ppm } => share(*ppm),
        Impairment::Delay { by, jitter } => vec![("by", span(*by)), ("jitter", span(*jitter))],
        Impairment::Narrow { bytes_s } => vec![("bandwidth", bytes_s.to_string())],
    }
}

fn reached(reach: &Reach, words: &Vocabulary) -> Fields {
    let mut fields = Vec::new();
    if reach.from != [Group::Everything] {
        fields.push(("from", groups(&reach.from, words)));
    }
    if !reach.except.is_empty() {
        fields.push(("except", groups(&reach.except, words)));
    }
    match reach.direction {
        Direction::Both => {}
        Direction::Outgoing => fields.push(("direction", text("outgoing"))),
        Direction::Incoming => fields.push(("direction", text("incoming"))),
    }
    fields
}

fn trigger(when: &When, words: &Vocabulary, spelling: Spelling) -> Fields {
    let noted = |note: &NoteName| {
        let names = words.notes.iter().map(|word| word.name);
        names.into_iter().find(|name| NoteName::named(name) == *note).unwrap_or("?")
    };
    let (mut fields, nth, by) = match &when.trigger {
        Trigger::Clock => (Vec::new(), 1, None),
        Trigger::OthersOver => (vec![("over", text("others"))], 1, None),
        Trigger::Mark { mark, nth, by } => (vec![("mark", text(mark))], *nth, by.as_ref()),
        Trigger::Step { mark, nth, effects } => {
            (vec![("mark", text(mark)), ("effects", effects.to_string())], *nth, None)
        }
        Trigger::RoleClaimed { role, nth, by } => {
            (vec![("claimed", text(role.name()))], *nth, by.as_ref())
        }
        Trigger::RoleLost { role, nth, by } => {
            (vec![("lost", text(role.name()))], *nth, by.as_ref())
        }
        Trigger::Noted { note, nth, by } => (vec![("note", text(noted(note)))], *nth, by.as_ref()),
    };
    if nth != 1 {
        fields.push(("nth", nth.to_string()));
    }
    if let Some(by) = by {
        fields.push(("by", group(by, words)));
    }
    if !when.window.since.is_zero() {
        fields.push(("since", span(when.window.since)));
    }
    if let Some(before) = when.window.before {
        fields.push(("before", span(before)));
    }
    if !when.after.is_zero() {
        fields.push(("after", span(when.after)));
    }
    fields.into_iter().map(|(name, value)| (spelling.name("fields", name), value)).collect()
}

/// What a file of a finding says.
pub struct Page<'a> {
    /// In a few lines, for whoever opens the file.
    pub about: &'a str,
    /// The scenario it was found in, and what was set over it: an [`overlay`](super::overlay).
    pub head: &'a str,
    /// Whether historic bugs were planted.
    pub is_planted: bool,
    /// All its faults.
    pub faults: &'a [Fault],
    /// What broke.
    pub finding: &'a Finding,
}

/// A scenario that is read like any other, and judged by `hadr replay`.
pub fn page(page: &Page<'_>, words: &Vocabulary) -> String {
    let Page { about, head, is_planted, faults, finding } = page;
    let mut out = String::new();
    let mut line = |words: String| {
        out.push_str(&words);
        out.push('\n');
    };
    for about in about.lines() {
        let about = about.replace(char::is_control, " "); // no comment of TOML has any
        line(format!("# {about}").trim_end().to_string());
    }
    line(format!("{head}\n{}", tables(faults, words)));
    // A planted bug is to be found; any other is to be mended.
    let verdict = if *is_planted { "violated" } else { "passed" };
    line(format!("[expect]\nseeds = 1\nverdict = \"{verdict}\"\n\n[finding]"));
    line(format!("property = {}", text(&finding.property)));
    line(format!("seed = {}", finding.seed));
    for (name, digest) in ["digest", "history_digest"].into_iter().zip(&finding.digests) {
        if !digest.is_empty() {
            line(format!("{name} = {}", text(digest)));
        }
    }
    let models = finding.models.iter().map(|(name, version)| format!("{name} = {version}"));
    line(format!("models = {{ {} }}", models.collect::<Vec<_>>().join(", ")));
    out
}
