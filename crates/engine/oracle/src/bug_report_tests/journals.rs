//! Histories with the symptoms of the broken rules of the PBFT and cache journals.

use super::history_dsl::assert_detected;

#[test]
fn detects_each_journal_bug() {
    assert_detected(&[
        (
            "PBFT-ONE-REPLY",
            "log/applied-survives",
            "n1 leads 1 from 0.1; n1 acknowledges 0.2 x; n2 follows 1 from 0.1; n2 applies 0.2 y",
        ),
        (
            "PBFT-DROPS-PREPARED",
            "log/applied-survives",
            "r1 leads 1 from 0.1; r1 applies 0.2 x; r2 leads 2 from 0.1; r2 applies 0.2 y",
        ),
        (
            "CACHE-SKIPS-AOF",
            "log/committed-survives",
            "n1 leads 1 from 0.1; n1 acknowledges 0.2 x; n1 dies; n2 leads 2 from 0.1",
        ),
    ]);
}
