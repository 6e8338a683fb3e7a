//! Serialises fault plans and fuzzer findings as TOML so that they can be replayed.
//!
//! This is the inverse of `plan`. The format is described under "fault" in
//! docs/reference/scenarios.md.

use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::network::intercept::MessageFault;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::EventName;
use hadr_faults::{
    Backup, Device, Direction, End, Fault, Group, Kind, Part, Pick, Reach, Shape, Trigger, When,
};
use hadr_migrate::spelling::Spelling;

use super::model::Finding;
use super::vocabulary::Vocabulary;

/// Fields in their order, each with its value as TOML.
type Fields = Vec<(&'static str, String)>;

/// Formats faults as `[[fault]]` tables.
pub fn tables(faults: &[Fault], vocabulary: &Vocabulary) -> String {
    let table = |fault: &Fault| {
        let lines = fields(fault, vocabulary, Spelling::Standard)
            .into_iter()
            .map(|(name, value)| format!("{name} = {value}\n"));
        format!("[[fault]]\n{}", lines.collect::<String>())
    };
    faults.iter().map(table).collect::<Vec<_>>().join("\n")
}

/// Formats faults as a `--set fault=` value, with the names of release 0.1.0. A finding's file name
/// hashes this text, so it must not change.
pub fn list(faults: &[Fault], vocabulary: &Vocabulary) -> String {
    list_in(faults, vocabulary, Spelling::Hashed)
}

/// Like [`list`] with standard names, for commands that are shown to users.
pub fn standard_list(faults: &[Fault], vocabulary: &Vocabulary) -> String {
    list_in(faults, vocabulary, Spelling::Standard)
}

fn list_in(faults: &[Fault], vocabulary: &Vocabulary, spelling: Spelling) -> String {
    let faults = faults.iter().map(|fault| inline(fields(fault, vocabulary, spelling)));
    format!("[{}]", faults.collect::<Vec<_>>().join(", "))
}

fn inline(fields: Fields) -> String {
    let fields = fields.into_iter().map(|(name, value)| format!("{name} = {value}"));
    format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
}

/// Quotes a string for TOML.
pub fn text(text: &str) -> String {
    toml::Value::from(text).to_string()
}

/// Formats a duration exactly, in the largest unit that needs no fraction.
fn duration(duration: SimDuration) -> String {
    let ns = duration.as_nanos();
    let units = [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us"), (1, "ns")];
    let (size, unit) =
        units.into_iter().find(|(size, _)| ns.is_multiple_of(*size)).expect("whole ns");
    format!("\"{}{unit}\"", ns / size)
}

fn group(group: &Group, vocabulary: &Vocabulary) -> String {
    text(&name(group, vocabulary))
}

fn name(group: &Group, vocabulary: &Vocabulary) -> String {
    let is_ambiguous = |name: &str| {
        ["actor", "everything", Group::SERVERS].contains(&name)
            || vocabulary.role(name).is_some()
            || vocabulary.selector(name).is_some()
    };
    match group {
        Group::Process(name) if is_ambiguous(name) => format!("process:{name}"),
        Group::Selector(name) | Group::Role(name) | Group::Process(name) => name.clone(),
        Group::Host(name) => format!("host:{name}"),
        Group::Rack(name) => format!("rack:{name}"),
        Group::Site(name) => format!("site:{name}"),
        Group::Domain(name) => format!("domain:{name}"),
        Group::Region(name) => format!("region:{name}"),
        Group::RegionOf(site) => format!("region-of:{site}"),
        Group::Beside { role, whom } => format!("{role}@{}", name(whom, vocabulary)),
        Group::Actor => "actor".to_string(),
        Group::Servers => "servers".to_string(),
        Group::Everything => "everything".to_string(),
    }
}

fn groups(all: &[Group], vocabulary: &Vocabulary) -> String {
    match all {
        [one] => group(one, vocabulary),
        _ => {
            format!(
                "[{}]",
                all.iter().map(|one| group(one, vocabulary)).collect::<Vec<_>>().join(", ")
            )
        }
    }
}

fn fields(fault: &Fault, vocabulary: &Vocabulary, spelling: Spelling) -> Fields {
    let mut fields = vec![
        ("kind", text(spelling.name("faults", fault.kind.name()))),
        ("target", group(&fault.target.of, vocabulary)),
    ];
    match fault.target.pick {
        Pick::Newest => {}
        Pick::Oldest | Pick::First
            if crate::reader::plan::targets_all_members(&fault.target.of, vocabulary) => {}
        Pick::Oldest => fields.push(("pick", text("oldest"))),
        Pick::First => fields.push(("pick", text("first"))),
        Pick::All => fields.push(("pick", text("all"))),
    }
    fields.extend(kind_fields(&fault.kind, vocabulary, spelling));
    if fault.when.trigger == Trigger::Clock {
        fields.push(("at", duration(fault.when.after)));
    } else {
        fields.push(("on", inline(trigger(&fault.when, vocabulary, spelling))));
    }
    if !fault.when.within.is_zero() && !matches!(fault.when.trigger, Trigger::Step { .. }) {
        fields.push(("within", duration(fault.when.within)));
    }
    match &fault.until {
        End::After(after) => fields.push(("for", duration(*after))),
        End::On(when) => fields.push(("until", inline(trigger(when, vocabulary, spelling)))),
        End::Never => fields.push(("until", text("never"))),
        End::Tolerated => fields.push(("until", text("tolerated"))),
        End::Act => {}
    }
    if fault.give_up != SimDuration::from_secs(60) {
        fields.push((spelling.name("fields", "target_timeout"), duration(fault.give_up)));
    }
    fields.push(("name", text(&fault.name)));
    fields
}

fn kind_fields(kind: &Kind, vocabulary: &Vocabulary, spelling: Spelling) -> Fields {
    match kind {
        Kind::Cut(reach) => reach_fields(reach, vocabulary),
        Kind::Flap { reach, down, up } => {
            let mut fields = reach_fields(reach, vocabulary);
            fields.extend([("down", duration(*down)), ("up", duration(*up))]);
            fields
        }
        Kind::Swizzle { reach, pause } => {
            let mut fields = reach_fields(reach, vocabulary);
            fields.push(("pause", duration(*pause)));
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
            let mut fields = reach_fields(reach, vocabulary);
            fields.extend(impairment_fields(by));
            fields
        }
        Kind::Intercept { message, part, reach, nth, more, mishap } => {
            let mut fields = vec![("message", text(message))];
            if *part == Part::Reply {
                fields.push(("part", text("reply")));
            }
            fields.extend(nth.map(|nth| ("nth", nth.to_string())));
            fields.extend((0 < *more).then(|| ("more", more.to_string())));
            if let MessageFault::Late(by) = mishap {
                fields.push(("by", duration(*by)));
            }
            fields.extend(reach_fields(reach, vocabulary));
            fields
        }
        Kind::Slow { device: Device::Cpu | Device::Disk, times } | Kind::Surge { times } => {
            vec![("times", times.to_string())]
        }
        Kind::DiskWipe { files: Some(files) } => vec![("files", text(files))],
        Kind::DiskCorrupt { records } => vec![("records", records.to_string())],
        Kind::ClockDrift { ppm } => vec![("ppm", ppm.to_string())],
        Kind::Restart { down, pause } => {
            vec![("down", duration(*down)), ("pause", duration(*pause))]
        }
        Kind::ClockJump { by_ns } => {
            let size = duration(SimDuration::from_nanos(by_ns.unsigned_abs()));
            let sign = if *by_ns < 0 { "-" } else { "" };
            vec![("by", format!("\"{sign}{}", &size[1..]))]
        }
        Kind::DnsMissing => Vec::new(),
        Kind::Admin { command, arguments } => {
            let arguments: Vec<String> = arguments.iter().map(|word| text(word)).collect();
            vec![
                ("command", text(spelling.name("commands", command))),
                ("arguments", format!("[{}]", arguments.join(", "))),
            ]
        }
        Kind::Typo { key, value } => {
            let value = crate::redact::redact_setting(key, value);
            vec![("key", text(spelling.name("keys", key))), ("value", text(&value))]
        }
        Kind::Restore(Backup::Of(from)) => vec![("from", group(from, vocabulary))],
        Kind::Restore(Backup::Taken(at)) => vec![("taken", duration(*at))],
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

fn impairment_fields(by: &Impairment) -> Fields {
    let share = |ppm: u32| vec![("share", format!("{}.{:06}", ppm / 1_000_000, ppm % 1_000_000))];
    match by {
        Impairment::Loss { ppm } | Impairment::Duplication { ppm } => share(*ppm),
        Impairment::Delay { by, jitter } => {
            vec![("by", duration(*by)), ("jitter", duration(*jitter))]
        }
        Impairment::Narrow { bytes_s } => vec![("bandwidth", bytes_s.to_string())],
    }
}

fn reach_fields(reach: &Reach, vocabulary: &Vocabulary) -> Fields {
    let mut fields = Vec::new();
    if reach.from != [Group::Everything] {
        fields.push(("from", groups(&reach.from, vocabulary)));
    }
    if !reach.except.is_empty() {
        fields.push(("except", groups(&reach.except, vocabulary)));
    }
    match reach.direction {
        Direction::Both => {}
        Direction::Outgoing => fields.push(("direction", text("outgoing"))),
        Direction::Incoming => fields.push(("direction", text("incoming"))),
    }
    fields
}

fn trigger(when: &When, vocabulary: &Vocabulary, spelling: Spelling) -> Fields {
    let event_name = |note: &EventName| {
        let names = vocabulary.notes.iter().map(|word| word.name);
        names.into_iter().find(|name| EventName::named(name) == *note).unwrap_or("?")
    };
    let (mut fields, nth, by) = match &when.trigger {
        Trigger::Clock => (Vec::new(), 1, None),
        Trigger::OthersOver => (vec![("over", text("others"))], 1, None),
        Trigger::Mark { mark, nth, by } => (vec![("tracepoint", text(mark))], *nth, by.as_ref()),
        Trigger::Step { mark, nth, effects } => {
            (vec![("tracepoint", text(mark)), ("effects", effects.to_string())], *nth, None)
        }
        Trigger::RoleClaimed { role, nth, by } => {
            (vec![("claimed", text(role.name()))], *nth, by.as_ref())
        }
        Trigger::RoleLost { role, nth, by } => {
            (vec![("lost", text(role.name()))], *nth, by.as_ref())
        }
        Trigger::Noted { note, nth, by } => {
            (vec![("event", text(event_name(note)))], *nth, by.as_ref())
        }
    };
    if nth != 1 {
        fields.push(("nth", nth.to_string()));
    }
    if let Some(by) = by {
        fields.push(("by", group(by, vocabulary)));
    }
    if !when.window.since.is_zero() {
        fields.push(("since", duration(when.window.since)));
    }
    if let Some(before) = when.window.before {
        fields.push(("before", duration(before)));
    }
    if !when.after.is_zero() {
        fields.push(("after", duration(when.after)));
    }
    fields.into_iter().map(|(name, value)| (spelling.name("fields", name), value)).collect()
}

/// The contents of a finding file.
pub struct FindingFile<'a> {
    /// A short description, written as a comment.
    pub about: &'a str,
    /// The original scenario and its overrides, as produced by `overlay`.
    pub head: &'a str,
    /// Whether known bugs were injected.
    pub is_planted: bool,
    pub faults: &'a [Fault],
    pub finding: &'a Finding,
}

/// Formats a finding as an ordinary scenario file that `hadr replay` can check.
pub fn finding_file(finding_file: &FindingFile<'_>, vocabulary: &Vocabulary) -> String {
    let FindingFile { about, head, is_planted, faults, finding } = finding_file;
    let mut out = String::new();
    let mut line = |words: String| {
        out.push_str(&words);
        out.push('\n');
    };
    for about in about.lines() {
        // TOML forbids control characters in comments.
        let about = about.replace(char::is_control, " ");
        line(format!("# {about}").trim_end().to_string());
    }
    line(format!("{head}\n{}", tables(faults, vocabulary)));
    // An injected bug should keep failing. Any other finding should pass once it is fixed.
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
