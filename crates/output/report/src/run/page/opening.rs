//! The sentences that open the run page, and the full names of its processes.

use std::collections::BTreeSet;

use hadr_campaign::RtoLevel;
use hadr_core::model::Registry;
use hadr_faults::Kind;
use hadr_runner::record::{FaultRecord, Phase, Record};
use hadr_runner::trace::{Lane, Trace};
use hadr_text::{plural, rounded};
use serde_json::{Value, json};

use crate::format::decimal::thousandths;
use crate::format::labels::display_label;
use crate::format::{group_by, listed};
use crate::run::roles::title;
use crate::run::text::{answer, summary};

/// A sentence counts the processes of a fault if it has more than this.
const NAMED_MAX: usize = 2;
/// A run with more faults than this names only the first.
const FAULTS_MAX: usize = 3;

fn full_name(lane: &Lane) -> String {
    format!("{} {}", title(&lane.role), lane.name)
}

/// For each role that has a row on the page: its title, its description and its lanes.
pub(super) fn roles(trace: &Trace, shown: &[usize], registry: &Registry) -> Vec<Value> {
    let groups = group_by(shown.iter().copied(), |lane| trace.lanes[*lane].role.clone());
    let role = |lanes: Vec<usize>| {
        let name = &trace.lanes[lanes[0]].role;
        let meaning = registry.role(name).map(|role| role.meaning);
        json!({ "title": title(name), "meaning": meaning, "lanes": lanes })
    };
    groups.into_iter().map(role).collect()
}

/// Every finding ends with a supervisor that restarts dead processes, which breaks nothing.
fn is_injected(fault: &FaultRecord) -> bool {
    fault.at.is_some() && fault.kind != "supervise"
}

/// The processes among `struck` that matter, and the number of their hosts.
fn lanes_hit<'a>(struck: &[usize], trace: &'a Trace) -> (Vec<&'a Lane>, usize) {
    // A fault on a host also hits its SSH daemon and other processes that do nothing in this run.
    let hit = trace.busy_lanes().into_iter().filter(|lane| struck.contains(lane));
    let hit = Vec::from_iter(hit.map(|lane| &trace.lanes[lane]));
    let hosts = BTreeSet::from_iter(hit.iter().map(|lane| lane.host.as_str())).len();
    (hit, hosts)
}

/// The faults besides `first`, any of which may have caused the longest outage.
fn further_faults(record: &Record, trace: &Trace, first: &FaultRecord) -> String {
    let faults = record.faults.iter().zip(&trace.struck);
    let others = faults.filter(|(fault, _)| is_injected(fault) && !std::ptr::eq(*fault, first));
    let mut others = Vec::from_iter(others.filter_map(|(it, struck)| Some((it.at?, it, struck))));
    if FAULTS_MAX <= others.len() {
        return format!(" The run had {} in all.", plural(others.len() + 1, "fault"));
    }
    others.sort_by_key(|(at, ..)| *at);
    String::from_iter(others.into_iter().map(|(at, fault, struck)| {
        let (hit, hosts) = lanes_hit(struck, trace);
        format!(" At {} s, {}.", thousandths(at), failure(fault, &hit, hosts))
    }))
}

/// What failed, and which server took over.
pub(super) fn headline(record: &Record, trace: &Trace) -> String {
    let start = record.disaster_start();
    let mut faults = record.faults.iter().zip(&trace.struck);
    let (Some(at), Some((fault, struck))) = (start, faults.find(|(fault, _)| fault.at == start))
    else {
        return "No fault was injected in this run.".to_owned();
    };

    let (mut hit, hosts) = lanes_hit(struck, trace);

    // The loss of a rack or a site causes many failovers, and no single one explains the run.
    let mut failovers = record.failovers.iter().filter(|failover| hosts == 1 && at <= failover.at);
    let takeover = failovers.find(|failover| hit.iter().any(|lane| lane.name == failover.from));
    hit.sort_by_key(|lane| takeover.is_none_or(|failover| lane.name != failover.from));

    let mut sentence = format!("At {} s, {}", thousandths(at), failure(fault, &hit, hosts));
    if let Some(failover) = takeover
        && let Some(successor) = trace.lanes.iter().find(|lane| lane.name == failover.to)
    {
        let (successor, delay) = (full_name(successor), rounded(failover.at.since(at)));
        sentence += &format!(", and {successor} took over {delay} later");
    }
    sentence + "." + &further_faults(record, trace, fault)
}

fn failure(fault: &FaultRecord, hit: &[&Lane], hosts: usize) -> String {
    let subject = match hit {
        [] => "the cluster".to_owned(),
        _ if NAMED_MAX < hit.len() && 1 < hosts => {
            format!("{} processes on {hosts} hosts", hit.len())
        }
        [first, ..] if NAMED_MAX < hit.len() => {
            format!("{} and {} other processes", full_name(first), hit.len() - 1)
        }
        few => listed(few.iter().map(|lane| full_name(lane)), "and"),
    };
    let was = if hit.len() <= 1 { "was" } else { "were" };
    match fault.kind.as_str() {
        "admin" => "an operator ran a command".to_owned(),
        "cut" => format!("{subject} {was} cut off by a network partition"),
        "freeze" => format!("{subject} {was} frozen"),
        "kill" => format!("{subject} {was} killed"),
        "power-loss" => format!("{subject} lost power"),
        "silence" => format!("{subject} {was} isolated from the network"),
        "stop" => format!("{subject} {was} paused"),
        other => format!("the fault {} hit {subject}", Kind::name_of(other)),
    }
}

/// The verdict and the recovery time as the terminal words them, and where the time went.
pub(super) fn outcome(record: &Record, has_computed_phases: bool) -> String {
    let mut sentences = vec![answer::text(record, has_computed_phases)];

    let slowest = record.measurements(RtoLevel::Service).max_by_key(|service| service.measure.rto);
    let phases =
        slowest.as_ref().map(|service| summary::phase_totals(&service.phases)).unwrap_or_default();
    // A computed phase may be longer than any of these.
    let is_telling = 1 < phases.len() && !has_computed_phases;
    // The page's table has the steps until no request is slow, which can take longer.
    let listed =
        slowest.map(|measured| summary::phase_totals(&measured.service.phases)).unwrap_or_default();
    let is_listed = |phase: &Phase| {
        listed.iter().any(|it| it.name == phase.name && rounded(it.span) == rounded(phase.span))
    };
    let longest = phases.iter().max_by_key(|phase| phase.span);
    if let Some(phase) = longest.filter(|phase| is_telling && is_listed(phase)) {
        let (name, span) = (display_label(&phase.name), rounded(phase.span));
        sentences.push(format!("The longest step of the recovery was {name}, which took {span}."));
    }
    sentences.join(" ")
}
