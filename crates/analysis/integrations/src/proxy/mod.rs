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
use hadr_text::StaticPhrase;

pub(crate) const INTEGRATION: Integration = Integration {
    roles: &[
        RoleInfo::new(
            "metastore-proxy",
            StaticPhrase::new("Metastore proxy", "Metastore 的负载均衡器"),
        ),
        RoleInfo::new("database-proxy", StaticPhrase::new("database proxy", "数据库的负载均衡器")),
        RoleInfo::new("impala-proxy", StaticPhrase::new("Impala proxy", "Impala 的负载均衡器")),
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
    Failure::host_of(
        390,
        StaticPhrase::new("Metastore proxy loss", "Metastore 的负载均衡器失效"),
        "metastore-proxy",
    ),
    Failure::host_of(
        400,
        StaticPhrase::new("Impala proxy loss", "Impala 的负载均衡器失效"),
        "impala-proxy",
    ),
    Failure::host_of(
        410,
        StaticPhrase::new("database proxy loss", "数据库的负载均衡器失效"),
        "database-proxy",
    ),
];
