//! Format: every field that a scenario file may have.
//!
//! Here: one table per kind of table in the file; `docs/reference/scenarios.md` and the schema
//! follow it.
//! Never here: defaults that need a thought (they live with the reader of the field).
//! Modelled on: Cargo.toml's manifest format.

use super::fault_format::FAULT;
pub use super::fault_format::KINDS;
use super::shape::{Field, Keys, Names, Shape};

pub(super) const NAME: Shape = Shape::Text("a name");
pub(super) const NAMES: Shape = Shape::List(&NAME);
const PLACES: Shape = Shape::Either(&[PLACE, Shape::List(&PLACE)]);
const PLACE: Shape = Shape::Text("\"host:\", \"rack:\" or \"site:\" and a name");
pub(super) const BANDWIDTH: Shape =
    Shape::Amount("bytes per second, such as 1250000000, \"1250m\" or \"unlimited\"");
const RESTART: Shape = Shape::Either(&[
    Shape::OneOf(&["none", "systemd"]),
    Shape::Table(&[Field::must("systemd", Shape::Span, "delay before the process is restarted")]),
]);

/// The root of a file.
pub const ROOT: &[Field] = &[
    Field::may(
        "include",
        Shape::Either(&[NAME, NAMES]),
        "base files, merged in order and overridden by this file; paths are relative to it",
    ),
    Field::may("name", NAME, "short name; default: the file name without its extension"),
    Field::may("about", Shape::Text("a string"), "description of the scenario"),
    Field::may("run", Shape::Table(RUN), "run length and measurement thresholds"),
    Field::may("topology", Shape::Table(TOPOLOGY), "sites, hosts and processes"),
    Field::may("network", Shape::Table(NETWORK), "network latency, bandwidth and packet loss"),
    Field::may("disk", Shape::Table(DISK), "disk latency and bandwidth"),
    Field::may("cpu", Shape::Table(CPU), "CPU contention from other work on the same hosts"),
    Field::may(
        "config",
        Shape::Map(
            Keys::Of(Names::Section),
            &Shape::Map(Keys::Any("a configuration key"), &Shape::Scalar),
        ),
        "configuration keys by section; `profile` selects the software version and its defaults",
    ),
    Field::may(
        "override",
        Shape::Map(
            Keys::Any("a role or process"),
            &Shape::Map(Keys::Any("a configuration key"), &Shape::Scalar),
        ),
        "keys or a `profile` for one role or process; these override `config`",
    ),
    Field::may(
        "sizes",
        Shape::Map(Keys::Of(Names::Size), &Shape::Count),
        "data sizes used by the models; see `hadr list sizes`",
    ),
    Field::may("workload", Shape::List(&Shape::Table(LOAD)), "client workloads"),
    Field::may("fault", Shape::List(&Shape::Table(FAULT)), "faults to inject"),
    Field::may("every", Shape::Span, "disasters only: mean time between occurrences"),
    Field::may(
        "objectives",
        Shape::List(&Shape::Text("a bound such as \"rto_p99 < 60s\"")),
        "service-level objectives; missing one makes the verdict `violated`",
    ),
    Field::may("expect", Shape::Table(EXPECT), "expected results when the file is run as a test"),
    Field::may(
        "plants",
        Shape::List(&Shape::Name(Names::Plant)),
        "known bugs to inject; see `hadr list bugs`",
    ),
    Field::may("finding", Shape::Table(FINDING), "written by `hadr fuzz`, read by `hadr replay`"),
];

const FINDING: &[Field] = &[
    Field::must("property", NAME, "the violated property"),
    Field::must("seed", Shape::Count, "seed of the run that shows the violation"),
    Field::may("digest", NAME, "digest of that run's simulation events"),
    Field::may("history_digest", NAME, "digest of that run's history"),
    Field::may(
        "models",
        Shape::Map(Keys::Any("a system"), &Shape::Scalar),
        "model versions that produced the finding",
    ),
];

const RUN: &[Field] = &[
    Field::may("warm_up", Shape::Span, "fault-free load before scenario time starts; default: 30s"),
    Field::may(
        "horizon",
        Shape::Span,
        "scenario time at which the run ends at the latest; default: 10m",
    ),
    Field::may("jitter", Shape::Span, "maximum random delay of faults that use `at`; default: 60s"),
    Field::may("measure_from", Shape::Span, "scenario time from which RTO is measured"),
    Field::may(
        "stability",
        Shape::Span,
        "interruptions closer together than this count as one outage; default: 30s",
    ),
    Field::may(
        "noticeable",
        Shape::Span,
        "a client that waits longer than this sees an outage; default: 1s",
    ),
];

const TOPOLOGY: &[Field] = &[
    Field::may(
        "roles",
        Shape::Map(
            Keys::Of(Names::Role),
            &Shape::Either(&[Shape::Count, COUNTED, Shape::List(&COUNTED)]),
        ),
        "number of processes per role; each gets its own host unless the role is co-located",
    ),
    Field::may("site", Shape::List(&Shape::Table(SITE)), "data centres and their racks"),
    Field::may("host", Shape::List(&Shape::Table(HOST)), "named hosts and their processes"),
    Field::may(
        "domain",
        Shape::List(&Shape::Table(DOMAIN)),
        "failure domains, which may span racks and sites",
    ),
    Field::may(
        "replace",
        Shape::Map(Keys::Of(Names::Role), &Shape::Name(Names::Role)),
        "implements a role with another registered role, such as zkfc = \"my-controller\"",
    ),
    Field::may(
        "restart",
        Shape::Map(Keys::Of(Names::Role), &RESTART),
        "restart policy for each role's processes; default: none",
    ),
];

const COUNTED: Shape = Shape::Table(&[
    Field::must("count", Shape::Count, "number of processes"),
    Field::may("on", PLACES, "racks, sites or hosts, assigned round-robin"),
    Field::may("group", NAME, "group of the processes, such as a nameservice"),
]);

const SITE: &[Field] = &[
    Field::must("name", NAME, "unique name"),
    Field::may("region", NAME, "city or region; default: the site's name"),
    Field::may("racks", NAMES, "rack names; default: one rack named after the site"),
];

const DOMAIN: &[Field] = &[
    Field::must("name", NAME, "unique name, for example of a power feed, chiller or switch"),
    Field::must("holds", NAMES, "members, each \"host:NAME\", \"rack:NAME\" or \"site:NAME\""),
];

const HOST: &[Field] = &[
    Field::must("name", NAME, "unique name"),
    Field::may("rack", NAME, "rack of the host; default: the first rack"),
    Field::may("disk", Shape::Table(DISK), "overrides [disk] for this host"),
    Field::may(
        "runs",
        Shape::List(&Shape::Either(&[Shape::Name(Names::Role), Shape::Table(RUNS)])),
        "roles that run on this host",
    ),
];

const RUNS: &[Field] = &[
    Field::must("role", Shape::Name(Names::Role), "role of the process"),
    Field::may("name", NAME, "unique name; default: the role's short name and a number"),
    Field::may("group", NAME, "group of the process, such as a nameservice"),
];

const NETWORK: &[Field] = &[
    Field::may("rack", Shape::Table(LINK), "links between hosts in the same rack"),
    Field::may("site", Shape::Table(LINK), "links between racks in the same site"),
    Field::may("wan", Shape::Table(LINK), "links between sites"),
    Field::may("pair", Shape::List(&Shape::Table(PAIR)), "overrides `wan` for a pair of sites"),
    Field::may(
        "unreachable_after",
        Shape::Text("a duration or \"never\""),
        "time until senders get a host-unreachable error for an unresponsive host; default: never",
    ),
    Field::may(
        "tcp_syn_linear_timeouts",
        Shape::Count,
        "Linux sysctl: number of SYN retries at 1 s intervals before backoff starts; default: 0",
    ),
];

const LATENCY_MIN: Field = Field::may("latency_min", Shape::Span, "minimum one-way latency");
const LATENCY_EXCESS: Field =
    Field::may("latency_excess_mean", Shape::Span, "mean exponential delay added to `latency_min`");
const LATENCY_MAX: Field = Field::may(
    "latency_max",
    Shape::Span,
    "maximum of a uniformly distributed latency; excludes `latency_excess_mean`",
);
const BANDWIDTH_FIELD: Field = Field::may("bandwidth", BANDWIDTH, "bytes per second");
const LOSS: Field =
    Field::may("loss", Shape::Amount("a fraction such as 0.0001"), "fraction of packets lost");

const LINK: &[Field] = &[LATENCY_MIN, LATENCY_EXCESS, LATENCY_MAX, BANDWIDTH_FIELD, LOSS];

const PAIR: &[Field] = &[
    Field::must("between", NAMES, "names of the two sites"),
    LATENCY_MIN,
    LATENCY_EXCESS,
    LATENCY_MAX,
    BANDWIDTH_FIELD,
    LOSS,
];

const DISK: &[Field] = &[
    Field::may("sync_min", Shape::Span, "minimum fsync latency; default: 1ms"),
    Field::may(
        "sync_excess_mean",
        Shape::Span,
        "mean exponential delay added to `sync_min`; default: 1ms",
    ),
    Field::may("bandwidth", BANDWIDTH, "bytes per second; default: 200m"),
];

const CPU: &[Field] = &[
    Field::may("slower", FACTOR, "median slowdown factor of CPU work; default: 1"),
    Field::may("spread", FACTOR, "standard deviation of log(slowdown) within a run; default: 0"),
    Field::may(
        "spread_of_runs",
        FACTOR,
        "standard deviation of log(slowdown) between runs, shared by all hosts; default: 0",
    ),
    Field::may("wait", Shape::Span, "median wait for a core before each task; default: 0s"),
    Field::may("wait_spread", FACTOR, "standard deviation of log(wait); default: 0"),
];
const FACTOR: Shape = Shape::Amount("a number such as 0.5");

const LOAD: &[Field] = &[
    Field::must("service", Shape::Name(Names::Service), "the service that clients call"),
    Field::may("clients", Shape::Count, "number of client processes; default: 4"),
    Field::may("threads", Shape::Count, "threads per client, sharing its connections; default: 1"),
    Field::may(
        "rate",
        Shape::Text("a request rate such as \"20/s\""),
        "open loop: total request rate of all clients, with random arrivals; default: 20/s",
    ),
    Field::may(
        "pace",
        Shape::Span,
        "closed loop: interval between a thread's requests; excludes `rate`",
    ),
    Field::may(
        "fresh",
        Shape::Flag,
        "use a new client with no cached state for each request; default: false",
    ),
    Field::may(
        "mix",
        Shape::Map(Keys::Any("an operation"), &Shape::Count),
        "relative weights of the service's operations",
    ),
    Field::may("on", PLACES, "locations of the clients, assigned round-robin"),
    Field::may("group", NAME, "group to call if there are several, such as a nameservice"),
];

const MEASURE: Shape = Shape::Amount("a value or a bound such as \"10s..13s\" or \"< 60s\"");

const EXPECT: &[Field] = &[
    Field::may("seeds", Shape::Count, "number of runs; default: 20"),
    Field::may(
        "measures",
        Shape::Map(Keys::Any("a measure"), &MEASURE),
        "bounds on measures, such as rto_p50 = \"10s..13s\"",
    ),
    Field::may(
        "phases",
        Shape::Map(Keys::Any("a phase"), &MEASURE),
        "bounds on the durations of recovery phases in every run",
    ),
    Field::may(
        "moments",
        Shape::Map(Keys::Any("an event"), &MEASURE),
        "bounds on the time from the first fault to an event's first occurrence, in every run",
    ),
    Field::may("active_at_end", NAMES, "processes that must be active at the end of every run"),
    Field::may("exits", NAMES, "processes that must exit on their own in every run"),
    Field::may(
        "verdict",
        Shape::OneOf(&["passed", "violated", "inconclusive", "any"]),
        "expected verdict of every run; default: passed",
    ),
];
