//! Phases: where the mean RTO of every design goes.
//!
//! Here: stacked bars along the critical path, over the runs that ended; one that outgrows all
//! others is cut, with two notches, and keeps its number.
//! Never here: statistics.
//! Modelled on: flame charts, one level deep.

use super::canvas::{Anchor, COLOURS, Canvas, DARK, Drawn, LIGHT, Lettering, MIDDLE, picture};
use super::scale::Scale;
use super::{Line, Table};
use crate::campaign::summary::ServiceSummary;
use crate::engine::time::SimDuration;
use crate::report::compare_table::duration_text;
use crate::report::labels::display_label;
use plotters::style::{RGBColor, WHITE};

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
    let most = reach(with.iter().map(|one| whole(one.1)).collect())?;
    let scale = Scale::even(most, (LEFT, RIGHT));
    let keys = keys(names, |name| with.iter().any(|one| one.1.phases.iter().any(|p| p.0 == name)));
    let first = TOP + keys.last()?.at.1;
    let bottom = first + ROW * i32::try_from(with.len()).ok()?;
    let height = u32::try_from(bottom + 30).ok()?;
    picture((WIDTH, height), |canvas| {
        let (service, disaster) = (&table.service, &table.disaster);
        let title = format!("Mean RTO by phase: {service} under {disaster}");
        canvas.text((16, 24), &title, Lettering::new(17, DARK, Anchor::Left))?;
        legend(canvas, &keys)?;
        for (at, label) in scale.marks() {
            canvas.line((at, first - 6), (at, bottom + 4), (LIGHT, 1))?;
            canvas.text((at, bottom + 16), &label, Lettering::new(11, MIDDLE, Anchor::Middle))?;
        }
        for ((architecture, service), n) in with.iter().zip(0..) {
            let top = first + ROW * n;
            let name = Lettering::new(13, DARK, Anchor::Right);
            canvas.text((NAME, top + 14), architecture, name)?;
            bars(canvas, service, (top, &keys), &scale)?;
            if most < whole(service) {
                notches(canvas, top)?;
            }
        }
        Ok(())
    })
}

/// A bar over so many times as long as the next is cut, or nothing could be read off the others.
const CUT_FROM: u64 = 10;

/// How long the longest bar is that is not cut.
fn reach(mut wholes: Vec<SimDuration>) -> Option<SimDuration> {
    wholes.sort_unstable();
    while let [.., next, longest] = wholes[..]
        && !next.is_zero()
        && next.times(CUT_FROM) < longest
    {
        wholes.pop();
    }
    wholes.pop()
}

fn whole(service: &ServiceSummary) -> SimDuration {
    service.phases.iter().fold(SimDuration::ZERO, |sum, (_, span)| sum + *span)
}

/// A phase in the legend.
struct Key<'a> {
    name: &'a str,
    colour: RGBColor,
    /// From the left edge, and down from the legend's first line.
    at: (i32, i32),
}

/// Those of all phases that are here. Each has the colour of its place among all, so that plots
/// agree, unless another one here has that already.
fn keys<'a>(names: &[&'a str], is_here: impl Fn(&str) -> bool) -> Vec<Key<'a>> {
    let mut keys: Vec<Key<'_>> = Vec::new();
    let mut at = (16, 0);
    for (name, own) in names.iter().zip(COLOURS.iter().cycle()).filter(|one| is_here(one.0)) {
        let blends = [DARK, WHITE].into_iter().flat_map(|with| COLOURS.map(|one| blend(one, with)));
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
pub(super) fn ink_on(ground: RGBColor) -> RGBColor {
    let light = 3 * u32::from(ground.0) + 6 * u32::from(ground.1) + u32::from(ground.2);
    if 1_350 < light { DARK } else { WHITE }
}

fn legend(canvas: &Canvas<'_>, keys: &[Key<'_>]) -> Drawn {
    for &Key { name, colour, at: (left, down) } in keys {
        canvas.fill((left, down + 44), (left + 12, down + 56), colour)?;
        let label = display_label(name);
        canvas.text((left + 18, down + 50), &label, Lettering::new(12, DARK, Anchor::Left))?;
    }
    Ok(())
}

/// Across a bar that goes on beyond the axis.
fn notches(canvas: &Canvas<'_>, top: i32) -> Drawn {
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
) -> Drawn {
    let (top, keys) = place;
    let mut reached = SimDuration::ZERO;
    for (name, span) in &service.phases {
        let from = scale.place(reached);
        reached += *span;
        let to = scale.place(reached);
        let colour = keys.iter().find(|key| key.name == name).map_or(MIDDLE, |key| key.colour);
        if from < to {
            canvas.fill((from, top), (to, top + 26), colour)?;
            canvas.line((to, top), (to, top + 26), (WHITE, 1))?;
        }
        if from + 44 < to {
            let middle = (i32::midpoint(from, to), top + 13);
            let letters = Lettering::new(11, ink_on(colour), Anchor::Middle);
            canvas.text(middle, &duration_text(*span), letters)?;
        }
    }
    let end = (scale.place(reached) + 8, top + 13);
    let came_back = service.noticed.events.saturating_sub(service.censored);
    let text = if came_back < service.runs {
        format!("{} ({came_back} of {} runs)", duration_text(reached), service.runs)
    } else {
        duration_text(reached)
    };
    canvas.text(end, &text, Lettering::new(12, DARK, Anchor::Left))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_phases_of_a_plot_look_alike_or_leave_it() {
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
    fn a_giant_does_not_set_the_scale() {
        let reach =
            |spans: &[u64]| reach(spans.iter().copied().map(SimDuration::from_secs).collect());
        let s = |s| Some(SimDuration::from_secs(s));
        assert_eq!(reach(&[5, 302, 2, 4]), s(5));
        assert_eq!((reach(&[121, 384, 31]), reach(&[7]), reach(&[0, 9])), (s(384), s(7), s(9)));
        assert_eq!(reach(&[]), None);
    }
}
