//! What a client needs to follow a site failover, if it bootstraps from DNS names.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Conn, ConnEvent, Ctx};
use hadr_core::model::restart::{RestartEvent, RestartListener};
use hadr_core::model::serving_site::ServingSite;
use hadr_core::model::{Build, Placed};

use crate::library::metadata::Bootstrap;
use crate::system::{BROKER, NAME};

/// Does nothing for a client that lists the brokers themselves.
#[derive(Clone)]
pub(super) struct Redirection(Option<(RestartListener, ServingSite)>);

impl Redirection {
    pub(super) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<(Redirection, Bootstrap), String> {
        let (population, group) = (build.population, placed.group.as_deref());
        let brokers = population.serving_or_first(BROKER, group);
        if brokers.is_empty() {
            return Err(format!("it requires a {BROKER}; add one to the scenario"));
        }
        let names = Vec::from_iter(population.of_group(NAME, group));
        let are_names = !names.is_empty();
        let servers = if are_names { names } else { brokers };
        let servers = servers.iter().map(|server| server.process).collect();
        let parts = || (RestartListener::default(), ServingSite::new(build, group, BROKER));
        Ok((Redirection(are_names.then(parts)), Bootstrap { servers, are_names }))
    }

    pub(super) const fn uses_names(&self) -> bool {
        self.0.is_some()
    }

    pub(super) fn start(&self, ctx: &mut Ctx<'_>) {
        if self.uses_names() {
            RestartListener::listen(ctx);
        }
    }

    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> RestartEvent {
        let Some((listener, _)) = &mut self.0 else { return RestartEvent::Unrelated };
        listener.on_connection(conn, event, ctx)
    }

    pub(super) fn record_served(&self, broker: ProcessId, is_write: bool, ctx: &mut Ctx<'_>) {
        if let Some((_, site)) = &self.0 {
            site.record_served(broker, is_write, ctx);
        }
    }
}
