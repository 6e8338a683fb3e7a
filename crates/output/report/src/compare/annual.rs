//! Renders each design's annual availability and downtime as a text table.

use hadr_campaign::year::Year;
use hadr_text::rounded;

use crate::format::paint::{Ink, Paint};

/// Formats parts per million as a percentage, such as `99.9876 %`.
pub(crate) fn percent(ppm: u64) -> String {
    format!("{}.{:04} %", ppm / 10_000, ppm % 10_000)
}

/// Renders the table for `runs` runs per cell. Returns an empty string if `years` is empty.
pub(crate) fn years(years: &[Year], runs: u64, paint: Paint) -> String {
    if years.is_empty() {
        return String::new();
    }
    let widest = |text: fn(&Year) -> &String, title: &str| {
        let names = years.iter().map(|year| text(year).chars().count());
        names.max().unwrap_or(0).max(title.len())
    };
    let designs = widest(|year| &year.architecture, "design");
    let services = widest(|year| &year.service, "service");
    let title = "Annual availability at the assumed disaster frequencies (`every` in each file)";
    let head = format!(
        "  {:designs$}  {:services$}  {:>12}  {:>19}  {:>14}",
        "design", "service", "availability", "mean downtime", "p95 downtime",
    );
    let mut page = format!("\n{}\n{}\n", paint.with(Ink::Strong, title), head.trim_end());
    for year in years {
        let (bound, more) = if year.at_least { ("< ", "> ") } else { ("", "") };
        let availability = format!("{bound}{}", percent(year.available_ppm()));
        let margin = if 1 < runs { rounded(year.give_or_take) } else { "?".to_owned() };
        let downtime = format!("{more}{} ± {margin}", rounded(year.away));
        let p95 = format!("{more}{}", rounded(year.away_in_a_bad_year));
        let mostly = match year.mostly.as_str() {
            "" => String::new(),
            disaster => paint.with(Ink::Faint, &format!("  mainly {disaster}")),
        };
        let (design, service) = (&year.architecture, &year.service);
        page.push_str(&format!("  {design:designs$}  {service:services$}  {availability:>12}  "));
        page.push_str(&format!("{downtime:>19}  {p95:>14}{mostly}\n"));
    }
    if years.iter().any(|year| year.at_least) {
        page.push_str(
            "  < and >: some runs did not recover; downtime after their end is not counted.\n",
        );
    }
    page
}
