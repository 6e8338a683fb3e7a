//! Drawing primitives on plotters' SVG back end, with a colour-blind-safe palette.
//!
//! Coordinates are whole pixels. Text uses the viewer's fonts.

use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// Okabe and Ito: blue, orange, green, vermilion, purple, sky, yellow.
pub(super) const COLOURS: [RGBColor; 7] = [
    RGBColor(0, 114, 178),
    RGBColor(230, 159, 0),
    RGBColor(0, 158, 115),
    RGBColor(213, 94, 0),
    RGBColor(204, 121, 167),
    RGBColor(86, 180, 233),
    RGBColor(240, 228, 66),
];
/// For failures.
pub(super) const BAD: RGBColor = RGBColor(213, 94, 0);
/// For text.
pub(super) const DARK: RGBColor = RGBColor(34, 34, 34);
/// For secondary text.
pub(super) const MIDDLE: RGBColor = RGBColor(110, 110, 110);
/// For grid lines.
pub(super) const LIGHT: RGBColor = RGBColor(222, 222, 222);
/// For the background of alternate rows.
pub(super) const PALE: RGBColor = RGBColor(247, 247, 247);

pub(super) type DrawResult = Result<(), DrawingAreaErrorKind<std::io::Error>>;

/// Horizontal text alignment.
#[derive(Clone, Copy)]
pub(super) enum Anchor {
    Left,
    Middle,
    Right,
}

/// Size, colour and anchor of a text.
#[derive(Clone, Copy)]
pub(super) struct LabelStyle {
    pub(super) size: i32,
    pub(super) colour: RGBColor,
    pub(super) anchor: Anchor,
}

impl LabelStyle {
    pub(super) const fn new(size: i32, colour: RGBColor, anchor: Anchor) -> LabelStyle {
        LabelStyle { size, colour, anchor }
    }
}

pub(super) struct Canvas<'a> {
    area: DrawingArea<SVGBackend<'a>, Shift>,
}

/// Renders an SVG on a white background. Returns `None` if the in-memory back end fails, which is
/// not expected.
pub(super) fn render_svg(
    size: (u32, u32),
    draw: impl FnOnce(&Canvas<'_>) -> DrawResult,
) -> Option<String> {
    let mut svg = String::new();
    {
        let area = SVGBackend::with_string(&mut svg, size).into_drawing_area();
        area.fill(&WHITE).ok()?;
        let canvas = Canvas { area };
        draw(&canvas).ok()?;
        canvas.area.present().ok()?;
    }
    Some(svg)
}

/// Extends a plot from [`render_svg`] by a line of text at the bottom.
pub(crate) fn with_caption(svg: &str, caption: &str) -> Option<String> {
    let mut attributes = svg.split('"').skip(1).step_by(2).map(|value| value.parse::<u16>().ok());
    let (width, height) = (attributes.next()??, attributes.next()??);
    let frame = render_svg((u32::from(width).max(600), u32::from(height) + 24), |canvas| {
        canvas.text((16, i32::from(height) + 10), caption, LabelStyle::new(12, BAD, Anchor::Left))
    })?;
    Some(format!("{}{}", frame.trim_end().strip_suffix("</svg>")?, svg.split_once('\n')?.1))
}

impl Canvas<'_> {
    pub(super) fn fill(&self, from: (i32, i32), to: (i32, i32), colour: RGBColor) -> DrawResult {
        self.area.draw(&Rectangle::new([from, to], colour.filled()))
    }

    /// Draws a translucent rectangle.
    pub(super) fn tint(&self, from: (i32, i32), to: (i32, i32), colour: RGBColor) -> DrawResult {
        self.area.draw(&Rectangle::new([from, to], colour.mix(0.18).filled()))
    }

    pub(super) fn line(
        &self,
        from: (i32, i32),
        to: (i32, i32),
        stroke: (RGBColor, u32),
    ) -> DrawResult {
        let style = ShapeStyle::from(stroke.0).stroke_width(stroke.1);
        self.area.draw(&PathElement::new([from, to], style))
    }

    pub(super) fn dot(&self, at: (i32, i32), radius: i32, colour: RGBColor) -> DrawResult {
        self.disc(at, radius + 1, WHITE)?;
        self.disc(at, radius, colour)
    }

    /// A dot without a white rim.
    pub(super) fn disc(&self, at: (i32, i32), radius: i32, colour: RGBColor) -> DrawResult {
        self.area.draw(&Circle::new(at, radius, colour.filled()))
    }

    pub(super) fn text(&self, at: (i32, i32), text: &str, label_style: LabelStyle) -> DrawResult {
        let LabelStyle { size, colour, anchor } = label_style;
        let horizontal = match anchor {
            Anchor::Left => HPos::Left,
            Anchor::Middle => HPos::Center,
            Anchor::Right => HPos::Right,
        };
        // The back end divides sizes by 1.24.
        let size = f64::from(size) * 1.24;
        let style = TextStyle::from(("Helvetica, Arial, sans-serif", size).into_font())
            .color(&colour)
            .pos(Pos::new(horizontal, VPos::Center));
        self.area.draw(&Text::new(crate::ci::for_xml(text), at, style))
    }
}
