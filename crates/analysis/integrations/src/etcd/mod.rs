//! Ties etcd to hadr's commands.

mod procedures;
pub(crate) mod rules;

use hadr_core::history::Role;
use hadr_core::model::Placed;
use hadr_recovery::facts::{Facts, Services};
use hadr_scenario::backup::BackupSystem;
use hadr_scenario::leader::Leader;
use hadr_scenario::neutral_targets::MetadataStore;
use hadr_status::View;
use hadr_text::{Phrase, StaticPhrase};

use crate::causes::{Cause, Harm};
use crate::checks::Headcount;
use crate::dependencies::{Builder, Step, majority, qualified};
use crate::failures::{Failure, HANG, HOST, PARTITION};
use crate::fault_coverage::Coverage::Modelled;
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, Load};
use crate::fault_coverage::common::{BASIC, DISK, MONOTONIC, NO_CPU, RESOLVED_AGAIN};
use crate::integration::{Integration, RoleInfo, Service};
use crate::known_bugs::KnownBugs;
use crate::quorum_size::Voters;
use crate::server_state::servers::{Check, Servers, disk};

pub(crate) const INTEGRATION: Integration = Integration {
    audit: Some(hadr_etcd::existing_data::audit),
    services: SERVICES,
    facts: FACTS,
    known_bugs: &[KnownBugs { rank: 50, role: "etcd", fixes: &[&[hadr_etcd::FIX]] }],
    rule_families: &[(170, rules::FAMILY)],
    masking_rules: &[&rules::INVALID_TIMERS],
    headcounts: &[Headcount::new(240, "etcd", "etcd member")],
    voters: &[Voters::all("etcd")],
    roles: &[RoleInfo::new("etcd", StaticPhrase::new("etcd member", "etcd 成员")).shared()],
    dependencies: &[Step { rank: 130, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    causes: &[Cause::new(330, "etcd/quorum-in-one-domain", "etcd", Harm::Outage)],
    service_owners: &[("etcd-", StaticPhrase::verbatim("etcd"))],
    lower_case_names: &["etcd"],
    invariants: &[(180, hadr_etcd::invariants::ACTIONS), (300, hadr_etcd::invariants::RESPONSES)],
    backups: &[(70, BackupSystem { name: "etcd", roles: &["etcd"] })],
    leaders: &[Leader { service_prefix: "etcd-", selector: "etcd-leader" }],
    // It ranks last, because it may serve Kubernetes instead.
    metadata_stores: &[(
        40,
        MetadataStore { leader: "etcd-leader", majority: "etcd-majority", is_journal: false },
    )],
    ..Integration::of(hadr_etcd::system::SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("etcd", |finder, _, group| vec![finder.alone("etcd", group)])],
    ..Facts::NONE
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, Modelled),
        (&[Load], NO_CPU),
        (&[Dns], RESOLVED_AGAIN),
        (&[Clock], MONOTONIC),
    ],
    exceptions: &[],
};

const SERVICES: &[Service] = &[
    Service::new("etcd-read", needs).reading(),
    Service::new("etcd-shared", needs).reading().sharing_log("etcd", &["etcd-write"]),
    Service::new("etcd-write", needs).probed(3, "500ms"),
];

const FAILURES: &[Failure] = &[
    Failure::new(
        420,
        StaticPhrase::new("etcd leader host loss", "etcd 主节点主机断电"),
        "etcd",
        "etcd-leader",
        HOST,
    ),
    Failure::new(
        430,
        StaticPhrase::new("etcd leader hang", "etcd 主节点挂起"),
        "etcd",
        "etcd-leader",
        HANG,
    ),
    Failure::new(
        440,
        StaticPhrase::new("etcd leader partition", "etcd 主节点网络分区"),
        "etcd-client",
        "etcd-leader",
        PARTITION,
    ),
];

fn add_to_graph(builder: &mut Builder<'_>) {
    let groups = builder.design.groups("etcd");
    let server = builder.design.of_role("kube-apiserver").next();
    for (group, members) in &groups {
        let needs = [builder.quorum(majority(members), members)];
        let node =
            builder.service(qualified(Phrase::verbatim("etcd"), *group, groups.len()), &needs);
        if builder.etcd.is_none() || server.is_some_and(|one| one.group.as_deref() == *group) {
            builder.etcd = Some(node);
        }
    }
}

pub(crate) fn needs(view: &dyn View, user: &Placed) -> Check {
    let servers = Servers::of(view, user, "etcd");
    servers.any()?;
    servers.quorum()?;
    servers.disks()?;
    // A follower forwards requests to its leader.
    servers.through(|server| {
        Servers::of(view, server, "etcd")
            .leader(Role::Leader)?
            .map_or(Ok(()), |one| disk(view, one))
    })
}
