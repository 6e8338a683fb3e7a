//! Where the model of Kerberos is simpler than the real software.

use hadr_faults::Fault;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, is_failure};
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[Simplification {
    rank: 400,
    applies: serves_without_kdc,
    warning: StaticPhrase::new(
        "clients of HBase, Kudu and Impala cannot log in without a KDC; the results assume that \
         they need no ticket",
        "KDC 不可用时，HBase、Kudu 和 Impala 的客户端无法登录；本结果假定它们不需要票据",
    ),
    limit: Some(Limit::on_rto(DRILL)),
}];

/// The roles whose own ports the model does not secure.
const UNSECURED: [&str; 3] = ["hbase-regionserver", "kudu-tserver", "impalad"];

fn serves_without_kdc(plan: &Plan<'_>) -> bool {
    let servers = || UNSECURED.into_iter().flat_map(|role| plan.all(role));
    // A fault that stops those servers too is an outage in the model as well.
    let is_outlived =
        |fault: &Fault| is_failure(fault) && !servers().any(|it| plan.hits(fault, it));
    let kdcs = Vec::from_iter(plan.all("kdc"));
    !kdcs.is_empty()
        && servers().next().is_some()
        && plan.hits_at_least(&kdcs, kdcs.len(), is_outlived)
}
