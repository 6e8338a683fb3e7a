//! Exhaustive tests: a pair of statestoreds and three subscribers, under any two troubles.
//!
//! Here: the schedules, and how many of them show what.
//! Never here: who calls whom (`cluster`).
//! Modelled on: reference/impala-hms.md 1.8. Upstream tests single failures only; what a cut does
//! is an open issue there (IMPALA-12507).

mod cluster;

use crate::collections::OrdMap;

use cluster::{Cluster, SUBSCRIBERS, Trouble};

/// Until everybody has found everybody, and the first trouble begins.
const SETTLED: u64 = 30;
/// The second one begins at most so long after the first: each time-out is over by then.
const LATER_MAX: u64 = 45;
/// After the last trouble: a silence of 30 s is noticed, eleven heartbeats settle who is active,
/// and whoever was forgotten meanwhile notices another silence.
const CALM: u64 = 120;
/// Shorter than any time-out, longer than ten heartbeats, as long as a silence that is noticed, and
/// twice that.
const SPANS: [u64; 4] = [1, 12, 31, 60];

/// A trouble, and how long it lasts.
type Lasting = (Trouble, u64);

const TWO_ACTIVE: &str = "two statestoreds are active";
const TWO_CATALOGDS: &str = "two catalogds take themselves for active";
const NOBODY: &str = "no statestored is active, for ever";
const DEAF: &str = "subscribers listen to a standby, or to two catalogds, for ever";

/// What is seen of a schedule.
fn run(settled: &Cluster, first: Lasting, second: Lasting, later: u64) -> [bool; 4] {
    let mut cluster = settled.clone();
    let troubles = [(first.0, 0, first.1), (second.0, later, later + second.1)];
    let over = first.1.max(later + second.1);
    let (mut actives, mut catalogds) = (0, 0);
    for now in 0..over + CALM {
        troubles.iter().filter(|(.., to)| *to == now).for_each(|one| cluster.end(one.0));
        let lasts = troubles.iter().filter(|(_, from, to)| (*from..*to).contains(&now));
        lasts.for_each(|one| cluster.begin(one.0));
        cluster.pass_second();
        actives = actives.max(cluster.actives());
        catalogds = catalogds.max(cluster.active_catalogds());
    }
    let is_served = 0 < cluster.actives();
    [1 < actives, 1 < catalogds, !is_served, is_served && !cluster.agrees()]
}

/// How many schedules there are, and how many show what: each trouble with each other one, begun at
/// any second after it, whoever wins a tie.
fn any_two(first: &[Lasting], second: &[Lasting], delay: u64) -> (u64, OrdMap<&'static str, u64>) {
    let (mut schedules, mut seen) = (0, OrdMap::new());
    for later_wins in [false, true] {
        let mut settled = Cluster::new(later_wins);
        (0..SETTLED).for_each(|_| settled.pass_second());
        assert!(settled.agrees());
        settled.delay = delay;
        for (one, other) in first.iter().flat_map(|one| second.iter().map(move |two| (one, two))) {
            for later in 0..=LATER_MAX {
                schedules += 1;
                let names = [TWO_ACTIVE, TWO_CATALOGDS, NOBODY, DEAF];
                let shown = names.into_iter().zip(run(&settled, *one, *other, later));
                for (name, _) in shown.filter(|(_, is_seen)| *is_seen) {
                    *seen.entry(name).or_default() += 1;
                }
            }
        }
    }
    println!("{schedules} schedules: {seen:?}");
    (schedules, seen)
}

fn deaths() -> Vec<Lasting> {
    SPANS.iter().flat_map(|span| [0, 1].map(|one| (Trouble::Dead(one), *span))).collect()
}

/// Every way to divide the subscribers between the two.
fn cuts() -> Vec<Lasting> {
    let sides = (0..1 << SUBSCRIBERS).map(|mask| std::array::from_fn(|at| mask >> at & 1 == 1));
    sides.flat_map(|sides| SPANS.map(|span| (Trouble::Cut(sides), span))).collect()
}

/// Each statestored elects a catalogd of its own: for a second two may believe it.
#[test]
fn after_any_two_deaths_one_statestored_is_active_and_all_listen_to_it() {
    let seen = OrdMap::from([(TWO_CATALOGDS, 4)]);
    assert_eq!(any_two(&deaths(), &deaths(), 0), (5_888, seen));
}

/// There is no quorum. And whoever registers anew with the one that is about to give way follows
/// it, and is not told that it has: the other one was active all the time, and tells nobody.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_cut_makes_two_active_and_may_leave_subscribers_with_the_standby() {
    let seen = OrdMap::from([(TWO_ACTIVE, 9_176), (TWO_CATALOGDS, 8_673), (DEAF, 8_151)]);
    assert_eq!(any_two(&deaths(), &cuts(), 0), (23_552, seen));
}

/// An answer counts whatever has happened since it was given: both may be told that the other one
/// is active. Nobody misses either, so neither ever takes over.
#[test]
fn answers_that_take_seconds_can_leave_two_standbys() {
    let seen = OrdMap::from([(TWO_ACTIVE, 8), (TWO_CATALOGDS, 4), (NOBODY, 14)]);
    assert_eq!(any_two(&deaths(), &deaths(), 5), (5_888, seen));
}
