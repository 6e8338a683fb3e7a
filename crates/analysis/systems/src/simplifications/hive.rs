//! Simplifications in the models of HiveServer2 and of the Metastore's delegation tokens.

use hadr_hms::StoreKind;
use hadr_hms::service_keys::{DISCOVERY, METASTORE_SASL, USES_TOKEN};
use hadr_scenario::model::ProcessSpec;

use super::Rule;
use super::plan::{Plan, is_failure, majority};

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: starts_without_its_services,
        warning: "HiveServer2 starts without a Metastore or ZooKeeper in the model; a real one \
                  fails, tries again after 60 s and exits after 30 attempts",
    },
    Rule {
        applies: outlives_hdfs,
        warning: "HiveServer2 opens sessions and runs queries without HDFS in the model; real \
                  ones need their scratch directory there",
    },
    Rule {
        applies: |plan| {
            secure_metastores(plan).any(|(server, store)| {
                store == Some(StoreKind::ZooKeeper)
                    && plan.may_start_without(server, "zookeeper", majority)
            })
        },
        warning: "a Metastore starts without its ZooKeeperTokenStore in the model; a real one \
                  exits if it cannot store its master key",
    },
    Rule {
        applies: |plan| uses_tokens(plan) && secure_metastores(plan).any(|(_, it)| it.is_none()),
        warning: "the Metastore's token store is not one of Hive's, and is simulated as \
                  MemoryTokenStore",
    },
    Rule {
        applies: loses_unsimulated_tokens,
        warning: "Metastore clients use Kerberos in this run; real ones with a delegation token \
                  are locked out when its issuer fails (MemoryTokenStore); to simulate them, set \
                  config.hive.hadr.metastore.client.uses-delegation",
    },
    Rule {
        applies: |plan| uses_tokens(plan) && secure_metastores(plan).next().is_none(),
        warning: "Metastore delegation tokens are not simulated without a kdc, a metastore and \
                  metastore.sasl.enabled",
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

fn uses_tokens(plan: &Plan<'_>) -> bool {
    plan.all("hms-client").any(|client| plan.setting(client, USES_TOKEN))
}

fn secure_metastores<'a>(
    plan: &Plan<'a>,
) -> impl Iterator<Item = (&'a ProcessSpec, Option<StoreKind>)> {
    let secure =
        move |server: &&ProcessSpec| plan.has("kdc") && plan.setting(server, METASTORE_SASL);
    let store =
        move |server: &ProcessSpec| StoreKind::of(&plan.scenario.settings.config_of(server));
    plan.all("metastore").filter(secure).map(move |server| (server, store(server)))
}

fn loses_unsimulated_tokens(plan: &Plan<'_>) -> bool {
    plan.has("hms-client")
        && !uses_tokens(plan)
        && secure_metastores(plan).any(|(server, store)| {
            store == Some(StoreKind::Memory) && plan.faults_on(server).any(is_failure)
        })
}
