//! Decides, once per simulated second, whether a sparse run may omit heartbeats.

use hadr_core::engine::sparse::DENSE_WINDOW;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::World;
use hadr_scenario::Scenario;

use super::Session;

const REVIEW_INTERVAL: SimDuration = SimDuration::from_secs(1);
/// Long enough for log rolls and periodic copies to need new service tickets.
const NEW_TICKET_WINDOW: SimDuration = SimDuration::from_secs(15 * 60);

/// Applies the scenario's mode to a new world, and returns when the first review is due.
pub(super) fn start(scenario: &Scenario, world: &mut World) -> SimTime {
    // With packet loss or CPU contention, any heartbeat can be the one that times out.
    let (network, cpu) = (&scenario.topology.network, &scenario.topology.cpu);
    let links = [&network.rack, &network.site, &network.wan].into_iter();
    let is_lossy = links.chain(network.pairs.values()).any(|link| link.loss_ppm != 0);
    let is_contended = cpu.spread_ppm != 0 || !cpu.wait.is_zero();
    if !scenario.is_sparse || is_lossy || is_contended || can_fail_unannounced(scenario, world) {
        return SimTime::NEVER;
    }
    world.enable_sparse_mode();
    SimTime::START + REVIEW_INTERVAL
}

/// The lease that a run waits out after its last outage.
///
/// A secure exact run continues to its horizon. A sparse one does not wait for tickets that outlast
/// the horizon. If no KDC can renew them, a pending consequence still keeps it going.
pub(super) fn awaited_lease(scenario: &Scenario, world: &World, model: SimDuration) -> SimDuration {
    let longest = world.longest_lease();
    let outlasts_run = scenario.run.warm_up + scenario.run.horizon < longest;
    if scenario.is_sparse && outlasts_run && !can_fail_unannounced(scenario, world) {
        return model.max(NEW_TICKET_WINDOW);
    }
    longest
}

/// Whether a heartbeat can start to fail long after any fault: a disk or heap fills, a certificate
/// expires, or a pod moves.
///
/// A ticket is needed only to connect, and omitted heartbeats keep their connection open. Its
/// expiry therefore matters only to polls of a Metastore that reconnect periodically.
fn can_fail_unannounced(scenario: &Scenario, world: &World) -> bool {
    let has = |role| scenario.topology.processes.iter().any(|process| process.role == role);
    let layers = || scenario.settings.families.values().chain(scenario.settings.overrides.values());
    let sets = |key| layers().any(|layer| layer.keys.contains_key(key));
    world.longest_lease() == SimDuration::MAX
        || has("kubelet")
        || sets("hadr.tls.certificate-lifetime")
        || has("kdc") && has("catalogd") && sets("metastore.client.socket.lifetime")
}

impl Session {
    /// Resumes heartbeats ahead of a fault, so that it meets real timers and messages in flight.
    pub(super) fn review_steady_period(&mut self) {
        let now = self.world.now();
        self.review_at = now + REVIEW_INTERVAL;
        // A shared warm-up does not know its disaster, so its end always counts as a fault.
        let zero = SimTime::START + self.scenario.run.warm_up;
        let soon = now + DENSE_WINDOW;
        if (now..=soon).contains(&zero) || !self.injector.is_steady_until(soon) {
            self.world.end_steady_period();
        }
        self.world.resume_heartbeats_to_congested();
    }
}
