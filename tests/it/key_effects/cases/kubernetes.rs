//! Cases for the keys of etcd and Kubernetes.

use super::{KILLED, SmallCase};

pub(super) const CASES: &[SmallCase] = &[
    SmallCase {
        name: "etcd",
        roles: "etcd = 3\n",
        load: "[[workload]]\nservice = \"etcd-write\"\npace = \"1s\"\n",
        faults: "[[fault]]\nkind = \"stop\"\ntarget = \"etcd-leader\"\nat = \"2s\"\nfor = \"9s\"\n",
        ..KILLED
    },
    SmallCase {
        name: "kubernetes",
        horizon: "9m",
        roles: "etcd = 3\nkube-apiserver = 1\nkube-controller-manager = 1\nkubelet = 3\n\
                kube-scheduler = { count = 2, on = \"rack:a\" }\nkubectl = 1\n\
                zookeeper = { count = 3, on = [\"host:n1\", \"host:n1\", \"host:n2\"] }\n\
                [[topology.host]]\nname = \"n1\"\nruns = [\"kubelet\"]\n\
                [[topology.host]]\nname = \"n2\"\nruns = [\"kubelet\"]\n",
        config: &[("kubernetes", "hadr.statefulsets", "zookeeper")],
        load: "[[workload]]\nservice = \"kube-job\"\nclients = 1\npace = \"5s\"\n\
               [[workload]]\nservice = \"zk-write\"\nclients = 1\npace = \"5s\"\n",
        faults: r#"
[[fault]]
kind = "stop"
target = "leading-scheduler"
at = "2s"
for = "30s"
[[fault]]
kind = "power-loss"
target = "host:n1"
at = "2s"
until = "never"
[[fault]]
kind = "admin"
command = "kubectl-delete-pod"
arguments = ["not-ready", "--force"]
at = "90s"
"#,
    },
];
