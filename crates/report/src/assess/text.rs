//! The assessment on one screen. Lists are shortened until it fits; the page has them in full.

use std::cmp::Reverse;
use std::path::Path;

use hadr_assess::ClusterAssessment;
use hadr_assess::outcome::Outcome;
use hadr_campaign::recovery::FigureKind;
use hadr_check::Severity;
use hadr_text::{WIDTH, clipped, paragraph};

use super::wording::{self, counted};
use super::{dr, leftovers, placement};
use crate::check::text::label;
use crate::compare::figures::{figure, level};
use crate::format::columns::table;
use crate::format::paint::{Ink, Paint};
use crate::notes::{self, NoteStyle};
use crate::run::text::TextOptions;

/// Without the DR designs.
const LINES: usize = 42;

/// The length of each list.
#[derive(Clone, Copy)]
struct Limits {
    racks: usize,
    risks: usize,
    failures: usize,
    edits: usize,
    notes: usize,
}

const SHORTEST: Limits = Limits { racks: 2, risks: 2, failures: 5, edits: 3, notes: 1 };
/// Lists are lengthened in this order, again and again, while the text fits.
const GROWTH: [fn(&mut Limits); 5] = [
    |limits| limits.failures += 1,
    |limits| limits.edits += 1,
    |limits| limits.risks += 1,
    |limits| limits.racks = (limits.racks + 1).min(5),
    |limits| limits.notes = (limits.notes + 1).min(3),
];

struct Screen<'a> {
    assessment: &'a ClusterAssessment<'a>,
    limits: Limits,
    paint: Paint,
    lines: Vec<String>,
}

pub fn screen(
    assessment: &ClusterAssessment<'_>,
    out: &Path,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let racks = &placement::racks(assessment);
    let render = |limits| {
        let mut screen = Screen { assessment, limits, paint, lines: Vec::new() };
        screen.footer(out, false);
        let footer_lines = std::mem::take(&mut screen.lines).len();
        screen.wrap(Some(Ink::Strong), "", &wording::headline(assessment));
        screen.cluster(racks);
        screen.risks();
        screen.failures();
        screen.changes();
        (screen, footer_lines)
    };
    let (mut screen, footer_lines) = render(SHORTEST);
    for grow in GROWTH.repeat(LINES / 2) {
        let mut limits = screen.limits;
        grow(&mut limits);
        let (longer, _) = render(limits);
        if longer.lines.len() + footer_lines <= LINES {
            screen = longer;
        }
    }
    screen.dr();
    screen.footer(out, details);
    screen.lines.join("\n")
}

/// The first paragraph of the screen, on one line.
pub fn headline(assessment: &ClusterAssessment<'_>) -> String {
    wording::headline(assessment)
}

fn change(before: String, after: Option<String>) -> String {
    after.filter(|after| *after != before).map_or(before.clone(), |to| format!("{before} → {to}"))
}

impl Screen<'_> {
    fn line(&mut self, ink: Option<Ink>, text: &str) {
        let text = clipped(text, WIDTH);
        self.lines.push(ink.map_or(text.clone(), |ink| self.paint.with(ink, &text)));
    }

    fn wrap(&mut self, ink: Option<Ink>, prefix: &str, text: &str) {
        let text = paragraph(prefix, &text.replace(char::is_control, " "));
        text.lines().for_each(|line| self.line(ink, line));
    }

    fn heading(&mut self, text: &str) {
        self.line(None, "");
        self.line(Some(Ink::Strong), text);
    }

    fn table(&mut self, rows: &[Vec<String>]) {
        table(rows).lines().for_each(|line| self.line(None, &format!("  {line}")));
    }

    fn cluster(&mut self, racks: &[placement::RackView<'_>]) {
        let impacts = &self.assessment.impacts;
        let hosts = racks.iter().flat_map(|rack| &rack.groups).map(|group| group.hosts.len()).sum();
        self.heading(&format!(
            "1. Your cluster: {} in {}{}",
            counted(hosts, "host", "hosts"),
            counted(racks.len(), "rack", "racks"),
            shown(self.limits.racks, racks.len()),
        ));
        let racks = &racks[..racks.len().min(self.limits.racks)];
        let width = racks.iter().map(|rack| rack.name.chars().count().min(24)).max().unwrap_or(0);
        for rack in racks {
            let hosts = Vec::from_iter(rack.groups.iter().map(|group| match group.hosts.len() {
                1 => format!("[{}]", group.roles.join(", ")),
                count => format!("{count}×[{}]", group.roles.join(", ")),
            }));
            self.wrap(None, &format!("  {:width$} ── ", clipped(rack.name, 24)), &hosts.join(" "));
        }
        let points = wording::single_points(impacts, 2);
        if points.is_empty() {
            self.wrap(None, "  ", &wording::no_single_point(self.assessment));
        }
        for (number, point) in (1..=self.limits.notes).zip(&points) {
            let is_cut = number == self.limits.notes && number < points.len();
            let more = if is_cut { " (more in the report)" } else { "" };
            self.wrap(Some(Ink::Bad), "  ! ", &format!("{point}{more}"));
        }
    }

    fn risks(&mut self) {
        let findings = hadr_check::internal::mistakes(&self.assessment.risks.findings).into_iter();
        let (notes, risks): (Vec<_>, Vec<_>) =
            findings.partition(|mistake| mistake.finding.rule.severity == Severity::Note);
        let none = if risks.is_empty() { ": none found" } else { "" };
        self.heading(&format!("2. Risks{none}{}", shown(self.limits.risks, risks.len())));
        for mistake in risks.iter().take(self.limits.risks) {
            let risk = mistake.finding;
            let (severity, file) = (risk.rule.severity, wording::short_location(mistake));
            let ink = if severity == Severity::Lethal { Ink::Bad } else { Ink::Doubt };
            self.line(Some(ink), &format!("  {:9}{file}: {}", label(severity), risk.rule.title));
            let indent = " ".repeat(11);
            match risk.drill.as_ref().zip(risk.proof.as_ref()) {
                Some((drill, proof)) => {
                    let result = proof.as_written.what.replace(", when the run ends", "");
                    self.wrap(None, &indent, &format!("if {}: {result}", drill.injury));
                }
                None => {
                    let text = format!("not simulated: {}", risk.consequence);
                    self.wrap(None, &indent, &clipped(&text, 165));
                }
            }
        }
        if !notes.is_empty() {
            let titles = Vec::from_iter(notes.iter().map(|note| note.finding.rule.title));
            self.line(
                Some(Ink::Faint),
                &format!("  notes    {} in the report, such as: {}", titles.len(), titles[0]),
            );
        }
    }

    fn failures(&mut self) {
        let ClusterAssessment { failures, outcomes, advice, targets, .. } = self.assessment;
        let arrow = if advice.after.is_empty() { "" } else { ", now → with the changes" };
        let statistic = wording::statistic(self.assessment);
        let part = shown(self.limits.failures, failures.len());
        self.heading(&format!("3. Failures: {statistic}{arrow}{part}"));
        let mut order = Vec::from_iter(0..failures.len());
        order.sort_by_key(|at| {
            let outcome = &outcomes[*at];
            Reverse((
                outcome.meets(targets) != Some(true),
                outcome.loses_data(),
                outcome.split_brain_grade.is_harmful(),
                outcome.headline.rto,
            ))
        });
        let header = ["", "median", "RTO", "RPO", "split brain", "target", "slowest"];
        let mut rows = vec![Vec::from(header.map(String::from))];
        for at in order.into_iter().take(self.limits.failures) {
            let (now, after) = (&outcomes[at], advice.after.get(at));
            let both = |cell: &dyn Fn(&Outcome) -> String| change(cell(now), after.map(cell));
            let mut row = vec![clipped(&failures[at].name, 24), figure(now.headline_median)];
            row.extend([0, 1, 2].map(|at| both(&|one| wording::figures(one)[at].clone())));
            row.push(both(&|outcome| {
                wording::target_verdict(outcome, targets).unwrap_or("-").to_string()
            }));
            row.push(match after {
                _ if now.headline.rto.kind == FigureKind::Below => String::new(),
                Some(after)
                    if now.headline.rto == after.headline.rto
                        && now.headline.is_slower_than(&after.headline) =>
                {
                    let others =
                        both(&|one| one.headline.unaided_rto.map(figure).unwrap_or_default());
                    format!("{}; others {others}", now.headline.rto_service)
                }
                _ if now.partial_outage => format!("part of {}", now.headline.rto_service),
                _ => now.headline.rto_service.clone(),
            });
            rows.push(row);
        }
        if !targets.are_set() {
            rows.iter_mut().for_each(|row| drop(row.remove(5)));
        }
        if table(&rows).lines().any(|line| WIDTH < line.chars().count() + 2) {
            rows.iter_mut().for_each(|row| drop(row.pop()));
        }
        if table(&rows).lines().any(|line| WIDTH < line.chars().count() + 2) {
            rows.iter_mut().for_each(|row| drop(row.remove(1)));
        }
        self.table(&rows);
        self.line(Some(Ink::Faint), &level(targets));
        if outcomes.iter().chain(&advice.after).any(wording::is_repair_assumed) {
            self.line(Some(Ink::Faint), &format!("  {}", wording::repair_note(self.assessment)));
        }
        self.failure_notes();
    }

    /// The first failure that is unknown or stays down, and the most degraded ones.
    fn failure_notes(&mut self) {
        let ClusterAssessment { failures, outcomes, targets, .. } = self.assessment;
        let all = || failures.iter().map(|failure| &failure.name).zip(outcomes);
        let unknown = all().filter_map(|(name, outcome)| {
            Some(format!("{name}: {}", outcome.unknown_because(targets)?))
        });
        let waiting = all().filter(|(_, outcome)| wording::is_repair_assumed(outcome));
        let waiting = waiting.filter_map(|(name, outcome)| {
            Some(format!("{name}: {}", outcome.waiting_for.first()?))
        });
        for (prefix, notes) in
            [("  unknown: ", Vec::from_iter(unknown)), ("  waiting: ", waiting.collect())]
        {
            if let [first, others @ ..] = &notes[..] {
                let more =
                    (!others.is_empty()).then(|| format!(" (+{} in the report)", others.len()));
                self.wrap(
                    Some(Ink::Doubt),
                    prefix,
                    &format!("{first}{}", more.unwrap_or_default()),
                );
            }
        }

        // A failure without an outage comes first, because its row shows no harm.
        let mut degraded = Vec::from_iter(all().filter_map(|(name, outcome)| {
            Some((outcome.headline_median.kind, name, outcome.degradation.as_ref()?))
        }));
        degraded.sort_by_key(|(kind, _, found)| (*kind, Reverse(found.weight())));
        for (_, name, found) in degraded.into_iter().take(self.limits.notes.min(2)) {
            self.wrap(None, "  degraded: ", &format!("{name}: {}", wording::degraded(found)));
        }
    }

    fn changes(&mut self) {
        let advice = &self.assessment.advice;
        let edits = Vec::from_iter(advice.changes.iter().flat_map(|change| &change.edits));
        if edits.is_empty() {
            self.heading("4. What to change");
            self.wrap(None, "  ", &wording::no_changes(self.assessment));
        } else {
            let part = shown(self.limits.edits, edits.len());
            let evidence = wording::advice_evidence(self.assessment);
            self.heading(&format!("4. What to change, {evidence}{part}"));
        }
        self.table(&Vec::from_iter(edits.iter().take(self.limits.edits).map(|edit| {
            let from = if edit.from.is_empty() { "unset" } else { &edit.from };
            let values = format!("{from} → {}", edit.to).replace('\n', " + ");
            vec![edit.file.name.to_string(), edit.key.clone(), values]
        })));
        self.manual_steps();
        if let Some(cost) = wording::pause_cost(self.assessment) {
            self.wrap(None, "  price:   ", &cost);
        }
        if !advice.trades.is_empty() {
            self.wrap(Some(Ink::Bad), "  trade:   ", &advice.trades.join("; "));
        }
        let fixes = advice.changes.iter().filter(|change| change.fixes.is_some());
        let mut cautions = Vec::from_iter(fixes.filter_map(|change| change.caution));
        cautions.dedup();
        cautions.extend(advice.side_effects.iter().map(String::as_str));
        if !cautions.is_empty() {
            self.wrap(Some(Ink::Doubt), "  caution: ", &cautions.join("; "));
        }
        if let Some(text) = wording::remaining(self.assessment) {
            self.wrap(None, "  ", &text);
        }
    }

    /// What the user has to do besides pasting.
    fn manual_steps(&mut self) {
        let fixes = leftovers::manual_fixes(self.assessment);
        for (number, fix) in (1..=self.limits.risks).zip(&fixes) {
            // A line break can be a part of the value.
            let mut lines = Vec::from_iter(fix.fix.lines().map(|line| clipped(line.trim(), 240)));
            lines.extend(fix.trade.map(|trade| format!("Left out as a trade: {trade}.")));
            if number == self.limits.risks && number < fixes.len() {
                lines.push(format!("(+{} in the report)", fixes.len() - number));
            }
            let Some((first, others)) = lines.split_first() else { continue };
            self.wrap(Some(Ink::Bad), "  by hand: ", &format!("{}: {first}", fix.id));
            others.iter().for_each(|line| self.wrap(Some(Ink::Bad), &" ".repeat(11), line));
        }
        let rollout = &self.assessment.advice.rollout;
        if !rollout.limits.is_empty() {
            let limits = Vec::from_iter(rollout.limits.iter().map(|limit| limit.text));
            self.wrap(Some(Ink::Doubt), "  note:    ", &limits.join("; "));
        }
        if !rollout.restarts.is_empty() {
            let daemons = Vec::from_iter(rollout.restarts.iter().map(|step| step.daemons));
            let order = " (servers one at a time, the active last)";
            let order = if rollout.restarts_servers() { order } else { "" };
            self.wrap(None, "  restart: ", &(daemons.join(", then ") + order));
        }
    }

    fn dr(&mut self) {
        let Some(study) = &self.assessment.dr else { return };
        self.heading(&format!("5. DR designs: {}", dr::inputs(study)));
        let mut rows = dr::table(study);
        rows.iter_mut().for_each(|row| row[0] = clipped(&row[0], 22));
        self.table(&rows);
        self.wrap(None, "  ", &dr::conclusion(study));
    }

    fn footer(&mut self, out: &Path, details: bool) {
        let ClusterAssessment { notes, advice, .. } = self.assessment;
        // A note that names no design concerns the cluster, so the DR designs are always named.
        let style = NoteStyle::with_page(self.paint, usize::MAX, details);
        self.lines.extend(notes::screen(notes, style).lines().map(str::to_owned));
        self.line(None, "");
        // Paths and commands are never shortened, so that they can be copied.
        let fragments =
            if advice.changes.is_empty() { "" } else { " (fragments to paste: changes/)" };
        self.lines.push(format!("report: {}{fragments}", out.join("report.html").display()));
        self.lines.push(format!("reproduce: {}", self.assessment.reproduce));
    }
}

fn shown(limit: usize, count: usize) -> String {
    if count <= limit { String::new() } else { format!(" ({limit} of {count} shown)") }
}
