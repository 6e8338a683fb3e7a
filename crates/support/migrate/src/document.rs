//! Upgrades a run.json, a manifest.json or a shard file.

use serde_json::{Map, Value, json};

use crate::command::Command;
use crate::hms_on_kudu::{self, Probe};
use crate::{builtin, record};

/// The models of release 0.1.0, whose run.json does not record them.
const FIRST_MODELS: [(&str, &str); 11] = [
    ("dns", "3"),
    ("hdfs", "23"),
    ("hms", "13"),
    ("impala", "14"),
    ("keepalived", "3"),
    ("kudu", "10"),
    ("proxy", "4"),
    ("rdbms", "11"),
    ("sites", "6"),
    ("workloads", "1"),
    ("zookeeper", "12"),
];

/// Upgrades a run or a manifest. Any other JSON is left as it is.
pub fn upgrade_result(stored: &mut Value, probe: Probe<'_>) {
    let is_manifest = stored["schema"] == "hadr.manifest/1";
    let is_result = is_manifest || stored["schema"] == "hadr.run/1";
    let Some(fields) = stored.as_object_mut().filter(|_| is_result) else { return };
    upgrade_header(fields, "reproduce", probe);
    if is_manifest {
        // Release 0.1.0 had one rule for `--precision`. Without that flag, the rule has no effect.
        fields.entry("stopping_rule").or_insert("all-cells".into());
    }
}

/// Upgrades the header and the runs of a shard file. Each line keeps its number.
pub fn upgrade_shard(text: &str, probe: Probe<'_>) -> String {
    let upgrade = |line: &str| {
        let Ok(mut value) = serde_json::from_str::<Value>(line) else { return line.to_string() };
        if let Some(Value::Object(header)) = value.get_mut("asked") {
            let command = upgrade_header(header, "command", probe);
            if command.is("fuzz") {
                header.entry("pieces").or_insert_with(|| first_batch_count(&command).into());
            }
        } else if let Value::Array(replication) = &mut value {
            replication.iter_mut().for_each(record::upgrade);
        }
        value.to_string()
    };
    Vec::from_iter(text.lines().map(upgrade)).join("\n")
}

/// Upgrades the fields that describe how a result was made, and returns its command.
fn upgrade_header(fields: &mut Map<String, Value>, command: &str, probe: Probe<'_>) -> Command {
    let command = match fields.get_mut(command) {
        Some(Value::String(line)) => Command::upgrade(line).unwrap_or_default(),
        _ => Command::default(),
    };

    // Release 0.1.0 wrote none of these fields in some of its files, and had no sparse mode.
    fields.entry("version").or_insert("0.1.0".into());
    fields.entry("models").or_insert_with(|| Value::from_iter(FIRST_MODELS));
    fields.entry("mode").or_insert("exact".into());
    // Before release 0.5.0, `auto` never chose quiet mode.
    let version = fields["version"].as_str().unwrap_or_default();
    let lacks_quiet_mode =
        ["0.1.", "0.2.", "0.3.", "0.4."].iter().any(|it| version.starts_with(it));
    if lacks_quiet_mode && fields["mode"] == "auto" {
        fields["mode"] = "auto-sparse".into();
    }
    let sources = fields.entry("sources").or_insert_with(|| {
        let compared = command.is("compare").then(|| builtin::expand_families(&command.files()));
        json!({ "files": {}, "compared": compared.unwrap_or_default(), "lacks_copies": true })
    });

    hms_on_kudu::choose_meanings(sources, &command, probe);
    command
}

/// The number of fuzzing batches in release 0.1.0, whose shards do not record it.
fn first_batch_count(command: &Command) -> u64 {
    let number = |flag| command.values(flag).last()?.parse::<u64>().ok().filter(|count| 0 < *count);
    match command.values("--sweep").last() {
        Some("single") => 1,
        Some("pairs") => 17,
        Some(_) => 145,
        None => number("--runs").unwrap_or(1).div_ceil(number("--batch-size").unwrap_or(65_536)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completes_a_first_header_once() {
        let stored = "{\"asked\":{\"command\":\"hadr fuzz a.toml --runs 33 --leg 16\"}}\n[{\"torn";
        let upgraded = upgrade_shard(stored, &|_, _, _| None);
        let (header, rest) = upgraded.split_once('\n').unwrap();
        let header: Value = serde_json::from_str(header).unwrap();
        assert_eq!(header["asked"]["pieces"], 3);
        assert_eq!(header["asked"]["models"]["hdfs"], "23");
        assert_eq!(rest, "[{\"torn");
        assert_eq!(upgrade_shard(&upgraded, &|_, _, _| None), upgraded);
    }
}
