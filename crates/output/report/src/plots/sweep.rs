//! Plots sweep results: a curve for one parameter, or a heat map for two.

use hadr_campaign::summary::{Quantile, Rpo, ServiceSummary};
use hadr_campaign::sweep::Axis;
use hadr_core::engine::time::SimDuration;
use hadr_text::rounded;
use plotters::style::RGBColor;

use super::canvas::{
    Anchor, BAD, COLOURS, Canvas, DARK, DrawResult, LIGHT, LabelStyle, MIDDLE, render_svg,
};
use super::scale::Scale;

const WIDTH: u32 = 900;
const LEFT: i32 = 90;
const RIGHT: i32 = 860;
const TOP: i32 = 70;
const BOTTOM: i32 = 380;
const CELL: i32 = 44;
/// The gap in pixels between zero and the logarithmic scale.
const BREAK: i32 = 34;

/// A quantile with its interval.
#[derive(Clone, Copy)]
pub(super) struct Estimate {
    ends: [SimDuration; 2],
    at: SimDuration,
    /// Whether the value is only a lower bound.
    open: bool,
    /// Whether the interval has no upper bound, because runs did not recover or were not audited.
    unbounded: bool,
}

/// The median and p95. `None` if there are too few runs or the fault was not injected.
pub(super) type Point = [Option<Estimate>; 2];

pub(super) fn rto(service: &ServiceSummary) -> Point {
    [&service.full_recovery().rto.p50, &service.full_recovery().rto.p95].map(|quantile| {
        let Quantile { at, lower, upper, .. } = quantile.as_ref()?;
        let ends = [lower.span(), upper.span()];
        Some(Estimate { ends, at: at.span(), open: at.censored(), unbounded: upper.censored() })
    })
}

pub(super) fn rpo(service: &ServiceSummary) -> Point {
    let age = |rpo: &Rpo| match rpo {
        Rpo::Lost(age) => Some(*age),
        Rpo::NotAudited => None,
    };
    [&service.rpo.p50, &service.rpo.p95].map(|quantile| {
        let Quantile { at, lower, upper, .. } = quantile.as_ref()?;
        let (at, upper, open) = (age(at)?, age(upper), service.rpo_at_least);
        let ends = [age(lower)?, upper.unwrap_or(at)];
        Some(Estimate { ends, at, open, unbounded: open || upper.is_none() })
    })
}

fn spans(points: &[Point]) -> Option<(SimDuration, SimDuration)> {
    let all = points.iter().flatten().flatten().flat_map(|level| level.ends);
    let seen = all.filter(|span| !span.is_zero());
    Some((seen.clone().min()?, seen.max()?))
}

fn value_text(level: &Estimate) -> String {
    match (level.at, level.open) {
        (SimDuration::ZERO, false) => "0".to_owned(),
        (SimDuration::ZERO, true) => "≥ 0".to_owned(),
        (span, false) => rounded(span),
        (span, true) => format!("> {}", rounded(span)),
    }
}

/// Plots the median and p95, with confidence intervals, against one parameter.
pub(super) fn curve(title: &str, axis: &Axis, points: &[Point]) -> Option<String> {
    let (least, most) = spans(points)?;
    let any = |is: fn(&Estimate) -> bool| points.iter().flatten().flatten().any(is);
    let zero = any(|level| level.ends[0].is_zero()).then(|| (BOTTOM, "0".to_owned()));
    let floor = if zero.is_some() { BOTTOM - BREAK } else { BOTTOM };
    let scale = Scale::logarithmic(least, most, (floor, TOP + 10));
    let legend = [
        (true, "median (blue)"),
        (points.iter().any(|[_, p95]| p95.is_some()), " and p95 (orange)"),
        (true, ", with 95 % confidence intervals"),
        (any(|level| level.open), " · ≥: lower bound"),
        (any(|level| level.unbounded), " · arrow: no upper bound"),
        (
            points.iter().any(|[median, _]| median.is_none()),
            " · ?: fault not injected, or too few runs",
        ),
    ];
    let note: String = legend.iter().filter_map(|(is, text)| is.then_some(*text)).collect();
    render_svg((WIDTH, 450), |canvas| {
        frame(canvas, [title, &note], axis, zero.into_iter().chain(scale.ticks()))?;
        for (_, at) in points.iter().zip(0..).filter(|([median, _], _)| median.is_none()) {
            let middle = (x_position(axis, at), (TOP + BOTTOM) / 2);
            canvas.text(middle, "?", LabelStyle::new(17, MIDDLE, Anchor::Middle))?;
        }
        for level in 0..2 {
            line(canvas, (points, &|at| x_position(axis, at), &scale), level)?;
        }
        Ok(())
    })
}

/// Plots the minimum, median and maximum failovers per run against one parameter.
pub(super) fn failovers(axis: &Axis, points: &[Option<[usize; 3]>]) -> Option<String> {
    let most = points.iter().flatten().map(|[.., most]| *most).max()?;
    let step = most.div_ceil(8).max(1);
    let top = most.next_multiple_of(step).max(1);
    let y = |count: usize| {
        let thousandths = i32::try_from(1_000 * count / top).unwrap_or(1_000);
        BOTTOM - (BOTTOM - TOP - 10) * thousandths / 1_000
    };
    render_svg((WIDTH, 450), |canvas| {
        let ticks = (0..=top).step_by(step).map(|count| (y(count), count.to_string()));
        frame(canvas, ["Failovers per run", "median, minimum and maximum"], axis, ticks)?;
        let mut last = None;
        for (point, at) in points.iter().zip(0..) {
            let here = point.map(|counts| counts.map(|count| (x_position(axis, at), y(count))));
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

/// The x position of the parameter value at index `at`.
fn x_position(axis: &Axis, at: i32) -> i32 {
    let count = i32::try_from(axis.values.len()).unwrap_or(i32::MAX);
    LEFT + 30 + (RIGHT - LEFT - 60) * at / (count - 1).max(1)
}

/// Draws the title, grid and axis labels. `ticks` holds y positions and their labels.
fn frame(
    canvas: &Canvas<'_>,
    [title, note]: [&str; 2],
    axis: &Axis,
    ticks: impl IntoIterator<Item = (i32, String)>,
) -> DrawResult {
    canvas.text((16, 24), title, LabelStyle::new(17, DARK, Anchor::Left))?;
    canvas.text((16, 45), note, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
    for (y, label) in ticks {
        canvas.line((LEFT, y), (RIGHT, y), (LIGHT, 1))?;
        canvas.text((LEFT - 8, y), &label, LabelStyle::new(11, MIDDLE, Anchor::Right))?;
    }
    for (value, at) in axis.values.iter().zip(0..) {
        let below = (x_position(axis, at), BOTTOM + 18);
        canvas.text(below, value, LabelStyle::new(11, MIDDLE, Anchor::Middle))?;
    }
    let name = LabelStyle::new(12, DARK, Anchor::Middle);
    canvas.text(((LEFT + RIGHT) / 2, BOTTOM + 44), axis.name(), name)
}

fn line(
    canvas: &Canvas<'_>,
    (points, x, scale): (&[Point], &dyn Fn(i32) -> i32, &Scale),
    level: usize,
) -> DrawResult {
    let colour = COLOURS[level];
    let place = |span: SimDuration| if span.is_zero() { BOTTOM } else { scale.position(span) };
    let mut last = None;
    for (point, at) in points.iter().zip(0..) {
        let Some(Estimate { ends: [lower, upper], at: value, open, unbounded }) = point[level]
        else {
            last = None;
            continue;
        };
        let here = (x(at), place(value));
        let tip = (here.0, if unbounded { TOP - 8 } else { place(upper) });
        canvas.line((here.0, place(lower)), tip, (colour, 1))?;
        if unbounded {
            canvas.line((tip.0 - 4, tip.1 + 7), tip, (colour, 1))?;
            canvas.line((tip.0 + 4, tip.1 + 7), tip, (colour, 1))?;
        }
        if let Some(last) = last.replace(here) {
            canvas.line(last, here, (colour, 2))?;
        }
        canvas.dot(here, 4, colour)?;
        if open {
            canvas.text((here.0 - 7, here.1 - 9), "≥", LabelStyle::new(15, BAD, Anchor::Right))?;
        }
    }
    Ok(())
}

/// Plots the median against two parameters. Longer durations are darker.
pub(super) fn heat_map(title: &str, axes: [&Axis; 2], points: &[Point]) -> Option<String> {
    let (least, most) = spans(points)?;
    let shade = Scale::logarithmic(least, most, (0, 200));
    let [rows, columns] = axes.map(|axis| i32::try_from(axis.values.len()).unwrap_or(i32::MAX));
    let left = 200;
    let width = ((i32::try_from(WIDTH).ok()? - left - 20) / columns).min(110);
    let height = u32::try_from(TOP + 20 + rows * CELL + 30).ok()?;
    render_svg((WIDTH, height), |canvas| {
        canvas.text((16, 24), title, LabelStyle::new(17, DARK, Anchor::Left))?;
        let note = format!("median · rows: {} · columns: {}", axes[0].name(), axes[1].name());
        canvas.text((16, 45), &note, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
        for (value, at) in axes[1].values.iter().zip(0..) {
            let above = (left + at * width + width / 2, TOP + 8);
            canvas.text(above, value, LabelStyle::new(11, MIDDLE, Anchor::Middle))?;
        }
        for (value, row) in axes[0].values.iter().zip(0..) {
            let y = TOP + 20 + row * CELL;
            let beside = (left - 10, y + CELL / 2);
            canvas.text(beside, value, LabelStyle::new(11, MIDDLE, Anchor::Right))?;
            for column in 0..columns {
                let at = usize::try_from(row * columns + column).unwrap_or(0);
                let median = points.get(at).and_then(|point| point[0]);
                let (x, text) = (left + column * width, median.as_ref().map(value_text));
                let dark = median.filter(|median| !median.at.is_zero());
                let dark = dark.map_or(0, |median| shade.position(median.at));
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
                canvas.text(centre, &text, LabelStyle::new(12, ink, Anchor::Middle))?;
            }
        }
        Ok(())
    })
}
