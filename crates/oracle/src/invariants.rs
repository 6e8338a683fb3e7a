//! Messages for the invariants that models check on their own state.

/// Describes what `process` did to violate `invariant`. Custom models get a generic message.
pub(super) fn violation_message(invariant: &str, process: &str) -> String {
    let action = match invariant.trim_start_matches("model/") {
        "qjm-promise-never-retreats" => "lowered its promised epoch",
        "qjm-recovers-what-it-asked-for" => "recovered a segment other than the requested one",
        "qjm-edits-at-their-place" => "stored an edit under the wrong txid",
        "qjm-batch-in-its-segment" => "appended a batch of edits to the wrong segment",
        "qjm-replaces-no-open-file" => "replaced a segment file that was open for writing",
        "qjm-recovery-meets-no-assertion" => "failed one of Hadoop's assertions on prepareRecovery",
        "namenode-logs-its-changes" => "changed the namespace without logging an edit",
        "promotion-keeps-good-copies" => "marked a valid replica corrupt during a failover",
        "promotion-needs-no-datanode" => "could not become active because a DataNode was dead",
        "elector-joins-once" => "requested the election lock again while active",
        "elector-outlives-its-session" => "failed when its ZooKeeper session expired",
        "patroni-one-primary" => "was promoted while the old primary still accepted writes",
        "catalogd-serves-while-active" => "executed a request while it was standby",
        "statestoreds-do-not-both-give-way" => "and its peer both yielded the active role",
        "zab-commit-in-order" => "committed a proposal out of order",
        "zab-leads-in-its-round" => "became leader on votes from another election round",
        _ => "violated this invariant of its model",
    };
    format!("{process} {action}")
}
