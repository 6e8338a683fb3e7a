//! What each usable choice of one application takes of the shared links and restore bandwidth.

use hadr_core::engine::time::SimDuration;

use crate::Disaster;
use crate::arithmetic::{Deployment, Queue, Restore};
use crate::choice::{Choice, Links};
use crate::constraints::Known;
use crate::estate::{Measure, Target, Targets};

#[derive(Clone, Copy, Debug)]
pub(super) struct Need {
    pub(super) choice: Choice,
    pub(super) cost: u64,
    pub(super) link_use: Links,
    /// What it takes of each link until the first copy is done.
    pub(super) first_copy_use: Links,
    /// The highest load of the remote link at which its RPO holds.
    pub(super) load_max: f64,
    /// By queue: the restore, and the time by which it must be done.
    pub(super) restores: [Option<(Restore, SimDuration)>; Queue::ALL.len()],
}

impl Need {
    /// `None` if the choice misses a target however much bandwidth it gets.
    pub(super) fn of(
        deployment: &Deployment<'_>,
        cost: u64,
        targets: &Targets,
        known: &Known<'_>,
    ) -> Option<Need> {
        known.is_usable(targets.get(Target::WRITE_LATENCY)).then_some(())?;
        let choice = deployment.choice;
        let mut need = Need {
            choice,
            cost,
            link_use: deployment.link_use(),
            first_copy_use: deployment.first_copy_use(targets.get(Target::FIRST_COPY)),
            load_max: 1.0,
            restores: [None; _],
        };
        for disaster in Disaster::for_design(&deployment.shape(), targets) {
            let allowance = |measure| {
                known.allowance(
                    &choice,
                    disaster,
                    measure,
                    targets.limit(measure, disaster.class()),
                )
            };
            let (route, rto, rpo) =
                (deployment.route(disaster)?, allowance(Measure::Rto)?, allowance(Measure::Rpo)?);
            (route.fixed <= rto).then_some(())?;
            need.load_max = need.load_max.min(route.source.load_max(rpo)?);
            if let Some(restore) = route.restore {
                need.restores[restore.queue as usize] =
                    Some((restore, rto.saturating_sub(route.fixed)));
            }
        }
        Some(need)
    }

    /// Whether it could replace `other` in any plan, at no more cost.
    fn dominates(&self, other: &Need) -> bool {
        let is_easier = |(own, other): (&Option<(Restore, SimDuration)>, &Option<(Restore, _)>)| {
            own.is_none_or(|(own, deadline)| {
                other.is_some_and(|it| own.crosses_link <= it.0.crosses_link && it.1 <= deadline)
            })
        };
        let takes_no_more = |own: Links, other: Links| own[0] <= other[0] && own[1] <= other[1];
        self.cost <= other.cost
            && other.load_max <= self.load_max
            && takes_no_more(self.link_use, other.link_use)
            && takes_no_more(self.first_copy_use, other.first_copy_use)
            && self.restores.iter().zip(&other.restores).all(is_easier)
    }
}

/// The needs that no other dominates, cheapest first. Of two equal ones, the earlier stays.
pub(super) fn undominated(all: impl Iterator<Item = Need>) -> Vec<Need> {
    let mut kept: Vec<Need> = Vec::new();
    for need in all {
        if !kept.iter().any(|other| other.dominates(&need)) {
            kept.retain(|other| !need.dominates(other));
            kept.push(need);
        }
    }
    kept.sort_by_key(|need| need.cost);
    kept
}
