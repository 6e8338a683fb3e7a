//! Gate: whether a comparison lets a change pass.
//!
//! Here: objectives and the baseline, as an exit status and for those who judge pull requests.
//! Never here: what is worse (`campaign::worse`); the forms (`report::told`).
//! Modelled on: DESIGN 6.

use super::campaign::was_stopped;
use super::common::complain;
use super::compare::{BASELINE, CompareArgs, Design};
use super::{Failure, Outcome, lines};
use crate::campaign::summary::Summary;
use crate::campaign::worse::{self, Criterion, Judgement};
use crate::engine::digest::hash;
use crate::report::run_json::hex;
use crate::report::told::Told;
use crate::scenario::Vocabulary;

const STOPPED: &str = "inconclusive: the comparison was interrupted";

/// Refuses to hold an RTO against that of a baseline, the first design, whose clients notice more.
pub(super) fn measured_alike(criteria: &[Criterion], designs: &[Design]) -> Outcome {
    let of_rto = criteria.iter().any(|one| !matches!(one, Criterion::Rpo | Criterion::SplitBrain));
    let noticeable = |design: &Design| design.scenario.run.noticeable;
    let before = noticeable(&designs[0]);
    let Some(design) = designs.iter().find(|one| of_rto && before < noticeable(one)) else {
        return Ok(());
    };
    Err(Failure::BadInput(format!(
        "{}: run.outage_threshold is {} s, which hides outages that count for the baseline; set \
         it to at most the baseline's {before} s (--set does not apply to the baseline)",
        design.file,
        noticeable(design)
    )))
}

/// Whether a design does worse than the baseline, or was not seen long enough to tell.
pub(super) fn judge(
    args: &CompareArgs,
    summary: &Summary,
    designs: &[Design],
    words: &Vocabulary,
) -> Outcome {
    let mut judged = worse::judge(summary, &args.fail_if_worse);
    judged.extend(worse::unmatched(summary, &args.fail_if_worse));
    let mut all = objectives(summary, designs);
    for one in all.iter().filter(|one| args.output.style.quiet && one.property.is_some()) {
        complain(&format!("{}: {}", one.name, one.claim));
    }
    let mut unasked = unasked(summary, designs);
    if judged.is_empty() && !args.fail_if_worse.is_empty() {
        unasked.push(Told {
            name: BASELINE.to_string(),
            file: args.baseline.clone().unwrap_or_default(),
            line: 1,
            property: Some(Told::INCONCLUSIVE.to_string()),
            claim: "inconclusive: the baseline has no measurement in common with another design"
                .into(),
            ..Told::default()
        });
    }
    unasked.iter().for_each(|one| complain(&format!("{}: {}", one.name, one.claim)));
    all.extend_from_slice(&unasked);
    let baseline = args.baseline.as_deref().unwrap_or_default();
    all.splice(..0, judged.iter().map(|one| against(baseline, one, designs, words)));
    for told in &mut all {
        (told.reproduce, told.fingerprint) = (args.reproduce(), hex(hash(told.name.as_bytes())));
        if told.property.is_none() && was_stopped() {
            (told.property, told.claim) = (Some(Told::INCONCLUSIVE.into()), STOPPED.into());
        }
    }
    args.ci.tell(&all)?;
    for one in judged.iter().filter(|one| one.worse != Some(false)) {
        let is = if one.worse.is_some() { "worse than the baseline" } else { "inconclusive" };
        complain(&format!("{} under {}: {is}: {}", one.architecture, one.disaster, one.claim));
    }
    let is_any = |worse| judged.iter().any(|one| one.worse == worse);
    let is_missed = summary.cells.iter().any(|cell| !cell.missed.is_empty());
    if is_any(Some(true)) {
        return Err(Failure::Status(1));
    }
    if is_any(None) && !is_missed {
        return Err(Failure::Status(3));
    }
    if was_stopped() && !is_missed {
        complain(STOPPED);
        return Err(Failure::Status(3));
    }
    if !unasked.is_empty() && summary.verdict().exit_status() == 0 {
        return Err(Failure::Status(3));
    }
    if !judged.is_empty() && !is_any(None) {
        complain("no worse than the baseline");
    }
    Ok(())
}

/// One measure against the baseline's, at the first line that differs.
fn against(baseline: &str, one: &Judgement, designs: &[Design], words: &Vocabulary) -> Told {
    let design = designs.iter().find(|design| design.scenario.name == one.architecture);
    let (file, line) = lines::of_change(design.map_or("", |design| &design.file), baseline, words);
    let criterion = one.criterion.name();
    Told {
        name: format!("{} under {}: {criterion} of {}", one.architecture, one.disaster, one.of),
        file,
        line,
        property: match one.worse {
            Some(worse) => worse.then(|| format!("baseline/{criterion}")),
            None => Some(Told::INCONCLUSIVE.to_string()),
        },
        claim: one.claim.clone(),
        ..Told::default()
    }
}

/// What became of the objectives of each cell that has some.
fn objectives(summary: &Summary, designs: &[Design]) -> Vec<Told> {
    let told = summary.cells.iter().filter_map(|cell| {
        let design = designs.iter().find(|design| design.scenario.name == cell.architecture)?;
        let missed = cell.missed.iter().map(|missed| missed.claim.clone());
        let open: Vec<_> = missed.chain(cell.undecided.iter().map(ToString::to_string)).collect();
        let property = cell.missed.first().map(|missed| missed.property);
        let property = property.or((!open.is_empty()).then_some(Told::INCONCLUSIVE));
        let is_asked = !design.scenario.objectives.is_empty() && cell.not_applicable.is_none();
        is_asked.then(|| Told {
            name: format!("{} under {}: objectives", cell.architecture, cell.disaster),
            file: design.file.clone(),
            line: 1,
            property: property.map(str::to_string),
            claim: if open.is_empty() { "all objectives met".to_string() } else { open.join("; ") },
            ..Told::default()
        })
    });
    told.collect()
}

/// Designs with objectives, to which no disaster applies.
fn unasked(summary: &Summary, designs: &[Design]) -> Vec<Told> {
    let is_unasked = |Design { scenario, .. }: &&Design| {
        let mut cells = summary.cells.iter().filter(|cell| cell.architecture == scenario.name);
        !scenario.objectives.is_empty() && cells.all(|cell| cell.not_applicable.is_some())
    };
    let told = designs.iter().filter(is_unasked).map(|design| Told {
        name: format!("{}: objectives", design.scenario.name),
        file: design.file.clone(),
        line: 1,
        property: Some(Told::INCONCLUSIVE.to_string()),
        claim: "inconclusive: none of the disasters applies to this design".to_string(),
        ..Told::default()
    });
    told.collect()
}
