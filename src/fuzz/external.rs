//! What the fuzzer adds for external programs.

use hadr_core::history::{EventName, HistoryEvent, Role};
use hadr_core::internal::programs::EXTERNAL_ROLE;
use hadr_external::keys::PERIODIC;
use hadr_external::system::{BREAK_FENCING, NEW_WRITER, SERVICE, WRITE_DECIDED};
use hadr_faults::Fault;
use hadr_runner::{Session, Watch};
use hadr_scenario::Scenario;

use super::target::FuzzTarget;
use crate::Error;
use crate::error::catch_panic;

/// An election at startup can replace the first writer, but more changes need an explanation.
const USUAL_WRITERS_MAX: usize = 3;

/// The commands that make the programs' fencing requests fail or hang for a time.
pub(super) fn fencing_faults(design: &Scenario) -> Vec<(String, Vec<String>)> {
    if design.topology.processes.iter().all(|process| process.built_by != EXTERNAL_ROLE) {
        return Vec::new();
    }
    let command = |kind: &str| (BREAK_FENCING.to_string(), vec![kind.to_string(), "60s".into()]);
    vec![command("failure"), command("hang")]
}

impl FuzzTarget {
    /// Schedules that pause or isolate a program between its decision and its write, for longer
    /// than any session. Random faults rarely hit that millisecond.
    pub(super) fn leader_pauses(&self) -> Result<Vec<Vec<Fault>>, Error> {
        let scenario = self.read(&[])?;
        if !has_resource(&scenario) {
            return Ok(Vec::new());
        }
        let mut programs =
            scenario.topology.processes.iter().filter(|process| process.built_by == EXTERNAL_ROLE);
        // A leader that writes only when it takes over makes no decision until it is replaced.
        let restart = match programs.find(|it| !scenario.settings.config_of(it).get(PERIODIC)) {
            Some(it) => {
                format!("{{kind='kill',target='{}',pick='all',at='0s',for='1s'}},", it.role)
            }
            None => String::new(),
        };
        let plan = |kind| {
            let trigger = format!("{{tracepoint='{WRITE_DECIDED}'}}");
            let pause = format!("{{kind='{kind}',target='actor',on={trigger},for='50s'}}");
            Ok(self.read(&[format!("fault=[{restart}{pause}]")])?.faults)
        };
        ["stop", "isolate"].into_iter().map(plan).collect()
    }

    /// Warns if programs that do not record their terms take turns to write without a fault. A lock
    /// for each write looks the same as several leaders that keep getting news.
    pub(crate) fn alternating_writers(&self, seed: u64) -> Result<Option<String>, Error> {
        let scenario = self.fault_free(&[])?;
        if !has_resource(&scenario) {
            return Ok(None);
        }
        let is_program = |index: usize| {
            scenario.topology.processes.get(index).is_some_and(|it| it.built_by == EXTERNAL_ROLE)
        };
        let watch = Watch { history: true, ..Watch::default() };
        let history = catch_panic(self.reproduce.clone(), || {
            let session = Session::open(scenario.clone(), self.registry.clone(), seed, watch);
            Ok::<_, Error>(session.map(|it| it.finish_watched().history).unwrap_or_default())
        })?;

        let mut writers = 0;
        for entry in &history {
            match HistoryEvent::read(&entry.note) {
                Some(HistoryEvent::RoleClaimed { role: Role::Active | Role::Leader, .. })
                    if is_program(entry.by.index()) =>
                {
                    return Ok(None);
                }
                Some(HistoryEvent::Noted { name, .. }) if name == EventName::named(NEW_WRITER) => {
                    writers += 1;
                }
                _ => {}
            }
        }
        Ok((USUAL_WRITERS_MAX < writers).then(|| {
            format!(
                "the writer changes {} times without a fault, and hadr cannot tell turns from \
                 several leaders; record each term with `claimed` or `hadr.leading()`",
                writers - 1
            )
        }))
    }
}

fn has_resource(scenario: &Scenario) -> bool {
    scenario.loads.iter().any(|load| load.service == SERVICE)
}
