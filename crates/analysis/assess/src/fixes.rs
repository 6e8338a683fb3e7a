//! Turns the fixes of findings into changes that can be pasted.

use hadr_check::overrides::{as_config, is_in};
use hadr_check::{Design, Finding, Reproduction, Severity};
use hadr_integrations::config_files::FILES;
use hadr_integrations::kafka::{KAFKA_SERVER, advised_factor};
use hadr_integrations::sole_servers;
use hadr_integrations::tuning::tunings;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::reader::settings::find;
use hadr_scenario::redact::redact_setting;
use hadr_scenario::{Override, RawSetting};
use hadr_text::StaticPhrase;

use super::changes::{Change, Edit, edit};

const NO_OP_FENCING: StaticPhrase = StaticPhrase::new(
    "shell(/bin/true) fences nothing. The JournalNodes reject the old \
    active's writes, but it can serve stale reads; a script that cuts its power prevents those",
    "shell(/bin/true) 不做任何隔离。JournalNode 会拒绝旧主节点的写入，但它仍可能返回过期数据；\
     切断其电源的脚本可以避免这一点",
);
const SSH_ONLY: StaticPhrase = StaticPhrase::new(
    "sshfence needs your own SSH key, and cannot fence a host that is down; add \
    a script that cuts the host's power as a second method",
    "sshfence 需要你自己的 SSH 密钥，且无法隔离已停机的主机；\
     请添加切断主机电源的脚本作为第二种方法",
);
const SSH_KEY: StaticPhrase = StaticPhrase::new(
    "use the path of a private RSA key that can log in to every NameNode host",
    "请填写能登录每台 NameNode 主机的 RSA 私钥的路径",
);

const MIN_ISR: &str = "min.insync.replicas";
const OFFSETS_FACTOR: &str = "offsets.topic.replication.factor";
const INTERNAL_TOPICS: [&str; 2] = [OFFSETS_FACTOR, "transaction.state.log.replication.factor"];
const REPLICAS: usize = 3;

/// The fix of a finding, if it can be pasted as it is. One that is critical, or that `is_cause` of
/// one of the worst failures, needs no simulation of its own.
pub(crate) fn fix(design: &Design<'_>, finding: &Finding, is_cause: bool) -> Option<Change> {
    let is_urgent = is_cause || finding.rule.severity == Severity::Critical;
    let simulated = finding.drill.as_ref().filter(|_| is_urgent || finding.proof.is_some());
    let sets = simulated.and_then(proven_fix);
    let (mut edits, caution) = match (nameservice_uri(design, finding), sets) {
        (Some(edit), _) => (vec![edit], None),
        (None, Some(sets)) => edits_of(design, &sets)?,
        (None, None) => (more_replicas(design, finding)?, None),
    };
    // The minimum also applies to offset commits, which would then need every replica.
    if edits.iter().any(|edit| edit.name == MIN_ISR) {
        edits.extend(internal_topics(design));
    }
    edits.retain(|edit| edit.from != edit.to || 1 < edit.sets.len());

    let is_tuned = |edit: &Edit| {
        tunings().flat_map(|tuning| tuning.keys).any(|(key, ..)| edit.key.contains(key))
    };
    let title = hadr_integrations::chinese::title(finding.rule);
    let effect = hadr_text::phrase!("fixes the risk that {title}", "消除风险“{title}”", title);
    let fixes = is_urgent.then_some(finding.rule.id);
    let is_useful = edits.iter().any(|edit| is_urgent || !is_tuned(edit));
    let procedures = finding.procedures.clone();
    is_useful.then_some(Change {
        edits,
        effect,
        caution,
        fixes,
        procedures,
        gain: None,
        role: None,
        pauses: &[],
    })
}

/// Adds to a fix the fixes of the findings that it causes. `design` is the cluster with that fix.
pub(crate) fn with_follow_ups<'a>(
    mut change: Change,
    design: &Design<'_>,
    caused: impl Iterator<Item = &'a Finding>,
) -> Change {
    let reproductions = caused.filter_map(|finding| finding.drill.as_ref());
    let fixes = reproductions.filter_map(proven_fix);
    for (edits, caution) in fixes.filter_map(|sets| edits_of(design, &sets)) {
        let is_new = |edit: &Edit| change.edits.iter().all(|own| own.name != edit.name);
        if caution.is_none() && edits.iter().all(is_new) {
            change.edits.extend(edits);
        }
    }
    change
}

/// Leaves out the fix of an ignored setting, since that setting may do harm once it takes effect.
fn proven_fix(repro: &Reproduction) -> Option<Vec<Override>> {
    repro.fix_overrides().filter(|_| repro.control.is_none())
}

/// The edits that equal the overrides of a reproduction, and their caution.
fn edits_of(design: &Design<'_>, sets: &[Override]) -> Option<(Vec<Edit>, Option<StaticPhrase>)> {
    let mut edits = Vec::new();
    let mut caution = None;
    for set in sets.iter().filter(|set| !is_in(set, "run") && !is_in(set, "override")) {
        let (section, key, to) = as_config(set)?;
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
        let family = design.words.section(&section)?.family;
        let row = find(&design.words.keys_of(family), &key)?;
        let layer = design.scenario.settings.families.get(family)?;
        let profile = layer.profile.or(design.words.profiles_of(family).first().copied())?;
        let written = layer.keys.get(&row.name).cloned();
        let is_default = written.is_none();
        let text = written.unwrap_or_else(|| row.key.default_text(profile));
        edits.push(edit(
            design,
            &EffectiveValue { name: row.name, text, stock: is_default, span: None },
            &to,
        )?);
    }
    Some((edits, caution))
}

/// The fix of a URI that names one NameNode. No model reads it, so no reproduction has this edit.
fn nameservice_uri(design: &Design<'_>, finding: &Finding) -> Option<Edit> {
    let (key, to) =
        finding.instead.split_once(" = ").filter(|(_, to)| to.starts_with("hdfs://"))?;
    sole_servers(design).iter().find(|sole| sole.rule == Some(finding.rule))?;
    let at = finding.at.as_ref()?;
    let setting = design.said.iter().find(|setting| setting.at == *at && setting.name == key)?;
    // Settings from a cluster manager or a Compose file have no such name, and are fixed by hand.
    let file = *FILES.iter().find(|file| at.file.ends_with(file.name))?;
    Some(Edit {
        file,
        key: key.to_string(),
        name: setting.key.clone(),
        from: redact_setting(key, &setting.value),
        to: to.to_string(),
        replaces: Some(format!("{}:{}", at.file, at.line)),
        user_file: None,
        sets: Vec::new(),
    })
}

/// The fix of a finding about too few replicas, which often has no reproduction.
fn more_replicas(design: &Design<'_>, finding: &Finding) -> Option<Vec<Edit>> {
    let at = finding.at.as_ref()?;
    let is_about = |key: &str| design.all_of(key).any(|setting| setting.at == *at);
    if finding.rule.id == "disks/one-replica" {
        let namenode = design.of_role("namenode").next()?;
        let now = design.effective_value(namenode, "dfs.replication");
        let replicas = REPLICAS.min(design.of_role("datanode").count());
        return edit(design, &now, &replicas.to_string())
            .filter(|_| 1 < replicas)
            .map(|it| vec![it]);
    }
    let is_internal = INTERNAL_TOPICS.into_iter().any(is_about);
    is_internal.then(|| internal_topics(design))
}

/// Raises the replication of Kafka's internal topics. The model has no transaction log.
fn internal_topics(design: &Design<'_>) -> Vec<Edit> {
    let factor = advised_factor(design);
    let has_brokers = factor <= design.of_role("kafka-broker").count();
    let is_low = |setting: &&RawSetting| {
        setting.family == Some("kafka") && setting.value.parse().is_ok_and(|n: usize| n < REPLICAS)
    };
    let low = INTERNAL_TOPICS.into_iter().filter_map(|key| design.all_of(key).find(is_low));
    let edits = low.filter(|_| has_brokers).map(|setting| {
        let is_modelled = setting.key == OFFSETS_FACTOR;
        let sets =
            design.with_overrides(&Override::config("kafka", &setting.key, factor.to_string()));
        Edit {
            file: KAFKA_SERVER,
            key: setting.name.clone(),
            name: setting.key.clone(),
            from: setting.value.clone(),
            to: factor.to_string(),
            replaces: Some(format!("{}:{}", setting.at.file, setting.at.line)),
            user_file: None,
            sets: if is_modelled { sets } else { Vec::new() },
        }
    });
    edits.collect()
}
