//! Runs a grid of designs and disasters with common random numbers.
//!
//! Replication k of every cell uses seed `root + k`, so samples are paired. Tasks are ordered by
//! replication, so an interrupted campaign keeps whole replications.

use hadr_core::engine::digest::hash;
use hadr_core::engine::time::SimDuration;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::Record;

use super::pool::{Panicked, Pool};
use super::shard::ShardIndex;

/// One architecture under one disaster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The design's name.
    pub architecture: String,
    /// The disaster's name.
    pub disaster: String,
    /// The hash of the combined scenario, or why the disaster is not applicable.
    pub scenario: Result<u64, String>,
    /// The objectives that its runs must meet.
    pub asked: Objectives,
    /// Mean time between occurrences of the disaster, if known.
    pub every: Option<SimDuration>,
}

/// The cells and seeds of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// In report order, grouped by disaster.
    pub cells: Vec<Cell>,
    /// Seed of the first replication.
    pub root: u64,
    /// The number of replications.
    pub runs: u64,
}

/// The records of all cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The plan, with `runs` set to the number of completed replications. Under a stopping rule,
    /// some cells may have fewer.
    pub plan: Plan,
    /// By cell, then replication; empty where the disaster is not applicable.
    pub records: Vec<Vec<Record>>,
}

/// Runs one shard of the plan. `run` receives a cell index and a seed. The result holds only that
/// shard's replications.
///
/// # Errors
/// Returns the panic of a run, with its cell and seed.
pub fn compare(
    plan: Plan,
    part: ShardIndex,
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
    let records = pool.run(count, |index| {
        let (cell, seed) = task(index);
        run(cell, seed)
    });
    let records = records.map_err(|panicked| {
        let (cell, seed) = task(panicked.index);
        (panicked, cell, seed)
    })?;

    let mut records = records.into_iter();
    let whole = (0..records.len() / width).map(|_| records.by_ref().take(width).collect());
    Ok(Comparison::of(plan, whole.collect()))
}

/// The runs that count towards a cell's statistics. A run whose fault was not injected would look
/// like an instant failover and is dropped. If no fault was injected in any run, all count, since
/// otherwise only the worst would.
pub fn counted_runs(records: &[Record]) -> impl Iterator<Item = &Record> + Clone {
    indexed_counted_runs(records).map(|(_, record)| record)
}

/// The same, each with its index in `records`.
pub(crate) fn indexed_counted_runs(
    records: &[Record],
) -> impl Iterator<Item = (usize, &Record)> + Clone {
    let none_injected = records.iter().all(Record::faults_were_ineffective);
    records.iter().enumerate().filter(move |(_, record)| none_injected || !record.is_blank())
}

impl Plan {
    /// Checks that stored replications are a prefix of this plan.
    ///
    /// # Errors
    /// Describes the first mismatch.
    pub fn check_prefix(&self, replications: &[Vec<Record>]) -> Result<(), String> {
        let cells = self.cells.iter().filter(|cell| cell.scenario.is_ok()).count();
        let is_mismatch = |(seed, runs): &(u64, &Vec<Record>)| {
            runs.len() != cells || runs.iter().any(|run| run.seed != *seed)
        };
        (self.root..).zip(replications).find(is_mismatch).map_or(Ok(()), |(seed, _)| {
            Err(format!(
                "expected one run with seed {seed} for each of {cells} design/disaster pairs: a \
                 shard was modified after it was written; rerun it"
            ))
        })
    }
}

impl Comparison {
    /// Builds a comparison from replications, each with one record per applicable cell.
    pub fn of(plan: Plan, replications: Vec<Vec<Record>>) -> Comparison {
        let runs = replications.len() as u64;
        let mut records = vec![Vec::new(); plan.cells.len()];
        for replication in replications {
            let cells = records.iter_mut().zip(&plan.cells).filter(|of| of.1.scenario.is_ok());
            cells.zip(replication).for_each(|((records, _), record)| records.push(record));
        }
        Comparison { plan: Plan { runs, ..plan }, records }
    }

    /// Regroups the records by replication.
    pub fn into_replications(self) -> Vec<Vec<Record>> {
        let mut cells: Vec<_> = self.records.into_iter().map(Vec::into_iter).collect();
        (0..self.plan.runs).map(|_| cells.iter_mut().filter_map(Iterator::next).collect()).collect()
    }

    /// Appends further replications.
    #[must_use]
    pub fn followed_by(mut self, more: Comparison) -> Comparison {
        self.plan.runs += more.plan.runs;
        self.records.iter_mut().zip(more.records).for_each(|(some, others)| some.extend(others));
        self
    }

    /// The number of runs of each cell.
    pub(crate) fn run_counts(&self) -> Vec<u64> {
        self.records.iter().map(|records| records.len() as u64).collect()
    }

    /// The smallest number of runs of any applicable cell.
    pub fn fewest_runs(&self) -> u64 {
        let counts = self.records.iter().map(|records| records.len() as u64);
        counts.filter(|runs| 0 < *runs).min().unwrap_or(self.plan.runs)
    }

    /// A hash of the history digests of all runs, in cell order.
    pub fn digest_of_digests(&self) -> u64 {
        let digests = self.records.iter().flatten().map(|record| record.history_digest);
        let bytes: Vec<u8> = digests.flat_map(u64::to_le_bytes).collect();
        hash(&bytes)
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroUsize;
    use std::sync::atomic::{AtomicBool, Ordering};

    use hadr_runner::sample;

    use super::*;
    use crate::shard::interleave;

    fn plan(runs: u64) -> Plan {
        let cell = |architecture: &str, scenario| Cell {
            architecture: architecture.into(),
            disaster: "kill".into(),
            scenario,
            asked: Objectives::default(),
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
    fn all_cells_use_same_seeds() {
        let stop = AtomicBool::new(false);
        let pool = |jobs| Pool { jobs: NonZeroUsize::new(jobs), progress: &|_| {}, stop: &stop };
        let comparison = compare(plan(3), ShardIndex::WHOLE, &pool(1), run).expect("no panic");
        assert_eq!(
            comparison,
            compare(plan(3), ShardIndex::WHOLE, &pool(4), run).expect("no panic")
        );
        let seeds = |cell: usize| comparison.records[cell].iter().map(|record| record.seed);
        assert!(seeds(0).eq(7..10) && seeds(1).eq(0..0) && seeds(2).eq(7..10));
        assert!(comparison.records[2].iter().all(|record| record.scenario == "2"));
    }

    #[test]
    fn shards_merge_into_full_comparison() {
        let stop = AtomicBool::new(false);
        let pool = Pool { jobs: NonZeroUsize::new(2), progress: &|_| {}, stop: &stop };
        let run_part =
            |part| compare(plan(7), part, &pool, run).expect("no panic").into_replications();
        let parts = |of| (0..of).map(|nth| run_part(ShardIndex { nth, of })).collect::<Vec<_>>();
        let whole = compare(plan(7), ShardIndex::WHOLE, &pool, run).expect("no panic");
        for of in [1, 2, 3, 7, 9] {
            assert_eq!(Comparison::of(plan(7), interleave(parts(of), 7).unwrap()), whole, "{of}");
        }
        assert_eq!(interleave(parts(3)[..2].to_vec(), 7), None);
        assert_eq!(interleave(parts(3), 6), None);
    }

    #[test]
    fn stopped_campaign_keeps_whole_replications() {
        let stop = AtomicBool::new(false);
        let pool = Pool { jobs: NonZeroUsize::new(1), progress: &|_| {}, stop: &stop };
        let stopping = |cell, seed| {
            stop.fetch_or(seed == 9, Ordering::Relaxed);
            run(cell, seed)
        };
        let found = compare(plan(100), ShardIndex::WHOLE, &pool, stopping).expect("no panic");
        assert!(found.plan.runs < 100);
        assert_eq!(found.records[0].len(), found.records[2].len());
    }

    #[test]
    fn rejects_mismatched_replications() {
        let whole = crate::sample::comparison(3);
        let (plan, runs) = (whole.plan.clone(), whole.into_replications());
        assert_eq!(plan.check_prefix(&runs), Ok(()));
        let twice = [runs[0].clone(), runs[0].clone()];
        assert!(plan.check_prefix(&twice).unwrap_err().contains("seed 1 "));
        assert!(plan.check_prefix(&[runs[0][1..].to_vec()]).unwrap_err().contains("seed 0 "));
    }
}
