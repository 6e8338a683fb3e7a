//! Schedules that are aimed at an external program's own calls. Random faults rarely hit the
//! millisecond between a decision and its write, or between a request and its reply.

use hadr_core::engine::time::SimDuration;
use hadr_core::model::programs::EXTERNAL_ROLE;
use hadr_external::keys::{MAX_OVERLAP, PERIODIC};
use hadr_external::system::{WRITE_DECIDED, ZK_WRITE_SENT};
use hadr_faults::Fault;
use hadr_scenario::Override;
use toml_edit::{Array, InlineTable, Value};

use super::external::has_resource;
use super::target::FuzzTarget;
use crate::Error;

/// Outlasts the longest session that ZooKeeper grants by default, and the takeover after it.
const OUTAGE: SimDuration = SimDuration::from_secs(90);
/// A program may never reach the tracepoint, and a fault that still waits would keep the run from
/// being checked for a missing leader.
const WINDOW: &str = "90s";
/// Outlasts a session and the takeover too, but ends before `OUTAGE`.
const DELAY: &str = "60s";
const PARTITION: &str = "network-partition";
/// The requests that change nodes, and how many of each kind are lost in turn. The creation of
/// a contender's node follows those of its parents, by each of three programs.
const REQUESTS: [(&str, u32); 4] = [("create", 6), ("delete", 3), ("setData", 2), ("multi", 2)];
/// How many of the first requests after a start are interrupted by a pause or a crash.
const INTERRUPTED_REQUESTS: u32 = 3;
/// The writes at which a leader is cut off in turn. The first write after the warm-up always falls
/// in the same part of a job, which may end before the session that holds its lock can expire.
const LATER_WRITES: [u32; 16] = [2, 3, 4, 5, 6, 7, 8, 9, 11, 13, 16, 19, 23, 28, 34, 41];

/// A `[[fault]]` table. The scenario's reader supplies its name and defaults.
#[derive(Clone)]
struct FaultTable(InlineTable);

impl FaultTable {
    fn new(kind: &str, target: &str) -> FaultTable {
        let fault = FaultTable(InlineTable::from_iter([("kind", kind), ("target", target)]));
        match kind {
            PARTITION => fault.with("from", Array::from_iter(["zookeeper"])),
            _ => fault,
        }
    }

    /// Hits the process that reaches `tracepoint` for the `nth` time.
    fn at_tracepoint(kind: &str, tracepoint: &str, nth: u32) -> FaultTable {
        let mut trigger = InlineTable::from_iter([("tracepoint", tracepoint), ("before", WINDOW)]);
        trigger.insert("nth", i64::from(nth).into());
        FaultTable::new(kind, "actor").with("on", trigger)
    }

    fn with(mut self, field: &str, value: impl Into<Value>) -> FaultTable {
        self.0.insert(field, value.into());
        self
    }
}

impl FuzzTarget {
    /// Returns lists of schedules, in the order in which they run.
    ///
    /// `messages` are the kinds that the design sends. Empty without an external program.
    pub(super) fn aimed_schedules(
        &self,
        messages: &[String],
    ) -> Result<Vec<Vec<Vec<Fault>>>, Error> {
        let scenario = self.read(&[])?;
        let processes = &scenario.topology.processes;
        let Some(program) = processes.iter().find(|process| process.built_by == EXTERNAL_ROLE)
        else {
            return Ok(Vec::new());
        };
        let config = scenario.settings.config_of(program);
        let has_zookeeper = processes.iter().any(|process| process.role == "zookeeper");
        let outage = format!("{}ms", OUTAGE.saturating_add(config.get(MAX_OVERLAP)).as_millis());
        let of_all =
            |kind, at| FaultTable::new(kind, &program.role).with("pick", "all").with("at", at);
        let at_actor = |kind, tracepoint, nth| {
            FaultTable::at_tracepoint(kind, tracepoint, nth).with("for", &outage)
        };
        let restart = of_all("kill", "0s").with("for", "1s");
        // The old sessions expire meanwhile, so that one of the first requests wins the election.
        let cold_start = of_all("power-loss", "0s").with("for", DELAY);

        let mut schedules: Vec<Vec<FaultTable>> = Vec::new();
        if has_resource(&scenario) {
            // A leader that writes only when it takes over makes no decision until it is replaced.
            let prelude = Vec::from_iter((!config.get(PERIODIC)).then(|| restart.clone()));
            let at_decision = |kind| [&prelude[..], &[at_actor(kind, WRITE_DECIDED, 1)]].concat();
            schedules.extend(has_zookeeper.then(|| at_decision(PARTITION)));
            schedules.extend(["stop", "isolate"].map(at_decision));
            // The kernel gives up on a write during a long isolation, so one is also held back.
            let late = FaultTable::at_tracepoint("message-late", WRITE_DECIDED, 1)
                .with("message", "ProtectedResource.write")
                .with("nth", 1)
                .with("by", DELAY);
            schedules.extend(has_zookeeper.then(|| [at_decision(PARTITION), vec![late]].concat()));
        }
        // Every session expires, and ZooKeeper then deletes the empty containers.
        schedules.extend(has_zookeeper.then(|| vec![of_all(PARTITION, "1s").with("for", &outage)]));
        for (request, count) in REQUESTS {
            let message = format!("ZkClient.{request}");
            if !messages.contains(&message) {
                continue;
            }
            for part in ["reply", "request"] {
                let lost = |nth: u32| {
                    of_all("message-lost", "0s")
                        .with("message", &message)
                        .with("part", part)
                        .with("nth", i64::from(nth))
                        .with("target_timeout", "3m")
                };
                schedules.extend((1..=count).map(|nth| vec![cold_start.clone(), lost(nth)]));
                schedules.push(vec![lost(1)]);
            }
        }
        for nth in (1..=INTERRUPTED_REQUESTS).filter(|_| has_zookeeper) {
            let faults = ["stop", "kill"].map(|kind| at_actor(kind, ZK_WRITE_SENT, nth));
            schedules.extend(faults.map(|fault| vec![restart.clone(), fault]));
        }
        let mut later = Vec::new();
        if has_resource(&scenario) && has_zookeeper && config.get(PERIODIC) {
            later.extend(LATER_WRITES.map(|nth| vec![at_actor(PARTITION, WRITE_DECIDED, nth)]));
        }

        let read = |schedule: Vec<FaultTable>| {
            let faults = Array::from_iter(schedule.into_iter().map(|fault| fault.0));
            Ok(self.read(&[Override::new(&["fault"], faults)])?.faults)
        };
        [schedules, later].into_iter().map(|list| list.into_iter().map(read).collect()).collect()
    }
}
