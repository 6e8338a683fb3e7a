//! The computed phases of a single run, for the text and JSON output of `hadr run`.

use hadr_campaign::RtoLevel;
use hadr_recovery::{Estimate, Figure, RecoveryModel, Seconds};
use hadr_runner::Record;
use hadr_text::paragraph;
use serde::Serialize;

use super::compare::figures::{figure, redone_writes, sum, time};

/// `recovery` in run.json.
#[derive(Serialize)]
pub struct RunRecovery {
    stored_tb: f64,
    changed_tb_per_day: f64,
    services: Vec<Estimate>,
    /// The same at the service level.
    service_level: Vec<Estimate>,
    resynchronisation_s: Option<Seconds>,
    protected_again: Option<Figure>,
    #[serde(skip_serializing_if = "Option::is_none")]
    detection_delay_s: Option<Seconds>,
    /// The verdict already explains a run that was too short or had no client.
    #[serde(skip)]
    explains_unknown: bool,
}

impl RunRecovery {
    /// `record` is the run as it was simulated.
    pub fn of(model: &RecoveryModel, record: &Record) -> RunRecovery {
        let (stored_tb, changed_tb_per_day) = model.volumes_tb();
        let (services, resynchronisation_s) =
            (model.estimates(record, RtoLevel::FullRecovery), model.resynchronisation(record));
        let protected_again = model.protected_again(record);
        RunRecovery {
            stored_tb,
            service_level: model.estimates(record, RtoLevel::Service),
            changed_tb_per_day,
            services,
            resynchronisation_s,
            protected_again,
            detection_delay_s: model.detection_delay().map(Seconds),
            explains_unknown: model.has_failed_repair(record) || record.gaps.is_empty(),
        }
    }

    /// The figures of the worst service. Empty if nothing is computed.
    pub fn text(&self) -> String {
        let slowest = self.service_level.iter().max_by_key(|estimate| estimate.rto);
        let rto = slowest.and_then(|estimate| match estimate.rto {
            Figure::UNKNOWN if self.explains_unknown => {
                estimate.undecided.as_ref().map(|undecided| format!("unknown: {undecided}"))
            }
            Figure::UNBOUNDED => Some("unbounded: more than ten years".to_owned()),
            rto => sum(rto, &estimate.rto_phases),
        });
        let rpo = self.services.iter().max_by_key(|one| one.rpo).and_then(|one| match one.rpo {
            Figure::PERMANENT => Some("permanent loss: no copy survives".to_owned()),
            Figure::UNBOUNDED => Some("unbounded: a link cannot carry the daily change".to_owned()),
            rpo => sum(rpo, &one.rpo_phases),
        });
        let resynchronisation =
            self.resynchronisation_s.map(|s| format!("{}, while users are served", time(s)));
        let protected = self.protected_again.map(figure);
        let rows = [
            ("RTO", rto),
            ("RPO at worst", rpo),
            ("noticed after", self.detection_delay_s.map(redone_writes)),
            ("resynchronisation", resynchronisation),
            ("protected again", protected),
        ];
        let rows = rows.map(|(label, text)| Some(paragraph(&format!("  {label:19}"), &text?)));
        let rows = String::from_iter(rows.into_iter().flatten());
        if rows.is_empty() {
            return rows;
        }
        format!(
            "computed phases ({} TB, changing by {} TB a day; set [data] and [recovery])\n{rows}\n",
            self.stored_tb, self.changed_tb_per_day
        )
    }
}
