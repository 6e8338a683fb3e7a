//! Simplifications in the start-up of HBase's daemons.

use hadr_hbase::system::{MASTER, REGION_SERVER};

use super::Rule;
use super::plan::majority;

pub(super) const RULES: &[Rule] = &[Rule {
    applies: |plan| {
        let mut daemons = plan.all(MASTER).chain(plan.all(REGION_SERVER));
        daemons.any(|daemon| plan.may_start_without(daemon, "zookeeper", majority))
    },
    warning: "an HBase daemon that starts without ZooKeeper waits for it in the model; a real one \
              exits after its retries, and must be started again",
}];
