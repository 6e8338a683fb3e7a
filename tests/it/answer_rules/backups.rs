//! Checks the arithmetic of backups against figures that are worked out separately.

use hadr::compare::Figure;
use hadr_campaign::assessment::CellAssessment;

use super::designs::Layout::{EmptyStandby, SingleSite};
use super::designs::{HDFS, KAFKA, SYSTEMS};
use super::repairs::{design, seconds};
use super::{Case, NEVER, admin, computed, fault, site_loss};
use crate::cli::Folder;

pub(super) const HOUR: u64 = 3_600;
pub(super) const DAY: u64 = 24 * HOUR;
/// The default link of 5 Gbit/s carries 54 TB a day, so it takes 4 hours for the 9 TB. The daily
/// change takes 1 % of it, and the default 20 Gbit/s restore the data in an hour.
pub(super) const DATA: &str = "data = { stored_tb = 9, written_tb_per_day = 0.54 }\n";

/// A daily backup that is kept for ten days.
pub(super) fn backup(site: &str, more: &str) -> String {
    format!("[[backup]]\nsite = '{site}'\ninterval = '24h'\nretention = '10d'\n{more}\n")
}

/// The computed phases of the RTO, in seconds.
pub(super) fn phases(cell: &CellAssessment) -> Vec<(&str, u64)> {
    let all = cell.rto_phases().iter().filter(|phase| phase.computed);
    all.map(|phase| (&*phase.name, (phase.s.0.as_millis() + 500) / 1_000)).collect()
}

#[test]
fn backup_in_a_destroyed_site_is_gone() {
    let designs = ["main", "remote", "off-site"]
        .map(|site| design(KAFKA, SingleSite) + DATA + &backup(site, ""));
    let found = Case::new(designs.into_iter().chain([site_loss()]), 0).assess(|it| it);
    assert_eq!(found.cells[0].rpo(), Some(Figure::PERMANENT));
    for cell in &found.cells[1..] {
        assert_eq!(seconds(cell.rpo()), DAY + DAY / 100);
        assert_eq!(phases(cell), [("site-rebuild", 30 * DAY), ("restore", 4 * HOUR)]);
    }
    let tiers = Vec::from_iter(found.designs.iter().map(|design| design.tier));
    assert_eq!(tiers, [0, 1, 1].map(Some));
}

#[test]
fn city_loss_destroys_a_backup_in_a_site_without_hosts() {
    let texts = [
        design(KAFKA, SingleSite) + &backup("remote", ""),
        fault("power-loss", "region-of:main", NEVER),
    ];
    let found = Case::new(texts, 0).assess(|it| it.set("topology.site.1.region=home"));
    assert_eq!(found.cells[0].rpo(), Some(Figure::PERMANENT));
}

#[test]
fn backups_cost_storage_and_load_their_link() {
    let plain = design(KAFKA, SingleSite) + DATA;
    let texts = [
        plain.clone(),
        plain.clone() + &backup("main", "stored_tb = 4.5"),
        plain.clone() + &backup("off-site", ""),
        plain + &backup("off-site", "written_tb_per_day = 54").repeat(2),
        site_loss(),
    ];
    let found = Case::new(texts, 0).assess(|it| it);
    let parts =
        found.designs.iter().map(|it| (it.cost_parts.object_storage, it.cost_parts.network));
    // A TB costs 80 and a Gbit/s 20,000: 4.5 + 10 × 0.27 TB, 9 + 10 × 0.54 TB and 2 × (9 + 540) TB.
    assert_eq!(Vec::from_iter(parts), [(0, 0), (576, 0), (1_152, 100_000), (87_840, 100_000)]);
    assert_eq!(found.designs[2].annual_cost - found.designs[0].annual_cost, 101_152);

    // The two manifests add 360 MB to twice what the link carries, and the share is rounded down.
    assert_eq!(found.designs[3].link_carries_percent, Some(49));
    assert_eq!(found.cells[3].rpo(), Some(Figure::UNBOUNDED));
}

#[test]
fn empty_cold_standby_is_filled_from_its_backup() {
    let empty = design(HDFS, EmptyStandby) + DATA;
    let texts = [empty.clone(), empty + &backup("remote", ""), site_loss()];
    let found = Case::new(texts, 0).assess(|it| it.set("recovery.cold_standby=true"));
    assert_eq!(found.cells[0].rpo(), Some(Figure::PERMANENT));

    assert_eq!(phases(&found.cells[1]), [("provisioning", DAY), ("restore", HOUR)]);
    assert_eq!(seconds(found.cells[1].rpo()), DAY + DAY / 100);
    assert_eq!(found.designs[1].cost_parts.object_storage, 1_152);
}

#[test]
fn backup_undoes_a_deletion_that_left_no_snapshot() {
    let metastore = SYSTEMS.into_iter().find(|system| system.roles[0].0 == "database").unwrap();
    for (system, command, restore_s) in
        [(HDFS, "hdfs-delete-written", HOUR / 10), (metastore, "database-damage", HOUR)]
    {
        let texts = [design(system, SingleSite) + DATA + &backup("main", ""), admin(command, "5s")];
        let cells = Case::new(texts, 0).assess(|it| it.set("data.deleted_percent=10")).cells;
        assert_eq!(phases(&cells[0]), [("manual-restart", 1_800), ("restore", restore_s)]);
        assert_eq!(seconds(cells[0].rpo()), DAY);
    }
}

#[test]
fn partition_before_the_loss_leaves_the_age_of_the_backup_unknown() {
    let cut = fault("network-partition", "site:main", NEVER) + &site_loss().replace("5s", "1m");
    let texts = [design(KAFKA, SingleSite) + &backup("remote", ""), cut];
    let cell = Case::new(texts, 0).assess(|it| it).cells.remove(0);
    assert_eq!(cell.rpo(), Some(Figure::UNKNOWN));
    assert_eq!(computed(&cell), ["site-rebuild", "restore"]);
}

#[test]
fn invalid_backup_is_rejected_with_its_line() {
    let (folder, plain) = (Folder::new(), design(KAFKA, SingleSite));
    let valid = backup("remote", "");
    for (table, line, cause) in [
        (backup("remot", ""), 2, "unknown site"),
        (valid.replace("24h", "0s"), 3, "greater than zero"),
        (valid.replace("10d", "1h"), 4, "shorter than `interval`"),
        (valid.replace("retention = '10d'", ""), 1, "missing required field \"retention\""),
        (backup("remote", "systems = ['hbase']"), 5, "no hbase-master"),
        (backup("remote", "systems = ['yarn']"), 5, "unknown value"),
        (backup("remote", "systems = []"), 5, "omit it"),
        (backup("remote", "stored_tb = '5PB'"), 5, "without the unit"),
    ] {
        folder.file("design.toml", &(plain.clone() + &table));
        folder.expect("run design.toml", 2, cause);
        folder.expect(
            "run design.toml",
            2,
            &format!("design.toml:{}", plain.lines().count() + line),
        );
    }
}

#[test]
fn backups_that_are_smaller_than_the_data_restore_nothing_for_sure() {
    let small = design(KAFKA, SingleSite) + DATA + &backup("remote", "stored_tb = 1");
    let cell = Case::new([small, site_loss()], 0).assess(|it| it).cells.remove(0);
    assert_eq!((cell.rto(), cell.rpo()), (Some(Figure::UNKNOWN), Some(Figure::UNKNOWN)));
}

const RANSOMWARE: &str = include_str!("../../../scenarios/disasters/sites/ransomware.toml");

#[test]
fn slightly_newer_remote_backup_does_not_replace_a_local_one() {
    let newer = backup("remote", "immutable = true").replace("24h", "23h");
    let both = design(KAFKA, SingleSite) + DATA + &backup("main", "immutable = true") + &newer;
    let cell = Case::new([both, RANSOMWARE.to_owned()], 0).assess(|it| it).cells.remove(0);
    assert_eq!(phases(&cell).last(), Some(&("restore", HOUR)));
}

#[test]
fn secure_cluster_needs_a_backup_of_its_kdc() {
    let secure =
        design(HDFS, SingleSite) + DATA + "topology.roles.kdc = { count = 1, on = 'site:main' }\n";
    let designs = ["['hdfs']", "['hdfs', 'kerberos']"].map(|systems| {
        secure.clone() + &backup("main", &format!("immutable = true\nsystems = {systems}"))
    });
    let case = Case::new(designs.into_iter().chain([RANSOMWARE.to_owned()]), 0);
    let cells = case.assess(|it| it).cells;
    assert_eq!(cells[0].rto(), Some(Figure::UNKNOWN));
    assert_eq!(phases(&cells[1]).last(), Some(&("restore", HOUR)));
}
