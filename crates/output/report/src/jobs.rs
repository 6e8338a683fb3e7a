//! Reports what faults did to batch jobs.

use hadr_measure::evidence::JobTotals;
use serde_json::{Value, json};

use super::format::decimal::seconds;

pub(crate) fn text(jobs: JobTotals) -> String {
    let JobTotals { lost, run_twice, resubmitted, redone_tasks, redone_time, .. } = jobs;
    let moved = (resubmitted != 0).then(|| format!("; {resubmitted} resubmitted at another site"));
    format!(
        "{lost} lost, {run_twice} run twice; work redone: {redone_tasks} tasks ({} s){}",
        seconds(redone_time),
        moved.unwrap_or_default()
    )
}

pub(crate) fn json(jobs: JobTotals) -> Value {
    json!({
        "lost": jobs.lost,
        "run_twice": jobs.run_twice,
        "resubmitted": jobs.resubmitted,
        "redone_tasks": jobs.redone_tasks,
        "redone_s": seconds(jobs.redone_time),
    })
}
