//! The metrics options of `hadr run`.

use std::path::{Path, PathBuf};

use clap::Args;
use hadr_core::engine::metrics::Metric;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_report::run::metrics::{Naming, alert_test, open_metrics};
use hadr_runner::Session;
use hadr_runner::monitor::Monitored;
use hadr_scenario::syntax::duration;

use super::{Failure, Outcome};
use crate::files::guard;

/// A file of about 500 MB.
const SAMPLES_MAX: u64 = 4_000_000;
/// The default interval keeps a run within this many scrapes, or fewer above 100 processes.
const SCRAPES_MAX: u64 = 1_000;

#[derive(Args)]
#[command(next_help_heading = "Metrics")]
pub(super) struct MetricsArgs {
    /// Write the daemons' metrics to FILE as time series, in OpenMetrics format
    #[arg(long, value_name = "FILE")]
    pub(super) metrics: Option<PathBuf>,

    /// Time between scrapes [default: 1s; longer for a long run or a large cluster]
    #[arg(long, value_name = "DURATION", value_parser = interval)]
    metrics_interval: Option<SimDuration>,

    /// The exporter whose names to use for Hadoop's metrics
    #[arg(long, value_name = "STYLE", value_enum, default_value_t)]
    pub(super) metrics_names: Naming,

    /// Also write FILE.test.yml, on which `promtool test rules` lists the alerts of this
    /// Prometheus rule file that would have fired (repeatable)
    #[arg(long, value_name = "RULES", requires = "metrics")]
    alert_rules: Vec<PathBuf>,
}

fn interval(text: &str) -> Result<SimDuration, String> {
    let interval = duration::parse(text)?;
    let ms = interval.as_millis();
    match (1..=86_400_000).contains(&ms) && interval == SimDuration::from_millis(ms) {
        true => Ok(interval),
        false => Err("expected whole milliseconds from 1ms to 1d, such as 15s".to_string()),
    }
}

fn default_interval(end: SimTime, processes: u64) -> SimDuration {
    let least = end.since_start().as_millis() / 1_000 * processes.div_ceil(100) / SCRAPES_MAX;
    let round = [1, 5, 15, 30].into_iter().find(|seconds| least < *seconds);
    SimDuration::from_secs(round.unwrap_or(least.next_multiple_of(60)))
}

impl MetricsArgs {
    pub(super) fn test_path(&self) -> Option<PathBuf> {
        let file = self.metrics.as_ref().filter(|_| !self.alert_rules.is_empty())?;
        Some(file.with_added_extension("test.yml"))
    }

    /// Checks the rule files before the run starts.
    pub(super) fn check_rules(&self) -> Outcome {
        // promtool would pass the test, since no alert fires without rules.
        if let Some(missing) = self.alert_rules.iter().find(|path| !path.is_file()) {
            return Err(Failure::BadInput(format!(
                "{}: no such file; --alert-rules expects a Prometheus rule file",
                missing.display()
            )));
        }

        self.alert_rules.iter().try_for_each(|path| {
            guard::check_read(path)
                .map_err(|reason| Failure::BadInput(format!("{}: {reason}", path.display())))
        })
    }

    /// Repeats a run that ended at `end`, and scrapes it.
    pub(super) fn collect(&self, mut session: Session, end: SimTime) -> Result<Monitored, Failure> {
        let processes = session.world().process_count() as u64;
        let interval = self.metrics_interval.unwrap_or(default_interval(end, processes));
        let wanted: fn(&Metric) -> bool =
            if self.metrics.is_some() { |_| true } else { |metric| metric.is_plotted };
        let monitored = session.monitor((interval, end), wanted, SAMPLES_MAX);
        if SimTime::START + interval.times(monitored.scrapes) <= end {
            let Some(limit) = session.world().limit_hit() else {
                return Err(Failure::BadInput(format!(
                    "the metrics exceed {SAMPLES_MAX} samples; choose a longer --metrics-interval"
                )));
            };
            crate::stderr::print_stderr(&format!("warning: the metrics end early: {limit}"));
        }
        Ok(monitored)
    }

    /// The requested files and their contents.
    pub(super) fn files(&self, monitored: &Monitored) -> Vec<(PathBuf, String)> {
        let naming = self.metrics_names;
        let metrics = self.metrics.clone().map(|path| (path, open_metrics(monitored, naming)));
        let test = self.test_path().map(|path| {
            let rules = Vec::from_iter(self.alert_rules.iter().map(|one| pattern(one, &path)));
            (path, alert_test(monitored, naming, &rules))
        });
        metrics.into_iter().chain(test).collect()
    }
}

/// promtool takes each rule file as a glob pattern, relative to the test file.
fn pattern(rules: &Path, test: &Path) -> String {
    let beside = test.parent().and_then(|folder| rules.strip_prefix(folder).ok());
    let path = beside.map(Path::to_path_buf).or_else(|| std::path::absolute(rules).ok());
    let text = path.as_deref().unwrap_or(rules).to_string_lossy();
    text.replace('[', "[[]").replace('*', "[*]").replace('?', "[?]")
}
