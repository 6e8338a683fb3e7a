//! Where the model of the Hive Metastore is simpler than the real software.

use hadr_core::engine::time::SimDuration;
use hadr_faults::Kind;
use hadr_hms::StoreKind;
use hadr_hms::keys::{CLIENT_SOCKET_TIMEOUT, HADR_STORE};
use hadr_hms::service_keys::{METASTORE_SASL, USES_TOKEN};
use hadr_scenario::model::ProcessSpec;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, majority, may_outlast};
use crate::simplifications::{Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 355,
        applies: |plan| second_timeout(plan).is_some(),
        warning: StaticPhrase::new(
            "a new client of a hung Metastore waits twice, for set_ugi and then for its call; the \
             results count only the first wait",
            "Metastore 挂起时，新客户端会等待两次，先等 set_ugi，再等实际调用；本结果只计入第一次\
             等待",
        ),
        limit: Some(
            Limit::on_rto(StaticPhrase::new(
                "lower metastore.client.socket.timeout",
                "调低 metastore.client.socket.timeout",
            ))
            .at_most(second_timeout)
            .without_note(),
        ),
    },
    Simplification {
        rank: 360,
        applies: |plan| {
            secure_metastores(plan).any(|(server, store)| {
                store == Some(StoreKind::ZooKeeper)
                    && plan.restarts_during_outage(server, ("zookeeper", majority), |_| true)
            })
        },
        warning: StaticPhrase::new(
            "a Metastore with a ZooKeeperTokenStore exits if it starts without ZooKeeper; the \
             results assume that it starts",
            "使用 ZooKeeperTokenStore 的 Metastore 启动时若 ZooKeeper 不可用就会退出；本结果假定它\
             能启动",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "start the Metastore after ZooKeeper",
            "先启动 ZooKeeper，再启动 Metastore",
        ))),
    },
    Simplification {
        rank: 365,
        applies: starts_without_row_store,
        warning: StaticPhrase::new(
            "a Metastore may not start while its Kudu or HBase store is down; the results assume \
             that it does",
            "Kudu 或 HBase 存储不可用时，Metastore 可能无法启动；本结果假定它能启动",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "start the Metastore after its store",
            "先启动存储，再启动 Metastore",
        ))),
    },
    Simplification {
        rank: 370,
        applies: |plan| uses_tokens(plan) && secure_metastores(plan).any(|(_, it)| it.is_none()),
        warning: StaticPhrase::new(
            "the Metastore's token store is not one of Hive's; the results assume that it behaves \
             like MemoryTokenStore",
            "Metastore 的令牌存储不是 Hive 自带的实现；本结果假定其行为与 MemoryTokenStore 相同",
        ),
        limit: None,
    },
    Simplification {
        rank: 390,
        applies: |plan| uses_tokens(plan) && secure_metastores(plan).next().is_none(),
        warning: StaticPhrase::new(
            "Metastore delegation tokens were not tested, which is impossible without a kdc, a \
             metastore and metastore.sasl.enabled",
            "未测试 Metastore 委托令牌：这需要 kdc 和 metastore 两个角色，并启用 \
             metastore.sasl.enabled",
        ),
        limit: None,
    },
];

/// The time for which a real client waits after its `set_ugi` has timed out.
///
/// Only a stopped process accepts connections that it does not answer: a frozen host does not.
fn second_timeout(plan: &Plan<'_>) -> Option<SimDuration> {
    let hangs = plan.all("metastore").flat_map(|server| plan.faults_on(server));
    let hangs = Vec::from_iter(hangs.filter(|fault| fault.kind == Kind::Stop));
    // The Metastore's own value is that of `[config.hive]`, which its other clients read.
    let readers =
        ["metastore", "hms-client", "hiveserver2"].into_iter().flat_map(|it| plan.all(it));
    let expires = |timeout: &SimDuration| {
        *timeout != SimDuration::MAX && hangs.iter().any(|hang| may_outlast(hang, *timeout))
    };
    readers.map(|reader| plan.setting(reader, CLIENT_SOCKET_TIMEOUT)).filter(expires).max()
}

fn starts_without_row_store(plan: &Plan<'_>) -> bool {
    plan.all("metastore").any(|server| {
        let store_roles: &[&'static str] = match plan.setting(server, HADR_STORE).as_str() {
            "kudu" => &["kudu-master", "kudu-tserver"],
            "hbase" => &["zookeeper", "namenode", "hbase-regionserver"],
            _ => &[],
        };
        // One server is enough, since it may lead the tablet or hold the region that is read first.
        store_roles.iter().any(|&role| plan.restarts_during_outage(server, (role, |_| 1), |_| true))
    })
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
