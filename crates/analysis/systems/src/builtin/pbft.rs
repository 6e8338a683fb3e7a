//! Ties the PBFT journal to hadr's commands.

use hadr_campaign::Facts;

use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC};
use crate::integration::{Integration, RoleInfo};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_research::pbft::system::SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[RoleInfo::new("pbft-replica", "PBFT replica")],
    exempt: &[],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
    exceptions: &[],
    watermarks: &[],
};
