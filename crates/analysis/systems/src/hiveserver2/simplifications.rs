//! Where the model of HiveServer2 is simpler than the real software.

use hadr_hms::service_keys::DISCOVERY;

use crate::simplifications::Simplification;
use crate::simplifications::plan::{Plan, is_failure, majority};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 340,
        applies: starts_without_its_services,
        warning: "HiveServer2 starts without a Metastore or ZooKeeper in the model; a real one \
                  fails, tries again after 60 s and exits after 30 attempts",
    },
    Simplification {
        rank: 350,
        applies: outlives_hdfs,
        warning: "HiveServer2 opens sessions and runs queries without HDFS in the model; real \
                  ones need their scratch directory there",
    },
];

fn starts_without_its_services(plan: &Plan<'_>) -> bool {
    plan.all("hiveserver2").any(|server| {
        plan.may_start_without(server, "metastore", |size| size)
            || plan.setting(server, DISCOVERY)
                && plan.may_start_without(server, "zookeeper", majority)
    })
}

fn outlives_hdfs(plan: &Plan<'_>) -> bool {
    plan.has("hiveserver2")
        && plan.hits_many(
            "namenode",
            |size| size,
            |fault| is_failure(fault) && !plan.all("hiveserver2").any(|it| plan.hits(fault, it)),
        )
}
