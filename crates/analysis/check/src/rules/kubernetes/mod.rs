//! The rule families for etcd and Kubernetes, and what they share.

pub(super) mod control_plane;
pub(super) mod etcd;

use hadr_core::engine::time::SimDuration;
use hadr_scenario::model::ProcessSpec;

use crate::design::Design;
use crate::finding::{Finding, Rule};
use crate::reproduction::{Reproduction, Symptom, Workload};

fn duration(design: &Design<'_>, process: &ProcessSpec, key: &str) -> SimDuration {
    design.effective_value(process, key).span.unwrap_or_default()
}

/// A finding about the first of `keys` that is set for the process.
fn about(
    rule: &'static Rule,
    design: &Design<'_>,
    process: &ProcessSpec,
    keys: &[&str],
) -> Finding {
    let setting = keys.iter().find_map(|key| {
        let value = design.effective_value(process, key);
        let mut own = design.all_of(key).filter(|it| it.only.as_ref() == Some(&process.role));
        own.find(|setting| setting.value == value.text).or_else(|| design.source_of(&value))
    });
    match setting {
        Some(_) => Finding::about(rule, setting),
        None => Finding::missing(
            rule,
            design.first_of(&[
                &process.role,
                "initial-cluster",
                "etcd-servers",
                "advertise-client-urls",
            ]),
        ),
    }
}

/// A reproduction with three clients of `service`. `placement` holds further workload fields.
fn reproduction(
    description: &str,
    (service, placement): (&'static str, &str),
    faults: &[String],
    symptom: Symptom,
) -> Reproduction {
    let mut repro = Reproduction::new(description, Workload::Ensemble, faults, symptom);
    repro.sets.retain(|set| !set.starts_with("workload="));
    Reproduction { service, ..repro }
        .set(format!("workload=[{{service=\"{service}\",clients=3,pace=\"500ms\"{placement}}}]"))
}

/// Whether a finding keeps the design from being simulated at all.
pub(super) fn prevents_start(finding: &Finding) -> bool {
    [&etcd::INVALID_TIMERS, &control_plane::INVALID_LEASE].contains(&finding.rule)
}
