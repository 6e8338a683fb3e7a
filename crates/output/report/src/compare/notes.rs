//! The notes that explain the table of designs.

use std::collections::BTreeSet;

use hadr_campaign::Grade;
use hadr_campaign::assessment::{Assessment, CellStatus, DesignAssessment};
use hadr_recovery::Figure;
use hadr_recovery::basis::{Basis, basis_of};
use hadr_systems::notes::{Note, NoteKind};
use hadr_text::plural;

use super::figures::{figure, level, redone_writes};

/// The assumptions and definitions behind an assessment's figures.
pub fn of_assessment(assessment: &Assessment) -> Vec<Note> {
    if assessment.no_fault_injected {
        return Vec::new();
    }
    let mut notes =
        Vec::from_iter([untested(assessment), reload(assessment)].into_iter().flatten());
    notes.push(volumes(assessment));
    for cell in &assessment.cells {
        notes.extend(cell.detection_delay_s.map(|delay| {
            let note =
                Note::new(NoteKind::Risk, format!("detection takes {}", redone_writes(delay)));
            Note { disaster: Some(cell.disaster.clone()), ..note }
        }));
    }
    notes.extend(definitions(assessment).map(|text| Note::new(NoteKind::Definition, text)));
    notes
}

/// A disaster that does not apply to a design cannot harm it, unlike one that failed to strike.
fn untested(Assessment { cells, .. }: &Assessment) -> Option<Note> {
    let count = cells.iter().filter(|cell| cell.status != CellStatus::Assessed).count();
    let text = format!("{count} of {} cases were not applicable or not injected.", cells.len());
    let has_missed = cells.iter().any(|cell| cell.status == CellStatus::NotInjected);
    (0 < count).then(|| Note::new(NoteKind::Caution, text).affecting_answer(has_missed))
}

/// A reload can be faster than a restore, so a design that loses its data can have more uptime.
fn reload(assessment: &Assessment) -> Option<Note> {
    let loses_all = |design: &&DesignAssessment| {
        design.classes.iter().any(|class| class.rpo == Figure::PERMANENT)
    };
    let (losing, keeping): (Vec<_>, Vec<_>) = assessment.designs.iter().partition(loses_all);
    let lowest = keeping.iter().filter_map(|design| design.headline.availability_ppm).min()?;
    let ahead = losing.iter().filter(|design| Some(lowest) < design.headline.availability_ppm);
    let designs = Vec::from_iter(ahead.map(|design| design.architecture.clone()));
    let text = "the uptime assumes that lost data can be reloaded from its sources";
    (!designs.is_empty()).then(|| Note { designs, ..Note::new(NoteKind::Assumption, text) })
}

/// Volumes matter only if some figure includes a transfer or another computed time.
fn volumes(Assessment { designs, cells, .. }: &Assessment) -> Note {
    let mut volumes =
        Vec::from_iter(designs.iter().map(|it| (it.stored_tb, it.changed_tb_per_day)));
    volumes.dedup();
    let volumes = match volumes[..] {
        [(stored, changed)] => format!("{stored} TB, changing by {changed} TB a day"),
        _ => "each design's own data volume".to_owned(),
    };
    let mut phases =
        cells.iter().flat_map(|cell| cell.headline_phases.iter().chain(&cell.rpo_phases));
    let note = Note::new(NoteKind::Assumption, format!("Restores assume {volumes}."));
    note.affecting_answer(phases.any(|phase| basis_of(phase) == Basis::Computed))
}

fn definitions(assessment: &Assessment) -> impl Iterator<Item = String> {
    let designs = || assessment.designs.iter();
    let probed = designs().filter_map(|design| Some(&design.write_latency.first()?.service));
    let mut grades = designs().filter_map(|design| design.split_brain.first());
    let fixed = [
        (!assessment.targets.full_recovery, "The RTO is the sum of a service's interruptions."),
        (true, "The RPO is that of the worst run."),
        (1 < BTreeSet::from_iter(probed).len(), "The write latencies are of different services."),
        (
            grades.any(|risk| Grade::of(risk.grade) == Grade::DualActive),
            "Dual active means that two servers were active, without harm to the clients tested.",
        ),
        (
            designs().any(|design| design.headline.tier.is_some()),
            "The tiers are those of GB/T 20988-2007 (superseded), with hadr's own thresholds.",
        ),
    ];
    let fixed = fixed.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text.to_owned());
    let computed = [Some(level(&assessment.targets)), uptime(assessment), protection(assessment)];
    computed.into_iter().flatten().chain(fixed)
}

fn uptime(assessment: &Assessment) -> Option<String> {
    let known = assessment.designs.iter().filter(|one| one.headline.availability_ppm.is_some());
    let best = known.max_by_key(|design| design.headline.availability_ppm)?;
    let rated = assessment.cells.iter().filter(|cell| cell.per_year.and(cell.rto).is_some());
    let count = BTreeSet::from_iter(rated.map(|cell| &cell.disaster)).len();
    let cause = best.main_downtime_cause.as_ref().filter(|_| 1 < count);
    let limit = cause.map(|name| format!("; the best figure is limited by {name}"));
    let disasters = plural(count, "disaster");
    Some(format!("The uptime counts only the {disasters} tested{}.", limit.unwrap_or_default()))
}

/// When the design that the answer names, or else any design, has all its copies again.
fn protection(assessment: &Assessment) -> Option<String> {
    let named = assessment.recommendation.as_ref().and_then(super::answer::named_design);
    let designs = assessment.designs.iter();
    let shown = designs.filter(|design| named.is_none_or(|name| *name == design.architecture));
    let times = BTreeSet::from_iter(shown.filter_map(|design| design.protected_again));
    let (known, open): (Vec<_>, Vec<_>) = times.into_iter().partition(|time| time.s.is_some());
    let mut range =
        Vec::from_iter(known.first().into_iter().chain(known.last()).copied().map(figure));
    range.dedup();

    let mut sentences = Vec::new();
    if !range.is_empty() {
        sentences.push(format!("Data is protected again after {}.", range.join(" to ")));
    }
    if let Some(&worst) = open.last() {
        let scope = if known.is_empty() { "The" } else { "In some designs, the" };
        sentences.push(format!("{scope} time to restore protection is {}.", figure(worst)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}
