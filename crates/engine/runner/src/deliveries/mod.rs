//! Follows each write to its asynchronous copies, and each record to its consumers.

mod consumers;
mod ledger;
mod progress;

use hadr_core::collections::OrdMap;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::World;
use hadr_core::history::{EventName, ResourceName};
use hadr_core::model::{Population, Registry};
use hadr_measure::evidence::Consumption;
use hadr_status::delivery::{CONSUMED, COPIED, CopyFinder, CopySpec, PASSED, is_of_copy};

use self::consumers::Group;
use self::ledger::Ledger;
pub(crate) use self::progress::CATCHES_UP;

/// The sites to which a group of applications was routed, each given by one of its servers.
#[derive(Clone, Copy)]
struct Route {
    first: ProcessId,
    current: ProcessId,
}

#[derive(Clone)]
pub(super) struct Deliveries {
    warm_up_end: SimTime,
    copies: OrdMap<ProcessId, Ledger>,
    groups: OrdMap<ProcessId, Group>,
    routes: OrdMap<ResourceName, Route>,
    last_move: Option<SimTime>,
}

fn process_of(field: u64) -> ProcessId {
    ProcessId(u32::try_from(field).expect("IDs are u32"))
}

impl Deliveries {
    pub(super) fn new(
        warm_up_end: SimTime,
        population: &Population,
        registry: &Registry,
    ) -> Deliveries {
        let finders = registry.facts().rows::<CopyFinder>().iter();
        let ledger = |spec: CopySpec| (spec.process, Ledger::new(spec, warm_up_end));
        Deliveries {
            warm_up_end,
            copies: finders.flat_map(|find| find(population)).map(ledger).collect(),
            groups: OrdMap::new(),
            routes: OrdMap::new(),
            last_move: None,
        }
    }

    /// A fault has begun or ended.
    pub(super) fn on_fault_changed(&mut self, at: SimTime) {
        self.copies.values_mut().for_each(|ledger| ledger.on_disturbed(at));
    }

    pub(super) fn on_routed(&mut self, at: SimTime, applications: ResourceName, to: ProcessId) {
        let route = self.routes.entry(applications).or_insert(Route { first: to, current: to });
        if std::mem::replace(&mut route.current, to) != to {
            self.last_move = Some(at);
            self.on_fault_changed(at);
        }
    }

    /// A server of each site to which applications have failed over.
    fn takeovers(&self) -> impl Iterator<Item = ProcessId> {
        self.routes.values().filter(|route| route.current != route.first).map(|route| route.current)
    }

    /// When applications last moved to another site.
    pub(super) const fn last_move(&self) -> Option<SimTime> {
        self.last_move
    }

    pub(super) fn on_event(&mut self, entry: &Stamped, name: EventName, fields: [u64; 4]) {
        let [subject, values @ ..] = fields;
        let zero = self.warm_up_end;
        if is_of_copy(name) {
            let copy = process_of(subject);
            let unlisted = || Ledger::new(CopySpec::continuous(copy, "record"), zero);
            // What arrives from an abandoned site is a salvage, and no longer a copy's delay.
            let ends_a_wait = name == COPIED.event_name() && self.takeovers().next().is_none();
            let ledger = self.copies.entry(copy).or_insert_with(unlisted);
            if ends_a_wait {
                ledger.measure_wait(entry.at);
            }
            ledger.on_event(entry.at, entry.by, name, values);
        } else if name == CONSUMED.event_name() {
            let group = self.groups.entry(process_of(subject)).or_default();
            group.on_consumed(values[0], SimDuration::from_millis(values[1]), entry.at, zero);
        } else if name == PASSED.event_name() {
            self.groups.entry(process_of(subject)).or_default().on_passed(values[0]);
        }
    }

    /// Call after the audit.
    pub(super) fn consumption(&self, world: &World) -> Vec<Consumption> {
        let groups = self.groups.iter();
        groups.map(|(process, group)| group.consumption(world.process_name(*process))).collect()
    }
}
