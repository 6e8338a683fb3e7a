//! Finds the faults of a server that a setting of the real cluster names without its peers.

use hadr_core::history::Role;
use hadr_scenario::model::ProcessSpec;
use hadr_text::{Phrase, StaticPhrase, phrase};

use super::plan::is_failure;
use super::{Limit, Plan};

pub(super) const LIMIT: Limit = Limit::on_rto(StaticPhrase::new(
    "correct that setting and import the files again, or run hadr assess on them",
    "改正该配置项后重新导入配置文件，或对它们运行 hadr assess",
));

/// One warning for each setting whose server can fail.
pub(super) fn warnings(plan: &Plan<'_>) -> Vec<Phrase> {
    let settings = &plan.scenario.settings;
    let named = plan.processes().flat_map(|it| settings.naming_alone(it).map(move |key| (it, key)));
    let warnings =
        named.filter(|(server, _)| may_stop_serving(plan, server)).map(|(server, key)| {
            let name = &server.name;
            phrase!(
                "{key} names only {name}, so clients stop when it fails; the results assume that \
                 they use every server",
                "{key} 只指向 {name}，它故障时客户端就会停止；本结果假定客户端会使用所有服务器",
            )
        });
    warnings.collect()
}

fn may_stop_serving(plan: &Plan<'_>, server: &ProcessSpec) -> bool {
    if server.role != "namenode" {
        return plan.faults_on(server).any(is_failure);
    }
    // A standby serves nobody, so any cause of a failover counts, such as a command or the loss of
    // the failover controller or of its session.
    let controllers = plan.all("zkfc").filter(|it| it.host == server.host);
    let own = controllers.chain([server]).flat_map(|it| plan.faults_on(it));
    let mut own = own.filter(|fault| !fault.is_setup());
    let mut of_ensemble = plan.all("zookeeper").flat_map(|it| plan.faults_on(it));
    own.any(|fault| !plan.selects(fault, Role::Standby))
        || of_ensemble.any(|fault| is_failure(fault) && !plan.selects(fault, Role::Standby))
}
