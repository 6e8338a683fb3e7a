//! Applies the stopping rule to each cell separately.
//!
//! A cell is checked only after whole batches of consecutive seeds, so the result does not depend
//! on the thread count. Under a baseline gate, the cells of one disaster stop together: further
//! runs on one side could reopen a comparison that was decided.

use hadr_runner::record::Record;

use super::{STEP, Sample, StoppingRule, is_decided, is_reached};
use crate::compare::{Cell, Comparison, Plan};
use crate::summary::summarize;

/// Cells that stop together.
struct Group {
    /// Indices into the plan.
    cells: Vec<usize>,
    /// Their runs as reports show them.
    reported: Comparison,
}

impl StoppingRule<'_> {
    /// Like [`Self::run`], but a cell that has stopped is not applicable in the later plans. In the
    /// result, `plan.runs` is the largest number of runs of any cell.
    ///
    /// `extend` adds a cell's computed recovery phases to a run before it is checked.
    ///
    /// # Errors
    /// Returns the first error from `run`.
    pub fn run_per_cell<E>(
        &self,
        plan: &Plan,
        extend: impl Fn(usize, &mut Record),
        mut run: impl FnMut(Plan) -> Result<Comparison, E>,
    ) -> Result<Sample, E> {
        let Some(percent) = self.percent else { return self.run(plan, run) };
        let (mut open, mut cells) = (self.groups(plan), plan.cells.clone());
        let (mut comparison, mut is_precise) = (Comparison::of(plan.clone(), Vec::new()), true);
        while !open.is_empty() && comparison.plan.runs < plan.runs {
            let done = comparison.plan.runs;
            let runs = STEP.min(plan.runs - done);
            let batch = run(Plan { cells: cells.clone(), root: plan.root + done, runs })?;
            if batch.plan.runs < runs {
                return Ok(Sample { comparison: comparison.followed_by(batch), is_precise: None });
            }
            is_precise = true;
            open.retain_mut(|group| {
                group.add(&batch, &extend);
                let summary = summarize(&group.reported);
                let is_narrow = is_reached(&summary, percent);
                is_precise &= is_narrow;
                let stops = is_narrow && is_decided(&group.reported, &summary, self.criteria);
                for cell in group.cells.iter().filter(|_| stops) {
                    cells[*cell].scenario = Err("it has enough runs".to_owned());
                }
                !stops
            });
            comparison = comparison.followed_by(batch);
        }
        Ok(Sample { comparison, is_precise: Some(is_precise) })
    }

    fn groups(&self, plan: &Plan) -> Vec<Group> {
        let is_gated = !self.criteria.is_empty();
        // A recommendation holds a design without objectives to those of another. A gate does not.
        let mut stated = plan.cells.iter().map(|cell| &cell.asked);
        let shared = stated.find(|asked| !is_gated && !asked.objectives.is_empty());
        let checked = |at: &usize| {
            let cell = &plan.cells[*at];
            let asked = shared.filter(|_| cell.asked.objectives.is_empty()).unwrap_or(&cell.asked);
            Cell { asked: asked.clone(), ..cell.clone() }
        };
        let group = |cells: &[usize]| {
            let plan = Plan { cells: cells.iter().map(checked).collect(), ..*plan };
            Group { cells: cells.to_vec(), reported: Comparison::of(plan, Vec::new()) }
        };
        let disaster = |at: &usize| &plan.cells[*at].disaster;
        let all = Vec::from_iter(0..plan.cells.len());
        all.chunk_by(|one, next| is_gated && disaster(one) == disaster(next)).map(group).collect()
    }
}

impl Group {
    fn add(&mut self, batch: &Comparison, extend: impl Fn(usize, &mut Record)) {
        self.reported.plan.runs += batch.plan.runs;
        for (cell, records) in self.cells.iter().zip(&mut self.reported.records) {
            for mut record in batch.records[*cell].iter().cloned() {
                extend(*cell, &mut record);
                records.push(record);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::digest::hash;
    use hadr_core::engine::time::SimDuration;
    use hadr_measure::quantile::{Level, quantile};
    use hadr_runner::record::Rto;

    use super::*;
    use crate::compare::compare;
    use crate::pool::Pool;
    use crate::precision::is_narrow;
    use crate::regression::Criterion;
    use crate::sample;
    use crate::shard::ShardIndex;

    /// Uniform between 0 and 100 s.
    fn noisy(seed: u64) -> Rto {
        Rto::Lasted(SimDuration::from_millis(hash(&seed.to_le_bytes()) % 100_000))
    }

    /// The runs per cell, for three designs under two disasters. Only cell 1 varies.
    fn counts(criteria: &[Criterion], with_objective: Option<usize>) -> Vec<usize> {
        let Comparison { mut plan, records } = sample::comparison(1);
        plan.runs = 130;
        for (at, cell) in plan.cells.iter_mut().enumerate() {
            cell.asked.objectives.retain(|_| Some(at) == with_objective);
        }
        let run = |cell, seed| {
            let mut record = Record { seed, ..records[3][0].clone() };
            if cell == 1 {
                record.services[0].measure.rto = noisy(seed);
            }
            record
        };
        let batch = |plan| compare(plan, ShardIndex::WHOLE, &Pool::of(None), run);
        let rule = StoppingRule::new(Some(8), criteria);
        let Sample { comparison, is_precise } = rule.run_per_cell(&plan, |_, _| {}, batch).unwrap();
        assert_eq!((comparison.plan, is_precise), (plan, Some(false)));
        comparison.records.iter().map(Vec::len).collect()
    }

    #[test]
    fn only_undecided_cells_continue() {
        assert_eq!(counts(&[], None), [20, 130, 20, 20, 20, 0]);
        assert_eq!(counts(&[Criterion::RtoP50], None), [130, 130, 130, 20, 20, 0]);
        assert_eq!(counts(&[], Some(0)), [120, 130, 120, 120, 120, 0]);
    }

    #[test]
    fn stopped_medians_have_the_requested_precision() {
        let median = SimDuration::from_secs(50);
        let (mut precise, mut covered) = (0, 0);
        for trial in 0..1_000 {
            let found = (1..100).find_map(|batches| {
                let mut rtos = Vec::from_iter((0..batches * STEP).map(|n| noisy(trial << 32 | n)));
                rtos.sort_unstable();
                quantile(&rtos, Level::MEDIAN).filter(|found| is_narrow(found, 25))
            });
            let found = found.unwrap();
            let at = found.at.span();
            precise += u32::from((at.scaled(75, 100)..=at.scaled(125, 100)).contains(&median));
            covered += u32::from((found.lower.span()..=found.upper.span()).contains(&median));
        }
        println!("{precise} precise and {covered} covered of 1000");
        assert!(950 <= precise, "{precise}");
    }
}
