//! Fault format: every field that a fault may have in a file.
//!
//! Here: kinds as they are written, triggers, and which fields there are.
//! Never here: which of them a kind takes (`kinds`), what they mean to a run.
//! Modelled on: as `format`.

use super::format::{BANDWIDTH, NAME, NAMES};
use super::shape::{Field, Names, Shape};

const GROUP: Shape = Shape::Text(
    "a selector, role, process, \"everything\", \"servers\", \"host:NAME\", \"rack:NAME\", \
     \"site:NAME\", \"region:NAME\", \"domain:NAME\", \"ROLE@TARGET\", or \"actor\" (the process \
     that fired the trigger)",
);
const GROUPS: Shape = Shape::Either(&[GROUP, Shape::List(&GROUP)]);

const TRIGGER: &[Field] = &[
    Field::may("mark", Shape::Name(Names::Mark), "fires when a process reaches this tracepoint"),
    Field::may("note", Shape::Name(Names::Note), "fires when this event is recorded"),
    Field::may("claimed", ROLE_STATE, "fires when a process enters this state"),
    Field::may("lost", ROLE_STATE, "fires when a process leaves this state or exits in it"),
    Field::may("over", Shape::OneOf(&["others"]), "fires when all other faults have ended"),
    Field::may("nth", Shape::Count, "fire on this occurrence after the warm-up; default: 1"),
    Field::may("since", Shape::Span, "count occurrences from this scenario time; default: 0s"),
    Field::may(
        "before",
        Shape::Span,
        "deadline at which `on` skips the fault and `until` ends it; default: none",
    ),
    Field::may("by", GROUP, "count only occurrences in these processes; default: all"),
    Field::may("after", Shape::Span, "delay after the trigger fires; default: 0s"),
    Field::may(
        "effects",
        Shape::Count,
        "kill, power-loss: crash the target in the step that reaches the tracepoint, after this \
         many further effects (such as sends and disk writes)",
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
    Field::may("name", NAME, "unique name; default: derived from the kind and target"),
    Field::must("kind", Shape::OneOf(KINDS), "the type of fault; see `hadr list faults`"),
    Field::may("target", GROUP, "processes or hosts to affect; optional for admin"),
    Field::may(
        "pick",
        Shape::OneOf(&["newest", "oldest", "first", "all"]),
        "which process to affect if the selector matches several; default: newest",
    ),
    Field::may("at", Shape::Span, "scenario time at which the fault is injected"),
    Field::may("within", Shape::Span, "maximum extra delay, random in each run; default: 0s"),
    Field::may("on", Shape::Table(TRIGGER), "trigger that injects the fault; excludes `at`"),
    Field::may("for", Shape::Span, "duration of the fault"),
    Field::may(
        "until",
        Shape::Either(&[Shape::OneOf(&["never", "tolerated"]), Shape::Table(TRIGGER)]),
        "trigger that ends the fault, or \"never\" or \"tolerated\"; excludes `for`",
    ),
    Field::may(
        "give_up",
        Shape::Span,
        "how long to wait for `target` to match before skipping the fault; default: 60s",
    ),
    Field::may(
        "from",
        GROUPS,
        "network faults: the other side; restore: the process whose volume is copied",
    ),
    Field::may("except", GROUPS, "network faults: members of `from` that are not affected"),
    Field::may(
        "direction",
        Shape::OneOf(&["both", "outgoing", "incoming"]),
        "network faults: affected traffic, relative to the target; default: both",
    ),
    Field::may(
        "down",
        Shape::Span,
        "flap: duration of each partition; restart: downtime of each process",
    ),
    Field::may("up", Shape::Span, "flap: time between partitions"),
    Field::may(
        "pause",
        Shape::Span,
        "restart: delay from starting one process to stopping the next; swizzle: delay between \
         hosts",
    ),
    Field::may(
        "shape",
        Shape::OneOf(&["one", "halves", "bridge", "ring"]),
        "partition: how the hosts are split",
    ),
    Field::may(
        "share",
        Shape::Amount("a fraction such as 0.01"),
        "loss, duplication: fraction of packets affected",
    ),
    Field::may("jitter", Shape::Span, "delay: maximum random extra latency; default: 0s"),
    Field::may("bandwidth", BANDWIDTH, "throttle: bytes per second in each direction"),
    Field::may(
        "message",
        Shape::Name(Names::Message),
        "message-late, message-lost: message type; \"any\" matches all requests and replies",
    ),
    Field::may(
        "part",
        Shape::OneOf(&["request", "reply"]),
        "message-late, message-lost: affect the request or its reply; default: request",
    ),
    Field::may(
        "nth",
        Shape::Count,
        "message-late, message-lost: affect only this occurrence; excludes `for` and `until`; \
         default: every occurrence",
    ),
    Field::may(
        "more",
        Shape::Count,
        "message-late, message-lost: also affect this many messages of any type that follow the \
         nth on the same route; default: 0",
    ),
    Field::may(
        "files",
        Shape::Text("a kind of file"),
        "disk-wipe: erase only this kind of file, such as `snapshot`",
    ),
    Field::may(
        "records",
        Shape::Count,
        "disk-corrupt: number of records at the end of the log; default: 1",
    ),
    Field::may(
        "times",
        Shape::Count,
        "cpu-slow, disk-slow: slowdown factor; surge: request rate multiplier",
    ),
    Field::may(
        "by",
        Shape::SignedSpan,
        "clock-jump: offset, positive or negative; delay, message-late: added latency",
    ),
    Field::may(
        "ppm",
        Shape::Amount("a positive or negative whole number"),
        "clock-drift: drift in parts per million; negative values slow the clock",
    ),
    Field::may("command", Shape::Name(Names::Command), "admin: the operator command to run"),
    Field::may("arguments", NAMES, "admin: arguments of the command"),
    Field::may("taken", Shape::Span, "restore: use the target's own volume as of this time"),
    Field::may(
        "key",
        Shape::Text("a key of the target's configuration"),
        "misconfigure: the key to change",
    ),
    Field::may("value", Shape::Scalar, "misconfigure: the new value"),
];
