//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{OpId, Outcome, ServiceName};

use crate::Measures;
use crate::service_level::{Circumstances, PhaseFields, ServiceLevel};

/// Leaves a client in a lost or isolated site out of the outages. Its writes still count for
/// data loss and split brain.
pub fn client_stranded(measures: &mut Measures, client: ProcessId, at: SimTime) {
    measures.stranded.insert(client);
    measures.process_ended(client, at);
    measures.silences.iter_mut().for_each(|tracker| tracker.forget(client));
}

/// Counts a stranded client again after its next good request.
pub fn client_reconnected(measures: &mut Measures, client: ProcessId) {
    measures.stranded.on_reconnected(client);
}

/// Counts a stranded client again at once, because no client outside its site is left.
pub fn client_needed(measures: &mut Measures, client: ProcessId) {
    measures.stranded.remove(client);
}

pub fn is_stranded(measures: &Measures, client: ProcessId) -> bool {
    measures.stranded.contains(client)
}

/// Returns the client's unaudited writes that were acknowledged up to `until`.
pub fn unaudited_writes(measures: &Measures, client: ProcessId, until: SimTime) -> Vec<OpId> {
    measures.losses.iter().flat_map(|loss| loss.unaudited(client, until)).collect()
}

/// Adds a write that the history does not mark as one. Call in the order of acknowledgement.
/// `is_present` is `None` if the audit could not tell.
pub fn add_audited_write(
    measures: &mut Measures,
    service: ServiceName,
    op: OpId,
    acknowledged_at: SimTime,
    is_present: Option<bool>,
) {
    let loss = &mut measures.losses[service.0 as usize];
    loss.on_invoked(op, 0);
    loss.on_ended(acknowledged_at, op, Outcome::Served);
    if let Some(is_present) = is_present {
        loss.on_audited(op, is_present);
    }
}

/// Measures a service against the service level.
pub fn service_level(
    measures: &Measures,
    service: ServiceName,
    run: &Circumstances,
    end: SimTime,
) -> ServiceLevel {
    measures.services[service.0 as usize].clone().service_level(run, end)
}

/// The phases of the longest interruption, if they differ from those of full recovery.
pub fn level_phases(level: &ServiceLevel) -> &[PhaseFields] {
    &level.phases
}

pub fn set_level_phases(level: &mut ServiceLevel, phases: Vec<PhaseFields>) {
    level.phases = phases;
}

/// Whether some service has served requests before, but none since `since`.
pub fn has_silent_service(measures: &Measures, since: SimTime) -> bool {
    measures.services.iter().any(|service| service.served_last().is_some_and(|at| at < since))
}
