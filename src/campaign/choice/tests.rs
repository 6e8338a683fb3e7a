//! Tests: what is advised, and what is said beside it.
//!
//! Here: comparisons that are made by hand.
//! Never here: runs.
//! Modelled on: brute force over all pairs.

use super::*;
use crate::campaign::sample;
use crate::runner::record::Rto;

#[test]
fn advice_names_the_best_the_cheapest_that_keeps_its_word_and_the_smallest_step() {
    let mut comparison = sample::comparison(90);
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        for measure in records.iter_mut().flat_map(|record| &mut record.services) {
            let rto = measure.measure.rto.span();
            measure.measure.unavailable = rto;
        }
    }
    let commands = vec!["hadr run".to_owned(); comparison.plan.cells.len()];
    let places = |data_centres| Bill { data_centres, a_year: data_centres, ..Bill::default() };
    let names = ["tutorial-sshfence", "qjm-stock", "nfs-unfenced"];
    let offers = names.into_iter().zip([1, 2, 1].map(places));
    let offers: Vec<_> = offers.map(|(architecture, bill)| Offer { architecture, bill }).collect();
    let today = Some("tutorial-sshfence");
    let found = decide(&comparison, &commands, (&offers, today), "EUR").expect("years");
    for one in &found.choices {
        let others = found.choices.iter().filter(|other| *other != one);
        let mut no_worse = others.filter(|other| {
            !other.is_open
                && other.away <= one.away
                && other.lost <= one.lost
                && other.split_brains <= one.split_brains
                && other.bill.a_year <= one.bill.a_year
        });
        assert_eq!(one.beaten, no_worse.next().is_some(), "{one:?}");
    }
    let advised = |why| {
        let mut of = found.advice.iter().filter(|advice| advice.why == why);
        of.next().map(|advice| advice.architecture.as_str())
    };
    // The third is back soonest, but two write at a time.
    let torn = found.choices.iter().map(|choice| choice.split.is_some());
    assert!(torn.eq([false, false, true]), "{found:?}");
    assert_eq!(advised(Why::Best), Some("qjm-stock"), "{found:?}");
    assert_eq!(advised(Why::SmallestStep), Some("qjm-stock"), "{found:?}");
    // The only other one that could be advised was not seen to come back.
    assert!(found.advice.iter().all(|advice| advice.lead.is_none()), "{found:?}");
    // The rule of three.
    assert!((0.032..0.034).contains(&found.unseen()), "{found:?}");
    // The second is away for longer than a minute now and then.
    assert_eq!(advised(Why::Cheapest), None, "{found:?}");
    // A split brain counts though nobody says how often it comes.
    let third = comparison.plan.cells.iter_mut().filter(|cell| cell.architecture == names[2]);
    third.for_each(|cell| cell.every = None);
    let (times, split) = split_brains(&comparison, "nfs-unfenced");
    assert!(times == 0 && split.is_some());
    for cell in &mut comparison.plan.cells {
        cell.every = None;
    }
    assert!(decide(&comparison, &commands, (&offers, today), "EUR").is_none());
}

#[test]
fn what_a_year_leaves_out_is_named_and_who_was_asked_nothing_keeps_nothing() {
    let mut comparison = sample::comparison(2);
    for cell in &mut comparison.plan.cells {
        let is_rated = cell.disaster == "jn-majority-loss";
        cell.every = is_rated.then_some(SimDuration::from_secs(31_557_600));
        cell.asked.objectives.retain(|_| cell.architecture != "qjm-stock");
    }
    // A loss is one, whether it has an age or not.
    let services = comparison.records.iter_mut().flatten().flat_map(|run| &mut run.services);
    for loss in services.filter_map(|one| one.measure.loss.as_mut()) {
        loss.rpo = loss.rpo.map(|_| SimDuration::ZERO);
    }
    let of = |design| not_weighed(&comparison, design);
    let loses = vec!["nn-host-power-loss".to_owned()];
    assert_eq!(of("nfs-unfenced"), (vec!["jn-majority-loss".to_owned()], loses));
    assert_eq!(of("tutorial-sshfence"), (vec![], vec!["nn-host-power-loss".to_owned()]));
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offers = [Offer { architecture: "qjm-stock", bill: Bill::default() }];
    let found = decide(&comparison, &commands, (&offers, None), "EUR").expect("years");
    assert_eq!(Vec::from_iter(found.advice.iter().map(|advice| advice.why)), [Why::Best]);
}

#[test]
fn a_lead_is_chance_until_the_runs_are_enough() {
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
            .map(|architecture| Offer { architecture, bill: Bill::default() });
        let commands = vec![String::new(); comparison.plan.cells.len()];
        let today = Some("tutorial-sshfence");
        let found = decide(&comparison, &commands, (&offers, today), "EUR").expect("years");
        let steps = found.advice.iter().any(|advice| advice.why == Why::SmallestStep);
        let is_beaten = found.choices[0].beaten;
        assert_eq!(is_beaten, steps, "nobody is beaten by chance");
        let lead = found.advice.into_iter().next()?.lead.expect("there are two");
        assert_eq!(steps, !lead.may_be_chance(), "nobody takes a step for chance");
        Some((lead.by.as_millis(), lead.may_be_chance()))
    };
    assert_eq!([1, 4, 100].map(lead), [None, Some((2_000, true)), Some((2_000, false))]);
}

fn costing(architecture: &str, [cut, fire]: [u64; 2]) -> Choice {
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
        bill: Bill::default(),
        beaten: false,
        is_open: false,
        parts: parts.map(|(name, s)| (name.to_owned(), SimDuration::from_secs(s))).into(),
    }
}

/// 10 + 40 against 70 + 10: level at half as many cuts, or at twice as many fires.
#[test]
fn a_lead_ends_at_the_rate_at_which_both_sums_are_equal() {
    let (best, other) = (costing("best", [10, 40]), costing("other", [70, 10]));
    let found = best.unless(&other).map(|one| (one.disaster, one.rarer, one.tenths));
    let expected = [("cut".to_owned(), true, 20), ("fire".to_owned(), false, 20)];
    assert_eq!(found.take(2).collect::<Vec<_>>(), expected);
    assert_eq!(best.unless(&costing("worse in both", [20, 50])).count(), 0);
}

#[test]
fn what_never_came_back_beats_nothing_because_its_runs_ended() {
    let (burnt, slow) = (costing("burnt", [0, 10]), costing("slow", [0, 90]));
    assert!(burnt.beats(&slow));
    let burnt = Choice { is_open: true, ..burnt };
    assert!(!burnt.beats(&slow) && slow.missed() < burnt.missed());
}

#[test]
fn a_line_that_is_too_narrow_is_no_bargain() {
    let with = |a_year, line_carries_percent| Choice {
        bill: Bill { a_year, line_carries_percent, ..Bill::default() },
        ..costing("one", [1, 1])
    };
    assert!(with(1, None).beats(&with(2, None)) && !with(1, Some(50)).beats(&with(2, None)));
}

#[test]
fn a_loss_that_is_in_no_sum_is_named_and_vouches_for_no_audit() {
    let mut comparison = sample::comparison(2);
    let lossy = comparison.records[2][0].services[0].clone();
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        records.iter_mut().for_each(|record| record.services[0].measure.loss = None);
    }
    comparison.records[1][0].services.push(ServiceRecord { name: "own".into(), ..lossy });
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offer = |architecture| Offer { architecture, bill: Bill::default() };
    let offers = ["tutorial-sshfence", "qjm-stock"].map(offer);
    let decision = decide(&comparison, &commands, (&offers, None), "EUR").unwrap();
    assert_eq!(decision.advice[0].loses, ["own"]);
    assert!(decision.choices.iter().all(|choice| !choice.is_audited));
}

#[test]
fn a_design_that_nothing_struck_is_left_out_and_named() {
    let mut comparison = sample::comparison(3);
    let spared = "qjm-stock";
    for (cell, records) in comparison.plan.cells.iter_mut().zip(&mut comparison.records) {
        cell.every = Some(SimDuration::from_secs(31_557_600));
        records.iter_mut().filter(|_| cell.architecture == spared).for_each(sample::spare);
    }
    let commands = vec![String::new(); comparison.plan.cells.len()];
    let offer = |architecture| Offer { architecture, bill: Bill::default() };
    let offers = ["tutorial-sshfence", spared].map(offer);
    let decision = decide(&comparison, &commands, (&offers, None), "EUR").unwrap();
    assert_eq!((decision.choices.len(), decision.unstruck), (1, vec![spared.to_owned()]));
}
