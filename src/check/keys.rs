//! Keys: words that nobody reads.
//!
//! Here: misspelt keys, unreadable numbers, keys of another release, overruled values.
//! Never here: which keys the models read (that is the vocabulary's).
//! Modelled on: Hadoop `Configuration`, which ignores what it does not know.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::Family;
use super::design::{Design, Nameservice, Origin};
use super::drill::{Drill, FAULTS, Load, Shows, fault, hadoop};
use super::failover::{outlives_a_host, works};
use super::finding::{Finding, Rule, Severity};
use super::names::SUFFIXED;
use super::timeouts::{SESSION, granted};
use super::tried::ended_by;
use crate::engine::time::SimDuration;
use crate::scenario::Said;
use crate::scenario::complaint::distance;

const MISSPELT: Rule = Rule {
    id: "keys/misspelt",
    severity: Severity::Warning,
    title: "a configuration key appears to be misspelt",
    because: "keys are case-sensitive, and Hadoop and ZooKeeper ignore unknown keys without a \
              warning",
};
pub(super) const NO_NUMBER: Rule = Rule {
    id: "keys/not-a-number",
    severity: Severity::Lethal,
    title: "a numeric value cannot be parsed",
    because: "most durations must be integers below 2^31 (Configuration.getInt); only some accept \
              a unit (getTimeDuration)",
};
const OTHER_RELEASE: Rule = Rule {
    id: "keys/other-release",
    severity: Severity::Note,
    title: "a key belongs to a different Hadoop release",
    because: "the selected release does not read this key",
};
const OVERRULED: Rule = Rule {
    id: "keys/overruled",
    severity: Severity::Note,
    title: "a value is overridden by a duplicate key",
    because: "when a key is set twice, the later value applies unless the earlier one is marked \
              final",
};

pub(super) const FAMILY: Family = Family {
    name: "keys",
    about: "settings that are ignored or cannot be parsed",
    rules: &[&MISSPELT, &NO_NUMBER, &OTHER_RELEASE, &OVERRULED],
    find,
};

/// Names, and the only release that has them, if it is one.
type Known = BTreeMap<&'static str, Option<&'static str>>;

fn known(list: &'static str) -> Known {
    let lines = list.lines().filter(|line| !line.starts_with('#'));
    let pair = |line: &'static str| match line.split_once(' ') {
        Some((name, release)) => (name, Some(release)),
        None => (line, None),
    };
    lines.map(pair).collect()
}

/// Nobody misspells more; a hostile file has more.
const UNKNOWN_MAX: usize = 1_000;
/// What Hadoop's own daemons and clients read begins so; other words are other people's.
const PREFIXES: &[&str] = &["dfs.", "ha.", "ipc.", "fs.", "hadoop.", "net.", "io."];

/// Timers that run out in every failover of a lost host, and the values that all differ in one.
const FELT: &[(&str, RangeInclusive<u64>)] = &[
    (SESSION, 2_000..=120_000),
    ("ha.health-monitor.check-interval.ms", 100..=60_000),
    ("ipc.client.connect.timeout", 1_000..=60_000),
    ("dfs.ha.tail-edits.period", 1..=60),
];

fn find(design: &Design<'_>) -> Vec<Finding> {
    let hadoop = known(include_str!("hadoop-keys.txt"));
    let zookeeper = known(include_str!("zookeeper-keys.txt"));
    let servers: Vec<&'static str> = zookeeper.keys().copied().collect();
    let release = design.of_role("namenode").next();
    let release = release.map(|namenode| design.scenario.settings.config_of(namenode).profile().0);
    let counted = design.said.iter().filter(|said| said.counts);
    let winners: BTreeMap<&str, &Said> = counted.map(|said| (said.key.as_str(), said)).collect();
    let mut found = if design.origin == Origin::Scenario { Vec::new() } else { unread(design) };
    let services = design.nameservices();
    let service = services.iter().find(|service| outlives_a_host(design, service));
    let mut unknown = 0;
    for said in design.said {
        let name = said.name.as_str();
        if !said.counts {
            let winner = winners.get(said.key.as_str());
            found.extend(winner.map(|winner| Finding {
                drill: service.and_then(|of| unheard(design, of, (&said.key, said), Some(winner))),
                ..overruled(said, winner)
            }));
        } else if UNKNOWN_MAX <= unknown {
            break;
        } else if PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            match base(&hadoop, name) {
                Some(Some(only)) => {
                    let has = release.is_none_or(|release| release.ends_with(only));
                    found.extend((!has).then(|| Finding {
                        drill: service.and_then(|of| not_of_this_release(design, of, said)),
                        ..other_release(said, only)
                    }));
                }
                Some(None) => {}
                None => {
                    unknown += 1;
                    found.extend(near(&hadoop, name).map(|near| Finding {
                        drill: service.and_then(|of| unheard(design, of, (&near, said), None)),
                        ..misspelt(said, &near)
                    }));
                }
            }
        } else if said.family.is_some_and(|family| !["hadoop", "zookeeper"].contains(&family)) {
            continue;
        } else if let Some(bare) = name.strip_prefix("zookeeper.") {
            // The name of the system property: `QuorumPeerConfig` puts that word before each line.
            found.extend(zookeeper.contains_key(bare).then(|| misspelt(said, bare)));
        } else if !name.contains('.') && design.words.role(name).is_none() {
            let near = servers.iter().filter(|known| is_near(name, known, 2));
            let known = zookeeper.contains_key(name);
            found.extend(near.min().filter(|_| !known).map(|near| misspelt(said, near)));
        }
    }
    found
}

/// Spans that the daemons themselves cannot read.
fn unread(design: &Design<'_>) -> Vec<Finding> {
    let sections = design.words.sections.iter();
    let rows = sections.flat_map(|section| section.keys.iter().map(|row| (section.family, row)));
    let lines = rows.flat_map(|(family, row)| {
        // Its numbers have no sign.
        let mysql_takes = move |text: &str| family == "mysql" && text.parse::<u64>().is_ok();
        let is_hadoops_span =
            family == "hadoop" && row.is_span() && !row.name().starts_with("hadr.");
        let is_taken = move |text: &str| {
            let text = &text.to_lowercase();
            let is_ours_alone =
                is_hadoops_span && row.check(text).is_ok() && !is_time_duration(text);
            text.is_empty() || row.upstream_takes(text) && !is_ours_alone || mysql_takes(text)
        };
        let unread = design.all_of(row.name()).filter(move |said| !is_taken(&said.value));
        unread.map(|said| (&said.at, (said, row.upstream_takes("1s"))))
    });
    let is_as_tried = design.nameservices().iter().any(|one| one.automatic && one.filer.is_none());
    let finding = |(said, has_unit): (&Said, bool)| {
        let ended = ended_by(&said.key).filter(|_| is_as_tried);
        let consequence = match ended {
            Some((_, who)) => format!("The {who} fail to start with a NumberFormatException."),
            None => "Any process that reads this value fails with a NumberFormatException, either \
                     at start-up or when a failover first needs the value."
                .to_string(),
        };
        let instead = match has_unit {
            true => {
                format!("Set {} to an integer followed directly by ms, s, m, h or d.", said.name)
            }
            false => format!("Set {} to an integer below 2147483648, without a unit.", said.name),
        };
        let drill = ended.and_then(|ended| not_started(design, ended));
        Finding { drill, ..Finding::about(&NO_NUMBER, Some(said)).says(consequence, instead) }
    };
    // One name may begin with another: each line is told once.
    BTreeMap::from_iter(lines).into_values().map(finding).collect()
}

/// `Configuration.getTimeDuration` takes no fraction, no blank and no `min`, as scenarios do.
fn is_time_duration(text: &str) -> bool {
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit());
    ["", "ns", "us", "ms", "s", "m", "h", "d"].contains(&unit)
}

/// A fault stands for the line: the daemons of a role go down, and do not come up.
fn not_started(design: &Design<'_>, (role, who): (&str, &str)) -> Option<Drill> {
    let services = design.nameservices();
    let service = services.iter().find(|service| works(design, service))?;
    let mut injury = format!("the {who} are stopped and, like the real daemons, fail to restart");
    let mut faults = vec![fault("kill", role, "10s", "never")];
    if role != "namenode" {
        injury.push_str("; then the active NameNode is killed");
        faults.push(fault("kill", "active-namenode", "90s", "never"));
    }
    let drill = Drill::new(&injury, Load::Writers(service.name), &faults, Shows::Outage);
    faults[0] = fault("kill", role, "10s", "1s");
    Some(drill.advice(vec![format!("{FAULTS}[{}]", faults.join(","))]))
}

/// The row of a name, with a suffix of one or two ids or without.
fn base(known: &Known, name: &str) -> Option<Option<&'static str>> {
    let dots = name.char_indices().rev().filter(|(_, c)| *c == '.').map(|(at, _)| &name[..at]);
    // Names with a word of the operator's in the middle: users, schemes of file systems.
    let scheme = name.starts_with("fs.") && name.ends_with(".impl");
    let ours = name.starts_with("hadoop.proxyuser.") || scheme;
    let mut names = [name].into_iter().chain(dots.take(2));
    names.find_map(|name| known.get(name).copied()).or_else(|| ours.then_some(None))
}

fn is_near(name: &str, known: &str, most: usize) -> bool {
    let like = name.len().abs_diff(known.len()) <= most; // spares most of the work
    like && name != known && (name.eq_ignore_ascii_case(known) || distance(name, known) <= most)
}

/// The nearest known name, the suffix kept.
fn near(known: &Known, name: &str) -> Option<String> {
    if 200 < name.len() {
        return None;
    }
    let whole = known.keys().filter(|known| is_near(name, known, 2));
    let nearest = whole.min_by_key(|known| distance(name, known));
    let suffixed = || {
        let dots = name.char_indices().rev().filter(|(_, c)| *c == '.').map(|(at, _)| at);
        dots.take(2).find_map(|at| {
            let near = SUFFIXED.iter().find(|known| is_near(&name[..at], known, 2))?;
            Some(format!("{near}{}", &name[at..]))
        })
    };
    nearest.map(|near| (*near).to_string()).or_else(suffixed)
}

fn misspelt(said: &Said, near: &str) -> Finding {
    let consequence = match near {
        "fs.defaultFS" => {
            "This key is ignored, so clients use the local disk as their default file system."
        }
        _ => "This key is ignored, so the default value applies.",
    };
    Finding::about(&MISSPELT, Some(said)).says(consequence, format!("{near} = {}", said.value))
}

fn other_release(said: &Said, only: &str) -> Finding {
    Finding::about(&OTHER_RELEASE, Some(said)).says(
        format!("Only Hadoop {only} reads this key. It has no effect in the selected release."),
        "Remove this setting, or select your release with --profile.",
    )
}

/// Of a key that the models of the other release read: the run is that of its stock value.
fn not_of_this_release(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    said: &Said,
) -> Option<Drill> {
    let mut rows = design.words.sections.iter().flat_map(|section| section.keys);
    let row = rows.find(|row| row.name() == said.key)?;
    let stock = row.stock_text(design.scenario.settings.config_of(service.namenodes[0]).profile());
    (stock != said.value).then(|| Drill::unheard(service.name, hadoop(&said.key, &stock)))
}

fn overruled(said: &Said, winner: &Said) -> Finding {
    let (value, at) = (&winner.value, &winner.at);
    Finding::about(&OVERRULED, Some(said)).says(
        format!(
            "This value is ignored. The key is also set at {}:{}, and that value (\"{value}\") \
             applies.",
            at.file, at.line
        ),
        "Remove one of the two settings.",
    )
}

/// A line that was meant for `key` changes nothing in a failover, and would if it were heard.
/// What counts is the value of `winner`, or else the stock one.
fn unheard(
    design: &Design<'_>,
    service: &Nameservice<'_>,
    (key, said): (&str, &Said),
    winner: Option<&Said>,
) -> Option<Drill> {
    let (_, felt) = FELT.iter().find(|row| row.0 == key)?;
    let reads = design.reads(service.namenodes[0], key);
    if reads.name != key || (winner.is_none() && !reads.stock) {
        return None;
    }
    let counts = winner.map_or(&reads.text, |winner| &winner.value);
    let number = |text: &str| text.parse().ok().filter(|number| felt.contains(number));
    let (one, other) = (number(counts)?, number(&said.value)?);
    // Servers may grant one session for both.
    let (least, most) = granted(design)?;
    let given = |ms| SimDuration::from_millis(ms).max(least).min(most);
    if one == other || (key == SESSION && given(one) == given(other)) {
        return None;
    }
    Some(Drill::unheard(service.name, hadoop(key, counts)).advice(vec![hadoop(key, &said.value)]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn near_names_are_found_and_known_ones_left_alone() {
        let hadoop = known(include_str!("hadoop-keys.txt"));
        let near = |name| near(&hadoop, name);
        assert_eq!(near("fs.defaultFs").as_deref(), Some("fs.defaultFS"));
        assert_eq!(near("dfs.ha.fencing.method").as_deref(), Some("dfs.ha.fencing.methods"));
        let address = "dfs.namenode.rpc-adress.ns1.nn1";
        assert_eq!(near(address).as_deref(), Some("dfs.namenode.rpc-address.ns1.nn1"));
        assert_eq!(near("dfs.my.own.key"), None);
        for name in ["dfs.namenode.rpc-address.ns1.nn1", "dfs.http.address", "dfs.ha.namenodes.a"] {
            assert!(base(&hadoop, name).is_some(), "{name}");
        }
    }
}
