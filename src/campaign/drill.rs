//! Drill: what someone saw when they drilled a real cluster, a line a run.
//!
//! ```text
//! {"outage_s": 2.34, "moments": {"elector/won": 0.13}, "outcomes": {"recovered": true}}
//! ```
//!
//! * `outage_s`: the longest time without an acknowledged request around the fault, in seconds;
//!   `"never"`: none was acknowledged after it.
//! * `resolution_s`: shorter silences were not recorded and stand as 0; the coarsest line's counts.
//! * `watched_s`: `"never"` in this line says only that it took longer than this. In a row with
//!   such a value all counts as `"never"` that is longer than the shortest such watch, and than
//!   every measured span.
//! * `clients_s`: the same for each client by itself, a list for each service, in any order. Who is
//!   quickest in one run is compared with who is quickest in another, and so on up to the slowest.
//!   Each thread of a workload with a `pace` is a client.
//! * `moments`: seconds from the fault to the first such line of the logs after it, by the names of
//!   `hadr list notes`; `zk/chosen#2` is the second such line, up to the eighth; `"never"`: it did
//!   not happen.
//! * `outcomes`, true or false: `recovered` (served at the end), `moved` (another is active, or
//!   nobody; without NameNodes: another leads), `lost` (something acknowledged is gone),
//!   `exited/ROLE` (such a daemon ended itself).
//! * `note`: anything; it is not read.
//!
//! Here: this format, checked.
//! Never here: comparing it with anything.
//! Modelled on: JSON lines.

use std::collections::BTreeMap;

use crate::engine::time::SimDuration;
use crate::measure::agreement::Seen;
use crate::runner::record::NTH_MAX;
use crate::scenario::complaint::{Complaint, Sources, Wrong};
use crate::scenario::json::read_json_lines;
use crate::scenario::source::{FileReader, read_text};
use crate::scenario::tree::{Node, Table, Value};
use crate::scenario::vocabulary::Vocabulary;

/// A year of drills is smaller.
const FILE_BYTES_MAX: usize = 64 << 20;

/// One run of a drill.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Measured {
    /// Longest silence of the service.
    pub outage: Option<Seen>,
    /// Longest silence of each client by service, ascending.
    pub clients: BTreeMap<String, Vec<Seen>>,
    /// By the name of a note, with `#` and a number if it is not the first.
    pub moments: BTreeMap<String, Seen>,
    /// By name.
    pub outcomes: BTreeMap<String, bool>,
    /// What was never seen may have come after so long; none: it would not have.
    pub watched: Option<SimDuration>,
}

/// All runs of a drill.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drill {
    /// In the order of the file.
    pub runs: Vec<Measured>,
    /// Silences shorter than this count as none.
    pub resolution: SimDuration,
}

const FIELDS: [&str; 7] =
    ["outage_s", "clients_s", "resolution_s", "watched_s", "moments", "outcomes", "note"];
/// Before the name of a role.
pub const EXITED: &str = "exited/";

/// Reads a file of measurements.
///
/// # Errors
/// The first thing that is wrong with it.
pub fn load_drill(
    path: &str,
    reader: &dyn FileReader,
    words: &Vocabulary,
) -> Result<Drill, Complaint> {
    let text = read_text(path, reader, FILE_BYTES_MAX)?;
    let mut sources = Sources::default();
    let source = sources.add(path, &text);
    let lines = read_json_lines(source, &text).map_err(|wrong| sources.complaint(wrong))?;
    if lines.is_empty() {
        return Err(Complaint::of_file(
            path,
            "no runs found: expected a line such as {\"outage_s\": 2.5}",
        ));
    }
    let mut drill = Drill::default();
    for line in &lines {
        let run = run(line, words, &mut drill.resolution);
        drill.runs.push(run.map_err(|wrong| sources.complaint(wrong))?);
    }
    let resolution = drill.resolution;
    for run in &mut drill.runs {
        let clients = run.clients.values_mut().flatten();
        for silence in clients.chain(&mut run.outage) {
            *silence = recorded(*silence, resolution);
        }
    }
    Ok(drill)
}

/// A moment's name without its number, and the number: 1 for the first such line. `None`: no such
/// number.
pub fn nth(moment: &str) -> Option<(&str, usize)> {
    let Some((name, number)) = moment.split_once('#') else { return Some((moment, 1)) };
    let number = number.parse().ok().filter(|number| (1..=NTH_MAX).contains(number))?;
    Some((name, number))
}

/// A silence as someone would have recorded it who overlooks shorter ones.
pub fn recorded(silence: Seen, resolution: SimDuration) -> Seen {
    if silence < Seen::After(resolution) { Seen::After(SimDuration::ZERO) } else { silence }
}

fn run(line: &Node, words: &Vocabulary, resolution: &mut SimDuration) -> Result<Measured, Wrong> {
    let mut run = Measured::default();
    for (name, entry) in line.table().into_iter().flatten() {
        match name.as_str() {
            "outage_s" => run.outage = Some(seen(&entry.node)?),
            "resolution_s" => *resolution = seconds(&entry.node)?.max(*resolution),
            "watched_s" => run.watched = Some(seconds(&entry.node)?),
            "note" => {}
            "clients_s" => {
                let known = || words.services.iter().map(|word| word.name);
                for (name, entry) in table(&entry.node)? {
                    if !known().any(|word| word == name) {
                        return Err(Wrong::unknown(entry.place, "service", name, known()));
                    }
                    run.clients.insert(name.clone(), all_seen(&entry.node)?);
                }
            }
            "moments" => {
                let known = || words.notes.iter().map(|word| word.name);
                for (name, entry) in table(&entry.node)? {
                    let Some((note, _)) = nth(name) else {
                        let claim =
                            format!("{name}: expected a number from 1 to {NTH_MAX} after '#'");
                        return Err(Wrong::at(entry.place, claim));
                    };
                    if !known().any(|word| word == note) {
                        return Err(Wrong::unknown(entry.place, "event", note, known()));
                    }
                    run.moments.insert(name.clone(), seen(&entry.node)?);
                }
            }
            "outcomes" => {
                for (name, entry) in table(&entry.node)? {
                    outcome_is_known(name, words).map_err(|known| {
                        let known = known.iter().map(String::as_str);
                        Wrong::unknown(entry.place, "outcome", name, known)
                    })?;
                    let Value::Flag(flag) = entry.node.value else {
                        return Err(expected("true or false", &entry.node));
                    };
                    run.outcomes.insert(name.clone(), flag);
                }
            }
            _ => return Err(Wrong::unknown(entry.place, "field", name, FIELDS)),
        }
    }
    if run == (Measured { watched: run.watched, ..Measured::default() }) {
        let claim = "nothing measured: expected outage_s, clients_s, moments or outcomes";
        return Err(Wrong::at(line.place, claim));
    }
    let spans = run.clients.values().flatten().chain(run.moments.values()).chain(&run.outage);
    let longest = spans.filter(|span| **span != Seen::Never).max();
    let is_short = |watched| watched <= *resolution || Some(&Seen::After(watched)) < longest;
    if run.watched.is_some_and(is_short) {
        let claim = "watched_s must be at least the longest time on this line, and greater than \
                     resolution_s";
        return Err(Wrong::at(line.place, claim));
    }
    Ok(run)
}

/// `Err`: those that are.
fn outcome_is_known(name: &str, words: &Vocabulary) -> Result<(), Vec<String>> {
    let fixed = ["recovered", "moved", "lost"].map(str::to_string);
    let daemons = words.roles.iter().filter(|role| !role.is_client);
    let exits = daemons.map(|role| format!("{EXITED}{}", role.name));
    let known: Vec<String> = fixed.into_iter().chain(exits).collect();
    if known.iter().any(|word| word == name) { Ok(()) } else { Err(known) }
}

fn table(node: &Node) -> Result<&Table, Wrong> {
    node.table().ok_or_else(|| expected("a JSON object", node))
}

fn seen(node: &Node) -> Result<Seen, Wrong> {
    match node.text() {
        Some("never") => Ok(Seen::Never),
        Some(_) | None => seconds(node).map(Seen::After),
    }
}

fn all_seen(node: &Node) -> Result<Vec<Seen>, Wrong> {
    let list = node.list().ok_or_else(|| expected("a list of seconds, one per client", node))?;
    let mut all: Vec<Seen> = list.iter().map(seen).collect::<Result<_, _>>()?;
    all.sort_unstable();
    Ok(all)
}

fn seconds(node: &Node) -> Result<SimDuration, Wrong> {
    node.seconds().ok_or_else(|| expected("seconds, such as 2.5, or \"never\"", node))
}

fn expected(what: &str, node: &Node) -> Wrong {
    let quoted = node.text().map(|text| format!("{text:?}"));
    let found = quoted.or_else(|| node.scalar()).unwrap_or_else(|| node.kind().to_string());
    Wrong::at(node.place, format!("expected {what}, found {found}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::vocabulary::{RoleWord, ServiceWord, Word};

    struct Text(&'static str);

    impl FileReader for Text {
        fn read(&self, _: &str) -> Result<Vec<u8>, String> {
            Ok(self.0.as_bytes().to_vec())
        }
    }

    fn read(text: &'static str) -> Result<Drill, String> {
        let role = RoleWord {
            name: "namenode",
            short: "nn",
            beside: None,
            family: "hadoop",
            is_client: false,
            meaning: "",
        };
        let notes = vec![Word { name: "zkfc/fenced", meaning: "" }];
        let service = ServiceWord {
            name: "zk-read",
            client: "zk-client",
            needs: "zookeeper",
            operations: &["getData"],
            meaning: "",
        };
        let (roles, services) = (vec![role], vec![service]);
        let words = Vocabulary { roles, services, notes, ..Vocabulary::default() };
        load_drill("d.jsonl", &Text(text), &words).map_err(|complaint| complaint.to_string())
    }

    #[test]
    fn a_line_is_a_run_and_short_silences_are_none() {
        let text = "{\"outage_s\": 2.5, \"moments\": {\"zkfc/fenced\": 1.25, \
                    \"zkfc/fenced#3\": 4}, \"clients_s\": {\"zk-read\": [0.7, 0.3]}}\n\n\
                    {\"outage_s\": 0.4, \"resolution_s\": 0.5, \"outcomes\": {\"moved\": true}}\n\
                    {\"outage_s\": \"never\", \"note\": [1]}";
        let drill = read(text).expect("it is right");
        let outages: Vec<_> = drill.runs.iter().filter_map(|run| run.outage).collect();
        let after = |ms| Seen::After(SimDuration::from_millis(ms));
        assert_eq!(outages, [after(2_500), after(0), Seen::Never]);
        assert_eq!(drill.runs[0].moments["zkfc/fenced"], after(1_250));
        assert_eq!(drill.runs[0].moments["zkfc/fenced#3"], after(4_000));
        assert_eq!(drill.runs[0].clients["zk-read"], [after(0), after(700)]);
        assert!(drill.runs[1].outcomes["moved"]);
    }

    #[test]
    fn seconds_may_have_an_exponent() {
        let plain = read("{\"outage_s\": 0.00005}\n{\"outage_s\": 18.78}");
        assert_eq!(
            read("{\"outage_s\": 5e-05}\n{\"outage_s\": 1.878E+01}").unwrap().runs,
            plain.unwrap().runs
        );
    }

    #[test]
    fn what_is_wrong_has_a_line_a_column_and_a_remedy() {
        let cases = [
            ("", "d.jsonl: no run"),
            (
                "{\"outage_s\": 1}\n{\"outage\": 1}",
                "d.jsonl:2:2: unknown field \"outage\"; did you",
            ),
            ("{\"outage_s\": -1}", "d.jsonl:1:14: expected seconds, such as 2.5"),
            ("{\"outage_s\": 1}\n[2]", "d.jsonl:2:1: invalid JSON: expected an object"),
            ("{\"moments\": {\"zkfc/fence\": 1}}", "d.jsonl:1:14: unknown event \"zkfc/fence\""),
            (
                "{\"moments\": {\"zkfc/fenced#9\": 1}}",
                "d.jsonl:1:14: zkfc/fenced#9: expected a num",
            ),
            ("{\"clients_s\": {\"zk-read\": 1}}", "d.jsonl:1:27: expected a list of seconds"),
            ("{\"outcomes\": {\"exited/nn\": true}}", "d.jsonl:1:15: unknown outcome"),
            ("{\"outcomes\": {\"lost\": 0}}", "d.jsonl:1:23: expected true or false, found 0"),
            ("{\"outage_s\": null}", "d.jsonl:1:14: null is not supported"),
            (
                "{\"outcomes\": {\"lost\": \"0\"}}",
                "d.jsonl:1:23: expected true or false, found \"0\"",
            ),
            ("{\"watched_s\": 1}", "d.jsonl:1:1: nothing measured"),
            ("{\"watched_s\": 1, \"outage_s\": 2}", "d.jsonl:1:1: watched_s must be at least"),
            ("{\"note\": 1}", "d.jsonl:1:1: nothing measured"),
        ];
        for (text, start) in cases {
            let complaint = read(text).expect_err(text);
            assert!(complaint.starts_with(start), "{text}: {complaint}");
        }
    }
}
