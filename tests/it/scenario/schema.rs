//! Tests the generated JSON Schema (2020-12) for scenario files.

use hadr_scenario::definition::schema::schema;
use serde_json::Value;

use super::test_vocabulary;

#[test]
fn schema_lists_fields_keys_and_names() {
    let text = schema(&test_vocabulary());
    let root: Value = serde_json::from_str(&text).expect("valid JSON");
    let config = &root["properties"]["config"]["properties"];
    let period = &config["hdfs"]["properties"]["dfs.ha.tail-edits.period"];
    assert_eq!(period["x-stock"]["hadoop-3.4"], "60");
    assert_eq!(config["zookeeper"]["properties"]["profile"]["enum"][0], "zookeeper-3.8");
    let fault = &root["properties"]["fault"]["items"];
    assert_eq!(fault["required"], serde_json::json!(["kind"]));
    assert_eq!(
        fault["properties"]["on"]["properties"]["tracepoint"]["enum"][0],
        "qjm/accept-recovery:sent"
    );
    assert_eq!(root["additionalProperties"], false);
    assert_eq!(schema(&test_vocabulary()), text, "the same bytes each time");
}
