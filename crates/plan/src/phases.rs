//! Splits an RTO or RPO into phases that are simulated, computed or assumed.

use hadr_campaign::internal::{CellFigures, basis_of, is_restore};
use hadr_campaign::recovery::Seconds;
use hadr_core::engine::time::SimDuration;

use crate::Disaster;
use crate::arithmetic::{DETECTION, ISOLATION, LOGICAL_RESPONSE};
use crate::estate::{Measure, Target};
use crate::finalist::{Computed, Part};
use crate::outcome::{Basis, Measured, Phase, PhaseKind};
use crate::verdicts::{Rule, sample, tail};

pub(crate) fn measured(
    rule: &Rule,
    part: &Part<'_>,
    computed: &Computed,
    figures: &CellFigures,
    measure: Measure,
) -> Measured {
    let phase = |name: &str, time, basis| Phase {
        name: name.to_owned(),
        s: Seconds(time),
        basis,
        kind: PhaseKind::Other,
    };
    let own = if measure == Measure::Rto {
        &figures.headline.rto_phases
    } else {
        &figures.tail_rpo_phases
    };
    let mut phases = Vec::from_iter(own.iter().map(|it| {
        let kind = if is_restore(it) { PhaseKind::Restore } else { PhaseKind::Other };
        Phase { kind, ..phase(&it.name, it.s.0, basis_of(it)) }
    }));

    if measure == Measure::Rto && computed.fails_over && part.subject.shape().is_automatic() {
        // Operators are paged too, and end phases of the trace although no client waits for them.
        let in_run =
            own.iter().filter(|it| !it.computed).fold(SimDuration::ZERO, |sum, it| sum + it.s.0);
        let restart = Some(part.subject.estate.options.operators.restart_clients);
        let restart = restart.filter(|it| *it + DETECTION <= in_run).unwrap_or_default();
        let mut is_computed = own.iter().map(|it| it.computed);
        phases.retain(|_| is_computed.next() == Some(true));
        let failover = phase("simulated", in_run.saturating_sub(restart), Basis::Simulated);
        phases.splice(0..0, [failover, phase("client restart", restart, Basis::Assumed)]);
    }
    if measure == Measure::Rto {
        // These waits pass in the simulation, but it is the disaster's file that sets them.
        let waits = [
            (Disaster::Isolation, "fault-duration", ISOLATION),
            (Disaster::FilesDeleted, "response", LOGICAL_RESPONSE),
        ];
        let simulated = phases.iter().filter(|it| it.basis == Basis::Simulated);
        let simulated = simulated.fold(SimDuration::ZERO, |sum, it| sum + it.s.0);
        if let Some((_, name, wait)) = waits
            .into_iter()
            .find(|it| it.0 == computed.disaster && it.2 <= simulated && !computed.fails_over)
        {
            phases.retain(|it| it.basis != Basis::Simulated);
            let rest = phase("simulated", simulated.saturating_sub(wait), Basis::Simulated);
            phases.splice(0..0, [phase(name, wait, Basis::Assumed), rest]);
        }
        phases.push(Phase {
            kind: PhaseKind::RestoreWait,
            ..phase("restore-wait", computed.restore_wait, Basis::Computed)
        });
        phases.push(Phase {
            kind: PhaseKind::ScaleUp,
            ..phase("scale-up", computed.scale_up, Basis::Assumed)
        });
    } else {
        phases.push(Phase {
            kind: PhaseKind::SharedLink,
            ..phase("shared-link", computed.link_lag, Basis::Computed)
        });
    }
    phases.retain(|it| !it.s.0.is_zero());

    let mut worst = sample(figures, measure).worst();
    worst.s = worst.s.map(|own| Seconds(own.0.saturating_add(computed.added(measure))));
    Measured {
        figure: tail(figures, computed, measure, rule.confidence),
        worst,
        target_s: part.targets.get(Target::of(measure, computed.disaster.class())).map(Seconds),
        phases,
    }
}
