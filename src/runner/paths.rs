//! Paths: the critical path of each outage, and the phases that it is cut into.
//!
//! Here: which path counts, what a stretch of it was spent on, where a phase ends.
//! Never here: the walk itself (that is `engine::cause`), a measure's definition.
//! Modelled on: DESIGN 3.6.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::record::Phase;
use crate::engine::cause::{CriticalPath, Stretch, Unkept, What};
use crate::engine::time::SimDuration;
use crate::engine::world::World;
use crate::measure::ServiceMeasure;
use crate::oracle::Gap;
use crate::systems::Registry;

/// Cuts critical paths into phases.
pub(super) struct Paths<'a> {
    pub(super) world: &'a World,
    pub(super) registry: &'a Registry,
}

impl Paths<'_> {
    /// From the onset of the worst outage to its end; `None`: there was none, or it did not end.
    pub(super) fn of(&self, measure: &ServiceMeasure) -> Option<CriticalPath> {
        let outage = measure.worst.and_then(|worst| measure.outages.get(worst))?;
        let end = outage.ended_by.filter(|_| !outage.rto.censored())?;
        // After failures the path goes on to the answer that proves the end; the outage does not.
        let mut path = self.world.critical_path(end, outage.onset);
        path.stretches.retain(|stretch| stretch.from < outage.to);
        if let Some(last) = path.stretches.last_mut() {
            last.to = last.to.min(outage.to);
        }
        Some(path)
    }

    pub(super) fn phases(
        &self,
        service: &str,
        measure: &ServiceMeasure,
        gaps: &mut Vec<Gap>,
    ) -> Vec<Phase> {
        let Some(path) = self.of(measure) else { return Vec::new() };
        if let Some(unkept) = path.gap {
            let why = match unkept {
                Unkept::Onset => "its outage began before any fault",
                Unkept::End => "its causes overflowed",
            };
            gaps.push(Gap::Unseen { what: format!("the critical path of {service}: {why}") });
        }
        let last = self.registry.services().find(|spec| spec.name == service);
        self.cut(&path, last.map_or("rest", |spec| spec.last_phase))
    }

    fn cut(&self, path: &CriticalPath, last: &'static str) -> Vec<Phase> {
        let ends = self.registry.phase_ends();
        let phases = path.phases(|mark| ends.get(&mark).copied(), last);
        let phases = phases.into_iter().map(|phase| {
            let mut parts: BTreeMap<String, SimDuration> = BTreeMap::new();
            for stretch in &phase.stretches {
                *parts.entry(self.label(stretch)).or_default() += stretch.span();
            }
            let mut parts: Vec<_> = parts.into_iter().collect();
            parts.sort_by_key(|(_, part)| Reverse(*part)); // stable: then by name
            Phase { name: phase.name.to_string(), span: phase.span, parts }
        });
        phases.collect()
    }

    /// What a stretch was spent on.
    pub(super) fn label(&self, stretch: &Stretch) -> String {
        let name = self.world.process_name(stretch.process);
        let after = if stretch.after_gate { " after the gate opened" } else { "" };
        match stretch.what {
            What::Timer(tag) => {
                format!("{}: {}{after}", name, self.world.tag_name(stretch.process, tag))
            }
            What::Disk(tag) => {
                format!("{}: {}", name, self.world.tag_name(stretch.process, tag))
            }
            What::Granted { resource, .. } => {
                format!("{name}: {}", self.world.resource_name(stretch.process, resource))
            }
            What::Message { interface, kind, .. } => {
                format!("{name}: network, {}.{kind}", self.world.interface_name(interface))
            }
            What::Connection(event) => format!("{name}: network, {event}"),
            What::Freed => format!("{name}: its memory is freed"),
            What::Worked => format!("{name}: work"),
            What::Started => format!("{name}: down"),
            What::Flow => format!("{name}: bulk transfer"),
            What::Admin => format!("{name}: operator"),
            What::Fault => "until the fault's end".to_string(), // of many, perhaps
        }
    }
}
