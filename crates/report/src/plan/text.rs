//! The plan on one screen.

use std::path::Path;

use hadr_campaign::assessment::TargetVerdict;
use hadr_campaign::internal::Basis;
use hadr_campaign::recovery::{FailureClass, FigureKind};
use hadr_plan::outcome::{
    ApplicationPlan, DisasterResult, Measured, Outcome, Plan, Status, Unfinished,
};
use hadr_text::{clipped, paragraph};

use super::wording::{PLAIN, number};
use super::{PAGE_FILE, RUNBOOK_FILE, Report, SCENARIO_FOLDER};
use crate::compare::decision::grouped;
use crate::compare::figures::{exact, figure, time};
use crate::format::columns::table;
use crate::format::group_by;
use crate::format::paint::{Ink, Paint};
use crate::notes::{self, NoteStyle};
use crate::run::text::TextOptions;

/// The report has those that do not fit.
const APPLICATIONS_MAX: usize = 6;
const ITEMS_MAX: usize = 4;
const NAME_CHARS_MAX: usize = 18;

struct Screen<'a> {
    outcome: &'a Outcome,
    paint: Paint,
    text: String,
}

pub fn screen(
    report: &Report<'_>,
    folder: &Path,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let outcome = report.outcome;
    let mut screen = Screen { outcome, paint, text: String::new() };
    screen.answer();
    if let Some(plan) = report.shown() {
        screen.build(plan);
        screen.figures(plan);
        let style = NoteStyle::with_page(paint, plan.applications.len(), details);
        screen.text += &notes::screen(&report.notes, style);
    }
    if let Some(plan) = outcome.plan.as_ref().filter(|_| outcome.unfinished.is_none()) {
        let first = plan.costliest_targets.first().map(|saving| PLAIN.saving(saving, outcome));
        let none = "No application's target raises the cost by itself.".to_owned();
        screen.section("Costliest target", [first.unwrap_or(none)].into_iter());
    }

    let files = match report.shown() {
        Some(_) => format!(", {RUNBOOK_FILE} and {SCENARIO_FOLDER}/"),
        None => String::new(),
    };
    format!(
        "{}\nreport: {}/{PAGE_FILE}{files}\nreproduce: {}",
        screen.text,
        folder.display(),
        report.reproduce
    )
}

/// The cost and the protections of an interim plan, on one line.
pub fn interim_headline(outcome: &Outcome) -> Option<String> {
    let plan = outcome.plan.as_ref()?;
    let shown = plan.applications.iter().take(APPLICATIONS_MAX).map(|application| {
        format!("{}: {}", clipped(&application.name, NAME_CHARS_MAX), application.protection.name())
    });
    let mut protections = Vec::from_iter(shown);
    let hidden = plan.applications.len() - protections.len();
    protections.extend((0 < hidden).then(|| format!("{hidden} more")));
    let cost = PLAIN.money(plan.annual_cost, outcome);
    Some(format!(
        "Provisional: The cheapest plan costs {cost} a year ({}).",
        protections.join(", ")
    ))
}

/// The percentages that are simulated, computed and assumed.
fn basis(measured: &Measured) -> String {
    let parts = [Basis::Simulated, Basis::Computed, Basis::Assumed]
        .map(|it| u128::from(measured.time_of(it).0.as_nanos()));
    let total: u128 = parts.iter().sum();
    let share = |part: u128| match (200 * part + total) / (2 * total) {
        0 if 0 < part => "<1".to_owned(),
        100 if part < total => "99".to_owned(),
        percent => percent.to_string(),
    };
    match total {
        0 if measured.figure.s.is_some() => "100/0/0".to_owned(),
        0 => String::new(),
        _ => parts.map(share).join("/"),
    }
}

/// The worst figures among the classes that have the same targets.
pub(super) fn worst_by_targets(
    application: &ApplicationPlan,
) -> Vec<(Vec<FailureClass>, [&Measured; 2])> {
    let targets = |result: &DisasterResult| {
        (result.rto.target_s, result.rpo.target_s, result.class == FailureClass::Logical)
    };
    let has_target = |it: &&DisasterResult| it.rto.target_s.or(it.rpo.target_s).is_some();
    let groups = group_by(application.results.iter().filter(has_target), |it| targets(it));
    Vec::from_iter(groups.into_iter().map(|group| {
        let mut classes = Vec::new();
        let mut worst = [&group[0].rto, &group[0].rpo];
        for result in group {
            let own = [&result.rto, &result.rpo];
            classes.extend((!classes.contains(&result.class)).then_some(result.class));
            worst = [0, 1].map(|at| std::cmp::max_by_key(worst[at], own[at], |it| it.figure));
        }
        (classes, worst)
    }))
}

impl Screen<'_> {
    fn line(&mut self, ink: Option<Ink>, prefix: &str, text: &str) {
        for line in paragraph(prefix, text).lines() {
            self.text += &ink.map_or_else(|| line.to_owned(), |ink| self.paint.with(ink, line));
            self.text.push('\n');
        }
    }

    fn section(&mut self, heading: &str, items: impl ExactSizeIterator<Item = String>) {
        let shown = if items.len() <= ITEMS_MAX + 1 { items.len() } else { ITEMS_MAX };
        let hidden = items.len() - shown;
        if 0 < items.len() {
            self.text.push('\n');
            self.line(Some(Ink::Strong), "", heading);
        }
        items.take(shown).for_each(|item| self.line(None, "  ", &item));
        if 0 < hidden {
            self.line(Some(Ink::Faint), "  ", &format!("The report has {hidden} more."));
        }
    }

    /// A sentence of the catalogue, which the page shows too.
    fn say(&mut self, ink: Option<Ink>, key: &str, values: &[(&str, &str)]) {
        self.line(ink, "", &PLAIN.say(key, values));
    }

    fn answer(&mut self) {
        let outcome = self.outcome;
        match (&outcome.plan, outcome.status) {
            (Some(plan), _) => self.confirmation(plan),
            (None, Status::Undecided) => {
                self.say(Some(Ink::Doubt), "undecided", &[]);
                self.open_options();
            }
            (None, Status::Infeasible | Status::Planned) => {
                let key = if outcome.is_firm { "infeasible" } else { "infeasible-provisionally" };
                self.say(Some(Ink::Bad), key, &[]);
                self.section("Targets in conflict", PLAIN.conflict_paragraphs(outcome).into_iter());
            }
        }
        if let Some(plan) = &outcome.closest_plan {
            self.text.push('\n');
            let cost = PLAIN.money(plan.annual_cost, outcome);
            self.line(
                Some(Ink::Strong),
                "",
                &format!("Closest plan: {cost} a year (provisional). It needs these targets:"),
            );
            self.line(None, "  ", &PLAIN.limits(&plan.relaxed_targets).join("; "));
        }
    }

    fn confirmation(&mut self, plan: &Plan) {
        let outcome = self.outcome;
        let cost = PLAIN.money(plan.annual_cost, outcome);
        self.say(Some(Ink::Good), "cheapest-searched", &[("cost", &cost)]);
        let confidence = outcome.search.confidence;
        let [share, level] = [confidence.share_percent(), confidence.level_percent()].map(number);
        let runs = plan.applications.iter().flat_map(|it| &it.results).map(|it| it.runs).min();
        let doubt = Some(Ink::Doubt);
        match runs {
            _ if outcome.unfinished == Some(Unfinished::Confirmation) => {
                self.say(doubt, "screened-only", &[]);
            }
            _ if outcome.unfinished.is_some() => self.say(doubt, "targets-not-priced", &[]),
            None => self.say(doubt, "nothing-tested", &[]),
            Some(_) if plan.verdict == TargetVerdict::Met => {
                self.say(None, "confirmed-fresh", &[("share", &share), ("level", &level)]);
            }
            Some(runs) => self.say(doubt, "too-few-runs", &[("runs", &runs.to_string())]),
        }

        let cheaper = outcome.search.least_possible_cost.filter(|it| *it < plan.annual_cost);
        if let Some(cost) = cheaper {
            self.say(doubt, "cheaper-possible", &[("cost", &PLAIN.money(cost, outcome))]);
            self.open_options();
        } else if !outcome.search.is_complete {
            self.say(doubt, "search-incomplete", &[]);
        } else if outcome.unfinished.is_none()
            && !outcome.is_firm
            && plan.verdict == TargetVerdict::Met
        {
            self.say(doubt, "rejected-provisionally", &[]);
        }
    }

    fn open_options(&mut self) {
        let open = self.outcome.rejected.iter().filter(|it| it.verdict != TargetVerdict::Missed);
        let open = Vec::from_iter(open);
        self.section(
            "Options that the runs cannot decide",
            open.iter().map(|it| PLAIN.rejection(it)),
        );
        if open.iter().any(|it| it.verdict.is_provisional()) {
            self.line(None, "  ", &PLAIN.say("more-runs", &[]));
        } else if open.is_empty() {
            self.say(None, "search-limit", &[]);
        }
    }

    fn build(&mut self, plan: &Plan) {
        let shown = plan.applications.iter().take(APPLICATIONS_MAX);
        let mut rows = Vec::from_iter(shown.map(|it| {
            (clipped(&it.name, NAME_CHARS_MAX), it.annual_cost, PLAIN.build(it).join("; "))
        }));
        if let rest @ [_, ..] = &plan.applications[rows.len()..] {
            let cost = rest.iter().map(|it| it.annual_cost).sum();
            rows.push((format!("{} more", rest.len()), cost, "see the report".to_owned()));
        }
        let replaced = plan.required_settings.iter().filter(|it| it.replaces_own).count();
        let mut settings =
            format!(" The runbook lists {} required settings", plan.required_settings.len());
        settings += &if replaced == 0 {
            ".".to_owned()
        } else {
            format!(", replacing {replaced} of yours.")
        };
        rows.push((
            "shared".to_owned(),
            plan.shared_cost,
            PLAIN.shared(plan).join("; ") + "." + &settings,
        ));

        let heading = format!("{} a year", self.outcome.currency);
        let names = rows.iter().map(|row| row.0.chars().count()).max().unwrap_or(0);
        let costs = grouped(plan.annual_cost).chars().count().max(heading.chars().count());
        self.text.push('\n');
        self.line(
            Some(Ink::Strong),
            &format!("{:names$}  {heading:>costs$}  ", ""),
            "What to build",
        );
        for (name, cost, text) in rows {
            self.line(None, &format!("{name:names$}  {:>costs$}  ", grouped(cost)), &text);
        }
    }

    fn figures(&mut self, plan: &Plan) {
        let header = ["", "failures", "RTO", "target", "basis*", "RPO", "target", "basis*"];
        let (mut rows, mut latencies) = (vec![Vec::from(header.map(String::from))], Vec::new());
        for application in plan.applications.iter().take(APPLICATIONS_MAX) {
            let mut name = clipped(&application.name, NAME_CHARS_MAX);
            for (classes, worst) in worst_by_targets(application) {
                let mut row = vec![std::mem::take(&mut name), PLAIN.classes(&classes)];
                row.extend(worst.iter().flat_map(|it| {
                    let shares = if it.figure.kind == FigureKind::NoWrites {
                        String::new()
                    } else {
                        basis(it)
                    };
                    [figure(it.figure), it.target_s.map_or("any".to_owned(), exact), shares]
                }));
                rows.push(row);
            }
            latencies.extend(application.write_latency.iter().map(|it| {
                let unit = if it.service == "hdfs-write" { " a file" } else { "" };
                let target = it.target_s.map(|it| format!(" (target {})", exact(it)));
                format!(
                    "{} {}{unit}{}",
                    application.name,
                    time(it.p99_s),
                    target.unwrap_or_default()
                )
            }));
        }

        self.text.push('\n');
        if 1 < rows.len() {
            let text = table(&rows);
            let (header, body) = text.split_once('\n').unwrap_or_default();
            self.text += &format!("{}\n{body}", self.paint.with(Ink::Strong, header));
            let share = number(self.outcome.search.confidence.share_percent());
            let note = format!(
                "* Per cent simulated/computed/assumed. Figures are the p{share} of the worst \
                 disaster."
            );
            self.line(Some(Ink::Faint), "", &note);
        }
        if !latencies.is_empty() {
            self.line(None, "", &format!("Simulated p99 of writes: {}.", latencies.join(", ")));
        }
    }
}
