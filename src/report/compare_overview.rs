//! Overview: every design under every disaster at a glance, one table a service; of a single
//! design, what each disaster costs each service.
//!
//! Here: what a cell says in three words, and what has to be said beside an RTO so that it misleads
//! nobody: a design that diverges may be the one whose clients notice least.
//! Never here: alignment, markup, intervals (the tables that follow have them).
//! Modelled on: the first slide of a design review.

use super::compare_table::{Seen, rto_text, worst_grade};
use super::paint::Ink;
use crate::campaign::level::level;
use crate::campaign::summary::{CellSummary, Rto, ServiceSummary, Summary};
use crate::engine::time::SimDuration;

/// Of a cell in which no run had an outage.
pub const UNNOTICED: &str = "no outage";
/// Fewer rows in which nothing happened stay in their table.
const QUIET_MIN: usize = 3;

/// One table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    /// The service that it is about, or the only design.
    pub title: String,
    /// What its rows are.
    pub corner: &'static str,
    /// Names of the disasters, in the order of the plan; of a single design, the services.
    pub columns: Vec<String>,
    /// A design's name, and a cell for each disaster; or a disaster's, and one for each service.
    pub rows: Vec<(String, Vec<Glance>)>,
}

/// One design under one disaster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Glance {
    /// The RTO of half of the runs, or the longest if there are too few.
    pub value: String,
    /// What went wrong beside it.
    pub flags: Vec<Flag>,
    /// Nothing was run.
    pub lacking: bool,
}

impl Overview {
    /// Columns for rows: a page is longer than it is wide.
    #[must_use]
    pub fn turned(self) -> Overview {
        let Overview { title, corner, columns, rows } = self;
        let names = rows.iter().map(|(name, _)| name.clone()).collect();
        let mut lines: Vec<(String, Vec<Glance>)> =
            columns.into_iter().map(|name| (name, Vec::new())).collect();
        for (_, glances) in rows {
            lines.iter_mut().zip(glances).for_each(|((_, line), glance)| line.push(glance));
        }
        let corner = if corner == "design" { "disaster" } else { "design" };
        Overview { title, corner, columns: names, rows: lines }
    }

    /// Takes out the rows that say nothing but `calm`, if they are many, and gives their names.
    pub fn take_quiet(&mut self, calm: &str) -> Vec<String> {
        let is_calm = |one: &Glance| one.lacking || one.value == calm && one.flags.is_empty();
        let is_quiet = |(_, row): &(String, Vec<Glance>)| {
            row.iter().all(is_calm) && row.iter().any(|one| !one.lacking)
        };
        let quiet = self.rows.iter().filter(|row| is_quiet(row)).count();
        if !(QUIET_MIN..self.rows.len()).contains(&quiet) {
            return Vec::new();
        }
        self.rows.extract_if(.., |row| is_quiet(row)).map(|(name, _)| name).collect()
    }
}

/// What went wrong in some runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flag {
    /// `divergence 7/60`, or `divergence` if it was in all.
    pub text: String,
    /// How bad it is.
    pub ink: Ink,
}

/// The overview of each service.
pub fn overviews(summary: &Summary) -> Vec<Overview> {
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
        cell.services.iter().for_each(|one| add(&mut services, one.name.as_str()));
    }
    let glance_at = |design: &str, disaster: &str, service: &str| {
        let here =
            |cell: &&CellSummary| (&*cell.architecture, &*cell.disaster) == (design, disaster);
        let cell = summary.cells.iter().find(here);
        cell.map_or_else(Glance::default, |cell| glance(cell, service, flags_and_window))
    };
    let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    if let (&[design], [_, _, ..]) = (&designs[..], &services[..]) {
        let row = |cell: &CellSummary| {
            let told = |cell: &CellSummary, service: &ServiceSummary| {
                of_service(cell, service).into_iter().flatten().collect()
            };
            let mut cells: Vec<Glance> =
                services.iter().map(|service| glance(cell, service, told)).collect();
            let roles = worst_grade(cell, None).and_then(|seen| of_roles(&seen, &seen.title()));
            let roles = roles.map_or("none".to_owned(), |flag| flag.text);
            cells.push(Glance { value: roles, ..Glance::default() });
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
    let of_service = |service: &&str| {
        let row = |design: &&str| {
            let cells = disasters.iter().map(|disaster| glance_at(design, disaster, service));
            ((*design).to_owned(), cells.collect())
        };
        Overview {
            title: (*service).to_owned(),
            corner: "design",
            columns: owned(&disasters),
            rows: designs.iter().map(row).collect(),
        }
    };
    services.iter().map(of_service).collect()
}

/// Levels of GB/T 20988-2007; none unless the disasters are of the kind that strikes once in years.
pub fn levels(summary: &Summary) -> Option<Overview> {
    let services = overviews(summary);
    let Overview { columns, rows, .. } = services.first().filter(|one| one.corner == "design")?;
    if summary.years.is_empty() {
        return None;
    }
    let glance = |design: &str, disaster: &str| {
        let here =
            |cell: &&CellSummary| (&*cell.architecture, &*cell.disaster) == (design, disaster);
        let cell = summary.cells.iter().find(here).filter(|cell| !cell.services.is_empty());
        let value = cell.map(|cell| level(cell).map_or("none".to_owned(), |one| one.to_string()));
        let lacking = value.is_none();
        Glance { value: value.unwrap_or_else(|| "n/a".into()), lacking, ..Glance::default() }
    };
    let row = |(design, _): &(String, Vec<Glance>)| {
        let run = |cell: &&CellSummary| cell.architecture == *design && !cell.services.is_empty();
        let lowest = summary.cells.iter().filter(run).min_by_key(|cell| level(cell));
        let lowest = lowest.map_or("", |cell| &cell.disaster);
        let disasters = columns.iter().map(String::as_str).chain([lowest]);
        (design.clone(), disasters.map(|disaster| glance(design, disaster)).collect())
    };
    Some(Overview {
        title: "Disaster recovery level (GB/T 20988-2007) by RTO and RPO of the worst run"
            .to_owned(),
        corner: "design",
        columns: columns.iter().cloned().chain(["lowest level".to_owned()]).collect(),
        rows: rows.iter().map(row).collect(),
    })
}

/// Why some designs are not under some disasters, and which.
pub fn not_applicable(summary: &Summary) -> Vec<(&str, Vec<&str>)> {
    let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
    for cell in &summary.cells {
        let Some(why) = cell.not_applicable.as_deref() else { continue };
        match reasons.iter_mut().find(|(known, _)| *known == why) {
            Some((_, disasters)) if disasters.contains(&&*cell.disaster) => {}
            Some((_, disasters)) => disasters.push(&cell.disaster),
            None => reasons.push((why, vec![&cell.disaster])),
        }
    }
    reasons
}

fn glance(
    cell: &CellSummary,
    service: &str,
    flags: impl Fn(&CellSummary, &ServiceSummary) -> Vec<Flag>,
) -> Glance {
    let Some(service) = cell.services.iter().find(|one| one.name == service) else {
        return Glance { value: "n/a".into(), lacking: true, ..Glance::default() };
    };
    const NONE: Rto = Rto::Lasted(SimDuration::ZERO);
    let seen = service.rto.p50.as_ref().map(|p50| p50.at);
    let mut flags = flags(cell, service);
    let value = match (seen, service.rto.max) {
        (Some(NONE), _) | (None, Some(NONE) | None) => {
            let noticed = service.noticed;
            if 0 < noticed.events {
                let text = format!("outage {}/{}", noticed.events, noticed.of);
                flags.insert(0, Flag { text, ink: Ink::Doubt });
            }
            UNNOTICED.to_owned()
        }
        (Some(at), _) => rto_text(at),
        (None, Some(Rto::LongerThan(_))) => match service.rto.sorted.first() {
            Some(least @ Rto::LongerThan(_)) => rto_text(*least),
            Some(Rto::Lasted(_)) | None => "?".to_owned(),
        },
        (None, Some(max)) => format!("≤ {}", rto_text(max)),
    };
    Glance { value, flags, lacking: false }
}

/// What has to be said beside an RTO.
pub fn flags(cell: &CellSummary, service: &ServiceSummary) -> Vec<Flag> {
    let [spared, never, fitful, partial, lost, half] = of_service(cell, service);
    let roles = worst_grade(cell, Some(&service.name)).and_then(|seen| of_roles(&seen, seen.name));
    [spared, never, fitful, partial, roles, lost, half].into_iter().flatten().collect()
}

/// The same, and beneath a dual belief its window: a table has more lines than width to spare.
fn flags_and_window(cell: &CellSummary, service: &ServiceSummary) -> Vec<Flag> {
    let mut flags = flags(cell, service);
    if let Some(Seen { name, window: Some(window), .. }) = worst_grade(cell, Some(&service.name))
        && let Some(at) = flags.iter().position(|flag| flag.text.starts_with(name))
    {
        flags.insert(at + 1, Flag { text: format!("for {window}"), ink: Ink::Doubt });
    }
    flags
}

fn flag(name: &str, (events, of): (u64, u64), ink: Ink) -> Option<Flag> {
    let text = || if events == of { name.to_owned() } else { format!("{name} {events}/{of}") };
    (0 < events).then(|| Flag { text: text(), ink })
}

fn of_service(cell: &CellSummary, service: &ServiceSummary) -> [Option<Flag>; 6] {
    [
        cell.is_unstruck().then(|| Flag { text: "no valid injection".to_owned(), ink: Ink::Doubt }),
        flag("not recovered", (service.censored, service.runs), Ink::Bad),
        flag("intermittent", (service.fitful, service.runs), Ink::Doubt),
        flag("partial outage", (service.partial, service.runs), Ink::Doubt),
        flag("data loss", (service.lost.events, service.lost.of), Ink::Bad),
        flag("partial writes", (service.halved, service.runs), Ink::Bad),
    ]
}

/// Two that held themselves for the only one.
fn of_roles(seen: &Seen, name: &str) -> Option<Flag> {
    let ink = if seen.grade == 1 { Ink::Doubt } else { Ink::Bad };
    flag(name, (seen.share.events, seen.share.of), ink).filter(|_| seen.grade != 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::campaign::sample;
    use crate::campaign::summary::summarize;

    #[test]
    fn a_belief_that_nobody_acted_on_is_told_with_its_longest_window() {
        let mut comparison = sample::comparison(2);
        let mut told = |ms: [u64; 2]| {
            for (record, ms) in comparison.records[2].iter_mut().zip(ms) {
                let found = &mut record.split_brain[0].found;
                (found.first[1], found.first[2]) = (None, None);
                found.dual_belief = SimDuration::from_millis(ms);
            }
            let cell = summarize(&comparison).cells.remove(2);
            worst_grade(&cell, None).map(|seen| seen.title())
        };
        assert_eq!(told([3, 999]).as_deref(), Some("dual active (< 1 s)"));
        assert_eq!(told([600_000, 3]).as_deref(), Some("dual active (10 min)"));
    }

    #[test]
    fn a_cell_says_what_its_rto_does_not() {
        let overviews = overviews(&summarize(&sample::comparison(120)));
        let [Overview { columns, rows, .. }] = &overviews[..] else { panic!("one service") };
        assert_eq!(columns.len(), 2);
        let (design, glances) = &rows[2];
        let texts: Vec<_> = glances[0].flags.iter().map(|flag| flag.text.as_str()).collect();
        assert_eq!(design, "nfs-unfenced");
        assert_eq!(texts, ["divergence", "data loss", "partial writes"]);
        assert_eq!((glances[1].value.as_str(), glances[1].lacking), ("n/a", true));
    }

    #[test]
    fn an_rto_that_is_not_everybodys_all_the_time_is_flagged() {
        let flags = |unavailable, ack_gap, damaged| {
            let mut comparison = sample::comparison(10);
            let measure = &mut comparison.records[1][0].services[0].measure;
            measure.rto = Rto::Lasted(SimDuration::from_secs(1_000));
            measure.unavailable = SimDuration::from_secs(unavailable);
            (measure.ack_gap, measure.damaged) = (Some(SimDuration::from_secs(ack_gap)), damaged);
            let overview = overviews(&summarize(&comparison)).remove(0);
            overview.rows[1].1[0].flags.iter().map(|flag| flag.text.clone()).collect::<String>()
        };
        assert_eq!(flags(5, 5, false), "intermittent 1/10", "a late relapse");
        assert_eq!(flags(999, 5, false), "partial outage 1/10", "one client hangs");
        assert_eq!([flags(999, 999, false), flags(0, 1, true)], ["", ""]);
    }

    #[test]
    fn who_was_spared_is_flagged_and_wins_no_pair() {
        let mut comparison = sample::comparison(10);
        let pairs = summarize(&comparison).paired.len();
        comparison.records[1].iter_mut().for_each(sample::spare);
        let summary = summarize(&comparison);
        let Glance { value, flags, .. } = &overviews(&summary)[0].rows[1].1[0];
        assert_eq!([value, &flags[0].text], [UNNOTICED, "no valid injection"]);
        assert_eq!(summary.paired.len(), pairs - 1);
    }

    #[test]
    fn rows_are_folded_only_if_nothing_at_all_happened_in_them() {
        let calm = Glance { value: UNNOTICED.into(), ..Glance::default() };
        let flags = vec![Flag { text: "data loss".into(), ink: Ink::Bad }];
        let (lossy, lacking) =
            (Glance { flags, ..calm.clone() }, Glance { lacking: true, ..Glance::default() });
        let rows = [[&calm, &calm], [&calm, &lossy], [&lacking, &calm], [&lacking; 2], [&calm; 2]];
        let rows = rows
            .iter()
            .zip('a'..)
            .map(|(row, name)| (name.to_string(), row.iter().copied().cloned().collect()));
        let mut all = overviews(&summarize(&sample::comparison(1))).remove(0);
        all.rows = rows.collect();
        assert_eq!(all.take_quiet(UNNOTICED), ["a", "c", "e"]);
        assert_eq!(all.rows.len(), 2);
    }
}
