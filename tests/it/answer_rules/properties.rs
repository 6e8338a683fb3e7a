//! Checks each rule on generated designs. Each test also shows that its rule had cases to decide.

use std::collections::BTreeSet;

use hadr::compare::Figure;

use super::designs::Layout::{Cold, EmptyStandby, ReversedJob, SingleSite, Stretched, Warm};
use super::designs::{Design, HDFS, KAFKA, KUDU, SYSTEMS, ZOOKEEPER};
use super::{Case, NEVER, SNAPSHOTS, admin, computed, deletion, fault, site_loss, targets};
use crate::choices::Choices;

const YEAR_S: u64 = 365 * 86_400;

/// Designs with a mirror, and disasters that take one copy after the other.
fn losses_in_turn(design: Design, choices: &mut Choices) -> Vec<(String, String)> {
    let Some((job, ..)) = design.system.job else { return Vec::new() };
    let text = Design { layout: choices.pick(&[Warm, Cold]), ..design }.text();
    let fire = |site, at| fault("power-loss", site, NEVER).replace("5s", at);

    let mut cases = Vec::new();
    for (first, second) in [("site:remote", "site:main"), ("site:main", "site:remote")] {
        let holders = format!("{}@{first}", design.system.roles[0].0);
        let wipe = fault("disk-wipe", &holders, "for = '10s'");
        cases.push((text.clone(), wipe + &fire(second, choices.pick(&["25s", "200s"]))));
    }
    if job == "distcp" {
        let command = choices.pick(&["hdfs-delete-written", "hdfs-dfs-rm-written"]);
        cases.push((text + SNAPSHOTS, admin(command, "5s") + &fire("site:main", "210s")));
    }
    cases
}

#[test]
fn destroying_every_copy_meets_no_target() {
    let mut choices = Choices::for_test("destroyed");
    for system in SYSTEMS {
        let store = system.roles[0].0;
        let design =
            Design::new(system, choices.pick(&[SingleSite, Stretched, Warm]), &mut choices);
        let alone = Design { layout: SingleSite, ..design };
        let pause = Case::new([alone.text(), fault("stop", store, "for = '2s'")], 0);
        let control = pause.assess(|compare| compare.targets(targets(Some(YEAR_S), None)));
        assert_eq!(control.meets_targets(), Some(true), "{design:?} must pass a harmless fault");

        let wipe = fault("disk-wipe", store, choices.pick(&["for = '1s'", "for = '1m'", NEVER]));
        let remote = format!("{store}@site:remote");
        let both_sites = match design.layout {
            SingleSite => site_loss(),
            _ if choices.pick(&[false, true]) => fault("power-loss", "servers", NEVER),
            Stretched | EmptyStandby | ReversedJob | Warm | Cold => {
                site_loss() + &fault("disk-wipe", &remote, "for = '1s'")
            }
        };
        let mut cases = vec![(design.text(), wipe), (design.text(), both_sites)];
        cases.extend(losses_in_turn(design, &mut choices));
        for (text, disaster) in cases {
            let case = Case::new([text, disaster], choices.below(1_000));
            let limit = Some(choices.pick(&[10, 4 * 3_600, YEAR_S]));
            for targets in [targets(limit, None), targets(None, limit)] {
                let found = case.assess(|it| it.targets(targets).set("data.stored_tb=0.001"));
                assert_eq!(found.cells[0].rpo(), Some(Figure::PERMANENT), "{design:?}");
                assert_eq!(found.meets_targets(), Some(false), "{design:?}");
                assert_eq!(found.recommendation.unwrap().design, None);
            }
        }
    }
}

#[test]
fn unconnected_standby_improves_nothing() {
    let (mut choices, mut failovers) = (Choices::for_test("standby"), 0);
    for system in SYSTEMS {
        let design = Design { is_manual: false, ..Design::new(system, SingleSite, &mut choices) };
        let (mut layouts, mut disasters) = (vec![SingleSite, EmptyStandby], vec![site_loss()]);
        if system.job.is_some() {
            layouts.extend([ReversedJob, Warm]);
            disasters.push(fault(
                choices.pick(&["isolate", "network-partition"]),
                "site:main",
                "for = '30m'",
            ));
        }
        let designs = layouts.iter().map(|&layout| Design { layout, ..design }.text());
        let found = Case::new(designs.chain(disasters), choices.below(1_000)).assess(|it| it);

        assert_eq!(found.cells[0].rpo(), Some(Figure::PERMANENT), "{design:?}");
        for cells in found.cells.chunks(layouts.len()) {
            for (cell, layout) in cells.iter().zip(&layouts) {
                let is_better = cell.rto() < cells[0].rto() || cell.rpo() < cells[0].rpo();
                assert_eq!(is_better, *layout == Warm, "{layout:?}, {design:?}: {cell:?}");
                failovers +=
                    usize::from(*layout != Warm && cell.aftermath().resynchronisation_s.is_some());
            }
        }
    }
    assert!(4 <= failovers, "only {failovers} runs failed over to an empty cluster");
}

#[test]
#[ignore = "run by .ci/long commands"]
fn tighter_target_never_gives_a_cheaper_firm_recommendation() {
    let mut choices = Choices::for_test("tighter");
    let layouts = [(SingleSite, true), (Cold, true), (Warm, true), (Warm, false)];
    let sites = layouts.map(|(layout, is_manual)| {
        let design = Design { is_manual, ..Design::new(HDFS, layout, &mut choices) };
        design.text().replace("horizon = '4m'", "horizon = '30m'")
    });
    let ensemble = Design::new(ZOOKEEPER, SingleSite, &mut choices).text();
    let ensembles = [1, 3, 5].map(|size| ensemble.replace("count = 3", &format!("count = {size}")));

    let host_loss = fault("power-loss", "host:zk1", NEVER);
    for (designs, disaster, has_rpo) in
        [(&sites[..], site_loss(), true), (&ensembles, host_loss, false)]
    {
        let case = Case::new(designs.iter().cloned().chain([disaster]), choices.below(1_000));
        let (mut costs, mut rpo_s) = (Vec::new(), 3_600);
        for rto_s in [YEAR_S, 7_200, 600, 300, 20] {
            rpo_s -= choices.below(rpo_s / 2);
            let targets = targets(Some(rto_s + choices.below(rto_s / 2)), has_rpo.then_some(rpo_s));
            let found = case.assess(|it| it.targets(targets).max_runs(60));
            let answer = found.recommendation.filter(|answer| answer.firm).and_then(|it| it.design);
            let chosen = found.designs.iter().find(|it| Some(&it.architecture) == answer.as_ref());
            costs.extend(chosen.map(|design| design.annual_cost));
        }
        assert!(costs.is_sorted(), "{costs:?}");
        assert!(costs.first() < costs.last(), "the targets must change the answer: {costs:?}");
    }
}

#[test]
fn more_data_never_restores_faster() {
    let (mut choices, mut transfers) = (Choices::for_test("volume"), BTreeSet::new());
    let cases = [
        (choices.pick(&SYSTEMS), SingleSite, "", site_loss()),
        (choices.pick(&[HDFS, KUDU]), Cold, "", site_loss()),
        (HDFS, Warm, "", fault("disk-wipe", "datanode@site:main", "for = '10s'")),
        (HDFS, choices.pick(&[SingleSite, Stretched]), SNAPSHOTS, deletion("hdfs-delete-written")),
        (HDFS, choices.pick(&[SingleSite, Warm]), "", deletion("hdfs-dfs-rm-written")),
        (KAFKA, Stretched, "", site_loss()),
    ];
    for (system, layout, more, disaster) in cases {
        let design = Design::new(system, layout, &mut choices);
        let case = Case::new([design.text() + more, disaster], choices.below(1_000));
        let rate = format!("data.restore_gbit_s={}", choices.pick(&["0.001", "1", "400"]));

        let cells = [1, 2 + choices.below(100), 500 + choices.below(5_000), 1_000_000].map(|tb| {
            case.assess(|it| it.set(&rate).set(&format!("data.stored_tb={tb}"))).cells.remove(0)
        });
        let rtos = cells.each_ref().map(|cell| cell.rto());
        assert!(rtos.is_sorted() && rtos[0] < rtos[1], "{design:?}: {rtos:?}");
        assert!(cells.is_sorted_by_key(|cell| cell.figures().unwrap().downtime), "{cells:?}");
        assert!(cells.is_sorted_by_key(|cell| cell.aftermath().protected_again), "{cells:?}");
        transfers.extend(computed(&cells[0]).pop().map(str::to_owned));
    }
    assert_eq!(Vec::from_iter(transfers), ["copy-back", "reload", "restore"]);
}

#[test]
#[ignore = "run by .ci/long commands"]
fn longer_horizon_never_turns_a_pass_into_a_miss() {
    let (mut choices, mut passes, mut others) = (Choices::for_test("horizon"), 0, 0);
    for system in [SYSTEMS, SYSTEMS].concat() {
        let design = Design::new(system, choices.pick(&[SingleSite, Stretched]), &mut choices);
        let role = choices.pick(system.roles).0;
        let target = match design.layout == Stretched && choices.pick(&[false, true]) {
            true => "site:remote".to_owned(),
            false => format!("{role}@site:main"),
        };
        let kind = choices.pick(&["kill", "stop", "power-loss", "isolate", "disk-stall"]);
        let mut disaster =
            fault(kind, &target, choices.pick(&["for = '10s'", "for = '3m'", NEVER]));
        if choices.pick(&[false, true]) {
            disaster += &fault("stop", system.roles[0].0, "for = '2m'").replace("5s", "6m");
        }

        let case = Case::new([design.text(), disaster], choices.below(1_000));
        let short = choices.pick(&["30s", "70s", "4m", "370s"]);
        for rto_s in [30, 150, 600, 2_400, 86_400] {
            let [short, long] = [short, "40m"].map(|horizon| {
                let (horizon, targets) =
                    (format!("run.horizon={horizon}"), targets(Some(rto_s), None));
                case.assess(|it| it.set(&horizon).targets(targets)).meets_targets()
            });
            assert!(short != Some(true) || long == Some(true), "{rto_s} s: {design:?}, {long:?}");
            passes += usize::from(short == Some(true));
            others += usize::from(long != Some(true));
        }
    }
    assert!(10 <= passes && 10 <= others, "{passes} passes and {others} other results");
}
