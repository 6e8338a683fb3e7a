//! Ties DNS failover to hadr's commands.

use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, BY_ADDRESS, DISK, LIGHT, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    exempt: &[("metastore-name", Exemption::Address)],
    ..Integration::of(hadr_sites::routing::dns::SYSTEM, COVERAGE)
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
};
