//! Ties ZooKeeper on Raft to hadr's commands.

use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, NO_CPU};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    exempt: &[("zookeeper-raft", Exemption::Substitute)],
    invariants: &[(150, hadr_research::raft_zookeeper::invariants::ACTIONS)],
    is_hypothetical: true,
    ..Integration::of(hadr_research::raft_zookeeper::system::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Dns], Modelled),
        (&[Load], NO_CPU),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
};
