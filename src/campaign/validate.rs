//! Validate: drills of a real cluster beside the same drills simulated.
//!
//! Every quantity that a drill recorded becomes a row; the rule of `measure::agreement` looks at
//! the whole table. The clients' outage is the longest silence of the scenario's first service; a
//! moment is that of the first note of its name after the first fault, or of the n-th. Clients of a
//! run share its fate and are no sample: the quickest of each run are one, and the next, and so on.
//!
//! Here: what a simulated run would have been recorded as; the table.
//! Never here: statistics (`measure::agreement`), the loop over seeds (`compare`).
//! Modelled on: the calibration's records.

use std::collections::{BTreeMap, BTreeSet};

use super::compare::Comparison;
use super::drill::{Drill, EXITED, Measured, nth, recorded};
use crate::engine::time::{SimDuration, SimTime};
use crate::measure::agreement::{judge_outcome, judge_spans};
use crate::runner::record::{Record, ServiceMeasure, ServiceRecord};
use crate::scenario::Scenario;
use crate::scenario::model::{Arrival, Load};

pub use crate::measure::agreement::{Count, Match, Seen, Spans};

/// One kind of drill.
#[derive(Clone, Debug, PartialEq)]
pub struct Experiment {
    /// The scenario's name.
    pub name: String,
    /// What is done, in its author's words.
    pub about: String,
    /// Measured runs.
    pub measured: usize,
    /// Simulated runs.
    pub simulated: usize,
    /// Those of them in which no fault struck, or too early or late: they confirm nothing.
    pub unharmed: usize,
    /// The outage, each client's, then the moments in the order in which they are simulated.
    pub spans: Vec<SpanRow>,
    /// In order of name.
    pub outcomes: Vec<OutcomeRow>,
}

/// A span of both.
#[derive(Clone, Debug, PartialEq)]
pub struct SpanRow {
    /// `outage`, a client of a service, or the name of a note.
    pub name: String,
    /// Both samples.
    pub spans: Spans,
    /// In both, what is longer stands as "never".
    pub watched: Option<SimDuration>,
    /// What they say.
    pub verdict: Match,
}

/// An outcome of both.
#[derive(Clone, Debug, PartialEq)]
pub struct OutcomeRow {
    /// `recovered` say.
    pub name: String,
    /// Real runs with it.
    pub measured: Count,
    /// Simulated runs with it.
    pub simulated: Count,
    /// Fisher's probability.
    pub p: f64,
    /// What it says.
    pub verdict: Match,
}

/// The row of the clients' outage.
pub const OUTAGE: &str = "outage";

/// The table for drills and the scenarios that stand for them, cell by cell of the comparison.
pub fn validate(cases: &[(Drill, &Scenario)], simulated: &Comparison) -> Vec<Experiment> {
    let cells = cases.iter().zip(&simulated.records);
    let mut table: Vec<Experiment> = cells
        .map(|((drill, scenario), records)| Experiment {
            name: scenario.name.clone(),
            about: scenario.about.clone(),
            measured: drill.runs.len(),
            simulated: records.len(),
            unharmed: records.iter().filter(|record| record.went_unharmed()).count(),
            spans: spans(drill, scenario, records),
            outcomes: outcomes(drill, scenario, records),
        })
        .collect();
    let rows = table.iter().flat_map(|experiment| &experiment.spans);
    let verdicts = judge_spans(&rows.map(|row| &row.spans).collect::<Vec<_>>());
    let rows = table.iter_mut().flat_map(|experiment| &mut experiment.spans);
    rows.zip(verdicts).for_each(|(row, verdict)| row.verdict = verdict);
    table
}

/// Whether a drill's clients are those of the scenario.
///
/// # Errors
/// Of which service there are more or fewer.
pub fn same_clients(drill: &Drill, scenario: &Scenario) -> Result<(), String> {
    for (service, silences) in drill.runs.iter().flat_map(|run| &run.clients) {
        let loads = scenario.loads.iter().filter(|load| load.service == *service);
        let callers = |load: &Load| match load.arrival {
            Arrival::Closed { .. } => load.clients as usize * load.threads as usize,
            Arrival::Open { .. } => load.clients as usize,
        };
        let here: usize = loads.map(callers).sum();
        let there = silences.len();
        if there != here {
            return Err(format!(
                "clients_s lists {there} clients of {service}, but the scenario has {here}"
            ));
        }
    }
    Ok(())
}

/// Whether a scenario has those of whom a drill speaks, and is watched for as long.
///
/// # Errors
/// What it lacks.
pub fn can_show(drill: &Drill, scenario: &Scenario) -> Result<(), String> {
    let outcomes = || drill.runs.iter().flat_map(|run| run.outcomes.keys());
    let has_outage = drill.runs.iter().any(|run| run.outage.is_some());
    let needs_clients = has_outage || outcomes().any(|name| name == "recovered" || name == "lost");
    if needs_clients && scenario.loads.is_empty() {
        return Err(
            "the measurements need clients, but the scenario has no [[workload]]".to_string()
        );
    }
    let waited_in_vain = |run: &&Measured| {
        let spans = run.outage.iter().chain(run.clients.values().flatten());
        spans.chain(run.moments.values()).any(|span| *span == Seen::Never)
    };
    let watched = drill.runs.iter().filter(waited_in_vain).filter_map(|run| run.watched).min();
    let horizon = scenario.run.horizon;
    if let Some(watched) = watched.filter(|watched| horizon < *watched) {
        return Err(format!(
            "\"never\" was observed over {watched} s, but the scenario runs for only {horizon} \
             s; increase run.horizon"
        ));
    }
    let runs = |role: &str| scenario.topology.processes.iter().any(|one| one.role == role);
    let absent = outcomes().filter_map(|name| name.strip_prefix(EXITED)).find(|role| !runs(role));
    absent.map_or(Ok(()), |role| Err(format!("{EXITED}{role}: the scenario has no {role}")))
}

/// The worst that any row says.
pub fn verdict(table: &[Experiment]) -> Match {
    let spans = table.iter().flat_map(|one| one.spans.iter().map(|row| row.verdict));
    let outcomes = table.iter().flat_map(|one| one.outcomes.iter().map(|row| row.verdict));
    let all: Vec<Match> = spans.chain(outcomes).collect();
    match () {
        () if all.contains(&Match::Disagrees) => Match::Disagrees,
        () if all.is_empty() || all.contains(&Match::Open) => Match::Open,
        () if table.iter().any(|one| 0 < one.unharmed) => Match::Open,
        () => Match::Agrees,
    }
}

fn spans(drill: &Drill, scenario: &Scenario, records: &[Record]) -> Vec<SpanRow> {
    let silences =
        records.iter().map(|record| recorded(silence(scenario, record), drill.resolution));
    let names: BTreeSet<&String> = drill.runs.iter().flat_map(|run| run.moments.keys()).collect();
    let mut moments: Vec<SpanRow> = names
        .into_iter()
        .filter_map(|name| {
            let of = |record| moment(record, onset(scenario, record), name);
            let simulated = records.iter().map(of);
            row(name, drill, &|run| run.moments.get(name).copied(), simulated.collect())
        })
        .collect();
    moments.sort_by_key(|row| row.spans.simulated_at()[2]);
    let outage = row(OUTAGE, drill, &|run| run.outage, silences.collect());
    outage.into_iter().chain(clients(drill, records)).chain(moments).collect()
}

/// Where a measured span outlasted its watch, both samples are censored there.
fn row(
    name: &str,
    drill: &Drill,
    of: &dyn Fn(&Measured) -> Option<Seen>,
    mut simulated: Vec<Seen>,
) -> Option<SpanRow> {
    let mut measured: Vec<Seen> = drill.runs.iter().filter_map(of).collect();
    let open = drill.runs.iter().filter(|run| of(run) == Some(Seen::Never));
    let name = name.to_string();
    // A short watch of one run does not wipe out what was seen in another.
    let seen = measured.iter().copied().filter(|span| *span != Seen::Never).max();
    let watched = open.filter_map(|run| run.watched).min().map(|watched| match seen {
        Some(Seen::After(seen)) => seen.max(watched),
        Some(Seen::Never) | None => watched,
    });
    if let Some(watched) = watched {
        let all = measured.iter_mut().chain(&mut simulated);
        all.filter(|span| Seen::After(watched) < **span).for_each(|span| *span = Seen::Never);
    }
    Some(SpanRow { name, spans: Spans::new(measured, simulated)?, watched, verdict: Match::Open })
}

/// The quickest client of every run, measured and simulated, then the next ones.
fn clients<'a>(drill: &'a Drill, records: &'a [Record]) -> impl Iterator<Item = SpanRow> {
    let all = drill.runs.iter().flat_map(|run| &run.clients);
    let counts = BTreeMap::from_iter(all.map(|(service, silences)| (service, silences.len())));
    let places =
        counts.into_iter().flat_map(|(service, of)| (0..of).map(move |place| (service, place, of)));
    places.filter_map(move |(service, place, of)| {
        let real = |run: &Measured| run.clients.get(service)?.get(place).copied();
        let here = records.iter().filter_map(|record| {
            let service = record.services.iter().find(|found| found.name == *service)?;
            let silence = service.measure.silences.get(place)?;
            Some(recorded(of_client(&service.measure, *silence), drill.resolution))
        });
        row(&format!("{service}, client {} of {of}", place + 1), drill, &real, here.collect())
    })
}

fn outcomes(drill: &Drill, scenario: &Scenario, records: &[Record]) -> Vec<OutcomeRow> {
    let names: BTreeSet<&String> = drill.runs.iter().flat_map(|run| run.outcomes.keys()).collect();
    let row = |name: &String| {
        let real: Vec<bool> =
            drill.runs.iter().filter_map(|run| run.outcomes.get(name).copied()).collect();
        let measured = count(real.into_iter());
        let simulated = count(records.iter().filter_map(|record| outcome(scenario, record, name)));
        let (p, verdict) = judge_outcome(measured, simulated);
        OutcomeRow { name: name.clone(), measured, simulated, p, verdict }
    };
    names.into_iter().map(row).collect()
}

fn count(seen: impl Iterator<Item = bool>) -> Count {
    seen.fold(Count::default(), |sum, one| Count {
        seen: sum.seen + u64::from(one),
        of: sum.of + 1,
    })
}

fn service<'a>(scenario: &Scenario, record: &'a Record) -> Option<&'a ServiceRecord> {
    let name = scenario.loads.first().map(|load| load.service.as_str());
    record.services.iter().find(|service| Some(service.name.as_str()) == name)
}

fn recovered(scenario: &Scenario, record: &Record) -> bool {
    let measure = service(scenario, record).map(|service| &service.measure);
    measure.is_some_and(|measure| measure.outages.iter().all(|outage| !outage.rto.censored()))
}

/// Of all clients together: it has an end though one of them is never served again.
fn silence(scenario: &Scenario, record: &Record) -> Seen {
    let measure = service(scenario, record).map(|service| &service.measure);
    let ended = measure.filter(|measure| measure.served_at_end || recovered(scenario, record));
    ended.and_then(|measure| measure.ack_gap).map_or(Seen::Never, Seen::After)
}

/// A client that was silent for all of an outage without an end has never been served again.
fn of_client(measure: &ServiceMeasure, silence: SimDuration) -> Seen {
    let is_open = measure.rto.censored() && measure.rto.span() <= silence + measure.noticeable;
    if is_open { Seen::Never } else { Seen::After(silence) }
}

/// When the first fault struck; what brought the design up in its warm-up is none.
pub(super) fn onset(scenario: &Scenario, record: &Record) -> Option<SimTime> {
    let zero = SimTime::START + scenario.run.warm_up;
    record.faults.iter().filter_map(|fault| fault.at).filter(|at| zero <= *at).min()
}

fn moment(record: &Record, onset: Option<SimTime>, name: &str) -> Seen {
    let (name, number) = nth(name).expect("the loader has read it");
    let moment = record.moments.iter().filter(|moment| moment.name == name).nth(number - 1);
    onset.zip(moment).map_or(Seen::Never, |(onset, moment)| Seen::After(moment.at.since(onset)))
}

/// `None`: the run does not say; writes that nobody made or read back are neither lost nor there.
fn outcome(scenario: &Scenario, record: &Record, name: &str) -> Option<bool> {
    match name {
        "recovered" => Some(recovered(scenario, record)),
        "moved" => Some(moved(record, onset(scenario, record))),
        "lost" => {
            let losses = || record.services.iter().filter_map(|service| service.measure.loss);
            let is_lost = losses().any(|loss| 0 < loss.lost_ops);
            let unaudited = losses().map(|loss| loss.unaudited).max();
            (is_lost || unaudited == Some(0)).then_some(is_lost)
        }
        _ => name.strip_prefix(EXITED).map(|role| {
            let placed = &scenario.topology.processes;
            let of_role = |process: &str| {
                placed.iter().any(|placed| placed.name == process && placed.role == role)
            };
            record.exits.iter().any(|exit| of_role(&exit.process))
        }),
    }
}

/// Someone was active when the first fault struck, and at the end it is another or nobody. (Who is
/// stopped may believe in itself for ever.) Where nobody can be active: another leads.
fn moved(record: &Record, onset: Option<SimTime>) -> bool {
    let Record { active_at_onset: before, active_at_end: after, failovers, .. } = record;
    if before.is_empty() {
        let since: Vec<_> = failovers.iter().filter(|one| onset <= Some(one.at)).collect();
        return since.first().zip(since.last()).is_some_and(|(old, new)| old.from != new.to);
    }
    after.is_empty() || after.iter().any(|active| !before.contains(active))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    #[test]
    fn who_stopped_watching_refutes_only_what_ends_sooner() {
        let s = SimDuration::from_secs;
        let verdict = |watched: Option<u64>| {
            let run =
                |outage, watched| Measured { outage: Some(outage), watched, ..Measured::default() };
            // The watch of a run that was seen to its end cuts nothing.
            let two = [run(Seen::After(s(2)), Some(s(3))), run(Seen::Never, watched.map(s))];
            let drill = Drill { runs: vec![two; 5].concat(), ..Drill::default() };
            let simulated = [2, 100].map(|span| Seen::After(s(span))).repeat(500);
            let row = row(OUTAGE, &drill, &|run| run.outage, simulated).expect("both have runs");
            judge_spans(&[&row.spans])[0]
        };
        assert_eq!(verdict(Some(60)), Match::Agrees);
        assert_eq!([Some(120), None].map(verdict), [Match::Disagrees; 2]);
    }

    #[test]
    fn a_moment_counts_from_the_first_fault() {
        let record = sample::record();
        let onset = record.faults.iter().filter_map(|fault| fault.at).min();
        let of = |name| moment(&record, onset, name);
        assert_eq!(of("zkfc/fenced"), Seen::After(SimDuration::from_millis(1_006)));
        assert_eq!(of("zkfc/fenced#2"), Seen::Never);
        assert_eq!(of("qjm/recovered"), Seen::Never);
    }
}
