//! Picks one choice for each application so that all fit the links and the restore queues.
//!
//! This is a knapsack problem, solved by branch and bound. An application that has no choice yet
//! takes the least of every resource, so a partial plan that does not fit has no completion.

use std::cmp::Reverse;

use hadr_core::engine::time::SimDuration;

use super::needs::Need;
use crate::arithmetic::Queue;
use crate::choice::{Choice, Links, REMOTE};
use crate::estate::Estate;

/// By queue, the applications in the order of their restores.
pub(super) type Orders = [Vec<usize>; Queue::ALL.len()];

/// A need at given bandwidths.
#[derive(Clone, Copy)]
struct Item {
    choice: Choice,
    cost: u64,
    link_use: Links,
    first_copy_use: Links,
    load_max: f64,
    /// By queue: the duration and the deadline.
    restores: [(SimDuration, SimDuration); Queue::ALL.len()],
}

impl Item {
    /// `None` if it does not even fit alone.
    fn of(need: &Need, estate: &Estate, data_tb: f64, links: Links) -> Option<Item> {
        let restores = need.restores.map(|restore| match restore {
            Some((it, deadline)) => (it.duration(estate, data_tb, links[REMOTE]), deadline),
            None => (SimDuration::ZERO, SimDuration::MAX),
        });
        let Need { choice, cost, link_use, first_copy_use, load_max, .. } = *need;
        let item = Item { choice, cost, link_use, first_copy_use, load_max, restores };
        let is_in_time = restores.iter().all(|(duration, deadline)| duration <= deadline);
        (is_in_time && links_suffice(&[item], links)).then_some(item)
    }

    /// The best of both in every respect.
    fn envelope(self, other: Item) -> Item {
        let both = |queue: usize| {
            let [own, other] = [self, other].map(|item| item.restores[queue]);
            (own.0.min(other.0), own.1.max(other.1))
        };
        let least = |own: Links, other: Links| [0, 1].map(|link| own[link].min(other[link]));
        Item {
            choice: self.choice,
            cost: self.cost.min(other.cost),
            link_use: least(self.link_use, other.link_use),
            first_copy_use: least(self.first_copy_use, other.first_copy_use),
            load_max: self.load_max.max(other.load_max),
            restores: std::array::from_fn(both),
        }
    }
}

/// The share of a link that is in use.
pub(crate) fn load(uses: impl Iterator<Item = Links>, links: Links, link: usize) -> f64 {
    uses.map(|used| used[link]).sum::<f64>() / links[link]
}

fn links_suffice(items: &[Item], links: Links) -> bool {
    let loads = [0, 1].map(|link| load(items.iter().map(|item| item.link_use), links, link));
    let first_copy_load = |link| load(items.iter().map(|item| item.first_copy_use), links, link);
    (0..links.len()).all(|link| loads[link] <= 1.0 && first_copy_load(link) <= 1.0)
        && items.iter().all(|item| loads[REMOTE] <= item.load_max)
}

pub(super) struct Packing<'a> {
    /// By application, cheapest first.
    items: Vec<Vec<Item>>,
    /// By application, its choice or the envelope of all.
    current: Vec<Item>,
    /// The applications that have a choice, those with the most at stake first.
    open: Vec<usize>,
    orders: &'a Orders,
    links: Links,
}

/// The state of a search for choices that cost less than `bound`.
pub(super) struct Progress {
    pub(super) bound: u64,
    pub(super) best: Option<Vec<Choice>>,
    pub(super) nodes_left: u64,
    pub(super) wants_any: bool,
}

impl<'a> Packing<'a> {
    /// `None` if some application has no choice that fits.
    pub(super) fn new(
        estate: &Estate,
        needs: &[impl AsRef<[Need]>],
        orders: &'a Orders,
        links: Links,
    ) -> Option<Packing<'a>> {
        let (mut items, mut current) = (Vec::new(), Vec::new());
        for (application, own) in estate.applications.iter().zip(needs) {
            let item = |need| Item::of(need, estate, application.data_tb, links);
            let own = Vec::from_iter(own.as_ref().iter().filter_map(item));
            current.push(own.iter().copied().reduce(Item::envelope)?);
            items.push(own);
        }
        let mut open = Vec::from_iter((0..items.len()).filter(|at| 1 < items[*at].len()));
        open.sort_by_key(|at| Reverse(items[*at][1].cost - items[*at][0].cost));
        Some(Packing { items, current, open, orders, links }).filter(Packing::fits)
    }

    pub(super) fn least_cost(&self) -> u64 {
        self.current.iter().map(|item| item.cost).sum()
    }

    fn fits(&self) -> bool {
        let is_in_time = |(queue, order): (usize, &Vec<usize>)| {
            let mut done = SimDuration::ZERO;
            order.iter().all(|at| {
                let (duration, deadline) = self.current[*at].restores[queue];
                done = done.saturating_add(duration);
                done <= deadline
            })
        };
        links_suffice(&self.current, self.links) && self.orders.iter().enumerate().all(is_in_time)
    }

    pub(super) fn solve(&mut self, progress: &mut Progress) {
        if self.least_cost() < progress.bound {
            self.branch(0, self.least_cost(), progress);
        }
    }

    fn branch(&mut self, depth: usize, cost: u64, progress: &mut Progress) {
        let Some(&at) = self.open.get(depth) else {
            progress.best = Some(self.current.iter().map(|item| item.choice).collect());
            progress.bound = if progress.wants_any { 0 } else { cost };
            return;
        };

        let envelope = self.current[at];
        for index in 0..self.items[at].len() {
            let item = self.items[at][index];
            let cost = cost - envelope.cost + item.cost;
            if progress.bound <= cost || progress.nodes_left == 0 {
                break;
            }
            progress.nodes_left -= 1;
            self.current[at] = item;
            if self.fits() {
                self.branch(depth + 1, cost, progress);
            }
        }
        self.current[at] = envelope;
    }
}
