//! Ties the failure predictor to hadr's commands.

use crate::fault_coverage::Coverage::Harmless;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, LIGHT, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    exempt: &[("predictor", Exemption::Background)],
    invariants: &[(30, hadr_research::predictor::invariants::ACTIONS)],
    is_hypothetical: true,
    ..Integration::of(hadr_research::predictor::system::SYSTEM, COVERAGE)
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
};
