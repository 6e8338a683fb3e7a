//! Renders `hadr.assess/1`.

use hadr_assess::ClusterAssessment;
use hadr_notes::NoteKind;
use serde_json::{Value, json};

use super::{leftovers, wording};
use crate::evidence::Evidence;
use crate::{check, notes};

pub fn document(assessment: &ClusterAssessment<'_>, title: &str) -> Value {
    let ClusterAssessment { advice, targets, impacts, seeds, .. } = assessment;
    let mut risks = check::json::json(&assessment.risks, title)["findings"].take();
    // The overrides of a reproduction may repeat the user's settings.
    for drill in risks.as_array_mut().into_iter().flatten().map(|risk| &mut risk["drill"]) {
        drill.as_object_mut().into_iter().for_each(|it| it.retain(|key, _| key == "injury"));
    }
    let failures = assessment.failures.iter().enumerate().map(|(at, failure)| {
        let [before, after] = [&assessment.outcomes, &advice.after].map(|outcomes| {
            let outcome = outcomes.get(at)?;
            let mut value = json!(outcome);
            value.as_object_mut()?.append(json!(outcome.full_recovery).as_object_mut()?);
            value["verdict"] =
                json!(targets.cover(outcome.class).then(|| outcome.verdict(targets)));
            value["unknown_because"] = json!(outcome.unknown_because(targets));
            value["meets_targets"] =
                json!(outcome.meets(targets).filter(|_| targets.cover(outcome.class)));
            Some(value)
        });
        let fault = failure.fault.to_string();
        json!({ "name": failure.name, "fault": fault, "before": before, "after": after })
    });
    let points = impacts.iter().filter(|impact| impact.is_single_point());
    let import = assessment.inspection.source.import.as_ref();
    let assumptions = assessment.notes.of_kind(NoteKind::Assumption).map(|note| &note.text);
    let evidence = match assessment.is_interim {
        true => Some(Evidence::Provisional),
        false => wording::evidence(&assessment.outcomes, targets),
    };
    let verdict = |passes: Option<bool>| match passes {
        Some(true) => "passed",
        Some(false) => "violated",
        None => "inconclusive",
    };
    let is_judged_again = targets.are_set() && !advice.after.is_empty();
    let mut document = json!({
        "schema": "hadr.assess/1",
        "assessed": title,
        "files": import.map(|import| &import.used),
        "verdict": verdict(assessment.passes()),
        "cluster": assessment.risks.design,
        "single_points_of_failure": Vec::from_iter(points),
        "impacts": impacts,
        "risks": risks,
        "targets": targets,
        "untested": assessment.untested,
        "broken_services": assessment.broken_services,
        "doubts": assessment.doubts,
        "seeds": seeds,
        "failures": Vec::from_iter(failures),
        "advice": {
            "changes": advice.changes,
            "fragments": advice.fragments,
            "restarts": advice.rollout.restarts,
            "limits": advice.rollout.limits,
            "manual_fixes": leftovers::manual_fixes(assessment),
            "spare_procedures": advice.missing_spare.as_ref().map(|spare| &spare.procedures),
            "hung_daemons": leftovers::hung_daemons(assessment),
            "withheld": leftovers::withheld(assessment),
            "search_seeds": advice.search_seeds,
            "gc_pauses": advice.pauses,
            "side_effects": Vec::from_iter(advice.trades.iter().chain(&advice.side_effects)),
            "trades": advice.trades,
            "rejected": advice.rejected,
        },
        "dr": assessment.dr,
        "assumptions": Vec::from_iter(assumptions),
        "evidence": evidence,
        "reproduce": assessment.reproduce,
    });
    document["advice"]["verdict"] =
        json!(is_judged_again.then(|| verdict(assessment.passes_after_changes())));
    document["advice"]["doubts"] = json!(advice.doubts);
    notes::write_to(&assessment.notes, &mut document);
    check::coverage::write_to(&assessment.inspection.source.coverage(), &mut document);
    check::import_summary::write_files(assessment.inspection.source.import.as_ref(), &mut document);
    document
}
