//! Reads an estate file. docs/reference/estates.md describes the format.

use std::collections::BTreeSet;

use hadr_campaign::assessment::ClassTargets;
use hadr_campaign::recovery::FailureClass;
use hadr_core::engine::time::SimDuration;
use hadr_scenario::Diagnostic;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::syntax::diagnostic::{Sources, SpannedError};
use hadr_scenario::syntax::plain_text::check_text;
use hadr_scenario::syntax::tree::{Node, Value, read_toml};

use super::fields::{self, Fields, Read, duration, expected, flag, items, quantity};
use super::{
    Application, Configuration, Estate, ExistingLink, Measure, Options, Site, Target, Targets,
    notation, other_format_error, units,
};
use crate::Protection;
use crate::arithmetic::FIRST_COPY;
use crate::design::{Operators, REGION_KM, System, Systems};

const SITES_MAX: usize = 6;
pub const APPLICATIONS_MAX: usize = 50;

const WITNESS_KM: u64 = 500;
/// A day's writes arrive within eight hours, as the costs of `hadr compare` assume.
const PEAK_FACTOR: f64 = 3.0;
const DETECT_CORRUPTION: SimDuration = SimDuration::from_secs(3 * 86_400);
/// A run waits this long for operators.
const OPERATOR_TIME_MAX: SimDuration = SimDuration::from_secs(4 * 3_600);

/// The fields that belong above the first table.
const OPTIONS: [&str; 10] = [
    "prices",
    "config",
    "kerberos",
    "allow_divergence",
    "peak_factor",
    "restore_bandwidth",
    "first_copy",
    "witness_distance",
    "synchronous_distance",
    "immutability_surcharge",
];
/// The fields of an application that may also stand there, as its default.
const DEFAULTS: [&str; 3] = ["storage_factor", "capacity_after_failover", "retention"];
const TABLES: [&str; 5] = ["site", "application", "link", "operators", "recovery"];
const APPLICATION: [&str; 9] = [
    "name",
    "uses",
    "data",
    "daily_change",
    "rto",
    "rpo",
    "write_latency",
    "targets",
    "protection",
];

/// A path in the estate file, and the place to report a problem with it.
#[derive(Clone, Debug)]
pub struct Reference {
    pub path: String,
    location: Diagnostic,
}

impl Reference {
    pub fn error(&self, claim: String) -> Diagnostic {
        Diagnostic { claim, ..self.location.clone() }
    }
}

/// An estate as its file states it, before the files that it names are read.
#[derive(Clone, Debug)]
pub struct EstateFile {
    pub prices: Option<Reference>,
    pub config: Option<Reference>,
    /// `file:line: message` for each quantity that may have been meant differently.
    pub warnings: Vec<String>,
    sites: Vec<Site>,
    applications: Vec<Application>,
    options: Options,
    has_kerberos: Option<bool>,
    restore_gbit_s: Option<f64>,
    provision: Option<SimDuration>,
    rebuild_site: Option<SimDuration>,
}

impl EstateFile {
    /// # Errors
    /// Returns the first mistake, with its line.
    pub fn read(path: &str, text: &str) -> Result<EstateFile, Diagnostic> {
        let mut sources = Sources::default();
        let root = read_toml(sources.add(path, text), text).map_err(|error| {
            other_format_error(path, text).unwrap_or_else(|| sources.diagnostic(error))
        })?;
        let file = check_text(&root).and_then(|()| estate(&root, &sources));
        file.map_err(|error| sources.diagnostic(error))
    }

    /// The names of the applications' scenario files, without their extension.
    pub fn scenario_stems(&self) -> impl Iterator<Item = &str> {
        self.applications.iter().map(|application| application.file_stem.as_str())
    }

    /// The file's own values take precedence over `prices` and `configuration`.
    pub fn complete(self, mut prices: PriceList, mut configuration: Configuration) -> Estate {
        prices.data.restore_gbit_s = self.restore_gbit_s.or(prices.data.restore_gbit_s);
        prices.recovery.provision = self.provision.unwrap_or(prices.recovery.provision);
        prices.recovery.rebuild_site = self.rebuild_site.unwrap_or(prices.recovery.rebuild_site);
        configuration.has_kerberos = self.has_kerberos.unwrap_or(configuration.has_kerberos);
        let EstateFile { sites, applications, options, .. } = self;
        Estate { sites, applications, prices, options, configuration }
    }
}

fn estate(root: &Node, sources: &Sources) -> Read<EstateFile> {
    if let Some(node) = ["topology", "include", "fault"].iter().find_map(|name| root.get(name)) {
        let error = SpannedError::at(node.place, "this is a scenario, not an estate");
        return Err(error.hint("pass it to `hadr compare`, or start with `hadr init --estate`"));
    }
    let top = Fields::new(root, "an estate", &[&TABLES[..], &OPTIONS, &DEFAULTS].concat())?;
    let reference = |node: &Node| {
        let location = sources.diagnostic(SpannedError::at(node.place, ""));
        Ok(Reference { path: fields::text(node)?.to_owned(), location })
    };
    let recovery = top.optional("recovery", |node| {
        table(node, "[recovery]", &["provision", "rebuild_site", "detect_corruption"])
    })?;
    let lead_time = |name| recovery.map_or(Ok(None), |table| table.optional(name, duration));

    Ok(EstateFile {
        sites: sites(top)?,
        applications: applications(top, sources)?,
        prices: top.optional("prices", reference)?,
        config: top.optional("config", reference)?,
        warnings: warnings(root, sources),
        has_kerberos: top.optional("kerberos", flag)?,
        restore_gbit_s: top.optional("restore_bandwidth", fields::rate_gbit_s)?,
        provision: lead_time("provision")?,
        rebuild_site: lead_time("rebuild_site")?,
        options: Options {
            allows_divergence: top.optional("allow_divergence", flag)?.unwrap_or(false),
            peak_factor: top
                .optional("peak_factor", |node| fields::factor(node, 24.0))?
                .unwrap_or(PEAK_FACTOR),
            witness_km: top.optional("witness_distance", witness_km)?.unwrap_or(WITNESS_KM),
            synchronous_km: top
                .optional("synchronous_distance", fields::distance_km)?
                .unwrap_or(u64::MAX),
            immutability_surcharge: top
                .optional("immutability_surcharge", |node| fields::share(node, 0.0))?
                .unwrap_or(0.0),
            detect_corruption: lead_time("detect_corruption")?.unwrap_or(DETECT_CORRUPTION),
            operators: top.optional("operators", operators)?.unwrap_or_default(),
        },
    })
}

/// Ambiguous quantities are not refused, because a file that a release accepted must remain valid.
fn warnings(root: &Node, sources: &Sources) -> Vec<String> {
    /// The fields with names and paths, which may look like quantities.
    const FREE_TEXT: [&str; 4] = ["name", "to", "prices", "config"];
    let mut found = Vec::new();
    let mut pending = vec![root];
    while let Some(node) = pending.pop() {
        match &node.value {
            Value::Text(text) => found.extend(notation::ambiguity(text).map(|it| (node.place, it))),
            Value::List(items) => pending.extend(items),
            Value::Table(fields) => {
                let others = fields.iter().filter(|(name, _)| !FREE_TEXT.contains(&name.as_str()));
                pending.extend(others.map(|(_, entry)| &entry.node));
            }
            Value::Number(_) | Value::Flag(_) => {}
        }
    }
    found.sort();
    Vec::from_iter(found.into_iter().map(|(place, message)| {
        format!("{}:{}: {message}", sources.name(place.source), sources.line_and_column(place).0)
    }))
}

/// A table below the top level. TOML adds a line at the end of a file to its last table.
fn table<'a>(node: &'a Node, what: &'a str, known: &[&str]) -> Read<Fields<'a>> {
    let mut misplaced = OPTIONS.iter().chain(&DEFAULTS).filter(|name| !known.contains(name));
    match misplaced.find_map(|name| Some((name, node.table()?.get(*name)?.place))) {
        Some((name, place)) => {
            let message = format!("`{name}` applies to the whole estate, but is in {what}");
            Err(SpannedError::at(place, message).hint("move it above the first table"))
        }
        None => Fields::new(node, what, known),
    }
}

fn witness_km(node: &Node) -> Read<u64> {
    let what = format!("more than {REGION_KM} km, because the witness is in a third region");
    Some(fields::distance_km(node)?).filter(|km| REGION_KM < *km).ok_or_else(|| SpannedError {
        hint: node.text().and_then(notation::ambiguity),
        ..expected(node, &what)
    })
}

fn operators(node: &Node) -> Read<Operators> {
    let table = table(node, "[operators]", &["response", "decision", "step", "restart_clients"])?;
    let time = |name, default| {
        let read = |node| match duration(node)? {
            time if time <= OPERATOR_TIME_MAX && time.as_millis() % 1_000 == 0 => Ok(time),
            _ => Err(expected(node, "whole seconds, and at most 4 h")),
        };
        Ok(table.optional(name, read)?.unwrap_or(default))
    };
    let default = Operators::default();
    Ok(Operators {
        response: time("response", default.response)?,
        decision: time("decision", default.decision)?,
        step: time("step", default.step)?,
        restart_clients: time("restart_clients", default.restart_clients)?,
    })
}

fn unique_name<'a>(table: Fields<'_>, mut taken: impl Iterator<Item = &'a String>) -> Read<String> {
    table.required("name", "\"a name\"", |node| {
        let name = fields::name(node)?;
        match taken.any(|other| *other == name) {
            true => Err(SpannedError::at(node.place, format!("the name {name:?} is used twice"))
                .hint("rename or remove one")),
            false => Ok(name),
        }
    })
}

fn missing(top: Fields<'_>, name: &str) -> SpannedError {
    SpannedError::at(top.node.place, format!("the estate has no [[{name}]]"))
        .hint("`hadr init --estate` writes an example")
}

fn sites(top: Fields<'_>) -> Read<Vec<Site>> {
    let mut sites: Vec<Site> = Vec::new();
    for node in top.tables("site", SITES_MAX)? {
        let table = table(node, "[[site]]", &["name", "distance"])?;
        let name = unique_name(table, sites.iter().map(|site| &site.name))?;
        let km = match node.get("distance") {
            _ if !sites.is_empty() => {
                table.required("distance", "\"600 km\"", fields::distance_km)?
            }
            Some(own) if 0 < fields::distance_km(own)? => {
                let message = "the first site is production, from which distances are measured";
                return Err(SpannedError::at(own.place, message).hint("remove its distance"));
            }
            Some(_) | None => 0,
        };
        sites.push(Site { name, km, link: None });
    }
    let Some((_, candidates)) = sites.split_first_mut() else { return Err(missing(top, "site")) };

    for node in top.tables("link", SITES_MAX)? {
        let table = table(node, "[[link]]", &["to", "bandwidth", "upgradable"])?;
        let to = table.required("to", "\"the other site\"", Ok)?;
        let name = fields::text(to)?;
        let Some(at) = candidates.iter().position(|site| site.name == name) else {
            let known = candidates.iter().map(|site| site.name.as_str());
            return Err(SpannedError::unknown(to.place, "candidate site", name, known));
        };
        let link = ExistingLink {
            gbit_s: table.required("bandwidth", "\"10 Gbit/s\"", fields::rate_gbit_s)?,
            is_upgradable: table.optional("upgradable", flag)?.unwrap_or(true),
        };
        if candidates[at].link.replace(link).is_some() {
            let error = SpannedError::at(to.place, format!("there are two links to {name:?}"));
            return Err(error.hint("state one, with the sum of their bandwidths"));
        }
    }
    candidates.sort_by_key(|site| (site.km, site.name.clone()));
    Ok(sites)
}

fn applications(top: Fields<'_>, sources: &Sources) -> Read<Vec<Application>> {
    let mut all: Vec<Application> = Vec::new();
    for node in top.tables("application", APPLICATIONS_MAX)? {
        let own = table(node, "[[application]]", &[&APPLICATION[..], &DEFAULTS].concat())?;
        let name = unique_name(own, all.iter().map(|application| &application.name))?;
        all.push(application(own, top, name, sources.line_and_column(node.place).0)?);
    }
    all.sort_by_key(|it| (it.targets.limit(Measure::Rto, FailureClass::Site), it.name.clone()));
    let mut stems = BTreeSet::new();
    all.iter_mut().for_each(|it| it.file_stem = file_stem(&it.name, &mut stems));
    if all.is_empty() { Err(missing(top, "application")) } else { Ok(all) }
}

/// A name that is safe in any file system, and differs from those `taken` even without case.
fn file_stem(name: &str, taken: &mut BTreeSet<String>) -> String {
    let lower = name.to_lowercase();
    let words =
        lower.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty());
    let stem = Some(Vec::from_iter(words).join("-")).filter(|stem| !stem.is_empty());
    let stem = match stem {
        None => "application".to_owned(),
        Some(stem) if is_windows_device(&stem) => format!("{stem}-application"),
        Some(stem) => stem,
    };
    let (mut unique, mut number) = (stem.clone(), 1);
    while !taken.insert(unique.clone()) {
        number += 1;
        unique = format!("{stem}-{number}");
    }
    unique
}

/// Whether Windows reserves this lower-case name for a device, whatever extension follows it.
fn is_windows_device(stem: &str) -> bool {
    let port = stem.strip_prefix("com").or_else(|| stem.strip_prefix("lpt"));
    let is_port =
        port.is_some_and(|number| number.chars().count() == 1 && "0123456789¹²³".contains(number));
    is_port || ["con", "prn", "aux", "nul"].contains(&stem)
}

fn application(own: Fields<'_>, top: Fields<'_>, name: String, line: usize) -> Read<Application> {
    let systems = own.required("uses", "[\"hdfs\"]", systems)?;
    let data_tb = own.required("data", "\"40 TB\"", |node| {
        let what = "a size from 1 GB to 300 PB with its unit, such as \"40 TB\"";
        quantity(node, units::size_tb, 1e-3..=3e5, what)
    })?;
    let daily_change_tb = own.required("daily_change", "\"1 TB\"", |node| {
        let parse = |text: &str| {
            let text = text.trim().trim_end_matches("/day").trim_end_matches("/d");
            let share = units::percentage(text).map(|share| share * data_tb);
            units::size_tb(text).or(share).or((text == "0").then_some(0.0))
        };
        let what = "up to 100 PB with its unit, such as \"1 TB\", or a share such as \"2%\"";
        quantity(node, parse, 0.0..=1e5, what)
    })?;

    // Only HDFS has erasure coding.
    let is_in_hdfs = systems.has_namenodes() && !systems.has(System::Kudu);
    let storage_factor =
        |table: Fields<'_>| table.optional("storage_factor", |it| fields::factor(it, 16.0));
    let capacity =
        |table: Fields<'_>| table.optional("capacity_after_failover", |it| fields::share(it, 1.0));
    let retention = |table: Fields<'_>| table.optional("retention", duration);
    Ok(Application {
        name,
        file_stem: String::new(),
        line,
        systems,
        data_tb,
        daily_change_tb,
        storage_factor: storage_factor(own)?.or(storage_factor(top)?.filter(|_| is_in_hdfs)),
        capacity_after_failover: capacity(own)?.or(capacity(top)?).unwrap_or(1.0),
        retention: retention(own)?.or(retention(top)?).unwrap_or_default(),
        protections: own.optional("protection", protections)?.unwrap_or(Protection::ALL.into()),
        targets: targets(own, top)?,
    })
}

fn systems(node: &Node) -> Read<Systems> {
    let mut found = Vec::new();
    for item in items(node) {
        let name = fields::text(item)?.to_lowercase();
        let unknown =
            || SpannedError::unknown(item.place, "system", &name, System::ALL.map(|it| it.1));
        match (System::ALL.iter().find(|(_, known, _)| *known == name), &*name) {
            (Some((system, ..)), _) => found.push(*system),
            // It follows from the systems that need it.
            (None, "zookeeper") => {}
            (None, "kerberos") => {
                return Err(unknown().hint("set kerberos = true above the first table"));
            }
            (None, "spark" | "mapreduce" | "tez" | "flink") => {
                return Err(unknown().hint("name what it runs on and reads, such as \"yarn\""));
            }
            (None, _) => return Err(unknown()),
        }
    }
    let names = System::ALL.map(|(_, name, _)| name).join(", ");
    let systems = Some(Systems::from_iter(found)).filter(|systems| !systems.is_empty());
    systems.ok_or_else(|| expected(node, &format!("at least one of {names}")))
}

fn protections(node: &Node) -> Read<Vec<Protection>> {
    let names = Protection::ALL.map(Protection::name);
    if items(node).is_empty() {
        return Err(expected(node, &format!("at least one of {}", names.join(", "))));
    }
    let read = |item: &Node| {
        let name = fields::text(item)?;
        let found = Protection::ALL.into_iter().find(|known| known.name() == name);
        found.ok_or_else(|| SpannedError::unknown(item.place, "protection", name, names))
    };
    items(node).iter().map(read).collect()
}

/// `None` for no limit.
fn limit(node: &Node) -> Read<Option<SimDuration>> {
    match node.text() {
        Some("any") => Ok(None),
        _ => duration(node).map(Some).map_err(|error| {
            let advice = "write \"0\" to allow nothing, or \"any\" to set no limit";
            // A hint about the notation is more specific.
            if error.hint.is_some() { error } else { error.hint(advice) }
        }),
    }
}

/// `None` for no limit.
fn first_copy(node: &Node) -> Read<Option<SimDuration>> {
    // No bandwidth is enough for a limit of 0.
    let time = limit(node).ok().filter(|time| *time != Some(SimDuration::ZERO));
    let what = "a duration above 0 and up to ten years, such as \"90d\", or \"any\" for no limit";
    time.ok_or_else(|| expected(node, what))
}

fn targets(application: Fields<'_>, top: Fields<'_>) -> Read<Targets> {
    const MEASURES: [(Measure, &str); 2] = [(Measure::Rto, "rto"), (Measure::Rpo, "rpo")];
    let names = Vec::from_iter(ClassTargets::CLASSES.iter().map(|class| class.name()));
    let by_class = application.optional("targets", |node| table(node, "`targets`", &names))?;

    let mut targets = Targets::default();
    for (measure, name) in MEASURES {
        let general = application.required(name, "\"4h\", or \"any\" for no limit", limit)?;
        for class in ClassTargets::CLASSES {
            let own = match by_class.and_then(|table| table.node.get(class.name())) {
                None => None,
                Some(node) if node.text() == Some("any") => Some(None),
                Some(node) if node.table().is_none() => {
                    return Err(expected(node, "{ rto = \"4h\", rpo = \"1h\" }, or \"any\""));
                }
                Some(node) => table(node, "a target", &["rto", "rpo"])?.optional(name, limit)?,
            };
            targets.set(Target::of(measure, *class), own.unwrap_or(general));
        }
    }
    targets.set(Target::WRITE_LATENCY, application.optional("write_latency", limit)?.flatten());
    let first_copy = top.optional("first_copy", first_copy)?;
    targets.set(Target::FIRST_COPY, first_copy.unwrap_or(Some(FIRST_COPY)));
    Ok(targets)
}
