//! Scaling benchmarks, printed as tables and plotted in `reports/out`.
//!
//! They cover event rate by process count (heartbeats) and pending events (PHOLD), run time by
//! DataNode count, and annual cost by data volume.
#![expect(
    clippy::print_stdout,
    clippy::disallowed_types,
    clippy::float_arithmetic,
    clippy::cast_precision_loss,
    reason = "benchmarks read the clock, print results and draw plots"
)]

#[path = "parts/cases.rs"]
mod cases;

use std::error::Error;
use std::time::Instant;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_recovery::cost::annual_cost;
use hadr_scenario::assumptions::price_list::PriceList;
use plotters::prelude::*;

const EVENTS: u64 = 500_000;
const REPEATS: usize = 7;
const SITES: &str = "../architectures/sites";
/// The Okabe-Ito palette.
const COLOURS: [(u8, u8, u8); 4] = [(0, 114, 178), (213, 94, 0), (0, 158, 115), (204, 121, 167)];

/// Millions of events per wall-clock second, best of seven to reduce noise. `events_per_sim_s`
/// determines the run length.
fn rate(name: &str, set: &str, events_per_sim_s: u64) -> f64 {
    let trial = |_| {
        let mut session = cases::open(name, &[set.to_string()]);
        let connected = SimTime::START + SimDuration::from_secs(2);
        session.advance(connected);
        let (before, start) = (session.events(), Instant::now());
        session.advance(connected + SimDuration::from_secs(1).scaled(EVENTS, events_per_sim_s));
        (session.events() - before) as f64 / start.elapsed().as_nanos() as f64 * 1e3
    };
    (0..REPEATS).map(trial).fold(0.0, f64::max)
}

/// Wall-clock seconds for a run with a 30-minute rack outage, best of three.
fn rack_loss(design: &str, datanodes: &str) -> f64 {
    let fault = "fault=[{kind='power-loss',target='rack:a',at='0s',for='30m'}]";
    let sets = [fault, datanodes].map(str::to_string);
    let trial = |_| {
        let start = Instant::now();
        std::hint::black_box(cases::open(&format!("{SITES}/{design}"), &sets).finish());
        start.elapsed().as_nanos() as f64 / 1e9
    };
    (0..3).map(trial).fold(f64::MAX, f64::min)
}

/// Annual cost in millions, at the default prices.
fn price(design: &str, stored_tb: u32) -> f64 {
    let design = cases::scenario(&format!("{SITES}/{design}"), &[], &hadr_integrations::registry());
    let mut prices = PriceList::default();
    let data = &mut prices.data;
    let stored_tb = f64::from(stored_tb);
    data.written_tb_per_day = (data.written_tb_per_day * stored_tb / data.stored_tb).ceil();
    data.stored_tb = stored_tb;
    // The links grow with the daily change.
    data.replication_gbit_s = None;
    annual_cost(&design, &prices).a_year as f64 / 1e6
}

/// A name and its points.
type Curve = (&'static str, Vec<(f64, f64)>);

fn measure(name: &'static str, sizes: &[u32], value: impl Fn(u32) -> f64) -> Curve {
    let point = |size: &u32| {
        let value = value(*size);
        println!("{name:<32} {size:>9} {value:>7.2}");
        (f64::from(*size), value)
    };
    (name, sizes.iter().map(point).collect())
}

fn draw(name: &str, [x_label, y_label]: [&str; 2], curves: &[Curve]) -> Result<(), Box<dyn Error>> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/reports/out");
    std::fs::create_dir_all(folder)?;
    let path = format!("{folder}/{name}.svg");
    let area = SVGBackend::new(&path, (720, 400)).into_drawing_area();
    area.fill(&WHITE)?;
    let points = || curves.iter().flat_map(|curve| &curve.1);
    let sizes = curves[0].1[0].0..points().map(|at| at.0).fold(0.0, f64::max);
    let highest = points().map(|at| at.1).fold(0.0, f64::max);
    let mut chart = ChartBuilder::on(&area)
        .margin(24)
        .x_label_area_size(40)
        .y_label_area_size(50)
        .build_cartesian_2d(sizes.log_scale(), 0.0..highest * 1.25)?;
    let font = ("sans-serif", 15);
    let mut mesh = chart.configure_mesh();
    mesh.light_line_style(TRANSPARENT).x_label_formatter(&|size| size.to_string());
    mesh.label_style(font).x_desc(x_label).y_desc(y_label).draw()?;
    for ((name, points), (red, green, blue)) in curves.iter().zip(COLOURS) {
        let stroke = RGBColor(red, green, blue).stroke_width(2);
        let line = chart.draw_series(LineSeries::new(points.iter().copied(), stroke))?;
        line.label(*name).legend(move |(x, y)| PathElement::new([(x, y), (x + 20, y)], stroke));
    }
    let mut legend = chart.configure_series_labels();
    legend
        .position(SeriesLabelPosition::UpperLeft)
        .background_style(WHITE)
        .label_font(font)
        .draw()?;
    area.present()?;
    println!("{y_label} against {x_label}: {path}\n");
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    let nodes = measure("heartbeats", &[10, 30, 100, 300, 1_000, 2_000, 5_000], |size| {
        let set = format!("topology.roles.heartbeat-node={size}");
        rate("workloads/heartbeats", &set, 4 * u64::from(size))
    });
    let pending = measure("PHOLD", &[10, 100, 1_000, 10_000, 100_000, 1_000_000], |size| {
        // The mean event delay is 1.1 s.
        let set = format!("sizes.phold-events={size}");
        rate("workloads/phold", &set, (u64::from(size) * 10 / 11).max(1))
    });
    draw(
        "growth",
        ["processes, or pending events", "million events per second"],
        &[nodes, pending],
    )?;

    let designs = [("single-site-ha", ""), ("warm-standby", ".0"), ("three-city-five-centre", "")];
    let runs = designs.map(|(design, main)| {
        measure(design, &[10, 20, 50, 100, 200, 500], |size| {
            rack_loss(design, &format!("topology.roles.datanode{main}.count={size}"))
        })
    });
    draw("growth-run", ["DataNodes, each a process", "seconds of one core a run"], &runs)?;

    let designs = [
        "single-site-ha",
        "warm-standby",
        "three-city-five-centre",
        "metro-active-active-remote-warm",
    ];
    let sizes = [100, 200, 500, 1_000, 2_000, 3_000, 5_000, 7_000, 10_000];
    let costs = designs.map(|design| measure(design, &sizes, |size| price(design, size)));
    draw("growth-bill", ["terabytes before replication", "million EUR a year"], &costs)
}
