//! The schema of a fault and its triggers in a scenario file. `kinds` checks which fields each kind
//! accepts.

use super::format::{BANDWIDTH, NAME, NAMES};
use super::shape::{Field, Names, Shape};

const GROUP: Shape = Shape::Text(
    "a selector, role, process, \"everything\", \"servers\", \"host:NAME\", \"rack:NAME\", \
     \"site:NAME\", \"region:NAME\", \"domain:NAME\", \"ROLE@TARGET\", or \"actor\" (the process \
     that fired the trigger)",
);
const GROUPS: Shape = Shape::Either(&[GROUP, Shape::List(&GROUP)]);

const TRIGGER: &[Field] = &[
    Field::optional(
        "tracepoint",
        Shape::Name(Names::Tracepoint),
        "fires when a process reaches this tracepoint",
    ),
    Field::optional("event", Shape::Name(Names::Note), "fires when this event is recorded"),
    Field::optional("claimed", ROLE_STATE, "fires when a process enters this state"),
    Field::optional("lost", ROLE_STATE, "fires when a process leaves this state or exits in it"),
    Field::optional("over", Shape::OneOf(&["others"]), "fires when all other faults have ended"),
    Field::optional("nth", Shape::Count, "fire on this occurrence after the warm-up; default: 1"),
    Field::optional("since", Shape::Span, "count occurrences from this scenario time; default: 0s"),
    Field::optional(
        "before",
        Shape::Span,
        "deadline at which `on` skips the fault and `until` ends it; default: none",
    ),
    Field::optional("by", GROUP, "count only occurrences in these processes; default: all"),
    Field::optional("after", Shape::Span, "delay after the trigger fires; default: 0s"),
    Field::optional(
        "effects",
        Shape::Count,
        "kill, power-loss: crash the target in the step that reaches the tracepoint, after this \
         many further effects (such as sends and disk writes)",
    ),
];

const ROLE_STATE: Shape = Shape::OneOf(&["active", "standby", "leader", "follower", "controller"]);

/// The fault kind names accepted in scenario files.
pub const KINDS: &[&str] = &[
    "kill",
    "stop",
    "pause",
    "freeze",
    "power-loss",
    "isolate",
    "new-address",
    "dns-missing",
    "network-partition",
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
    "disk-fake-sync",
    "disk-wipe",
    "disk-corrupt",
    "restart",
    "clock-jump",
    "clock-drift",
    "admin",
    "supervise",
    "restore",
    "misconfigure",
];

pub(crate) const FAULT: &[Field] = &[
    Field::optional("name", NAME, "unique name; default: derived from the kind and target"),
    Field::required("kind", Shape::OneOf(KINDS), "the type of fault; see `hadr list faults`"),
    Field::optional("target", GROUP, "processes or hosts to affect; optional for admin"),
    Field::optional(
        "pick",
        Shape::OneOf(&["newest", "oldest", "first", "all"]),
        "which process to affect if the selector matches several; default: newest",
    ),
    Field::optional("at", Shape::Span, "scenario time at which the fault is injected"),
    Field::optional("within", Shape::Span, "maximum extra delay, random in each run; default: 0s"),
    Field::optional("on", Shape::Table(TRIGGER), "trigger that injects the fault; excludes `at`"),
    Field::optional("for", Shape::Span, "duration of the fault"),
    Field::optional(
        "until",
        Shape::Either(&[Shape::OneOf(&["never", "tolerated"]), Shape::Table(TRIGGER)]),
        "trigger that ends the fault, or \"never\" or \"tolerated\"; excludes `for`",
    ),
    Field::optional(
        "target_timeout",
        Shape::Span,
        "how long to wait for `target` to match before skipping the fault; default: 60s",
    ),
    Field::optional(
        "from",
        GROUPS,
        "network faults: the other side; restore: the process whose volume is copied",
    ),
    Field::optional("except", GROUPS, "network faults: members of `from` that are not affected"),
    Field::optional(
        "direction",
        Shape::OneOf(&["both", "outgoing", "incoming"]),
        "network faults: affected traffic, relative to the target; default: both",
    ),
    Field::optional(
        "down",
        Shape::Span,
        "flap: duration of each partition; restart: downtime of each process",
    ),
    Field::optional("up", Shape::Span, "flap: time between partitions"),
    Field::optional(
        "pause",
        Shape::Span,
        "restart: delay from starting one process to stopping the next; swizzle: delay between \
         hosts",
    ),
    Field::optional(
        "shape",
        Shape::OneOf(&["one", "halves", "bridge", "ring"]),
        "partition: how the hosts are split",
    ),
    Field::optional(
        "share",
        Shape::Amount("a fraction such as 0.01"),
        "loss, duplication: fraction of packets affected",
    ),
    Field::optional("jitter", Shape::Span, "delay: maximum random extra latency; default: 0s"),
    Field::optional("bandwidth", BANDWIDTH, "throttle: bytes per second in each direction"),
    Field::optional(
        "message",
        Shape::Name(Names::Message),
        "message-late, message-lost: message type; \"any\" matches all requests and replies",
    ),
    Field::optional(
        "part",
        Shape::OneOf(&["request", "reply"]),
        "message-late, message-lost: affect the request or its reply; default: request",
    ),
    Field::optional(
        "nth",
        Shape::Count,
        "message-late, message-lost: affect only this occurrence; excludes `for` and `until`; \
         default: every occurrence",
    ),
    Field::optional(
        "more",
        Shape::Count,
        "message-late, message-lost: also affect this many messages of any type that follow the \
         nth on the same route; default: 0",
    ),
    Field::optional(
        "files",
        Shape::Text("a kind of file"),
        "disk-wipe: erase only this kind of file, such as `snapshot`",
    ),
    Field::optional(
        "records",
        Shape::Count,
        "disk-corrupt: number of records at the end of the log; default: 1",
    ),
    Field::optional(
        "times",
        Shape::Count,
        "cpu-slow, disk-slow: slowdown factor; surge: request rate multiplier",
    ),
    Field::optional(
        "by",
        Shape::SignedSpan,
        "clock-jump: offset, positive or negative; delay, message-late: added latency",
    ),
    Field::optional(
        "ppm",
        Shape::Amount("a positive or negative whole number"),
        "clock-drift: drift in parts per million; negative values slow the clock",
    ),
    Field::optional("command", Shape::Name(Names::Command), "admin: the operator command to run"),
    Field::optional("arguments", NAMES, "admin: arguments of the command"),
    Field::optional("taken", Shape::Span, "restore: use the target's own volume as of this time"),
    Field::optional(
        "key",
        Shape::Text("a key of the target's configuration"),
        "misconfigure: the key to change",
    ),
    Field::optional("value", Shape::Scalar, "misconfigure: the new value"),
];
