//! Collects the totals that a model of batch jobs records when the workload stops.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::EventName;
use hadr_measure::evidence::JobTotals;

const TOTALS: EventName = EventName::named("yarn/job-totals");
const RESUBMITTED: EventName = EventName::named("yarn/jobs-resubmitted");

pub(crate) fn on_event(totals: &mut Option<JobTotals>, name: EventName, fields: [u64; 4]) {
    if name == RESUBMITTED {
        totals.get_or_insert_default().resubmitted = fields[0];
    } else if name == TOTALS {
        let totals = totals.get_or_insert_default();
        [totals.lost, totals.run_twice, totals.redone_tasks, _] = fields;
        totals.redone_time = SimDuration::from_nanos(fields[3]);
    }
}
