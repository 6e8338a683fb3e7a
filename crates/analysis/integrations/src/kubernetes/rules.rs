//! Rules for the Kubernetes control plane. Based on `leaderelection.NewLeaderElector` and the node
//! lifecycle controller.

use hadr_check::overrides::add_processes;
use hadr_check::reproduction::seconds;
use hadr_check::{Design, Family, Finding, Reproduction, Rule, Severity, Symptom, fault};
use hadr_scenario::Override;
use hadr_scenario::model::ProcessSpec;

use crate::etcd::rules::{about, duration, reproduction};

const NO_ELECTION: Rule = Rule {
    id: "kubernetes/no-leader-election",
    severity: Severity::Critical,
    title: "two controller managers or schedulers are active at once",
    because: "without leader election, every replica acts on its own view of the cluster",
};
pub(super) const INVALID_LEASE: Rule = Rule {
    id: "kubernetes/invalid-lease-timers",
    severity: Severity::Critical,
    title: "a component rejects its leader election timers",
    because: "the renew deadline must be below the lease duration and above 1.2 retry periods",
};
const LEASE_OVERLAP: Rule = Rule {
    id: "kubernetes/lease-overlap",
    severity: Severity::Warning,
    title: "an isolated leader can outlive its lease",
    because: "the renew deadline starts one retry period after the last renewal",
};
const ONE_MEMBER: Rule = Rule {
    id: "kubernetes/one-etcd-endpoint",
    severity: Severity::Critical,
    title: "all API servers depend on one etcd member",
    because: "an API server connects only to the members in etcd-servers",
};
const ONE_ADDRESS: Rule = Rule {
    id: "kubernetes/one-api-endpoint",
    severity: Severity::Warning,
    title: "clients reach the Kubernetes API through one host",
    because: "a kubeconfig names one server, so failover needs redundant load balancers",
};
const SHORT_GRACE: Rule = Rule {
    id: "kubernetes/short-grace-period",
    severity: Severity::Warning,
    title: "one late heartbeat makes a node NotReady",
    because: "the kubelet renews its lease four times per nodeLeaseDurationSeconds, whatever its \
              status update frequency",
};
const EVICTION_TIMEOUT: Rule = Rule {
    id: "kubernetes/pod-eviction-timeout",
    severity: Severity::Warning,
    title: "pod-eviction-timeout does not control eviction",
    because: "eviction follows each pod's toleration of the node's taint",
};

pub(crate) const FAMILY: Family = Family {
    name: "kubernetes",
    about: "Leader election, endpoints and node monitoring of the Kubernetes control plane",
    rules: &[
        &NO_ELECTION,
        &INVALID_LEASE,
        &LEASE_OVERLAP,
        &ONE_MEMBER,
        &ONE_ADDRESS,
        &SHORT_GRACE,
        &EVICTION_TIMEOUT,
    ],
    find,
};

const APISERVER: &str = "kube-apiserver";
const BALANCER: &str = "kube-apiserver-proxy";
const MANAGER: &str = "kube-controller-manager";
const WRITES: &str = "kube-api-write";

fn find(design: &Design<'_>) -> Vec<Finding> {
    let mut found = Vec::new();
    for role in [MANAGER, "kube-scheduler"] {
        let count = design.of_role(role).count();
        found.extend(design.of_role(role).find_map(|replica| election(design, replica, count)));
    }
    found.extend(
        [one_member(design), one_address(design), short_grace(design)].into_iter().flatten(),
    );
    let timeout = design
        .first_of(&["pod-eviction-timeout", "(kube-controller-manager) pod-eviction-timeout"]);
    found.extend(timeout.map(|setting| {
        Finding::about(&EVICTION_TIMEOUT, Some(setting)).explain(
            "Older releases ignore this flag, and current ones do not start with it.",
            "Remove it, and set default-unreachable-toleration-seconds on the API servers.",
        )
    }));
    found
}

fn election(design: &Design<'_>, replica: &ProcessSpec, replicas: usize) -> Option<Finding> {
    let role = &replica.role;
    if design.effective_value(replica, "leader-elect").text == "false" {
        let consequence = format!(
            "The {replicas} replicas of {role} make conflicting decisions about the same pods."
        );
        return (1 < replicas).then(|| {
            about(&NO_ELECTION, design, replica, &["leader-elect"])
                .explain(consequence, "leader-elect = true")
        });
    }
    let keys =
        ["leader-elect-renew-deadline", "leader-elect-lease-duration", "leader-elect-retry-period"];
    let [deadline, lease, retry] = keys.map(|key| duration(design, replica, key));
    if lease <= deadline || deadline <= retry.scaled(6, 5) {
        let defaults = format!("{} = 10s\n{} = 15s\n{} = 2s", keys[0], keys[1], keys[2]);
        return Some(
            about(&INVALID_LEASE, design, replica, &keys)
                .explain(format!("{role} exits at start-up."), defaults),
        );
    }
    (lease < deadline + retry && 1 < replicas).then(|| {
        about(&LEASE_OVERLAP, design, replica, &keys).explain(
            format!(
                "Two replicas of {role} can lead for up to {} s.",
                seconds(deadline + retry - lease)
            ),
            format!("{} = {}s", keys[1], deadline + retry.times(2)),
        )
    })
}

fn one_member(design: &Design<'_>) -> Option<Finding> {
    let first = design.of_role(APISERVER).next().filter(|_| 3 <= design.of_role("etcd").count())?;
    let is_only = |member: &&ProcessSpec| {
        design
            .of_role(APISERVER)
            .all(|it| design.effective_value(it, "etcd-servers").text == member.name)
    };
    let member = design.of_role("etcd").find(is_only)?;
    let faults = [fault("stop", &member.name, "10s", "never")];
    let repro = reproduction("that etcd member hangs", WRITES, None, &faults, Symptom::Outage);
    let finding = about(&ONE_MEMBER, design, first, &["etcd-servers"]).explain(
        format!(
            "If etcd on {} fails, the API stops although etcd has a quorum.",
            design.host(member)
        ),
        "List all members in etcd-servers.",
    );
    let corrected = Override::config("kubernetes", "etcd-servers", "");
    Some(finding.with_reproduction(repro.with_fix(vec![corrected])))
}

fn one_address(design: &Design<'_>) -> Option<Finding> {
    let [servers, balancers] =
        [APISERVER, BALANCER].map(|role| Vec::from_iter(design.of_role(role)));
    let (only, advice) = match (&servers[..], &balancers[..]) {
        ([only], _) => (only, None),
        ([first, ..], []) => (first, add_processes(design, BALANCER, 2)),
        (_, [only]) => (only, add_processes(design, BALANCER, 1)),
        _ => return None,
    };
    let repro = reproduction(
        &format!("{} hangs", only.name),
        WRITES,
        None,
        &[fault("stop", &only.name, "10s", "never")],
        Symptom::Outage,
    );
    let endpoint = design.first_of(&["controlPlaneEndpoint"]).filter(|_| balancers.is_empty());
    let finding = match endpoint {
        Some(setting) if setting.value.is_empty() => Finding::missing(&ONE_ADDRESS, endpoint),
        Some(_) => Finding::about(&ONE_ADDRESS, endpoint),
        None => about(&ONE_ADDRESS, design, only, &[]),
    };
    let finding = finding.naming([design.host(only)]).explain(
        format!("If {} fails, pods keep running, but none can be replaced.", design.host(only)),
        "Run at least two API servers behind two load balancers.",
    );
    Some(finding.with_reproduction(Reproduction { advice, ..repro }))
}

fn short_grace(design: &Design<'_>) -> Option<Finding> {
    const GRACE: &str = "node-monitor-grace-period";
    const LEASE: &str = "nodeLeaseDurationSeconds";
    let interval =
        design.of_role("kubelet").map(|it| duration(design, it, LEASE)).max()?.scaled(1, 4);
    let manager =
        design.of_role(MANAGER).find(|it| duration(design, it, GRACE) <= interval.times(2))?;
    Some(about(&SHORT_GRACE, design, manager, &[GRACE, LEASE]).explain(
        format!(
            "Nodes renew their lease every {} s. If one renewal fails, the node's pods can stop \
                 receiving traffic.",
            seconds(interval)
        ),
        format!("{GRACE} = {}s", interval.times(5)),
    ))
}
