//! Collects the notes of a comparison of designs.

use hadr_campaign::Assessed;
use hadr_campaign::assessment::Study;

use super::Notes;

impl Notes {
    /// The notes of every cell. If a design is recommended, only its own affect the answer.
    pub fn of_study(study: &Study<'_>, assessed: &Assessed) -> Notes {
        let Assessed { assessment, simulated, cases, .. } = assessed;
        let mut notes = Notes::default();
        for (at, cell) in simulated.plan.cells.iter().enumerate() {
            let mut own = match &cases[at] {
                Some(case) => Notes::of_case(case, &cell.disaster, &study.targets, &study.registry),
                None => Notes::of_runs(&cell.disaster, &simulated.records[at]),
            };
            // A cell without faults has no case, and one of another release has no scenario there.
            if cases[at].as_ref().is_none_or(|case| case.scenario.is_none()) {
                let scenario = study.scenarios[at].iter();
                own.extend(scenario.flat_map(|it| Notes::of_scenario(it, &study.registry)));
            }
            notes.extend(own.about(&cell.architecture));
        }

        if let Some(design) = assessment.recommendation.as_ref().and_then(|it| it.design.as_ref()) {
            notes.focus_on(design);
        }
        notes
    }
}
