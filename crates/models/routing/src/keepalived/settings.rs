//! A host's effective VRRP settings, after the corrections of keepalived's `vrrp_prio_handler` and
//! `vrrp_complete_instance`.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;

use super::keys;
use super::vrrp::{OWNER, Options};
use super::weight::Weight;

/// `VRRP_PRIO_DFL`, which also replaces a priority that is out of range.
const DEFAULT_PRIORITY: u8 = 100;

/// The settings of one host's VRRP instance.
#[derive(Clone, Copy, Debug)]
pub struct VrrpSettings {
    /// The priority, timers and preemption rules.
    pub options: Options,
    /// The track script's weight, or `None` without a script.
    pub script: Option<Weight>,
}

impl VrrpSettings {
    /// Reads the settings of a keepalived that runs beside a server.
    pub fn read(config: &Config) -> VrrpSettings {
        VrrpSettings::with_script(config, config.get(keys::TRACK_SCRIPT))
    }

    pub(super) fn with_script(config: &Config, has_script: bool) -> VrrpSettings {
        let priority = u8::try_from(config.get(keys::PRIORITY)).ok();
        let priority = priority.filter(|priority| *priority != 0).unwrap_or(DEFAULT_PRIORITY);
        let (is_owner, delay) = (priority == OWNER, config.get(keys::PREEMPT_DELAY));
        let options = Options {
            priority,
            advert: config.get(keys::ADVERT_INT),
            preempts: !config.get(keys::NOPREEMPT) || is_owner,
            preempt_delay: if is_owner { SimDuration::ZERO } else { delay },
            rise: if has_script { config.get(keys::SCRIPT_RISE) } else { 1 },
            fall: config.get(keys::SCRIPT_FALL),
        };
        VrrpSettings { options, script: has_script.then(|| config.get(keys::SCRIPT_WEIGHT)) }
    }

    /// The priority that the host advertises, or `None` if it is in the fault state.
    pub fn priority(&self, server_is_up: bool) -> Option<u8> {
        let base = self.options.priority;
        self.script.map_or(Some(base), |weight| weight.priority(base, server_is_up))
    }
}
