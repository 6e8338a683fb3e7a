//! A synthetic comparison for tests and golden files.
//!
//! It has three designs under two disasters, including an inapplicable cell and censored runs.

use hadr_core::engine::time::SimDuration;
use hadr_runner::objectives::Objectives;
use hadr_runner::record::{Outage, Record, Rto};
use hadr_runner::sample;
use hadr_scenario::model::{Bound, Measure, Objective, Statistic};

use super::compare::{Cell, Comparison, Plan};

pub(crate) const DESIGNS: [&str; 3] = ["tutorial-sshfence", "qjm-stock", "nfs-unfenced"];
const DISASTERS: [&str; 2] = ["nn-host-power-loss", "jn-majority-loss"];

/// A comparison with `runs` replications.
pub fn comparison(runs: u64) -> Comparison {
    let mut cells = Vec::new();
    let mut records = Vec::new();
    for (disaster, disaster_name) in DISASTERS.into_iter().enumerate() {
        for (design, design_name) in DESIGNS.into_iter().enumerate() {
            let scenario = match (design, disaster) {
                (2, 1) => Err("it has no journalnode".to_owned()),
                (_, _) => Ok((design * 10 + disaster) as u64),
            };
            let ran = if scenario.is_ok() { runs } else { 0 };
            records.push((0..ran).map(|seed| record(design, disaster, seed)).collect());
            let (architecture, disaster) = (design_name.into(), disaster_name.into());
            let bound = Bound { low: 0, high: Some(60_000_000_000) };
            let text = "rto_p95 < 60s".to_owned();
            let (measure, statistic) = (Measure::Rto, Statistic::Quantile(950));
            let objective =
                Objective { copy: None, text, service: None, measure, statistic, bound };
            let service = "hdfs-meta-write".to_owned();
            let asked = Objectives { objectives: vec![objective], service };
            cells.push(Cell { architecture, disaster, scenario, asked, every: None });
        }
    }
    Comparison { plan: Plan { cells, root: 0, runs }, records }
}

fn record(design: usize, disaster: usize, seed: u64) -> Record {
    let mut record = sample::record().without_timeline();
    record.seed = seed;
    record.history_digest = seed * 7 + design as u64;
    record.services.remove(0);
    record.violations.retain(|_| design == 2);
    record.gaps.clear();
    let noise = seed * 7_919 % 997; // the same for every design
    let ms = match (design, disaster) {
        (0, 0) => 400_000,
        (1, 0) => 50_000 + noise * 15 + seed % 5 * 900,
        (_, 0) => 12_000 + noise * 8,
        (_, _) => 2_000 + noise,
    };
    let span = SimDuration::from_millis(ms);
    let service = &mut record.services[0];
    let measure = &mut service.measure;
    let never = (design, disaster) == (0, 0) && !seed.is_multiple_of(9) || noise == 500;
    measure.rto =
        if never { Rto::LongerThan(SimDuration::from_secs(600)) } else { Rto::Lasted(span) };
    measure.outages = vec![Outage { rto: measure.rto, ..measure.outages[0] }];
    (measure.unavailable, measure.ack_gap) = (measure.rto.span(), Some(measure.rto.span()));
    if (design, disaster) == (1, 1) && seed.is_multiple_of(2) {
        (measure.rto, measure.worst) = (Rto::Lasted(SimDuration::ZERO), None);
        measure.outages.clear();
    }
    if design < 2 {
        measure.loss = measure.loss.map(|loss| hadr_measure::Loss {
            rpo: Some(SimDuration::ZERO),
            lost_ops: 0,
            lost_bytes: 0,
            halves: 0,
            ..loss
        });
        record.split_brain[0].found = Default::default();
    }
    let whole = service.phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
    for phase in &mut service.phases {
        phase.span = span.scaled(phase.span.as_nanos(), whole.as_nanos());
    }
    if service.measure.rto.censored() {
        service.phases.clear();
    }
    record
}

/// Turns a record into one with no injected fault and no impact.
pub fn clear_faults(record: &mut Record) {
    record.faults.iter_mut().for_each(|fault| fault.at = None);
    for measure in record.services.iter_mut().map(|service| &mut service.measure) {
        (measure.unavailable, measure.loss) = (SimDuration::ZERO, None);
        (measure.rto, measure.worst) = (Rto::Lasted(SimDuration::ZERO), None);
    }
}
