//! Faults that put each of Kafka's promises to its clients to the test. Each test fails with the
//! mutation of the mechanism that keeps the promise.

use std::collections::BTreeSet;

use hadr_runner::Record;

use crate::kafka::violated;
use crate::test_support::Case;

fn run_without_violation(case: &str, sets: &[&str]) -> Record {
    let record = Case::load(case, sets).expect("a case").run(0);
    assert_eq!(violated(&record), BTreeSet::new());
    record
}

/// Every record is refused for a while, and is retried after a backoff of its own.
#[test]
fn retries_keep_the_order_of_a_partition() {
    let faults = "fault=[{kind='kill',target='broker2',at='0s',for='30s'},
                         {kind='kill',target='broker3',at='0s',for='30s'}]";
    run_without_violation("kafka/isr-collapse", &[faults]);
}

/// The followers have a record whose acknowledgement is lost, and its leader then fails.
#[test]
fn retry_at_the_next_leader_writes_nothing_twice() {
    let faults = "fault=[{kind='message-lost',target='broker1',message='Kafka.Produce',\
                          part='reply',nth=1,at='0s'},
                         {kind='kill',target='broker1',at='2s',for='1m'}]";
    // With the default backoff, the retry would still reach the old leader.
    let sets = [
        faults,
        "config.kafka-client.retry.backoff.ms=5000",
        "config.kafka-client.retry.backoff.max.ms=5000",
    ];
    run_without_violation("kafka/isr-collapse", &sets);
}

/// The leader has records that it will truncate, and its consumer still reaches it.
#[test]
fn consumer_sees_no_record_of_an_isolated_leader() {
    let workload = "workload=[{service='kafka-produce',clients=1,rate='5/s'},
                              {service='kafka-consume',clients=1,rate='1/s'}]";
    run_without_violation("kafka/acks-one", &[workload, "config.kafka-client.acks=all"]);
}

/// The consumer loses its membership, so it reads its offsets from a new coordinator.
#[test]
fn new_coordinator_has_the_committed_offsets() {
    let sets = [
        "config.kafka.offsets.topic.replication.factor=3",
        "fault=[{kind='pause',target='kafkaclient2',at='10s',for='90s'},
                {kind='kill',target='broker1',at='15s',for='20s'}]",
    ];
    run_without_violation("kafka/offsets-topic-one-replica", &sets);
}

/// The mirror restarts and repeats records. The group then falls behind it, and moves with records
/// unread.
#[test]
fn translated_offsets_skip_no_record() {
    let sets = [
        "run.jitter=0s",
        "config.mirrormaker.offset.flush.interval.ms=20000",
        "config.mirrormaker.emit.checkpoints.interval.seconds=5",
        "config.mirrormaker.sync.group.offsets.interval.seconds=5",
        "fault=[{kind='kill',target='mirror1',at='0s',for='5s'},
                {kind='network-partition',target='kafkaclient2',at='40s',for='60s'},
                {kind='power-loss',target='site:main',at='100s',until='never'}]",
    ];
    let record = run_without_violation("kafka/sites/site-lost", &sets);
    assert_eq!(record.evidence.consumption[0].skipped, Some(0));
}

#[test]
fn target_holds_every_record_of_the_source() {
    let record = run_without_violation("kafka/mirror/task-failed", &[]);
    let lag = &record.evidence.mirror_lags[0];
    assert!(170_000 < lag.lag_max.as_millis() && lag.backlog_at_end <= 1, "{lag:?}");
    assert_eq!(lag.never_copied, 0);
}
