//! SVG plots for comparisons, sweeps and validation experiments.

mod canvas;
mod distribution;
mod phases;
mod scale;
pub mod space_time;
mod sweep;
mod validation;

use hadr_campaign::summary::{CellSummary, ServiceSummary, Summary, merge_phase_order};
use hadr_campaign::sweep::Axis;
use hadr_campaign::validate::Experiment;
use hadr_core::engine::digest::hash;

pub(crate) use self::canvas::with_caption;
use super::compare::table::{Table, tables};

/// A rendered plot for one disaster and service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plot {
    /// The file stem, such as `rto-hdfs-meta-write-nn-process-kill`.
    pub name: String,
    pub disaster: String,
    pub service: String,
    /// The complete SVG document.
    pub svg: String,
}

/// Plots the RTO distribution and any recovery phases for each disaster and service.
pub fn plots(summary: &Summary) -> Vec<Plot> {
    let names = phase_names(summary);
    tables(summary, None).iter().flat_map(|table| table_plots(summary, table, &names)).collect()
}

/// Extracts the value to plot from a service's summary.
type PointFn = fn(&ServiceSummary) -> sweep::Point;

/// Plots a sweep's RTO and RPO per service, and its failover counts. Returns file stems and SVG
/// documents.
pub fn sweep(summary: &Summary, axes: &[Axis]) -> Vec<(String, String)> {
    let mut services: Vec<&str> = Vec::new();
    for service in summary.cells.iter().flat_map(|cell| &cell.services) {
        if !services.contains(&service.name.as_str()) {
            services.push(&service.name);
        }
    }
    let measures: [(&str, PointFn); 2] = [("RTO", sweep::rto), ("RPO", sweep::rpo)];
    let mut pictures = Vec::new();
    for service in services {
        for (measure, point) in measures {
            let of = |cell: &CellSummary| {
                let found = cell.services.iter().find(|one| one.name == service);
                // If no fault was injected, a zero would wrongly appear as the best point.
                let is_meaningful = |service: &&ServiceSummary| {
                    !cell.has_no_injection() || 0 < service.full_recovery().noticed.events
                };
                found.filter(is_meaningful).map(point).unwrap_or_default()
            };
            let points: Vec<sweep::Point> = summary.cells.iter().map(of).collect();
            let title = format!("{measure} of {service}");
            let svg = match axes {
                [axis] => sweep::curve(&title, axis, &points),
                [down @ .., across] => {
                    sweep::heat_map(&title, [&Axis::joint(down), across], &points)
                }
                [] => None,
            };
            let name = file_stem(&format!("{}-{service}", measure.to_lowercase()));
            pictures.extend(svg.map(|svg| (name, svg)));
        }
    }
    if let ([axis], true) = (axes, summary.failovers_differ()) {
        let counts: Vec<_> = summary.cells.iter().map(|cell| cell.failovers).collect();
        pictures.extend(sweep::failovers(axis, &counts).map(|svg| ("failovers".to_string(), svg)));
    }
    pictures
}

/// Plots each experiment that measures durations. Returns file stems and SVG documents.
pub fn validation(table: &[Experiment]) -> Vec<(String, String)> {
    let drawn = |experiment: &Experiment| {
        Some((validation_stem(&experiment.name), validation::draw(experiment)?))
    };
    table.iter().filter_map(drawn).collect()
}

/// The file stem of an experiment's plot.
pub fn validation_stem(experiment: &str) -> String {
    file_stem(experiment)
}

/// All phase names in critical-path order, so that plots use consistent colours.
fn phase_names(summary: &Summary) -> Vec<&str> {
    let mut names: Vec<&str> = Vec::new();
    for service in summary.cells.iter().flat_map(|cell| &cell.services) {
        merge_phase_order(&mut names, service.phases.iter().map(|(name, _)| name.as_str()));
    }
    names
}

fn table_plots(summary: &Summary, table: &Table, names: &[&str]) -> Vec<Plot> {
    let lines: Vec<Line<'_>> =
        table.rows.iter().filter_map(|row| line(summary, table, &row.architecture)).collect();
    let plot = |kind: &str, svg: String| Plot {
        name: file_stem(&format!("{kind}-{}-{}", table.service, table.disaster)),
        disaster: table.disaster.clone(),
        service: table.service.clone(),
        svg,
    };
    let distribution = distribution::draw(table, &lines).map(|svg| plot("rto", svg));
    let phases = phases::draw(table, &lines, names).map(|svg| plot("phases", svg));
    distribution.into_iter().chain(phases).collect()
}

/// Escapes free text for use in a file name. Only a space and a hyphen map to the same output.
/// A long name is cut and ends with its hash, because most file systems allow 255 bytes.
pub fn file_stem(name: &str) -> String {
    let safe = |letter: char| match letter {
        ' ' => "-".to_string(),
        letter if letter.is_alphanumeric() || ".-_".contains(letter) => letter.to_string(),
        other => format!("+{:x}+", u32::from(other)),
    };
    let stem: String = name.chars().map(safe).collect();
    if stem.len() <= 240 {
        return stem;
    }
    format!("{}-{:016x}", &stem[..stem.floor_char_boundary(120)], hash(name.as_bytes()))
}

/// One architecture's line in a plot.
struct Line<'a> {
    cell: &'a CellSummary,
    /// `None`: the disaster is not applicable.
    service: Option<&'a ServiceSummary>,
}

fn line<'a>(summary: &'a Summary, table: &Table, architecture: &str) -> Option<Line<'a>> {
    let here =
        |cell: &&CellSummary| cell.disaster == table.disaster && cell.architecture == architecture;
    let cell = summary.cells.iter().find(here)?;
    let service = cell.services.iter().find(|service| service.name == table.service);
    Some(Line { cell, service })
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;
    use hadr_campaign::sample;
    use hadr_campaign::summary::summarize;
    use hadr_core::engine::time::SimDuration;
    use hadr_runner::record::{Record, Rto};

    use super::*;

    #[test]
    fn plots_match_snapshots() {
        let plots = plots(&summarize(&sample::comparison(120)));
        let names: Vec<_> = plots.iter().map(|plot| plot.name.as_str()).collect();
        assert_eq!(
            names,
            [
                "rto-hdfs-meta-write-nn-host-power-loss",
                "phases-hdfs-meta-write-nn-host-power-loss",
                "rto-hdfs-meta-write-jn-majority-loss",
                "phases-hdfs-meta-write-jn-majority-loss"
            ]
        );
        expect_file!["../golden/rto.svg"].assert_eq(&plots[0].svg);
        expect_file!["../golden/phases.svg"].assert_eq(&plots[1].svg);
    }

    #[test]
    fn curve_marks_rpo_lower_bounds() {
        let mut summary = summarize(&sample::comparison(20));
        let values = (1..=summary.cells.len()).map(|value| value.to_string()).collect();
        let axes = [Axis { path: "a".to_string(), values }];
        let marks_lower_bound = |summary: &Summary| {
            let mut pictures = sweep(summary, &axes).into_iter();
            let (_, svg) = pictures.find(|(name, _)| name.starts_with("rpo-")).expect("a curve");
            svg.contains("lower bound")
        };
        assert!(!marks_lower_bound(&summary));
        summary.cells[2].services[0].rpo_at_least = true;
        assert!(marks_lower_bound(&summary));
    }

    #[test]
    fn curve_distinguishes_zero_unknown_and_censored() {
        let with = |runs: usize, change: fn(&mut Record)| {
            let mut comparison = sample::comparison(8);
            comparison.records[1][..runs].iter_mut().for_each(change);
            let mut summary = summarize(&comparison);
            summary.cells = [1, 2].map(|at| summary.cells[at].clone()).into();
            let axes = [Axis { path: "a".into(), values: vec!["x".into(), "y".into()] }];
            let (_, svg) = sweep(&summary, &axes).remove(0);
            ["\n0\n", "\n?\n", "no upper bound", "p95"].into_iter().find(|text| svg.contains(text))
        };
        const NONE: Rto = Rto::Lasted(SimDuration::ZERO);
        const OPEN: Rto = Rto::LongerThan(SimDuration::from_secs(900));
        assert_eq!(with(0, sample::clear_faults), None);
        assert_eq!(with(8, sample::clear_faults), Some("\n?\n"));
        assert_eq!(with(8, |run| run.services[0].measure.rto = NONE), Some("\n0\n"));
        assert_eq!(with(3, |run| run.services[0].measure.rto = OPEN), Some("no upper bound"));
    }

    #[test]
    fn file_stems_distinguish_punctuation() {
        assert_eq!(["a b", "a_b", "a/b"].map(file_stem), ["a-b", "a_b", "a+2f+b"]);
    }
}
