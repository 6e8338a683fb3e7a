//! Checks the disasters that replication copies: ransomware, an administrator's mistake and late
//! corruption.

use hadr::compare::Figure;
use hadr_recovery::FailureClass;

use super::backups::{DATA, DAY, HOUR, backup, phases};
use super::designs::Layout::{SingleSite, Warm};
use super::designs::{HDFS, KAFKA, KUDU, SYSTEMS};
use super::repairs::{design, seconds};
use super::{Case, SNAPSHOTS, admin, computed, fault};
use crate::cli::Folder;

const IMMUTABLE: &str = "immutable = true";

fn disaster(name: &str) -> String {
    format!("include = 'builtin/disasters/sites/{name}.toml'\n")
}

#[test]
fn only_backups_beyond_the_reach_survive() {
    let warm = design(HDFS, Warm) + DATA + SNAPSHOTS;
    let texts = [
        warm.clone(),
        warm.clone() + &backup("main", ""),
        warm + &backup("remote", IMMUTABLE),
        disaster("ransomware"),
        disaster("admin-mistake"),
    ];
    let cells = Case::new(texts, 0).assess(|it| it.set("run.horizon=15m")).cells;
    assert!(cells.iter().all(|cell| cell.class == Some(FailureClass::Logical)));
    let cell = |design: &str, disaster: &str| {
        cells.iter().find(|it| it.architecture == design && it.disaster == disaster).unwrap()
    };
    for (design, disaster) in [("0", "3"), ("0", "4"), ("1", "3")] {
        assert_eq!(cell(design, disaster).rpo(), Some(Figure::PERMANENT));
    }

    let local = cell("1", "4");
    assert_eq!((seconds(local.rpo()), phases(local)), (DAY, vec![("restore", HOUR)]));
    // Five minutes until the stop, two until the start, and the simulated start-up.
    assert!((HOUR + 420..HOUR + 600).contains(&seconds(local.rto())), "{local:?}");

    // DistCp and the backup each take 1 % of the link.
    let remote = cell("2", "3");
    let expected = vec![("investigation", 8 * HOUR), ("clean-servers", DAY), ("restore", 4 * HOUR)];
    assert_eq!((seconds(remote.rpo()), phases(remote)), (DAY + DAY / 50, expected));
    assert_eq!(
        remote.aftermath().resynchronisation_s.unwrap().0.as_millis() / 1_000,
        4 * HOUR * 100 / 98
    );
    assert_eq!(remote.aftermath().detection_delay_s, None);
}

#[test]
fn every_system_needs_a_backup_to_survive_ransomware() {
    for system in SYSTEMS {
        let plain = design(system, SingleSite) + DATA;
        let texts = [plain.clone(), plain + &backup("main", IMMUTABLE), disaster("ransomware")];
        let cells = Case::new(texts, 0).assess(|it| it.set("run.horizon=15m")).cells;
        assert_eq!(cells[0].rpo(), Some(Figure::PERMANENT), "{system:?}");
        // Kudu also replays 14 days of changes, and 16.56 TB take 6,624 s.
        let restore_s = if system.roles == KUDU.roles { 6_624 } else { HOUR };
        assert_eq!(phases(&cells[1]).last(), Some(&("restore", restore_s)), "{system:?}");
        assert!([0, DAY].contains(&seconds(cells[1].rpo())), "{system:?}");
    }
}

#[test]
fn restore_reboots_a_replication_group() {
    let group = "include = 'builtin/architectures/database/mysql-group-replication.toml'\n";
    let vault = "[[backup]]\nsite = 'off-site'\ninterval = '1d'\nretention = '30d'\n";
    let design = format!("{group}{DATA}{vault}{IMMUTABLE}\n");
    let disasters = ["ransomware", "admin-mistake", "late-corruption"].map(disaster);
    let attack = ["investigation", "clean-servers", "restore"];
    for (disaster, expected) in disasters.into_iter().zip([&attack, &attack[2..], &attack[2..]]) {
        let cell = Case::new([design.clone(), disaster], 0).assess(|it| it).cells.remove(0);
        // No manual restart or forced start is assumed on top of the operators' own steps.
        assert_eq!(computed(&cell), expected, "{cell:?}");
    }
}

#[test]
fn corruption_needs_a_copy_that_is_kept_for_longer_than_the_delay() {
    let more = "config.hdfs.hadr.snapshot-policy.kept = 61\n";
    let design = design(HDFS, SingleSite) + DATA + SNAPSHOTS + more + &backup("remote", "");
    let case = Case::new([design, disaster("late-corruption")], 0);
    let [snapshot, old, oldest, none] = ["1h", "61m", "9d", "217h"].map(|delay| {
        let set = format!("recovery.detect_corruption={delay}");
        case.assess(|it| it.set("run.horizon=15m").set(&set)).cells.remove(0)
    });

    // 9 TB at 100 Gbit/s take 12 minutes.
    assert_eq!((seconds(snapshot.rpo()), phases(&snapshot)), (60, vec![("copy-back", 720)]));
    for cell in [&old, &oldest] {
        assert_eq!((seconds(cell.rpo()), phases(cell)), (DAY, vec![("restore", 4 * HOUR)]));
    }
    assert_eq!(old.rto(), oldest.rto());
    assert_eq!(oldest.aftermath().detection_delay_s.unwrap().0.as_millis(), 9 * DAY * 1_000);
    assert_eq!(none.rpo(), Some(Figure::PERMANENT));
}

#[test]
fn site_failover_is_no_recovery_from_damage() {
    let damage = admin("destroy-data", "1s") + "arguments = ['clusters']\n";
    // The failover comes just before the main site's servers serve again, or long before.
    let stop = fault("kill", "servers@site:main", "for = '100s'");
    let texts = [
        design(HDFS, Warm) + DATA + &backup("main", ""),
        damage.clone() + &stop,
        damage.clone() + &stop.replace("100s", "10m"),
        damage,
    ];
    let case = Case::new(texts, 0);
    let cells = case.assess(|it| it.set("run.horizon=15m")).cells;
    // With cached names, the outage lasts until the restart, although the site has failed over.
    let ttl = "config.sites.hadr.site-failover.name-ttl=600";
    let cached = case.assess(|it| it.set("run.horizon=15m").set(ttl).set("runbook={}")).cells;
    for cell in cells.iter().chain(&cached) {
        assert_eq!(computed(cell), ["manual-restart", "restore"]);
        assert_eq!(seconds(cell.rpo()), DAY);
    }
    assert_eq!([1, 2].map(|at| seconds(cells[at].rto())), [604 + 1_800 + HOUR, 1_800 + HOUR]);
}

#[test]
fn hbase_needs_its_own_backup_and_waits_for_earlier_restores() {
    let hbase = SYSTEMS[7];
    let both = "workload = [\
        { service = 'hbase-write', clients = 1, rate = '12/m', group = 'main' }, \
        { service = 'hdfs-write', clients = 1, rate = '12/m', group = 'main' }]\n";
    let plain = design(hbase, SingleSite) + DATA + SNAPSHOTS;
    let files = backup("main", "systems = ['hdfs']\nstored_tb = 4.5");
    let tables = backup("main", "systems = ['hbase']\nstored_tb = 0.9");
    let texts = [plain.clone() + &files, plain + &files + &tables, disaster("late-corruption")];
    let cells = Case::new(texts, 0)
        .assess(|it| {
            it.set("run.horizon=15m").set("recovery.detect_corruption=1d").set(both.trim())
        })
        .cells;

    let rpos = |at: usize| ["hbase-write", "hdfs-write"].map(|name| cells[at].services()[name].rpo);
    assert_eq!((rpos(0)[0], seconds(Some(rpos(0)[1]))), (Figure::PERMANENT, DAY));
    assert_eq!(rpos(1).map(Some).map(seconds), [DAY; 2]);
    // 4.5 TB take 30 minutes, and 0.9 TB six more.
    assert_eq!(phases(&cells[1]).last(), Some(&("restore", 36 * 60)));
}

#[test]
fn backup_job_of_unknown_retention_leaves_the_loss_unknown() {
    let job = "topology.roles.database-backup = { count = 1, group = 'main' }\n";
    let texts = [design(SYSTEMS[6], SingleSite) + job, disaster("late-corruption")];
    let cell = Case::new(texts, 0).assess(|it| it.set("run.horizon=15m")).cells.remove(0);
    assert_eq!([cell.rto(), cell.rpo()], [Some(Figure::UNKNOWN); 2]);
}

#[test]
fn commands_do_not_pass_a_run_whose_data_is_damaged() {
    let (folder, plain) = (Folder::new(), design(KAFKA, SingleSite) + DATA);
    folder.file("plain.toml", &plain);
    folder.file("kept.toml", &(plain.clone() + &backup("main", "")));
    let under = "builtin/disasters/sites/late-corruption.toml --set run.horizon=15m";
    folder.expect(&format!("run plain.toml --under {under}"), 1, "permanent loss");
    folder.expect(&format!("run kept.toml --under {under}"), 1, "whose writes must be redone");
    for objective in ["rpo < 23h", "rto < 1h", "service_rto < 1h"] {
        let set = format!("--set 'objectives=[\"{objective}\"]'");
        folder.expect(
            &format!("run kept.toml --under {under} {set}"),
            1,
            &format!("{objective}: "),
        );
    }

    folder.expect(&format!("compare kept.toml {under} --runs 1 --out out"), 0, "must be redone");
    let table = folder.read("out/runs.csv");
    let rows = Vec::from_iter(table.lines().map(|line| Vec::from_iter(line.split(','))));
    let field = |name| rows[1][rows[0].iter().position(|it| *it == name).unwrap()];
    let fields = ["rpo_s", "detection_delay_s", "phase_restore_s", "phase_response_s", "verdict"];
    assert_eq!(fields.map(field), ["86400", "259200", "3600", "300", "violated"]);

    folder.file("both.toml", &(plain + &admin("detect-corruption", "1s")));
    folder.expect("fuzz both.toml --runs 1", 2, "hadr compare");
    folder.expect("years both.toml", 2, "without faults");
}

#[test]
fn misused_damage_command_is_rejected() {
    let folder = Folder::new();
    folder.file("design.toml", &design(KAFKA, SingleSite));
    let corruption = admin("detect-corruption", "1s");
    for (faults, cause) in [
        (admin("destroy-data", "1s"), "give its reach"),
        (corruption.clone() + "arguments = ['soon']", "give one delay"),
        (corruption.clone() + "target = 'site:main'", "remove `target`"),
        (admin("detect-corruption", "0s"), "part of start-up"),
        (corruption.repeat(2), "a disaster of its own"),
    ] {
        folder.file("disaster.toml", &faults);
        folder.expect("run design.toml --under disaster.toml", 2, cause);
    }
}
