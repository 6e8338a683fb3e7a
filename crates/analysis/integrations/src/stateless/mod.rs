//! Ties the stateless NameNode to hadr's commands.

use crate::checks::Headcount;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    audit: Some(hadr_research::stateless::existing_data::audit),
    headcounts: &[Headcount::new(20, "stateless-namenode", "stateless NameNode")],
    exempt: &[("stateless-namenode", Exemption::Substitute)],
    invariants: &[(190, hadr_research::stateless::invariants::ACTIONS)],
    is_hypothetical: true,
    ..Integration::of(hadr_research::stateless::system::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, STATELESS), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
    exceptions: &[],
};
