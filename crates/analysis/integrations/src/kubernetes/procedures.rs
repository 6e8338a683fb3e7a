//! The safe order of changes to the addresses of Kubernetes' control plane.

use hadr_check::Procedure;
use hadr_text::StaticPhrase;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] = &[Usage::new(
    &CHANGE_ENDPOINTS,
    &["kubernetes/one-etcd-endpoint", "kubernetes/one-api-endpoint"],
)
.adding(&["kube-apiserver", "kube-apiserver-proxy"])];

const CHANGE_ENDPOINTS: Procedure = Procedure {
    title: StaticPhrase::new("add API servers or endpoints", "添加 API 服务器或访问地址"),
    hazard: StaticPhrase::new(
        "Clients reject an address that the server's certificate does not name.",
        "客户端会拒绝服务器证书中没有的地址。",
    ),
    steps: &[
        StaticPhrase::new(
            "Check that the certificates of the API servers and of etcd name the new addresses, \
             and reissue those that do not.",
            "确认 API 服务器和 etcd 的证书包含新地址，否则重新签发。",
        ),
        StaticPhrase::new(
            "Start each new API server with the same etcd cluster, CA and keys, and wait for \
             /readyz. Restart the present ones one at a time.",
            "以相同的 etcd 集群、CA 和密钥启动每个新的 API 服务器，并等待 /readyz 就绪。\
             逐个重启现有的服务器。",
        ),
        StaticPhrase::new(
            "Put the load balancers in front of them, and test that address.",
            "在它们前面部署负载均衡器，并测试该地址。",
        ),
        StaticPhrase::new(
            "Change the kubeconfig files, one node at a time.",
            "逐个节点修改 kubeconfig 文件。",
        ),
    ],
    tried_on: None,
};
