//! Ties Kerberos to hadr's commands.

mod consequences;
mod import;
mod procedures;
pub(crate) mod rollout;
mod rules;
mod simplifications;

use hadr_core::history::Role;
use hadr_hdfs::keys::security::AUTHENTICATION;
use hadr_hms::service_keys::{METASTORE_SASL, SERVER2_AUTHENTICATION};
use hadr_recovery::facts::{Facts, Services};
use hadr_scenario::Scenario;
use hadr_scenario::backup::BackupSystem;
use hadr_scenario::leader::Leader;
use hadr_scenario::warm_up::CopyInterval;
use hadr_status::View;
use hadr_text::{Phrase, StaticPhrase, phrase};

use crate::NoteKind;
use crate::causes::{Cause, Harm};
use crate::checks::Headcount;
use crate::dependencies::{Builder, Step};
use crate::failures::Failure;
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, NO_CPU};
use crate::integration::{Integration, RoleInfo, Service};
use crate::server_state::servers::{Check, Servers, disk, needs_repair};

pub(crate) const INTEGRATION: Integration = Integration {
    audit: Some(hadr_kerberos::existing_data::audit),
    importers: &[import::IMPORTER],
    consequences: &[consequences::ticket_expiry, consequences::drift_beyond_skew],
    services: SERVICES,
    facts: FACTS,
    simplifications: simplifications::ALL,
    notes: &[(NoteKind::NotModelled, |scenario, _| Vec::from_iter(kerberos_without_kdc(scenario)))],
    rule_families: &[(140, rules::FAMILY)],
    headcounts: &[Headcount::new(110, "kdc", "KDC")],
    roles: &[RoleInfo::new("kdc", StaticPhrase::verbatim("KDC"))],
    dependencies: &[Step { rank: 10, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    causes: &[Cause::new(160, "kerberos/one-kdc", "kdc", Harm::Outage)],
    config_files: &[(110, rollout::KRB5_CONF)],
    client_keys: rollout::CLIENT_KEYS,
    service_owners: &[("kerberos-", StaticPhrase::verbatim("Kerberos"))],
    invariants: &[(130, hadr_kerberos::invariants::ACTIONS)],
    backups: &[(90, BackupSystem { name: "kerberos", roles: &["kdc"] })],
    leaders: &[Leader { service_prefix: "kerberos-", selector: "primary-kdc" }],
    copy_intervals: &[CopyInterval { role: "kdc", key: "hadr.kdc.propagation-interval" }],
    decorators: &[(20, hadr_kerberos::add_security)],
    ..Integration::of(hadr_kerberos::system::SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("kerberos", |finder, _, _| Vec::from_iter(finder.realm()))],
    ..Facts::NONE
};

const COVERAGE: Declaration = Declaration {
    defaults: &[BASIC, (DISK, Modelled), (&[Clock, Dns], Modelled), (&[Load], NO_CPU)],
    exceptions: &[],
};

const SERVICES: &[Service] = &[
    Service::new("kerberos-login", |view, client| Servers::of(view, client, "kdc").any())
        .probed(2, "3s"),
    Service::new("kerberos-admin", |view, client| {
        primary_kdc(view, &Servers::of(view, client, "kdc"))
    }),
];

const FAILURES: &[Failure] =
    &[Failure::host_of(230, StaticPhrase::new("KDC host loss", "KDC 主机断电"), "kdc")];

fn add_to_graph(builder: &mut Builder<'_>) {
    builder.kerberos =
        builder.any("kdc").map(|kdcs| builder.service(Phrase::verbatim("Kerberos"), &[Some(kdcs)]));
}

fn primary_kdc(view: &dyn View, kdcs: &Servers<'_>) -> Check {
    kdcs.any()?;
    let primary = kdcs.leader(Role::Active);
    primary
        .and_then(|kdc| kdc.map_or(Ok(()), |kdc| disk(view, kdc)))
        .or_else(|wait| needs_repair(wait.what))
}

/// Without a KDC, the models ignore the settings that enable Kerberos.
fn kerberos_without_kdc(scenario: &Scenario) -> Option<Phrase> {
    let processes = &scenario.topology.processes;
    let is_secure = processes.iter().any(|process| {
        let config = || scenario.settings.config_of(process);
        let names_kerberos = |methods: String| methods.to_ascii_lowercase().contains("kerberos");
        match process.role.as_str() {
            "namenode" | "resourcemanager" => names_kerberos(config().get(AUTHENTICATION)),
            "hiveserver2" => names_kerberos(config().get(SERVER2_AUTHENTICATION)),
            "metastore" => config().get(METASTORE_SASL),
            _ => false,
        }
    });
    let message = phrase!(
        "without a kdc role, Kerberos was not tested: the results omit the harm of clock skew and \
         lost KDCs",
        "没有 kdc 角色，因此未测试 Kerberos：本结果不含时钟偏差和 KDC 故障的影响",
    );
    (is_secure && processes.iter().all(|process| process.role != "kdc")).then_some(message)
}
