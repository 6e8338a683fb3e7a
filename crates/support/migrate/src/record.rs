//! Completes the evidence of a stored run. Earlier releases have some results only as messages.
//!
//! The wording here is that of the stored files, so it must not follow the current messages.

use serde_json::{Value, json};

/// The kinds of the phases that releases up to 0.3.0 named. All others are protocol steps.
const PHASE_KINDS: [(&str, &str); 9] = [
    ("client reconnect", "client-wait"),
    ("client restart", "client-restart"),
    ("client retry", "client-wait"),
    ("decision", "decision"),
    ("latent", "idle"),
    ("on call", "on-call"),
    ("repair", "fault-wait"),
    ("runbook", "runbook"),
    ("still failing", "idle"),
];

/// The services whose writes earlier releases did not read back.
const FORMERLY_UNAUDITED: [&str; 3] = ["hbase-shared", "hive-insert", "hms-alter"];

// Each message as 0.1.0 and 0.2.0 wrote it.
const CUT_SHORT: [&str; 2] = [
    "what the last fault does: the run ended too soon after it",
    "the run ended too soon after the last fault; increase run.horizon",
];
const COMMAND_FAILED: [&str; 2] = [
    "what the operator's command costs: it has failed",
    "the operator command failed, so its impact was not measured",
];
const TOO_LATE: [&str; 2] =
    ["it came after the run's end", "it was scheduled after the end of the run"];
/// Follows the name of a service.
const NOT_YET_UP: [&str; 2] = [
    "was not up before the fault: lengthen run.warm_up",
    "was not available before the fault; increase run.warm_up",
];

/// Adds what a run's record lacks. Any other value is left as it is.
pub(crate) fn upgrade(record: &mut Value) {
    if record.get("history_digest").is_none() {
        return;
    }
    // These runs did not record which resources were read, so each count of stale reads stands.
    let resources = items(&record["split_brain"]).map(|found| found["resource"].clone());
    let derived = [
        ("read_resources", resources.collect()),
        ("faults_misfired", items(&record["gaps"]).any(is_misfire).into()),
        ("phase_kinds", Value::from_iter(PHASE_KINDS)),
        ("destroyed", items(&record["violations"]).filter_map(destroyed_data).collect()),
    ];
    for (field, value) in derived {
        fill(&mut record["evidence"], field, value);
    }

    for lag in items_mut(record["evidence"].get_mut("mirror_lags")) {
        // MirrorMaker was the first copy to be measured.
        fill(lag, "role", "mirrormaker".into());
        fill(lag, "unit", "record".into());
    }
    for service in items_mut(record.get_mut("services")) {
        let was_unaudited = FORMERLY_UNAUDITED.iter().any(|name| service["name"] == *name)
            && service["measure"]["acked"] != 0
            && service["measure"]["loss"].is_null();
        fill(service, "lacks_audit", was_unaudited.into());
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn items_mut(list: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    list.and_then(Value::as_array_mut).into_iter().flatten()
}

/// Sets a field that is absent or null.
fn fill(object: &mut Value, field: &str, value: Value) {
    // Assigning to a field of anything else would panic.
    if (object.is_object() || object.is_null()) && object[field].is_null() {
        object[field] = value;
    }
}

/// Whether the gap says that a fault came too early or too late, or that a command failed.
fn is_misfire(gap: &Value) -> bool {
    let unseen = gap["Unseen"]["what"].as_str().unwrap_or_default();
    let skip_reason = gap["FaultNeverStruck"]["why"].as_str().unwrap_or_default();
    CUT_SHORT.contains(&unseen)
        || COMMAND_FAILED.contains(&unseen)
        || NOT_YET_UP.iter().any(|end| unseen.ends_with(end))
        || TOO_LATE.contains(&skip_reason)
}

/// The loss that a violation reports, if it is one of data that existed before the run.
fn destroyed_data(violation: &Value) -> Option<Value> {
    if violation["property"] != "audit/existing-data-survives" {
        return None;
    }
    let (loss, _) = violation["claim"].as_str()?.rsplit_once(" that existed before the run")?;
    let (store, amount) = loss.rsplit_once(" lost ")?;
    let estimate = amount.strip_prefix("about ");
    let (lost, rest) = estimate.unwrap_or(amount).split_once(" of ")?;
    let (total, unit) = rest.split_once(' ')?;
    Some(json!({
        "store": store,
        "unit": unit,
        "lost": lost.parse::<u64>().ok()?,
        "total": total.parse::<u64>().ok()?,
        "is_estimate": estimate.is_some(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn upgraded(mut record: Value) -> Value {
        record["history_digest"] = 1.into();
        upgrade(&mut record);
        record
    }

    #[test]
    fn recognises_mistimed_faults() {
        let with = |gap| upgraded(json!({ "gaps": [gap] }))["evidence"]["faults_misfired"].take();
        assert_eq!(with(json!({ "Unseen": { "what": "another reason" } })), false);
        for release in 0..2 {
            let not_up = format!("hdfs {}", NOT_YET_UP[release]);
            for what in [CUT_SHORT[release], COMMAND_FAILED[release], &not_up] {
                assert_eq!(with(json!({ "Unseen": { "what": what } })), true, "{what}");
            }
            assert_eq!(with(json!({ "FaultNeverStruck": { "why": TOO_LATE[release] } })), true);
        }
    }

    #[test]
    fn evidence_overrides_the_wording() {
        let gap = json!({ "Unseen": { "what": CUT_SHORT[1] } });
        let record = upgraded(json!({ "gaps": [gap], "evidence": { "faults_misfired": false } }));
        assert_eq!(record["evidence"]["faults_misfired"], false);
    }

    #[test]
    fn reads_destroyed_data() {
        let claim = "hdfs/ns1 lost about 2 of 90 blocks that existed before the run (2.22 %)";
        let violation = json!({ "property": "audit/existing-data-survives", "claim": claim });
        let expected = json!([
            { "store": "hdfs/ns1", "unit": "blocks", "lost": 2, "total": 90, "is_estimate": true }
        ]);
        assert_eq!(
            upgraded(json!({ "violations": [violation] }))["evidence"]["destroyed"],
            expected
        );
    }

    #[test]
    fn marks_writes_that_were_not_read_back() {
        for (name, acked, expected) in
            [("hms-alter", 1, true), ("hms-alter", 0, false), ("hdfs-read", 1, false)]
        {
            let service = json!({ "name": name, "measure": { "acked": acked, "loss": null } });
            let record = upgraded(json!({ "services": [service] }));
            assert_eq!(record["services"][0]["lacks_audit"], expected, "{name} {acked}");
        }
    }
}
