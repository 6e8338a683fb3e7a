//! MHA's scripts, which the model does not run.

use hadr_rdbms::masterha_keys::{HADR_POWER_OFF, MASTER_IP_FAILOVER_SCRIPT, SHUTDOWN_SCRIPT};

use crate::simplifications::plan::Plan;
use crate::simplifications::scripts::ScriptAssumption;

const MHA: &str = "masterha-manager";

const SHUTDOWN: &str = "MHA's shutdown_script is assumed to power off an unreachable \
    primary; set hadr.masterha.power-off to the time that takes, or to 0 if it cannot";
const ADDRESS: &str = "MHA's master_ip_failover_script is assumed to move the virtual IP; to test \
                       its failure, set master_ip_failover_script to \"\"";

pub(super) const ASSUMPTIONS: &[ScriptAssumption] =
    &[(assumes_shutdown, SHUTDOWN), (moves_address, ADDRESS)];

pub(super) fn assumes_shutdown(plan: &Plan<'_>) -> bool {
    plan.all(MHA).any(|mha| {
        !plan.setting(mha, SHUTDOWN_SCRIPT).is_empty()
            && plan.scenario.settings.config_of(mha).explicit_setting(HADR_POWER_OFF).is_none()
    })
}

fn moves_address(plan: &Plan<'_>) -> bool {
    plan.all(MHA).any(|mha| !plan.setting(mha, MASTER_IP_FAILOVER_SCRIPT).is_empty())
}
