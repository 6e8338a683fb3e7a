//! Compares designs under disasters, as `hadr compare` does. Start with [`Compare`].
#![warn(missing_docs)]

pub(crate) mod availability;
pub(crate) mod driver;
pub(crate) mod grid;
mod page;
pub(crate) mod replicate;
pub(crate) mod spec;
pub(crate) mod stopping;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use hadr_campaign::Evaluator;
pub use hadr_campaign::assessment::{Assessment, ClassTargets, Confidence, TargetVerdict, Targets};
pub use hadr_campaign::compare::Comparison;
pub use hadr_campaign::gate::{Gate, GateOutcome};
use hadr_campaign::precision::Sample;
pub use hadr_campaign::regression::{Criterion, Judgement};
use hadr_campaign::shard::ShardIndex;
pub use hadr_campaign::summary::{CellSummary, RtoSummary, ServiceSummary, Summary};
pub use hadr_campaign::{ByLevel, RtoLevel};
use hadr_core::model::{Registry, System};
pub use hadr_recovery::{FailureClass, Figure, FigureKind};
use hadr_report::compare::results::CompareResults;

use self::driver::Driver;
use self::grid::Grid;
use self::replicate::{RUNS, RUNS_MAX};
use self::spec::{CompareSpec, DEFAULT_RUNS};
use crate::cache::DiskCache;
use crate::checkpoint::Checkpoint;
use crate::error::{Error, catch_panic};
pub use crate::mode::Mode;

/// A builder for a comparison, which runs each design under each disaster with the same seeds.
///
/// It prints nothing, and writes no files unless you call [`Compare::checkpoint_in`].
///
/// ```
/// use hadr::compare::{Compare, Criterion, GateOutcome};
///
/// let files = ["builtin/architectures/tuned-qjm.toml", "builtin/disasters/process-kill.toml"];
/// let report = Compare::of(files)
///     .baseline("builtin/architectures/stock-qjm.toml")
///     .fail_if_worse(Criterion::RtoP50)
///     .runs(6)
///     .run()?;
/// for judgement in &report.gate.judgements {
///     println!("{}", judgement.claim);
/// }
/// assert_eq!(report.gate.outcome, GateOutcome::Passed);
/// # Ok::<(), hadr::Error>(())
/// ```
#[derive(Clone)]
#[must_use]
pub struct Compare {
    spec: CompareSpec,
    runs: Option<u64>,
    registry: Registry,
    jobs: Option<NonZeroUsize>,
    checkpoint_folder: Option<PathBuf>,
    /// The folder and its size limit in bytes.
    cache: Option<(PathBuf, u64)>,
    stop: Arc<AtomicBool>,
    progress: Arc<dyn Fn(usize) + Send + Sync>,
}

/// The result of [`Compare::run`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CompareReport {
    /// The statistics of each design and disaster, risks, costs and the recommended design.
    pub assessment: Assessment,
    /// Whether the designs meet their objectives and are no worse than the baseline.
    pub gate: Gate,
    /// The record of every run, without timelines, and their combined digest.
    pub comparison: Comparison,
    /// Whether [`Compare::precision`] was reached. `None` if it was not set or the runs were
    /// stopped.
    pub is_precise: Option<bool>,
    /// The number of runs found in the checkpoint.
    pub resumed_runs: usize,
    /// Likely mistakes in the input, such as objectives without a disaster.
    pub warnings: Vec<String>,
    /// The equivalent command, which also writes the HTML report.
    pub reproduce: String,
    /// The content of `summary.json`, including ignored settings and destroyed data.
    pub json: serde_json::Value,
}

impl Compare {
    /// Creates a comparison of design files, disaster files and built-in families, in any order.
    pub fn of(files: impl IntoIterator<Item = impl Into<String>>) -> Compare {
        let files = files.into_iter().map(Into::into).collect();
        Compare {
            spec: CompareSpec { files, mode: Mode::Auto, ..CompareSpec::default() },
            runs: None,
            registry: hadr_integrations::registry(),
            jobs: None,
            checkpoint_folder: None,
            cache: None,
            stop: Arc::default(),
            progress: Arc::new(|_| {}),
        }
    }

    /// Registers a [custom system](crate::extend).
    pub fn with(self, system: System) -> Compare {
        Compare { registry: self.registry.with(system), ..self }
    }

    /// Adds an override in `PATH=VALUE` form. `fault` and `every` change the disasters, and other
    /// keys change the designs except the baseline.
    pub fn set(mut self, set: &str) -> Compare {
        self.spec.sets.push(set.to_string());
        self
    }

    /// Sets the number of runs per design and disaster. Defaults to 60, for every family.
    pub fn runs(mut self, runs: u64) -> Compare {
        self.runs = Some(runs);
        self
    }

    /// Adds runs to the designs and disasters that decide the recommendation, up to `limit` each.
    /// With targets and without [`Compare::runs`], it defaults to [`Confidence::default_max_runs`].
    pub fn max_runs(mut self, limit: u64) -> Compare {
        self.spec.max_runs = Some(limit);
        self
    }

    /// Sets the seed of the first run; further runs use the following seeds. Defaults to 0.
    pub fn base_seed(mut self, seed: u64) -> Compare {
        self.spec.seed = seed;
        self
    }

    /// Stops each design and disaster once its gate is decided, each median RTO is known to
    /// ±`percent` per cent (or ±0.5 s), and the rates of data loss and split brain to ±`percent`
    /// points.
    pub fn precision(mut self, percent: u64) -> Compare {
        self.spec.precision = Some(percent);
        self
    }

    /// Sets whether idle heartbeats are omitted. Defaults to [`Mode::Auto`].
    pub fn mode(mut self, mode: Mode) -> Compare {
        self.spec.mode = mode;
        self
    }

    /// Sets the reference design, which is named `baseline` in the results.
    pub fn baseline(mut self, file: &str) -> Compare {
        self.spec.baseline = Some(file.to_string());
        self
    }

    /// Adds a measure in which no design may be significantly worse than the baseline.
    pub fn fail_if_worse(mut self, criterion: Criterion) -> Compare {
        self.spec.fail_if_worse.push(criterion);
        self
    }

    /// Replaces the built-in prices with a file in the format of `hadr list prices`.
    pub fn prices(mut self, file: &str) -> Compare {
        self.spec.prices = Some(file.to_string());
        self
    }

    /// Sets the RTO and RPO that the recommended design must meet.
    pub fn targets(mut self, targets: Targets) -> Compare {
        self.spec.targets = targets;
        self
    }

    /// Sets the number of threads, which does not affect the result. Defaults to one per core.
    pub fn jobs(self, jobs: NonZeroUsize) -> Compare {
        Compare { jobs: Some(jobs), ..self }
    }

    /// Saves finished runs in `folder`, and reuses those that the same executable saved there for
    /// the same scenarios. The checkpoint is removed when the comparison completes.
    pub fn checkpoint_in(self, folder: impl Into<PathBuf>) -> Compare {
        Compare { checkpoint_folder: Some(folder.into()), ..self }
    }

    /// Caches runs in `folder`, up to `bytes_max`, and reuses those of the same executable. By
    /// default nothing is cached. A custom system must then depend only on its scenario and seed.
    pub fn cache_in(self, folder: impl Into<PathBuf>, bytes_max: u64) -> Compare {
        Compare { cache: Some((folder.into(), bytes_max)), ..self }
    }

    /// Starts no further runs once `stop` is set. The report then covers the completed seeds, and
    /// its gate does not pass.
    pub fn stop_on(self, stop: Arc<AtomicBool>) -> Compare {
        Compare { stop, ..self }
    }

    /// Calls `progress` from a worker thread after each run, with the number completed so far.
    pub fn on_progress(self, progress: impl Fn(usize) + Send + Sync + 'static) -> Compare {
        Compare { progress: Arc::new(progress), ..self }
    }

    /// Runs the comparison.
    ///
    /// # Errors
    /// Fails if the input is invalid, the checkpoint cannot be created or a run aborts. A
    /// regression or a missed objective is reported in [`CompareReport::gate`] instead.
    pub fn run(&self) -> Result<CompareReport, Error> {
        let spec = self.spec.clone().with_runs(self.runs, DEFAULT_RUNS);
        Self::check_options(&spec)?;
        catch_panic(spec.reproduce(), || self.simulate(&spec))
    }

    fn check_options(spec: &CompareSpec) -> Result<(), Error> {
        spec.check_max_runs()?;
        let lacks_baseline = !spec.fail_if_worse.is_empty() && spec.baseline.is_none();
        let checks = [
            (spec.files.is_empty(), "expected at least one file or built-in family to compare"),
            (!(1..=RUNS_MAX).contains(&spec.runs), "`runs` must be between 1 and 2^40"),
            (spec.seed >= 1 << 63, "`base_seed` must be less than 2^63"),
            (spec.precision == Some(0), "`precision` must be at least 1"),
            (lacks_baseline, "`fail_if_worse` needs a `baseline`"),
        ];
        let failed = checks.into_iter().find(|(is_invalid, _)| *is_invalid);
        failed.map_or(Ok(()), |(_, message)| Err(Error::InvalidInput(message.to_string())))
    }

    fn simulate(&self, spec: &CompareSpec) -> Result<CompareReport, Error> {
        let registry = &self.registry;
        let prices = spec.load_prices(registry)?;
        let grid = Grid::load(spec, registry)?;
        grid.check_applicable()?;

        let folder = self.checkpoint_folder.as_deref();
        let checkpoint = folder.map(|folder| grid.checkpoint(folder, ShardIndex::WHOLE));
        let cache = DiskCache::runs_in(self.cache.clone(), registry);
        // The evaluator's own count restarts with each batch.
        let completed = AtomicUsize::new(0);
        let progress = |step: &str, done, _| {
            if step == RUNS && 0 < done {
                (self.progress)(completed.fetch_add(1, Ordering::Relaxed) + 1);
            }
        };
        let silent = Evaluator::new(registry, &cache, self.jobs);
        let evaluator = Evaluator { progress: &progress, stop: &self.stop, ..silent };
        let driver = Driver::new(spec, &grid, evaluator, ShardIndex::WHOLE, checkpoint.as_ref());

        let Sample { comparison, is_precise, .. } = driver.sample()?;
        driver.check_designs(&comparison).map_err(|(_, error)| *error)?;
        let results = driver.conclude(&comparison, &prices)?;
        let was_interrupted = self.stop.load(Ordering::Relaxed);
        if let Some(checkpoint) = checkpoint.as_ref().filter(|_| !was_interrupted) {
            checkpoint.file.remove();
        }

        let json = results.json();
        let CompareResults { assessment, runs: mut comparison, reproduce, .. } = results;
        for (records, command) in comparison.records.iter_mut().zip(&grid.commands) {
            for record in records {
                record.reproduce = format!("{command} --seed {}", record.seed);
            }
        }
        let designs = grid.designs.iter().map(|design| &design.scenario);
        let gate = Gate::evaluate(&assessment, designs, &spec.fail_if_worse, was_interrupted);
        Ok(CompareReport {
            json,
            assessment,
            gate,
            comparison,
            is_precise,
            resumed_runs: checkpoint.as_ref().map_or(0, Checkpoint::resumed_runs),
            warnings: Vec::from_iter(grid.warning),
            reproduce,
        })
    }
}
