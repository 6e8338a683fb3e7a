//! Where the model of Kubernetes is simpler than the real software.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Kind};
use hadr_kubernetes::keys::IS_STATIC_POD;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, ends, is_failure, majority, may_outlast};
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 300,
        applies: outlasts_liveness_probe,
        warning: StaticPhrase::new(
            "after 80 s without etcd, kubeadm's liveness probe restarts the API server, with a \
             back-off that can add up to 5 minutes; the results omit that delay",
            "etcd 中断 80 秒后，kubeadm 的存活探针会重启 API 服务器，重启退避最多可再耗时 5 分钟；\
             本结果未计入这段时间",
        ),
        limit: Some(Limit::on_rto(DRILL).at_most(|_| Some(BACK_OFF_MAX))),
    },
    Simplification {
        rank: 310,
        applies: |plan| {
            let is_full = |fault: &Fault| fault.kind == Kind::DiskFull;
            plan.all("kubelet").any(|kubelet| plan.faults_on(kubelet).any(is_full))
        },
        warning: StaticPhrase::new(
            "a kubelet with a full disk deletes unused images first, and evicts pods only until \
             it has room; the results assume that eviction frees no space, and that pods share \
             their node's disk",
            "磁盘写满时，kubelet 先删除未使用的镜像，且只驱逐到空间够用为止；本结果假定驱逐不释放\
             空间，且 Pod 共用节点的磁盘",
        ),
        limit: None,
    },
];

/// kubeadm's liveness probe fails eight times, 10 s apart.
const LIVENESS_LIMIT: SimDuration = SimDuration::from_secs(80);

/// The kubelet's longest wait before it restarts a container.
const BACK_OFF_MAX: SimDuration = SimDuration::from_secs(300);

/// An API server's `/livez` includes its check of etcd.
fn outlasts_liveness_probe(plan: &Plan<'_>) -> bool {
    let is_long = |fault: &Fault| {
        is_failure(fault)
            && !matches!(fault.kind, Kind::Restart { .. })
            && ends(fault)
            && may_outlast(fault, LIVENESS_LIMIT)
    };
    plan.all("kube-apiserver").any(|server| plan.setting(server, IS_STATIC_POD))
        && plan.hits_many("etcd", majority, is_long)
}
