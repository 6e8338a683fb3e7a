//! Compare: architectures under disasters, each pair over the same replications.
//!
//! Replication k of every cell is the run of seed root + k: designs meet the same weather. Tasks
//! are ordered by replication first, so that a campaign that is stopped keeps whole replications.
//!
//! Here: the grid, its order, the records by cell and replication.
//! Never here: how a world is built from an architecture and a disaster (the caller's `run`).
//! Modelled on: common random numbers; ranking and selection on paired samples.

use super::part::Part;
use super::pool::{Panicked, Pool};
use crate::engine::digest::hash;
use crate::engine::time::SimDuration;
use crate::runner::objectives::Asked;
use crate::runner::record::Record;

/// One architecture under one disaster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The design's name.
    pub architecture: String,
    /// The disaster's name.
    pub disaster: String,
    /// Hash of the scenario that the two make; `Err`: why they make none.
    pub scenario: Result<u64, String>,
    /// What its runs must hold.
    pub asked: Asked,
    /// Mean time from one such disaster to the next; none: nobody says.
    pub every: Option<SimDuration>,
}

/// What is compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// In the order of the report; architectures are listed disaster by disaster.
    pub cells: Vec<Cell>,
    /// Seed of the first replication.
    pub root: u64,
    /// Replications.
    pub runs: u64,
}

/// The records of all cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// What was asked; `runs` is what was finished.
    pub plan: Plan,
    /// By cell, then replication; empty where the disaster is not applicable.
    pub records: Vec<Vec<Record>>,
}

/// Runs a part of the plan; `run` is given a cell's index and a seed. The comparison has as many
/// runs as the part.
///
/// # Errors
/// A run that panicked, with the cell and the seed that repeat it.
pub fn compare(
    plan: Plan,
    part: Part,
    pool: &Pool<'_>,
    run: impl Fn(usize, u64) -> Record + Sync,
) -> Result<Comparison, (Panicked, usize, u64)> {
    let applicable: Vec<_> =
        (0..plan.cells.len()).filter(|cell| plan.cells[*cell].scenario.is_ok()).collect();
    let width = applicable.len().max(1);
    let task = |index: usize| {
        let replication = part.nth + (index / width) as u64 * part.of;
        (applicable[index % width], plan.root + replication)
    };
    let runs = usize::try_from(part.size(plan.runs)).unwrap_or(usize::MAX);
    let count = applicable.len() * runs;
    let told = pool.run(count, |index| {
        let (cell, seed) = task(index);
        run(cell, seed)
    });
    let told = told.map_err(|panicked| {
        let (cell, seed) = task(panicked.index);
        (panicked, cell, seed)
    })?;

    let mut told = told.into_iter();
    let whole = (0..told.len() / width).map(|_| told.by_ref().take(width).collect());
    Ok(Comparison::of(plan, whole.collect()))
}

/// The runs of a cell that its statistics are of: one whose fault did not come in time is no
/// failover of no seconds. Where no fault came in time all count, or only the worst would.
pub(super) fn telling(records: &[Record]) -> impl Iterator<Item = &Record> + Clone {
    let is_spared = records.iter().all(Record::went_unharmed);
    records.iter().filter(move |record| is_spared || !record.is_blank())
}

impl Plan {
    /// Whether replications that were read back are the first ones of this plan.
    ///
    /// # Errors
    /// The first that is not.
    pub fn has(&self, replications: &[Vec<Record>]) -> Result<(), String> {
        let cells = self.cells.iter().filter(|cell| cell.scenario.is_ok()).count();
        let is_another = |(seed, runs): &(u64, &Vec<Record>)| {
            runs.len() != cells || runs.iter().any(|run| run.seed != *seed)
        };
        (self.root..).zip(replications).find(is_another).map_or(Ok(()), |(seed, _)| {
            Err(format!(
                "expected one run with seed {seed} for each of {cells} design/disaster pairs: a \
                 shard was modified after it was written; rerun it"
            ))
        })
    }
}

impl Comparison {
    /// Out of replications, each with a record of every cell that is applicable.
    pub fn of(plan: Plan, replications: Vec<Vec<Record>>) -> Comparison {
        let runs = replications.len() as u64;
        let mut records = vec![Vec::new(); plan.cells.len()];
        for replication in replications {
            let cells = records.iter_mut().zip(&plan.cells).filter(|of| of.1.scenario.is_ok());
            cells.zip(replication).for_each(|((records, _), record)| records.push(record));
        }
        Comparison { plan: Plan { runs, ..plan }, records }
    }

    /// Those again.
    pub fn into_replications(self) -> Vec<Vec<Record>> {
        let mut cells: Vec<_> = self.records.into_iter().map(Vec::into_iter).collect();
        (0..self.plan.runs).map(|_| cells.iter_mut().filter_map(Iterator::next).collect()).collect()
    }

    /// The same with more replications.
    #[must_use]
    pub fn followed_by(mut self, more: Comparison) -> Comparison {
        self.plan.runs += more.plan.runs;
        self.records.iter_mut().zip(more.records).for_each(|(some, others)| some.extend(others));
        self
    }

    /// One number for every run in it: over the history digests, cell by cell.
    pub fn digest_of_digests(&self) -> u64 {
        let digests = self.records.iter().flatten().map(|record| record.history_digest);
        let bytes: Vec<u8> = digests.flat_map(u64::to_le_bytes).collect();
        hash(&bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::part::interleave;
    use crate::runner::sample;
    use std::num::NonZeroUsize;
    use std::sync::atomic::{AtomicBool, Ordering};

    fn plan(runs: u64) -> Plan {
        let cell = |architecture: &str, scenario| Cell {
            architecture: architecture.into(),
            disaster: "kill".into(),
            scenario,
            asked: Asked::default(),
            every: None,
        };
        let none = Err("it has no JournalNodes".into());
        Plan {
            cells: vec![cell("qjm", Ok(1)), cell("nfs", none), cell("tuned", Ok(2))],
            root: 7,
            runs,
        }
    }

    fn run(cell: usize, seed: u64) -> Record {
        Record { scenario: cell.to_string(), seed, ..sample::record() }
    }

    #[test]
    fn a_replication_is_a_seed_and_every_cell_meets_it() {
        let stop = AtomicBool::new(false);
        let pool = |jobs| Pool { jobs: NonZeroUsize::new(jobs), progress: &|_| {}, stop: &stop };
        let one = compare(plan(3), Part::WHOLE, &pool(1), run).expect("no panic");
        assert_eq!(one, compare(plan(3), Part::WHOLE, &pool(4), run).expect("no panic"));
        let seeds = |cell: usize| one.records[cell].iter().map(|record| record.seed);
        assert!(seeds(0).eq(7..10) && seeds(1).eq(0..0) && seeds(2).eq(7..10));
        assert!(one.records[2].iter().all(|record| record.scenario == "2"));
    }

    #[test]
    fn parts_that_ran_anywhere_make_the_whole_and_no_others_do() {
        let stop = AtomicBool::new(false);
        let pool = Pool { jobs: NonZeroUsize::new(2), progress: &|_| {}, stop: &stop };
        let run_part =
            |part| compare(plan(7), part, &pool, run).expect("no panic").into_replications();
        let parts = |of| (0..of).map(|nth| run_part(Part { nth, of })).collect::<Vec<_>>();
        let whole = compare(plan(7), Part::WHOLE, &pool, run).expect("no panic");
        for of in [1, 2, 3, 7, 9] {
            assert_eq!(Comparison::of(plan(7), interleave(parts(of), 7).unwrap()), whole, "{of}");
        }
        assert_eq!(interleave(parts(3)[..2].to_vec(), 7), None);
        assert_eq!(interleave(parts(3), 6), None);
    }

    #[test]
    fn a_stopped_campaign_keeps_whole_replications() {
        let stop = AtomicBool::new(false);
        let pool = Pool { jobs: NonZeroUsize::new(1), progress: &|_| {}, stop: &stop };
        let stopping = |cell, seed| {
            stop.fetch_or(seed == 9, Ordering::Relaxed);
            run(cell, seed)
        };
        let found = compare(plan(100), Part::WHOLE, &pool, stopping).expect("no panic");
        assert!(found.plan.runs < 100);
        assert_eq!(found.records[0].len(), found.records[2].len());
    }

    #[test]
    fn replications_that_lack_a_run_or_have_another_seed_are_not_those_of_a_plan() {
        let whole = crate::campaign::sample::comparison(3);
        let (plan, runs) = (whole.plan.clone(), whole.into_replications());
        assert_eq!(plan.has(&runs), Ok(()));
        let twice = [runs[0].clone(), runs[0].clone()];
        assert!(plan.has(&twice).unwrap_err().contains("seed 1 "));
        assert!(plan.has(&[runs[0][1..].to_vec()]).unwrap_err().contains("seed 0 "));
    }
}
