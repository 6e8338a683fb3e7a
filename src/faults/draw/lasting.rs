//! Lasting: what a drawn plan has beside its faults: a climate, and somebody who is gone for good.
//!
//! Here: what a design is meant to bear for long.
//! Never here: who is expendable (a scenario's palette).
//! Modelled on: DESIGN 3.7, two acts.

use super::{Drawer, free_name, takes_from_all};
use crate::engine::impair::Impairment;
use crate::engine::time::SimDuration;
use crate::faults::{
    Device, Direction, End, Fault, Group, Kind, Pick, Reach, Target, Trigger, When, Window,
};

impl Drawer<'_> {
    /// In some plans everything is slow for a while: more is under way when a fault strikes. In
    /// some, who ends itself is started again while faults go on.
    pub(super) fn climate(
        &mut self,
        beside: &[Fault],
        (from, window): (SimDuration, SimDuration),
    ) -> Option<Fault> {
        let ms = SimDuration::from_millis;
        let kind = match self.below(5) {
            0 => Kind::Slow { device: Device::Disk, times: 2 + self.short(32) },
            1 => {
                let (by, jitter) = (self.span(ms(1), ms(100)), self.span(ms(1), ms(20)));
                let (from, except) = (vec![Group::Everything], Vec::new());
                let reach = Reach { from, except, direction: Direction::Both };
                Kind::Impair { reach, by: Impairment::Delay { by, jitter } }
            }
            2 => Kind::Supervise,
            _ => return None,
        };
        Some(Fault {
            name: free_name("climate", beside),
            kind,
            target: Target { of: Group::Everything, pick: Pick::All },
            when: When::at(from),
            until: End::After(window.scaled(2, 1)),
            give_up: SimDuration::ZERO,
        })
    }

    /// In some plans somebody dies for good when all else is over, and the rest has to do without.
    /// Where a disk was lost, that may ask for too much.
    pub(super) fn take_away(&mut self, plan: &mut Vec<Fault>, from: SimDuration) {
        if plan.iter().any(takes_from_all) {
            return;
        }
        let all = &self.palette.expendable;
        let mut gone: Vec<(Group, Kind)> = Vec::new();
        match self.below(4) {
            // A whole host, and who else is on it: then nobody else.
            0 if !all.is_empty() => {
                let one_of = self.pick(all);
                gone.push((self.pick(&one_of), Kind::PowerLoss));
            }
            1 | 2 => {
                for one_of in all {
                    if self.below(2) == 0 {
                        let kind = self.pick(&[Kind::Kill, Kind::Kill, Kind::Stop]);
                        gone.push((self.pick(one_of), kind));
                    }
                }
            }
            _ => {}
        }
        for (of, kind) in gone {
            let after = self.span(SimDuration::from_secs(1), SimDuration::from_secs(20));
            let window = Window { since: from, before: None };
            plan.push(Fault {
                name: free_name("gone", plan),
                kind,
                // Two may hold themselves active, and one of them is needed.
                target: Target { of, pick: Pick::Newest },
                when: When { trigger: Trigger::OthersOver, window, ..When::at(after) },
                until: End::Tolerated,
                give_up: SimDuration::from_secs(10),
            });
        }
    }
}
