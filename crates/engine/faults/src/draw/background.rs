//! Adds background faults and tolerated permanent failures to generated plans.

use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::time::SimDuration;

use super::stretched::are_sites;
use super::{PlanGenerator, does_permanent_damage, unique_name};
use crate::{
    Device, Direction, End, Fault, Group, Kind, Pick, Reach, Target, Trigger, When, Window,
};

impl PlanGenerator<'_> {
    /// Sometimes returns a background fault: a general slowdown, so that more work is in flight
    /// when other faults occur, or a supervisor that restarts exited daemons.
    pub(super) fn background_fault(
        &mut self,
        existing: &[Fault],
        (from, window): (SimDuration, SimDuration),
    ) -> Option<Fault> {
        let ms = SimDuration::from_millis;
        let kind = match self.below(5) {
            0 => Kind::Slow { device: Device::Disk, times: 2 + self.small_number(32) },
            1 => {
                let (by, jitter) = (self.duration(ms(1), ms(100)), self.duration(ms(1), ms(20)));
                let (from, except) = (vec![Group::Everything], Vec::new());
                let reach = Reach { from, except, direction: Direction::Both };
                Kind::Impair { reach, by: Impairment::Delay { by, jitter } }
            }
            2 => Kind::Supervise,
            _ => return None,
        };
        Some(Fault {
            name: unique_name("background", existing),
            kind,
            target: Target { of: Group::Everything, pick: Pick::All },
            when: When::at(from),
            until: End::After(window.scaled(2, 1)),
            give_up: SimDuration::ZERO,
        })
    }

    /// Sometimes adds permanent failures after all other faults have ended. Skipped if the plan
    /// already does permanent damage, since both may exceed what the design tolerates.
    pub(super) fn add_permanent_failures(&mut self, plan: &mut Vec<Fault>, from: SimDuration) {
        if plan.iter().any(does_permanent_damage) {
            return;
        }
        let all = &self.space.expendable;
        let mut victims: Vec<(Group, Kind)> = Vec::new();
        match self.below(4) {
            // A host failure takes down all of its processes, so add no other.
            0 if !all.is_empty() => {
                let candidates = self.pick(all);
                victims.push((self.pick(&candidates), Kind::PowerLoss));
            }
            1 | 2 => {
                for candidates in all.iter().filter(|candidates| !are_sites(candidates)) {
                    if self.below(2) == 0 {
                        let kind = self.pick(&[Kind::Kill, Kind::Kill, Kind::Stop]);
                        victims.push((self.pick(candidates), kind));
                    }
                }
            }
            // The loss of a site leaves no redundancy, so add no other either.
            _ => {
                let sites = all.iter().find(|candidates| are_sites(candidates));
                victims.extend(sites.map(|sites| (self.pick(sites), Kind::PowerLoss)));
            }
        }
        for (of, kind) in victims {
            let after = self.duration(SimDuration::from_secs(1), SimDuration::from_secs(20));
            let window = Window { since: from, before: None };
            plan.push(Fault {
                name: unique_name("permanent loss", plan),
                kind,
                // If two nodes are active, one must survive.
                target: Target { of, pick: Pick::Newest },
                when: When { trigger: Trigger::OthersOver, window, ..When::at(after) },
                until: End::Tolerated,
                give_up: SimDuration::from_secs(10),
            });
        }
    }
}
