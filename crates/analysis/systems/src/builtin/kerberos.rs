//! Ties Kerberos to hadr's commands.

use hadr_campaign::{Facts, Services};
use hadr_core::history::Role;
use hadr_status::View;

use crate::consequences;
use crate::dependencies::{Builder, Step};
use crate::failures::Failure;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, NO_CPU};
use crate::integration::{Integration, RoleInfo, Service};
use crate::server_state::servers::{Check, Servers, disk, needs_repair};

pub(crate) const INTEGRATION: Integration = Integration {
    system: hadr_kerberos::system::SYSTEM,
    audit: Some(hadr_kerberos::existing_data::audit),
    importers: &[hadr_import::KRB5_IMPORTER],
    coverage: COVERAGE,
    consequences: &[
        consequences::kerberos::ticket_expiry,
        consequences::kerberos::drift_beyond_skew,
    ],
    sessions: &[],
    services: SERVICES,
    shards: &[],
    roles: &[RoleInfo::new("kdc", "KDC")],
    exempt: &[],
    failures: FAILURES,
    tunings: &[],
    dependencies: &[Step { rank: 10, add: add_to_graph }],
    facts: FACTS,
};

const FACTS: Facts = Facts {
    services: &[Services::new("kerberos", |finder, _, _| Vec::from_iter(finder.realm()))],
    ..Facts::NONE
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, Modelled), (&[Clock, Dns], Modelled), (&[Load], NO_CPU)],
    exceptions: &[],
    watermarks: &[],
};

const SERVICES: &[Service] = &[
    Service::new("kerberos-login", |view, client| Servers::of(view, client, "kdc").any())
        .probed(2, "3s"),
    Service::new("kerberos-admin", |view, client| {
        primary_kdc(view, &Servers::of(view, client, "kdc"))
    }),
];

const FAILURES: &[Failure] = &[Failure::host_of(230, "KDC host loss", "kdc")];

fn add_to_graph(builder: &mut Builder<'_>) {
    builder.kerberos = builder.any("kdc").map(|kdcs| builder.service("Kerberos", &[Some(kdcs)]));
}

fn primary_kdc(view: &dyn View, kdcs: &Servers<'_>) -> Check {
    kdcs.any()?;
    let primary = kdcs.leader(Role::Active);
    primary
        .and_then(|kdc| kdc.map_or(Ok(()), |kdc| disk(view, kdc)))
        .or_else(|wait| needs_repair(wait.what))
}
