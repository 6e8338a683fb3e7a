//! Plots measurements of real software (orange dots) below a histogram of simulated runs.
//!
//! Each quantity has its own row and axis. Runs in which the event never occurred are counted on
//! the right.

use std::collections::BTreeMap;

use hadr_campaign::validate::{Experiment, Match, Observation, SpanRow};
use hadr_core::engine::time::SimDuration;

use super::canvas::{
    Anchor, BAD, COLOURS, Canvas, DARK, DrawResult, LIGHT, LabelStyle, MIDDLE, PALE, render_svg,
};
use super::scale::Scale;
use crate::validate::table::verdict_label;

const WIDTH: u32 = 900;
const TOP: i32 = 60;
const ROW: i32 = 98;
const HISTOGRAM_HEIGHT: i32 = 34;
/// The maximum height of a column of dots.
const DOTS_HEIGHT: i32 = 22;
const NAME: i32 = 180;
const ENDS: (i32, i32) = (200, 700);
const NEVER: i32 = 735;
const TEXT: i32 = 775;
const COLUMN: i32 = 5;

/// Returns `None` if the experiment measures no durations.
pub(super) fn draw(experiment: &Experiment) -> Option<String> {
    let rows = i32::try_from(experiment.spans.len()).ok().filter(|rows| 0 < *rows)?;
    let height = u32::try_from(TOP + ROW * rows + 8).ok()?;
    render_svg((WIDTH, height), |canvas| {
        canvas.text((16, 22), &experiment.name, LabelStyle::new(17, DARK, Anchor::Left))?;
        let note = format!(
            "blue: {} simulated runs · orange: {} runs on real software · time since the fault",
            experiment.simulated, experiment.measured
        );
        canvas.text((16, 43), &note, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
        for (text, y) in warnings(experiment).zip([22, 43]) {
            canvas.text((884, y), &text, LabelStyle::new(12, BAD, Anchor::Right))?;
        }
        for (row, n) in experiment.spans.iter().zip(0..) {
            let top = TOP + ROW * n;
            if n % 2 == 0 {
                canvas.fill((0, top), (900, top + ROW), PALE)?;
            }
            draw_row(canvas, row, top)?;
        }
        Ok(())
    })
}

/// Problems with the simulation that no row shows.
fn warnings(experiment: &Experiment) -> impl Iterator<Item = String> {
    let mismatches = experiment.outcomes.iter().filter(|row| row.verdict == Match::Disagrees);
    let mismatches = Vec::from_iter(mismatches.map(|row| row.name.as_str())).join(", ");
    let mismatches =
        (!mismatches.is_empty()).then(|| format!("outcomes that disagree: {mismatches}"));
    let runs = experiment.unharmed;
    mismatches
        .into_iter()
        .chain((0 < runs).then(|| format!("runs without a valid injection: {runs}")))
}

fn spans(of: &[Observation]) -> impl Iterator<Item = SimDuration> {
    of.iter().filter_map(|seen| match seen {
        Observation::After(span) => Some(*span),
        Observation::Never => None,
    })
}

/// Returns run counts keyed by each bin's left edge, and the largest count.
fn columns(of: &[Observation], scale: &Scale) -> (BTreeMap<i32, i32>, i32) {
    let mut columns = BTreeMap::new();
    for at in spans(of).map(|span| scale.position(span)) {
        *columns.entry(at - (at - ENDS.0) % COLUMN).or_default() += 1;
    }
    let most = columns.values().copied().max().unwrap_or(1);
    (columns, most)
}

fn draw_row(canvas: &Canvas<'_>, row: &SpanRow, top: i32) -> DrawResult {
    let base = top + 8 + HISTOGRAM_HEIGHT;
    canvas.text((NAME, base - 10), &row.name, LabelStyle::new(12, DARK, Anchor::Right))?;
    let (verdict, colour) = (verdict_label(row.verdict), verdict_colour(row.verdict));
    canvas.text((TEXT, base - 10), verdict, LabelStyle::new(12, colour, Anchor::Left))?;
    let p = row.spans.distance.p;
    let p = if p < 0.001 { "p < 0.001".to_owned() } else { format!("p = {p:.3}") };
    canvas.text((TEXT, base + 6), &p, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
    if let Some(watched) = row.watched {
        let text = format!("observed for {} s", watched.as_millis() / 1_000);
        canvas.text((TEXT, base + 22), &text, LabelStyle::new(11, MIDDLE, Anchor::Left))?;
    }

    let all = || spans(&row.spans.simulated).chain(spans(&row.spans.measured));
    if let (Some(least), Some(most)) = (all().min(), all().max()) {
        let scale = Scale::between(least, most, ENDS);
        canvas.line((ENDS.0, base), (ENDS.1, base), (LIGHT, 1))?;
        for (at, label) in scale.ticks() {
            canvas.line((at, base), (at, base + 4), (MIDDLE, 1))?;
            let below = LabelStyle::new(10, MIDDLE, Anchor::Middle);
            canvas.text((at, base + DOTS_HEIGHT + 24), &label, below)?;
        }
        let (simulated, most) = columns(&row.spans.simulated, &scale);
        for (left, count) in simulated {
            let height = (HISTOGRAM_HEIGHT * count / most).max(1);
            canvas.fill((left, base - height), (left + COLUMN - 1, base), COLOURS[0])?;
        }
        let (measured, most) = columns(&row.spans.measured, &scale);
        for (left, count) in measured {
            for rank in 0..count {
                let down = (COLUMN * rank).min(DOTS_HEIGHT * rank / (most - 1).max(1));
                canvas.disc((left + 2, base + 8 + down), 2, COLOURS[1])?;
            }
        }
    }
    let never = |of: &[Observation]| of.iter().filter(|seen| **seen == Observation::Never).count();
    let counts = [(&row.spans.simulated, COLOURS[0], -8), (&row.spans.measured, COLOURS[1], 9)];
    for (sample, colour, y) in counts {
        let count = never(sample);
        if 0 < count {
            let text = format!("never: {count}");
            canvas.text((NEVER, base + y), &text, LabelStyle::new(11, colour, Anchor::Middle))?;
        }
    }
    Ok(())
}

const fn verdict_colour(verdict: Match) -> plotters::style::RGBColor {
    match verdict {
        Match::Agrees | Match::Near => COLOURS[2],
        Match::Disagrees => BAD,
        Match::Open => MIDDLE,
    }
}
