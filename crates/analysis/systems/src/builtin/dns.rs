//! Ties DNS failover to hadr's commands.

use hadr_campaign::Facts;

use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, BY_ADDRESS, DISK, LIGHT, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_sites::routing::dns::SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[],
    exempt: &[("metastore-name", Exemption::Address)],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (&[Load], LIGHT),
        (&[Dns], BY_ADDRESS),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
    watermarks: &[],
};
