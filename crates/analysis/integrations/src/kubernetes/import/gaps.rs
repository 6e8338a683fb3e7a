//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all, beside, companion, up_to};

pub(super) const ETCD_MEMBERS: Gap =
    up_to(3, Numbered("unknown-etcd")).because("no file lists the etcd members");
pub(super) const API_SERVERS: Gap =
    up_to(3, Numbered("unknown-control-plane")).because("not every API server has a file");
pub(super) const STACKED_API_SERVERS: Gap =
    beside("etcd").pooled().because("kubeadm runs an API server beside each etcd member");
pub(super) const CONTROL_PLANE: Gap =
    companion("kube-apiserver").because("it runs beside each API server");
pub(super) const API_BALANCERS: Gap =
    all(2, Numbered("api-balancer")).because("no file describes the API servers' load balancers");
pub(super) const KUBERNETES_NODES: Gap =
    all(3, Numbered("kube-node")).pooled().because("no file lists the Kubernetes nodes");
pub(super) const PODS: Gap =
    companion("kubelet").supporting().because("the simulated clients call a web server");
