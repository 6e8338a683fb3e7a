//! Renders the self-contained report, which needs its script only for the copy buttons.

use hadr_assess::ClusterAssessment;
use hadr_assess::changes::Change;
use hadr_assess::pauses::PauseCost;
use hadr_check::{Mistake, Procedure, Severity, mistakes};
use hadr_integrations::chinese;
use hadr_text::{Language, Phrase, phrase};
use serde_json::{Value, json};

use super::leftovers::{self, ManualFix};
use super::localized::localize;
use super::wording::{self, sentence};
use super::{cluster, dr, names, results, unknowns};
use crate::check::text::{label, proof_text};
use crate::evidence::Evidence;
use crate::frame::Page;
use crate::frame::texts::both;

const PAGE: Page = Page {
    // As part of the body, the script leaves the page readable without JavaScript.
    body: concat!(
        include_str!("../../web/assess/page.html"),
        "<script>\n",
        include_str!("../../web/frame/clipboard.js"),
        include_str!("../../web/assess/page.js"),
        "</script>\n"
    ),
    styles: &[include_str!("../../web/assess/page.css")],
    scripts: &[],
    texts: &[],
};
/// The fixed texts of the template.
const TEXTS: &str = include_str!("texts.json");

pub fn page(assessment: &ClusterAssessment<'_>, title: &Phrase, language: Language) -> String {
    let [minor_risks, risks] = [true, false].map(|is_note| {
        let all = mistakes(&assessment.risks.findings);
        let own = all.iter().filter(|it| (it.finding.rule.severity == Severity::Note) == is_note);
        Vec::from_iter(own.map(risk))
    });
    let texts: Value = serde_json::from_str(TEXTS).expect("the built-in texts are JSON");
    let mut data = json!({
        "t": texts,
        "is_english": language == Language::English,
        "title": both(title),
        "headline": both(&super::headline::headline(assessment)),
        "verdict": names::verdict(assessment.passes()).english,
        "unknowns": unknowns::open_questions(assessment),
        "advice": advice(assessment),
        "cluster": cluster::cluster(assessment),
        "inventory": unknowns::inventory(assessment),
        "risks": risks,
        "minor_risks": minor_risks,
        "results": results::results(assessment),
        "dr": assessment.dr.as_ref().map(dr::designs),
        "files": unknowns::files(assessment),
        "reproduce": assessment.reproduce,
        "version": env!("CARGO_PKG_VERSION"),
    });
    localize(&mut data, language);
    data["notes"] = notes(assessment, language);
    let title = phrase!("Cluster assessment: {title}", "集群评估：{title}", title);
    PAGE.render(title.in_language(language), language, &data)
}

/// The shared catalogue has no labels for the standard failures.
fn notes(assessment: &ClusterAssessment<'_>, language: Language) -> Value {
    let mut notes = crate::notes::for_page(&assessment.notes);
    for (entry, note) in notes.as_array_mut().into_iter().flatten().zip(assessment.notes.iter()) {
        entry["disaster"] = json!(note.disaster.as_ref().map(|name| name.in_language(language)));
    }
    notes
}

fn advice(assessment: &ClusterAssessment<'_>) -> Value {
    let advice = &assessment.advice;
    let fragments = advice.fragments.iter().map(|fragment| {
        json!({ "file": fragment.file, "path": fragment.path, "text": both(&fragment.text) })
    });
    let limits = advice.rollout.limits.iter().map(|limit| {
        let (file, text) = (limit.file.name, limit.text);
        both(&phrase!("{file}: {text}.", "{file}：{text}。", text))
    });
    let withheld = leftovers::withheld(assessment);
    let withheld =
        withheld.iter().map(|it| json!({ "settings": it.settings, "why": both(it.trade) }));
    let drawbacks = advice.trades.iter().chain(&advice.side_effects).cloned();
    let drawbacks = drawbacks.chain(wording::pause_cost(assessment)).map(sentence);
    let pauses = advice.pauses.chunk_by(|one, next| one.daemon == next.daemon).map(|row| {
        let cells = Value::from_iter(row.iter().map(pause));
        json!({ "daemon": both(&names::role(row[0].daemon)), "cells": cells })
    });
    let manual_fixes = leftovers::manual_fixes(assessment);
    let remaining = wording::remaining(assessment, |row| row.label()).map(sentence);
    json!({
        "manual_fixes": Value::from_iter(manual_fixes.iter().map(manual_fix)),
        "missing_spare": leftovers::missing_spare(assessment).as_ref().map(both),
        "spare_steps": advice.missing_spare.as_ref().map(|spare| steps(&spare.procedures)),
        "hung_daemons": Value::from_iter(leftovers::hung_daemons(assessment).iter().map(both)),
        "changes": Value::from_iter(advice.changes.iter().map(change)),
        "is_provisional": is_advice_provisional(assessment),
        "no_changes": both(&wording::no_changes(assessment)),
        "remaining": remaining.as_ref().map(both),
        "fragments": Value::from_iter(fragments),
        "limits": Value::from_iter(limits),
        "restarts": Value::from_iter(advice.rollout.restarts.iter().map(|it| both(&it.text))),
        "drawbacks": Value::from_iter(drawbacks.map(|text| both(&text))),
        "pauses": Value::from_iter(pauses),
        "withheld": Value::from_iter(withheld),
    })
}

/// Whether more runs could still change what the changes achieve.
fn is_advice_provisional(assessment: &ClusterAssessment<'_>) -> bool {
    let ClusterAssessment { advice, targets, seeds, .. } = assessment;
    let is_too_few = seeds.end - seeds.start < targets.confidence.runs_needed() as u64;
    is_too_few || wording::evidence(&advice.after, targets) > Some(Evidence::Confirmed)
}

/// Whether a pause of one length causes a failover, now and with the changes.
fn pause(pause: &PauseCost) -> Value {
    let [now, after] = [pause.before, pause.after].map(|failovers| match failovers {
        0 => Phrase::new("no", "否"),
        _ if failovers == pause.runs => Phrase::new("yes", "是"),
        _ => Phrase::new("sometimes", "有时"),
    });
    let seconds = pause.pause_s;
    json!({
        "length": both(&phrase!("Pause of {seconds} s", "停顿 {seconds} 秒")),
        "now": both(&now),
        "after": both(&after),
        "is_worse": pause.before < pause.after,
    })
}

fn steps(procedures: &[&Procedure]) -> Value {
    let list = |procedure: &&Procedure| {
        let steps = Value::from_iter(procedure.steps.iter().map(|step| both(&Phrase::from(*step))));
        json!({ "introduction": both(&procedure.introduction()), "steps": steps })
    };
    procedures.iter().map(list).collect()
}

fn change(change: &Change) -> Value {
    let effect = &change.effect;
    let caution = change.caution;
    json!({
        "edits": change.edits,
        "effect": both(&phrase!("Effect: {effect}.", "效果：{effect}。", effect)),
        "gain": wording::gain(change).as_ref().map(both),
        "caution": caution.map(|text| both(&phrase!("Caution: {text}.", "注意：{text}。", text))),
        "steps": steps(&change.procedures),
    })
}

fn manual_fix(fix: &ManualFix<'_>) -> Value {
    json!({
        "title": both(&chinese::title(fix.finding.rule)),
        "places": Value::from_iter(fix.places.iter().map(both)),
        "fix": both(&chinese::fix(fix.finding)),
        "steps": steps(fix.procedures),
        "trade": fix.trade.map(both),
    })
}

fn risk(mistake: &Mistake<'_>) -> Value {
    let finding = mistake.finding;
    let severity = label(finding.rule.severity);
    let chinese_severity = match finding.rule.severity {
        Severity::Critical => "严重",
        Severity::Warning => "警告",
        Severity::Note => "提示",
    };
    let places = Phrase::list(mistake.places.iter().map(|finding| wording::location(finding)));
    let proof = finding.proof.as_ref().map(|proof| {
        let verdict = match (proof.holds(), &proof.with_advice, &proof.with_all) {
            (false, ..) => "not_confirmed",
            (true, _, Some(_)) => "confirmed_with_all",
            (true, Some(_), None) => "confirmed_with_fix",
            (true, None, None) => "confirmed",
        };
        json!({ "verdict": verdict, "details": proof_text(finding, proof) })
    });
    json!({
        "class": severity,
        "severity": both(&Phrase::new(severity, chinese_severity)),
        "id": finding.rule.id,
        "title": both(&chinese::title(finding.rule)),
        "location": both(&places),
        "setting": finding.wrote,
        "consequence": both(&chinese::consequence(finding)),
        "proof": proof,
        "fix": both(&chinese::fix(finding)),
        "steps": steps(&finding.procedures),
    })
}
