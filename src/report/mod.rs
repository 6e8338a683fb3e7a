//! Formats finished results as text, JSON, CSV, HTML and SVG.
//!
//! Reports neither recompute measurements nor access files.
#![expect(clippy::float_arithmetic, reason = "report: places on a page, shares as percent")]

pub mod check_json;
pub mod check_text;
pub mod ci;
pub mod columns;
pub(crate) mod compare_brief;
mod compare_decision;
pub mod compare_json;
pub mod compare_overview;
pub mod compare_page;
pub mod compare_table;
pub mod compare_text;
mod compare_weak;
mod compare_year;
pub mod decimal;
pub mod edn;
pub mod fuzz_json;
pub mod fuzz_text;
mod html;
pub(crate) mod labels;
mod machines;
pub mod paint;
pub mod perfetto;
pub mod plants_table;
pub mod plots;
pub mod run_json;
pub mod run_page;
pub mod run_text;
pub mod runs_csv;
pub mod shard;
pub mod shiviz;
pub mod sweep_text;
pub mod trace_text;
pub mod validate_json;
pub mod validate_table;
pub mod years;

/// Formats JSON with two-space indentation, sorted keys and a trailing newline.
pub fn pretty(value: &serde_json::Value) -> String {
    format!("{value:#}\n")
}
