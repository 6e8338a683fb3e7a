//! Ties site failover to hadr's commands.

use hadr_campaign::Facts;

use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, FullDisk, Load, LostFiles, SlowDisk};
use crate::fault_coverage::common::{BASIC, BY_ADDRESS, LIGHT};
use crate::integration::{Exemption, Integration};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_sites::system::SYSTEM,
    audit: None,
    importers: &[],
    coverage: COVERAGE,
    consequences: &[],
    sessions: &[],
    services: &[],
    shards: &[],
    roles: &[],
    exempt: &[
        ("site-failover", Exemption::Tool),
        ("impala-operations", Exemption::Tool),
        ("systemctl", Exemption::Tool),
        ("lease-arbiter", Exemption::Tool),
        ("tie-breaker", Exemption::Tool),
        ("gslb", Exemption::Address),
    ],
    failures: &[],
    tunings: &[],
    dependencies: &[],
    facts: Facts::NONE,
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (&[LostFiles, Clock], Modelled),
        (
            &[SlowDisk, FullDisk],
            NotModelled("real automation can stall when it cannot record its progress"),
        ),
        (&[Load], LIGHT),
        (&[Dns], BY_ADDRESS),
    ],
    exceptions: &[],
    watermarks: &[],
};
