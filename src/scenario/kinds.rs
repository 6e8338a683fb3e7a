//! Kinds: what a fault does, out of a checked table.
//!
//! Here: which fields each kind takes, needs, and what they may say.
//! Never here: whom it strikes and when (`plan`).
//! Modelled on: STYLE rule 18.

use super::aliases::standard_name;
use super::complaint::{Wrong, shortened};
use super::fields::Fields;
use super::plan::PlanReader;
use super::settings::find;
use super::tree::Node;
use crate::engine::config::parse_span;
use crate::engine::impair::Impairment;
use crate::engine::intercept::Mishap;
use crate::engine::time::SimDuration;
use crate::faults::{Backup, Device, Direction, Group, Kind, Part, Reach, Shape};

/// Fields that every fault may have; the others belong to a kind.
const COMMON: &[&str] =
    &["name", "kind", "target", "pick", "at", "on", "within", "for", "until", "give_up"];

/// Each call of a surge is simulated.
const SURGE_MAX: u32 = 1_000;
/// A device that is slower than that does not work at all.
const TIMES_MAX: u32 = 1_000_000;
/// Each turn of a flapping link is an event.
const FLAP_MIN: SimDuration = SimDuration::from_millis(1);
/// A clock that is off by more than a tenth is no clock.
const DRIFT_PPM_MAX: i32 = 100_000;

/// Which fields a kind takes beyond those.
fn own_fields(kind: &str) -> &'static [&'static str] {
    match kind {
        "cut" => &["from", "except", "direction"],
        "flap" => &["from", "except", "direction", "down", "up"],
        "swizzle" => &["from", "except", "direction", "pause"],
        "partition" => &["shape"],
        "loss" | "duplication" => &["share", "from", "except", "direction"],
        "delay" => &["by", "jitter", "from", "except", "direction"],
        "throttle" => &["bandwidth", "from", "except", "direction"],
        "message-late" => &["message", "by", "part", "nth", "more", "from", "except", "direction"],
        "message-lost" => &["message", "part", "nth", "more", "from", "except", "direction"],
        "cpu-slow" | "disk-slow" | "surge" => &["times"],
        "disk-wipe" => &["files"],
        "disk-corrupt" => &["records"],
        "restart" => &["down", "pause"],
        "clock-jump" => &["by"],
        "clock-drift" => &["ppm"],
        "admin" => &["command", "arguments"],
        "restore" => &["from", "taken"],
        "typo" => &["key", "value"],
        _ => &[],
    }
}

impl PlanReader<'_> {
    fn typo(&self, key: &Node, value: &Node) -> Result<Kind, Wrong> {
        let families = self.words.sections.iter().map(|section| section.family);
        let rows = families.flat_map(|family| self.words.keys_of(family)).collect();
        let (name, text) = (key.text().unwrap_or_default(), value.scalar().unwrap_or_default());
        let Some(found) = find(&rows, name) else {
            return Err(Wrong::unknown_in("keys", key.place, "key", name, rows.keys().copied()));
        };
        found.key.check(&text).map_err(|why| {
            let name = standard_name("keys", name);
            let hint = "to simulate a daemon that cannot start with an invalid value, use `kill`";
            Wrong::at(value.place, format!("{name}: {}", shortened(&why))).hint(hint)
        })?;
        Ok(Kind::Typo { key: found.name, value: text })
    }

    pub(super) fn kind(&self, fields: Fields<'_>) -> Result<Kind, Wrong> {
        let node = fields.node("kind").expect("the shape demands it");
        let name = node.text().unwrap_or_default();
        let (own, label) = (own_fields(name), standard_name("faults", name));
        for (field, entry) in fields.0.table().into_iter().flatten() {
            if !COMMON.contains(&field.as_str()) && !own.contains(&field.as_str()) {
                let wrong = Wrong::at(entry.place, format!("`{label}` does not accept `{field}`"));
                return Err(match own {
                    [] => wrong,
                    own => wrong.hint(format!("its own fields are: {}", own.join(", "))),
                });
            }
        }
        let missing = |field: &str, example: &str| {
            Wrong::at(node.place, format!("`{label}` needs `{field}`")).hint(example)
        };
        let span =
            |field: &str, example: &str| fields.span(field).ok_or_else(|| missing(field, example));
        let needed =
            |field: &str, example: &str| fields.node(field).ok_or_else(|| missing(field, example));
        Ok(match name {
            "kill" => Kind::Kill,
            "stop" | "pause" => Kind::Stop,
            "freeze" => Kind::Freeze,
            "power-loss" => Kind::PowerLoss,
            "silence" => Kind::Silence,
            "new-address" => Kind::NewAddress,
            "cut" => Kind::Cut(self.reach(fields)?),
            "flap" => {
                let (down, up) = (span("down", "down = \"2s\"")?, span("up", "up = \"3s\"")?);
                if down.saturating_add(up) < FLAP_MIN {
                    let wrong =
                        Wrong::at(node.place, "`down` and `up` must add up to at least 1ms");
                    return Err(wrong.hint("use kind = \"loss\" for faster flapping"));
                }
                Kind::Flap { reach: self.reach(fields)?, down, up }
            }
            "swizzle" => Kind::Swizzle {
                reach: self.reach(fields)?,
                pause: fields.span("pause").unwrap_or(SimDuration::from_secs(2)),
            },
            "partition" => Kind::Partition(match needed("shape", "shape = \"halves\"")?.text() {
                Some("one") => Shape::One,
                Some("bridge") => Shape::Bridge,
                Some("ring") => Shape::Ring,
                Some(_) | None => Shape::Halves,
            }),
            "loss" | "duplication" | "delay" | "throttle" => {
                Kind::Impair { reach: self.reach(fields)?, by: impairment(name, fields, &needed)? }
            }
            "message-late" | "message-lost" => {
                let message = needed("message", "message = \"HAServiceProtocol.monitorHealth\"")?;
                let nth = fields.node("nth").map(|_| fields.count_in("nth", 1, 1..=1_000_000));
                let more = fields.count_in("more", 0, 0..=1_000_000)?;
                if 0 < more {
                    needed("nth", "nth = 1")?;
                }
                let mishap = match name {
                    "message-late" => Mishap::Late(late_by(needed("by", "by = \"30s\"")?)?),
                    _ => Mishap::Reset,
                };
                Kind::Intercept {
                    message: message.text().unwrap_or_default().to_string(),
                    part: if fields.text("part") == Some("reply") {
                        Part::Reply
                    } else {
                        Part::Request
                    },
                    reach: self.reach(fields)?,
                    nth: nth.transpose()?,
                    more,
                    mishap,
                }
            }
            "cpu-slow" | "disk-slow" => {
                needed("times", "times = 10")?;
                let device = if name == "cpu-slow" { Device::Cpu } else { Device::Disk };
                Kind::Slow { device, times: fields.count_in("times", 1, 2..=TIMES_MAX)? }
            }
            "surge" => {
                needed("times", "times = 10")?;
                Kind::Surge { times: fields.count_in("times", 1, 2..=SURGE_MAX)? }
            }
            "disk-stall" => Kind::DiskStall,
            "disk-full" => Kind::DiskFull,
            "disk-lie" => Kind::DiskLie,
            "disk-wipe" => Kind::DiskWipe { files: self.part(fields)? },
            "disk-corrupt" => {
                Kind::DiskCorrupt { records: fields.count_in("records", 1, 1..=1_000_000)? }
            }
            "restart" => Kind::Restart {
                down: fields.span("down").unwrap_or(SimDuration::from_secs(5)),
                pause: fields.span("pause").unwrap_or(SimDuration::from_secs(30)),
            },
            "clock-jump" => {
                let by = needed("by", "by = \"-5s\"")?.text().unwrap_or_default();
                let size = parse_span(by.strip_prefix('-').unwrap_or(by), None).unwrap_or_default();
                let by_ns = i64::try_from(size.as_nanos()).unwrap_or(i64::MAX);
                Kind::ClockJump { by_ns: if by.starts_with('-') { -by_ns } else { by_ns } }
            }
            "clock-drift" => {
                let node = needed("ppm", "ppm = -200")?;
                let ppm = node.scalar().and_then(|text| text.parse::<i32>().ok());
                let sane = |ppm: &i32| *ppm != 0 && ppm.saturating_abs() <= DRIFT_PPM_MAX;
                let claim = || {
                    format!("expected a non-zero number from -{DRIFT_PPM_MAX} to {DRIFT_PPM_MAX}")
                };
                let ppm = ppm.filter(sane).ok_or_else(|| Wrong::at(node.place, claim()))?;
                Kind::ClockDrift { ppm }
            }
            "supervise" => Kind::Supervise,
            "typo" => self.typo(
                needed("key", "key = \"ha.zookeeper.session-timeout.ms\"")?,
                needed("value", "value = 1000")?,
            )?,
            "admin" => {
                let known = || {
                    self.words
                        .commands
                        .iter()
                        .map(|command| standard_name("commands", command.name))
                };
                let example =
                    || format!("expected one of: {}", known().collect::<Vec<_>>().join(", "));
                let command = fields.text("command");
                let command = command.ok_or_else(|| missing("command", &example()))?.to_string();
                let arguments = fields.items("arguments").iter().filter_map(Node::text);
                Kind::Admin { command, arguments: arguments.map(str::to_string).collect() }
            }
            "restore" => {
                if let Some(second) = fields.items("from").get(1) {
                    return Err(Wrong::at(
                        second.place,
                        "`restore` accepts only one process in `from`",
                    ));
                }
                Kind::Restore(match (fields.items("from").first(), fields.node("taken")) {
                    (Some(from), None) => Backup::Of(self.group(from)?),
                    (None, Some(_)) => Backup::Taken(fields.span("taken").unwrap_or_default()),
                    (None, None) => {
                        return Err(missing(
                            "from",
                            "from = \"snn1\", or taken = \"30s\" for the target's own backup",
                        ));
                    }
                    (Some(_), Some(taken)) => {
                        return Err(Wrong::at(
                            taken.place,
                            "set either `from` or `taken`, not both",
                        ));
                    }
                })
            }
            other => unreachable!("the shape lists the kinds, and {other} is none"),
        })
    }

    /// Files that can be lost alone.
    fn part(&self, fields: Fields<'_>) -> Result<Option<String>, Wrong> {
        let Some(node) = fields.node("files") else { return Ok(None) };
        let known: Vec<&str> = self.words.parts.iter().map(|part| part.files).collect();
        let named = node.text().filter(|files| known.contains(files));
        let wrong = || Wrong::at(node.place, "this kind of file cannot be wiped separately");
        named
            .map(|files| Some(files.to_string()))
            .ok_or_else(|| wrong().hint(format!("expected one of: {}", known.join(", "))))
    }

    fn reach(&self, fields: Fields<'_>) -> Result<Reach, Wrong> {
        let groups = |name: &str| {
            fields.items(name).iter().map(|node| self.group(node)).collect::<Result<Vec<_>, _>>()
        };
        let mut from = groups("from")?;
        match fields.node("from") {
            None => from.push(Group::Everything),
            Some(node) if from.is_empty() => {
                return Err(Wrong::at(node.place, "`from` is empty")
                    .hint("omit it to affect traffic with all other hosts"));
            }
            Some(_) => {}
        }
        let direction = match fields.text("direction") {
            Some("outgoing") => Direction::Outgoing,
            Some("incoming") => Direction::Incoming,
            Some(_) | None => Direction::Both,
        };
        Ok(Reach { from, except: groups("except")?, direction })
    }
}

/// What ails packets; `needed` finds a field or complains.
fn impairment<'a>(
    name: &str,
    fields: Fields<'a>,
    needed: &dyn Fn(&str, &str) -> Result<&'a Node, Wrong>,
) -> Result<Impairment, Wrong> {
    let share = || {
        let node = needed("share", "share = 0.1")?;
        match fields.fraction_ppm("share", 0)? {
            0 => Err(Wrong::at(node.place, "`share` must be greater than zero")),
            1_000_000 if name == "loss" => {
                Err(Wrong::at(node.place, "`loss` needs a `share` below 1")
                    .hint("use kind = \"network-partition\" to drop all packets"))
            }
            ppm => Ok(ppm),
        }
    };
    Ok(match name {
        "loss" => Impairment::Loss { ppm: share()? },
        "duplication" => Impairment::Duplication { ppm: share()? },
        "delay" => Impairment::Delay {
            by: late_by(needed("by", "by = \"200ms\"")?)?,
            jitter: fields.span("jitter").unwrap_or_default(),
        },
        _ => {
            let node = needed("bandwidth", "bandwidth = \"1m\"")?;
            match fields.bandwidth("bandwidth", 0)? {
                0 => return Err(Wrong::at(node.place, "`throttle` needs a finite `bandwidth`")),
                bytes_s => Impairment::Narrow { bytes_s },
            }
        }
    })
}

fn late_by(node: &Node) -> Result<SimDuration, Wrong> {
    let text = node.text().unwrap_or_default();
    parse_span(text, None).map_err(|_| Wrong::at(node.place, "a delay must not be negative"))
}
