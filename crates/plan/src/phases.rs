//! Adds the plan's own phases to an RTO or RPO that was simulated for one application.

use hadr_campaign::internal::{Basis, CellFigures, basis_of, is_restore};
use hadr_campaign::recovery::{LabelledPhase, Seconds};

use crate::estate::{Measure, Target};
use crate::finalist::{Computed, Part};
use crate::outcome::{Measured, Phase, PhaseKind};
use crate::verdicts::{Rule, sample, tail};

fn from_scenario(phase: &LabelledPhase) -> Phase {
    let kind = if is_restore(phase) { PhaseKind::Restore } else { PhaseKind::Other };
    Phase { name: phase.name.clone(), s: phase.s, basis: basis_of(phase), kind }
}

/// The phases of the application's scenario, and then those that it cannot show.
fn phases(figures: &CellFigures, computed: &Computed, measure: Measure) -> Vec<Phase> {
    let added = |name: &str, duration, basis, kind| Phase {
        name: name.to_owned(),
        s: Seconds(duration),
        basis,
        kind,
    };

    let mut phases = Vec::new();
    if measure == Measure::Rto {
        phases.extend(figures.headline.rto_phases.iter().map(from_scenario));
        phases.extend([
            added("restore-wait", computed.restore_wait, Basis::Computed, PhaseKind::RestoreWait),
            added("scale-up", computed.scale_up, Basis::Assumed, PhaseKind::ScaleUp),
        ]);
    } else {
        phases.extend(figures.tail_rpo_phases.iter().map(from_scenario));
        phases.push(added(
            "shared-link",
            computed.link_lag,
            Basis::Computed,
            PhaseKind::SharedLink,
        ));
    }
    phases.retain(|phase| !phase.s.0.is_zero());
    phases
}

pub(crate) fn measured(
    rule: &Rule,
    part: &Part<'_>,
    computed: &Computed,
    figures: &CellFigures,
    measure: Measure,
) -> Measured {
    let mut worst = sample(figures, measure).worst();
    worst.s = worst.s.map(|own| Seconds(own.0.saturating_add(computed.added(measure))));
    let target = Target::of(measure, computed.disaster.class());
    Measured {
        figure: tail(figures, computed, measure, rule.confidence),
        worst,
        target_s: part.targets.get(target).map(Seconds),
        phases: phases(figures, computed, measure),
    }
}
