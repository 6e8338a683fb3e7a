//! A history that reproduces the symptom reported in an Elasticsearch issue.

use super::history_dsl::assert_detected;

#[test]
fn detects_two_elasticsearch_masters() {
    assert_detected(&[(
        "ELASTICSEARCH-2488",
        "log/committed-survives",
        "e1 leads 1 from 0.1; e2 leads 2 from 0.1; e1 acknowledges 0.2 x; e2 acknowledges 0.2 y",
    )]);
}
