//! Renders each design's annual availability and downtime as a text table.

use hadr_campaign::assessment::Assessment;
use hadr_text::rounded;

use crate::format::paint::{Ink, Paint};

/// Formats parts per million as a percentage, such as `99.9876 %`.
pub(crate) fn percent(ppm: u64) -> String {
    format!("{}.{:04} %", ppm / 10_000, ppm % 10_000)
}

/// Renders the table at the level of the targets. It is empty if no availability is known.
pub(super) fn table(assessment: &Assessment, paint: Paint) -> String {
    let known = assessment.designs.iter().filter(|one| one.headline.availability_ppm.is_some());
    let years = Vec::from_iter(known.flat_map(|design| {
        design.years[assessment.targets.level()].iter().map(|year| (&design.architecture, year))
    }));
    if years.is_empty() {
        return String::new();
    }
    let runs = assessment.statistics.runs;
    let designs = years.iter().map(|(design, _)| design.chars().count());
    let designs = designs.fold("design".len(), usize::max);
    let services = years.iter().map(|(_, year)| year.service.chars().count());
    let services = services.fold("service".len(), usize::max);
    let title = "Annual availability at the assumed disaster frequencies (`every` in each file)";
    let head = format!(
        "  {:designs$}  {:services$}  {:>12}  {:>19}  {:>14}",
        "design", "service", "availability", "mean downtime", "p95 downtime",
    );
    let mut page = format!("\n{}\n{}\n", paint.with(Ink::Strong, title), head.trim_end());
    for (design, year) in &years {
        let (bound, more) = if year.downtime_at_least { ("< ", "> ") } else { ("", "") };
        let availability = format!("{bound}{}", percent(year.available_ppm()));
        let margin = if 1 < runs { rounded(year.margin) } else { "?".to_owned() };
        let downtime = format!("{more}{} ± {margin}", rounded(year.downtime));
        let p95 = format!("{more}{}", rounded(year.p95_downtime));
        let mostly = match year.main_cause.as_str() {
            "" => String::new(),
            disaster => paint.with(Ink::Faint, &format!("  mainly {disaster}")),
        };
        let service = &year.service;
        page.push_str(&format!("  {design:designs$}  {service:services$}  {availability:>12}  "));
        page.push_str(&format!("{downtime:>19}  {p95:>14}{mostly}\n"));
    }
    if years.iter().any(|(_, year)| year.downtime_at_least) {
        page.push_str(
            "  < and >: some runs did not recover; downtime after their end is not counted.\n",
        );
    }
    page
}
