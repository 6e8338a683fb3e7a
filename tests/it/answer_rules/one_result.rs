//! A result has one representation, so its parts cannot disagree, whatever the design.

use hadr::compare::{Assessment, CompareReport, Figure, TargetVerdict};
use hadr_campaign::RtoLevel;
use hadr_core::engine::time::SimDuration;
use hadr_recovery::{FigureKind, LabelledPhase};

use super::designs::Layout::{Cold, EmptyStandby, SingleSite, Stretched, Warm};
use super::designs::{Design, SYSTEMS};
use super::{Case, NEVER, fault, site_loss, targets};
use crate::choices::Choices;

/// Every system in a random layout under two disasters, and with an empty standby.
fn generated_reports() -> Vec<CompareReport> {
    let mut choices = Choices::for_test("one result");
    let mut reports = Vec::new();
    for system in SYSTEMS {
        let store = system.roles[0].0;
        let others = [
            fault("stop", store, "for = '40s'"),
            fault("kill", &format!("{store}@site:main"), NEVER),
            fault("disk-wipe", &format!("{store}@site:main"), "for = '10s'"),
        ];
        let other = others[choices.pick(&[0, 1, 2])].clone();
        let layout = choices.pick(&[SingleSite, Stretched, Warm, Cold]);
        let cases = [(layout, other), (layout, site_loss()), (EmptyStandby, site_loss())];

        for (layout, disaster) in cases {
            let design = Design::new(system, layout, &mut choices);
            let case = Case::new([design.text(), disaster], choices.below(1_000));
            let limits = [(); 2].map(|()| Some(choices.pick(&[1, 600, 40 * 86_400])));
            reports.push(case.report(|compare| compare.targets(targets(limits[0], limits[1]))));
        }
    }
    reports
}

/// Returns the number of unknown figures.
fn check_reasons(assessment: &Assessment) -> usize {
    let headline = assessment.cells[0].headline.as_ref().unwrap();
    let mut unknown = 0;
    for figure in [&headline.rto, &headline.rpo] {
        unknown += usize::from(figure.tail == Figure::UNKNOWN);
        assert!(figure.tail != Figure::UNKNOWN || figure.unknown_because.is_some(), "{figure:?}");
        if figure.unknown_because.is_some() {
            let passes = figure.thresholds.iter().any(|step| step.verdict < TargetVerdict::Unknown);
            assert!(!passes, "an unmeasured figure meets no target: {figure:?}");
        }
    }
    for phrase in assessment.phrases() {
        assert!(!phrase.chinese.is_ascii(), "{phrase:?}");
    }
    unknown
}

/// Returns the number of figures that have phases.
fn check_phases(assessment: &Assessment) -> usize {
    let Some(figures) = assessment.cells[0].figures() else { return 0 };
    let breakdowns: [(Figure, &[LabelledPhase]); 3] = [
        (figures.headline.rto, &figures.headline.rto_phases),
        (figures.full_recovery.rto, &figures.full_recovery.rto_phases),
        (figures.rpo, &figures.rpo_phases),
    ];
    let exact = breakdowns.into_iter().filter(|(figure, _)| figure.kind == FigureKind::Value);
    let checked = exact.inspect(|(figure, phases)| {
        let sum = phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.s.0);
        assert_eq!(figure.s.unwrap().0, sum, "{phases:?}");
    });
    checked.count()
}

/// Objectives and runs.csv read the reported run, and summary.json the statistics. Returns the
/// number of services that did not recover.
fn check_reported_run(report: &CompareReport) -> usize {
    let run = &report.comparison.records[0][0];
    let statistics = &report.assessment.statistics.cells[0].services;
    let mut unrecovered = 0;
    for level in [RtoLevel::Service, RtoLevel::FullRecovery] {
        for (measured, summary) in run.measurements(level).zip(statistics) {
            let (own, summarized) =
                (measured.measure.rto, summary.recovery[level].rto.max.unwrap());
            assert_eq!(own.censored(), summarized.censored(), "{} at {level:?}", summary.name);
            assert!(own.censored() || own == summarized, "{own:?} and {summarized:?} at {level:?}");
            unrecovered += usize::from(own.censored());
        }
    }
    unrecovered
}

#[test]
#[ignore = "run by .ci/run: simulates a dozen designs"]
fn the_parts_of_a_result_agree() {
    let (mut unknown, mut with_phases, mut unrecovered) = (0, 0, 0);
    for report in generated_reports() {
        unknown += check_reasons(&report.assessment);
        with_phases += check_phases(&report.assessment);
        unrecovered += check_reported_run(&report);
    }
    assert!(0 < unknown && 0 < with_phases && 0 < unrecovered, "each rule had cases to decide");
}
