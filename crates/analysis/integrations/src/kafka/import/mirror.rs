//! Reads the clusters and replication flows of `mm2.properties`, as `MirrorMakerConfig` does.

use hadr_import::formats::lines::Line;
use hadr_import::importer::cluster::{ImportedProcess, sanitize_name};
use hadr_import::inventory::Need;
use hadr_import::inventory::hosts::NAMES_MAX;
use hadr_import::{Draft, SourceFile, host_and_port, same_host};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_text::StaticPhrase;

use super::properties::{Properties, check_type, invalid};
use super::{BROKER, CONTROLLER, FACTOR, FAMILY, gaps};
use crate::hdfs::import::addresses::is_port;

const MIRROR: &str = "mirrormaker";
const POLICY: &str = "replication.policy.class";
/// The flows grow with the square of this.
const CLUSTERS_MAX: usize = 8;
/// The keys of the Connect worker, which takes them from its target cluster's settings.
const WORKER_KEYS: [&str; 2] = ["offset.flush.interval.ms", "scheduled.rebalance.max.delay.ms"];

struct Flow {
    source: String,
    target: String,
    place: SourcePos,
}

impl Flow {
    fn key(&self, name: &str) -> String {
        format!("{}->{}.{name}", self.source, self.target)
    }

    /// The keys in the file that set a key of the model, strongest first.
    fn spellings(&self, key: &str) -> Vec<String> {
        let Flow { source, target, .. } = self;
        if key.starts_with("consumer.") {
            vec![self.key(&format!("source.{key}")), format!("{source}.{key}"), self.key(key)]
        } else if let Some(name) = key.strip_prefix("producer.") {
            vec![self.key(&format!("producer.override.{name}")), format!("{target}.{key}")]
        } else if key.starts_with("offset.storage.") {
            vec![key.to_string(), format!("{target}.{key}")]
        } else if WORKER_KEYS.contains(&key) {
            vec![format!("{target}.{key}")]
        } else {
            vec![self.key(key), key.to_string()]
        }
    }

    fn setting<'a>(&self, file: &'a Properties, key: &str) -> Option<&'a Line> {
        self.spellings(key).iter().find_map(|spelling| file.get(spelling))
    }

    fn keeps_names(&self, file: &Properties) -> bool {
        self.setting(file, POLICY).is_some_and(|it| it.value.ends_with("IdentityReplicationPolicy"))
    }
}

fn aliases(file: &Properties) -> Result<Vec<&str>, SpannedError> {
    let line = file.get("clusters").ok_or_else(|| {
        SpannedError::at(file.start, "this file does not set clusters")
            .hint("pass the file of connect-mirror-maker.sh, which lists the clusters' aliases")
    })?;
    let mut aliases: Vec<&str> = Vec::new();
    for alias in line.value.split(',').map(str::trim).filter(|alias| !alias.is_empty()) {
        let is_name = alias.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
        if !aliases.contains(&alias) {
            aliases.push(alias);
        }
        if !is_name || CLUSTERS_MAX < aliases.len() {
            let hint = format!(
                "expected up to {CLUSTERS_MAX} aliases of letters, digits, '.', '_' and '-', \
                 separated by commas"
            );
            return Err(SpannedError::at(line.place, "clusters: cannot use this list").hint(hint));
        }
    }
    Ok(aliases)
}

fn enabled_flows(draft: &mut Draft<'_>, file: &Properties) -> Result<Vec<Flow>, SpannedError> {
    let (aliases, mut flows) = (aliases(file)?, Vec::<Flow>::new());
    for line in &file.lines {
        let ends = line.key.strip_suffix(".enabled").and_then(|pair| pair.split_once("->"));
        let Some((source, target)) = ends else { continue };
        if source == target || !aliases.contains(&source) || !aliases.contains(&target) {
            // Otherwise this is a setting of a flow, such as `A->B.emit.checkpoints.enabled`.
            let is_setting = |alias: &&str| target.starts_with(&format!("{alias}."));
            if !aliases.contains(&source) || !aliases.iter().any(is_setting) {
                draft.note(
                    line.place,
                    "MirrorMaker ignores this flow: it needs two aliases from clusters",
                );
            }
            continue;
        }
        if !["true", "false"].contains(&&*line.value.to_ascii_lowercase()) {
            return Err(invalid(line, "true or false"));
        }
        let flow = Flow { source: source.into(), target: target.into(), place: line.place };
        let mut reverse = flows.iter().filter(|it| it.source == target && it.target == source);
        if !line.value.eq_ignore_ascii_case("true") {
            continue;
        }
        if flow.keeps_names(file) && reverse.any(|other| other.keeps_names(file)) {
            let note = "this direction is not modelled: with IdentityReplicationPolicy, a topic \
                        that both flows select is copied back and forth without end";
            draft.cluster.note_unmodelled(line.place, note);
            crate::kafka::rules::mirrormaker::COPIES_BACK.report(&mut draft.cluster, line.place);
        } else {
            flows.push(flow);
        }
    }
    Ok(flows)
}

/// The distinct hosts in a cluster's `bootstrap.servers`, without placeholders.
fn bootstrap_hosts(
    draft: &Draft<'_>,
    file: &Properties,
    alias: &str,
    flow: SourcePos,
) -> Result<Vec<String>, SpannedError> {
    let key = format!("{alias}.bootstrap.servers");
    let line = file.get(&key).or(file.get("bootstrap.servers")).ok_or_else(|| {
        SpannedError::at(flow, format!("this flow is enabled, but {key} is not set"))
            .hint("add it, with the brokers of that cluster")
    })?;
    let mut hosts = Vec::new();
    for item in
        line.value.split(',').map(str::trim).filter(|it| !it.is_empty() && !it.contains("${"))
    {
        let (host, port) = host_and_port(item.split_once("://").map_or(item, |(_, rest)| rest));
        if !port.is_some_and(is_port) || NAMES_MAX <= hosts.len() {
            return Err(invalid(line, &format!("1 to {NAMES_MAX} HOST:PORT, separated by commas")));
        }
        let host = draft.table.host(host, line.place)?;
        if !hosts.contains(&host) && !["localhost", "127.0.0.1"].contains(&host.as_str()) {
            hosts.push(host);
        }
    }
    Ok(hosts)
}

/// The cluster that server files describe gets its alias. Every other one is assumed to be like it.
fn add_clusters(draft: &mut Draft<'_>, clusters: &[(&str, Vec<String>)], at: SourcePos) {
    let has_servers = draft.cluster.facts.expects(BROKER);
    let is_described = |host: &String| draft.cluster.hosts_of(BROKER).any(|it| same_host(it, host));
    let matched = clusters.iter().position(|(_, hosts)| hosts.iter().any(is_described));
    let described = has_servers.then(|| clusters[matched.unwrap_or(0)].0);
    if let Some(alias) = described {
        draft.cluster.facts.set_group(&[BROKER, CONTROLLER], &sanitize_name(alias));
        let note = format!(
            "assuming the server files describe {alias}, and that the other clusters have the same \
             settings and use KRaft"
        );
        draft.note(at, &note);
        // Without clients, the failures of a cluster that is only a target would seem harmless.
        draft.cluster.workload_groups.push((BROKER, sanitize_name(alias)));
    } else {
        let note = "assuming each cluster has at least 3 brokers with KRaft, 3 replicas and \
                    min.insync.replicas=2; pass one cluster's server.properties to change this";
        draft.note(at, note);
        draft.add_setting(FAMILY, FACTOR, "3", at);
        draft.add_setting(FAMILY, "min.insync.replicas", "2", at);
    }

    let (at_least, facts) = (draft.cluster.count(BROKER), &mut draft.cluster.facts);
    for (alias, hosts) in clusters.iter().filter(|(alias, _)| Some(*alias) != described) {
        let group = Some(sanitize_name(alias));
        let [brokers, controllers] =
            ["broker", "kraft"].map(|role| format!("{}-{role}", sanitize_name(alias)));
        for (number, host) in (1..).zip(hosts) {
            let name = Some(format!("{brokers}{number}"));
            facts.state(host, ImportedProcess { role: BROKER, name, group: group.clone() }, at);
            if has_servers {
                facts.doubt(
                    BROKER,
                    (host, at),
                    StaticPhrase::new(
                        "its settings are copied from another cluster",
                        "其配置照搬自另一个集群",
                    ),
                );
            }
        }
        let need = |role, gap, prefix| Need {
            group: group.clone(),
            prefix: Some(prefix),
            ..Need::new(role, gap, at)
        };
        facts.need(Need { at_least, ..need(BROKER, &gaps::BROKERS, brokers) });
        facts.need(need(CONTROLLER, &gaps::CONTROLLERS, controllers));
    }
}

/// Adds a flow's worker, and returns its settings.
fn add_flow(
    draft: &mut Draft<'_>,
    file: &Properties,
    flow: &Flow,
) -> Result<Vec<Line>, SpannedError> {
    let name = format!("mirror{}", draft.cluster.count(MIRROR) + 1);
    let (host, group) = (format!("unknown-{name}"), Some(sanitize_name(&flow.target)));
    let worker = ImportedProcess { role: MIRROR, name: Some(name.clone()), group };
    draft.cluster.facts.state_unnamed(&host, worker, flow.place);
    draft.cluster.facts.doubt(
        MIRROR,
        (&host, flow.place),
        StaticPhrase::new(
            "no file lists MirrorMaker's workers",
            "没有文件列出 MirrorMaker 的工作进程",
        ),
    );
    let source = sanitize_name(&flow.source);
    if !draft.cluster.workload_groups.contains(&(BROKER, source.clone())) {
        draft.cluster.workload_groups.push((BROKER, source.clone()));
    }

    let mut lines = vec![Line::new("hadr.mirrormaker.source", source, flow.place)];
    for (key, spec) in draft.vocabulary.keys_of(MIRROR) {
        let Some(line) = flow.setting(file, key).filter(|_| !key.starts_with("hadr.")) else {
            continue;
        };
        // With -1, Kafka takes the brokers' default. A config provider resolves a variable.
        let is_open = line.value == "-1" || line.value.contains("${");
        if is_open && key.ends_with("replication.factor") && spec.check(&line.value).is_err() {
            draft.note(line.place, &format!("cannot use this value; assuming the default {key}"));
            continue;
        }
        check_type(line, spec)?;
        if spec.check(&line.value).is_ok() {
            lines.push(Line::new(key, &line.value, line.place));
        } else if key == POLICY {
            let note = "a custom replication policy is not modelled; assuming the default one";
            draft.cluster.note_unmodelled(line.place, note);
        } else if key.ends_with(".interval.seconds") && line.value.starts_with('-') {
            // A negative interval turns the periodic task off.
            lines.retain(|known| known.key != key.replace("interval.seconds", "enabled"));
            lines.push(Line::new(key.replace("interval.seconds", "enabled"), "false", line.place));
        } else {
            return Err(invalid(line, spec.expected()));
        }
    }
    for filter in ["topics", "topics.exclude", "groups", "groups.exclude"] {
        // An empty list of topics or groups selects nothing.
        let written = |key: &String| file.lines.iter().find(|line| line.key == *key);
        let line = flow.spellings(filter).iter().find_map(written);
        let is_all =
            |line: &&Line| line.value == if filter.ends_with("exclude") { "" } else { ".*" };
        if let Some(line) = line.filter(|line| !is_all(line)) {
            let note = format!("{filter} is not modelled; assuming the flow covers the workload");
            draft.cluster.note_unmodelled(line.place, &note);
        }
    }
    Ok(lines.into_iter().map(|line| Line { only: Some(name.clone()), ..line }).collect())
}

pub(super) fn add_mirrors(draft: &mut Draft<'_>, file: &SourceFile) -> Result<(), SpannedError> {
    let file = Properties::read(draft, MIRROR, file)?;
    let is_sample =
        file.get("A.bootstrap.servers").is_some_and(|it| it.value.starts_with("A_host1:"));
    if is_sample && 0 < draft.cluster.count(BROKER) {
        draft.note(file.start, "skipped as Kafka's sample of a MirrorMaker configuration");
        return Ok(());
    }
    let flows = enabled_flows(draft, &file)?;
    if flows.is_empty() && draft.cluster.facts.is_empty() {
        return Err(SpannedError::at(file.start, "this file enables no replication flow")
            .hint("add SOURCE->TARGET.enabled = true, with two aliases from clusters"));
    }
    if flows.is_empty() {
        draft.note(file.start, "skipped, since it enables no replication flow");
        return Ok(());
    }

    let mut clusters: Vec<(&str, Vec<String>)> = Vec::new();
    for flow in &flows {
        for alias in [&flow.source, &flow.target] {
            if clusters.iter().all(|(known, _)| known != alias) {
                clusters.push((alias, bootstrap_hosts(draft, &file, alias, flow.place)?));
            }
        }
    }
    add_clusters(draft, &clusters, flows[0].place);
    let mut lines = Vec::new();
    for flow in &flows {
        lines.extend(add_flow(draft, &file, flow)?);
    }

    let modelled = draft.vocabulary.keys_of(MIRROR);
    let applied = Vec::from_iter(lines.iter().map(|line| line.place));
    for line in file.lines.iter().filter(|line| !applied.contains(&line.place)) {
        let mut line = line.clone();
        line.used = ["clusters", "connectCluster"].contains(&&*line.key)
            || line.key.starts_with("connectors-differ.")
            || line.key.ends_with("bootstrap.servers");
        if modelled.contains_key(line.key.as_str()) {
            if flows.iter().all(|flow| !flow.spellings(&line.key).contains(&line.key)) {
                draft.note(
                    line.place,
                    &format!(
                        "MirrorMaker ignores {} without a cluster's alias before it",
                        line.key
                    ),
                );
            }
            line.key = format!("(without effect) {}", line.key);
        }
        lines.push(line);
    }
    draft.settings.push((MIRROR, lines));
    Ok(())
}
