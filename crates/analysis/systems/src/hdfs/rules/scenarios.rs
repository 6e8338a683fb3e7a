//! Reproduction scenarios and faults that several rule families share.

use hadr_check::reproduction::{Workload, fault, hadoop};
use hadr_check::{Design, Reproduction, Symptom};
use hadr_core::engine::time::SimDuration;

use super::symptoms::IMAGE_DELAY;
use crate::hdfs::nameservices::{Nameservice, Nameservices};

/// The commands that activate a NameNode in each nameservice with manual failover.
pub(crate) fn promotions(design: &Design<'_>) -> Vec<String> {
    let promotion = |service: &Nameservice<'_>| {
        let first = &service.namenodes[0].name;
        format!(
            "{{kind=\"admin\",target=\"{first}\",command=\"haadmin-transition-to-active\",\
             arguments=[\"{first}\"],at=\"0s\"}}"
        )
    };
    design.nameservices().iter().filter(|service| !service.automatic).map(promotion).collect()
}

pub(crate) fn without_controllers(service: &Nameservice<'_>) -> Reproduction {
    let faults =
        [fault("kill", "zkfc", "0s", "never"), fault("kill", "active-namenode", "10s", "never")];
    let description = "the active NameNode is killed while no failover controller is running";
    let repro =
        Reproduction::new(description, Workload::Writers(service.name), &faults, Symptom::Outage);
    repro.with_fix(vec![format!("fault=[{}]", faults[1])])
}

/// A reproduction that checkpoints early and expects the upload to take at least two minutes.
pub(crate) fn checkpoint(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    description: &str,
    faults: &[String],
) -> Reproduction {
    let overrides = [
        ("dfs.ha.standby.checkpoints", "true"),
        ("dfs.namenode.checkpoint.txns", "500"),
        ("dfs.namenode.checkpoint.check.period", "10"),
        ("dfs.ha.log-roll.period", "30"),
        ("dfs.ha.tail-edits.period", "10"),
    ];
    let overrides = overrides
        .map(|(key, value)| hadoop(&design.effective_value(service.namenodes[0], key).name, value));
    let symptom = IMAGE_DELAY.lasts(SimDuration::from_secs(120));
    let repro = Reproduction::new(description, Workload::Writers(service.name), faults, symptom);
    overrides.into_iter().fold(repro.set("run.stability=5m".to_string()), Reproduction::set)
}
