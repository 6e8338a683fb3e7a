//! Turns the fixes of findings and the tuning table into edits of the user's files.

use hadr_check::{CheckReport, Design, Finding, Origin, Severity};
use hadr_core::engine::config::parse_duration;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::reader::settings::find;
use hadr_scenario::redact::redact_setting;
use hadr_scenario::serialize::text;
use serde::Serialize;

use super::tuning::{ATTEMPTS, SSH_TIMEOUT, Tuning, tunings};

const METHODS: &str = "dfs.ha.fencing.methods";
const NO_OP_FENCING: &str = "shell(/bin/true) fences nothing. The JournalNodes reject the old \
    active's writes, but it can serve stale reads; a script that cuts its power prevents those";
const SSH_ONLY: &str = "sshfence needs your own SSH key, and cannot fence a host that is down; add \
    a script that cuts the host's power as a second method";
const SSH_KEY: &str = "use the path of a private RSA key that can log in to every NameNode host";

/// A new value for one key.
#[derive(Clone, Serialize)]
pub(crate) struct Edit {
    /// The standard name of the file that takes it.
    pub(crate) file: &'static str,
    /// Spelt as in the user's file.
    pub(crate) key: String,
    /// Without secrets.
    pub(crate) from: String,
    pub(crate) to: String,
    /// The `file:line` of the value to replace.
    pub(crate) replaces: Option<String>,
    /// The equivalent `--set` overrides.
    pub(crate) sets: Vec<String>,
}

/// Edits that are made together.
#[derive(Clone, Serialize)]
pub(crate) struct Change {
    pub(crate) edits: Vec<Edit>,
    pub(crate) effect: String,
    pub(crate) caution: Option<&'static str>,
    /// The ID of the critical finding that it fixes. Such a change is kept whatever its RTO.
    pub(crate) fixes: Option<&'static str>,
    /// The role whose failure it concerns, or `None` for any.
    #[serde(skip)]
    pub(super) role: Option<&'static str>,
}

pub(super) fn overrides(changes: &[Change]) -> Vec<String> {
    changes.iter().flat_map(|change| &change.edits).flat_map(|edit| edit.sets.clone()).collect()
}

/// The changes to search. A later one overrides an earlier one.
pub(super) fn candidates(
    design: &Design<'_>,
    risks: &CheckReport,
    may_be_tight: bool,
) -> Vec<Change> {
    let mut changes = Vec::from_iter(risks.findings.iter().filter_map(|risk| fix(design, risk)));
    let is_unfenced = risks.findings.iter().any(|one| one.rule.id.ends_with("directory-unfenced"));
    // More frequent failovers would corrupt an unfenced edits directory more often.
    let may_fail_over = !is_unfenced && design.of_role("zkfc").next().is_some();
    let tunings = tunings().filter(|tuning| tuning.role != "namenode" || may_fail_over);
    for is_tight in [false, true].into_iter().filter(|is_tight| may_be_tight || !is_tight) {
        for change in tunings.clone().filter_map(|tuning| tuned(design, tuning, is_tight)) {
            let sets = overrides(std::slice::from_ref(&change));
            if !sets.iter().all(|set| overrides(&changes).contains(set)) {
                changes.push(change);
            }
        }
    }
    changes
}

fn tuned(design: &Design<'_>, tuning: &Tuning, is_tight: bool) -> Option<Change> {
    let mut edits: Vec<Edit> = Vec::new();
    for &(key, usual, tight) in tuning.keys {
        let to = if is_tight { tight } else { usual };
        let is_for_clients = key.contains("client.");
        let mut rows = design.words.sections.iter().flat_map(|section| section.keys);
        let span = parse_duration(to, Some(rows.find(|row| row.name() == key)?.unit())).ok();
        for process in design.of_role(tuning.role).take(16) {
            let value = |key| match tuning.role {
                "namenode" => design.zkfc_value(process, key),
                "kafka-broker" if !key.contains("session") => design
                    .effective_value(design.of_role("kafka-client").next().unwrap_or(process), key),
                "impalad" => design
                    .effective_value(design.of_role("statestored").next().unwrap_or(process), key),
                _ => design.effective_value(process, key),
            };
            let now = value(key);
            let helps = match (now.text.parse::<u64>(), to.parse::<u64>(), now.span.zip(span)) {
                _ if design.origin == Origin::Client && !is_for_clients => false,
                _ if key == SSH_TIMEOUT && !value(METHODS).text.contains("sshfence") => false,
                (Ok(old), Ok(new), _) if key == ATTEMPTS => old < new && !edits.is_empty(),
                (.., Some((old, new))) => new < old || old.is_zero() && is_for_clients,
                (Ok(old), Ok(new), None) => new < old,
                _ => now.text != to,
            };
            let edit = edit(design, &now, to).filter(|_| helps);
            edits.extend(edit.filter(|edit| edits.iter().all(|known| known.key != edit.key)));
        }
    }
    let Tuning { role, effect, caution, .. } = *tuning;
    let (effect, caution, role) = (effect.to_string(), Some(caution), Some(role));
    (!edits.is_empty()).then_some(Change { edits, effect, caution, fixes: None, role })
}

/// The fix of a finding, if a simulation confirmed it and it can be pasted as it is.
fn fix(design: &Design<'_>, finding: &Finding) -> Option<Change> {
    let reproduction = finding.proof.as_ref().and(finding.drill.as_ref())?;
    let sets = reproduction.advice.as_ref().filter(|_| reproduction.control.is_none())?;
    let (mut edits, mut caution) = (Vec::new(), None);
    for set in sets.iter().filter(|set| !set.starts_with("run.") && !set.starts_with("override.")) {
        let (path, value) = set.strip_prefix("config.")?.split_once('=')?;
        let (section, key) = path.split_once('.')?;
        let to = serde_json::from_str::<String>(value).unwrap_or_else(|_| value.to_string());
        // A JDBC URL may hold credentials, and a script has yet to be written.
        if key.starts_with("hadr.") || key.ends_with("ConnectionURL") || to.contains("/path/to") {
            return None;
        }
        if to.contains("shell(/bin/true)") {
            if design.of_role("filer").next().is_some() {
                return None;
            }
            caution = Some(NO_OP_FENCING);
        } else if to == "sshfence" {
            caution = Some(SSH_ONLY);
        } else if key.ends_with("private-key-files") {
            caution = caution.or(Some(SSH_KEY));
        }
        let family = design.words.section(section)?.family;
        let row = find(&design.words.keys_of(family), key)?;
        let layer = design.scenario.settings.families.get(family)?;
        let profile = layer.profile.or(design.words.profiles_of(family).first().copied())?;
        let written = layer.keys.get(&row.name).cloned();
        let stock = written.is_none();
        let text = written.unwrap_or_else(|| row.key.stock_text(profile));
        edits.push(edit(design, &EffectiveValue { name: row.name, text, stock, span: None }, &to)?);
    }
    let is_critical = finding.rule.severity == Severity::Lethal;
    let is_tuned = |edit: &Edit| {
        tunings().flat_map(|tuning| tuning.keys).any(|(key, ..)| edit.key.contains(key))
    };
    let effect = format!("fixes the risk that {}", finding.rule.title);
    let fixes = is_critical.then_some(finding.rule.id);
    let is_useful = edits.iter().any(|edit| is_critical || !is_tuned(edit));
    is_useful.then_some(Change { edits, effect, caution, fixes, role: None })
}

fn edit(design: &Design<'_>, now: &EffectiveValue, to: &str) -> Option<Edit> {
    let section = design.words.sections.iter().find(|section| {
        find(&section.keys.iter().map(|key| (key.name(), *key)).collect(), &now.name).is_some()
    })?;
    let source = design.source_of(now).filter(|setting| !setting.is_from_cli());
    let is_in = |file| source.is_some_and(|setting| setting.at.file.ends_with(file));
    let file = match section.family {
        "hadoop" if section.name == "yarn" || is_in("yarn-site.xml") => "yarn-site.xml",
        "hadoop" if is_in("core-site.xml") => "core-site.xml",
        "hadoop" if is_in("hdfs-site.xml") || now.name.starts_with("dfs.") => "hdfs-site.xml",
        "hadoop" => "core-site.xml",
        "hbase" => "hbase-site.xml",
        "zookeeper" => "zoo.cfg",
        "kafka" => "server.properties",
        "kafka-client" => "producer.properties",
        "elasticsearch" if now.name.starts_with("cluster.") => "elasticsearch.yml",
        "hive" => "hive-site.xml",
        "krb5" => "krb5.conf",
        "impala" => "impala.flags",
        _ => return None,
    };
    let set = format!("config.{}.{}={}", section.name, now.name, text(to));
    let overruling = design.scenario.settings.overruling(&set);
    let mut sets = Vec::from_iter(overruling.map(|path| format!("{path}={}", text(to))));
    sets.insert(0, set);
    Some(Edit {
        file,
        key: design.name_of(now),
        from: redact_setting(&now.name, now.text.trim()),
        to: to.to_string(),
        replaces: source.map(|setting| format!("{}:{}", setting.at.file, setting.at.line)),
        sets,
    })
}
