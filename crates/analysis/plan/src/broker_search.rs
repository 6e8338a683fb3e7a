//! The time that Kafka's unluckiest clients need to find a broker in the other half of a cluster.
//!
//! A Java client whose request has timed out asks a random broker for new metadata, and waits for
//! another timeout if that broker is lost too. A scenario has too few clients to show how often
//! this repeats. In a drill with 55 clients, most were back after 39 s, and the last after 74 s.

use hadr_core::engine::time::SimDuration;

use crate::Disaster;
use crate::design::{DesignParams, System};

/// A half of the simulated cluster has three brokers, and every run already waits for one of them.
const FURTHER_BROKERS: u64 = 2;
const DEFAULT_REQUEST_TIMEOUT: SimDuration = SimDuration::from_secs(30);
/// The default of `socket.connection.setup.timeout.ms`, which a client waits for a lost broker to
/// which it has no connection yet.
const CONNECTION_TIMEOUT: SimDuration = SimDuration::from_secs(10);

/// What to add to the simulated RTO of a disaster that the cluster must survive by itself.
pub(crate) fn broker_search(design: &DesignParams<'_>, disaster: Disaster) -> SimDuration {
    let loses_a_half = matches!(
        disaster,
        Disaster::SiteLoss
            | Disaster::RegionLoss
            | Disaster::PartnerLoss
            | Disaster::PartnerCut
            | Disaster::Isolation
            | Disaster::LongIsolation
    );
    let is_stretched_kafka = design.shape.is_stretched() && design.shape.systems.has(System::Kafka);
    if !(loses_a_half && is_stretched_kafka) {
        return SimDuration::ZERO;
    }
    request_timeout(design).max(CONNECTION_TIMEOUT).times(FURTHER_BROKERS)
}

fn request_timeout(design: &DesignParams<'_>) -> SimDuration {
    let mut settings = design.settings.iter();
    let setting =
        settings.find(|it| it.section == "kafka-client" && it.key == "request.timeout.ms");
    // Kafka reads the value as a 32-bit number, which also keeps the product from overflowing.
    let millis = setting.and_then(|it| it.value.trim().parse::<u32>().ok());
    millis.map_or(DEFAULT_REQUEST_TIMEOUT, |millis| SimDuration::from_millis(millis.into()))
}
