//! Which data a DistCp job copies, and how long open files keep it waiting.

use hadr_core::engine::config::Value;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Arrival;
use hadr_recovery::stores::{Finder, Schedule};
use hadr_scenario::model::ProcessSpec;

const STREAM: &str = "hdfs-stream";
const WRITER: &str = "hdfs-stream-client";

/// Whether the job's filters exclude the files of `service`.
pub(super) fn is_filtered_out(finder: Finder<'_>, job: &ProcessSpec, service: &str) -> bool {
    let filters = finder.setting(job, "hadr.distcp.filters");
    service == STREAM && filters.split(',').any(|name| name.trim() == "streams")
}

/// Adds to a job's schedule the time for which a record of `service` is hidden from it.
pub(super) fn with_open_files(finder: Finder<'_>, schedule: Schedule, service: &str) -> Schedule {
    let writers = finder.of_role(WRITER).filter(|_| service == STREAM);
    let hidden = writers.map(|writer| hidden_for(finder, writer)).max().unwrap_or_default();
    Schedule { start_up: schedule.start_up.saturating_add(hidden), ..schedule }
}

/// The NameNode learns of a record when its block is full or its file is closed.
fn hidden_for(finder: Finder<'_>, writer: &ProcessSpec) -> SimDuration {
    let Some(load) = writer.load.map(|load| &finder.design.loads[load]) else {
        return SimDuration::ZERO;
    };
    let gap = match load.arrival {
        Arrival::Open { mean_gap } => mean_gap.times(load.clients.into()),
        Arrival::Closed { pace } => pace.scaled(1, load.threads.max(1).into()),
    };
    let bytes = |key| value::<u64>(finder, writer, key).unwrap_or_default();
    let records = bytes("dfs.blocksize") / bytes("hadr.stream.record-bytes").max(1);
    // Without a pace, the rate is unknown.
    let fill = (!gap.is_zero()).then(|| gap.times(records));
    // A writer closes its file after the first record that is late enough.
    let roll = Some(finder.duration(writer, "hadr.stream.roll-interval"));
    let roll = roll.filter(|it| !it.is_zero()).map(|it| it.saturating_add(gap));
    fill.into_iter().chain(roll).min().unwrap_or_default()
}

/// Whether the copy of `service` keeps for good the partial files that DistCp has made. An
/// append makes a snapshot record the file's length, so a later diff reports the file again.
pub(super) fn keeps_partial_files(finder: Finder<'_>, service: &str) -> bool {
    let is_off = |process: &ProcessSpec, key| value::<bool>(finder, process, key) == Some(false);
    let mut jobs = finder.of_role("distcp").filter(|job| !is_filtered_out(finder, job, service));
    service == STREAM
        && finder.of_role(WRITER).any(|writer| is_off(writer, "hadr.stream.append"))
        && jobs.any(|job| {
            let source = finder.setting(job, "hadr.distcp.source");
            let mut namenodes = finder.serving("namenode", Some(&source)).into_iter();
            namenodes.any(|namenode| is_off(namenode, "dfs.namenode.snapshot.capture.openfiles"))
        })
}

/// The value of a key, or its default.
fn value<T: Value>(finder: Finder<'_>, process: &ProcessSpec, key: &str) -> Option<T::Out> {
    let (text, unit) = finder.text_and_unit(process, key)?;
    T::parse(&text, unit).ok()
}
