//! Histories that reproduce the symptoms reported in HBase issues.

use super::history_dsl::assert_detected;

#[test]
fn detects_each_hbase_bug() {
    assert_detected(&[
        (
            "HBASE-2312",
            "log/complete",
            "r1 leads 1 from 0.1; r2 follows 1 from 0.2; r2 leads 2 from 0.2; \
             r1 acknowledges 0.3 x",
        ),
        (
            "HBASE-23594",
            "log/committed-survives",
            "r2 leads 2 from 0.1; r2 acknowledges 0.2 x; r3 leads 3 from 0.1",
        ),
        (
            "HBASE-28366",
            "service/returns-after-heal",
            "r1 leads 1 from 0.1; r1 dies; c3 asks x; c3 fails x; all heals",
        ),
    ]);
}
