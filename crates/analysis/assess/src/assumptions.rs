//! Lists what the figures of an assessment assume.

use hadr_scenario::Scenario;
use hadr_systems::integration::Workers;
use hadr_systems::notes::{Note, NoteKind};

use crate::cluster::{Cluster, count};
use crate::failures::etcd_restart_s;
use crate::sampling::worker_roles;

/// An assumption that could change the user's decision.
fn major(text: impl Into<String>) -> Note {
    Note::new(NoteKind::Assumption, text)
}

fn minor(text: impl Into<String>) -> Note {
    major(text).affecting_answer(false)
}

/// The most important comes first. `simulated` is the cluster's sample.
pub(crate) fn of(cluster: &Cluster<'_>, simulated: &Scenario) -> Vec<Note> {
    let design = cluster.design();
    let scenario = design.scenario;
    let import = cluster.inspection.source.import.as_ref();

    let mut notes =
        Vec::from_iter(worker_roles().filter_map(|workers| sample(workers, scenario, simulated)));
    notes.extend(etcd_restart_s(&design).map(|seconds| {
        minor(format!(
            "a hung etcd member returns after {seconds} s, because of its liveness probe"
        ))
    }));
    let of_systems = hadr_systems::ranked(|system| system.assumptions);
    notes.extend(of_systems.flat_map(|find| find(&design)).map(major));

    if !scenario.is_architecture() {
        notes.push(major("the standard failures replace the scenario's faults"));
    }
    if !scenario.objectives.is_empty() {
        notes.push(major("--rto and --rpo replace the scenario's objectives"));
    }

    let has_racks = 1 < scenario.topology.racks.len();
    if import.is_some() && !has_racks {
        notes.push(minor("one rack or no rack table: racks do not fail"));
    }
    if import.is_none() && has_racks {
        notes.push(minor("clients are moved out before a rack or site is lost"));
    }
    if cluster.is_probed() {
        notes.push(minor("the load is light, and clients use these files too"));
    }

    if let Some(import) = import {
        notes.extend(hadoop_defaults(scenario));
        notes.extend(import.imported.notes.iter().map(minor));
    }
    notes
}

/// `None` if all these workers are simulated.
fn sample(workers: &Workers, whole: &Scenario, simulated: &Scenario) -> Option<Note> {
    let all = count(whole, workers.role);
    let some = count(simulated, workers.role);
    let share = format!("{some} of {all} {} are simulated", workers.plural);
    (some < all).then(|| match workers.is_scaled {
        true => minor(format!("{share}, and the share of degraded requests is scaled to all")),
        false => {
            major(format!("{share}, so the loss of one affects more requests than it really would"))
        }
    })
}

fn hadoop_defaults(scenario: &Scenario) -> Option<Note> {
    let profile = scenario.settings.families.get("hadoop")?.profile?;
    let text = format!("unset keys have the defaults of {} (--profile)", profile.0);
    (0 < count(scenario, "namenode")).then(|| minor(text))
}
