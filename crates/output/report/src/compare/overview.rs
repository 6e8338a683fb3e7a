//! Overview tables of a comparison: designs by disasters for each service, or disasters by services
//! for a single design.
//!
//! Each RTO carries flags such as data loss, because a design that diverges may also have the
//! shortest outage.

use hadr_campaign::assessment::Assessment;
use hadr_campaign::summary::{CellSummary, Rto, RtoSummary, ServiceSummary, Summary};
use hadr_campaign::{Grade, RtoLevel};
use hadr_core::engine::time::SimDuration;

use super::annotate;
use super::table::{ObservedGrade, rto_text, worst_grade};
use crate::format::paint::Ink;

/// The text of a cell without an outage.
pub const NO_OUTAGE: &str = "no outage";
/// The minimum number of uneventful rows worth collapsing.
const QUIET_MIN: usize = 3;

/// One overview table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    /// The service's name, or the design's if there is only one.
    pub title: String,
    /// The heading of the row labels.
    pub corner: &'static str,
    /// The disasters in plan order, or the services for a single design.
    pub columns: Vec<String>,
    /// Each row's label and one cell per column.
    pub rows: Vec<(String, Vec<OverviewCell>)>,
}

/// One design under one disaster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OverviewCell {
    /// The median RTO, or the maximum if there are too few runs.
    pub value: String,
    /// Problems that the RTO does not show.
    pub flags: Vec<Flag>,
    /// Nothing was run.
    pub lacking: bool,
}

impl Overview {
    /// Swaps rows and columns, to fit a wide table on a page.
    #[must_use]
    pub fn transposed(self) -> Overview {
        let Overview { title, corner, columns, rows } = self;
        let names = rows.iter().map(|(name, _)| name.clone()).collect();
        let mut lines: Vec<(String, Vec<OverviewCell>)> =
            columns.into_iter().map(|name| (name, Vec::new())).collect();
        for (_, entries) in rows {
            lines
                .iter_mut()
                .zip(entries)
                .for_each(|((_, line), overview_cell)| line.push(overview_cell));
        }
        let corner = if corner == "design" { "disaster" } else { "design" };
        Overview { title, corner, columns: names, rows: lines }
    }

    /// Removes the rows that contain only `uneventful`, if there are enough of them, and returns
    /// their labels.
    pub fn take_quiet(&mut self, uneventful: &str) -> Vec<String> {
        let is_uneventful =
            |cell: &OverviewCell| cell.lacking || cell.value == uneventful && cell.flags.is_empty();
        let is_quiet = |(_, row): &(String, Vec<OverviewCell>)| {
            row.iter().all(is_uneventful) && row.iter().any(|cell| !cell.lacking)
        };
        let quiet = self.rows.iter().filter(|row| is_quiet(row)).count();
        if !(QUIET_MIN..self.rows.len()).contains(&quiet) {
            return Vec::new();
        }
        self.rows.extract_if(.., |row| is_quiet(row)).map(|(name, _)| name).collect()
    }
}

/// A problem that occurred in some runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flag {
    /// For example `divergence 7/60`, or just `divergence` if all runs had it.
    pub text: String,
    /// The style that shows its severity.
    pub ink: Ink,
}

/// A [`Flag`] before it is worded.
pub(super) struct Problem {
    pub(super) name: String,
    /// The runs that had it, and all runs. `None` if every run had it.
    pub(super) share: Option<(u64, u64)>,
    pub(super) ink: Ink,
}

impl Problem {
    fn always(name: &str, ink: Ink) -> Problem {
        Problem { name: name.to_owned(), share: None, ink }
    }

    /// `None` if no run had it.
    pub(super) fn counted(name: &str, (events, of): (u64, u64), ink: Ink) -> Option<Problem> {
        let share = (events != of).then_some((events, of));
        (0 < events).then(|| Problem { share, ..Problem::always(name, ink) })
    }

    /// Like [`Problem::flag`], with the runs in words: `divergence in 7 of 60`.
    fn flag_in_words(self) -> Flag {
        let Problem { name, share, ink } = self;
        let counted = share.map(|(events, of)| format!("{name} in {events} of {of}"));
        Flag { text: counted.unwrap_or(name), ink }
    }

    fn flag(self) -> Flag {
        let Problem { name, share, ink } = self;
        let counted = share.map(|(events, of)| format!("{name} {events}/{of}"));
        Flag { text: counted.unwrap_or(name), ink }
    }
}

/// An [`OverviewCell`] before its flags are worded.
#[derive(Default)]
pub(super) struct CellResult {
    pub(super) value: String,
    pub(super) problems: Vec<Problem>,
    lacking: bool,
}

/// Returns the problems of a service. The last argument says whether a loss is within the RPO
/// target.
type ProblemsOf = fn(&CellSummary, &ServiceSummary, RtoLevel, bool) -> Vec<Problem>;

/// The overview of each service, at the level of the targets if there is an assessment.
pub(super) fn overviews(summary: &Summary, assessment: Option<&Assessment>) -> Vec<Overview> {
    let level = assessment.map_or(RtoLevel::FullRecovery, |all| all.targets.level());
    let flag = if assessment.is_some() { Problem::flag_in_words } else { Problem::flag };
    let entry = |cell: &CellSummary, service: &str, problems: ProblemsOf| {
        let assessed = assessment.and_then(|all| annotate::find(all, cell));
        let accepts_loss = assessed.is_some_and(|assessed| assessed.loss_within_target);
        let mut entry =
            cell_result(cell, service, level, |one| problems(cell, one, level, accepts_loss));
        if let Some((all, assessed)) = assessment.zip(assessed) {
            annotate::headline(&mut entry, cell, all, assessed, service);
        }
        let CellResult { value, problems, lacking } = entry;
        OverviewCell { value, flags: problems.into_iter().map(flag).collect(), lacking }
    };

    let mut services: Vec<&str> = Vec::new();
    let (mut designs, mut disasters): (Vec<&str>, Vec<&str>) = (Vec::new(), Vec::new());
    let add = |names: &mut Vec<_>, name| {
        if !names.contains(&name) {
            names.push(name);
        }
    };
    for cell in &summary.cells {
        add(&mut designs, cell.architecture.as_str());
        add(&mut disasters, cell.disaster.as_str());
        cell.services.iter().for_each(|service| add(&mut services, service.name.as_str()));
    }
    let cell_at = |design: &str, disaster: &str, service: &str| {
        let matches =
            |cell: &&CellSummary| (&*cell.architecture, &*cell.disaster) == (design, disaster);
        let cell = summary.cells.iter().find(matches);
        cell.map_or_else(OverviewCell::default, |cell| entry(cell, service, problems_and_window))
    };
    let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    if let (&[design], [_, _, ..]) = (&designs[..], &services[..]) {
        let row = |cell: &CellSummary| {
            let problems_of: ProblemsOf = |cell, service, level, accepts_loss| {
                service_problems(cell, service, level, accepts_loss).into_iter().flatten().collect()
            };
            let mut cells: Vec<OverviewCell> =
                services.iter().map(|service| entry(cell, service, problems_of)).collect();
            let split_brain =
                worst_grade(cell, None).and_then(|seen| split_brain_problem(&seen, &seen.title()));
            let split_brain = split_brain.map_or("none".to_owned(), |problem| flag(problem).text);
            cells.push(OverviewCell { value: split_brain, ..OverviewCell::default() });
            (cell.disaster.clone(), cells)
        };
        let columns = services.iter().chain(&["split brain"]);
        return vec![Overview {
            title: design.to_owned(),
            corner: "disaster",
            columns: columns.map(|name| (*name).to_owned()).collect(),
            rows: summary.cells.iter().map(row).collect(),
        }];
    }
    let service_table = |service: &&str| {
        let row = |design: &&str| {
            let cells = disasters.iter().map(|disaster| cell_at(design, disaster, service));
            ((*design).to_owned(), cells.collect())
        };
        Overview {
            title: (*service).to_owned(),
            corner: "design",
            columns: owned(&disasters),
            rows: designs.iter().map(row).collect(),
        }
    };
    services.iter().map(service_table).collect()
}

/// The inapplicable disasters, grouped by reason.
pub fn not_applicable(summary: &Summary) -> Vec<(&str, Vec<&str>)> {
    let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
    for cell in &summary.cells {
        let Some(reason) = cell.not_applicable.as_deref() else { continue };
        match reasons.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, disasters)) if disasters.contains(&&*cell.disaster) => {}
            Some((_, disasters)) => disasters.push(&cell.disaster),
            None => reasons.push((reason, vec![&cell.disaster])),
        }
    }
    reasons
}

pub(super) fn cell_result(
    cell: &CellSummary,
    service: &str,
    level: RtoLevel,
    problems: impl Fn(&ServiceSummary) -> Vec<Problem>,
) -> CellResult {
    let Some(service) = cell.services.iter().find(|one| one.name == service) else {
        return CellResult { value: "n/a".into(), lacking: true, problems: Vec::new() };
    };
    let recovery @ RtoSummary { rto, noticed, .. } = &service.recovery[level];
    let seen = rto.p50.as_ref().map(|p50| p50.at);
    let mut problems = problems(service);
    let has_outage = !has_no_outage(recovery);
    if !has_outage && 0 < noticed.events {
        let share = Some((noticed.events, noticed.of));
        problems.insert(0, Problem { share, ..Problem::always("outage", Ink::Doubt) });
    }
    let value = match (seen, rto.max) {
        (Some(at), _) if has_outage => rto_text(at),
        (None, Some(Rto::LongerThan(_))) => match rto.sorted.first() {
            Some(least @ Rto::LongerThan(_)) => rto_text(*least),
            Some(Rto::Lasted(_)) | None => "?".to_owned(),
        },
        (None, Some(max)) if has_outage => format!("≤ {}", rto_text(max)),
        _ => NO_OUTAGE.to_owned(),
    };
    CellResult { value, problems, lacking: false }
}

/// Whether the median RTO is zero, or the maximum if there are too few runs.
pub(super) fn has_no_outage(RtoSummary { rto, .. }: &RtoSummary) -> bool {
    let shown = rto.p50.as_ref().map(|p50| p50.at).or(rto.max);
    shown.is_none_or(|rto| rto == Rto::Lasted(SimDuration::ZERO))
}

/// The flags to show next to a service's time to full recovery.
pub fn flags(cell: &CellSummary, service: &ServiceSummary) -> Vec<Flag> {
    problems(cell, service, RtoLevel::FullRecovery).into_iter().map(Problem::flag).collect()
}

pub(super) fn problems(
    cell: &CellSummary,
    service: &ServiceSummary,
    level: RtoLevel,
) -> Vec<Problem> {
    let split_brain = worst_grade(cell, Some(&service.name))
        .and_then(|seen| split_brain_problem(&seen, seen.name));
    in_order(service_problems(cell, service, level, false), [split_brain, None])
}

/// Like [`problems`], with the dual-active duration on a separate line to save width.
fn problems_and_window(
    cell: &CellSummary,
    service: &ServiceSummary,
    level: RtoLevel,
    accepts_loss: bool,
) -> Vec<Problem> {
    let seen = worst_grade(cell, Some(&service.name));
    let split_brain = seen.as_ref().and_then(|seen| split_brain_problem(seen, seen.name));
    let window = seen.and_then(|seen| seen.window);
    let window = window.map(|window| Problem::always(&format!("for {window}"), Ink::Doubt));
    in_order(service_problems(cell, service, level, accepts_loss), [split_brain, window])
}

/// Puts a split brain between the flags for availability and those for data.
fn in_order(service: [Option<Problem>; 6], split_brain: [Option<Problem>; 2]) -> Vec<Problem> {
    let [availability @ .., lost, partial_writes] = service;
    availability.into_iter().chain(split_brain).chain([lost, partial_writes]).flatten().collect()
}

fn service_problems(
    cell: &CellSummary,
    service: &ServiceSummary,
    level: RtoLevel,
    accepts_loss: bool,
) -> [Option<Problem>; 6] {
    let (loss, loss_ink) =
        if accepts_loss { ("loss within RPO", Ink::Faint) } else { ("data loss", Ink::Bad) };
    let RtoSummary { censored, noticed, .. } = service.recovery[level];
    // These two are inferred from outages. At the service level, the assessment has measured them.
    let inferred = |name, runs| {
        let problem = Problem::counted(name, (runs, service.runs), Ink::Doubt);
        problem.filter(|_| level == RtoLevel::FullRecovery)
    };
    [
        cell.has_no_injection().then(|| Problem::always("no valid injection", Ink::Doubt)),
        Problem::counted("not recovered", (censored, noticed.of), Ink::Bad),
        inferred("intermittent", service.fitful),
        inferred("partial outage", service.partial),
        Problem::counted(loss, (service.lost.events, service.lost.of), loss_ink),
        Problem::counted("partial writes", (service.halved, service.runs), Ink::Bad),
    ]
}

/// A split brain, if there was one.
fn split_brain_problem(seen: &ObservedGrade, name: &str) -> Option<Problem> {
    let ink = if seen.grade == Grade::DualActive { Ink::Doubt } else { Ink::Bad };
    let share = (seen.share.events, seen.share.of);
    Problem::counted(name, share, ink).filter(|_| seen.grade != Grade::None)
}

#[cfg(test)]
mod tests {
    use hadr_campaign::sample;
    use hadr_campaign::summary::summarize;

    use super::*;

    #[test]
    fn dual_active_shows_longest_window() {
        let mut comparison = sample::comparison(2);
        let mut title_of = |ms: [u64; 2]| {
            for (record, ms) in comparison.records[2].iter_mut().zip(ms) {
                let found = &mut record.split_brain[0].found;
                (found.first[1], found.first[2]) = (None, None);
                found.dual_active = SimDuration::from_millis(ms);
            }
            let cell = summarize(&comparison).cells.remove(2);
            worst_grade(&cell, None).map(|seen| seen.title())
        };
        assert_eq!(title_of([3, 999]).as_deref(), Some("dual active (< 1 s)"));
        assert_eq!(title_of([600_000, 3]).as_deref(), Some("dual active (10 min)"));
    }

    #[test]
    fn cell_flags_divergence_and_loss() {
        let overviews = overviews(&summarize(&sample::comparison(120)), None);
        let [Overview { columns, rows, .. }] = &overviews[..] else { panic!("one service") };
        assert_eq!(columns.len(), 2);
        let (design, entries) = &rows[2];
        let texts: Vec<_> = entries[0].flags.iter().map(|flag| flag.text.as_str()).collect();
        assert_eq!(design, "nfs-unfenced");
        assert_eq!(texts, ["divergence", "data loss", "partial writes"]);
        assert_eq!((entries[1].value.as_str(), entries[1].lacking), ("n/a", true));
    }

    #[test]
    fn flags_intermittent_and_partial_outages() {
        let flags = |unavailable, ack_gap, damaged| {
            let mut comparison = sample::comparison(10);
            let measure = &mut comparison.records[1][0].services[0].measure;
            measure.rto = Rto::Lasted(SimDuration::from_secs(1_000));
            measure.unavailable = SimDuration::from_secs(unavailable);
            (measure.ack_gap, measure.damaged) = (Some(SimDuration::from_secs(ack_gap)), damaged);
            let overview = overviews(&summarize(&comparison), None).remove(0);
            overview.rows[1].1[0].flags.iter().map(|flag| flag.text.clone()).collect::<String>()
        };
        assert_eq!(flags(5, 5, false), "intermittent 1/10", "a late relapse");
        assert_eq!(flags(999, 5, false), "partial outage 1/10", "one client hangs");
        assert_eq!([flags(999, 999, false), flags(0, 1, true)], ["", ""]);
    }

    #[test]
    fn uninjected_design_is_flagged_and_unpaired() {
        let mut comparison = sample::comparison(10);
        let pairs = summarize(&comparison).paired.len();
        comparison.records[1].iter_mut().for_each(sample::clear_faults);
        let summary = summarize(&comparison);
        let OverviewCell { value, flags, .. } = &overviews(&summary, None)[0].rows[1].1[0];
        assert_eq!([value, &flags[0].text], [NO_OUTAGE, "no valid injection"]);
        assert_eq!(summary.paired.len(), pairs - 1);
    }

    #[test]
    fn collapses_only_uneventful_rows() {
        let uneventful = OverviewCell { value: NO_OUTAGE.into(), ..OverviewCell::default() };
        let flags = vec![Flag { text: "data loss".into(), ink: Ink::Bad }];
        let (lossy, lacking) = (
            OverviewCell { flags, ..uneventful.clone() },
            OverviewCell { lacking: true, ..OverviewCell::default() },
        );
        let rows = [
            [&uneventful, &uneventful],
            [&uneventful, &lossy],
            [&lacking, &uneventful],
            [&lacking; 2],
            [&uneventful; 2],
        ];
        let rows = rows
            .iter()
            .zip('a'..)
            .map(|(row, name)| (name.to_string(), row.iter().copied().cloned().collect()));
        let mut all = overviews(&summarize(&sample::comparison(1)), None).remove(0);
        all.rows = rows.collect();
        assert_eq!(all.take_quiet(NO_OUTAGE), ["a", "c", "e"]);
        assert_eq!(all.rows.len(), 2);
    }
}
