//! Ties external programs to hadr's commands.

use hadr_campaign::internal::{Facts, Services};
use hadr_core::history::EventName;
use hadr_core::model::Placed;
use hadr_external::keys::PERIODIC;
use hadr_external::system::{NEW_WRITER, SERVICE, SYSTEM, WRITE_REJECTED};
use hadr_status::View;

use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, NO_CPU, RESOLVED_AGAIN};
use crate::integration::{Exemption, Integration, Service};
use crate::server_state::servers::{Check, Servers, may_end};

pub(crate) const INTEGRATION: Integration = Integration {
    system: SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[Service::new(SERVICE, needs)],
    shards: &[],
    roles: &[],
    exempt: &[("external", Exemption::Tool)],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: FACTS,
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
        (DISK, NotModelled("an external program's files are not simulated")),
        (&[Load], NO_CPU),
        (&[Dns], RESOLVED_AGAIN),
        (&[Clock], Modelled),
    ],
    exceptions: &[],
    watermarks: &[],
};

fn needs(view: &dyn View, resource: &Placed) -> Check {
    let programs = Servers::of(view, resource, "external");
    programs.any()?;
    Servers::of(view, resource, "zookeeper").quorum()?;
    let names = Vec::from_iter(programs.reachable().map(|program| program.name.as_str()));
    let last = |event| view.last_event(resource.process, EventName::named(event));
    let hint = match resource.config.get(PERIODIC) {
        _ if last(NEW_WRITER) < last(WRITE_REJECTED) => {
            "; the resource has rejected a token that is lower than an earlier one"
        }
        true => "; if a leader writes only when it takes over, set hadr.external.periodic = false",
        false => "",
    };
    may_end(format!("an accepted write from a leader (running: {}{hint})", names.join(", ")))
}
