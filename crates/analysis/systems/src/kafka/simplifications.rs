//! Where the model of Kafka is simpler than the real software.

use hadr_faults::{Fault, Kind};
use hadr_kafka::keys::DEFAULT_REPLICATION_FACTOR;
use hadr_kafka::system::{BROKER, CONTROLLER};
use hadr_scenario::model::ProcessSpec;

use crate::simplifications::Simplification;
use crate::simplifications::plan::{Plan, is_crash, is_failure, is_pause, majority};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 240,
        applies: has_lower_factor,
        warning: "Kafka's partitions have the brokers' lowest default.replication.factor in the \
                  model; a real topic has fewer replicas if it took the lower default of a \
                  controller",
    },
    Simplification {
        rank: 250,
        applies: |plan| {
            plan.all(CONTROLLER).any(|it| {
                plan.faults_on(it).any(|fault| is_wipe(fault) && plan.restarts(fault, it))
            })
        },
        warning: "a wiped KRaft controller stays down in the model; if a start script formats its \
                  directory, it votes with an empty log, which can lose committed metadata",
    },
    Simplification {
        rank: 260,
        applies: restarts_broker_after_quorum_loss,
        warning: "a restarted Kafka broker forgets the quorum's epoch in the model; a real one \
                  keeps it, and ignores any controller with a lower epoch",
    },
    Simplification {
        rank: 270,
        applies: splits_combined_server,
        warning: "a Kafka broker and the controller on its host fail separately in the model; \
                  with process.roles=broker,controller they fail together",
    },
];

const fn is_wipe(fault: &Fault) -> bool {
    matches!(fault.kind, Kind::DiskWipe { .. })
}

fn controllers<'a>(
    plan: &Plan<'a>,
    broker: &'a ProcessSpec,
) -> impl Iterator<Item = &'a ProcessSpec> {
    plan.all(CONTROLLER).filter(|controller| controller.group == broker.group)
}

/// A broker's default applies to the topics that it creates automatically, and the active
/// controller's to those that a client creates without a factor.
fn has_lower_factor(plan: &Plan<'_>) -> bool {
    let factor = |server| plan.setting(server, DEFAULT_REPLICATION_FACTOR);
    plan.all(CONTROLLER).any(|controller| {
        let brokers = plan.all(BROKER).filter(|broker| broker.group == controller.group);
        brokers.map(factor).min().is_some_and(|lowest| factor(controller) < lowest)
    })
}

/// Only a broker that outlives the quorum can learn an epoch that the next leader has not reached.
fn restarts_broker_after_quorum_loss(plan: &Plan<'_>) -> bool {
    plan.all(BROKER).any(|broker| {
        let is_outlived = |fault: &Fault| {
            is_failure(fault)
                && !plan.hits(fault, broker)
                && controllers(plan, broker).any(|controller| plan.hits(fault, controller))
        };
        plan.faults_on(broker).any(|fault| plan.restarts(fault, broker))
            && plan.hits_many(CONTROLLER, majority, is_outlived)
    })
}

fn splits_combined_server(plan: &Plan<'_>) -> bool {
    let stops = |fault: &&Fault| is_crash(fault) || is_pause(fault);
    plan.all(BROKER).any(|broker| {
        controllers(plan, broker).filter(|it| it.host == broker.host).any(|controller| {
            let mut faults = plan.scenario.faults.iter().filter(stops);
            faults.any(|fault| plan.hits(fault, broker) != plan.hits(fault, controller))
        })
    })
}

#[cfg(test)]
mod tests {
    use crate::simplifications::tests::{Case, case};

    const KRAFT: Case = case("architectures/kafka/kafka-kraft");

    #[test]
    fn kafka_warns_about_a_lower_replication_factor() {
        let factor = |server, count| {
            KRAFT.set(&format!("override.{server}={{'default.replication.factor'={count}}}"))
        };
        let modelled = [KRAFT, factor("kraft2", 3), factor("broker3", 1)];
        factor("kraft2", 1).warns("fewer replicas", &modelled);
    }

    #[test]
    fn kafka_warns_about_missing_start_up_checks() {
        let wipe = |design: Case, target| design.fault("disk-wipe", target, "10s");
        wipe(KRAFT, "kraft1").warns("empty log", &[wipe(KRAFT, "broker1")]);

        let no_quorum = KRAFT.fault("kill", "kraft-majority", "1m");
        let everything = KRAFT.fault("power-loss", "servers", "1m");
        let restart = |case: &Case| case.fault("kill", "broker1", "10s");
        let site = case("cases/kafka/sites/base").fault("power-loss", "site:main", "1m");
        restart(&no_quorum)
            .warns("lower epoch", &[no_quorum.clone(), restart(&KRAFT), everything, site]);
    }

    #[test]
    fn kafka_warns_if_half_of_a_combined_server_fails() {
        let combined = KRAFT
            .set("topology.roles.kafka-controller=0")
            .set("topology.host=[{name='both',rack='a',runs=['kafka-broker','kafka-controller']}]");
        let fail = |case: &Case, kind| case.fault(kind, "kafka-controller", "1m");
        fail(&combined, "kill")
            .warns("fail together", &[fail(&combined, "power-loss"), fail(&KRAFT, "kill")]);
    }
}
