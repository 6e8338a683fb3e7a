//! Ties keepalived and LVS to hadr's commands.

pub(crate) mod import;
pub(crate) mod rules;
mod simplifications;

use hadr_text::StaticPhrase;

use crate::failures::Failure;
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, STATELESS};
use crate::integration::{Exemption, Integration, RoleInfo};

pub(crate) const INTEGRATION: Integration = Integration {
    simplifications: simplifications::ALL,
    roles: &[RoleInfo::new("metastore-lvs", StaticPhrase::new("LVS director", "LVS 调度器"))],
    exempt: &[
        ("metastore-address", Exemption::Address),
        ("metastore-keepalived", Exemption::Address),
        ("impala-proxy-address", Exemption::Address),
        ("impala-proxy-keepalived", Exemption::Address),
    ],
    failures: FAILURES,
    lower_case_names: &["keepalived"],
    ..Integration::of(hadr_sites::routing::keepalived::SYSTEM, COVERAGE)
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (
            &[Load],
            NotModelled(StaticPhrase::new(
                "a starved daemon sends advertisements late, and loses its address",
                "得不到 CPU 的进程会延迟发送通告，从而失去地址",
            )),
        ),
        (&[Dns], Modelled),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
};

const FAILURES: &[Failure] = &[Failure::host_of(
    380,
    StaticPhrase::new("LVS director loss", "LVS 调度器失效"),
    "metastore-lvs",
)];
