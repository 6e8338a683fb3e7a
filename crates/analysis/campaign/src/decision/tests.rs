//! Tests of recommendations on synthetic comparisons.

use hadr_runner::record::{Rto, ServiceRecord};

use super::advice::excluded_disasters;
use super::*;
use crate::sample;
use crate::year::split_brains;

#[test]
fn recommends_best_cheapest_and_smallest_step() {
    let mut comparison = sample::comparison(90);
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        for measure in records.iter_mut().flat_map(|record| &mut record.services) {
            let rto = measure.measure.rto.span();
            measure.measure.unavailable = rto;
        }
    }
    let commands = vec!["hadr run".to_owned(); comparison.plan.cells.len()];
    let places =
        |data_centres| AnnualCost { data_centres, a_year: data_centres, ..AnnualCost::default() };
    let names = ["tutorial-sshfence", "qjm-stock", "nfs-unfenced"];
    let offers = names.into_iter().zip([1, 2, 1].map(places));
    let offers: Vec<_> =
        offers.map(|(architecture, bill)| PricedDesign { architecture, bill }).collect();
    let baseline = Some("tutorial-sshfence");
    let found = decide(&comparison, &commands, (&offers, baseline), "EUR").expect("years");
    for choice in &found.choices {
        let others = found.choices.iter().filter(|other| *other != choice);
        let mut no_worse = others.filter(|other| {
            !other.is_censored
                && other.away <= choice.away
                && other.lost <= choice.lost
                && other.split_brains <= choice.split_brains
                && other.bill.a_year <= choice.bill.a_year
        });
        assert_eq!(choice.beaten, no_worse.next().is_some(), "{choice:?}");
    }
    let recommended = |reason| {
        let mut of = found.advice.iter().filter(|advice| advice.why == reason);
        of.next().map(|advice| advice.architecture.as_str())
    };
    // The third design recovers fastest but has a split brain.
    let has_split_brain = found.choices.iter().map(|choice| choice.split.is_some());
    assert!(has_split_brain.eq([false, false, true]), "{found:?}");
    assert_eq!(recommended(RecommendationReason::Best), Some("qjm-stock"), "{found:?}");
    assert_eq!(recommended(RecommendationReason::SmallestStep), Some("qjm-stock"), "{found:?}");
    // The only other eligible design did not recover.
    assert!(found.advice.iter().all(|advice| advice.lead.is_none()), "{found:?}");
    // The rule of three.
    assert!((0.032..0.034).contains(&found.unseen()), "{found:?}");
    // The second design sometimes exceeds one minute of downtime.
    assert_eq!(recommended(RecommendationReason::Cheapest), None, "{found:?}");
    // A split brain counts even if its disaster has no rate.
    let third = comparison.plan.cells.iter_mut().filter(|cell| cell.architecture == names[2]);
    third.for_each(|cell| cell.every = None);
    let (times, split) = split_brains(&comparison, "nfs-unfenced");
    assert!(times == 0 && split.is_some());
    for cell in &mut comparison.plan.cells {
        cell.every = None;
    }
    assert!(decide(&comparison, &commands, (&offers, baseline), "EUR").is_none());
}

#[test]
fn lists_excluded_disasters_and_requires_objectives() {
    let mut comparison = sample::comparison(2);
    for cell in &mut comparison.plan.cells {
        let is_rated = cell.disaster == "jn-majority-loss";
        cell.every = is_rated.then_some(SimDuration::from_secs(31_557_600));
        cell.asked.objectives.retain(|_| cell.architecture != "qjm-stock");
    }
    // A loss counts even with an RPO of zero.
    let services = comparison.records.iter_mut().flatten().flat_map(|run| &mut run.services);
    for loss in services.filter_map(|service| service.measure.loss.as_mut()) {
        loss.rpo = loss.rpo.map(|_| SimDuration::ZERO);
    }
    let of = |design| excluded_disasters(&comparison, design);
    let loses = vec!["nn-host-power-loss".to_owned()];
    assert_eq!(of("nfs-unfenced"), (vec!["jn-majority-loss".to_owned()], loses));
    assert_eq!(of("tutorial-sshfence"), (vec![], vec!["nn-host-power-loss".to_owned()]));
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offers = [PricedDesign { architecture: "qjm-stock", bill: AnnualCost::default() }];
    let found = decide(&comparison, &commands, (&offers, None), "EUR").expect("years");
    assert_eq!(
        Vec::from_iter(found.advice.iter().map(|advice| advice.why)),
        [RecommendationReason::Best]
    );
}

#[test]
fn lead_becomes_significant_with_more_runs() {
    let lead = |runs| {
        let mut comparison = sample::comparison(runs);
        for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
            cell.every = Some(SimDuration::from_secs(31_557_600));
            for record in records {
                let is_steady = cell.architecture == "qjm-stock";
                let s = if is_steady { 10 } else { [14, 8][usize::from(record.seed % 2 == 1)] };
                let measure = &mut record.services[0].measure;
                measure.unavailable = SimDuration::from_secs(s);
                measure.rto = Rto::Lasted(measure.unavailable);
            }
        }
        let offers = ["tutorial-sshfence", "qjm-stock"]
            .map(|architecture| PricedDesign { architecture, bill: AnnualCost::default() });
        let commands = vec![String::new(); comparison.plan.cells.len()];
        let baseline = Some("tutorial-sshfence");
        let found = decide(&comparison, &commands, (&offers, baseline), "EUR").expect("years");
        let steps =
            found.advice.iter().any(|advice| advice.why == RecommendationReason::SmallestStep);
        let is_beaten = found.choices[0].beaten;
        assert_eq!(is_beaten, steps, "nobody is beaten by chance");
        let lead = found.advice.into_iter().next()?.lead.expect("there are two");
        assert_eq!(steps, !lead.may_be_chance(), "nobody takes a step for chance");
        Some((lead.by.as_millis(), lead.may_be_chance()))
    };
    assert_eq!([1, 4, 100].map(lead), [None, Some((2_000, true)), Some((2_000, false))]);
}

fn with_downtime(architecture: &str, [cut, fire]: [u64; 2]) -> Choice {
    let parts = [("cut", cut), ("fire", fire)];
    Choice {
        architecture: architecture.to_owned(),
        away: SimDuration::from_secs(cut + fire),
        away_at_least: false,
        lost: SimDuration::ZERO,
        lost_at_least: false,
        is_audited: true,
        split_brains: 0,
        split: None,
        bill: AnnualCost::default(),
        beaten: false,
        is_censored: false,
        parts: parts.map(|(name, s)| (name.to_owned(), SimDuration::from_secs(s))).into(),
    }
}

/// 10 + 40 against 70 + 10: a tie at half the partition rate or twice the fire rate.
#[test]
fn finds_break_even_rates() {
    let (best, other) = (with_downtime("best", [10, 40]), with_downtime("other", [70, 10]));
    let found = best
        .break_even_rates(&other)
        .map(|sensitivity| (sensitivity.disaster, sensitivity.rarer, sensitivity.tenths));
    let expected = [("cut".to_owned(), true, 20), ("fire".to_owned(), false, 20)];
    assert_eq!(found.take(2).collect::<Vec<_>>(), expected);
    assert_eq!(best.break_even_rates(&with_downtime("worse in both", [20, 50])).count(), 0);
}

#[test]
fn censored_design_dominates_nothing() {
    let (unrecovered, slow) = (with_downtime("burnt", [0, 10]), with_downtime("slow", [0, 90]));
    assert!(unrecovered.dominates(&slow));
    let unrecovered = Choice { is_censored: true, ..unrecovered };
    assert!(!unrecovered.dominates(&slow) && slow.impact() < unrecovered.impact());
}

#[test]
fn undersized_link_does_not_dominate() {
    let with = |a_year, line_carries_percent| Choice {
        bill: AnnualCost { a_year, line_carries_percent, ..AnnualCost::default() },
        ..with_downtime("one", [1, 1])
    };
    assert!(
        with(1, None).dominates(&with(2, None)) && !with(1, Some(50)).dominates(&with(2, None))
    );
}

#[test]
fn reports_loss_in_unshared_service() {
    let mut comparison = sample::comparison(2);
    let lossy = comparison.records[2][0].services[0].clone();
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        records.iter_mut().for_each(|record| record.services[0].measure.loss = None);
    }
    comparison.records[1][0].services.push(ServiceRecord { name: "own".into(), ..lossy });
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offer = |architecture| PricedDesign { architecture, bill: AnnualCost::default() };
    let offers = ["tutorial-sshfence", "qjm-stock"].map(offer);
    let decision = decide(&comparison, &commands, (&offers, None), "EUR").unwrap();
    assert_eq!(decision.advice[0].loses, ["own"]);
    assert!(decision.choices.iter().all(|choice| !choice.is_audited));
}

#[test]
fn excludes_design_without_injected_faults() {
    let mut comparison = sample::comparison(3);
    let spared = "qjm-stock";
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        records.iter_mut().filter(|_| cell.architecture == spared).for_each(sample::clear_faults);
    }
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offer = |architecture| PricedDesign { architecture, bill: AnnualCost::default() };
    let offers = ["tutorial-sshfence", spared].map(offer);
    let decision = decide(&comparison, &commands, (&offers, None), "EUR").unwrap();
    assert_eq!((decision.choices.len(), decision.unstruck), (1, vec![spared.to_owned()]));
}
