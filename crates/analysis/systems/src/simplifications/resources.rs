//! Simplifications in the model of disks that fill.

use super::Rule;
use super::plan::Plan;

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: |plan| has_limited_disk(plan, "datanode"),
        warning: "block placement ignores free space in the model, and existing blocks count only \
                  through disk.used; real writes avoid full DataNodes",
    },
    Rule {
        applies: |plan| {
            has_limited_disk(plan, "kudu-master") || has_limited_disk(plan, "kudu-tserver")
        },
        warning: "Kudu never deletes its WAL in the model; a real disk fills later",
    },
];

pub(super) fn has_limited_disk(plan: &Plan<'_>, role: &'static str) -> bool {
    let hosts = &plan.scenario.topology.hosts;
    plan.all(role).any(|process| plan.scenario.disk_space(&hosts[process.host].name).is_some())
}
