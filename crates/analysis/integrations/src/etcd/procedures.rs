//! The safe order of changes to etcd's members.
//!
//! Based on etcd's guide "Runtime reconfiguration".

use hadr_check::Procedure;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &CHANGE_MEMBERS,
        &["etcd/too-few-members", "etcd/even-members", "etcd/quorum-in-one-domain"],
    )
    .adding(&["etcd"]),
    Usage::new(&CHANGE_MEMBERS, TOO_MANY).only_if(|design, _| is_oversized(design, "etcd")),
];

const CHANGE_MEMBERS: Procedure = Procedure {
    title: "add, move or remove etcd members",
    hazard: "Editing initial-cluster changes no existing cluster, and the new members can form an \
             empty one.",
    steps: &[
        "Run `etcdctl snapshot save FILE`. Check that every member is healthy, and that the new \
         host can reach their peer URLs. Change one member at a time.",
        "Run `etcdctl member add NAME --peer-urls=URL --learner`, which needs etcd 3.4.",
        "Start the new member with an empty data directory and the settings that this prints, \
         including initial-cluster-state=existing.",
        "Once it has caught up, run `etcdctl member promote ID`.",
        "Update the clients' endpoints. Only then remove an old member, with `etcdctl member \
         remove ID`.",
    ],
    tried_on: None,
};
