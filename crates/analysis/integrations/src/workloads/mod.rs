//! Ties the benchmarks of the engine to hadr's commands.

use hadr_scenario::reader::limits::SizeLimit;

use crate::fault_coverage::Coverage::Harmless;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, FullDisk, Load, LostFiles, SlowDisk};
use crate::fault_coverage::common::BASIC;
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    exempt: &[
        ("phold", Exemption::Workload),
        ("heartbeat-monitor", Exemption::Workload),
        ("heartbeat-node", Exemption::Workload),
        ("quorum-follower", Exemption::Workload),
        ("quorum-leader", Exemption::Workload),
        ("quorum-writer", Exemption::Workload),
    ],
    size_limits: &[SizeLimit { size: "phold-events", max: 3_000_000 }],
    ..Integration::of(hadr_workloads::system::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (
            &[Dns, Load, SlowDisk, FullDisk, LostFiles, Clock],
            Harmless("a benchmark of the engine has no real counterpart"),
        ),
    ],
    exceptions: &[],
};
