//! Ties the PBFT journal to hadr's commands.

use hadr_scenario::neutral_targets::MetadataStore;
use hadr_text::StaticPhrase;

use crate::checks::Headcount;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC};
use crate::integration::{Integration, RoleInfo};
use crate::quorum_size::Voters;

pub(crate) const INTEGRATION: Integration = Integration {
    headcounts: &[Headcount::new(50, "pbft-replica", "PBFT replica")],
    voters: &[Voters { fix: "Run four or seven replicas.", ..Voters::all("pbft-replica") }],
    roles: &[RoleInfo::new("pbft-replica", StaticPhrase::new("PBFT replica", "PBFT 副本"))],
    invariants: &[(160, hadr_research::pbft::invariants::ACTIONS)],
    metadata_stores: &[(
        10,
        MetadataStore { leader: "pbft-primary", majority: "pbft-majority", is_journal: true },
    )],
    decorators: &[(10, hadr_research::pbft::add_byzantine_layer)],
    is_hypothetical: true,
    ..Integration::of(hadr_research::pbft::system::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, Modelled), (&[Dns, Load], Modelled), (&[Clock], MONOTONIC)],
    exceptions: &[],
};
