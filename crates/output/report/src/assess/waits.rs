//! Says what a service that stays down is waiting for.

use std::collections::BTreeSet;

use hadr_integrations::graph::role_label;
use hadr_text::{Phrase, phrase};

use super::names::{self, some_own};

pub(super) fn waiting_for(waits: &BTreeSet<String>) -> Option<Phrase> {
    // One service may lack a part of what another lacks.
    let is_repeat = |wait: &String| waits.iter().any(|it| it != wait && it.contains(wait.as_str()));
    let english = some_own(waits.iter().filter(|wait| !is_repeat(wait)), 2).english;
    let chinese = in_chinese(waits);
    (!waits.is_empty()).then(|| phrase!("Waiting for {english}", "{chinese}"))
}

/// The waits are recorded in English only, so the page names the common causes and cites the rest.
fn in_chinese(waits: &BTreeSet<String>) -> String {
    let bare = Vec::from_iter(waits.iter().map(|wait| without_parentheses(wait)));
    let needs = bare.iter().flat_map(|wait| wait.split(" and "));
    let causes = BTreeSet::from_iter(needs.map(|need| cause(need.trim())));
    let known = Vec::from_iter(causes.iter().flatten().cloned()).join("；");
    match (known.is_empty(), causes.contains(&None)) {
        (true, _) => "未恢复的原因见 assessment.json。".to_owned(),
        (false, true) => format!("未恢复的原因：{known}。其他原因见 assessment.json。"),
        (false, false) => format!("未恢复的原因：{known}。"),
    }
}

fn without_parentheses(text: &str) -> String {
    let mut depth = 0;
    let is_outside = |c: &char| {
        depth += i32::from(*c == '(') - i32::from(*c == ')');
        depth == 0 && *c != ')'
    };
    text.chars().filter(is_outside).collect()
}

fn cause(need: &str) -> Option<String> {
    if need == "the fencing of the old active NameNode" {
        return Some("无法隔离旧的主 NameNode，所有隔离方法都失败了".to_owned());
    }
    // The English before and after a role, and the Chinese before and after its label.
    let forms = [
        ("the ", " quorum", "正常运行且连通的 ", " 不足多数"),
        ("a running ", "", "没有正在运行的 ", ""),
        ("a reachable ", "", "无法连接任何 ", ""),
        ("an active ", "", "没有可用的主 ", ""),
        ("a leading ", "", "没有可用的主 ", ""),
    ];
    forms.into_iter().find_map(|(prefix, suffix, before, after)| {
        let label = role_label(need.strip_prefix(prefix)?.strip_suffix(suffix)?)?;
        Some(format!("{before}{}{after}", names::role(label).chinese))
    })
}
