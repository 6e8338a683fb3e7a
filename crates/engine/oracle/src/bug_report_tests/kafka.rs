//! Histories that reproduce the symptoms reported in Kafka issues.

use super::history_dsl::assert_detected;

#[test]
fn detects_each_kafka_bug() {
    assert_detected(&[
        (
            "KAFKA-1211",
            "log/committed-survives",
            "b1 leads 1 from 0.1; b1 acknowledges 0.2 x; b1 dies; b2 leads 2 from 0.1",
        ),
        (
            "KAFKA-6361",
            "log/applied-survives",
            "b3 leads 3 from 0.1; b3 acknowledges 0.2 x; b2 follows 3 from 0.1; b2 applies 0.2 y",
        ),
        (
            "KAFKA-6082",
            "log/complete",
            "b1 leads 1 from 0.1; b2 follows 1 from 0.2; b2 leads 2 from 0.2; \
             b1 acknowledges 0.3 x",
        ),
        (
            "KAFKA-15489",
            "service/returns-after-heal",
            "k1 leads 1 from 0.1; k2 leads 2 from 0.1; c3 asks x; c3 fails x; all heals",
        ),
        (
            "KAFKA-1028",
            "log/committed-survives",
            "b1 leads 1 from 0.1; b1 acknowledges 0.2 x; b1 acknowledges 0.3 y; b1 dies; \
             b2 leads 2 from 0.1",
        ),
    ]);
}
