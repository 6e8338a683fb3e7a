//! Reads the commands that destroy or corrupt the data of every service.
//!
//! A run only records when they strike. Their effect spans days, so it is computed.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Group, Kind};

use crate::model::Scenario;
use crate::reader::fields::Fields;
use crate::syntax::diagnostic::SpannedError;
use crate::syntax::duration;

const DEFAULT_DELAY: SimDuration = SimDuration::from_secs(3 * 86_400);

/// What happens to the data. All kinds reach every cluster and every replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataDamage {
    /// Began this long before the command, or as long as the design assumes.
    Corruption(Option<SimDuration>),
    /// Also destroys all snapshots.
    Clusters,
    /// Also destroys all snapshots, and the backups that are not immutable.
    Credentials,
}

impl DataDamage {
    /// `None` for any other fault.
    pub fn of(fault: &Fault) -> Option<DataDamage> {
        parse(&fault.kind)?.ok()
    }
}

/// The error describes the arguments that the command takes.
fn parse(kind: &Kind) -> Option<Result<DataDamage, &'static str>> {
    let Kind::Admin { command, arguments } = kind else { return None };
    let arguments = Vec::from_iter(arguments.iter().map(String::as_str));
    let one_delay = "give one delay, as in arguments = [\"7d\"], or none";
    Some(match (command.as_str(), &arguments[..]) {
        ("destroy-data", ["clusters"]) => Ok(DataDamage::Clusters),
        ("destroy-data", ["credentials"]) => Ok(DataDamage::Credentials),
        ("destroy-data", _) => {
            Err("give its reach: arguments = [\"clusters\"] or [\"credentials\"]")
        }
        ("detect-corruption", []) => Ok(DataDamage::Corruption(None)),
        ("detect-corruption", [delay]) => duration::parse(delay)
            .map(|delay| DataDamage::Corruption(Some(delay)))
            .map_err(|_| one_delay),
        ("detect-corruption", _) => Err(one_delay),
        _ => return None,
    })
}

/// Rejects a use of these commands whose effect would be ignored or misread.
pub(crate) fn check(
    fault: &Fault,
    fields: Fields<'_>,
    earlier: &[Fault],
) -> Result<(), SpannedError> {
    let Some(parsed) = parse(&fault.kind) else { return Ok(()) };
    let command = fields.text("command").unwrap_or_default();
    let (field, cause, hint) = match parsed {
        Err(hint) => ("arguments", "has invalid arguments", hint),
        Ok(_) if fault.is_setup() => ("at", "at \"0s\" would be part of start-up", "use \"1s\""),
        Ok(_) if fault.target.of != Group::Everything => {
            ("target", "applies to the data of every service", "remove `target`")
        }
        Ok(_) if earlier.iter().any(|other| DataDamage::of(other).is_some()) => {
            ("command", "follows other damage to all data", "put each in a disaster of its own")
        }
        Ok(_) => return Ok(()),
    };
    let place = fields.node(field).unwrap_or(fields.0).place;
    Err(SpannedError::at(place, format!("`{command}` {cause}")).hint(hint))
}

/// The time until corruption is noticed, unless its command gives one.
pub fn corruption_delay(design: &Scenario) -> SimDuration {
    design.stated_recovery.detect_corruption.unwrap_or(DEFAULT_DELAY)
}
