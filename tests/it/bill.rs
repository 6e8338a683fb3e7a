//! Bill: what is built, times what it costs.
//!
//! Here: sums by hand; a file of prices that is wrong.
//! Never here: which design is advised (unit tests of `campaign::choice`).
//! Modelled on: -

use hadr::campaign::bill::bill;
use hadr::scenario::prices::{PRICES, Prices};
use hadr::scenario::{Document, FileReader, Scenario, Vocabulary, load};
use hadr::systems::Registry;

struct Text(String);

impl FileReader for Text {
    fn read(&self, _: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.clone().into_bytes())
    }
}

/// One cluster over so many places of one city, and a witness elsewhere; `more` roles.
fn design(places: usize, more: &str) -> Scenario {
    let racks: Vec<_> = (0..places).map(|nth| format!("\"rack:r{nth}\"")).collect();
    let sites = (0..places).map(|nth| {
        format!("[[topology.site]]\nname=\"s{nth}\"\nregion=\"a\"\nracks=[\"r{nth}\"]\n")
    });
    let text = format!(
        "{}[[topology.site]]\nname=\"w\"\nregion=\"b\"\n[topology.roles]\n\
         namenode={{count=2,on=\"rack:r0\",group=\"a\"}}\n\
         datanode={{count={places},on=[{}],group=\"a\"}}\n\
         journalnode={{count=3,on=\"rack:r0\"}}\nzookeeper={{count=1,on=\"site:w\"}}\n{more}",
        sites.collect::<String>(),
        racks.join(","),
    );
    let words = Vocabulary::of(&Registry::builtin());
    match load("design.toml", &[], &Text(text), &words).map(|loaded| loaded.document) {
        Ok(Document::Scenario(scenario)) => *scenario,
        Ok(Document::Disaster(_)) => panic!("it has a topology"),
        Err(complaint) => panic!("{complaint}"),
    }
}

#[test]
fn a_bill_is_the_sum_of_what_is_built() {
    let prices = Prices::read(PRICES).expect("ours");
    let one = bill(&design(1, ""), &prices);
    // 3,000 TB by 120 TB; three masters where the journals are, one at the witness.
    assert_eq!((one.data_centres, one.witnesses, one.copies, one.servers), (1, 1, 3, 25 + 4));
    let kwh = (25 * 450 + 4 * 250) * 8_766 / 1_000 * 156 / 100;
    let servers = 25 * 5_000 + 4 * 2_500;
    assert_eq!(one.a_year, servers + 2 * 90_000 + 60_000 + 10_000 + kwh * 150 / 1_000);
    // The same data in another place of the city: a room, its keeper and a line, no server more.
    let two = bill(&design(2, ""), &prices);
    assert_eq!((two.servers, two.a_year - one.a_year), (one.servers, 60_000 + 90_000 + 60_000));
}

#[test]
fn a_line_that_cannot_carry_a_days_writes_is_named() {
    let prices = Prices::read(PRICES).expect("ours");
    let carries = |places, bandwidth: &str| {
        let wan = format!("[network.wan]\nbandwidth = \"{bandwidth}\"");
        bill(&design(places, &wan), &prices).line_carries_percent
    };
    // 10 TB a day are 110.4 MiB a second. The line to a witness carries none of them.
    let found = [(2, "56m"), (2, "110m"), (2, "111m"), (2, "unlimited"), (1, "1m")];
    let found = found.map(|(places, bandwidth)| carries(places, bandwidth));
    assert_eq!(found, [Some(50), Some(99), None, None, None]);
}

#[test]
fn a_line_between_regions_costs_what_the_design_names() {
    let prices = Prices::read(PRICES).expect("ours");
    let cost = |wan: &str| {
        let far = format!("kudu-tserver={{count=1,on='site:w'}}\n{wan}");
        bill(&design(1, &far), &prices).a_year
    };
    let named = |bandwidth: &str| cost(&format!("[network.wan]\nbandwidth = \"{bandwidth}\""));
    // 10 TB in eight hours are 2,777 Mbit/s; 1,000 MiB a second are 8,389.
    assert_eq!(named("1000m") - cost(""), (8_389 - 2_777) * 20);
    assert_eq!(named("unlimited"), cost(""));
}

#[test]
fn a_cluster_over_three_regions_pays_for_three_lines() {
    let prices = Prices::read(PRICES).expect("ours");
    let cost = |regions: [&str; 3]| {
        let mut design = design(3, "");
        let sites = design.topology.sites.iter_mut().zip(regions);
        sites.for_each(|(site, region)| site.region = region.to_string());
        bill(&design, &prices).a_year
    };
    // Two long lines more, and the one across the city less.
    assert_eq!(cost(["a", "c", "d"]) + 60_000, cost(["a", "a", "c"]) + 2 * 2_777 * 20);
}

#[test]
fn a_design_with_two_replicas_needs_two_thirds_of_the_storage() {
    let prices = Prices::read(PRICES).expect("ours");
    let two = bill(&design(1, "[config.hdfs]\ndfs.replication = 2"), &prices);
    assert_eq!((two.copies, two.servers), (2, 17 + 4));
}

#[test]
fn kudus_hosts_are_servers() {
    let prices = Prices::read(PRICES).expect("ours");
    let with = |role: &str, count: u32, on: &str| {
        bill(&design(1, &format!("{role}={{count={count},on='{on}'}}")), &prices)
    };
    let (without, four) = (bill(&design(1, ""), &prices), with("kudu-tserver", 4, "rack:r0"));
    assert_eq!(four.servers, without.servers + 4);
    let kwh = (29 * 450 + 4 * 250) * 8_766 / 1_000 * 156 / 100;
    assert_eq!(four.a_year, 29 * 5_000 + 4 * 2_500 + 240_000 + 10_000 + kwh * 150 / 1_000);
    // Masters share the three servers of the journals.
    assert_eq!(with("kudu-master", 3, "rack:r0"), without);
    assert_eq!(with("kudu-master", 5, "rack:r0").servers, without.servers + 2);
    // A place with tablets is no witness.
    let far = with("kudu-tserver", 1, "site:w");
    assert_eq!((far.data_centres, far.witnesses), (2, 0));
    // A DataNode's host is paid for.
    let mut shared = design(1, "kudu-tserver=1");
    let datanode =
        shared.topology.processes.iter().find(|one| one.role == "datanode").expect("one").host;
    let tservers = shared.topology.processes.iter_mut().filter(|one| one.role == "kudu-tserver");
    tservers.for_each(|one| one.host = datanode);
    assert_eq!(bill(&shared, &prices), without);
}

#[test]
fn prices_that_nobody_knows_are_refused_with_their_line() {
    let error = Prices::read(&PRICES.replace("mwh", "kwh")).expect_err("there is no kwh");
    assert!(error.contains("kwh") && error.contains("line"), "{error}");
    let error =
        Prices::read(&PRICES.replace("capacity_tb = 120", "capacity_tb = 0")).expect_err("none");
    assert_eq!(error, "capacity_tb = 0: expected 1 to 1000000");
}
