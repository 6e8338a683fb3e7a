//! What qualifies a result. Every command collects one list, which reaches its screen, its JSON and
//! its page. A limit of a model that could decide a verdict also makes that verdict inconclusive;
//! see [`hadr_integrations::simplifications`].

pub mod deliveries;
pub mod harms;
mod scenario;
mod study;

use hadr_campaign::assessment::Targets;
use hadr_campaign::{Case, full_recovery_miss};
use hadr_core::model::Registry;
use hadr_runner::Record;
use hadr_scenario::Scenario;
use hadr_text::{Phrase, phrase};
use serde::Serialize;

pub use hadr_integrations::NoteKind;

pub use self::scenario::HYPOTHETICAL_NOTE;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Note {
    pub kind: NoteKind,
    /// The designs or applications that it concerns. Empty for the result as a whole.
    pub designs: Vec<String>,
    /// Set if it describes the runs of one disaster.
    pub disaster: Option<Phrase>,
    /// Whether it could change the user's decision. Only such notes are on the screen by default.
    pub affects_answer: bool,
    pub text: Phrase,
}

impl Note {
    pub fn new(kind: NoteKind, text: Phrase) -> Note {
        let affects_answer = kind != NoteKind::Definition;
        Note { kind, designs: Vec::new(), disaster: None, affects_answer, text }
    }

    #[must_use]
    pub fn affecting_answer(self, affects_answer: bool) -> Note {
        Note { affects_answer, ..self }
    }
}

/// In order of importance, and each note only once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Notes(Vec<Note>);

impl Notes {
    /// The reasons why the results of a scenario may not hold for the real cluster.
    pub fn of_scenario(scenario: &Scenario, registry: &Registry) -> Notes {
        scenario::notes(scenario, registry).collect()
    }

    /// The harm in some runs of one disaster that shows in neither the RTO nor the RPO.
    pub fn of_runs(disaster: &Phrase, records: &[Record]) -> Notes {
        harms::notes(records).map(|note| under(disaster, note)).collect()
    }

    /// All that qualifies the figures of one design under one disaster.
    pub fn of_case(
        case: &Case,
        disaster: &Phrase,
        targets: &Targets,
        registry: &Registry,
    ) -> Notes {
        let mut notes = Notes::of_runs(disaster, case.runs.records());
        notes.extend(case.scenario.iter().flat_map(|it| scenario::notes(it, registry)));
        notes.extend(full_recovery_miss(case, targets).map(|rto| {
            let result = match rto.s.map(|time| Phrase::rounded(time.0)) {
                Some(time) => {
                    phrase!("is {time}, which misses the target", "为 {time}，未达到目标", time)
                }
                None => phrase!(
                    "is unknown, so the target is not shown to be met",
                    "未知，无法证明达标"
                ),
            };
            let text = phrase!(
                "with --full-recovery, which counts slow requests too, the RTO {result}",
                "若把慢请求也计入（--full-recovery），RTO {result}",
                result,
            );
            under(disaster, Note::new(NoteKind::FullRecovery, text))
        }));
        notes
    }

    /// The same notes, as those of one design among several.
    #[must_use]
    pub fn about(mut self, design: &str) -> Notes {
        self.0.iter_mut().for_each(|note| note.designs = vec![design.to_owned()]);
        self
    }

    /// Once `design` is the answer, what concerns only its rivals cannot change the decision.
    pub fn focus_on(&mut self, design: &str) {
        for note in &mut self.0 {
            let concerns_rivals =
                !note.designs.is_empty() && note.designs.iter().all(|it| it != design);
            // The tables mark hypothetical designs, and this note explains the mark.
            note.affects_answer &= !concerns_rivals || note.kind == NoteKind::Hypothetical;
        }
        self.sort();
    }

    pub fn iter(&self) -> std::slice::Iter<'_, Note> {
        self.0.iter()
    }

    pub fn of_kind(&self, kind: NoteKind) -> impl Iterator<Item = &Note> {
        self.iter().filter(move |note| note.kind == kind)
    }

    fn sort(&mut self) {
        self.0.sort_by_key(|note| (!note.affects_answer, note.kind));
    }
}

fn under(disaster: &Phrase, note: Note) -> Note {
    Note { disaster: Some(disaster.clone()), ..note }
}

/// A note that several designs share is listed once, with all their names.
impl Extend<Note> for Notes {
    fn extend<T: IntoIterator<Item = Note>>(&mut self, notes: T) {
        for mut note in notes {
            let is_same = |known: &&mut Note| {
                (known.kind, &known.disaster, &known.text)
                    == (note.kind, &note.disaster, &note.text)
                    && known.designs.is_empty() == note.designs.is_empty()
            };
            let Some(known) = self.0.iter_mut().find(is_same) else {
                self.0.push(note);
                continue;
            };
            note.designs.retain(|design| !known.designs.contains(design));
            known.designs.append(&mut note.designs);
            known.affects_answer |= note.affects_answer;
        }
        self.sort();
    }
}

impl FromIterator<Note> for Notes {
    fn from_iter<T: IntoIterator<Item = Note>>(notes: T) -> Notes {
        let mut all = Notes::default();
        all.extend(notes);
        all
    }
}

impl IntoIterator for Notes {
    type Item = Note;
    type IntoIter = std::vec::IntoIter<Note>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}
