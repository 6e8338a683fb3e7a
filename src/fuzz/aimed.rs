//! Schedules that are aimed at an external program's own calls. Random faults rarely hit the
//! millisecond between a decision and its write, or between a request and its reply.

use hadr_core::engine::time::SimDuration;
use hadr_core::model::programs::EXTERNAL_ROLE;
use hadr_external::keys::{MAX_OVERLAP, PERIODIC};
use hadr_external::system::{WRITE_DECIDED, ZK_WRITE_SENT};
use hadr_faults::Fault;

use super::external::has_resource;
use super::target::FuzzTarget;
use crate::Error;

/// Outlasts the longest session that ZooKeeper grants by default, and the takeover after it.
const OUTAGE: SimDuration = SimDuration::from_secs(90);
/// A program may never reach the tracepoint, and a fault that still waits would keep the run from
/// being checked for a missing leader.
const WINDOW: &str = "before='90s'";
/// Outlasts a session and the takeover too, but ends before `OUTAGE`.
const DELAY_S: u64 = 60;
const PARTITION: &str = "'network-partition',from=['zookeeper']";
/// The requests that change nodes, and how many of each kind are lost in turn. The creation of
/// a contender's node follows those of its parents, by each of three programs.
const REQUESTS: [(&str, u32); 4] = [("create", 6), ("delete", 3), ("setData", 2), ("multi", 2)];
/// How many of the first requests after a start are interrupted by a pause or a crash.
const INTERRUPTED_REQUESTS: u32 = 3;
/// The writes at which a leader is cut off in turn. The first write after the warm-up always falls
/// in the same part of a job, which may end before the session that holds its lock can expire.
const LATER_WRITES: [u32; 16] = [2, 3, 4, 5, 6, 7, 8, 9, 11, 13, 16, 19, 23, 28, 34, 41];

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
        let Some(program) = processes.iter().find(|it| it.built_by == EXTERNAL_ROLE) else {
            return Ok(Vec::new());
        };
        let (role, config) = (&program.role, scenario.settings.config_of(program));
        let has_zookeeper = processes.iter().any(|it| it.role == "zookeeper");
        let restart = format!("{{kind='kill',target='{role}',pick='all',at='0s',for='1s'}},");
        // The old sessions expire meanwhile, so that one of the first requests wins the election.
        let cold_start =
            format!("{{kind='power-loss',target='{role}',pick='all',at='0s',for='{DELAY_S}s'}},");
        let outage_ms = OUTAGE.saturating_add(config.get(MAX_OVERLAP)).as_millis();
        let at_actor = |kind: &str, trigger: &str| {
            format!("{{kind={kind},target='actor',on={{{trigger},{WINDOW}}},for='{outage_ms}ms'}}")
        };

        let mut schedules = Vec::new();
        if has_resource(&scenario) {
            // A leader that writes only when it takes over makes no decision until it is replaced.
            let prelude = if config.get(PERIODIC) { "" } else { &restart };
            let partition = has_zookeeper.then_some(PARTITION);
            let trigger = format!("tracepoint='{WRITE_DECIDED}'");
            let kinds = partition.into_iter().chain(["'stop'", "'isolate'"]);
            schedules.extend(kinds.map(|kind| format!("{prelude}{}", at_actor(kind, &trigger))));
            // The kernel gives up on a write during a long isolation, so one is also held back.
            let late = format!(
                "{{kind='message-late',target='actor',message='ProtectedResource.write',nth=1,\
                 by='{DELAY_S}s',on={{{trigger},{WINDOW}}}}}"
            );
            schedules
                .extend(partition.map(|it| format!("{prelude}{},{late}", at_actor(it, &trigger))));
        }
        // Every session expires, and ZooKeeper then deletes the empty containers.
        schedules.extend(has_zookeeper.then(|| {
            format!("{{kind={PARTITION},target='{role}',pick='all',at='1s',for='{outage_ms}ms'}}")
        }));
        for (request, count) in REQUESTS {
            let message = format!("ZkClient.{request}");
            if !messages.contains(&message) {
                continue;
            }
            for part in ["reply", "request"] {
                let lost = |nth: u32| {
                    format!(
                        "{{kind='message-lost',target='{role}',pick='all',message='{message}',\
                         part='{part}',nth={nth},at='0s',target_timeout='3m'}}"
                    )
                };
                schedules.extend((1..=count).map(|nth| format!("{cold_start}{}", lost(nth))));
                schedules.push(lost(1));
            }
        }
        for nth in (1..=INTERRUPTED_REQUESTS).filter(|_| has_zookeeper) {
            let trigger = format!("tracepoint='{ZK_WRITE_SENT}',nth={nth}");
            let faults = ["'stop'", "'kill'"].map(|kind| at_actor(kind, &trigger));
            schedules.extend(faults.map(|fault| format!("{restart}{fault}")));
        }
        let mut later = Vec::new();
        if has_resource(&scenario) && has_zookeeper && config.get(PERIODIC) {
            let trigger = |nth: u32| format!("tracepoint='{WRITE_DECIDED}',nth={nth}");
            later.extend(LATER_WRITES.map(|nth| at_actor(PARTITION, &trigger(nth))));
        }
        let read = |faults: &String| Ok(self.read(&[format!("fault=[{faults}]")])?.faults);
        [schedules, later].iter().map(|list| list.iter().map(read).collect()).collect()
    }
}
