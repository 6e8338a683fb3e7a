//! Ties external programs to hadr's commands.

use hadr_core::engine::SimDuration;
use hadr_core::history::EventName;
use hadr_core::model::Placed;
use hadr_core::model::programs::EXTERNAL_ROLE;
use hadr_external::keys::{FENCING_TOKEN, MAX_OVERLAP, PERIODIC};
use hadr_external::system::{NEW_WRITER, SERVICE, SYSTEM, WRITE_APPLIED, WRITE_REJECTED};
use hadr_recovery::facts::{Facts, Services};
use hadr_scenario::Scenario;
use hadr_status::View;
use hadr_text::{Phrase, phrase};

use crate::NoteKind;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, NO_CPU, RESOLVED_AGAIN};
use crate::integration::{Exemption, Integration, Service};
use crate::server_state::servers::{Check, Servers, may_end};

pub(crate) const INTEGRATION: Integration = Integration {
    services: &[Service::new(SERVICE, needs)],
    facts: FACTS,
    notes: &[(NoteKind::Risk, |scenario, _| stated_limits(scenario))],
    exempt: &[("external", Exemption::Tool)],
    ..Integration::of(SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("protected", |finder, _, group| {
        vec![finder.alone("external", group)]
    })
    .labelled(110, "External programs", "external")],
    ..Facts::NONE
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Load], NO_CPU),
        (&[Dns], RESOLVED_AGAIN),
        (&[Clock], Modelled),
    ],
    exceptions: &[],
};

/// A leader whose last write is more recent is still at work.
const WRITE_INTERVAL_MAX: SimDuration = SimDuration::from_secs(10);

/// The writes of a deposed leader that the scenario declares to be no violation.
fn stated_limits(scenario: &Scenario) -> Vec<Phrase> {
    let programs = scenario.topology.processes.iter().filter(|it| it.built_by == EXTERNAL_ROLE);
    let limits = programs.flat_map(|program| {
        let config = scenario.settings.config_of(program);
        let no_token = (!config.get(FENCING_TOKEN)).then(|| {
            phrase!(
                "without a fencing token, a leader that was paused, or a write that was delayed, \
                 can still act after the successor; neither counts as a violation",
                "没有隔离令牌时，暂停过的主节点或被延迟的写入仍可能在新主节点之后生效；这两种情况\
                 都不算违规",
            )
        });
        let overlap = Some(config.get(MAX_OVERLAP)).filter(|overlap| !overlap.is_zero());
        let overlap = overlap.map(|overlap| {
            let time = Phrase::exact(overlap);
            phrase!(
                "two running leaders may both write for up to {time}",
                "两个运行中的主节点可能同时写入，最长 {time}",
                time,
            )
        });
        no_token.into_iter().chain(overlap)
    });
    limits.collect()
}

fn needs(view: &dyn View, resource: &Placed) -> Check {
    let programs = Servers::of(view, resource, "external");
    let has_written = |store: &Placed| {
        let last = view.last_event(store.process, EventName::named(WRITE_APPLIED));
        last.is_some_and(|last| view.world().now() <= last + WRITE_INTERVAL_MAX)
    };
    if has_written(resource) || programs.reachable().any(has_written) {
        return Ok(());
    }
    programs.any()?;
    Servers::of(view, resource, "zookeeper").quorum()?;
    let names = Vec::from_iter(programs.reachable().map(|program| program.name.as_str()));
    let last = |event| view.last_event(resource.process, EventName::named(event));
    let wrote_only_at_takeover =
        last(NEW_WRITER).is_some() && last(NEW_WRITER) == last(WRITE_APPLIED);
    let hint = match resource.config.get(PERIODIC) {
        _ if last(NEW_WRITER) < last(WRITE_REJECTED) => {
            "; the resource has rejected a token that is lower than an earlier one"
        }
        true if wrote_only_at_takeover => {
            "; if a leader writes only when it takes over, set hadr.external.periodic = false"
        }
        true | false => "",
    };
    may_end(format!("an accepted write from a leader (running: {}{hint})", names.join(", ")))
}
