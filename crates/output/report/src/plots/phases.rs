//! Plots each design's mean RTO as a stacked bar of critical-path phases.
//!
//! Only runs that recovered are included. An outlier is truncated, marked with two notches and
//! labelled with its full value.

use hadr_campaign::summary::ServiceSummary;
use hadr_core::engine::time::SimDuration;
use hadr_text::rounded;
use plotters::style::{RGBColor, WHITE};

use super::canvas::{
    Anchor, COLOURS, Canvas, DARK, DrawResult, LIGHT, LabelStyle, MIDDLE, render_svg,
};
use super::scale::Scale;
use super::{Line, Table};
use crate::format::labels::display_label;

const WIDTH: u32 = 1_000;
const TOP: i32 = 84;
const ROW: i32 = 40;
const NAME: i32 = 196;
const LEFT: i32 = 212;
const RIGHT: i32 = 820;

pub(super) fn draw(table: &Table, lines: &[Line<'_>], names: &[&str]) -> Option<String> {
    let with: Vec<(&str, &ServiceSummary)> = lines
        .iter()
        .filter_map(|line| Some((line.cell.architecture.as_str(), line.service?)))
        .filter(|(_, service)| !service.phases.is_empty())
        .collect();
    let most = axis_length(with.iter().map(|one| total(one.1)).collect())?;
    let scale = Scale::linear(most, (LEFT, RIGHT));
    let keys = keys(names, |name| with.iter().any(|one| one.1.phases.iter().any(|p| p.0 == name)));
    let first = TOP + keys.last()?.at.1;
    let bottom = first + ROW * i32::try_from(with.len()).ok()?;
    let height = u32::try_from(bottom + 30).ok()?;
    render_svg((WIDTH, height), |canvas| {
        let (service, disaster) = (&table.service, &table.disaster);
        let title = format!("Mean RTO by phase: {service} under {disaster}");
        canvas.text((16, 24), &title, LabelStyle::new(17, DARK, Anchor::Left))?;
        legend(canvas, &keys)?;
        for (at, label) in scale.ticks() {
            canvas.line((at, first - 6), (at, bottom + 4), (LIGHT, 1))?;
            canvas.text((at, bottom + 16), &label, LabelStyle::new(11, MIDDLE, Anchor::Middle))?;
        }
        for ((architecture, service), n) in with.iter().zip(0..) {
            let top = first + ROW * n;
            let name = LabelStyle::new(13, DARK, Anchor::Right);
            canvas.text((NAME, top + 14), architecture, name)?;
            bars(canvas, service, (top, &keys), &scale)?;
            if most < total(service) {
                notches(canvas, top)?;
            }
        }
        Ok(())
    })
}

/// A bar is truncated if it exceeds the next longest by this factor, so that the others stay
/// readable.
const TRUNCATION_FACTOR: u64 = 10;

/// The length of the longest bar that is not truncated.
fn axis_length(mut totals: Vec<SimDuration>) -> Option<SimDuration> {
    totals.sort_unstable();
    while let [.., next, longest] = totals[..]
        && !next.is_zero()
        && next.times(TRUNCATION_FACTOR) < longest
    {
        totals.pop();
    }
    totals.pop()
}

fn total(service: &ServiceSummary) -> SimDuration {
    service.phases.iter().fold(SimDuration::ZERO, |sum, (_, span)| sum + *span)
}

/// A phase in the legend.
struct Key<'a> {
    name: &'a str,
    colour: RGBColor,
    /// The offset from the left edge and from the legend's first line.
    at: (i32, i32),
}

/// Lays out the legend for the phases in this plot. Each takes its colour from its index in
/// `names`, so that plots agree, unless that colour is already in use.
fn keys<'a>(names: &[&'a str], is_present: impl Fn(&str) -> bool) -> Vec<Key<'a>> {
    let mut keys: Vec<Key<'_>> = Vec::new();
    let mut at = (16, 0);
    for (name, own) in names.iter().zip(COLOURS.iter().cycle()).filter(|one| is_present(one.0)) {
        let blends = [DARK, WHITE]
            .into_iter()
            .flat_map(|with| COLOURS.map(|rgbcolor| blend(rgbcolor, with)));
        let mut choices = [*own].into_iter().chain(COLOURS).chain(blends);
        let free = choices.find(|colour| keys.iter().all(|key| key.colour != *colour));
        let width = 18 + 26 + 6 * i32::try_from(display_label(name).chars().count()).unwrap_or(0);
        if WIDTH.cast_signed() < at.0 + width {
            at = (16, at.1 + 20);
        }
        keys.push(Key { name, colour: free.unwrap_or(MIDDLE), at });
        at.0 += width;
    }
    keys
}

const fn blend(one: RGBColor, other: RGBColor) -> RGBColor {
    RGBColor(one.0.midpoint(other.0), one.1.midpoint(other.1), one.2.midpoint(other.2))
}

/// White on dark colours, dark on light ones.
pub(super) fn text_colour_on(background: RGBColor) -> RGBColor {
    let light = 3 * u32::from(background.0) + 6 * u32::from(background.1) + u32::from(background.2);
    if 1_350 < light { DARK } else { WHITE }
}

fn legend(canvas: &Canvas<'_>, keys: &[Key<'_>]) -> DrawResult {
    for &Key { name, colour, at: (left, down) } in keys {
        canvas.fill((left, down + 44), (left + 12, down + 56), colour)?;
        let label = display_label(name);
        canvas.text((left + 18, down + 50), &label, LabelStyle::new(12, DARK, Anchor::Left))?;
    }
    Ok(())
}

/// Marks a truncated bar.
fn notches(canvas: &Canvas<'_>, top: i32) -> DrawResult {
    for left in [RIGHT - 18, RIGHT - 12] {
        canvas.line((left, top + 27), (left + 8, top - 1), (WHITE, 2))?;
    }
    Ok(())
}

fn bars(
    canvas: &Canvas<'_>,
    service: &ServiceSummary,
    place: (i32, &[Key<'_>]),
    scale: &Scale,
) -> DrawResult {
    let (top, keys) = place;
    let mut reached = SimDuration::ZERO;
    for (name, span) in &service.phases {
        let from = scale.position(reached);
        reached += *span;
        let to = scale.position(reached);
        let colour = keys.iter().find(|key| key.name == name).map_or(MIDDLE, |key| key.colour);
        if from < to {
            canvas.fill((from, top), (to, top + 26), colour)?;
            canvas.line((to, top), (to, top + 26), (WHITE, 1))?;
        }
        if from + 44 < to {
            let middle = (i32::midpoint(from, to), top + 13);
            let style = LabelStyle::new(11, text_colour_on(colour), Anchor::Middle);
            canvas.text(middle, &rounded(*span), style)?;
        }
    }
    let end = (scale.position(reached) + 8, top + 13);
    let recovered =
        service.full_recovery().noticed.events.saturating_sub(service.full_recovery().censored);
    let text = if recovered < service.runs {
        format!("{} ({recovered} of {} runs)", rounded(reached), service.runs)
    } else {
        rounded(reached)
    };
    canvas.text(end, &text, LabelStyle::new(12, DARK, Anchor::Left))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn legend_entries_are_distinct_and_fit() {
        let names = Vec::from_iter((10..30).map(|number| format!("phase number {number}")));
        let names = Vec::from_iter(names.iter().map(String::as_str));
        let all = keys(&names, |_| true);
        for (place, key) in all.iter().enumerate() {
            assert!(all[..place].iter().all(|one| one.colour != key.colour && one.at != key.at));
            assert!(key.at.0 < 890, "{}", key.name);
        }
        let few = keys(&names, |name| [names[1], names[8], names[9]].contains(&name));
        let colours = Vec::from_iter(few.iter().map(|key| key.colour));
        assert_eq!(colours, [COLOURS[1], COLOURS[0], COLOURS[2]]);
    }

    #[test]
    fn outlier_does_not_set_the_scale() {
        let axis_length = |spans: &[u64]| {
            axis_length(spans.iter().copied().map(SimDuration::from_secs).collect())
        };
        let s = |s| Some(SimDuration::from_secs(s));
        assert_eq!(axis_length(&[5, 302, 2, 4]), s(5));
        assert_eq!(
            (axis_length(&[121, 384, 31]), axis_length(&[7]), axis_length(&[0, 9])),
            (s(384), s(7), s(9))
        );
        assert_eq!(axis_length(&[]), None);
    }
}
