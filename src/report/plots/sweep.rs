//! Sweep: how RTO, RPO or failovers follow one knob, as a curve, or two, as a map.
//!
//! Here: geometry.
//! Never here: statistics.
//! Modelled on: line charts with order-statistic intervals; heat maps with their numbers in them.

use plotters::style::RGBColor;

use super::canvas::{Anchor, BAD, COLOURS, Canvas, DARK, Drawn, LIGHT, Lettering, MIDDLE, picture};
use super::scale::Scale;
use crate::campaign::summary::{Quantile, Rpo, ServiceSummary};
use crate::campaign::sweep::Axis;
use crate::engine::time::SimDuration;
use crate::report::decimal::brief;

const WIDTH: u32 = 900;
const LEFT: i32 = 90;
const RIGHT: i32 = 860;
const TOP: i32 = 70;
const BOTTOM: i32 = 380;
const CELL: i32 = 44;

/// A quantile with its interval.
#[derive(Clone, Copy)]
pub(super) struct Level {
    ends: [SimDuration; 2],
    at: SimDuration,
    /// It is longer than that.
    open: bool,
}

/// Median and p95; none: too few runs, or the disaster is not applicable.
pub(super) type Point = [Option<Level>; 2];

/// Of the RTO of a service.
pub(super) fn rto(service: &ServiceSummary) -> Point {
    [&service.rto.p50, &service.rto.p95].map(|quantile| {
        let Quantile { at, lower, upper, .. } = quantile.as_ref()?;
        let ends = [lower.span(), upper.span()];
        Some(Level { ends, at: at.span(), open: at.censored() })
    })
}

/// Of its RPO.
pub(super) fn rpo(service: &ServiceSummary) -> Point {
    let age = |rpo: &Rpo| match rpo {
        Rpo::Lost(age) => Some(*age),
        Rpo::NotAudited => None,
    };
    [&service.rpo.p50, &service.rpo.p95].map(|quantile| {
        let Quantile { at, lower, upper, .. } = quantile.as_ref()?;
        Some(Level { ends: [age(lower)?, age(upper)?], at: age(at)?, open: service.rpo_at_least })
    })
}

fn spans(points: &[Point]) -> Option<(SimDuration, SimDuration)> {
    let all = points.iter().flatten().flatten().flat_map(|level| level.ends);
    let seen = all.filter(|span| !span.is_zero());
    Some((seen.clone().min()?, seen.max()?))
}

fn told(level: &Level) -> String {
    match (level.at, level.open) {
        (SimDuration::ZERO, _) => "–".to_owned(),
        (span, false) => brief(span),
        (span, true) => format!("> {}", brief(span)),
    }
}

/// One knob: median and p95, each with its interval.
pub(super) fn curve(title: &str, axis: &Axis, points: &[Point]) -> Option<String> {
    let (least, most) = spans(points)?;
    let scale = Scale::logarithmic(least, most, (BOTTOM, TOP + 10));
    picture((WIDTH, 450), |canvas| {
        let note = "median (blue) and p95 (orange) in seconds, with 95 % intervals";
        let is_open = points.iter().flatten().flatten().any(|level| level.open);
        let note = format!("{note}{}", if is_open { "; red: that or more" } else { "" });
        frame(canvas, [title, &note], axis, scale.marks())?;
        for level in 0..2 {
            line(canvas, (points, &|at| across(axis, at), &scale), level)?;
        }
        Ok(())
    })
}

/// One knob: the fewest, the median and the most failovers of a run.
pub(super) fn failovers(axis: &Axis, points: &[Option<[usize; 3]>]) -> Option<String> {
    let most = points.iter().flatten().map(|[.., most]| *most).max()?;
    let step = most.div_ceil(8).max(1);
    let top = most.next_multiple_of(step).max(1);
    let y = |count: usize| {
        let thousandths = i32::try_from(1_000 * count / top).unwrap_or(1_000);
        BOTTOM - (BOTTOM - TOP - 10) * thousandths / 1_000
    };
    picture((WIDTH, 450), |canvas| {
        let marks = (0..=top).step_by(step).map(|count| (y(count), count.to_string()));
        frame(canvas, ["Failovers in a run", "the median, the fewest and the most"], axis, marks)?;
        let mut last = None;
        for (point, at) in points.iter().zip(0..) {
            let here = point.map(|counts| counts.map(|count| (across(axis, at), y(count))));
            if let Some([fewest, median, most]) = here {
                canvas.line(fewest, most, (COLOURS[0], 1))?;
                canvas.line(last.unwrap_or(median), median, (COLOURS[0], 2))?;
                canvas.dot(median, 4, COLOURS[0])?;
            }
            last = here.map(|[_, median, _]| median);
        }
        Ok(())
    })
}

/// Where the n-th value of a knob stands.
fn across(axis: &Axis, at: i32) -> i32 {
    let count = i32::try_from(axis.values.len()).unwrap_or(i32::MAX);
    LEFT + 30 + (RIGHT - LEFT - 60) * at / (count - 1).max(1)
}

/// What stands around a curve; `marks` are heights with their labels.
fn frame(
    canvas: &Canvas<'_>,
    [title, note]: [&str; 2],
    axis: &Axis,
    marks: impl IntoIterator<Item = (i32, String)>,
) -> Drawn {
    canvas.text((16, 24), title, Lettering::new(17, DARK, Anchor::Left))?;
    canvas.text((16, 45), note, Lettering::new(11, MIDDLE, Anchor::Left))?;
    for (y, label) in marks {
        canvas.line((LEFT, y), (RIGHT, y), (LIGHT, 1))?;
        canvas.text((LEFT - 8, y), &label, Lettering::new(11, MIDDLE, Anchor::Right))?;
    }
    for (value, at) in axis.values.iter().zip(0..) {
        let below = (across(axis, at), BOTTOM + 18);
        canvas.text(below, value, Lettering::new(11, MIDDLE, Anchor::Middle))?;
    }
    let name = Lettering::new(12, DARK, Anchor::Middle);
    canvas.text(((LEFT + RIGHT) / 2, BOTTOM + 44), axis.name(), name)
}

fn line(
    canvas: &Canvas<'_>,
    (points, x, scale): (&[Point], &dyn Fn(i32) -> i32, &Scale),
    level: usize,
) -> Drawn {
    let colour = COLOURS[level];
    let place = |span: SimDuration| if span.is_zero() { BOTTOM } else { scale.place(span) };
    let mut last = None;
    for (point, at) in points.iter().zip(0..) {
        let Some(Level { ends: [lower, upper], at: value, open }) = point[level] else {
            last = None;
            continue;
        };
        let here = (x(at), place(value));
        canvas.line((here.0, place(lower)), (here.0, place(upper)), (colour, 1))?;
        if let Some(last) = last.replace(here) {
            canvas.line(last, here, (colour, 2))?;
        }
        canvas.dot(here, 4, if open { BAD } else { colour })?;
    }
    Ok(())
}

/// Two knobs: the median in each cell, darker the longer.
pub(super) fn map(title: &str, axes: [&Axis; 2], points: &[Point]) -> Option<String> {
    let (least, most) = spans(points)?;
    let shade = Scale::logarithmic(least, most, (0, 200));
    let [rows, columns] = axes.map(|axis| i32::try_from(axis.values.len()).unwrap_or(i32::MAX));
    let left = 200;
    let width = ((i32::try_from(WIDTH).ok()? - left - 20) / columns).min(110);
    let height = u32::try_from(TOP + 20 + rows * CELL + 30).ok()?;
    picture((WIDTH, height), |canvas| {
        canvas.text((16, 24), title, Lettering::new(17, DARK, Anchor::Left))?;
        let note =
            format!("median in seconds · down: {} · across: {}", axes[0].name(), axes[1].name());
        canvas.text((16, 45), &note, Lettering::new(11, MIDDLE, Anchor::Left))?;
        for (value, at) in axes[1].values.iter().zip(0..) {
            let above = (left + at * width + width / 2, TOP + 8);
            canvas.text(above, value, Lettering::new(11, MIDDLE, Anchor::Middle))?;
        }
        for (value, row) in axes[0].values.iter().zip(0..) {
            let y = TOP + 20 + row * CELL;
            let beside = (left - 10, y + CELL / 2);
            canvas.text(beside, value, Lettering::new(11, MIDDLE, Anchor::Right))?;
            for column in 0..columns {
                let at = usize::try_from(row * columns + column).unwrap_or(0);
                let median = points.get(at).and_then(|point| point[0]);
                let (x, text) = (left + column * width, median.as_ref().map(told));
                let dark = median.filter(|median| !median.at.is_zero());
                let dark = dark.map_or(0, |median| shade.place(median.at));
                let fade = |full: u8| {
                    let part = 255 - (255 - i32::from(full)) * dark / 255;
                    u8::try_from(part).unwrap_or(u8::MAX)
                };
                let RGBColor(red, green, blue) = COLOURS[0];
                let colour = RGBColor(fade(red), fade(green), fade(blue));
                canvas.fill((x, y), (x + width - 2, y + CELL - 2), colour)?;
                let ink = if 160 < dark { RGBColor(255, 255, 255) } else { DARK };
                let centre = (x + width / 2, y + CELL / 2);
                let text = text.unwrap_or_else(|| "?".to_owned());
                canvas.text(centre, &text, Lettering::new(12, ink, Anchor::Middle))?;
            }
        }
        Ok(())
    })
}
