//! Plots the RTO distribution of each design as a row of a raincloud plot.
//!
//! Runs without an outage appear left of the histogram, and runs that did not recover appear right
//! of it in vermilion. Dots below it mark p50, p95 and p99 (light to dark) with their confidence
//! intervals. Other findings are listed under the design's name.

use std::collections::BTreeMap;

use hadr_campaign::summary::{Quantile, Rto, ServiceSummary};
use hadr_core::engine::time::SimDuration;
use plotters::style::RGBColor;

use super::canvas::{
    Anchor, BAD, COLOURS, Canvas, DARK, DrawResult, LIGHT, LabelStyle, MIDDLE, PALE, render_svg,
};
use super::scale::Scale;
use super::{Line, Table};
use crate::compare::overview::flags;
use crate::compare::table::rto_text;
use crate::format::paint::Ink;

const WIDTH: u32 = 1_000;
const TOP: i32 = 64;
const ROW: i32 = 74;
const HISTOGRAM_HEIGHT: i32 = 40;
const NAME: i32 = 196;
/// The x position of runs without an outage.
const ZERO: i32 = 226;
/// The ends of the axis, with and without an extra bar on that side.
const LEFT: [i32; 2] = [262, 216];
const RIGHT: [i32; 2] = [744, 842];
/// The x position of runs that did not recover.
const CENSORED_X: i32 = 812;
const TEXT: i32 = 872;
const COLUMN: i32 = 4;

pub(super) fn draw(table: &Table, lines: &[Line<'_>]) -> Option<String> {
    let all = || {
        lines
            .iter()
            .filter_map(|line| line.service)
            .flat_map(|service| &service.full_recovery().rto.sorted)
    };
    let (has_zero, censored) =
        (all().any(|rto| rto.span().is_zero()), all().any(|rto| rto.censored()));
    let within = all().filter(|rto| !rto.censored() && !rto.span().is_zero()).map(|rto| rto.span());
    let (least, most) = match (within.clone().min(), within.max()) {
        (Some(least), Some(most)) => (least, most),
        (_, _) if censored => (SimDuration::from_secs(1), SimDuration::from_secs(600)),
        (_, _) => return None,
    };
    let ends = (LEFT[usize::from(!has_zero)], RIGHT[usize::from(!censored)]);
    let scale = Scale::logarithmic(least, most, ends);
    let bottom = TOP + ROW * i32::try_from(lines.len()).ok()?;
    let height = u32::try_from(bottom + 46).ok()?;
    render_svg((WIDTH, height), |canvas| {
        let title = format!("RTO of {} under {}", table.service, table.disaster);
        canvas.text((16, 24), &title, LabelStyle::new(17, DARK, Anchor::Left))?;
        let note =
            "bars: number of runs · dots: p50, p95, p99 with 95 % confidence intervals · log scale";
        canvas.text((16, 45), note, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
        for n in (0..lines.len()).step_by(2) {
            let top = TOP + ROW * i32::try_from(n).unwrap_or(0);
            canvas.fill((0, top), (1_000, top + ROW), PALE)?;
        }
        for (at, label) in scale.ticks() {
            canvas.line((at, TOP), (at, bottom + 4), (LIGHT, 1))?;
            canvas.text((at, bottom + 16), &label, LabelStyle::new(11, MIDDLE, Anchor::Middle))?;
        }
        let below = LabelStyle::new(11, MIDDLE, Anchor::Middle);
        if has_zero {
            canvas.text((ZERO, bottom + 16), "no", below)?;
            canvas.text((ZERO, bottom + 30), "outage", below)?;
        }
        if censored {
            let bad = LabelStyle { colour: BAD, ..below };
            canvas.text((CENSORED_X, bottom + 16), "not", bad)?;
            canvas.text((CENSORED_X, bottom + 30), "recovered", bad)?;
        }
        for ((line, n), colour) in lines.iter().zip(0..).zip(COLOURS.iter().cycle()) {
            row(canvas, line, (TOP + ROW * n, *colour), &scale)?;
        }
        Ok(())
    })
}

fn row(canvas: &Canvas<'_>, line: &Line<'_>, place: (i32, RGBColor), scale: &Scale) -> DrawResult {
    let (top, colour) = place;
    let name = LabelStyle::new(13, DARK, Anchor::Right);
    let base = top + 6 + HISTOGRAM_HEIGHT;
    canvas.text((NAME, base - 12), &line.cell.architecture, name)?;
    let Some(service) = line.service else {
        let reason = line.cell.not_applicable.as_deref().unwrap_or("not simulated");
        let text = format!("not applicable: {reason}");
        let left = scale.ends().0;
        return canvas.text((left, base - 12), &text, LabelStyle::new(12, MIDDLE, Anchor::Left));
    };
    for (flag, y) in flags(line.cell, service).iter().zip((base + 4..).step_by(14)) {
        let colour = if flag.ink == Ink::Bad { BAD } else { MIDDLE };
        canvas.text((NAME, y), &flag.text, LabelStyle::new(11, colour, Anchor::Right))?;
    }
    let (left, right) = scale.ends();
    canvas.line((left, base), (right, base), (LIGHT, 1))?;
    histogram(canvas, service, (base, colour), scale)?;
    let rto = &service.full_recovery().rto;
    for (quantile, n) in [&rto.p50, &rto.p95, &rto.p99].into_iter().zip(0..) {
        if let Some(quantile) = quantile {
            interval(canvas, quantile, (base + 7 + n * 7, darken(colour, n)), scale)?;
        }
    }
    // List the quantiles that the sample size supports, then the maximum.
    let quantiles = [(&rto.p50, "p50"), (&rto.p95, "p95"), (&rto.p99, "p99")];
    let known = quantiles.into_iter().filter_map(|(of, label)| Some((of.as_ref()?.at, label)));
    let values = known.chain(rto.max.map(|max| (max, "max")));
    for ((rto, label), y) in values.zip((top + 14..).step_by(15)) {
        let value = match rto {
            Rto::Lasted(SimDuration::ZERO) => "no outage".to_owned(),
            Rto::Lasted(_) | Rto::LongerThan(_) => rto_text(rto),
        };
        canvas.text((TEXT, y), label, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
        canvas.text((TEXT + 32, y), &value, LabelStyle::new(11, DARK, Anchor::Left))?;
    }
    Ok(())
}

/// Draws run counts per bin. Each row has its own vertical scale.
fn histogram(
    canvas: &Canvas<'_>,
    service: &ServiceSummary,
    place: (i32, RGBColor),
    scale: &Scale,
) -> DrawResult {
    let (base, colour) = place;
    let axis = scale.ends().0;
    let (mut columns, mut zero, mut censored) = (BTreeMap::<i32, i32>::new(), 0, 0);
    for rto in &service.full_recovery().rto.sorted {
        match rto {
            Rto::LongerThan(_) => censored += 1,
            Rto::Lasted(SimDuration::ZERO) => zero += 1,
            Rto::Lasted(span) => {
                *columns.entry((scale.position(*span) - axis) / COLUMN).or_insert(0) += 1;
            }
        }
    }
    let most = columns.values().copied().max().unwrap_or(1).max(5);
    for (column, count) in columns {
        let left = axis + column * COLUMN;
        let height = (HISTOGRAM_HEIGHT * count / most).max(2);
        canvas.fill((left, base - height), (left + COLUMN - 1, base), colour)?;
    }
    let all = i32::try_from(service.full_recovery().rto.sorted.len()).unwrap_or(i32::MAX).max(1);
    for (at, count, colour) in [(ZERO, zero, colour), (CENSORED_X, censored, BAD)] {
        if 0 < count {
            let height = ((HISTOGRAM_HEIGHT - 12) * count / all).max(2);
            canvas.fill((at - 9, base - height), (at + 9, base), colour)?;
            let text = format!("{count}");
            let above = (at, base - height - 8);
            canvas.text(above, &text, LabelStyle::new(11, colour, Anchor::Middle))?;
        }
    }
    Ok(())
}

fn interval(
    canvas: &Canvas<'_>,
    quantile: &Quantile<Rto>,
    place: (i32, RGBColor),
    scale: &Scale,
) -> DrawResult {
    let (y, colour) = place;
    let x = |rto: Rto| match rto {
        Rto::Lasted(SimDuration::ZERO) => ZERO,
        Rto::Lasted(span) => scale.position(span),
        Rto::LongerThan(_) => CENSORED_X,
    };
    canvas.line((x(quantile.lower), y), (x(quantile.upper), y), (colour, 2))?;
    canvas.dot((x(quantile.at), y), 3, colour)
}

/// Darkens a colour by `step` fifths.
fn darken(colour: RGBColor, step: i32) -> RGBColor {
    let part = |value: u8| {
        let darker = i32::from(value) * (5 - step) / 5;
        u8::try_from(darker).unwrap_or(0)
    };
    RGBColor(part(colour.0), part(colour.1), part(colour.2))
}
