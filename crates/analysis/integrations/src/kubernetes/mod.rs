//! Ties Kubernetes to hadr's commands.

mod consequences;
pub(crate) mod import;
mod procedures;
mod rules;
mod simplifications;

use hadr_core::history::Role;
use hadr_core::model::Placed;
use hadr_recovery::facts::{Facts, Services};
use hadr_scenario::leader::Leader;
use hadr_scenario::model::ProcessSpec;
use hadr_status::View;
use hadr_text::{Phrase, StaticPhrase};

use crate::checks::Headcount;
use crate::dependencies::{Builder, Step};
use crate::etcd;
use crate::failures::{CRASH, Failure};
use crate::fault_coverage::Coverage::{Modelled, NotModelled};
use crate::fault_coverage::Declaration;
use crate::fault_coverage::Family::{Clock, Dns, FullDisk, Load, LostFiles, SlowDisk};
use crate::fault_coverage::common::{
    BASIC, BY_ADDRESS, DISK, NO_CPU, RESOLVED_AGAIN, STATELESS, except,
};
use crate::integration::{Exemption, Integration, RoleInfo, Service};
use crate::server_state::servers::{Check, Servers};

pub(crate) const INTEGRATION: Integration = Integration {
    importers: &[import::IMPORTER],
    consequences: &[consequences::pod_eviction],
    services: SERVICES,
    facts: FACTS,
    simplifications: simplifications::ALL,
    rule_families: &[(180, rules::FAMILY)],
    masking_rules: &[&rules::INVALID_LEASE],
    headcounts: &[Headcount::new(250, "kube-apiserver", "Kubernetes API server")],
    roles: &[
        RoleInfo::new("kube-apiserver", StaticPhrase::new("API server", "API 服务器")),
        RoleInfo::new(
            "kube-apiserver-proxy",
            StaticPhrase::new("API server proxy", "API 服务器的负载均衡器"),
        ),
        RoleInfo::new(
            "kube-controller-manager",
            StaticPhrase::new("controller manager", "控制器管理器"),
        ),
        RoleInfo::new("kube-scheduler", StaticPhrase::new("scheduler", "调度器")),
    ],
    exempt: &[("kubectl", Exemption::Tool), ("kube-app", Exemption::Workload)],
    dependencies: &[Step { rank: 140, add: add_to_graph }],
    procedures: procedures::USAGES,
    failures: FAILURES,
    service_owners: &[("kube-", StaticPhrase::verbatim("Kubernetes"))],
    invariants: &[(200, hadr_kubernetes::invariants::ACTIONS)],
    leaders: &[Leader { service_prefix: "kube-", selector: "leading-controller-manager" }],
    ..Integration::of(hadr_kubernetes::system::SYSTEM, COVERAGE)
};

const FACTS: Facts = Facts {
    services: &[Services::new("kube", |finder, _, group| vec![finder.alone("etcd", group)])
        .labelled(100, "Kubernetes", "kube-apiserver")],
    ..Facts::NONE
};

const COVERAGE: Declaration = Declaration {
    defaults: &[
        BASIC,
        (DISK, STATELESS),
        (&[Load], NO_CPU),
        (&[Dns], BY_ADDRESS),
        (
            &[Clock],
            NotModelled(StaticPhrase::new(
                "certificates, tokens and eviction times use the wall clock",
                "证书、令牌和驱逐时间都使用系统时间",
            )),
        ),
    ],
    exceptions: &[
        except(&["kubelet"], &[FullDisk], Modelled),
        except(
            &["kubelet"],
            &[SlowDisk, LostFiles],
            NotModelled(StaticPhrase::new(
                "a node needs its disk to start pods and stay ready",
                "节点需要磁盘才能启动 Pod 并保持就绪",
            )),
        ),
        except(&["kube-apiserver", "kube-apiserver-proxy"], &[Dns], RESOLVED_AGAIN),
    ],
};

const SERVICES: &[Service] = &[
    Service::new("kube-api-read", |view, client| needs(view, client, &[])).reading(),
    Service::new("kube-api-shared", |view, client| needs(view, client, &[]))
        .reading()
        .sharing_log("etcd", &["kube-api-write"]),
    Service::new("kube-api-write", |view, client| needs(view, client, &[])).probed(3, "2s"),
    Service::new("kube-job", |view, client| {
        needs(view, client, &["kube-controller-manager", "kube-scheduler"])
    })
    .writing_to_log("etcd", &["kube-api-write"])
    .probed(1, "3s"),
    Service::new("kube-pod-http", |view, client| Servers::of(view, client, "kube-app").any())
        .probed(2, "1s"),
];

const FAILURES: &[Failure] = &[
    Failure::new(
        450,
        StaticPhrase::new("API server crash", "API 服务器进程崩溃"),
        "kube-apiserver",
        "busiest-apiserver",
        CRASH,
    ),
    Failure::host_of(
        460,
        StaticPhrase::new("API server proxy loss", "API 服务器的负载均衡器失效"),
        "kube-apiserver-proxy",
    ),
    Failure::new(
        470,
        StaticPhrase::new("controller manager crash", "控制器管理器进程崩溃"),
        "kube-controller-manager",
        "leading-controller-manager",
        CRASH,
    ),
    Failure::host_of(
        480,
        StaticPhrase::new("Kubernetes node loss", "Kubernetes 节点失效"),
        "kubelet",
    ),
];

fn add_to_graph(builder: &mut Builder<'_>) {
    let Some(first) = builder.design.of_role("kube-apiserver").next() else { return };
    let list = builder.design.effective_value(first, "etcd-servers").text;
    let is_listed = |one: &&ProcessSpec| list.split(',').any(|name| name.trim() == one.name);
    let listed = Vec::from_iter(builder.design.of_role("etcd").filter(is_listed));

    let address = builder.any("kube-apiserver-proxy").or_else(|| builder.quorum(1, &[first]));
    let needs = [builder.any("kube-apiserver"), address, builder.quorum(1, &listed), builder.etcd];
    let api = Some(builder.service(Phrase::verbatim("Kubernetes API"), &needs));
    let needs = [api, builder.any("kube-controller-manager"), builder.any("kube-scheduler")];
    builder.service(Phrase::new("Kubernetes pod replacement", "Kubernetes Pod 重建"), &needs);
}

fn needs(view: &dyn View, client: &Placed, components: &[&'static str]) -> Check {
    Servers::of(view, client, "kube-apiserver-proxy").any()?;
    Servers::of(view, client, "kube-apiserver").through(|server| {
        etcd::needs(view, server)?;
        components
            .iter()
            .try_for_each(|role| Servers::of(view, server, role).leader(Role::Leader).map(drop))
    })
}
