//! Draws part of a run as a Lamport space-time diagram, with the critical path and recovery phases.
//!
//! Each process has a lane, and time runs linearly to the right. `hadr_runner::trace` selects the
//! events.

use hadr_core::engine::time::SimTime;
use hadr_runner::record::{Record, ServiceRecord};
use hadr_runner::trace::{Message, PathSegment, RequestResult, State, Trace};
use plotters::style::{RGBColor, WHITE};

use super::canvas::{
    Anchor, BAD, COLOURS, Canvas, DARK, DrawResult, LIGHT, LabelStyle, MIDDLE, PALE, render_svg,
};
use crate::format::decimal::{rounded, thousandths};
use crate::format::labels::display_label;

const WIDTH: i32 = 1_210;
const LEFT: i32 = 130;
/// Leaves room for the RTO label.
const RIGHT: i32 = WIDTH - 106;
const ROW: i32 = 24;
const AXIS: i32 = 78;
/// Half the height of a bar.
const HALF: i32 = 7;
/// More arrows than this are unreadable.
const MESSAGES_MAX: usize = 400;

const UP: RGBColor = RGBColor(226, 230, 233);
const LATE: RGBColor = RGBColor(230, 159, 0);
const MESSAGE: RGBColor = RGBColor(120, 150, 168);

/// The background and text colours for a role.
fn role_colours(role: &str) -> (RGBColor, RGBColor) {
    match role {
        "active" => (COLOURS[0], WHITE),
        "standby" => (RGBColor(181, 214, 234), DARK),
        "leader" => (RGBColor(0, 138, 100), WHITE),
        "follower" => (RGBColor(180, 223, 209), DARK),
        _ => (RGBColor(182, 87, 140), WHITE),
    }
}

/// Estimates the width in pixels, since the viewer's font is unknown.
fn text_width(text: &str, size: i32) -> i32 {
    i32::try_from(text.chars().count()).unwrap_or(i32::MAX / 64) * size * 11 / 20
}

/// Whether a bar has room for a text.
fn fits((from, to): (i32, i32), text: &str) -> bool {
    from + text_width(text, 11) + 10 < to
}

struct Diagram<'a, 'b> {
    canvas: &'a Canvas<'b>,
    record: &'a Record,
    trace: &'a Trace,
    /// The faults to draw, one per row, from top to bottom.
    faults: Vec<usize>,
    /// The y position of the first lane.
    top: i32,
    /// The lanes to draw, from top to bottom.
    rows: Vec<usize>,
    from: SimTime,
    to: SimTime,
}

/// Renders the SVG document. Returns `None` if the window or the trace is empty.
pub fn draw(record: &Record, trace: &Trace, (from, to): (SimTime, SimTime)) -> Option<String> {
    let rows = trace.lanes_in_display_order();
    if rows.is_empty() || to <= from {
        return None;
    }
    let count = |n: usize| i32::try_from(n).unwrap_or(0);
    let affected = record.services.iter().filter(|service| service.measure.worst.is_some());
    let is_visible = |fault: &usize| {
        let fault = &record.faults[*fault];
        let until = fault.until.unwrap_or(SimTime::NEVER);
        fault.at.is_some_and(|at| at <= to && from <= until)
    };
    let faults: Vec<usize> = (0..record.faults.len()).filter(is_visible).collect();
    let top = AXIS + ROW * count(faults.len());
    let lanes_end = top + ROW * count(rows.len());
    let height = lanes_end + 14 + (ROW + 6) * count(affected.clone().count()) + 10;
    let size = (WIDTH.unsigned_abs(), height.unsigned_abs());
    render_svg(size, |canvas| {
        let diagram = Diagram { canvas, record, trace, faults, top, rows, from, to };
        diagram.axis(height)?;
        diagram.states()?;
        diagram.faults(lanes_end)?;
        diagram.requests()?;
        diagram.messages()?;
        for path in &diagram.trace.paths {
            diagram.path(path)?;
        }
        diagram.violation(lanes_end)?;
        for (service, n) in affected.zip(0..) {
            diagram.phases(service, lanes_end + 14 + ROW / 2 + (ROW + 6) * n)?;
        }
        Ok(())
    })
}

impl Diagram<'_, '_> {
    /// Maps a time to its x position, clamped to the window.
    fn x(&self, at: SimTime) -> i32 {
        let inside = at.clamp(self.from, self.to).since(self.from).as_nanos();
        let whole = self.to.since(self.from).as_nanos();
        let width = u64::from((RIGHT - LEFT).unsigned_abs());
        let place = u128::from(inside) * u128::from(width) / u128::from(whole);
        LEFT + i32::try_from(place).unwrap_or(0)
    }

    fn y(&self, lane: usize) -> Option<i32> {
        let row = self.rows.iter().position(|row| *row == lane)?;
        Some(self.top + ROW / 2 + ROW * i32::try_from(row).ok()?)
    }

    fn overlaps(&self, from: SimTime, to: SimTime) -> bool {
        from <= self.to && self.from <= to
    }

    fn axis(&self, height: i32) -> DrawResult {
        let Record { scenario, seed, .. } = self.record;
        let title = format!("{scenario}, seed {seed}");
        self.canvas.text((16, 24), &title, LabelStyle::new(17, DARK, Anchor::Left))?;
        let about = "one row per process · bars: roles · black: critical path · orange: slow \
                     requests · red: faults and failed requests";
        self.canvas.text((16, 46), about, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
        for (lane, place) in self.rows.iter().zip(0..) {
            let top = self.top + ROW * place;
            if place % 2 == 0 {
                self.canvas.fill((0, top), (WIDTH, top + ROW), PALE)?;
            }
            let name = &self.trace.lanes[*lane].name;
            let style = LabelStyle::new(12, DARK, Anchor::Right);
            self.canvas.text((LEFT - 10, top + ROW / 2), name, style)?;
        }
        for at in self.ticks() {
            let x = self.x(at);
            self.canvas.line((x, AXIS - 4), (x, height - 8), (LIGHT, 1))?;
            let us = at.as_nanos() / 1_000;
            let exact = format!("{}.{:06}", us / 1_000_000, us % 1_000_000);
            let label = format!("{} s", exact.trim_end_matches('0').trim_end_matches('.'));
            let style = LabelStyle::new(11, MIDDLE, Anchor::Middle);
            self.canvas.text((x, AXIS - 12), &label, style)?;
        }
        Ok(())
    }

    /// About ten round timestamps at most, clear of the edges.
    fn ticks(&self) -> Vec<SimTime> {
        let whole = self.to.since(self.from).as_nanos();
        let steps = (0..12).flat_map(|power| [1, 2, 5].map(|n| n * 10_u64.pow(power) * 1_000));
        let step = steps.into_iter().find(|step| whole / step <= 10).unwrap_or(whole);
        let first = self.from.as_nanos().div_ceil(step);
        let all = (first..=self.to.as_nanos() / step).map(|n| SimTime::from_nanos(n * step));
        all.filter(|at| LEFT + 20 < self.x(*at) && self.x(*at) < RIGHT - 20).collect()
    }

    fn label(&self, ends: (i32, i32), y: i32, text: &str, ink: RGBColor) -> DrawResult {
        if fits(ends, text) {
            let style = LabelStyle::new(11, ink, Anchor::Left);
            self.canvas.text((ends.0 + 6, y), text, style)?;
        }
        Ok(())
    }

    fn states(&self) -> DrawResult {
        for interval in
            self.trace.spells.iter().filter(|interval| self.overlaps(interval.from, interval.to))
        {
            let Some(y) = self.y(interval.lane) else { continue };
            let ends = (self.x(interval.from), self.x(interval.to));
            let (background, ink, text) = match &interval.state {
                State::Up => (UP, DARK, ""),
                State::Stopped => (MIDDLE, WHITE, "stopped"),
                State::Holds { role, .. } => {
                    let (background, ink) = role_colours(role);
                    (background, ink, *role)
                }
            };
            self.canvas.fill((ends.0, y - HALF), (ends.1, y + HALF), background)?;
            self.label(ends, y, text, ink)?;
        }
        Ok(())
    }

    fn faults(&self, bottom: i32) -> DrawResult {
        for (place, row) in self.faults.iter().zip(0..) {
            let fault = &self.record.faults[*place];
            let Some(at) = fault.at else { continue };
            let y = AXIS + ROW / 2 + ROW * row;
            let ends = (self.x(at), self.x(fault.until.unwrap_or(SimTime::NEVER)));
            let targets = self.trace.struck.get(*place).into_iter().flatten();
            for y in targets.filter_map(|lane| self.y(*lane)) {
                self.canvas.tint((ends.0, y - ROW / 2), (ends.1, y + ROW / 2), BAD)?;
            }
            self.canvas.line((ends.0, y), (ends.0, bottom), (BAD, 1))?;
            self.canvas.fill((ends.0, y - HALF), (ends.1.max(ends.0 + 2), y + HALF), BAD)?;
            let text = format!("{} {}", hadr_faults::Kind::name_of(&fault.kind), fault.target);
            self.label(ends, y, &text, WHITE)?;
            if !fits(ends, &text) {
                let right = ends.1 + 8 + text_width(&text, 11) < RIGHT;
                let (x, anchor) =
                    if right { (ends.1 + 8, Anchor::Left) } else { (ends.0 - 6, Anchor::Right) };
                self.canvas.text((x, y), &text, LabelStyle::new(11, BAD, anchor))?;
            }
        }
        Ok(())
    }

    /// Marks the first violation. Its label appears even if it lies outside the window.
    fn violation(&self, bottom: i32) -> DrawResult {
        let first = self.record.violations.iter().min_by_key(|violation| violation.at);
        let Some(first) = first else { return Ok(()) };
        let mut text = format!("{} violated at {} s", first.property, thousandths(first.at));
        if self.overlaps(first.at, first.at) {
            text.push_str(" (dashed)");
            let x = self.x(first.at);
            for y in (AXIS..bottom).step_by(10) {
                self.canvas.line((x, y), (x, y + 6), (BAD, 2))?;
            }
        }
        self.canvas.text((RIGHT, 24), &text, LabelStyle::new(12, BAD, Anchor::Right))
    }

    /// Draws only late, failed and unanswered requests, which successful ones would obscure.
    fn requests(&self) -> DrawResult {
        let bad =
            self.trace.requests.iter().filter(|request| request.heard != RequestResult::InTime);
        for request in bad.filter(|request| self.overlaps(request.invoked, request.ended)) {
            let Some(y) = self.y(request.lane) else { continue };
            let (from, to) = (self.x(request.invoked), self.x(request.ended));
            let colour = if request.heard == RequestResult::Late { LATE } else { BAD };
            self.canvas.fill((from, y - 3), (to.max(from + 1), y + 3), colour)?;
            if request.heard != RequestResult::Late {
                self.canvas.line((to - 4, y - 4), (to + 4, y + 4), (BAD, 2))?;
                self.canvas.line((to - 4, y + 4), (to + 4, y - 4), (BAD, 2))?;
            }
        }
        Ok(())
    }

    fn messages(&self) -> DrawResult {
        let within = |message: &&Message| {
            self.from <= message.sent && message.read.map_or(message.sent, |read| read.1) <= self.to
        };
        let messages: Vec<_> = self.trace.messages.iter().filter(within).collect();
        if MESSAGES_MAX < messages.len() {
            let text = format!("{} messages hidden; filter with --kind or --from", messages.len());
            return self.canvas.text(
                (RIGHT, 46),
                &text,
                LabelStyle::new(11, MIDDLE, Anchor::Right),
            );
        }
        for message in messages {
            let (Some(y0), Some(y1)) = (self.y(message.from), self.y(message.to)) else { continue };
            let x0 = self.x(message.sent);
            if let Some((_, read)) = message.read {
                let x1 = self.x(read);
                self.canvas.line((x0, y0), (x1, y1), (MESSAGE, 1))?;
                let back = y1 - 5 * (y1 - y0).signum();
                self.canvas.line((x1 - 3, back), (x1, y1), (MESSAGE, 1))?;
                self.canvas.line((x1 + 3, back), (x1, y1), (MESSAGE, 1))?;
            } else {
                let lost = (x0 + 4, y0 + (y1 - y0) / 3);
                self.canvas.line((x0, y0), lost, (BAD, 1))?;
                self.canvas.line((lost.0 - 3, lost.1 - 3), (lost.0 + 3, lost.1 + 3), (BAD, 1))?;
                self.canvas.line((lost.0 - 3, lost.1 + 3), (lost.0 + 3, lost.1 - 3), (BAD, 1))?;
            }
        }
        Ok(())
    }

    /// Draws the critical path below the bars, so that their labels stay readable.
    fn path(&self, segments: &[PathSegment]) -> DrawResult {
        let beneath = HALF + 1;
        let mut before: Option<(i32, i32)> = None;
        for segment in segments.iter().filter(|segment| self.overlaps(segment.from, segment.to)) {
            let (Some(y0), Some(y1)) = (self.y(segment.from_lane), self.y(segment.lane)) else {
                // Joining the gap would attribute its time to another lane.
                before = None;
                continue;
            };
            let (start, end) =
                ((self.x(segment.from), y0 + beneath), (self.x(segment.to), y1 + beneath));
            if let Some(before) = before {
                self.canvas.line(before, start, (DARK, 2))?;
            }
            self.canvas.line(start, end, (DARK, 2))?;
            before = Some(end);
        }
        Ok(())
    }

    fn phases(&self, service: &ServiceRecord, y: i32) -> DrawResult {
        let measure = &service.measure;
        let worst = measure.worst.and_then(|worst| measure.outages.get(worst));
        let Some(outage) = worst else { return Ok(()) };
        let name = LabelStyle::new(12, DARK, Anchor::Right);
        self.canvas.text((LEFT - 10, y), &service.name, name)?;
        let mut reached = outage.onset;
        for (phase, colour) in service.phases.iter().zip(COLOURS.iter().cycle()) {
            let from = reached;
            reached = reached + phase.span;
            let ends = (self.x(from), self.x(reached));
            if ends.0 < ends.1 {
                self.canvas.fill((ends.0, y - ROW / 2), (ends.1, y + ROW / 2), *colour)?;
            }
            let text = format!("{} {} s", display_label(&phase.name), rounded(phase.span));
            self.label(ends, y, &text, super::phases::text_colour_on(*colour))?;
        }
        let end = self.x(outage.onset + outage.rto.span());
        if self.x(reached) < end {
            self.canvas.fill((self.x(reached), y - ROW / 2), (end, y + ROW / 2), MIDDLE)?;
        }
        let more = if measure.rto.censored() { "> " } else { "" };
        let text = format!("RTO {more}{} s", rounded(measure.rto.span()));
        let width = text_width(&text, 12);
        let x = end + 6;
        self.canvas.fill((x - 2, y - HALF), (x + width, y + HALF), WHITE)?;
        self.canvas.text((x, y), &text, LabelStyle::new(12, DARK, Anchor::Left))
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::time::SimDuration;
    use hadr_runner::record::{Rto, Violation};
    use hadr_runner::sample;

    use super::*;

    #[test]
    fn draws_lanes_faults_and_phases_unless_empty() {
        let at = |ms| SimTime::START + SimDuration::from_millis(ms);
        let window = (at(29_500), at(32_900));
        let svg = draw(&sample::record(), &sample::trace(), window).expect("the diagram is drawn");
        let drawn = |text: &str| svg.lines().any(|line| line == text);
        for text in ["client1", "nn1", "jn1", "active", "kill nn1", "client retry 1.100 s"] {
            assert!(drawn(text), "{text}");
        }
        assert!(
            drawn("RTO 2.531 s") && !drawn("lock 0.003 s"),
            "labels that do not fit are omitted"
        );
        assert_eq!(draw(&sample::record(), &Trace::default(), window), None);
        assert_eq!(draw(&sample::record(), &sample::trace(), (window.1, window.0)), None);
    }

    #[test]
    fn narrow_window_shows_censored_rto_and_violation() {
        let at = |ms| SimTime::START + SimDuration::from_millis(ms);
        let mut record = sample::record();
        record.services[1].phases.clear();
        record.services[1].measure.rto = Rto::LongerThan(SimDuration::from_secs(9));
        let (claim, evidence) = (String::new(), Vec::new());
        record.violations = vec![Violation { property: "a/b", at: at(30_001), claim, evidence }];
        let svg = draw(&record, &sample::trace(), (at(30_000), at(30_003)))
            .expect("the diagram is drawn");
        for text in ["RTO &gt; 9.000 s", "a/b violated at 30.001 s (dashed)", "30.0005 s"] {
            assert!(svg.contains(text), "{text}");
        }
    }
}
