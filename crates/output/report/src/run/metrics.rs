//! Writes the metrics of a run as OpenMetrics, as a `promtool` rule test, and for the run page.

use std::cmp::Reverse;
use std::fmt::Write;

use hadr_core::engine::metrics::Metric;
use hadr_runner::monitor::{Monitored, Series};
use serde_json::{Value, json};

/// The page has this many colours.
const PLOTTED_SERIES_MAX: usize = 6;

/// How Hadoop's JMX attributes become Prometheus names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Naming {
    /// The JMX exporter: Hadoop_NameNode_MissingBlocks
    #[default]
    Jmx,
    /// The JMX exporter with lowercaseOutputName: hadoop_namenode_missingblocks
    JmxLowercase,
    /// Hadoop's /prom endpoint: fs_namesystem_missing_blocks
    Prom,
}

impl Naming {
    fn name(self, metric: &Metric) -> String {
        let name = match (metric.bean.split_once('/'), self) {
            (None, _) => metric.name.to_string(),
            (Some((service, _)), Naming::Jmx) => format!("Hadoop_{service}_{}", metric.name),
            (Some(_), Naming::JmxLowercase) => Naming::Jmx.name(metric).to_lowercase(),
            (Some((_, bean)), Naming::Prom) => {
                let record = match bean {
                    "Journal" => "JournalNode",
                    "IPCLoggerChannel" => "NameNode",
                    "NameNodeActivity" => "Namenode",
                    "DataNodeActivity" => "Datanode",
                    _ if bean.starts_with("RpcActivity") => "Rpc",
                    _ => bean,
                };
                snake_case(&format!("{}{}", record.replace('.', ""), metric.name))
            }
        };
        name.replace(|c: char| !c.is_ascii_alphanumeric(), "_")
    }

    /// The name and labels of a series.
    fn selector(self, metric: &Metric, series: &Series) -> String {
        let bean = metric.bean.split_once('/').filter(|_| self != Naming::Prom);
        let bean = bean.map(|(_, bean)| ("name", bean.to_string()));
        let own = series.label.iter().flat_map(|label| own_labels(label, bean.is_some()));
        let own = Vec::from_iter(own);
        let labels = series.target.iter().chain(&bean).chain(&own);
        let labels = labels.map(|(name, value)| format!("{name}=\"{}\"", escaped(value)));
        format!("{}{{{}}}", self.name(metric), Vec::from_iter(labels).join(","))
    }
}

/// The metrics that an exporter shows.
///
/// Hadoop's `/prom` names a router's counters after the record `router` and their fields, not after
/// the JMX bean. The manual promises both names.
fn exported(monitored: &Monitored, naming: Naming) -> Vec<(Metric, &Vec<Series>)> {
    let mut all = Vec::new();
    for (metric, series) in &monitored.metrics {
        all.push((*metric, series));
        if naming == Naming::Prom && metric.bean == "Router/FederationRPC" {
            let field = match metric.name {
                "ProxyOps" => "ProxyOp",
                name => name.trim_end_matches("Ops"),
            };
            all.push((Metric::counter("Router/Router", field, metric.help), series));
        }
    }
    all
}

/// A sample has room for one label, so a metric with several separates their names, and their
/// values, with commas.
fn own_labels(
    (names, values): &(&'static str, String),
    is_jmx: bool,
) -> Vec<(&'static str, String)> {
    // The name of a queue's bean has a property for each level of the hierarchy.
    let names = names.split(',').map(|name| if is_jmx && name == "queue" { "q0" } else { name });
    let values = values.splitn(names.clone().count(), ',').map(String::from);
    names.zip(values).collect()
}

/// Starts a word at each capital that follows or precedes a small letter, or follows a digit.
fn snake_case(name: &str) -> String {
    let mut words = String::new();
    for (at, letter) in name.char_indices() {
        let ends_word = name[..at].ends_with(|c: char| !c.is_uppercase());
        let starts_word = 0 < at && name[at + 1..].starts_with(char::is_lowercase);
        if letter.is_uppercase() && (ends_word || starts_word) {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
    }
    words
}

fn escaped(text: &str) -> String {
    text.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n")
}

/// OpenMetrics 1.0. A timestamp is the simulated time in seconds.
pub fn open_metrics(monitored: &Monitored, naming: Naming) -> String {
    let mut metrics = exported(monitored, naming);
    metrics.sort_by_cached_key(|(metric, _)| naming.name(metric));
    let (mut out, mut previous) = (String::new(), String::new());
    for (metric, all) in &metrics {
        let name = naming.name(metric);
        // OpenMetrics allows the type `counter` only for names that end in `_total`.
        let (family, kind) = match (metric.is_counter, name.strip_suffix("_total")) {
            (false, _) => (name.as_str(), "gauge"),
            (true, Some(family)) => (family, "counter"),
            (true, None) => (name.as_str(), "unknown"),
        };
        if name != previous {
            let help = escaped(metric.help);
            let _infallible = writeln!(out, "# TYPE {family} {kind}\n# HELP {family} {help}");
        }
        previous = name;
        for series in *all {
            let selector = naming.selector(metric, series);
            let values = series.runs.iter().flat_map(|run| (0..run.1).map(|_| run.0));
            for (scrape, value) in (0..).zip(values) {
                let (Some(value), ms) = (value, monitored.interval.as_millis() * scrape) else {
                    continue;
                };
                let _infallible =
                    writeln!(out, "{selector} {value} {}.{:03}", ms / 1000, ms % 1000);
            }
        }
    }
    out + "# EOF\n"
}

/// A test for `promtool test rules` that expects no alert. Its failure lists each alert that fired,
/// with the time at which it first did.
pub fn alert_test(monitored: &Monitored, naming: Naming, rules: &[String]) -> String {
    let step = monitored.interval.as_millis();
    let (end, range) = (step * monitored.scrapes.saturating_sub(1), step * monitored.scrapes);
    let mut out = format!(
        "# hadr alert test, for `promtool test rules`. It fails if an alert fires.\n\
         rule_files: {}\nevaluation_interval: {step}ms\ntests:\n\
         - interval: {step}ms\n  promql_expr_test:\n  \
         - expr: min_over_time(timestamp(ALERTS{{alertstate=\"firing\"}})\
         [{range}ms:{step}ms])\n    \
         eval_time: {end}ms\n    exp_samples: []\n  input_series:\n",
        json!(rules)
    );
    for (metric, all) in &exported(monitored, naming) {
        for series in *all {
            let values = series.runs.iter().map(|run| match *run {
                (Some(value), 1) => value.to_string(),
                (Some(value), length) => format!("{value}+0x{}", length - 1),
                (None, 1) => "stale".to_string(),
                (None, length) => format!("stale _x{}", length - 1),
            });
            let values = Vec::from_iter(values).join(" ");
            let selector = json!(naming.selector(metric, series));
            let _infallible = writeln!(out, "  - series: {selector}\n    values: \"{values}\"");
        }
    }
    out
}

/// The main metrics, each with the series that change most often.
pub fn charts(monitored: &Monitored, naming: Naming) -> Value {
    let plotted = monitored.metrics.iter().filter(|(metric, _)| metric.is_plotted);
    let mut plotted = Vec::from_iter(plotted);
    plotted.sort_by_key(|(metric, _)| {
        (metric.name != "up", !metric.name.ends_with("State"), metric.bean.is_empty())
    });
    let charts = plotted.into_iter().map(|(metric, all)| {
        let mut shown = Vec::from_iter(all);
        if PLOTTED_SERIES_MAX < shown.len() {
            let changes = |one: &Series| one.runs.iter().skip_while(|run| run.0.is_none()).count();
            shown.sort_by_key(|one| Reverse(changes(one)));
            shown.truncate(PLOTTED_SERIES_MAX);
        }
        let series = shown.into_iter().map(|one| {
            let parts = one.target[..1].iter().chain(&one.label).map(|(_, text)| text.as_str());
            json!({ "name": Vec::from_iter(parts).join(": "), "runs": one.runs })
        });
        json!({
            "name": naming.name(metric),
            "help": metric.help,
            "series": Vec::from_iter(series),
            "omitted": all.len().saturating_sub(PLOTTED_SERIES_MAX),
        })
    });
    json!({ "interval_ms": monitored.interval.as_millis(), "charts": Vec::from_iter(charts) })
}
