//! Measures the latency of writes in a run without faults, and checks objectives on it.

use std::collections::BTreeMap;
use std::sync::Arc;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{HistoryEvent, Outcome};
use hadr_core::model::Registry;
use hadr_faults::Fault;
use hadr_measure::quantile::Level;
use hadr_scenario::Scenario;
use hadr_scenario::model::{Objective, Statistic};

use crate::history_log::HistoryLog;
use crate::objectives::PROPERTY;
use crate::record::{Gap, Violation};
use crate::{Session, Watch};

/// The run ends once every service has this many writes, or at one of the limits below.
const SAMPLES: usize = 500;
const DURATION_MAX_S: u64 = 3_600;
const EVENTS_MAX: u64 = 2_000_000;

/// The latencies of acknowledged writes, by service in workload order.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct WriteLatencies(Vec<(String, Vec<SimDuration>)>);

fn quantile(sorted: &[SimDuration], thousandths: u32) -> SimDuration {
    sorted[Level::thousandths(thousandths).rank(sorted.len())]
}

impl WriteLatencies {
    /// Runs `design` without its faults. The result is empty if the design cannot be built.
    pub fn measure(design: &Scenario, registry: Arc<Registry>, seed: u64) -> WriteLatencies {
        let mut scenario = design.clone();
        scenario.faults.retain(Fault::is_setup);
        scenario.run.horizon = SimDuration::from_secs(DURATION_MAX_S);
        let watch = Watch { history: true, ..Watch::default() };
        let Ok(mut session) = Session::open(Arc::new(scenario), registry, seed, watch) else {
            return WriteLatencies::default();
        };
        let zero = SimTime::START + design.run.warm_up;
        session.advance(zero);
        session.history = HistoryLog::default();
        let events_max = session.events() + EVENTS_MAX;
        let mut pending = BTreeMap::new();
        let mut samples: BTreeMap<String, Vec<SimDuration>> = BTreeMap::new();
        for second in 1..=DURATION_MAX_S {
            session.advance(zero + SimDuration::from_secs(second));
            for entry in std::mem::take(&mut session.history).iter() {
                let event = HistoryEvent::read(&entry.note);
                if let Some(HistoryEvent::Invoked { op, write: true, .. }) = event {
                    pending.insert(op, entry.at);
                } else if let Some(HistoryEvent::Ended { service, op, outcome }) = event
                    && let (Some(invoked), Outcome::Served) = (pending.remove(&op), outcome)
                {
                    let name = session.names.services[service.0 as usize].clone();
                    samples.entry(name).or_default().push(entry.at.since(invoked));
                }
            }
            let is_enough = Some(SAMPLES) <= samples.values().map(Vec::len).min();
            if is_enough && session.idle_services().next().is_none()
                || events_max <= session.events()
            {
                break;
            }
        }
        samples.values_mut().for_each(|latencies| latencies.sort_unstable());
        let ordered = design.loads.iter().filter_map(|load| samples.remove_entry(&load.service));
        WriteLatencies(ordered.collect())
    }

    /// Each service with its p50 and p99, and the number of writes.
    pub fn percentiles(&self) -> impl Iterator<Item = (&str, [SimDuration; 2], usize)> {
        self.0.iter().map(|(service, sorted)| {
            (service.as_str(), [500, 990].map(|level| quantile(sorted, level)), sorted.len())
        })
    }

    /// Returns the missed and the inconclusive ones among the objectives on write latency.
    pub fn check(&self, objectives: &[Objective]) -> (Vec<Violation>, Vec<Gap>) {
        let (mut missed, mut gaps) = (Vec::new(), Vec::new());
        for objective in objectives.iter().filter(|objective| objective.is_write_latency()) {
            let Objective { text, service, statistic, bound, .. } = objective;
            let is_named = |name: &String| service.as_ref().is_none_or(|service| service == name);
            let Some((_, sorted)) = self.0.iter().find(|(name, _)| is_named(name)) else {
                gaps.push(Gap::Unseen { what: format!("{text}: no write was acknowledged") });
                continue;
            };
            let value = match *statistic {
                Statistic::Each => sorted[sorted.len() - 1],
                Statistic::Quantile(thousandths) => quantile(sorted, thousandths),
                Statistic::Mean => {
                    let sum = sorted.iter().fold(SimDuration::ZERO, |sum, one| sum + *one);
                    sum.scaled(1, sorted.len() as u64)
                }
            };
            if !bound.holds(Some(value.as_nanos())) {
                let value = SimDuration::from_micros(value.as_nanos().div_ceil(1_000));
                let (claim, at) = (format!("{text}: measured {value} s"), SimTime::START);
                missed.push(Violation { property: PROPERTY, at, claim, evidence: Vec::new() });
            }
        }
        (missed, gaps)
    }
}
