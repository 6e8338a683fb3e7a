//! The one-screen summary of a comparison: the answer, a row per design, and the reasons.

use hadr_campaign::Grade;
use hadr_campaign::assessment::Mitigation;
use hadr_campaign::assessment::{Assessment, ClassFigures, DesignAssessment};
use hadr_recovery::{FailureClass, Figure};
use hadr_text::{WIDTH, paragraph, wrap_name};

use super::conclusion::{headline, reasons, section};
use super::decision::grouped;
use super::figures::{figure, ms, redone_writes, sum, time};
use super::text::write_line;
use crate::format::paint::{Ink, Paint};
use crate::run::text::TextOptions;

/// Two heading lines and each design's entry.
type Column<'a> = ([&'a str; 2], &'a dyn Fn(&DesignAssessment) -> Option<String>);

pub(super) fn render(assessment: &Assessment, options: TextOptions) -> String {
    headline(assessment, options.paint) + &evidence(assessment, options)
}

/// What follows the headline.
pub(super) fn evidence(assessment: &Assessment, options: TextOptions) -> String {
    let mut page = designs(assessment, options);
    let is_rated = assessment.designs.iter().any(|design| design.annual_downtime_s.is_some());
    if assessment.targets.downtime_cost.is_some() && !is_rated {
        page.push_str(
            "\n--downtime-cost has no effect, as no disaster has a frequency (`every`).\n",
        );
    } else if assessment.targets.downtime_cost.is_some() {
        let total = |design: &DesignAssessment| grouped(design.total_cost(&assessment.targets));
        let columns: [Column<'_>; 2] = [
            (["annual", "downtime"], &|design| {
                design.headline.availability_ppm.and(design.headline.annual_downtime_s).map(time)
            }),
            (["annual cost", "with downtime"], &|design| Some(total(design))),
        ];
        page.push_str(&table(assessment, &columns, options.paint));
    }
    if !assessment.no_fault_injected {
        page.push_str(&reasons(assessment, options));
    }
    page
}

/// Omits the columns without entries.
fn table(assessment: &Assessment, columns: &[Column<'_>], paint: Paint) -> String {
    let designs = &assessment.designs;
    let columns =
        columns.iter().filter(|(_, entry)| designs.iter().any(|one| entry(one).is_some()));
    let columns = Vec::from_iter(columns.map(|(heading, entry)| {
        let entries = designs.iter().map(|design| entry(design).unwrap_or("–".to_owned()));
        Vec::from_iter(heading.map(str::to_owned).into_iter().chain(entries))
    }));
    if columns.is_empty() {
        return String::new();
    }
    let names = designs.iter().map(|design| design.architecture.clone());
    let names = Vec::from_iter(["", "design"].map(str::to_owned).into_iter().chain(names));
    let widest =
        |texts: &Vec<String>| texts.iter().map(|one| one.chars().count()).fold(0, Ord::max);
    let widths = Vec::from_iter(columns.iter().map(widest));
    let room = WIDTH.saturating_sub(widths.iter().map(|width| width + 2).sum());
    let wrap = |name: &String| {
        let mut lines = wrap_name(name, room);
        lines.iter_mut().skip(1).for_each(|line| line.insert_str(0, "  "));
        lines
    };
    let width = widest(&names.iter().flat_map(wrap).collect());

    let mut page = "\n".to_owned();
    for (row, mut lines) in names.iter().map(wrap).enumerate() {
        let name = lines.pop().unwrap_or_default();
        page.extend(lines.into_iter().map(|line| line + "\n"));
        let cells = columns.iter().map(|one| (one[row].clone(), (row < 2).then_some(Ink::Faint)));
        write_line(&mut page, &format!("{name:width$}"), cells.zip(&widths), paint);
    }
    page
}

pub(super) fn designs(
    assessment: &Assessment,
    TextOptions { paint, details }: TextOptions,
) -> String {
    let class = assessment.classes.iter().copied().find(|class| class.is_site_level());
    let class = class.filter(|_| assessment.designs.iter().all(|design| !design.hypothetical));
    let worst = |design: &DesignAssessment, measure: fn(&ClassFigures) -> Figure| {
        let shown = design.classes.iter().filter(|one| class.is_none_or(|of| of == one.class));
        shown.map(measure).max().map(figure)
    };
    // DR designs differ by milliseconds, and their table has no room for more.
    let has_request_table = details || class.is_none();
    let tail = format!("p{}", assessment.targets.confidence.share_percent());
    let columns: [Column<'_>; 8] = [
        (["median", "RTO"], &|design| worst(design, |figures| figures.rto_median)),
        ([&tail, "RTO"], &|design| worst(design, |figures| figures.rto_tail)),
        (["worst", "RPO"], &|design| worst(design, |figures| figures.rpo)),
        (["split", "brain"], &|design| {
            let mut risks = design.split_brain.iter();
            let hazard = risks.find(|risk| risk.mitigation != Mitigation::NoneNeeded);
            let seen = hazard.map(|risk| Grade::of(risk.grade).name());
            design.classes.first().map(|_| seen.unwrap_or("none seen").to_owned())
        }),
        (["uptime", "%"], &|design| {
            let ppm = design.headline.availability_ppm?.min(999_999);
            Some(format!("{}.{:04}", ppm / 10_000, ppm % 10_000))
        }),
        (["write", "ms"], &|design| {
            let latency = design.write_latency.first().filter(|_| !has_request_table)?;
            Some(super::figures::short_ms(latency.p50_s))
        }),
        ([&assessment.currency, "a year"], &|design| Some(grouped(design.annual_cost))),
        (["DR", "tier"], &|design| {
            design
                .headline
                .tier
                .filter(|_| details)
                .map(|tier| if tier == 0 { "none".to_owned() } else { tier.to_string() })
        }),
    ];
    let requests = if has_request_table { requests(assessment, paint) } else { String::new() };
    let table = table(assessment, &columns, paint);
    match assessment.no_fault_injected || table.is_empty() {
        true => table + &requests,
        // The caption takes the place of the blank line above the table.
        false => caption(assessment, class) + &table[1..] + &requests,
    }
}

/// Says what the table of designs shows, and on how many runs it rests.
fn caption(assessment: &Assessment, class: Option<FailureClass>) -> String {
    let scope = match class {
        Some(class) => format!("after the loss of a {}", class.name()),
        None => "in each design's worst failure class".to_owned(),
    };
    let runs = run_count(assessment);
    let text =
        format!("The table shows the recovery time (RTO) and data loss (RPO) {scope}. {runs}");
    format!("\n{}", paragraph("", &text))
}

/// The latency and messages of each design's first service that writes, and first that reads.
fn requests(assessment: &Assessment, paint: Paint) -> String {
    let columns: [Column<'_>; 6] = [
        (["fault-free", "writes to"], &|design| {
            Some(design.write_latency.first()?.service.clone())
        }),
        (["write", "p50 ms"], &|design| Some(ms(design.write_latency.first()?.p50_s))),
        (["write", "p99 ms"], &|design| Some(ms(design.write_latency.first()?.p99_s))),
        (["messages", "per write"], &|design| Some(format!("{:.1}", design.messages_per_write?))),
        (["read", "p50 ms"], &|design| Some(ms(design.read_latency.first()?.p50_s))),
        (["read", "p99 ms"], &|design| Some(ms(design.read_latency.first()?.p99_s))),
    ];
    table(assessment, &columns, paint)
}

/// The number of runs on which the figures rest.
fn run_count(assessment: &Assessment) -> String {
    let summary = &assessment.statistics;
    let runs = summary.fewest_runs();
    let remark = match assessment.recommendation.as_ref().and_then(|answer| answer.max_runs) {
        Some(limit) => format!(" (--max-runs {limit})"),
        None if runs < 10 => ", which is too few to rely on".to_owned(),
        None => String::new(),
    };
    format!(
        "It rests on {} per design and disaster{remark}.",
        super::text::run_range(runs, summary.runs)
    )
}

/// The RTO and RPO of each cell that has computed phases or permanent loss.
pub(super) fn computed_phases(assessment: &Assessment, paint: Paint) -> String {
    let sections = assessment.designs.iter().map(|design| {
        let cells = assessment.cells.iter().filter(|cell| cell.architecture == design.architecture);
        let rows = cells.flat_map(|cell| {
            let rto =
                cell.headline.as_ref().and_then(|one| sum(one.rto.tail, &cell.judged().rto_phases));
            let rpo = cell.rpo().and_then(|rpo| match rpo {
                Figure::PERMANENT | Figure::UNBOUNDED => Some(figure(rpo)),
                _ => sum(rpo, cell.rpo_phases()),
            });
            let resynchronisation = cell.aftermath().resynchronisation_s.map(time);
            let protection = match cell.aftermath().protected_again.and_then(|time| time.s) {
                Some(_) => "protected again after",
                None => "time to restore protection:",
            };
            let texts = [
                ("RTO", rto),
                ("RPO", rpo),
                ("noticed after", cell.aftermath().detection_delay_s.map(redone_writes)),
                ("resynchronisation", resynchronisation),
                (protection, cell.aftermath().protected_again.map(figure)),
            ];
            texts.map(|(label, text)| Some((&*cell.disaster, format!("{label} {}", text?))))
        });
        let title = format!("Computed phases of {}", design.architecture);
        section(&title, &Vec::from_iter(rows.flatten()), paint)
    });
    sections.collect()
}
