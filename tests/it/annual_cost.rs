//! Checks the annual cost model against explicit sums, and its handling of invalid price files.

use hadr_recovery::cost::annual_cost;
use hadr_scenario::assumptions::price_list::{PRICES, PriceList};
use hadr_scenario::{Document, FileReader, Scenario, Vocabulary, load};

const NO_SPARES: &str = "[data]\nfailover_capacity_percent = 0";

struct Text(String);

impl FileReader for Text {
    fn read(&self, _: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.clone().into_bytes())
    }
}

/// A cluster across `site_count` sites in one city, with a remote witness. `more` is appended to
/// the TOML.
fn design(site_count: usize, more: &str) -> Scenario {
    let racks: Vec<_> = (0..site_count).map(|nth| format!("\"rack:r{nth}\"")).collect();
    let sites = (0..site_count).map(|nth| {
        format!("[[topology.site]]\nname=\"s{nth}\"\nregion=\"a\"\nracks=[\"r{nth}\"]\n")
    });
    let text = format!(
        "{}[[topology.site]]\nname=\"w\"\nregion=\"b\"\n[topology.roles]\n\
         namenode={{count=2,on=\"rack:r0\",group=\"a\"}}\n\
         datanode={{count={site_count},on=[{}],group=\"a\"}}\n\
         journalnode={{count=3,on=\"rack:r0\"}}\nzookeeper={{count=1,on=\"site:w\"}}\n{more}",
        sites.collect::<String>(),
        racks.join(","),
    );
    let vocabulary = Vocabulary::of(&hadr_integrations::registry());
    match load("design.toml", &[], &Text(text), &vocabulary).map(|loaded| loaded.document) {
        Ok(Document::Scenario(scenario)) => *scenario,
        Ok(Document::Disaster(_)) => panic!("it has a topology"),
        Err(diagnostic) => panic!("{diagnostic}"),
    }
}

/// The default prices, for 1,000 TB that change by 10 TB a day, with links sized for that change.
fn prices() -> PriceList {
    let mut prices = PriceList::default();
    prices.data.stored_tb = 1_000.0;
    prices.data.written_tb_per_day = 10.0;
    prices.data.replication_gbit_s = None;
    prices
}

#[test]
fn annual_cost_sums_all_components() {
    let prices = prices();
    let cost = annual_cost(&design(1, ""), &prices);
    // 3,000 TB at 120 TB per server, plus three masters for the JournalNodes and one for the
    // witness.
    assert_eq!((cost.data_centres, cost.witnesses, cost.copies, cost.servers), (1, 1, 3, 25 + 4));
    let kwh = (25 * 450 + 4 * 250) * 8_766 / 1_000 * 156 / 100;
    let servers = 25 * 5_000 + 4 * 2_500;
    assert_eq!(cost.a_year, servers + 2 * 90_000 + 60_000 + 10_000 + kwh * 150 / 1_000);
    // A second site in the city adds a facility, staff and a link.
    let two = annual_cost(&design(2, NO_SPARES), &prices);
    assert_eq!((two.servers, two.a_year - cost.a_year), (cost.servers, 60_000 + 90_000 + 60_000));
}

#[test]
fn reports_undersized_replication_link() {
    let prices = prices();
    let carries = |site_count, bandwidth: &str| {
        let wan = format!("[network.wan]\nbandwidth = \"{bandwidth}\"");
        annual_cost(&design(site_count, &wan), &prices).line_carries_percent
    };
    // 10 TB per day is 110.4 MiB/s. The link to a witness carries no data.
    let found = [(2, "56m"), (2, "110m"), (2, "111m"), (2, "unlimited"), (1, "1m")];
    let found = found.map(|(site_count, bandwidth)| carries(site_count, bandwidth));
    assert_eq!(found, [Some(50), Some(99), None, None, None]);
}

#[test]
fn wan_cost_follows_configured_bandwidth() {
    let prices = prices();
    let cost = |wan: &str| {
        let far = format!("kudu-tserver={{count=1,on='site:w'}}\n{wan}");
        annual_cost(&design(1, &far), &prices).a_year
    };
    let named = |bandwidth: &str| cost(&format!("[network.wan]\nbandwidth = \"{bandwidth}\""));
    // 10 TB in eight hours is 2,777 Mbit/s, and 1,000 MiB/s is 8,389 Mbit/s.
    assert_eq!(named("1000m") - cost(""), (8_389 - 2_777) * 20);
    assert_eq!(named("unlimited"), cost(""));
}

#[test]
fn three_regions_need_three_links() {
    let prices = prices();
    let cost = |regions: [&str; 3]| {
        let mut design = design(3, NO_SPARES);
        let sites = design.topology.sites.iter_mut().zip(regions);
        sites.for_each(|(site, region)| site.region = region.to_string());
        annual_cost(&design, &prices).a_year
    };
    // Two more WAN links replace the metro link.
    assert_eq!(cost(["a", "c", "d"]) + 60_000, cost(["a", "a", "c"]) + 2 * 2_777 * 20);
}

#[test]
fn storage_scales_with_replication_factor() {
    let prices = prices();
    let two = annual_cost(&design(1, "[config.hdfs]\ndfs.replication = 2"), &prices);
    assert_eq!((two.copies, two.servers), (2, 17 + 4));
}

#[test]
fn counts_kudu_hosts_as_servers() {
    let prices = prices();
    let with = |role: &str, count: u32, on: &str| {
        annual_cost(&design(1, &format!("{role}={{count={count},on='{on}'}}")), &prices)
    };
    let (without, four) =
        (annual_cost(&design(1, ""), &prices), with("kudu-tserver", 4, "rack:r0"));
    assert_eq!(four.servers, without.servers + 4);
    let kwh = (29 * 450 + 4 * 250) * 8_766 / 1_000 * 156 / 100;
    assert_eq!(four.a_year, 29 * 5_000 + 4 * 2_500 + 240_000 + 10_000 + kwh * 150 / 1_000);
    // Kudu masters share the three JournalNode servers.
    assert_eq!(with("kudu-master", 3, "rack:r0"), without);
    assert_eq!(with("kudu-master", 5, "rack:r0").servers, without.servers + 2);
    // A site with a tablet server is not a witness.
    let far = with("kudu-tserver", 1, "site:w");
    assert_eq!((far.data_centres, far.witnesses), (2, 0));
    // Sharing a DataNode's host costs nothing extra.
    let mut shared = design(1, "kudu-tserver=1");
    let datanode = shared
        .topology
        .processes
        .iter()
        .find(|placed| placed.role == "datanode")
        .expect("one")
        .host;
    let tservers =
        shared.topology.processes.iter_mut().filter(|placed| placed.role == "kudu-tserver");
    tservers.for_each(|placed| placed.host = datanode);
    assert_eq!(annual_cost(&shared, &prices), without);
}

#[test]
fn stretched_cluster_keeps_its_capacity_after_a_site_loss() {
    let servers = |sites, more| annual_cost(&design(sites, more), &prices()).servers - 4;
    assert_eq!([1, 2, 3, 6].map(|sites| servers(sites, "")), [25, 50, 38, 30]);
    assert_eq!(servers(2, "[data]\nfailover_capacity_percent = 80"), 40);
    assert_eq!(servers(2, "[config.hdfs]\nhadr.datanode.nodes-per-process = 100"), 200);
}

#[test]
fn kudus_third_site_is_a_data_centre_as_in_a_plan() {
    let sites = |count| {
        let kudu = format!("kudu-tserver={{count={count},on=['rack:r0','rack:r1','site:w']}}");
        let cost = annual_cost(&design(2, &kudu), &prices());
        (cost.data_centres, cost.witnesses)
    };
    assert_eq!([sites(6), sites(30)], [(3, 0), (3, 0)]);
}

#[test]
fn automatic_site_failover_needs_staff() {
    let [manual, automatic] = [true, false].map(|manual| {
        let more = format!("site-failover=1\n[config.sites]\nhadr.site-failover.manual={manual}");
        annual_cost(&design(1, &more), &prices()).a_year
    });
    assert_eq!(automatic - manual, 90_000 / 2);
}

#[test]
fn rejects_invalid_prices() {
    let misspelt = PRICES.replace("mwh", "kwh");
    let error = PriceList::read(&misspelt).expect_err("there is no kwh");
    assert!(error.claim.contains("price_per_kwh"), "{error:?}");
    assert!(misspelt[error.place.offset..].starts_with("price_per_kwh"), "{error:?}");

    let empty = PRICES.replace("capacity_tb = 120", "capacity_tb = 0");
    let error = PriceList::read(&empty).expect_err("a server holds something");
    assert!(empty[..error.place.offset].ends_with("capacity_tb = "), "{error:?}");
    assert_eq!(error.claim, "expected a number from 0.001 to 1000000");
}
