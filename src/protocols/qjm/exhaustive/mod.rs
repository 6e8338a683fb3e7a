//! Exhaustive tests: three journals, writers that die anywhere, calls that get lost.
//!
//! Here: the cluster, the sets of schedules, and what must hold after each.
//! Never here: time-outs, disks that fail.
//! Modelled on: Hadoop `TestQJMWithFaults.testRecoverAfterDoubleFailures`: two calls of one writer.
#![expect(clippy::wildcard_enum_match_arm, reason = "a test names the one call it needs")]

mod ablations;
mod author;
mod node;

use super::bugs::Rules;
use super::{Call, Reply, TxId};
use crate::collections::OrdMap;
use author::{Author, Life, Loss, Op, Progress};
use node::Node;

const JOURNALS: usize = 3;
const NAMESPACE: u64 = 1;

/// A first segment, closed in order, and a second one left open.
const WORK: [Op; 8] = [
    Op::Recover,
    Op::Start,
    Op::Write(1),
    Op::Write(2),
    Op::Finalize,
    Op::Start,
    Op::Write(1),
    Op::Write(2),
];
/// What a successor does.
const SHORT_WORK: [Op; 4] = [Op::Recover, Op::Start, Op::Write(1), Op::Write(2)];
/// What the last writer does, whom nothing disturbs.
const LAST_WORK: [Op; 4] = [Op::Recover, Op::Start, Op::Write(1), Op::Finalize];

#[derive(Clone)]
struct Cluster {
    nodes: Vec<Node>,
    rules: Rules,
    acknowledged: OrdMap<u64, u64>,
    writers: u64,
    /// What went wrong while they wrote.
    wrong: Option<&'static str>,
}

impl Cluster {
    fn new(rules: Rules) -> Cluster {
        let nodes = (0..JOURNALS).map(|_| Node::new(rules.journals)).collect();
        Cluster { nodes, rules, acknowledged: OrdMap::new(), writers: 0, wrong: None }
    }

    fn author(&mut self, work: &'static [Op], life: Life) -> Author {
        self.writers += 1;
        Author::new(self.writers, self.rules.writer, work, life)
    }

    fn carry(&mut self, at: usize, call: Call<u64>, loss: Option<Loss>) -> Option<Reply<u64>> {
        let source = match &call {
            Call::AcceptRecovery { segment, from, .. } => {
                self.nodes[from.index()].file(segment.start)
            }
            _ => None,
        };
        let writes_left = match loss {
            Some(Loss::Request) => return None,
            Some(Loss::Journal { writes }) => Some(writes),
            Some(Loss::Answer) | None => None,
        };
        let reply = self.nodes[at].call(call, source.as_ref(), writes_left);
        reply.filter(|_| loss != Some(Loss::Answer))
    }

    /// What a NameNode has read that found nothing to recover.
    fn last_finalized(&self) -> TxId {
        let files = self.nodes.iter().flat_map(|node| &node.disk.finalized);
        files.filter_map(|(start, file)| start.last_of(file.len() as u64)).max().unwrap_or_default()
    }

    fn acknowledge(&mut self, at: u64, edit: u64) {
        if *self.acknowledged.entry(at).or_insert(edit) != edit {
            self.wrong = self.wrong.or(Some("two edits are acknowledged at one place"));
        }
    }
}

type Left = (Vec<node::Left>, OrdMap<u64, u64>, Option<&'static str>);

/// Clusters that schedules left behind, each with how many did. Those that are alike in all that
/// a successor can meet go on as one: that is what makes millions of schedules affordable.
#[derive(Default)]
struct Outcomes {
    left: OrdMap<Left, (Cluster, u64)>,
}

impl Outcomes {
    fn of(cluster: &Cluster) -> Outcomes {
        let mut outcomes = Outcomes::default();
        outcomes.add(cluster, 1);
        outcomes
    }

    fn add(&mut self, cluster: &Cluster, schedules: u64) {
        let journals = cluster.nodes.iter().map(Node::left).collect();
        let key = (journals, cluster.acknowledged.clone(), cluster.wrong);
        self.left.entry(key).or_insert_with(|| (cluster.clone(), 0)).1 += schedules;
    }

    fn schedules(&self) -> u64 {
        self.left.values().map(|(_, schedules)| schedules).sum()
    }

    /// A writer comes after each, and dies at every moment from its last loss on.
    fn dies(&self, work: &'static [Op], lives: &[Life]) -> Outcomes {
        let mut after = Outcomes::default();
        for (life, (cluster, schedules)) in pairs(lives, self.left.values()) {
            let mut cluster = cluster.clone();
            let mut author = cluster.author(work, life.clone());
            loop {
                if author.losses == life.lost.len() {
                    after.add(&cluster, *schedules);
                }
                if author.carry(&mut cluster) != Progress::Works {
                    break;
                }
            }
        }
        after
    }

    /// A writer comes after each and does all its work: nothing stands in its way.
    fn succeeds(&self, work: &'static [Op], lives: &[Life]) -> Outcomes {
        let mut after = Outcomes::default();
        for (life, (cluster, schedules)) in pairs(lives, self.left.values()) {
            let mut cluster = cluster.clone();
            if !cluster.author(work, life.clone()).finish(&mut cluster) {
                cluster.wrong = cluster.wrong.or(Some("a majority answers and nobody can write"));
            }
            after.add(&cluster, *schedules);
        }
        after
    }

    /// Between two writers all journals lose their power and return, or they do not.
    fn may_lose_power(self) -> Outcomes {
        let mut after = Outcomes::default();
        for (cluster, schedules) in self.left.values() {
            after.add(cluster, *schedules);
            let mut cluster = cluster.clone();
            cluster.nodes.iter_mut().for_each(Node::lose_power);
            after.add(&cluster, *schedules);
        }
        after
    }

    /// Once a last writer has closed the log.
    fn judge(&self) -> Verdict {
        let last = self.succeeds(&LAST_WORK, &[Life::default()]);
        let mut verdict = Verdict { schedules: last.schedules(), wrongs: OrdMap::new() };
        for (cluster, schedules) in last.left.values() {
            if let Err(wrong) = cluster.judge() {
                *verdict.wrongs.entry(wrong).or_default() += schedules;
            }
        }
        verdict
    }
}

#[derive(Debug, PartialEq, Eq)]
struct Verdict {
    schedules: u64,
    /// In how many of them.
    wrongs: OrdMap<&'static str, u64>,
}

impl Verdict {
    /// Nothing may be wrong, and no schedule may have gone missing.
    fn must_cover(&self, schedules: u64) {
        println!("{} schedules", self.schedules);
        assert_eq!(*self, Verdict { schedules, wrongs: OrdMap::new() });
    }
}

fn pairs<A, B: Clone>(
    some: &[A],
    others: impl Iterator<Item = B> + Clone,
) -> impl Iterator<Item = (&A, B)> {
    some.iter().flat_map(move |one| others.clone().map(move |other| (one, other)))
}

impl Cluster {
    fn judge(&self) -> Result<(), &'static str> {
        if let Some(wrong) = self.wrong {
            return Err(wrong);
        }
        let mut log: OrdMap<u64, u64> = OrdMap::new();
        for (start, file) in self.nodes.iter().flat_map(|node| &node.disk.finalized) {
            for (at, edit) in (start.0..).zip(file) {
                if *log.entry(at).or_insert(*edit) != *edit {
                    return Err("finalized copies differ");
                }
            }
        }
        let kept = self.acknowledged.iter().all(|(at, edit)| log.get(at) == Some(edit));
        if kept { Ok(()) } else { Err("an acknowledged edit is lost") }
    }
}

/// Each majority that can answer: all three, or any two.
fn majorities() -> Vec<Life> {
    let absences = [None, Some(0), Some(1), Some(2)];
    absences.map(|absent| Life { lost: Vec::new(), absent }).to_vec()
}

/// No writer makes more calls to one journal than this; later ones would never happen.
const CALLS_MAX: usize = 9;

/// Every life in which at most `count` calls, of any kind to any journal, meet one of `fates`.
fn losses(count: usize, fates: &[Loss]) -> Vec<Life> {
    let calls = (0..JOURNALS).flat_map(|at| (0..CALLS_MAX).map(move |nth| (at, nth)));
    let mut lives = vec![Life::default()];
    for (at, nth) in calls {
        let shorter = lives.iter().filter(|life| life.lost.len() < count);
        let longer = shorter.flat_map(|life| {
            fates.iter().map(|fate| {
                let mut life = life.clone();
                life.lost.push((at, nth, *fate));
                life
            })
        });
        let longer: Vec<Life> = longer.collect();
        lives.extend(longer);
    }
    lives
}

/// Any two calls of a writer are lost, or their answers, and it dies at any moment. The journals
/// may lose their power. Any majority of them answers its successor.
fn any_two_losses(fresh: &Cluster) -> Verdict {
    let lives = losses(2, &[Loss::Request, Loss::Answer]);
    let left = Outcomes::of(fresh).dies(&WORK, &lives).may_lose_power();
    left.succeeds(&SHORT_WORK, &majorities()).judge()
}

/// A writer loses up to `count` calls and dies at any moment; so does its successor, in recovery or
/// later, whichever majority answers; and whichever answers a third, it writes.
fn any_two_deaths(fresh: &Cluster, count: usize) -> Verdict {
    let lives = losses(count, &[Loss::Request, Loss::Answer]);
    let left = Outcomes::of(fresh).dies(&WORK, &lives).may_lose_power();
    let left = left.dies(&SHORT_WORK, &majorities());
    left.succeeds(&SHORT_WORK, &majorities()).judge()
}

/// A writer sleeps at any moment. Any majority answers its successor, and at any moment of the
/// successor's life the first wakes and goes on, to its end; then so does the successor.
fn any_sleep(fresh: &Cluster) -> Verdict {
    let mut outcomes = Outcomes::default();
    for life in majorities() {
        let mut asleep = fresh.clone();
        let mut sleeper = asleep.author(&WORK, Life::default());
        while sleeper.carry(&mut asleep) == Progress::Works {
            let mut cluster = asleep.clone();
            let mut heir = cluster.author(&SHORT_WORK, life.clone());
            while heir.carry(&mut cluster) == Progress::Works {
                let mut cluster = cluster.clone();
                let mut woken = sleeper.clone();
                woken.finish(&mut cluster);
                if heir.is_ignored_by(&woken, &sleeper) {
                    cluster.wrong = Some("a deposed writer's edit is acknowledged");
                }
                heir.clone().finish(&mut cluster);
                outcomes.add(&cluster, 1);
            }
        }
    }
    outcomes.judge()
}

/// A journal that missed the last batch and the first half of a recovery hears the second half, and
/// is needed to close the segment.
fn late_for_recovery(fresh: &Cluster) -> Verdict {
    let lost = |calls: &[(usize, usize)]| {
        let lost = calls.iter().map(|(at, nth)| (*at, *nth, Loss::Request)).collect();
        [Life { lost, absent: None }]
    };
    let left = Outcomes::of(fresh).succeeds(&WORK, &lost(&[(2, 8)]));
    left.succeeds(&[Op::Recover], &lost(&[(2, 1), (2, 2), (0, 4)])).judge()
}

fn honest() -> Cluster {
    Cluster::new(Rules::HONEST)
}

#[test]
fn one_writer_any_two_lost_calls_any_moment_of_death() {
    any_two_losses(&honest()).must_cover(91_232);
}

#[test]
fn two_writers_die_anywhere_and_nothing_acknowledged_is_lost() {
    any_two_deaths(&honest(), 1).must_cover(596_168);
}

#[test]
fn a_writer_that_wakes_at_any_moment_of_its_successor_changes_nothing() {
    any_sleep(&honest()).must_cover(2_259);
}

#[test]
fn a_journal_that_is_late_for_a_recovery_helps_to_close_it() {
    late_for_recovery(&honest()).must_cover(1);
}

/// The two tests above it in one, where a journal may also die between any two writes of a call.
#[test]
#[ignore = "takes ten seconds"]
fn two_writers_die_anywhere_after_any_two_losses() {
    let mut fates = vec![Loss::Request, Loss::Answer];
    fates.extend((0..6).map(|writes| Loss::Journal { writes }));
    let left = Outcomes::of(&honest()).dies(&WORK, &losses(2, &fates)).may_lose_power();
    let left = left.dies(&SHORT_WORK, &majorities());
    left.succeeds(&SHORT_WORK, &majorities()).judge().must_cover(44_375_604);
}
