//! Translates a model's settings into those that the real software accepts.

use super::Setting;

const STATE_STORE: &str = "org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore";
const HEDGING_PROVIDER: &str =
    "org.apache.hadoop.hdfs.server.namenode.ha.RequestHedgingProxyProvider";

/// Words in capitals stand for the user's own names.
pub fn real_settings(setting: &Setting) -> Vec<Setting> {
    let Setting { section, key, value } = setting;
    let real = |section, key: &str, value: &str| Setting {
        section,
        key: key.to_owned(),
        value: value.to_owned(),
    };
    match &**key {
        "yarn.resourcemanager.store.class" => vec![real(section, key, STATE_STORE)],
        "hadr.metastore.hedges" => {
            vec![real(section, "dfs.client.failover.proxy.provider.NAMESERVICE", HEDGING_PROVIDER)]
        }
        "javax.jdo.option.ConnectionURL" => {
            vec![real(section, key, &value.replace("//db/hive", "//HOST/DATABASE"))]
        }
        // A database refuses to start with these keys.
        "RecoverNonWriteableMaster" | "DelayMasterPromotionIfSQLThreadNotUpToDate" => {
            vec![real("orchestrator", key, value)]
        }
        // The model assumes that replicas acknowledge. A real primary times out without that, and
        // continues asynchronously.
        "rpl_semi_sync_master_enabled" => {
            vec![setting.clone(), real(section, "rpl_semi_sync_slave_enabled", value)]
        }
        _ => vec![setting.clone()],
    }
}
