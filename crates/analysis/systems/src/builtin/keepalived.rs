//! Ties keepalived and LVS to hadr's commands.

use hadr_campaign::Facts;

use crate::failures::Failure;
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration, RoleInfo};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_sites::routing::keepalived::SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[RoleInfo::new("metastore-lvs", "LVS director")],
    exempt: &[
        ("metastore-address", Exemption::Address),
        ("metastore-keepalived", Exemption::Address),
    ],
    failures: FAILURES,
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (&[Load], NotModelled("a starved daemon sends advertisements late, and loses its address")),
        (&[Dns], Modelled),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
    watermarks: &[],
};

const FAILURES: &[Failure] = &[Failure::host_of(380, "LVS director loss", "metastore-lvs")];
