//! Run, as text: what a tired operator reads.
//!
//! Here: timeline, measures, where the seconds went, verdict; the line that repeats it comes last.
//! Never here: terminal detection.
//! Modelled on: hyperfine's summary, ripgrep's restraint.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::decimal::{rounded, thousandths};
use super::paint::{Ink, Paint, bar};
use super::run_json::hex;
use crate::engine::time::{SimDuration, SimTime};
use crate::runner::record::{
    CensusRow, Loss, Record, ResourceRecord, Rto, ServiceRecord, SplitBrain, TimelineLine, Verdict,
    Weight,
};

/// What is shown.
#[derive(Clone, Copy, Debug)]
pub struct Shown {
    /// Colours, or none.
    pub paint: Paint,
    /// Whether the timeline tells everything or the story only.
    pub details: bool,
}

/// The whole page.
pub fn run(record: &Record, shown: Shown) -> String {
    let mut page = String::new();
    let paint = shown.paint;
    let title = paint.with(Ink::Strong, &record.scenario);
    let branch = if record.lineage.is_empty() {
        String::new()
    } else {
        format!(" · lineage {}", record.lineage.join("/"))
    };
    let (ended, seed, events) =
        (rounded(record.ended_at.since_start()), record.seed, record.events);
    line(
        &mut page,
        &format!("{title} · seed {seed}{branch} · {ended} s simulated, {events} events"),
    );

    timeline(&mut page, &record.timeline, shown);
    for service in &record.services {
        page.push('\n');
        measures(&mut page, service, paint);
    }
    split_brain(&mut page, &record.split_brain, paint);
    census(&mut page, &record.census, paint);
    verdict(&mut page, record, shown);
    page
}

fn line(page: &mut String, text: &str) {
    page.push_str(text);
    page.push('\n');
}

fn timeline(page: &mut String, lines: &[TimelineLine], shown: Shown) {
    let told = |line: &&TimelineLine| shown.details || Weight::Detail < line.weight;
    let lines: Vec<_> = lines.iter().filter(told).collect();
    if !lines.is_empty() {
        page.push('\n');
        tell(page, &lines, shown, fault(&lines));
    }
}

fn fault(lines: &[&TimelineLine]) -> Option<SimTime> {
    lines.iter().find(|line| line.weight == Weight::Fault).map(|line| line.at)
}

/// So many lines are told of how the first violation came about unless everything is asked for:
/// the last.
const LED_TOLD: usize = 40;

fn led_to(page: &mut String, lines: &[TimelineLine], shown: Shown) {
    if lines.is_empty() {
        return;
    }
    let lines: Vec<_> = lines.iter().collect();
    let skipped = if shown.details { 0 } else { lines.len().saturating_sub(LED_TOLD) };
    line(page, "\nwhat led to the first, without what happens every day");
    if skipped != 0 {
        line(
            page,
            &shown.paint.with(Ink::Faint, &format!("… {skipped} lines before (run --details)")),
        );
    }
    tell(page, &lines[skipped..], shown, fault(&lines));
    page.push('\n');
}

fn tell(page: &mut String, lines: &[&TimelineLine], shown: Shown, fault: Option<SimTime>) {
    let columns = |text: &str| text.chars().count();
    let who = lines.iter().map(|line| columns(&few(&line.who))).max().unwrap_or(0);
    let at = lines.iter().map(|line| columns(&thousandths(line.at))).max().unwrap_or(0);
    let since_fault = |when: SimTime| {
        let since = fault.filter(|fault| *fault < when).map(|fault| when.since(fault));
        since.map_or(String::new(), |span| format!("+{}", thousandths(SimTime::START + span)))
    };
    let since = lines.iter().map(|line| columns(&since_fault(line.at))).max().unwrap_or(0);
    let told = |page: &mut String, one: &TimelineLine| {
        let TimelineLine { at: when, who: name, what, weight, .. } = one;
        let (sign, ink) = match weight {
            Weight::Detail => (" ", Some(Ink::Faint)),
            Weight::Step => (" ", None),
            Weight::Fault => ("×", Some(Ink::Bad)),
            Weight::Alarm => ("!", Some(Ink::Strong)),
        };
        let text = format!("{sign} {:who$}  {what}", few(name));
        let text = ink.map_or(text.clone(), |ink| shown.paint.with(ink, &text));
        let (when, since_fault) = (thousandths(*when), since_fault(*when));
        line(page, &format!("{when:>at$}s {since_fault:>since$} {text}"));
    };
    let mut rest = lines;
    let stale = stale(lines);
    let in_short = |page: &mut String, what: &str, all: &[&TimelineLine]| {
        let until = all.last().map_or(String::new(), |last| thousandths(last.at));
        let text = format!("… {what}, until {until} s (run --details)");
        line(page, &format!("{:>1$} {2}", "", at + since + 2, shown.paint.with(Ink::Faint, &text)));
    };
    while let Some(first) = rest.first() {
        let ahead = stale[lines.len() - rest.len()..].iter();
        let alike = ahead.take_while(|is_stale| **is_stale && !shown.details).count();
        if STALE_MIN <= alike {
            in_short(page, &format!("{alike} more lines as above"), &rest[..alike]);
            rest = &rest[alike..];
            continue;
        }
        let Some((block, times)) = refrain(rest).filter(|_| !shown.details) else {
            told(page, first);
            rest = &rest[1..];
            continue;
        };
        let (sung, after) = rest.split_at(block * times);
        sung[..block].iter().for_each(|one| told(page, one));
        let what = if block == 1 { "this".to_owned() } else { format!("these {block} lines") };
        in_short(page, &format!("{what} {times} times"), sung);
        rest = after;
    }
}

/// Loops that overtake each other have no refrain: so many stale lines in a row are only counted.
const STALE_MIN: usize = 12;

/// Of each line, whether it is no fault and stood there twice before.
fn stale(lines: &[&TimelineLine]) -> Vec<bool> {
    let mut times = BTreeMap::new();
    let stale = lines.iter().map(|line| {
        let times = times.entry((&line.who, &line.what)).or_insert(0_usize);
        *times += 1;
        2 < *times && line.weight != Weight::Fault
    });
    stale.collect()
}

/// A fault may strike a crowd, of which the column names two.
fn few(names: &str) -> String {
    let names: Vec<_> = names.split(' ').collect();
    match names.len() {
        0..=3 => names.join(" "),
        count => format!("{} {} +{}", names[0], names[1], count - 2),
    }
}

/// A block of so many lines at most, if it comes so often at least, is told once.
const REFRAIN: (usize, usize) = (6, 3);

/// How many lines the story begins with that come again at once, and how often they come.
fn refrain(lines: &[&TimelineLine]) -> Option<(usize, usize)> {
    (1..=REFRAIN.0).find_map(|block| {
        let pairs = lines.iter().zip(lines.get(block..)?);
        let same =
            pairs.take_while(|(one, other)| (&one.who, &one.what) == (&other.who, &other.what));
        let times = 1 + same.count() / block;
        (REFRAIN.1 <= times).then_some((block, times))
    })
}

fn measures(page: &mut String, service: &ServiceRecord, paint: Paint) {
    let measure = &service.measure;
    let total = measure.requests();
    let resolution = measure.resolution.map(|span| format!(", one every {} s", rounded(span)));
    let (name, asked) = (paint.with(Ink::Strong, &service.name), resolution.unwrap_or_default());
    let noticeable = rounded(measure.noticeable);
    line(page, &format!("{name}  {total} requests{asked}; noticeable after {noticeable} s"));
    let mut row = |label: &str, text: &str| line(page, &format!("  {label:<13}{text}"));

    match (measure.worst, measure.rto) {
        (None, _) => row("RTO", &paint.with(Ink::Good, "nobody noticed")),
        (Some(worst), rto) => {
            let outage = &measure.outages[worst];
            let (onset, end) = (thousandths(outage.onset), thousandths(outage.to));
            let text = match rto {
                Rto::Lasted(span) => format!("{} s, {onset} to {end}", rounded(span)),
                Rto::LongerThan(span) if rto != outage.rto => {
                    format!("> {} s; the run ended in another outage, from {onset}", rounded(span))
                }
                Rto::LongerThan(span) => {
                    format!("> {} s, from {onset}; the run ended first", rounded(span))
                }
            };
            let ink = if rto.censored() { Ink::Bad } else { Ink::Strong };
            row("RTO", &paint.with(ink, &text));
            if let Some(text) = unbroken(service) {
                row("", &text);
            }
            if rto.censored() && outage.ended_by.is_some() && measure.served_at_end {
                row("", &format!("no request was bad after {end}; raise run.horizon"));
            }
            let first = measure.rto_first.map_or("none".to_owned(), |span| rounded(span) + " s");
            row("new clients", &format!("first served in time: {first}"));
        }
    }
    if let Some(gap) = measure.ack_gap {
        row("silence", &format!("{} s between acknowledgements at most", rounded(gap)));
    }
    if let Some(age) = measure.staleness {
        row("staleness", &format!("reads showed what was replaced {} s ago at most", rounded(age)));
    }
    let unavailable = match measure.outages.len() {
        0 => "never".to_owned(),
        outages => format!("{} s in {}", rounded(measure.unavailable), plural(outages, "outage")),
    };
    let (failed, unknown) = (measure.failed, measure.unknown);
    row("unavailable", &format!("{unavailable}; {failed} failed, {unknown} unknown"));
    if let Some(loss) = &measure.loss {
        let (ink, text) = lost(loss);
        row("RPO", &paint.with(ink, &text));
        if 0 < loss.halves {
            let writes = plural(usize::try_from(loss.halves).unwrap_or(usize::MAX), "write");
            let text = format!("{writes} half there: what one store has, another lacks");
            row("", &paint.with(Ink::Bad, &text));
        }
    }
    phases(page, service, paint);
}

/// What the RTO does not count, if anything.
pub(super) fn unbroken(service: &ServiceRecord) -> Option<String> {
    let span = service.measure.unbroken()?;
    Some(format!("{} s with outages between which nobody was served", rounded(span)))
}

/// The RPO, and what is gone.
pub(super) fn lost(loss: &Loss) -> (Ink, String) {
    let bytes =
        if loss.lost_bytes == 0 { String::new() } else { format!(", {} bytes", loss.lost_bytes) };
    let sum = format!("lost {} acknowledged writes{bytes}", loss.lost_ops);
    match (loss.rpo, loss.lost_ops) {
        (Some(_), 0) => (Ink::Good, "nothing lost".to_owned()),
        (Some(SimDuration::ZERO), _) => {
            (Ink::Bad, format!("0 s, yet {sum}: all were written after the fault"))
        }
        (Some(age), _) if loss.rpo_at_least => {
            (Ink::Bad, format!("{} s or more, back to the first writes: {sum}", rounded(age)))
        }
        (Some(age), _) if age < loss.later => {
            let (age, later) = (rounded(age), rounded(loss.later));
            (Ink::Bad, format!("{age} s, and the writes of {later} s after the fault: {sum}"))
        }
        (Some(age), _) => (Ink::Bad, format!("{} s: {sum}", rounded(age))),
        (None, 0) if loss.unaudited == 0 => {
            (Ink::Doubt, "not known: two still serve, and their writes conflict".to_owned())
        }
        (None, 0) => (Ink::Doubt, format!("not known: {} writes not audited", loss.unaudited)),
        (None, _) => (Ink::Bad, format!("{sum} at least; {} writes not audited", loss.unaudited)),
    }
}

/// So many of a phase's parts are told, the largest; all of them stand in the JSON.
const PARTS_TOLD: usize = 2;

fn phases(page: &mut String, service: &ServiceRecord, paint: Paint) {
    let whole = service.phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
    let Some(widest) = service.phases.iter().map(|phase| phase.name.chars().count()).max() else {
        return;
    };
    for phase in &service.phases {
        let (name, span) = (&phase.name, rounded(phase.span));
        let bar = bar(phase.span.as_nanos(), whole.as_nanos(), 20);
        let large = |(_, part): &&(String, SimDuration)| whole.scaled(1, 100) <= *part;
        let told = phase.parts.iter().filter(large).take(PARTS_TOLD);
        let mut parts: Vec<_> =
            told.map(|(name, part)| format!("{name} {}", rounded(*part))).collect();
        if parts.len() == PARTS_TOLD && PARTS_TOLD < phase.parts.iter().filter(large).count() {
            parts.push("…".to_owned());
        }
        let parts = paint.with(Ink::Faint, &parts.join(", "));
        let text = format!("    {name:<widest$}  {span:>8} s  {bar:<20}  {parts}");
        line(page, text.trim_end());
    }
}

fn split_brain(page: &mut String, resources: &[ResourceRecord], paint: Paint) {
    let title = paint.with(Ink::Strong, "split brain");
    let (whole, split): (Vec<_>, Vec<_>) =
        resources.iter().partition(|resource| resource.found.grade() == 0);
    let none = whole.iter().map(|resource| resource.resource.as_str()).collect::<Vec<_>>();
    let none = format!("{} of {}", paint.with(Ink::Good, "none"), none.join(", "));
    match (split.is_empty(), whole.is_empty()) {
        (true, true) => return,
        (true, false) => return line(page, &format!("\n{title}  {none}")),
        (false, _) => line(page, &format!("\n{title}")),
    }
    for resource in split {
        let (ink, rows) = divided(&resource.found);
        let text = rows.join(&format!("\n{}", " ".repeat(resource.resource.chars().count() + 4)));
        line(page, &format!("  {}  {}", resource.resource, paint.with(ink, &text)));
    }
    if !whole.is_empty() {
        line(page, &format!("  {none}"));
    }
}

fn divided(found: &SplitBrain) -> (Ink, Vec<String>) {
    let (writes, reads) = (found.conflicting_writes, found.stale_reads);
    let (ink, service) = match found.grade() {
        0 | 1 => (Ink::Doubt, None),
        2 => (Ink::Bad, Some(format!("stale service: {reads} reads"))),
        3.. => {
            let counts = format!("{writes} conflicting writes, {reads} stale reads");
            (Ink::Bad, Some(format!("divergence: {counts}")))
        }
    };
    let dual = rounded(found.dual_belief);
    let more = if found.dual_is_open { "> " } else { "" };
    let belief = (!found.dual_belief.is_zero()).then(|| format!("dual belief for {more}{dual} s"));
    let dated = [(service, found.first_at()), (belief, found.first[0].as_ref().map(|one| one.at))];
    let dated = dated.into_iter().filter_map(|(text, at)| {
        Some(text? + &at.map_or(String::new(), |at| format!(", from {} s", thousandths(at))))
    });
    (ink, dated.collect())
}

fn census(page: &mut String, rows: &[CensusRow], paint: Paint) {
    let Some(most) = rows.iter().map(|row| row.count).max() else { return };
    let count = most.to_string().len();
    let kind = rows.iter().map(|row| row.kind.chars().count()).max().unwrap_or(0);
    line(page, &format!("\n{}", paint.with(Ink::Strong, "calls")));
    for CensusRow { kind: name, from, to, count: calls, bytes } in rows {
        line(page, &format!("  {calls:>count$}  {name:<kind$}  {from} → {to}, {bytes} bytes"));
    }
}

/// So many violations of a property are told unless everything is asked for; all stand in the JSON.
const VIOLATIONS_TOLD: usize = 2;

fn verdict(page: &mut String, record: &Record, shown: Shown) {
    let (verdict, paint) = (record.verdict(), shown.paint);
    let ink = match verdict {
        Verdict::Passed => Ink::Good,
        Verdict::Violated(_) => Ink::Bad,
        Verdict::Inconclusive(_) => Ink::Doubt,
    };
    line(page, &format!("\nverdict  {}", paint.with(ink, verdict.name())));
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for violation in &record.violations {
        let count = counts.entry(violation.property).or_default();
        *count += 1;
        if !shown.details && VIOLATIONS_TOLD < *count {
            continue;
        }
        let at = thousandths(violation.at);
        line(page, &format!("  {} at {at} s: {}", violation.property, violation.claim));
        let events: Vec<_> = violation.evidence.iter().map(|event| event.0.to_string()).collect();
        if !events.is_empty() {
            line(page, &format!("    events {}", events.join(", ")));
        }
    }
    for (property, count) in counts.into_iter().filter(|(_, count)| VIOLATIONS_TOLD < *count) {
        if !shown.details {
            let more = count - VIOLATIONS_TOLD;
            line(page, &format!("  {property}: {more} more (run --details)"));
        }
    }
    for gap in &record.gaps {
        line(page, &format!("  not seen: {gap}"));
    }
    led_to(page, &record.led_to, shown);
    let (digest, history) = (hex(record.digest), hex(record.history_digest));
    let text = format!("digest {digest}, history {history}");
    line(page, &paint.with(Ink::Faint, &text));
    let _ = writeln!(page, "repeat it: {}", record.reproduce);
}

/// `1 outage`, `2 outages`.
pub(super) fn plural<N: std::fmt::Display + PartialEq + From<u8>>(n: N, noun: &str) -> String {
    if n == N::from(1) { format!("1 {noun}") } else { format!("{n} {noun}s") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;
    use expect_test::expect_file;

    #[test]
    fn the_page_is_golden_and_narrow() {
        let page = run(&sample::record(), Shown { paint: Paint::PLAIN, details: true });
        expect_file!["golden/run.txt"].assert_eq(&page);
        assert!(page.lines().all(|line| line.chars().count() <= 110));
    }

    #[test]
    fn what_comes_again_and_again_is_told_once() {
        let mut record = sample::record();
        let step = &record.timeline[3..5];
        record.timeline = [step, step, step, step, &record.timeline[5..]].concat();
        let told = |details| {
            let page = run(&record, Shown { paint: Paint::PLAIN, details });
            page.lines().filter(|line| line.contains("takes the lock")).count()
        };
        assert_eq!((told(false), told(true)), (1, 4));
        let page = run(&record, Shown { paint: Paint::PLAIN, details: false });
        assert!(page.contains("… these 2 lines 4 times, until 31.299 s"), "{page}");
        assert!(page.contains("back after 2.531 s"), "{page}");
    }

    #[test]
    fn loops_that_overtake_each_other_are_counted() {
        let mut record = sample::record();
        // Thue and Morse: no block comes three times in a row.
        let turns = (0..200_u32).map(|n| &record.timeline[3 + n.count_ones() as usize % 2]);
        record.timeline = turns.chain(&record.timeline[5..]).cloned().collect();
        let page = |details| run(&record, Shown { paint: Paint::PLAIN, details });
        assert_eq!([false, true].map(|all| page(all).matches("takes the lock").count()), [2, 100]);
        let page = page(false);
        assert!(page.contains("196 more lines") && page.contains("back after 2.531 s"), "{page}");
    }

    #[test]
    fn colours_change_no_letter() {
        let shown = |colour| Shown { paint: Paint { colour }, details: false };
        let coloured = run(&sample::record(), shown(true));
        let mut plain = String::new();
        for (n, part) in coloured.split('\u{1b}').enumerate() {
            let from = if n == 0 { 0 } else { part.find('m').expect("an end") + 1 };
            plain.push_str(&part[from..]);
        }
        assert_eq!(plain, run(&sample::record(), shown(false)));
    }
}
