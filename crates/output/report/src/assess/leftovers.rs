//! Lists what the fragments leave out: risks to fix by hand, and trades.

use hadr_assess::ClusterAssessment;
use hadr_assess::changes::urgency;
use serde::Serialize;

use super::wording::location;

/// The fix of a critical risk, or of a cause of the worst failures, that the fragments lack.
#[derive(Serialize)]
pub(super) struct ManualFix<'a> {
    pub(super) id: &'static str,
    pub(super) title: &'static str,
    pub(super) places: Vec<String>,
    pub(super) fix: &'a str,
    /// What the fix makes less safe, if that is why no fragment has it.
    pub(super) trade: Option<&'a str>,
}

#[derive(Serialize)]
pub(super) struct Withheld<'a> {
    settings: String,
    trade: &'a str,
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
                let trade = withheld.map(|(_, trade)| trade.as_str());
                fixes.push(ManualFix { id, title, places: vec![location(finding)], fix, trade });
            }
        }
    }
    fixes.sort_by_key(|fix| urgency(Some(fix.id), &advice.causes));
    fixes
}

/// Says so if only more servers help.
pub(super) fn missing_spare(assessment: &ClusterAssessment<'_>) -> Option<String> {
    let spare = assessment.advice.missing_spare.as_ref()?;
    Some(format!(
        "No setting helps if {} is lost, because it runs the only {}. Add more such servers on \
         other hosts.",
        spare.host,
        spare.roles.join(" and the only ")
    ))
}

pub(super) fn withheld<'a>(assessment: &'a ClusterAssessment<'_>) -> Vec<Withheld<'a>> {
    let withheld = assessment.advice.withheld.iter().map(|(change, trade)| {
        let edits = change.edits.iter().map(|edit| format!("{} = {}", edit.key, edit.to));
        Withheld { settings: Vec::from_iter(edits).join(", "), trade }
    });
    withheld.collect()
}
