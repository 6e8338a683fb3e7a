//! The safe orders of changes to Kafka's controllers, brokers and replicas.
//!
//! Based on "KRaft" in Kafka's operations guide.

use hadr_check::Procedure;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &CHANGE_CONTROLLERS,
        &["kafka/few-controllers", "kafka/even-controllers", "kafka/controllers-together"],
    )
    .adding(&["kafka-controller"]),
    Usage::new(&CHANGE_CONTROLLERS, TOO_MANY)
        .only_if(|design, _| is_oversized(design, "kafka-controller")),
    Usage::new(&RECONCILE_VOTERS, &["kafka/voters-differ"]),
    Usage::new(&ADD_BROKERS, &["kafka/site-loss-stops-topic"]).adding(&["kafka-broker"]),
    Usage::new(
        &ADD_BROKERS,
        &[
            "kafka/single-replica",
            "kafka/default-single-replica",
            "kafka/no-spare-replica",
            "kafka/min-isr-one",
        ],
    )
    .only_if(|design, _| design.of_role("kafka-broker").count() < 3),
    Usage::new(&CHANGE_ADDRESS, &["kafka/same-address"]),
];

const CHANGE_CONTROLLERS: Procedure = Procedure {
    title: "add, move or remove KRaft controllers",
    hazard: "Empty controllers that are added to controller.quorum.voters can elect a leader \
             without the metadata.",
    steps: &[
        "Back up the metadata directory. Run `kafka-features.sh --bootstrap-controller HOST:PORT \
         describe`.",
        "If kraft.version is 0 or absent, the voters cannot change. Upgrade to Kafka 4.1 or \
         later, raise kraft.version to 1, and replace controller.quorum.voters with \
         controller.quorum.bootstrap.servers on every node.",
        "Format one new controller with `kafka-storage.sh format --cluster-id ID --config FILE \
         --no-initial-controllers`, and start it.",
        "Once `kafka-metadata-quorum.sh` shows with describe --replication that it has caught up, \
         run that tool's add-controller with the new controller's file. Repeat for each \
         controller.",
        "Update controller.quorum.bootstrap.servers. Remove an old controller with that tool's \
         remove-controller before you stop it.",
    ],
    tried_on: None,
};

const RECONCILE_VOTERS: Procedure = Procedure {
    title: "give the controllers the same voters",
    hazard: "Controllers with different voters may have written different metadata logs.",
    steps: &[
        "Find the controllers whose log the brokers follow, with describe --status of \
         `kafka-metadata-quorum.sh`.",
        "Stop the other controllers, and back up the metadata directory of every controller.",
        "Correct one of the others, start it, and wait until it has caught up before the next. \
         Controllers with an empty log must never be a majority of those that run.",
    ],
    tried_on: None,
};

const ADD_BROKERS: Procedure = Procedure {
    title: "add Kafka brokers and replicas",
    hazard: "Existing partitions get no replica on a new broker, and a higher min.insync.replicas \
             then rejects their writes.",
    steps: &[
        "Start each new broker with an ID of its own and an empty log directory. With KRaft, \
         first format that with the existing cluster's ID.",
        "Add replicas to the existing topics, including the internal ones, with \
         `kafka-reassign-partitions.sh`. Wait until all are in sync.",
        "Only then raise the default replication factors and min.insync.replicas, and add the \
         brokers to the clients' bootstrap.servers.",
    ],
    tried_on: None,
};

const CHANGE_ADDRESS: Procedure = Procedure {
    title: "change a broker's advertised address",
    hazard: "Clients and other brokers use a new address at once, even if they cannot reach it.",
    steps: &[
        "Check that clients and brokers can resolve and reach the new address, and that the \
         broker's certificate covers it.",
        "Restart one broker with it, and keep its ID and log directories. Wait until no partition \
         is under-replicated before the next.",
    ],
    tried_on: None,
};
