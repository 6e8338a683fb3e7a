//! The operator's last resort: commands that override a cluster's own safety checks.
//!
//! They can give up data, so the loss that is audited after them counts towards the RPO.

use hadr_faults::Kind;
use hadr_measure::loss::Loss;
use hadr_runner::Record;
use hadr_scenario::Scenario;

use crate::facts::{by_rank, rows};

pub struct ForcedCommand {
    pub(super) command: Kind,
    /// Its target.
    pub(super) role: &'static str,
}

impl ForcedCommand {
    pub fn new(command: &str, argument: &str, role: &'static str) -> ForcedCommand {
        let arguments = vec![argument.to_owned()];
        ForcedCommand { command: Kind::Admin { command: command.to_owned(), arguments }, role }
    }
}

/// The systems that are forced to start, with one bit for each row of `Facts::services`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ForcedStart(u64);

impl ForcedStart {
    /// Forces only the systems that `services` may be waiting for, to spare the data of the others.
    pub(super) fn for_services<'a>(
        services: impl Iterator<Item = &'a str> + Clone,
        scenario: &Scenario,
    ) -> Option<ForcedStart> {
        let forced =
            rows(&scenario.facts, |facts| facts.services).enumerate().filter(|(_, system)| {
                services.clone().any(|service| system.are_used_by(service, &scenario.facts))
                    && system
                        .forced_start
                        .is_some_and(|(_, commands)| !commands(scenario).is_empty())
            });
        let bits = forced.fold(0, |bits, (index, _)| bits | 1 << index);
        (bits != 0).then_some(ForcedStart(bits))
    }

    /// The commands in order.
    pub(super) fn commands(self, scenario: &Scenario) -> Vec<ForcedCommand> {
        let systems = rows(&scenario.facts, |facts| facts.services).enumerate();
        let forced = systems.filter(|(index, _)| self.0 & 1 << index != 0);
        let steps = by_rank(forced.filter_map(|(_, system)| system.forced_start));
        steps.flat_map(|commands| commands(scenario)).collect()
    }
}

/// Stores in `record` what each service has lost in `repaired`, its repeat with a forced start.
pub(super) fn record_losses(record: &mut Record, repaired: &Record, replaces_hardware: bool) {
    for service in &repaired.services {
        let own = record.services.iter().find(|own| own.name == service.name);
        let own = own.and_then(|own| own.measure.loss);
        let losses = &mut record.evidence.repairs.forced_losses;
        let own = losses.get(&service.name).copied().or(own);
        if let Some((own, forced)) = own.zip(service.measure.loss)
            && replaces(forced, own, replaces_hardware)
        {
            losses.insert(service.name.clone(), forced);
        }
    }
}

/// A repair never lowers a loss. It can complete an audit that the outage had blocked, unless it
/// has brought back disks that the disaster destroyed.
fn replaces(forced: Loss, own: Loss, replaces_hardware: bool) -> bool {
    let is_known = |loss: Loss| loss.rpo.is_some() && !loss.rpo_at_least;
    match (own.rpo, forced.rpo) {
        (None, _) => !replaces_hardware && own.lost_ops <= forced.lost_ops,
        (Some(_), None) => true,
        (Some(_), Some(_)) if is_known(own) != is_known(forced) => is_known(own),
        (Some(_), Some(_)) => (own.span(), own.lost_ops) < (forced.span(), forced.lost_ops),
    }
}
