//! The text output of `hadr run`.
//!
//! The answer and the result table come first, and the timeline follows as their evidence. The
//! verdict comes last, where scripts look for it.

pub(super) mod answer;
mod results;
pub(super) mod summary;

use std::collections::BTreeMap;

use hadr_campaign::Grade;
use hadr_campaign::RtoLevel;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_notes::Notes;
use hadr_runner::record::{
    Loss, MessageCountRow, Phase, Record, ResourceRecord, Rto, ServiceRecord, TimelineLine,
    Verdict, Weight,
};
use hadr_text::{hanging, plural, rounded};

use super::json::hex;
use crate::format::columns;
use crate::format::decimal::{self, thousandths};
use crate::format::labels::display_label;
use crate::format::paint::{Ink, Paint, bar};
use crate::notes::NoteStyle;
use crate::run::{harms, roles};

/// Options for text reports.
#[derive(Clone, Copy, Debug)]
pub struct TextOptions {
    /// The terminal colour setting.
    pub paint: Paint,
    /// Whether to show the full timeline, all measurements and every violation.
    pub details: bool,
}

/// Renders the full report.
pub fn run(record: &Record, options: TextOptions) -> String {
    run_with(record, "", &Notes::default(), options)
}

/// Like [`run`], with `computed_phases` below the result table and `notes` above the verdict.
pub fn run_with(
    record: &Record,
    computed_phases: &str,
    notes: &Notes,
    options: TextOptions,
) -> String {
    let mut page = String::new();
    let paint = options.paint;
    let answer = answer::text(record, !computed_phases.is_empty());
    line(&mut page, &format!("{}\n", paint.with(Ink::Strong, &hanging("", &answer))));
    results::write(&mut page, record, options);
    page.push_str(computed_phases);
    split_brain(&mut page, record, options);
    // Some of the sections above end with a blank line, and each one below starts with one.
    page.truncate(page.trim_end_matches('\n').len() + 1);

    timeline(&mut page, record, options);
    if options.details {
        for service in &record.services {
            page.push('\n');
            measures(&mut page, service, paint);
        }
    } else {
        slowest_recovery(&mut page, record, paint);
    }
    message_counts(&mut page, &record.census, paint);
    violation_causes(&mut page, record, options);

    line(&mut page, &format!("\n{}", identity(record)));
    let digests = format!("digest {}, history {}", hex(record.digest), hex(record.history_digest));
    line(&mut page, &paint.with(Ink::Faint, &digests));
    line(&mut page, &format!("reproduce: {}", record.reproduce));
    let rest = (!options.details).then_some("--details");
    let notes = crate::notes::screen(notes, NoteStyle { paint, designs: 1, rest });
    line(&mut page, &notes);
    verdict(&mut page, record, options);
    page
}

/// Which run this was, and its size.
fn identity(record: &Record) -> String {
    let Record { scenario, seed, events, lineage, .. } = record;
    let branch = if lineage.is_empty() {
        String::new()
    } else {
        format!(" · lineage {}", lineage.join("/"))
    };
    let ended = rounded(record.ended_at.since_start());
    format!("{scenario} · seed {seed}{branch} · {ended} simulated, {events} events")
}

fn line(page: &mut String, text: &str) {
    page.push_str(text);
    page.push('\n');
}

fn timeline(page: &mut String, record: &Record, options: TextOptions) {
    let lines = if options.details { &record.timeline } else { &summary::summarize(record) };
    if lines.is_empty() {
        return;
    }
    page.push('\n');
    if lines.len() < record.timeline.len() {
        let (title, all) = (options.paint.with(Ink::Strong, "timeline"), record.timeline.len());
        line(page, &format!("{title} (summary; `hadr run --details` shows all {all} lines)"));
    }
    write_timeline_rows(page, lines, options, record.first_fault_at());
    // The full timeline holds nothing but events, for programs that read it line by line.
    if let Some(legend) = roles::legend(lines).filter(|_| !options.details) {
        line(page, &options.paint.with(Ink::Faint, &hanging("  ", &legend)));
    }
}

fn fault(lines: &[TimelineLine]) -> Option<SimTime> {
    lines.iter().find(|line| line.weight == Weight::Fault).map(|line| line.at)
}

/// With more causes than this, only the decisive ones are shown without `--details`.
const CAUSES_MAX: usize = 20;

fn violation_causes(page: &mut String, record: &Record, options: TextOptions) {
    let mut lines = record.led_to.clone();
    if !options.details && CAUSES_MAX < lines.len() {
        lines.retain(|line| line.weight != Weight::Detail);
    }
    let skipped = record.led_to.len() - lines.len();
    // The causes come from a second, traced run, whose event numbers differ.
    let in_timeline = |cause: &TimelineLine| {
        record.timeline.iter().any(|line| line.at == cause.at && line.what == cause.what)
    };
    let repeats_timeline = || lines.iter().all(in_timeline);
    if lines.is_empty() || !options.details && repeats_timeline() {
        return;
    }
    line(page, "\nevents leading to the first violation (routine traffic omitted)");
    if skipped != 0 {
        line(
            page,
            &options.paint.with(Ink::Faint, &format!("… {skipped} minor events (run --details)")),
        );
    }
    write_timeline_rows(page, &lines, options, fault(&lines));
}

fn write_timeline_rows(
    page: &mut String,
    lines: &[TimelineLine],
    options: TextOptions,
    fault: Option<SimTime>,
) {
    let cells = |entry: &TimelineLine| {
        let since = match fault.filter(|fault| *fault < entry.at).map(|fault| entry.at.since(fault))
        {
            None => String::new(),
            Some(span) if options.details || span < SimDuration::from_secs(60) => {
                format!("+{} s", thousandths(SimTime::START + span))
            }
            Some(span) => format!("+{}", rounded(span)),
        };
        [thousandths(entry.at), since, abbreviate_names(&entry.who)]
    };
    let rows: Vec<_> = lines.iter().map(cells).collect();
    let [at, since, subject] = [0, 1, 2]
        .map(|column| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
    for (entry, [time, offset, name]) in lines.iter().zip(&rows) {
        let (sign, ink) = match entry.weight {
            Weight::Detail => (" ", Some(Ink::Faint)),
            Weight::Step => (" ", None),
            Weight::Fault => ("×", Some(Ink::Bad)),
            Weight::Alarm => ("!", Some(Ink::Strong)),
        };
        let prefix = format!("{time:>at$} s {offset:>since$} {sign} {name:subject$}  ");
        // The full timeline keeps each event on one line, so that it can be searched with grep.
        let text =
            if options.details { prefix + &entry.what } else { hanging(&prefix, &entry.what) };
        line(page, &ink.map_or(text.clone(), |ink| options.paint.with(ink, &text)));
    }
}

/// Shortens a long list of names to the first ones and a count.
fn abbreviate_names(names: &str) -> String {
    const MAX_COLUMNS: usize = 18;
    let names: Vec<_> = names.split(' ').collect();
    let shortened = |kept: usize| match names.len() - kept {
        0 => names.join(" "),
        rest => format!("{} +{rest} more", names[..kept].join(" ")),
    };
    let mut candidates = (2..=names.len().min(3)).rev().map(shortened);
    candidates.find(|text| text.chars().count() <= MAX_COLUMNS).unwrap_or_else(|| shortened(1))
}

/// Writes the phases of the longest outage that ended.
fn slowest_recovery(page: &mut String, record: &Record, paint: Paint) {
    let recovered =
        record.measurements(RtoLevel::Service).filter(|service| !service.phases.is_empty());
    let Some(service) = recovered.max_by_key(|service| service.measure.rto.span()) else { return };
    line(
        page,
        &format!("\n{} ({})", paint.with(Ink::Strong, "RTO by phase"), service.service.name),
    );
    phases(page, &service.phases, TextOptions { paint, details: false });
}

fn measures(page: &mut String, service: &ServiceRecord, paint: Paint) {
    let measure = &service.measure;
    let total = measure.requests();
    let resolution =
        measure.resolution.map(|span| format!(", one every {} s", decimal::rounded(span)));
    let (name, rate) = (paint.with(Ink::Strong, &service.name), resolution.unwrap_or_default());
    let threshold = decimal::rounded(measure.outage_threshold);
    line(page, &format!("{name}  {total} requests{rate}; outage threshold {threshold} s"));
    let mut row = |label: &str, text: &str| line(page, &format!("  {label:<15}{text}"));

    match (measure.worst, measure.rto) {
        (None, _) => row("full recovery", &paint.with(Ink::Good, "no failed or slow request")),
        (Some(worst), rto) => {
            let outage = &measure.outages[worst];
            let (onset, end) = (thousandths(outage.onset), thousandths(outage.to));
            let text = match rto {
                Rto::Lasted(span) => {
                    format!("{} s, from {onset} s to {end} s", decimal::rounded(span))
                }
                Rto::LongerThan(span) if rto != outage.rto => {
                    format!(
                        "> {} s; the run ended during another outage that began at {onset} s",
                        decimal::rounded(span)
                    )
                }
                Rto::LongerThan(span) => {
                    format!(
                        "> {} s, from {onset} s; not recovered by the end of the run",
                        decimal::rounded(span)
                    )
                }
            };
            let ink = if rto.censored() { Ink::Bad } else { Ink::Strong };
            row("full recovery", &paint.with(ink, &text));
            let first =
                measure.rto_first.map_or("none".to_owned(), |span| decimal::rounded(span) + " s");
            row("new requests", &format!("time to first success: {first}"));
        }
    }
    if let Some(gap) = measure.ack_gap {
        row("ack gap", &format!("up to {} s between acknowledgements", decimal::rounded(gap)));
    }
    if let Some(age) = measure.staleness {
        row("staleness", &format!("reads were up to {} s out of date", decimal::rounded(age)));
    } else if service.has_unmeasured_staleness() {
        row("staleness", harms::NOT_MEASURED);
    }
    let unavailable = match measure.outages.len() {
        0 => "none".to_owned(),
        outages => {
            format!("{} s in {}", decimal::rounded(measure.unavailable), plural(outages, "outage"))
        }
    };
    let (failed, unknown) = (measure.failed, measure.unknown);
    row("down or slow", &format!("{unavailable}; {failed} failed, {unknown} with unknown outcome"));
    if let Some(loss) = &measure.loss {
        let (ink, text) = loss_text(loss);
        row("RPO", &paint.with(ink, &text));
    } else if service.has_unaudited_writes() {
        row("RPO", &paint.with(Ink::Doubt, harms::UNAUDITED));
    }
    phases(page, &service.phases, TextOptions { paint, details: true });
}

/// Describes the longer RTO, if any, that results from merging outages with no success between
/// them.
pub(crate) fn merged_outage_note(service: &ServiceRecord) -> Option<String> {
    let span = service.measure.merged_rto()?;
    Some(format!(
        "full recovery takes {} s if outages with no successful request between them count as one",
        decimal::rounded(span)
    ))
}

/// Explains why a completed outage has no phases.
pub(crate) fn missing_phases_note(service: &ServiceRecord) -> Option<String> {
    let note = "RTO is not divided into phases, because its critical path was not fully recorded";
    service.lacks_phases().then(|| note.to_owned())
}

/// Describes the RPO and the lost writes.
pub(crate) fn loss_text(loss: &Loss) -> (Ink, String) {
    let bytes =
        if loss.lost_bytes == 0 { String::new() } else { format!(", {} bytes", loss.lost_bytes) };
    let sum = format!("lost {}{bytes}", plural(loss.lost_ops, "acknowledged write"));
    let span = decimal::rounded(loss.span());
    match (loss.rpo, loss.lost_ops) {
        (_, 0) if loss.rpo_at_least => (Ink::Bad, "data from before the run was lost".to_owned()),
        (Some(_), 0) => (Ink::Good, "no data loss".to_owned()),
        (Some(SimDuration::ZERO), _) => {
            (Ink::Bad, format!("{span} s: {sum}, all written after the fault"))
        }
        (Some(_), _) if loss.rpo_at_least => {
            (Ink::Bad, format!("at least {span} s (back to the first writes): {sum}"))
        }
        (Some(age), _) if age < loss.later => {
            let later = decimal::rounded(loss.later);
            (Ink::Bad, format!("{span} s, of which {later} s are writes after the fault: {sum}"))
        }
        (Some(_), _) => (Ink::Bad, format!("{span} s: {sum}")),
        (None, 0) if loss.unaudited == 0 => {
            (Ink::Doubt, "unknown: two nodes still serve conflicting writes".to_owned())
        }
        (None, 0) => (Ink::Doubt, format!("unknown: {} writes not read back", loss.unaudited)),
        (None, _) if loss.unaudited == 0 => {
            (Ink::Bad, format!("unknown: two nodes still serve conflicting writes; {sum} or more"))
        }
        (None, _) => (Ink::Bad, format!("{sum} or more; {} writes not read back", loss.unaudited)),
    }
}

/// The number of largest parts shown per phase. The JSON lists all of them.
const PARTS_MAX: usize = 2;

fn phases(page: &mut String, traced: &[Phase], TextOptions { paint, details }: TextOptions) {
    let total = traced.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
    let is_large = |span: SimDuration| total.scaled(1, 100) <= span;
    let text = |span| if details { decimal::rounded(span) + " s" } else { rounded(span) };
    let phases = if details { traced } else { &summary::phase_totals(traced) };
    let phases = phases.iter().filter(|phase| details || is_large(phase.span));
    let widest = phases.clone().map(|phase| display_label(&phase.name).chars().count()).max();
    let (indent, parts_shown) = if details { ("    ", PARTS_MAX) } else { ("  ", 1) };
    for phase in phases {
        let mut large = phase.parts.iter().filter(|(_, span)| is_large(*span));
        let part = |(name, span): &(String, _)| format!("{} {}", display_label(name), text(*span));
        let mut parts: Vec<_> = large.by_ref().take(parts_shown).map(part).collect();
        parts.extend(large.next().map(|_| "…".to_owned()));
        let (name, span) = (display_label(&phase.name), text(phase.span));
        let bar = bar(phase.span.as_nanos(), total.as_nanos(), 10);
        let prefix = format!("{indent}{name:<0$} {span:>9}  {bar:<10}  ", widest.unwrap_or(0));
        if parts.is_empty() {
            line(page, prefix.trim_end());
        } else {
            let parts = parts.join(", ");
            let parts = if details { &parts } else { &hanging(&prefix, &parts)[prefix.len()..] };
            line(page, &format!("{prefix}{}", paint.with(Ink::Faint, parts)));
        }
    }
}

fn split_brain(page: &mut String, record: &Record, TextOptions { paint, details }: TextOptions) {
    let title = paint.with(Ink::Strong, "split brain");
    let (unaffected, split): (Vec<_>, Vec<_>) = record
        .split_brain
        .iter()
        .partition(|resource| Grade::of(resource.found.grade()) == Grade::None);
    match (split.is_empty(), unaffected.is_empty()) {
        (true, true) => return,
        (true, false) => {
            let (ink, text) = absent_split_brain(record);
            line(page, &format!("{title}  {}", paint.with(ink, text)));
        }
        (false, _) => line(page, &title),
    }
    for resource in split {
        let (ink, mut rows) = split_brain_text(record, resource);
        rows.extend(harms::unmeasured_grades(record, resource));
        let text = rows.join(&format!("\n{}", " ".repeat(resource.resource.chars().count() + 4)));
        line(page, &format!("  {}  {}", resource.resource, paint.with(ink, &text)));
    }
    if details && !unaffected.is_empty() {
        let names: Vec<_> = unaffected.iter().map(|resource| resource.resource.as_str()).collect();
        line(page, &hanging("  none in ", &names.join(", ")));
    }
}

/// An external program's terms are known only if it records them, and its writes are judged by a
/// property instead.
fn absent_split_brain(record: &Record) -> (Ink, &'static str) {
    if record.services.iter().all(|service| service.name != hadr_external::system::SERVICE) {
        return (Ink::Good, "none");
    }
    let is_leadership = |resource: &str| resource.ends_with(hadr_external::system::LEADERSHIP);
    let has_claims = !(record.active_at_onset.is_empty() && record.active_at_end.is_empty())
        || record.failovers.iter().any(|failover| is_leadership(&failover.resource));
    let has_stale_write = record.violations.iter().any(|it| it.property == "log/fenced-copy");
    match (has_claims, has_stale_write) {
        (false, _) => (Ink::Doubt, "not measured, because no program recorded a term"),
        (true, true) => (Ink::Bad, "no two leaders at once, but a deposed one wrote"),
        (true, false) => (Ink::Good, "none"),
    }
}

fn split_brain_text(record: &Record, resource: &ResourceRecord) -> (Ink, Vec<String>) {
    let (found, has_reads) = (&resource.found, record.measures_stale_reads_of(resource));
    let (writes, reads) = (found.conflicting_writes, found.stale_reads);
    let (ink, service) = match found.grade() {
        0 | 1 => (Ink::Doubt, None),
        2 => (Ink::Bad, Some(format!("stale reads: {reads}"))),
        3.. => {
            let reads = harms::count(reads, "stale reads", has_reads);
            let counts = format!("{writes} conflicting writes, {reads}");
            (Ink::Bad, Some(format!("divergence: {counts}")))
        }
    };
    let dual = rounded(found.dual_active);
    let more = if found.dual_is_open { "> " } else { "" };
    let dual_active =
        (!found.dual_active.is_zero()).then(|| format!("dual active for {more}{dual}"));
    let dated = [
        (service, found.first_at()),
        (dual_active, found.first[0].as_ref().map(|moment| moment.at)),
    ];
    let dated = dated.into_iter().filter_map(|(text, at)| {
        Some(text? + &at.map_or(String::new(), |at| format!(", from {} s", thousandths(at))))
    });
    (ink, dated.collect())
}

fn message_counts(page: &mut String, rows: &[MessageCountRow], paint: Paint) {
    if rows.is_empty() {
        return;
    }
    let cells = rows.iter().map(|MessageCountRow { kind, from, to, count, bytes }| {
        let route = format!("{from} → {to}, {bytes} bytes");
        vec![String::new(), count.to_string(), kind.to_string(), route]
    });
    line(page, &format!("\n{}", paint.with(Ink::Strong, "message counts")));
    page.push_str(&columns::table_with_numbers(&Vec::from_iter(cells), 1..2));
}

/// Violations shown per property without `--details`. The JSON lists all of them.
const VIOLATIONS_MAX: usize = 2;

fn verdict(page: &mut String, record: &Record, options: TextOptions) {
    let (verdict, paint) = (record.verdict(), options.paint);
    let ink = match verdict {
        Verdict::Passed => Ink::Good,
        Verdict::Violated(_) => Ink::Bad,
        Verdict::Inconclusive(_) => Ink::Doubt,
    };
    line(page, &format!("verdict  {}", paint.with(ink, verdict.name())));
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for violation in &record.violations {
        let count = counts.entry(violation.property).or_default();
        *count += 1;
        if !options.details && VIOLATIONS_MAX < *count {
            continue;
        }
        let at = thousandths(violation.at);
        let events: Vec<_> = violation.evidence.iter().map(|event| event.0.to_string()).collect();
        let events = match events.len() {
            0 => String::new(),
            1 => format!(" (event {})", events[0]),
            _ => format!(" (events {})", events.join(", ")),
        };
        line(page, &format!("  {} at {at} s{events}", violation.property));
        line(page, &hanging("    ", &violation.claim));
    }
    for (property, count) in counts.into_iter().filter(|(_, count)| VIOLATIONS_MAX < *count) {
        if !options.details {
            let more = count - VIOLATIONS_MAX;
            line(page, &format!("  {property}: {more} more (run --details)"));
        }
    }
    for gap in &record.gaps {
        line(page, &hanging("  incomplete: ", &gap.to_string()));
    }
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;
    use hadr_runner::sample;

    use super::*;

    #[test]
    fn detailed_report_matches_snapshot_and_fits_width() {
        let page = run(&sample::record(), TextOptions { paint: Paint::PLAIN, details: true });
        expect_file!["../../golden/run.txt"].assert_eq(&page);
        assert!(page.lines().all(|line| line.chars().count() <= hadr_text::WIDTH));
    }

    #[test]
    fn default_page_starts_with_the_answer() {
        let page = run(&sample::record(), TextOptions { paint: Paint::PLAIN, details: false });
        expect_file!["../../golden/run-summary.txt"].assert_eq(&page);
    }

    #[test]
    fn causes_that_only_repeat_the_timeline_need_details() {
        let mut record = sample::record();
        record.led_to = record.timeline.clone();
        record.led_to[0].event.0 += 1;
        for details in [false, true] {
            let page = run(&record, TextOptions { paint: Paint::PLAIN, details });
            assert_eq!(page.contains("events leading to"), details);
        }
    }

    #[test]
    fn long_messages_wrap_without_losing_words() {
        let mut record = sample::record();
        record.timeline[3].what = "word ".repeat(50);
        record.violations[0].claim = "word ".repeat(50);
        let page = run(&record, TextOptions { paint: Paint::PLAIN, details: false });
        assert!(page.lines().all(|line| line.chars().count() <= hadr_text::WIDTH), "{page}");
        assert_eq!(page.matches("word").count(), 100);
    }

    #[test]
    fn summary_merges_repeated_events() {
        let mut record = sample::record();
        record.failovers.clear();
        let step = &record.timeline[3..5];
        record.timeline = [step, step, step, step, &record.timeline[5..]].concat();
        let occurrences = |details| {
            let page = run(&record, TextOptions { paint: Paint::PLAIN, details });
            page.lines().filter(|line| line.contains("takes the lock")).count()
        };
        assert_eq!((occurrences(false), occurrences(true)), (1, 4));
        let page = run(&record, TextOptions { paint: Paint::PLAIN, details: false });
        assert!(page.contains("takes the lock (+3 similar)"), "{page}");
        assert!(page.contains("back after 2.531 s"), "{page}");
    }

    #[test]
    fn summary_counts_interleaved_repeats() {
        let mut record = sample::record();
        record.failovers.clear();
        // In the Thue-Morse sequence, no block occurs three times in a row.
        let turns = (0..200_u32).map(|n| &record.timeline[3 + n.count_ones() as usize % 2]);
        record.timeline = turns.chain(&record.timeline[5..]).cloned().collect();
        let page = |details| run(&record, TextOptions { paint: Paint::PLAIN, details });
        assert_eq!([false, true].map(|all| page(all).matches("takes the lock").count()), [1, 100]);
        let page = page(false);
        assert!(page.contains("(+99 similar)") && page.contains("back after 2.531 s"), "{page}");
    }

    #[test]
    fn colour_does_not_change_text() {
        let options = |colour| TextOptions { paint: Paint { colour }, details: false };
        let coloured = run(&sample::record(), options(true));
        let mut plain = String::new();
        for (n, part) in coloured.split('\u{1b}').enumerate() {
            let from = if n == 0 { 0 } else { part.find('m').expect("the sequence ends") + 1 };
            plain.push_str(&part[from..]);
        }
        assert_eq!(plain, run(&sample::record(), options(false)));
    }
}
