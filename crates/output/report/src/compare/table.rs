//! Builds the comparison tables, one per disaster and service, independently of output format.

use hadr_campaign::Grade;
use hadr_campaign::assessment::{Assessment, CellAssessment};
use hadr_campaign::summary::{
    CellSummary, Difference, Paired, Quantile, ResourceSummary, Rpo, Rto, RtoSummary,
    ServiceSummary, Share, Summary, graded,
};
use hadr_core::engine::time::SimDuration;
use hadr_text::{plural, rounded};

use super::annotate;
use crate::format::decimal::brief;
use crate::format::paint::Ink;

/// A table cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub value: String,
    /// The second line, usually a confidence interval. May be empty.
    pub beneath: String,
    /// The style of the value.
    pub ink: Option<Ink>,
}

/// The results of one design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub architecture: String,
    /// One entry per column, or the reason why the disaster is not applicable.
    pub entries: Result<Vec<Entry>, String>,
}

/// The results for one disaster and service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    pub disaster: String,
    pub service: String,
    /// The heading and description of each column after the design name.
    pub columns: Vec<(&'static str, &'static str)>,
    /// The rows, in plan order.
    pub rows: Vec<Row>,
}

/// The heading and description of every possible column.
const COLUMNS: [(&str, &str); 9] = [
    ("p50 RTO", "median RTO"),
    ("p95 RTO", "95th percentile of RTO"),
    ("p99 RTO", "99th percentile of RTO"),
    ("max RTO", "longest RTO; second line: share of runs that may exceed it, at 95 % confidence"),
    ("not recovered", "runs that ended during an outage"),
    ("data loss", "runs that lost acknowledged writes"),
    ("max RPO", "largest RPO; second line: most writes lost in one run"),
    ("split brain", "worst grade observed, and the number of runs that reached it"),
    ("RTO vs first", "median RTO difference from the first design, paired by seed"),
];

/// Builds all tables of a comparison, in plan order. With an assessment, an RTO of zero is shown as
/// below the probes' resolution, and a loss within the RPO target is not highlighted.
pub(crate) fn tables(summary: &Summary, assessment: Option<&Assessment>) -> Vec<Table> {
    let mut found: Vec<Table> = Vec::new();
    for cell in &summary.cells {
        for service in &cell.services {
            let index =
                found.iter().position(|t| t.disaster == cell.disaster && t.service == service.name);
            let index = index.unwrap_or_else(|| {
                let (disaster, service) = (cell.disaster.clone(), service.name.clone());
                let columns = COLUMNS.to_vec();
                found.push(Table { disaster, service, columns, rows: Vec::new() });
                found.len() - 1
            });
            let assessed = assessment.and_then(|all| annotate::find(all, cell));
            let entries = Ok(entries(summary, cell, service, assessed));
            found[index].rows.push(Row { architecture: cell.architecture.clone(), entries });
        }
    }
    for table in &mut found {
        for cell in summary.cells.iter().filter(|cell| cell.disaster == table.disaster) {
            if let Some(reason) = &cell.not_applicable {
                let (architecture, reason) = (cell.architecture.clone(), reason.clone());
                table.rows.push(Row { architecture, entries: Err(reason) });
            }
        }
        table.drop_empty_columns();
    }
    found
}

impl Table {
    /// Drops columns without values, such as data loss for a read-only service or p99 for a small
    /// sample.
    fn drop_empty_columns(&mut self) {
        let has_values = |at: usize| {
            let mut rows = self.rows.iter().filter_map(|row| row.entries.as_ref().ok());
            rows.any(|entries| entries[at].value != NO_VALUE)
        };
        let kept: Vec<bool> = (0..self.columns.len()).map(has_values).collect();
        let mut keep = kept.iter().copied();
        self.columns.retain(|_| keep.next().unwrap_or(true));
        for entries in self.rows.iter_mut().filter_map(|row| row.entries.as_mut().ok()) {
            let mut keep = kept.iter().copied();
            entries.retain(|_| keep.next().unwrap_or(true));
        }
    }
}

fn entries(
    summary: &Summary,
    cell: &CellSummary,
    service: &ServiceSummary,
    assessed: Option<&CellAssessment>,
) -> Vec<Entry> {
    let paired = summary.paired.iter().find(|pair| {
        (&pair.disaster, &pair.service, &pair.second)
            == (&cell.disaster, &service.name, &cell.architecture)
    });
    let text = |rto| match (rto, assessed) {
        (Rto::Lasted(SimDuration::ZERO), Some(assessed)) => {
            annotate::below(assessed, &service.name)
        }
        _ => rto_text(rto),
    };
    let accepts_loss = assessed.is_some_and(|assessed| assessed.loss_within_target);
    let loss = |entry: Entry| Entry { ink: entry.ink.filter(|_| !accepts_loss), ..entry };

    let RtoSummary { rto, censored, .. } = service.full_recovery();
    let max = Entry {
        value: rto.max.map_or(NO_VALUE.into(), text),
        beneath: percent("≤", rto.beyond_max),
        ink: None,
    };
    vec![
        quantile(rto.p50.as_ref(), text),
        quantile(rto.p95.as_ref(), text),
        quantile(rto.p99.as_ref(), text),
        max,
        share(*censored, service.runs, None),
        loss(share(service.lost.events, service.lost.of, Some(&service.lost))),
        loss(rpo(service)),
        split_brain(cell, &service.name),
        paired.map_or(plain(NO_VALUE), |pair| difference(&pair.rto)),
    ]
}

const NO_VALUE: &str = "–";

fn plain(value: impl Into<String>) -> Entry {
    Entry { value: value.into(), beneath: String::new(), ink: None }
}

/// Formats a signed duration. A difference that rounds to zero has no sign.
fn signed_duration_text(nanos: i128) -> String {
    let size = SimDuration::from_nanos(u64::try_from(nanos.abs()).unwrap_or(u64::MAX));
    if brief(size) == brief(SimDuration::ZERO) {
        return rounded(SimDuration::ZERO);
    }
    format!("{}{}", if nanos < 0 { "-" } else { "+" }, rounded(size))
}

pub(crate) fn rto_text(rto: Rto) -> String {
    match rto {
        Rto::Lasted(span) => rounded(span),
        Rto::LongerThan(span) => format!("> {}", rounded(span)),
    }
}

fn quantile(quantile: Option<&Quantile<Rto>>, text: impl Fn(Rto) -> String) -> Entry {
    let Some(Quantile { at, lower, upper }) = quantile else { return plain(NO_VALUE) };
    let (lower, upper) = (text(*lower), text(*upper));
    let beneath = if lower == upper { lower } else { format!("{lower}…{upper}") };
    Entry { value: text(*at), beneath, ink: at.censored().then_some(Ink::Bad) }
}

fn share(events: u64, of: u64, interval: Option<&Share>) -> Entry {
    if of == 0 {
        return plain(NO_VALUE);
    }
    let beneath = match interval {
        Some(share) if events == 0 => percent("≤", share.upper),
        Some(share) => format!("{:.1}…{}", share.lower * 100.0, percent("", share.upper)),
        None => String::new(),
    };
    Entry { value: format!("{events}/{of}"), beneath, ink: (0 < events).then_some(Ink::Bad) }
}

pub(crate) fn percent(sign: &str, share: f64) -> String {
    format!("{sign}{:.1} %", share * 100.0)
}

fn rpo(service: &ServiceSummary) -> Entry {
    let censored = service.rpo_censored;
    match service.rpo.max {
        None if service.writes_without_audit => {
            Entry { value: "?".into(), beneath: "not measured".into(), ink: Some(Ink::Doubt) }
        }
        None => plain(NO_VALUE),
        Some(Rpo::Lost(_) | Rpo::NotAudited) if 0 < censored => Entry {
            value: "?".into(),
            beneath: format!(
                "{} not verified",
                plural(usize::try_from(censored).unwrap_or(0), "run")
            ),
            ink: Some(Ink::Doubt),
        },
        Some(Rpo::Lost(age)) => {
            let lost = service.lost_most;
            let beneath = if lost == 0 { String::new() } else { format!("≤ {lost} writes") };
            let more = if service.rpo_at_least { "≥ " } else { "" };
            Entry {
                value: format!("{more}{}", rounded(age)),
                beneath,
                ink: (lost != 0).then_some(Ink::Bad),
            }
        }
        Some(Rpo::NotAudited) => plain("?"),
    }
}

/// An observed split-brain grade.
pub(crate) struct ObservedGrade {
    pub(crate) grade: Grade,
    pub(crate) name: &'static str,
    /// The share of runs that reached it.
    pub(crate) share: Share,
    /// The longest dual-active window. Set only for that grade, whose severity depends on its
    /// duration.
    pub(crate) window: Option<String>,
}

impl ObservedGrade {
    /// The name and window on one line.
    pub(crate) fn title(&self) -> String {
        let name = self.name;
        self.window.as_ref().map_or(name.to_owned(), |window| format!("{name} ({window})"))
    }
}

/// The worst grade among the resources that `service` depends on, or among all resources for
/// `None`.
pub(crate) fn worst_grade(cell: &CellSummary, service: Option<&str>) -> Option<ObservedGrade> {
    Grade::ALL.into_iter().rev().find_map(|grade| {
        let is_relevant = |resource: &&ResourceSummary| {
            service.is_none_or(|service| resource.services.iter().any(|name| name == service))
        };
        let seen = cell.split_brain.iter().filter(is_relevant);
        let share = graded(seen.clone(), grade.number().into())?;
        let is_open = seen.clone().any(|resource| resource.dual_is_open);
        let longest = seen.map(|resource| resource.dual_active_most).max()?;
        let window = (grade == Grade::DualActive).then(|| match longest.as_millis() {
            _ if is_open => format!("> {}", rounded(longest)),
            0..1_000 => "< 1 s".to_owned(),
            1_000.. => rounded(longest),
        });
        (0 < share.events).then_some(ObservedGrade { grade, name: grade.name(), share, window })
    })
}

fn split_brain(cell: &CellSummary, service: &str) -> Entry {
    let Some(seen @ ObservedGrade { grade, share, .. }) = worst_grade(cell, Some(service)) else {
        return plain(NO_VALUE);
    };
    let ink = match grade {
        Grade::None => None,
        Grade::DualActive => Some(Ink::Doubt),
        Grade::StaleReads | Grade::Divergence => Some(Ink::Bad),
    };
    let beneath = if grade == Grade::None {
        String::new()
    } else {
        format!("{}/{} runs", share.events, share.of)
    };
    Entry { value: seen.title(), beneath, ink }
}

fn difference(paired: &Paired) -> Entry {
    let text = |difference: Difference| match difference {
        Difference::Shorter => "shorter".to_owned(),
        Difference::By(ns) => signed_duration_text(ns),
        Difference::Longer => "longer".to_owned(),
    };
    let Some(median) = paired.median else { return plain("unknown") };
    let interval = paired.interval;
    let ink = interval.and_then(|(lower, upper)| {
        if upper < Difference::By(0) {
            Some(Ink::Good)
        } else {
            (Difference::By(0) < lower).then_some(Ink::Bad)
        }
    });
    let beneath = match interval {
        Some((lower, upper)) if text(lower) != text(upper) => {
            format!("{}…{}", text(lower), text(upper))
        }
        Some(_) | None => String::new(),
    };
    Entry { value: text(median), beneath, ink }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differences_are_signed_unless_zero() {
        let nanos = [-1_250_000_000, -1, 3_114_000_000_000];
        assert_eq!(nanos.map(signed_duration_text), ["-1.3 s", "0", "+52 min"]);
    }
}
