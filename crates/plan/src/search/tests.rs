//! Checks the search against an enumeration, on generated estates with made-up server prices.

use hadr_campaign::internal::whole;
use hadr_campaign::recovery::FailureClass;
use hadr_core::engine::time::SimDuration;
use hadr_scenario::assumptions::price_list::PriceList;
use proptest::prelude::*;
use proptest::sample::select;

use super::*;
use crate::Disaster;
use crate::arithmetic::first_copy_time;
use crate::conflicts::relax;
use crate::constraints::{Constraint, Miss};
use crate::cost::Fleet;
use crate::estate::{Application, Configuration, EstateFile, ExistingLink, Measure, Target};
use crate::exhaustive::all_candidates;
use crate::finalist::Finalist;

const TIMEOUTS: [Timeouts; 2] = [Timeouts::Default, Timeouts::Tuned];

fn application() -> impl Strategy<Value = String> {
    let volumes = (1..3_000_u32, 0..8_u32, select(&["hdfs", "kafka", "hbase", "hive"][..]));
    let rto = select(&["10m", "4h", "2d", "10d", "45d", "any"][..]);
    let rpo = select(&["0", "10m", "1h", "30h"][..]);
    let logical = (select(&["2d", "10d", "45d", "any"][..]), select(&["1h", "30h", "any"][..]));
    let latency = select(&["5ms", "any"][..]);
    (volumes, rto, rpo, logical, latency).prop_map(
        |((tb, daily, uses), rto, rpo, logical, latency)| {
            format!(
                "uses = {uses:?}\ndata = \"{tb}TB\"\ndaily_change = \"{daily}TB\"\nrto = {rto:?}\n\
             rpo = {rpo:?}\nwrite_latency = {latency:?}\n\
             targets.logical = {{ rto = {:?}, rpo = {:?} }}\n",
                logical.0, logical.1
            )
        },
    )
}

fn sites() -> impl Strategy<Value = Vec<u32>> {
    select(vec![vec![600], vec![30], vec![30, 600], vec![200, 1_500]])
}

fn estate(sites: &[u32], applications: &[(usize, String)]) -> Estate {
    let mut text = "[[site]]\nname = \"main\"\n".to_owned();
    text.extend(
        sites.iter().map(|km| format!("[[site]]\nname = \"s{km}\"\ndistance = \"{km}km\"\n")),
    );
    text.extend(
        applications.iter().map(|(at, it)| format!("[[application]]\nname = \"a{at}\"\n{it}")),
    );
    EstateFile::read("e.toml", &text)
        .unwrap()
        .complete(PriceList::default(), Configuration::default())
}

fn numbered(applications: Vec<String>) -> Vec<(usize, String)> {
    applications.into_iter().enumerate().collect()
}

fn costs(estate: &Estate) -> Costs {
    let fleet = |application: &Application, choice: &Choice, _| {
        let remote = match choice.standby_kind() {
            None => 0.0,
            Some(_) if choice.is_replicated() => 0.5 + choice.standby_capacity(application) / 2.0,
            Some(_) => 0.15,
        };
        let mut fleet = Fleet::default();
        let copies = 1.0 + f64::from(u8::from(choice.is_stretched)) + remote;
        fleet.cost.servers = whole(copies * (20_000.0 + 150.0 * application.data_tb));
        Ok(fleet)
    };
    Costs::with(estate, fleet).unwrap()
}

fn cheapest(estate: &Estate, constraints: &Constraints) -> Option<Candidate> {
    let costs = costs(estate);
    let search = Search::new(estate, &costs, constraints, Evidence::All, TIMEOUTS);
    let found = search.cheapest(Query::of(&estate.targets()));
    assert!(found.is_complete);
    found.candidate
}

/// No plan counts as dearer than any.
fn least_cost(estate: &Estate) -> u64 {
    cheapest(estate, &Constraints::default()).map_or(u64::MAX, |candidate| candidate.annual_cost)
}

/// Judges a candidate by the figures that would be reported, without the search's data structures.
fn is_within_targets(estate: &Estate, candidate: &Candidate) -> bool {
    let (targets, constraints) = (estate.targets(), Constraints::default());
    let survives =
        candidate.choices.iter().zip(&estate.applications).all(|(choice, application)| {
            let deployment =
                Deployment { estate, application, setup: &candidate.setup, choice: *choice };
            let (shape, own) = (deployment.shape(), &application.targets);
            constraints.about(shape, Evidence::All).is_usable(own.get(Target::WRITE_LATENCY))
                && Disaster::for_design(&shape, own).into_iter().all(|disaster| {
                    let limit = own.limit(Measure::Rto, disaster.class());
                    deployment.route(disaster).is_some_and(|route| route.fixed <= limit)
                })
        });
    if !survives {
        return false;
    }

    let parts = Finalist::new(estate, candidate, &targets, &constraints).parts;
    let deployments = Vec::from_iter(parts.iter().map(|part| part.deployment));
    let first_copy_max = estate.first_copy().unwrap_or(SimDuration::MAX);
    (0..2).all(|link| first_copy_time(&deployments, link, candidate.links[link]) <= first_copy_max)
        && parts.iter().all(|part| {
            part.computed.iter().all(|it| {
                let limit = |measure| part.targets.limit(measure, it.disaster.class());
                it.rto <= limit(Measure::Rto) && it.rpo <= limit(Measure::Rpo)
            })
        })
}

fn config(cases: u32) -> ProptestConfig {
    let rng_seed = proptest::test_runner::RngSeed::Fixed(0);
    ProptestConfig {
        cases,
        rng_seed,
        failure_persistence: None,
        max_shrink_iters: 50,
        ..ProptestConfig::default()
    }
}

proptest! {
    #![proptest_config(config(12))]

    #[test]
    fn agrees_with_enumeration(applications in prop::collection::vec(application(), 2)) {
        let mut estate = estate(&[600], &numbered(applications));
        // This keeps the enumeration small, and makes the applications compete for bandwidth.
        estate.prices.data.restore_gbit_s = Some(10.0);
        estate.sites[1].link = Some(ExistingLink { gbit_s: 6.0, is_upgradable: false });
        let all = all_candidates(&estate, &costs(&estate));
        let first = all.iter().find(|candidate| is_within_targets(&estate, candidate));
        prop_assert_eq!(least_cost(&estate), first.map_or(u64::MAX, |it| it.annual_cost));
    }
}

proptest! {
    #![proptest_config(config(150))]

    #[test]
    fn plans_are_within_their_targets(
        sites in sites(),
        all in prop::collection::vec(application(), 1..6),
    ) {
        let mut estate = estate(&sites, &numbered(all));
        let (costs, constraints) = (costs(&estate), Constraints::default());
        let search = Search::new(&estate, &costs, &constraints, Evidence::All, TIMEOUTS);
        let relaxed = relax(&search, &estate.targets()).targets.unwrap();
        estate.applications.iter_mut().zip(relaxed).for_each(|(it, own)| it.targets = own);
        prop_assert!(is_within_targets(&estate, &cheapest(&estate, &constraints).unwrap()));
    }

    #[test]
    fn tighter_targets_never_cost_less(
        sites in sites(),
        all in prop::collection::vec(application(), 1..5),
        target in select(Vec::from_iter(Target::all())),
        percent in 0..100_u64,
    ) {
        let mut estate = estate(&sites, &numbered(all));
        let before = least_cost(&estate);
        let targets = &mut estate.applications.last_mut().unwrap().targets;
        let limit = targets.get(target).unwrap_or(SimDuration::from_secs(60 * 86_400));
        targets.set(target, Some(limit.scaled(percent, 100)));
        prop_assert!(before <= least_cost(&estate));
    }

    #[test]
    fn more_data_never_costs_less(
        sites in sites(),
        all in prop::collection::vec(application(), 1..5),
        factors in (1.0..3.0, 1.0..3.0),
    ) {
        let mut estate = estate(&sites, &numbered(all));
        let before = least_cost(&estate);
        estate.applications[0].data_tb *= factors.0;
        estate.applications[0].daily_change_tb *= factors.1;
        prop_assert!(before <= least_cost(&estate));
    }

    #[test]
    fn order_does_not_matter(
        sites in sites(),
        all in prop::collection::vec(application(), 2..6).prop_map(numbered).prop_shuffle(),
    ) {
        let (mut sorted, reversed) = (all.clone(), Vec::from_iter(sites.iter().rev().copied()));
        sorted.sort();
        let [one, two] = [estate(&sites, &all), estate(&reversed, &sorted)];
        let none = Constraints::default();
        prop_assert_eq!(cheapest(&one, &none), cheapest(&two, &none));
    }
}

#[test]
fn first_copy_also_sizes_the_link_to_the_partner() {
    let lake = "uses = \"hdfs\"\ndata = \"1PB\"\ndaily_change = \"1TB\"\nrto = \"any\"\n\
                rpo = \"0\"\ntargets.logical = \"any\"\n";
    let estate = estate(&[200, 1_500], &[(0, lake.to_owned())]);
    let found = cheapest(&estate, &Constraints::default()).unwrap();
    // 1,000 TB in 30 days and 1 TB a day are 3.18 Gbit/s.
    assert_eq!(found.links[found.setup.partner_link()], 4.0);
}

#[test]
fn a_near_miss_buys_bandwidth_instead_of_another_design() {
    let lake = "uses = \"hdfs\"\ndata = \"1PB\"\ndaily_change = \"1TB\"\n\
                rto = \"any\"\nrpo = \"48h\"\ntargets.logical.rto = \"93d\"\n";
    let mut estate = estate(&[600], &[(0, lake.to_owned())]);
    // The restore must be what sets the bandwidth.
    estate.applications[0].targets.set(Target::FIRST_COPY, None);
    let mut constraints = Constraints::default();
    let first = cheapest(&estate, &constraints).unwrap();
    assert_eq!(first.links[0], 1.0, "1 PB takes 92.6 days at 1 Gbit/s");

    let finalist = Finalist::new(&estate, &first, &estate.targets(), &constraints);
    let limit = estate.applications[0].targets.limit(Measure::Rto, FailureClass::Logical);
    let miss = Miss {
        disaster: Disaster::Ransomware,
        measure: Measure::Rto,
        computed: finalist.parts[0].computed.last().unwrap().rto,
        least_target: Some(limit + SimDuration::from_secs(60)),
        backups: None,
    };
    for timeouts in TIMEOUTS {
        let shape = crate::design::Shape { timeouts, ..finalist.parts[0].deployment.shape() };
        constraints.add(shape, Constraint::Misses(miss), true);
    }
    let second = cheapest(&estate, &constraints).unwrap();
    assert_eq!((second.links[0], &second.choices), (2.0, &first.choices));
}
