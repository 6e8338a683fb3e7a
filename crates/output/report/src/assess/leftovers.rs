//! Lists what the fragments leave out: risks to fix by hand, and trades.

use hadr_assess::ClusterAssessment;
use hadr_assess::changes::urgency;
use hadr_check::{Finding, Procedure};
use hadr_integrations::failures::HANG;
use hadr_text::{Phrase, phrase};
use serde::Serialize;

use super::rows::{after, duration, known_rto};
use super::wording::{location, sentence};

/// The fix of a critical risk, or of a cause of the worst failures, that the fragments lack.
#[derive(Serialize)]
pub(super) struct ManualFix<'a> {
    #[serde(skip)]
    pub(super) finding: &'a Finding,
    pub(super) id: &'static str,
    pub(super) title: &'static str,
    pub(super) places: Vec<Phrase>,
    pub(super) fix: &'a str,
    pub(super) procedures: &'a [&'static Procedure],
    /// What the fix makes less safe, if that is why no fragment has it.
    pub(super) trade: Option<&'a Phrase>,
}

#[derive(Serialize)]
pub(super) struct Withheld<'a> {
    pub(super) settings: String,
    pub(super) trade: &'a Phrase,
}

pub(super) fn manual_fixes<'a>(assessment: &'a ClusterAssessment<'_>) -> Vec<ManualFix<'a>> {
    let advice = &assessment.advice;
    let open = assessment.risks.findings.iter().filter(|it| advice.unfixed.contains(&it.rule.id));
    let mut fixes: Vec<ManualFix<'_>> = Vec::new();
    for finding in open {
        let (id, title, fix) = (finding.rule.id, finding.rule.title, &*finding.instead);
        match fixes.iter_mut().find(|known| (known.id, known.fix) == (id, fix)) {
            Some(known) => known.places.push(location(finding)),
            None => {
                let withheld = advice.withheld.iter().find(|(change, _)| change.fixes == Some(id));
                let trade = withheld.map(|(_, trade)| trade);
                let (places, procedures) = (vec![location(finding)], &*finding.procedures);
                fixes.push(ManualFix { finding, id, title, places, fix, procedures, trade });
            }
        }
    }
    fixes.sort_by_key(|fix| urgency(Some(fix.id), &advice.causes));
    fixes
}

/// Says so if only more servers help.
pub(super) fn missing_spare(assessment: &ClusterAssessment<'_>) -> Option<Phrase> {
    let spare = assessment.advice.missing_spare.as_ref()?;
    let roles = spare.roles.iter().copied().map(Phrase::from);
    let (host, roles) = (&spare.host, Phrase::join(roles, " and the only ", "、"));
    Some(phrase!(
        "No setting helps if {host} is lost, because it runs the only {roles}. Add more such \
         servers on other hosts.",
        "{host} 失效时任何配置都无济于事，因为以下角色只有它在运行：{roles}。\
         请在其他主机上增加这类服务器。",
        roles,
    ))
}

/// What to do about each hang that leaves a service slow even after the changes.
pub(super) fn hung_daemons(assessment: &ClusterAssessment<'_>) -> Vec<Phrase> {
    let ClusterAssessment { failures, outcomes, advice, .. } = assessment;
    let outcomes = if advice.after.is_empty() { outcomes } else { &advice.after };
    let results = || failures.iter().zip(outcomes);
    let slow = results().filter(|(_, outcome)| outcome.only_slow().is_some());
    let fixes = slow.filter_map(|(failure, _)| {
        let declared = failure.declared.filter(|declared| declared.action == HANG)?;
        let (daemon, hang) =
            (declared.name.english.trim_end_matches(" hang"), declared.name.chinese);
        let advice = phrase!(
            "Have a health check kill a hung {daemon}, because new clients wait for it even after \
             the failover. The check must outlast your GC pauses.",
            "{hang}时，即使已经切换，新客户端仍会等待它。请用健康检查终止挂起的进程，\
             其超时须长于垃圾回收停顿。",
        );
        // A killed daemon refuses connections, so the crash shows what that gains.
        let mut unaided = results().filter(|(_, result)| !result.needs_operator());
        let crash =
            unaided.find(|(other, _)| other.declared.is_some_and(|own| own.is_crash_of(declared)));
        let recovery =
            crash.and_then(|(crash, result)| Some((after(&crash.name), known_rto(result)?)));
        let gain = recovery.map(|(condition, rto)| {
            let rto = duration(rto);
            sentence(phrase!(
                "{condition}, recovery takes {rto}",
                "{condition}的恢复用时 {rto}",
                condition,
                rto,
            ))
        });
        Some(Phrase::join([advice].into_iter().chain(gain), " ", ""))
    });
    fixes.collect()
}

pub(super) fn withheld<'a>(assessment: &'a ClusterAssessment<'_>) -> Vec<Withheld<'a>> {
    let withheld = assessment.advice.withheld.iter().map(|(change, trade)| {
        let edits = change.edits.iter().map(|edit| format!("{} = {}", edit.key, edit.to));
        Withheld { settings: Vec::from_iter(edits).join(", "), trade }
    });
    withheld.collect()
}
