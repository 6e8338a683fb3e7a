//! Finish: the last act of a run, and the record that it leaves behind.
//!
//! Here: the audit, names in place of ids.
//! Never here: a measure's definition.
//! Modelled on: DESIGN 7, `hadr.run/1`.

use super::objectives::Asked;
use super::paths::Paths;
use super::record::{
    CUT_SHORT, CensusRow, ExitRecord, FailoverRecord, FaultRecord, IN_VAIN, NOT_YET_UP, Phase,
    Record, ResourceRecord, ServiceRecord, TOO_LATE, TimelineLine, Weight,
};
use super::session::Session;
use super::trace::Trace;
use crate::collections::OrdMap;
use crate::engine::core::Life;
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::faults::{End, Fate, Kind, Unstruck, When};
use crate::history::ServiceName;
use crate::measure::{Loss, Measured};
use crate::oracle::Gap;
use crate::systems::Arrival;

/// Two in a billion random arrivals come later than so many mean gaps.
const GAPS_BY_CHANCE: u64 = 20;

/// A finished run with what it was watched for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Watched {
    /// What every run leaves behind.
    pub record: Record,
    /// Empty unless watched for.
    pub history: Vec<Stamped>,
    /// Up to the audit, unless that was watched too.
    pub trace: Option<Trace>,
}

impl Session {
    /// Runs to the end, audits, and tells what happened.
    pub fn finish(self) -> Record {
        self.finish_watched().record
    }

    /// The same, with whatever was watched for.
    pub fn finish_watched(mut self) -> Watched {
        self.advance_to_end();
        let end = self.now();
        // The audit's own events are no part of the paths: they are cut first.
        let before = self.measures.clone().finish(end);
        let mut cut = self.cut_paths(&before);
        let holders = self.holders(crate::history::Role::Active);
        let active_at_end = holders.into_iter().map(str::to_string).collect();
        let errand = self.injuries.open_errand(&self.world);
        let has_failed =
            self.moments.commands_failed == Some(true) && self.scenario.finding.is_none();
        let before_audit = (self.watch.trace && !self.watch.audit).then(|| self.clone());
        if !self.scenario.loads.is_empty() && self.world.limit_hit().is_none() {
            self.audit();
        }
        self.inspect();
        let mut record = self.record(end, before);
        record.active_at_end = active_at_end;
        record.gaps.extend(errand.map(|what| Gap::Unseen { what }));
        if has_failed && !record.faults.iter().any(FaultRecord::injures) && record.went_unnoticed()
        {
            record.gaps.push(Gap::Unseen { what: IN_VAIN.to_string() });
        }
        for service in &mut record.services {
            let (phases, gaps) = cut.remove(&service.name).unwrap_or_default();
            service.phases = phases;
            record.gaps.extend(gaps);
        }
        let (violations, gaps) = Asked::by(&self.scenario).of_run(&record);
        record.violations.extend(violations);
        record.gaps.extend(gaps);
        let trace =
            self.watch.trace.then(|| before_audit.as_ref().unwrap_or(&self).to_trace(&record));
        if let Some(trace) = &trace {
            record.led_to = trace.led_to(&record);
        }
        let history = if self.watch.history { self.history } else { Vec::new() };
        Watched { record, history, trace }
    }

    /// The phases of each service's worst outage, and what is not known of them.
    fn cut_paths(&self, measured: &Measured) -> OrdMap<String, (Vec<Phase>, Vec<Gap>)> {
        let paths = Paths { world: &self.world, registry: &self.registry };
        let services = self.names.services.iter().zip(&measured.services);
        let cut = services.map(|(name, measure)| {
            let mut gaps = Vec::new();
            let phases = paths.phases(name, measure, &mut gaps);
            (name.clone(), (phases, gaps))
        });
        cut.collect()
    }

    /// `before`: what was measured before the audit; the audit tells of losses and nothing else.
    fn record(&mut self, end: SimTime, before: Measured) -> Record {
        self.world.rouse(); // so that the counts are of all that happened
        let name = |process| self.world.process_name(process).to_string();
        let measured = self.measures.clone().finish(end);
        let (violations, mut gaps) = self.oracle.clone().finish(end);
        if let Some(limit) = self.world.limit_hit() {
            gaps.insert(
                0,
                Gap::Unseen { what: format!("the run was aborted at a limit: {limit}") },
            );
        }
        let faults = self.fault_records(end, &mut gaps);
        // An outage that has begun is censored; one that is yet to come must not pass for none.
        let injuries = faults.iter().filter(|fault| fault.kind != Kind::Supervise.name());
        let is_late = |at| end < at + self.scenario.run.stability;
        if self.horizon() <= end
            && injuries.filter_map(|fault| fault.at).any(is_late)
            && !before.services.iter().any(|service| service.rto.censored())
        {
            gaps.push(Gap::Unseen { what: CUT_SHORT.to_string() });
        }
        let failovers = before.failovers.iter().map(|found| FailoverRecord {
            resource: self.names.resources[found.resource.0 as usize].clone(),
            from: name(found.from),
            to: name(found.to),
            at: found.at,
        });
        let failovers = failovers.collect();
        let exits = self.turns.iter().filter(|turn| turn.at <= end).filter_map(|turn| {
            let Life::Exited(reason) = turn.life else { return None };
            let (process, reason) = (name(turn.process), reason.to_string());
            Some(ExitRecord { process, at: turn.at, reason })
        });
        let exits = exits.collect();
        let mut split_brain: Vec<ResourceRecord> = Vec::new();
        let resources = self.names.resources.iter().zip(&self.names.owners);
        let mut of_two_sides = Vec::new();
        let both = before.split_brain.into_iter().zip(&measured.split_brain);
        for ((resource, owner), (found, audited)) in resources.zip(both) {
            let mut services = self.registry.reached_from(owner);
            services.retain(|service| self.names.services.iter().any(|name| name == service));
            let deposed_answers = found.dual_is_open && found.stale_reads < audited.stale_reads;
            if 0 < found.conflicting_writes && deposed_answers {
                of_two_sides.extend_from_slice(&services);
            }
            let services = services.into_iter().map(str::to_string).collect();
            split_brain.push(ResourceRecord { resource: resource.clone(), services, found });
        }
        split_brain.sort_by(|one, other| one.resource.cmp(&other.resource));
        let mut services: Vec<ServiceRecord> = Vec::new();
        let zero = SimTime::START + self.scenario.run.warm_up;
        let unasked =
            |name| format!("{name} received no requests; increase its rate or run.horizon");
        gaps.extend(self.unasked().map(|name| Gap::Unseen { what: unasked(name) }));
        let first_fault = faults.iter().filter_map(|fault| fault.at).filter(|at| zero <= *at).min();
        let all = (0..).map(ServiceName).zip(self.names.services.iter().zip(measured.services));
        for (at, (service, mut measure)) in all.filter(|(_, (_, measure))| 0 < measure.requests()) {
            let onset = measure
                .worst
                .map(|worst| measure.outages[worst])
                .map(|one| one.onset.max(one.from));
            let was_warm = self.measures.was_warm(at);
            let was_cold = onset.is_some() && !was_warm;
            let began_late = first_fault.is_some_and(|fault| self.began_late(at, fault));
            if was_cold && onset < first_fault || !was_warm && began_late {
                gaps.push(Gap::Unseen { what: format!("{service} {NOT_YET_UP}") });
            } else if was_cold && first_fault.is_none() && measure.acked == 0 {
                gaps.push(Gap::Unseen { what: format!("{service} never served a request") });
            }
            if let Some(loss) = measure.loss.as_ref().filter(|loss| loss.unaudited != 0) {
                let (service, unaudited) = (service.clone(), loss.unaudited);
                gaps.push(Gap::AuditIncomplete { service, unaudited });
            }
            if of_two_sides.contains(&service.as_str()) {
                measure.loss = measure.loss.map(Loss::of_one_side);
            }
            let phases = Vec::new();
            services.push(ServiceRecord { name: service.clone(), measure, phases });
        }
        services.sort_by(|one, other| one.name.cmp(&other.name));
        let census = self.world.census();
        let mut census: Vec<CensusRow> = census
            .iter()
            .map(|row| CensusRow {
                kind: format!("{}.{}", row.interface, row.kind),
                from: name(row.from),
                to: name(row.to),
                count: row.count,
                bytes: row.bytes,
            })
            .collect();
        census.sort_by_key(|row| std::cmp::Reverse(row.count)); // stable: then by pair
        let mut timeline = self.story.clone().into_lines();
        for service in &services {
            timeline.extend(service_lines(service, &faults));
        }
        timeline.retain(|line| line.at <= end); // the audit is no part of the story
        timeline.sort_by_key(|line| line.at);
        Record {
            scenario: self.scenario.name.clone(),
            seed: self.seed,
            lineage: self.lineage.texts(),
            digest: self.digest(),
            history_digest: self.history_digest(),
            events: self.events(),
            ended_at: end,
            faults,
            services,
            split_brain,
            failovers,
            active_at_onset: self.moments.active_at_onset().to_vec(),
            active_at_end: Vec::new(), // as it was before the audit: the caller knows
            exits,
            moments: self.moments.records(end, &self.registry),
            violations,
            gaps,
            reproduce: String::new(), // the caller knows the file's path
            timeline,
            led_to: Vec::new(), // the trace knows
            census,
            reached: self.sometimes.reached.clone(),
        }
    }

    /// Whether its clients first asked behind a fault, and later than their pace or rate explains.
    /// What they do before, as ZooKeeper's make their nodes, is no request: no outage tells of it.
    fn began_late(&self, service: ServiceName, fault: SimTime) -> bool {
        let Some(asked) = self.measures.first_asked(service).filter(|at| fault < *at) else {
            return false;
        };
        let waited = asked.since(SimTime::START + self.scenario.run.warm_up);
        let name = &self.names.services[service.0 as usize];
        let mut loads = self.scenario.loads.iter().filter(|load| load.service == *name);
        self.scenario.run.noticeable < waited
            && loads.any(|load| {
                let (Arrival::Open { mean_gap: gap } | Arrival::Closed { pace: gap }) =
                    load.arrival;
                gap < waited.scaled(1, GAPS_BY_CHANCE)
            })
    }

    fn fault_records(&self, end: SimTime, gaps: &mut Vec<Gap>) -> Vec<FaultRecord> {
        let mut records = Vec::new();
        for (injury, fault) in self.injuries.fates().into_iter().zip(self.injuries.faults()) {
            let kind = fault.kind.name().to_string();
            let mut never = |why: &str| {
                gaps.push(Gap::FaultNeverStruck { index: injury.fault, why: why.to_string() });
                let (kind, target) = (kind.clone(), fault.target.of.phrase());
                FaultRecord { at: None, kind, target, until: None }
            };
            let is_overdue = |at| {
                let End::On(when) = &fault.until else { return false };
                let zero = SimTime::START + self.scenario.run.warm_up;
                fault.kind.needs_time() && when.window.before.is_some_and(|end| zero + end <= at)
            };
            let record = match injury.fate {
                // It met the audit, and no client.
                Fate::Struck { at, .. } if end < at => never(TOO_LATE),
                Fate::Struck { at, until, .. } if until == Some(at) && is_overdue(at) => {
                    never("it was scheduled after its own end (jitter does not shift `before`)")
                }
                Fate::NeverStruck(Unstruck::NoTrigger)
                    if fault.when == When::at(fault.when.after) =>
                {
                    never(TOO_LATE)
                }
                Fate::Struck { at, processes, hosts, until } => {
                    let processes = processes.iter().map(|one| self.world.process_name(*one));
                    let hosts = hosts.iter().map(|one| self.world.host_name(*one));
                    let target = processes.chain(hosts).collect::<Vec<_>>().join(" ");
                    FaultRecord { at: Some(at), kind, target, until }
                }
                Fate::NeverStruck(why) => never(Unstruck::phrase(why)),
            };
            records.push(record);
        }
        records
    }
}

fn service_lines(service: &ServiceRecord, faults: &[FaultRecord]) -> Vec<TimelineLine> {
    let mut lines = Vec::new();
    let mut goes_on = false;
    for outage in &service.measure.outages {
        let mut line = |at, what: String| {
            let event = outage.ended_by.unwrap_or_default();
            let (who, weight) = (service.name.clone(), Weight::Alarm);
            lines.push(TimelineLine { at, event, who, what, weight });
        };
        if !goes_on {
            line(outage.from, "outage started: requests fail or hang".to_string());
        }
        goes_on = outage.ended_by.is_none(); // nobody asked for a while, nobody was served
        if !outage.rto.censored() && !goes_on {
            let after = outage.rto.span() + SimDuration::from_micros(500); // to the nearest
            let minutes = (after.as_millis() + 30_000) / 60_000;
            let after = match after.as_millis() / 1_000 {
                0..600 => format!("{} s", SimDuration::from_millis(after.as_millis())),
                600..7_200 => format!("{minutes} min"),
                7_200.. => format!("{} h {} min", minutes / 60, minutes % 60),
            };
            let struck = faults.iter().filter_map(|fault| fault.at).min();
            let what = match struck {
                Some(at) if at <= outage.onset => "the fault",
                Some(_) | None if outage.onset < outage.from => "run.measure_from",
                Some(_) | None => "the outage started (no fault)",
            };
            let ends = outage.failed_by.map_or("recovered", |_| "last request failed");
            line(outage.to, format!("{ends} {after} after {what}"));
        }
    }
    lines
}
