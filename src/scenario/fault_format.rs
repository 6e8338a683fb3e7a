//! Fault format: every field that a fault may have in a file.
//!
//! Here: kinds as they are written, triggers, and which fields there are.
//! Never here: which of them a kind takes (`kinds`), what they mean to a run.
//! Modelled on: as `format`.

use super::format::{BANDWIDTH, NAME, NAMES};
use super::shape::{Field, Names, Shape};

const GROUP: Shape = Shape::Text(
    "whom: a selector, a role, a process, \"everything\", \"servers\", or \"host:\", \"rack:\", \
     \"site:\", \"region:\", \"domain:\" and a name; a role@whom; of a target with a trigger also \
     \"actor\"",
);
const GROUPS: Shape = Shape::Either(&[GROUP, Shape::List(&GROUP)]);

const TRIGGER: &[Field] = &[
    Field::may("mark", Shape::Name(Names::Mark), "a protocol step"),
    Field::may("note", Shape::Name(Names::Note), "a note in the history"),
    Field::may("claimed", ROLE_STATE, "a process takes this role"),
    Field::may("lost", ROLE_STATE, "a process gives this role up, or ends in it"),
    Field::may("over", Shape::OneOf(&["others"]), "every other fault of the plan is over"),
    Field::may("nth", Shape::Count, "which time after the warm-up; 1"),
    Field::may("since", Shape::Span, "counted from this time of the clock on; 0s"),
    Field::may("before", Shape::Span, "else it never strikes, or ends then; no limit"),
    Field::may("by", GROUP, "by whom; anybody"),
    Field::may("after", Shape::Span, "how long after it; 0s"),
    Field::may(
        "effects",
        Shape::Count,
        "of a mark, for kill and power-loss: the target that passes it dies within that step, \
         after so many further effects",
    ),
];

const ROLE_STATE: Shape = Shape::OneOf(&["active", "standby", "leader", "follower", "controller"]);

/// Kinds of fault, as written.
pub const KINDS: &[&str] = &[
    "kill",
    "stop",
    "pause",
    "freeze",
    "power-loss",
    "silence",
    "new-address",
    "cut",
    "flap",
    "swizzle",
    "partition",
    "loss",
    "duplication",
    "delay",
    "throttle",
    "message-late",
    "message-lost",
    "cpu-slow",
    "disk-slow",
    "surge",
    "disk-stall",
    "disk-full",
    "disk-lie",
    "disk-wipe",
    "disk-corrupt",
    "restart",
    "clock-jump",
    "clock-drift",
    "admin",
    "supervise",
    "restore",
    "typo",
];

pub(super) const FAULT: &[Field] = &[
    Field::may("name", NAME, "unique; kind and target if left out"),
    Field::must("kind", Shape::OneOf(KINDS), "what is done"),
    Field::may("target", GROUP, "whom; a command says that itself"),
    Field::may("pick", Shape::OneOf(&["newest", "oldest", "first", "all"]), "if several; newest"),
    Field::may("at", Shape::Span, "time of the scenario's clock"),
    Field::may("within", Shape::Span, "and up to so much later, drawn for each run; 0s"),
    Field::may("on", Shape::Table(TRIGGER), "or a trigger"),
    Field::may("for", Shape::Span, "how long"),
    Field::may(
        "until",
        Shape::Either(&[Shape::OneOf(&["never", "tolerated"]), Shape::Table(TRIGGER)]),
        "or until a trigger, or \"never\"",
    ),
    Field::may("give_up", Shape::Span, "how long it waits for a target that nobody is; 60s"),
    Field::may("from", GROUPS, "of a cut and the like: the other side; restore: whose volume"),
    Field::may("except", GROUPS, "of a cut and the like: who is spared on the other side"),
    Field::may(
        "direction",
        Shape::OneOf(&["both", "outgoing", "incoming"]),
        "of a cut and the like: which packets suffer, seen from the target; both",
    ),
    Field::may("down", Shape::Span, "flap: cut for; restart: each is down for"),
    Field::may("up", Shape::Span, "flap: whole in between for"),
    Field::may(
        "pause",
        Shape::Span,
        "restart: from the start of one to the stop of the next; swizzle: between two hosts",
    ),
    Field::may(
        "shape",
        Shape::OneOf(&["one", "halves", "bridge", "ring"]),
        "partition: who still sees whom",
    ),
    Field::may(
        "share",
        Shape::Amount("a fraction such as 0.01"),
        "loss, duplication: of how many packets",
    ),
    Field::may("jitter", Shape::Span, "delay: and up to so much more, drawn; 0s"),
    Field::may("bandwidth", BANDWIDTH, "throttle: bytes a second, each way"),
    Field::may(
        "message",
        Shape::Name(Names::Message),
        "message-late, message-lost: which kind; or any, of requests and replies alike",
    ),
    Field::may(
        "part",
        Shape::OneOf(&["request", "reply"]),
        "message-late, message-lost: the message itself, or the answer to it; request",
    ),
    Field::may(
        "nth",
        Shape::Count,
        "message-late, message-lost: only that one, and then there is no end; each",
    ),
    Field::may(
        "more",
        Shape::Count,
        "message-late, message-lost: and so many of any kind that go its way behind the nth; 0",
    ),
    Field::may(
        "files",
        Shape::Text("a kind of file"),
        "disk-wipe: only those of this kind, `snapshot` say",
    ),
    Field::may("records", Shape::Count, "disk-corrupt: how many of the last ones; 1"),
    Field::may(
        "times",
        Shape::Count,
        "cpu-slow, disk-slow: how many times longer work takes; surge: users call more often",
    ),
    Field::may(
        "by",
        Shape::SignedSpan,
        "clock-jump: how far, forward or back; delay, message-late: how late",
    ),
    Field::may(
        "ppm",
        Shape::Amount("a whole number, perhaps below zero"),
        "clock-drift: so many millionths faster, or slower",
    ),
    Field::may("command", Shape::Name(Names::Command), "admin: which command"),
    Field::may("arguments", NAMES, "admin: its arguments"),
    Field::may("taken", Shape::Span, "restore: its own volume as it was at this time"),
    Field::may("key", Shape::Text("a key of the target's configuration"), "typo: which line"),
    Field::may("value", Shape::Scalar, "typo: what it says now"),
];
