//! Adds your own processes to the simulator.
//!
//! Implement [`Process`], give it a [`role`], list the role in a [`system`], and pass that to the
//! `with` method of [`SimulationBuilder`](crate::SimulationBuilder), [`Compare`](crate::Compare),
//! [`Fuzz`](crate::Fuzz) or [`Registry`]. A process must get time and random values from its
//! [`Ctx`], or runs will not be reproducible.
//!
//! ```
//! use hadr::engine::{SimDuration, Tag};
//! use hadr::extend::{Ctx, Input, Process, RoleSpec, System, role, system};
//!
//! /// Wakes up once per simulated second.
//! #[derive(Clone)]
//! struct Ticker;
//!
//! impl Process for Ticker {
//!     fn step(&mut self, _input: Input, ctx: &mut Ctx<'_>) {
//!         ctx.arm(SimDuration::from_secs(1), Tag::new(0));
//!     }
//! }
//!
//! const TICKER: RoleSpec = role("ticker", |_, _| Ok(Box::new(Ticker)));
//! const MINE: System = system("mine", &[&[TICKER]]);
//!
//! let simulation = hadr::Simulation::builder("builtin/architectures/stock-qjm.toml")
//!     .with(MINE)
//!     .set("topology.roles.ticker=1")
//!     .set(r#"fault=[{ kind = "kill", target = "ticker", at = "1s", for = "2s" }]"#)
//!     .load()?;
//! assert_eq!(simulation.run(0)?.faults[0].target, "ticker1");
//! # Ok::<(), hadr::Error>(())
//! ```
//!
//! [`engine`](crate::engine) has the network, disks and timers, [`history`](crate::history) the
//! events that the checkers read, and [`clients`](crate::clients) the client libraries of the
//! built-in [`systems`](crate::systems). `examples/my_controller` is a complete system.
#![warn(missing_docs)]

pub use hadr_core::engine::{Ctx, Input, Process};
pub use hadr_core::model::registry::{Builder, RoleSpec, System};

/// The systems available to a run. It dereferences to their roles, services and other tables.
#[derive(Clone)]
pub struct Registry(pub(crate) hadr_core::model::Registry);

impl Registry {
    /// The systems that come with hadr.
    pub fn builtin() -> Registry {
        Registry(hadr_integrations::registry())
    }

    /// A registry without systems.
    pub fn empty() -> Registry {
        Registry(hadr_core::model::Registry::empty())
    }

    /// Adds a system.
    #[must_use]
    pub fn with(self, system: System) -> Registry {
        Registry(self.0.with(system))
    }
}

impl std::ops::Deref for Registry {
    type Target = hadr_core::model::Registry;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

/// A server role whose processes `build` creates. They are named `NAME1`, `NAME2` and so on, and
/// read the configuration family `NAME`. Set other fields with struct update syntax.
pub const fn role(name: &'static str, build: Builder) -> RoleSpec {
    RoleSpec {
        name,
        short: name,
        beside: None,
        family: name,
        client: None,
        grouped: false,
        meaning: "",
        build,
    }
}

/// A system that has only roles, at model version 1. Add configuration keys, services and
/// tracepoints with struct update syntax.
pub const fn system(name: &'static str, roles: &'static [&'static [RoleSpec]]) -> System {
    System {
        name,
        model_version: 1,
        roles,
        interfaces: &[],
        sections: &[],
        services: &[],
        rests_on: &[],
        sizes: &[],
        marks: &[],
        notes: &[],
        milestones: &[],
        waits: &[],
        selectors: &[],
        commands: &[],
        plants: &[],
        parts: &[],
        same_files: &[],
        command_ends: &[],
        inspected: &[],
        companions: |_| Vec::new(),
    }
}
