//! Powers off a host through its management controller, which has a network of its own.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::parse_duration;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Interface, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::model::CommandSpec;
use hadr_core::model::programs::EXTERNAL_ROLE;
use serde_json::{Value, json};

use crate::events::{FENCED, note};

pub(crate) const POWER_OFF: u32 = 0x10;
/// An assumption: one IPMI session, and the time until the power is confirmed to be off.
const DURATION: SimDuration = SimDuration::from_secs(2);

pub(crate) const BREAK: CommandSpec = CommandSpec {
    name: "external-fencing",
    meaning: "failure|hang DURATION: the fencing requests of external programs fail or hang for \
              this time",
    aimed: true,
    tried: (EXTERNAL_ROLE, &[]),
    give: |world, population, arguments| {
        let usage = "expected failure or hang, and a duration";
        let [kind, duration] = arguments else { return Err(usage.to_string()) };
        let hangs = ["failure", "hang"].iter().position(|name| name == kind).ok_or(usage)? == 1;
        let outage = Outage { hangs, duration: parse_duration(duration, None)? };
        let programs = population.all().iter().filter(|it| it.built_by == EXTERNAL_ROLE);
        let delivered = programs.map(|it| world.command::<Outage>(it.process, outage));
        delivered.max().ok_or_else(|| "no target is an external program".to_string())
    },
};

/// A time in which the management network does not work.
#[derive(Clone, Copy)]
pub(crate) struct Outage {
    hangs: bool,
    duration: SimDuration,
}

impl Interface for Outage {
    const NAME: &'static str = "FencingOutage";
    type Message = Outage;

    fn kind(_outage: &Outage) -> &'static str {
        "outage"
    }

    fn bytes(_outage: &Outage) -> u32 {
        0 // not on the wire
    }
}

#[derive(Clone)]
pub(crate) struct PowerSwitch {
    /// The last outage and its start.
    outage: Option<(Outage, Monotonic)>,
    targets: OrdMap<String, ProcessId>,
    /// The program's ID and the target of each request, by timer.
    pending: OrdMap<u64, (u64, ProcessId)>,
    requests: u64,
}

impl PowerSwitch {
    pub(crate) const fn new(targets: OrdMap<String, ProcessId>) -> PowerSwitch {
        PowerSwitch { outage: None, targets, pending: OrdMap::new(), requests: 0 }
    }

    pub(crate) fn request(&mut self, id: u64, name: &str, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let unknown = || format!("cannot fence \"{name}\"; name a peer or a NameNode");
        let target = *self.targets.get(name).ok_or_else(unknown)?;
        self.requests += 1;
        self.pending.insert(self.requests, (id, target));
        ctx.arm(DURATION, Tag::with(POWER_OFF, self.requests));
        Ok(())
    }

    pub(crate) fn on_outage(&mut self, outage: Outage, ctx: &Ctx<'_>) {
        self.outage = Some((outage, ctx.now().monotonic));
    }

    /// Returns the input for the program, unless the request hangs.
    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Option<Value> {
        let now = ctx.now().monotonic;
        let outage = self.outage.filter(|(outage, since)| now.since(*since) < outage.duration);
        if outage.is_some_and(|(outage, _)| outage.hangs) {
            ctx.arm(DURATION, tag);
            return None;
        }
        let (id, target) = self.pending.remove(&tag.arg).expect("each timer has a request");
        note(FENCED, [target.0.into(), outage.is_none().into(), 0], ctx);
        if outage.is_none() {
            ctx.cut_power(target);
        }
        let outcome = if outage.is_none() { "off" } else { "failed" };
        Some(json!({ "input": "fenced", "id": id, "outcome": outcome }))
    }
}
