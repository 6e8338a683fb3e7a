//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all, beside, companion, up_to};
use hadr_text::StaticPhrase;

pub(super) const ETCD_MEMBERS: Gap = up_to(3, Numbered("unknown-etcd"))
    .because(StaticPhrase::new("no file lists the etcd members", "没有文件列出 etcd 成员"));
pub(super) const API_SERVERS: Gap = up_to(3, Numbered("unknown-control-plane")).because(
    StaticPhrase::new("not every API server has a file", "并非每个 API 服务器都有配置文件"),
);
pub(super) const STACKED_API_SERVERS: Gap = beside("etcd").pooled().because(StaticPhrase::new(
    "kubeadm runs an API server beside each etcd member",
    "kubeadm 在每个 etcd 成员旁运行一个 API 服务器",
));
pub(super) const CONTROL_PLANE: Gap = companion("kube-apiserver")
    .because(StaticPhrase::new("it runs beside each API server", "它运行在每个 API 服务器旁"));
pub(super) const API_BALANCERS: Gap = all(2, Numbered("api-balancer")).because(StaticPhrase::new(
    "no file describes the API servers' load balancers",
    "没有文件描述 API 服务器的负载均衡器",
));
pub(super) const KUBERNETES_NODES: Gap = all(3, Numbered("kube-node")).pooled().because(
    StaticPhrase::new("no file lists the Kubernetes nodes", "没有文件列出 Kubernetes 节点"),
);
pub(super) const PODS: Gap = companion("kubelet").supporting().because(StaticPhrase::new(
    "the simulated clients call a web server",
    "仿真的客户端要访问一个 Web 服务器",
));
