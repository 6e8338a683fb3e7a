//! Collects the notes of a comparison of designs.

use hadr_campaign::Assessed;
use hadr_campaign::assessment::Study;
use hadr_text::Phrase;

use super::deliveries::{severity, worst_lag};
use super::{NoteKind, Notes};

impl Notes {
    /// The notes of every cell. If a design is recommended, only its own affect the answer.
    pub fn of_study(study: &Study<'_>, assessed: &Assessed) -> Notes {
        let Assessed { assessment, simulated, cases, .. } = assessed;
        let cells = &simulated.plan.cells;
        let lags = Vec::from_iter(cases.iter().zip(&simulated.records).map(|(case, records)| {
            worst_lag(case.as_ref().map_or(&records[..], |case| case.runs.records())).map(severity)
        }));
        let mut notes = Notes::default();
        for (at, cell) in cells.iter().enumerate() {
            let mut own = match &cases[at] {
                Some(case) => Notes::of_case(
                    case,
                    &Phrase::verbatim(&cell.disaster),
                    &study.targets,
                    &study.registry,
                ),
                None => Notes::of_runs(&Phrase::verbatim(&cell.disaster), &simulated.records[at]),
            };
            // A cell without faults has no case.
            if cases[at].as_ref().is_none_or(|case| case.scenario.is_none()) {
                let scenario = study.scenarios[at].iter();
                own.extend(scenario.flat_map(|it| Notes::of_scenario(it, &study.registry)));
            }
            // A design's copies lag under many disasters, and the worst is enough to judge it.
            let of_design =
                (0..cells.len()).filter(|it| cells[*it].architecture == cell.architecture);
            let is_worst_lag = of_design.max_by_key(|it| lags[*it]) == Some(at);
            for note in own.0.iter_mut().filter(|note| note.kind == NoteKind::MirrorLag) {
                note.affects_answer = is_worst_lag;
            }
            notes.extend(own.about(&cell.architecture));
        }

        if let Some(design) = assessment.recommendation.as_ref().and_then(|it| it.design.as_ref()) {
            notes.focus_on(design);
        }
        notes
    }
}
