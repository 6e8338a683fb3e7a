//! The arguments that determine the result of a sweep, and the scenarios that they describe.

use hadr_campaign::compare::{Cell, Plan};
use hadr_campaign::sweep::{Axis, points};
use hadr_report::command_line::{CommandLine, redact_value};
use hadr_runner::objectives::Objectives;
use hadr_scenario::redact::Redactor;
use hadr_scenario::syntax::plain_text::printable;
use hadr_scenario::{Document, Override, Scenario, Vocabulary};

use crate::Error;
use crate::compare::grid::run_command;
use crate::load::{is_disaster_override, read, read_with};

/// The fields correspond to the arguments of `hadr sweep`.
#[derive(Clone, Copy)]
pub(crate) struct SweepSpec<'a> {
    pub(crate) files: &'a [String],
    pub(crate) axes: &'a [Axis],
    pub(crate) is_screening: bool,
    pub(crate) sets: &'a [String],
    pub(crate) runs: u64,
    pub(crate) seed: u64,
}

/// The parameter combinations of a sweep. Each list has one entry per cell of the plan.
pub(crate) struct SweepGrid {
    pub(crate) plan: Plan,
    pub(crate) scenarios: Vec<Scenario>,
    /// The command that reproduces a run, without the seed.
    pub(crate) commands: Vec<String>,
}

impl SweepSpec<'_> {
    /// The equivalent command line.
    pub(crate) fn reproduce(&self) -> String {
        let axes = self.axes.iter().map(|axis| format!("{}={}", axis.path, axis.values.join(",")));
        CommandLine::new("sweep")
            .args(self.files)
            .options("--over", axes)
            .args(self.is_screening.then_some("--screen"))
            .option("--runs", self.runs)
            .option("--seed", self.seed)
            .options("--set", self.sets)
            .quoted()
    }

    /// Every value of `--over` and `--set` as an override, in the order of [`Self::reproduce`].
    pub(crate) fn all_overrides(&self) -> Vec<String> {
        let varied = self.axes.iter().flat_map(|Axis { path, values }| {
            values.iter().map(move |value| format!("{path}={value}"))
        });
        varied.chain(self.sets.iter().cloned()).collect()
    }

    /// The axes for tables and plots, without secrets.
    pub(crate) fn shown_axes(&self) -> Vec<Axis> {
        let (mut axes, mut redactor) = (self.axes.to_vec(), Redactor::default());
        for Axis { path, values } in &mut axes {
            for value in values {
                *value = printable(&redact_value(&mut redactor, path, value));
            }
        }
        axes
    }

    /// The design file and the disaster file.
    pub(crate) fn design_and_disaster(
        &self,
        vocabulary: &Vocabulary,
    ) -> (Option<&str>, Option<&str>) {
        let is_disaster =
            |file: &&str| matches!(read(file, &[], vocabulary), Ok(Document::Disaster(_)));
        let (disasters, designs): (Vec<_>, Vec<_>) =
            self.files.iter().map(String::as_str).partition(is_disaster);
        (designs.first().copied(), disasters.first().copied())
    }

    /// Loads the design with these further overrides and applies the disaster.
    pub(crate) fn scenario(
        &self,
        sets: &[Override],
        vocabulary: &Vocabulary,
    ) -> Result<Scenario, Error> {
        let all = Override::all_written(self.sets).into_iter().chain(sets.iter().cloned());
        let (faults, others): (Vec<_>, Vec<_>) =
            all.partition(|set| is_disaster_override(set.as_str()));
        let bad = |message: &str| Error::InvalidInput(message.to_string());
        let (mut design, mut disaster) = (None, None);
        for file in self.files {
            let is_alone = self.files.len() == 1;
            let sets = if is_alone { [&others[..], &faults].concat() } else { others.clone() };
            match read(file, &[], vocabulary)? {
                Document::Scenario(_) => match read_with(file, &sets, vocabulary)? {
                    Document::Scenario(scenario) => design = Some(*scenario),
                    Document::Disaster(_) => {}
                },
                Document::Disaster(_) => {
                    if let Document::Disaster(read) = read_with(file, &faults, vocabulary)? {
                        disaster = Some(read);
                    }
                }
            }
        }
        let design =
            design.ok_or_else(|| bad("no design given; one file must have a [topology]"))?;
        match disaster {
            Some(disaster) => {
                design.with_disaster(&disaster, vocabulary).map_err(Error::InvalidInput)
            }
            None if self.files.len() == 2 => {
                Err(bad("both files are designs; use `hadr compare` to compare designs"))
            }
            None => Ok(design),
        }
    }

    /// A plan with an unnamed cell for each scenario.
    pub(crate) fn plan(&self, scenarios: &[Scenario], vocabulary: &Vocabulary) -> Plan {
        let disaster = self.design_and_disaster(vocabulary).1.map_or("as it is", |file| {
            let stem = file.rsplit('/').next().unwrap_or(file);
            stem.strip_suffix(".toml").unwrap_or(stem)
        });
        let cell = |scenario: &Scenario| Cell {
            architecture: String::new(),
            disaster: disaster.to_string(),
            scenario: Ok(scenario.hash),
            asked: Objectives::by(scenario),
            every: None,
        };
        Plan { cells: scenarios.iter().map(cell).collect(), root: self.seed, runs: self.runs }
    }

    /// Loads every parameter combination.
    pub(crate) fn grid(&self, vocabulary: &Vocabulary) -> Result<SweepGrid, Error> {
        let points = points(self.axes).map_err(Error::InvalidInput)?;
        let is_set = |axis: &&Axis| {
            let mut paths = self.sets.iter().filter_map(|set| set.split('=').next());
            paths.any(|path| axis.varies(path.trim()))
        };
        if let Some(Axis { path, .. }) = self.axes.iter().find(is_set) {
            let reason = format!("{path} is given to both --set and --over; remove one of them");
            return Err(Error::InvalidInput(reason));
        }

        let (design, disaster) = self.design_and_disaster(vocabulary);
        let (mut scenarios, mut commands) = (Vec::new(), Vec::new());
        for point in &points {
            // The path and the value are the user's text from `--over`, as those of a `--set` are.
            let chosen = self.axes.iter().zip(point);
            let sets: Vec<String> =
                chosen.map(|(axis, at)| format!("{}={}", axis.path, axis.values[*at])).collect();
            let scenario = self.scenario(&Override::all_written(&sets), vocabulary)?;
            let design = design.expect("a design was read");
            commands.push(run_command(&scenario, design, disaster, &[self.sets, &sets].concat()));
            scenarios.push(scenario);
        }

        let mut plan = self.plan(&scenarios, vocabulary);
        for (cell, label) in plan.cells.iter_mut().zip(Axis::joint(&self.shown_axes()).values) {
            cell.architecture = label;
        }
        Ok(SweepGrid { plan, scenarios, commands })
    }
}
