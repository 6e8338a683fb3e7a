//! Tests the family `platform` and the designs after published architectures.

use hadr::Compare;
use hadr::compare::Figure;
use hadr_campaign::assessment::CellAssessment;

fn cells(designs: &[&str], disaster: &str) -> Vec<CellAssessment> {
    let designs = designs.iter().map(|design| format!("builtin/architectures/{design}.toml"));
    let files = designs.chain([format!("builtin/disasters/sites/{disaster}.toml")]);
    Compare::of(files).runs(1).run().unwrap_or_else(|error| panic!("{error}")).assessment.cells
}

fn minutes(figure: Option<Figure>) -> u64 {
    figure.and_then(|figure| figure.s).expect("a value").0.as_millis() / 60_000
}

#[test]
fn every_service_of_the_platform_survives_a_site_loss() {
    let cell = cells(&["platform/active-active"], "site-loss").remove(0);
    assert_eq!(cell.services().len(), 8);
    assert!((2..=6).contains(&minutes(cell.rto())), "{:?}", cell.rto());
    // DistCp's interval is the longest.
    assert!((15..=20).contains(&minutes(cell.rpo())), "{:?}", cell.rpo());
}

#[test]
#[ignore = "run by .ci/long cases"]
fn standbys_recover_the_whole_platform() {
    let designs = [
        "platform/cold-standby",
        "platform/warm-standby",
        "published/cloudera-reference",
        "published/contoso-retail",
    ];
    let found = cells(&designs, "site-loss");
    // A day for servers, and 2.3 days for 500 TB.
    assert!((79 * 60..90 * 60).contains(&minutes(found[0].rto())));
    assert!(found[1..].iter().all(|cell| (20..180).contains(&minutes(cell.rto()))));
    // The case study copies its data lake every four hours, to meet an RPO of five.
    assert!((240..300).contains(&minutes(found[3].rpo())));
}

#[test]
#[ignore = "run by .ci/long cases"]
fn only_backups_undo_ransomware() {
    let found = cells(&["platform/single-site-ha", "platform/warm-standby"], "ransomware");
    assert_eq!(found[0].rpo(), Some(Figure::PERMANENT));
    assert!(found[1].rto_phases().iter().all(|phase| phase.name != "manual-restart"));
    // Replication and the backups, with HBase's weekly copy, send 13.8 of the link's 54 TB a day.
    assert!((30 * 60..31 * 60).contains(&minutes(found[1].rpo())), "{:?}", found[1].rpo());
}
