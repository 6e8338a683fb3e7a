//! Ties HAProxy to hadr's commands.

pub(crate) mod import;

use crate::failures::Failure;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{
    BASIC, DISK, MONOTONIC, NO_CPU, RESOLVED_AGAIN, STATELESS, except,
};
use crate::integration::{Integration, RoleInfo};

pub(crate) const INTEGRATION: Integration = Integration {
    roles: &[
        RoleInfo::new("metastore-proxy", "Metastore proxy"),
        RoleInfo::new("database-proxy", "database proxy"),
        RoleInfo::new("impala-proxy", "Impala proxy"),
    ],
    failures: FAILURES,
    ..Integration::of(hadr_sites::routing::proxy::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (&[Load], NO_CPU),
        (&[Dns], Modelled),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[except(&["impala-proxy"], &[Dns], RESOLVED_AGAIN)],
};

const FAILURES: &[Failure] = &[
    Failure::host_of(390, "Metastore proxy loss", "metastore-proxy"),
    Failure::host_of(400, "Impala proxy loss", "impala-proxy"),
    Failure::host_of(410, "database proxy loss", "database-proxy"),
];
