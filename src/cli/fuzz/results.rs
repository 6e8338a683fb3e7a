//! Prints the results of `hadr fuzz`, writes its CI reports and chooses its exit status.

use hadr_core::engine::digest::hash;
use hadr_faults::Kind;
use hadr_fuzz::accepted::Accepted;
use hadr_fuzz::cause::CauseGroup;
use hadr_fuzz::{FailingRun, FuzzReport};
use hadr_notes::Notes;
use hadr_report::ci::{TestResult, file_result};
use hadr_report::command_line::replay_command;
use hadr_report::format::paint::Ink;
use hadr_report::fuzz::{causes, programs};
use hadr_report::hypothetical::label_results;
use hadr_report::notes::{self, NoteStyle};
use hadr_scenario::Scenario;
use hadr_text::{hanging, plural};

use super::FuzzArgs;
use crate::cli::common::{Format, OutputArgs, print_stderr};
use crate::cli::{Failure, Outcome, locations};
use crate::fuzz::store::Stored;
use crate::fuzz::target::{FuzzTarget, Searched};

/// Printed for a finding that patching removes, if no single known bug explains it.
const UNNAMED_BUG_NOTE: &str = "  The violation disappears when all known upstream bugs are \
    patched, but no single one explains it.\n  It may be such a bug, or another that the patches \
    hide (docs/upstream-bugs/README.md).";

/// A finished campaign.
pub(super) struct Results<'a> {
    pub(super) target: &'a FuzzTarget,
    pub(super) searched: Searched,
    pub(super) findings: Vec<(FailingRun, CauseGroup)>,
    /// The saved form of each finding.
    pub(super) stored: Vec<Stored>,
    pub(super) inconclusive: Option<&'static str>,
    pub(super) notes: Notes,
}

impl Results<'_> {
    pub(super) fn print(&self, output: &OutputArgs, details: bool) {
        match output.format {
            Format::Text => self.print_text(output, details),
            Format::Json => output.print(&hadr_report::pretty(&self.json())),
        }
    }

    fn print_text(&self, output: &OutputArgs, details: bool) {
        let (paint, Results { target, searched, .. }) = (output.paint(), self);
        self.stored.iter().zip(&self.findings).for_each(|(stored, (found, group))| {
            self.print_finding(stored, (found, group), output);
        });
        let mut page = self.answer().map_or(String::new(), |answer| {
            format!("{}\n\n", paint.with(Ink::Strong, &hanging("", &answer)))
        });
        page += &match details {
            true => hadr_report::fuzz::text::statistics(&searched.report, paint),
            false => hadr_report::fuzz::text::without_tables(&searched.report, paint),
        };
        page += &hadr_report::fuzz::runbook::text(&target.step_coverage(&searched.report));
        page += &causes::accepted_text(&target.acceptance(searched));
        page += &notes::screen(&self.notes, NoteStyle::complete(paint, 1));
        page += &match self.failures() {
            0 => {
                let doubt = self.inconclusive.map_or("", |_| ", but the campaign is inconclusive");
                format!("{}{doubt}\n", self.nothing_found())
            }
            count => format!("failed: {}\n", plural(count as u64, "finding")),
        };
        output.print(&page);
    }

    /// The opening of a campaign without a failure. Otherwise the first finding is the answer.
    fn answer(&self) -> Option<String> {
        if 0 < self.failures() {
            return None;
        }
        let has_accepted = !self.target.accepted.iter().all(Accepted::is_promise);
        let new = if has_accepted { " new" } else { "" };
        let runs = plural(self.searched.report.runs, "run");
        Some(match self.inconclusive {
            Some(reason) => {
                format!("The campaign found no{new} violation in {runs}, but {reason}.")
            }
            None => format!(
                "No{new} violation was found in {runs}. To search further, use another --seed or \
                 more runs."
            ),
        })
    }

    fn print_finding(
        &self,
        stored: &Stored,
        (found, group): (&FailingRun, &CauseGroup),
        output: &OutputArgs,
    ) {
        let Stored { path, shrunk, is_known, coincidence, message, record, inspection } = stored;
        let paint = output.paint();
        let verdict = paint.with(Ink::Strong, &format!("violated: {}", found.violation.property));
        output.print(&format!("{verdict}\n{}", causes::explanation(message, &group.cause)));
        if *is_known && group.cause.bug.is_none() {
            output.print(UNNAMED_BUG_NOTE);
        }
        if let Some(both) = coincidence {
            output.print(&format!("  {}", hadr_report::fuzz::text::coincidence(both)));
        }
        let (faults, trials) = (plural(shrunk.case.plan.len() as u64, "fault"), shrunk.trials);
        output.print(&format!("{}: minimized to {faults} in {trials} attempts", path.display()));
        output.print(&format!("Replay with: {}\n", replay_command(path)));
        let options = hadr_report::run::text::TextOptions { paint, details: false };
        output.print(&hadr_report::run::text::run(record, options));
        if let Some(inspection) = inspection {
            output.print(&programs::text(inspection, record));
        }
        if group.accepted.is_none() {
            output.print(&causes::cause_text(group, self.searched.report.runs));
        }
        output.print("\n");
    }

    /// The findings, and the exceeded shares of which a merge has no run.
    fn failures(&self) -> usize {
        let unaccepted = self.findings.iter().filter(|(_, group)| group.accepted.is_none());
        unaccepted.count() + self.target.exceeded(&self.searched).len()
    }

    fn nothing_found(&self) -> &'static str {
        if self.target.accepted.iter().all(Accepted::is_promise) {
            "no violations found"
        } else {
            "no new violations found"
        }
    }

    fn json(&self) -> serde_json::Value {
        let saved = Vec::from_iter(self.stored.iter().map(|stored| {
            hadr_report::fuzz::json::SavedFinding {
                file: stored.path.display().to_string(),
                claim: &stored.message,
                faults: stored.shrunk.case.plan.len(),
                is_coincidence: stored.coincidence.is_some(),
            }
        }));
        let found = self.findings.iter().map(|(found, _)| found.clone()).collect();
        let by_cause = FuzzReport { found, ..self.searched.report.clone() };
        let mut json = hadr_report::fuzz::json::campaign(&by_cause, &saved, self.inconclusive);
        causes::extend_json(&mut json, &self.target.acceptance(&self.searched), &self.findings);
        let objects = json["findings"].as_array_mut().into_iter().flatten();
        for (finding, Stored { inspection, record, .. }) in objects.zip(&self.stored) {
            finding["state"] = inspection.as_ref().map(|it| programs::json(it, record)).into();
        }
        hadr_report::fuzz::runbook::extend_json(&mut json, &self.target.step_coverage(&by_cause));
        notes::write_to(&self.notes, &mut json);
        json
    }

    /// Writes the CI reports. `saved` is the outcome of writing the campaign's other files.
    pub(super) fn conclude(&self, args: &FuzzArgs, saved: Outcome) -> Outcome {
        let Results { target, searched, inconclusive, .. } = self;
        let accepted = causes::accepted_results(&target.acceptance(searched));
        if 0 < self.failures() {
            let scenario = target.read(&[])?;
            let mut results: Vec<TestResult> = Vec::new();
            for ((found, group), stored) in self.findings.iter().zip(&self.stored) {
                let mut result = ci_result(target, &scenario, (found, stored));
                if args.output.style.quiet {
                    print_stderr(&format!(
                        "{}: {}\n  {}",
                        result.name, result.claim, result.reproduce
                    ));
                }
                // CI systems merge test cases that have the same name.
                if results.iter().any(|other| other.name == result.name) {
                    result.name = group.cause.to_string();
                }
                results.push(result);
            }
            args.ci.report(&label_results([results, accepted].concat(), &self.notes))?;
            return saved.and(Err(Failure::Status(1)));
        }
        args.ci.report_on_error(saved, &args.scenario, args.reproduce())?;
        let but = inconclusive.map_or(String::new(), |reason| format!(", but {reason}"));
        let claim = format!("{} in {} runs{but}", self.nothing_found(), searched.report.runs);
        if inconclusive.is_some() {
            print_stderr(&format!("inconclusive: {claim}"));
        }
        let property = inconclusive.map(|_| TestResult::INCONCLUSIVE);
        let result = TestResult {
            reproduce: target.reproduce.clone(),
            fingerprint: hadr_report::run::json::hex(hash(args.scenario.as_bytes())),
            ..file_result(&target.reproduce, &args.scenario, property, &claim)
        };
        args.ci.report(&label_results([vec![result], accepted].concat(), &self.notes))?;
        inconclusive.map_or(Ok(()), |_| Err(Failure::Status(3)))
    }
}

/// Locates the result at the role of the first fault's target, because the finding's own file is
/// not in the pull request.
fn ci_result(
    target: &FuzzTarget,
    scenario: &Scenario,
    (found, stored): (&FailingRun, &Stored),
) -> TestResult {
    let faults = stored.record.faults.iter().filter(|fault| fault.kind != Kind::Supervise.name());
    let targets = faults.flat_map(|fault| fault.target.split(' '));
    let placed = |name| scenario.topology.processes.iter().find(|placed| placed.name == name);
    let roles: Vec<&str> = targets.filter_map(placed).map(|placed| &*placed.role).collect();
    let (file, line) = locations::of_roles(&roles, &target.file, &target.vocabulary);
    TestResult {
        name: found.violation.property.to_string(),
        file,
        line,
        property: Some(found.violation.property.to_string()),
        claim: hadr_report::fuzz::text::with_caveat(&stored.message, stored.coincidence),
        reproduce: replay_command(&stored.path),
        fingerprint: hadr_report::run::json::hex(stored.record.history_digest),
    }
}
