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
use toml_edit::{Array, DocumentMut, InlineTable, Item, Table, Value};

use super::Override;
use super::model::Finding;
use super::vocabulary::Vocabulary;

/// Fields in their order.
type Fields = Vec<(&'static str, Value)>;

/// Formats faults as `[[fault]]` tables.
pub fn tables(faults: &[Fault], vocabulary: &Vocabulary) -> String {
    let tables = faults.iter().map(|fault| Table::from_iter(fields(fault, vocabulary)));
    let mut document = DocumentMut::new();
    document.insert("fault", Item::ArrayOfTables(tables.collect()));
    document.to_string()
}

/// The override that replaces a scenario's faults.
pub fn as_override(faults: &[Fault], vocabulary: &Vocabulary) -> Override {
    let list = faults.iter().map(|fault| InlineTable::from_iter(fields(fault, vocabulary)));
    Override::new(&["fault"], Array::from_iter(list))
}

/// Quotes a string for TOML.
pub fn text(text: &str) -> String {
    Value::from(text).to_string()
}

/// Formats a duration exactly, in the largest unit that needs no fraction.
fn exact(duration: SimDuration) -> String {
    let ns = duration.as_nanos();
    let units = [(1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us"), (1, "ns")];
    let (size, unit) =
        units.into_iter().find(|(size, _)| ns.is_multiple_of(*size)).expect("whole ns");
    format!("{}{unit}", ns / size)
}

fn duration(duration: SimDuration) -> Value {
    exact(duration).into()
}

fn count(count: impl TryInto<i64>) -> Value {
    count.try_into().unwrap_or(i64::MAX).into()
}

fn group(group: &Group, vocabulary: &Vocabulary) -> Value {
    name(group, vocabulary).into()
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

fn groups(all: &[Group], vocabulary: &Vocabulary) -> Value {
    match all {
        [one] => group(one, vocabulary),
        _ => all.iter().map(|one| group(one, vocabulary)).collect(),
    }
}

fn fields(fault: &Fault, vocabulary: &Vocabulary) -> Fields {
    let mut fields = vec![
        ("kind", Value::from(fault.kind.name())),
        ("target", group(&fault.target.of, vocabulary)),
    ];
    match fault.target.pick {
        Pick::Newest => {}
        Pick::Oldest | Pick::First
            if crate::reader::plan::targets_all_members(&fault.target.of, vocabulary) => {}
        Pick::Oldest => fields.push(("pick", Value::from("oldest"))),
        Pick::First => fields.push(("pick", Value::from("first"))),
        Pick::All => fields.push(("pick", Value::from("all"))),
    }
    fields.extend(kind_fields(&fault.kind, vocabulary));
    if fault.when.trigger == Trigger::Clock {
        fields.push(("at", duration(fault.when.after)));
    } else {
        fields.push(("on", Value::from_iter(trigger(&fault.when, vocabulary))));
    }
    if !fault.when.within.is_zero() && !matches!(fault.when.trigger, Trigger::Step { .. }) {
        fields.push(("within", duration(fault.when.within)));
    }
    match &fault.until {
        End::After(after) => fields.push(("for", duration(*after))),
        End::On(when) => fields.push(("until", Value::from_iter(trigger(when, vocabulary)))),
        End::Never => fields.push(("until", Value::from("never"))),
        End::Tolerated => fields.push(("until", Value::from("tolerated"))),
        End::Act => {}
    }
    if fault.give_up != SimDuration::from_secs(60) {
        fields.push(("target_timeout", duration(fault.give_up)));
    }
    fields.push(("name", Value::from(&fault.name)));
    fields
}

fn kind_fields(kind: &Kind, vocabulary: &Vocabulary) -> Fields {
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
            Value::from(match shape {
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
            let mut fields = vec![("message", Value::from(message))];
            if *part == Part::Reply {
                fields.push(("part", Value::from("reply")));
            }
            fields.extend(nth.map(|nth| ("nth", count(nth))));
            fields.extend((0 < *more).then(|| ("more", count(*more))));
            if let MessageFault::Late(by) = mishap {
                fields.push(("by", duration(*by)));
            }
            fields.extend(reach_fields(reach, vocabulary));
            fields
        }
        Kind::Slow { device: Device::Cpu | Device::Disk, times } | Kind::Surge { times } => {
            vec![("times", count(*times))]
        }
        Kind::DiskWipe { files: Some(files) } => vec![("files", Value::from(files))],
        Kind::DiskCorrupt { records } => vec![("records", count(*records))],
        Kind::ClockDrift { ppm } => vec![("ppm", count(*ppm))],
        Kind::Restart { down, pause } => {
            vec![("down", duration(*down)), ("pause", duration(*pause))]
        }
        Kind::ClockJump { by_ns } => {
            let size = exact(SimDuration::from_nanos(by_ns.unsigned_abs()));
            let sign = if *by_ns < 0 { "-" } else { "" };
            vec![("by", format!("{sign}{size}").into())]
        }
        Kind::DnsMissing => Vec::new(),
        Kind::Admin { command, arguments } => {
            vec![("command", Value::from(command)), ("arguments", arguments.iter().collect())]
        }
        Kind::Typo { key, value } => {
            let value = crate::redact::redact_setting(key, value);
            vec![("key", Value::from(key)), ("value", Value::from(&value))]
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
    // Six decimals are exact, whereas a float would have to be rounded again when it is read.
    let share = |ppm: u32| {
        let decimal = format!("{}.{:06}", ppm / 1_000_000, ppm % 1_000_000);
        vec![("share", decimal.parse().expect("a decimal is valid TOML"))]
    };
    match by {
        Impairment::Loss { ppm } | Impairment::Duplication { ppm } => share(*ppm),
        Impairment::Delay { by, jitter } => {
            vec![("by", duration(*by)), ("jitter", duration(*jitter))]
        }
        Impairment::Narrow { bytes_s } => vec![("bandwidth", count(*bytes_s))],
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
        Direction::Outgoing => fields.push(("direction", Value::from("outgoing"))),
        Direction::Incoming => fields.push(("direction", Value::from("incoming"))),
    }
    fields
}

fn trigger(when: &When, vocabulary: &Vocabulary) -> Fields {
    let event_name = |note: &EventName| {
        let names = vocabulary.notes.iter().map(|word| word.name);
        names.into_iter().find(|name| EventName::named(name) == *note).unwrap_or("?")
    };
    let (mut fields, nth, by) = match &when.trigger {
        Trigger::Clock => (Vec::new(), 1, None),
        Trigger::OthersOver => (vec![("over", Value::from("others"))], 1, None),
        Trigger::Tracepoint { mark, nth, by } => {
            (vec![("tracepoint", Value::from(mark))], *nth, by.as_ref())
        }
        Trigger::Step { mark, nth, effects } => {
            (vec![("tracepoint", Value::from(mark)), ("effects", count(*effects))], *nth, None)
        }
        Trigger::RoleClaimed { role, nth, by } => {
            (vec![("claimed", Value::from(role.name()))], *nth, by.as_ref())
        }
        Trigger::RoleLost { role, nth, by } => {
            (vec![("lost", Value::from(role.name()))], *nth, by.as_ref())
        }
        Trigger::Noted { note, nth, by } => {
            (vec![("event", Value::from(event_name(note)))], *nth, by.as_ref())
        }
    };
    if nth != 1 {
        fields.push(("nth", count(nth)));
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
    fields
}

/// The contents of a finding file.
pub struct FindingFile<'a> {
    /// A short description, written as a comment.
    pub about: &'a str,
    /// The original scenario and its overrides, as produced by `overlay`.
    pub head: &'a str,
    /// Whether known bugs were injected.
    pub has_injected_bugs: bool,
    pub faults: &'a [Fault],
    pub finding: &'a Finding,
}

/// Formats a finding as an ordinary scenario file that `hadr replay` can check.
pub fn finding_file(finding_file: &FindingFile<'_>, vocabulary: &Vocabulary) -> String {
    let FindingFile { about, head, has_injected_bugs, faults, finding } = finding_file;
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
    let verdict = if *has_injected_bugs { "violated" } else { "passed" };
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
