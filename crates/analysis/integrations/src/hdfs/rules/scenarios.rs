//! Reproduction scenarios and faults that several rule families share.

use hadr_check::overrides::run_setting;
use hadr_check::{Design, Fault, Reproduction, Symptom, fault};
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Override;

use super::fixes::hadoop;
use super::symptoms::IMAGE_DELAY;
use crate::hdfs::nameservices::{Nameservice, Nameservices};
use crate::hdfs::workloads::writers;

/// A fault that hits the active NameNode of every nameservice.
pub(crate) fn on_actives(kind: &str) -> Fault {
    Fault::on(kind, "active-namenode").with("pick", "all")
}

/// Shows that a setting is ignored: a failover after host loss is identical to that with `control`.
pub(crate) fn ignored_setting(nameservice: Option<&str>, control: Override) -> Reproduction {
    let lost = [on_actives("power-loss").timed("10s", "never")];
    let description = "the active NameNode's host loses power";
    let repro = Reproduction::new(description, writers(nameservice), &lost, Symptom::NoEffect);
    Reproduction { control: Some(control), ..repro }
}

/// The commands that activate a NameNode in each nameservice with manual failover.
pub(crate) fn promotions(design: &Design<'_>) -> Vec<Fault> {
    let promotion = |service: &Nameservice<'_>| {
        let first = &service.namenodes[0].name;
        Fault::on("admin", first).running("haadmin-transition-to-active", &[first]).with("at", "0s")
    };
    design.nameservices().iter().filter(|service| !service.automatic).map(promotion).collect()
}

pub(crate) fn without_controllers(service: &Nameservice<'_>) -> Reproduction {
    let faults = [fault("kill", "zkfc", "0s", "never"), on_actives("kill").timed("10s", "never")];
    let description = "the active NameNode is killed while no failover controller is running";
    let repro = Reproduction::new(description, writers(service.name), &faults, Symptom::Outage);
    repro.with_fixed_faults(&faults[1..])
}

/// A reproduction that checkpoints early and expects the upload to take at least two minutes.
pub(crate) fn checkpoint(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    description: &str,
    faults: &[Fault],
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
    let repro = Reproduction::new(description, writers(service.name), faults, symptom);
    overrides.into_iter().fold(repro.set(run_setting("stability", "5m")), Reproduction::set)
}
