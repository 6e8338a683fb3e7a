//! Powers off a host through its management controller, which has a network of its own.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Tag;
use hadr_core::engine::time::SimDuration;
use serde_json::{Value, json};

use crate::events::{FENCED, note};

pub(crate) const POWER_OFF: u32 = 0x10;
/// An assumption: one IPMI session, and the time until the power is confirmed to be off.
const DURATION: SimDuration = SimDuration::from_secs(2);

#[derive(Clone)]
pub(crate) struct PowerSwitch {
    targets: OrdMap<String, ProcessId>,
    /// The program's ID and the target of each request, by timer.
    pending: OrdMap<u64, (u64, ProcessId)>,
    requests: u64,
}

impl PowerSwitch {
    pub(crate) const fn new(targets: OrdMap<String, ProcessId>) -> PowerSwitch {
        PowerSwitch { targets, pending: OrdMap::new(), requests: 0 }
    }

    pub(crate) fn request(&mut self, id: u64, name: &str, ctx: &mut Ctx<'_>) -> Result<(), String> {
        let unknown = || format!("cannot fence \"{name}\"; name a peer or a NameNode");
        let target = *self.targets.get(name).ok_or_else(unknown)?;
        self.requests += 1;
        self.pending.insert(self.requests, (id, target));
        ctx.arm(DURATION, Tag::with(POWER_OFF, self.requests));
        Ok(())
    }

    /// Returns the input for the program.
    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> Value {
        let (id, target) = self.pending.remove(&tag.arg).expect("each timer has a request");
        note(FENCED, [target.0.into(), 1, 0], ctx);
        ctx.cut_power(target);
        json!({ "input": "fenced", "id": id, "outcome": "off" })
    }
}
