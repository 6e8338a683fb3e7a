//! Ties the stateless NameNode to hadr's commands.

use hadr_campaign::Facts;

use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_research::stateless::system::SYSTEM,
    audit: Some(hadr_research::stateless::existing_data::audit),
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[],
    exempt: &[("stateless-namenode", Exemption::Substitute)],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, STATELESS), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
    exceptions: &[],
    watermarks: &[],
};
