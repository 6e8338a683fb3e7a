//! Ties the failure predictor to hadr's commands.

use hadr_campaign::Facts;

use crate::fault_coverage::Coverage::Harmless;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, LIGHT, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_research::predictor::system::SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[],
    exempt: &[("predictor", Exemption::Background)],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (&[Dns], Harmless("nothing connects to it")),
        (&[Load], LIGHT),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
    watermarks: &[],
};
