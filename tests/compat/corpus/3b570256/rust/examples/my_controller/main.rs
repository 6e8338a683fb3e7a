//! Example 6: add a custom system, a lease-based failover controller, from your own crate.
//!
//! ```text
//!   client ─write─► srv1 (holds the lease) ─store with its token─► keeper: lease, log
//!          ─write─► srv2 (polls for the lease) ──────────────────►
//! ```
//!
//! Only the lease holder serves requests. After a network partition, a write from the previous
//! holder can arrive late, and the keeper rejects its stale fencing token. The injected bug
//! `no-fencing` removes that check.
//!
//! Demonstrates a custom `System` with roles, a configuration key, a tracepoint that ends a phase,
//! a service and its client, a selector and an injected bug. All hadr subcommands work with it:
//! `cargo run --example my_controller -- run examples/my_controller/scenario.toml`.
//!
//! `python.toml` runs a Python version of the servers over a pipe. To find its deliberate bug, run
//! `cargo run --release --example my_controller -- fuzz examples/my_controller/python.toml`.
//!
//! Fencing tokens are described in M. Kleppmann, "How to do distributed locking" (2016).
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

mod client;
mod keeper;
mod messages;
mod server;

use std::process::ExitCode;

use hadr::engine::config::{KeySpec, Profile, ReadAs, Suffix, Unit, Zero};
use hadr::engine::{SimDuration, World};
use hadr::history::{EventName, Role};
use hadr::systems::{
    BugSpec, Builder, ClientSpec, Difficulty, EventSpec, InterfaceSpec, KeySection, Registry,
    RoleSpec, SelectionRule, SelectorSpec, ServiceSpec, System, TracepointSpec,
};
use messages::{LeaseRpc, Message};

const AUDIT_ENDED: EventName = EventName::named("lease-client/audit-ended");
const NO_FENCING: &str = "no-fencing";
const RELEASE_1: Profile = Profile("lease-1");

const LEASE_DURATION: &KeySpec<SimDuration> = &KeySpec {
    name: "lease.span.ms",
    deprecated: &[],
    suffix: Suffix::None,
    unit: Unit::Millis,
    read_as: ReadAs::Span,
    zero: Zero::Refused,
    defaults: &[(RELEASE_1, SimDuration::from_secs(6))],
    sweep: (SimDuration::from_secs(1), SimDuration::from_secs(60)),
    meaning: "Lease duration in milliseconds. The holder tries to renew three times per period.",
    mechanism: "lease/expiry",
};

const GRANTED: TracepointSpec = TracepointSpec {
    name: "lease/granted",
    ends_phase: Some("lease expiry"),
    meaning: "a server has acquired the lease",
};

const fn role(
    name: &'static str,
    short: &'static str,
    meaning: &'static str,
    build: Builder,
) -> RoleSpec {
    let (beside, family) = (None, "lease");
    RoleSpec { name, short, beside, family, client: None, grouped: false, meaning, build }
}

/// The system definition. Registering it makes it available to scenarios, faults, measurements,
/// reports and `list`.
pub(crate) const MINE: System = System {
    name: "lease",
    model_version: 1,
    roles: &[&[
        role("lease-keeper", "keeper", "grants the lease and stores the log", keeper::build),
        role("lease-server", "srv", "serves while it holds the lease", server::build),
        role("lease-server-py", "py", "lease-server in Python, with a bug", server::build_python),
        RoleSpec {
            client: Some(ClientSpec {
                stop_load: |world: &mut World, me| world.command::<LeaseRpc>(me, Message::StopLoad),
                audit: |world: &mut World, me| world.command::<LeaseRpc>(me, Message::Audit),
                audit_ended: AUDIT_ENDED,
            }),
            ..role("lease-client", "client", "sends writes to the lease holder", client::build)
        },
    ]],
    // The fuzzer drops and delays individual messages of the kinds listed here.
    interfaces: &[&[InterfaceSpec {
        name: "Lease",
        kinds: &[
            "lease", "granted", "held", "store", "stored", "fenced", "write", "read", "done",
            "not-mine",
        ],
        meaning: "messages between clients, servers and the keeper",
    }]],
    sections: &[KeySection {
        name: "lease",
        family: "lease",
        profiles: &[RELEASE_1],
        patched: &[],
        keys: &[LEASE_DURATION],
    }],
    services: &[&[ServiceSpec {
        name: "lease-write",
        client_role: "lease-client",
        needs: "lease-server",
        operations: &["append"],
        writes: true,
        last_phase: "client retry",
        meaning: "appends to the log through the server that holds the lease",
    }]],
    rests_on: &[],
    sizes: &[],
    marks: &[&[GRANTED]],
    notes: &[&[EventSpec {
        name: "lease-client/audit-ended",
        phrase: "audit ended after {0} writes",
        headline: false,
    }]],
    milestones: &[],
    waits: &[],
    selectors: &[&[SelectorSpec {
        name: "lease-holder",
        of: "lease-server",
        who: SelectionRule::Holds(Role::Active),
        meaning: "the server that holds the lease",
    }]],
    commands: &[],
    plants: &[&[BugSpec {
        name: NO_FENCING,
        entry: "",
        difficulty: Difficulty::F1,
        meaning: "the keeper accepts writes with a stale fencing token",
    }]],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

fn main() -> ExitCode {
    hadr::cli::run(Registry::builtin().with(MINE))
}
