//! The fixes of all rules are safe to follow, and agree with the changes of `hadr assess`.

use hadr_check::{Design, Finding};
use hadr_integrations::check;
use hadr_integrations::tuning::tunings;
use hadr_scenario::Vocabulary;

use super::cases::{CASES, UNSIMULATED};
use super::reader;

/// The findings that the cases of the rules are meant to show.
pub(super) fn findings() -> Vec<Finding> {
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    let of_cases = CASES.iter().chain(UNSIMULATED).flat_map(|(id, case)| {
        let (read, origin) = reader(case, &vocabulary);
        let (scenario, said) = &read(&[]).unwrap_or_else(|error| panic!("{id}: {error}"));
        let report = check(&Design { scenario, said, words: &vocabulary, origin });
        report.findings.into_iter().filter(move |finding| finding.rule.id == *id)
    });
    of_cases.collect()
}

#[test]
#[ignore = "run by .ci/long commands"]
fn fixes_that_change_servers_or_addresses_have_steps() {
    const VERBS: [&str; 7] = ["Run ", "Add ", "Spread ", "Move ", "Place ", "List ", "Advertise "];
    const ADDRESSES: [&str; 4] = ["qjournal://", "thrift://", ":2181", "hdfs://"];
    /// These move no server, and change no address that works today or that anything stores.
    const HARMLESS: [&str; 9] = [
        "clients/no-proxy-provider",
        "distcp/hbase-left-out",
        "elasticsearch/rejected-setting",
        "fencing/script-unknown",
        "hiveserver2/no-socket-timeout",
        "kafka/one-bootstrap-server",
        "names/port-of-nobody",
        "statements/dropped-without-a-word",
        "statements/replicas-are-no-backup",
    ];
    let mut lacking = findings();
    lacking.retain(|Finding { rule, instead, procedures, .. }| {
        let is_change = VERBS.iter().any(|verb| instead.starts_with(verb))
            || ADDRESSES.iter().any(|address| instead.contains(address));
        is_change && procedures.is_empty() && !HARMLESS.contains(&rule.id)
    });
    let lacking = Vec::from_iter(lacking.iter().map(|it| (it.rule.id, &it.instead)));
    assert!(lacking.is_empty(), "{lacking:#?}");
}

#[test]
#[ignore = "run by .ci/long commands"]
fn a_setting_has_one_advised_value() {
    /// These give the bound that another of the user's settings implies.
    const BOUNDS: [&str; 4] = [
        "hbase/session-capped",
        "timeouts/rpc-before-journal",
        "timeouts/session-out-of-range",
        "timeouts/session-short",
    ];
    let keys = Vec::from_iter(tunings().flat_map(|tuning| tuning.keys));
    for (key, usual, tight) in &keys {
        let agrees = |row: &&(&str, &str, &str)| row.0 != *key || (row.1, row.2) == (usual, tight);
        assert!(keys.iter().all(agrees), "{key}");
    }

    let (mut compared, mut differing) = (0, Vec::new());
    for finding in findings().iter().filter(|finding| !BOUNDS.contains(&finding.rule.id)) {
        for (key, value) in finding.instead.lines().filter_map(|line| line.split_once(" = ")) {
            let Some((_, usual, _)) = keys.iter().find(|row| row.0 == key) else { continue };
            compared += 1;
            // The fix of a misspelt key repeats the user's value.
            if value != *usual && !finding.rule.id.starts_with("keys/") {
                differing.push(format!("{}: {key} = {value}, not {usual}", finding.rule.id));
            }
        }
    }
    assert!(differing.is_empty() && 15 < compared, "{compared}: {differing:#?}");
}
