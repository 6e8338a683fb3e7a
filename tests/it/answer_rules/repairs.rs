//! Checks the preconditions and the arithmetic of computed repairs.

use hadr::compare::Figure;

use super::designs::{Design, HDFS, KAFKA, Layout, System};
use super::{Case, NEVER, SNAPSHOTS, computed, deletion, fault, site_loss};
use crate::choices::Choices;
use crate::cli::{Folder, SMALL};

pub(super) fn design(system: System, layout: Layout) -> String {
    let design = Design::new(system, layout, &mut Choices::for_test("repairs"));
    Design { interval_s: 120, is_manual: false, ..design }.text()
}

pub(super) fn seconds(figure: Option<Figure>) -> u64 {
    (figure.and_then(|figure| figure.s).expect("a value").0.as_millis() + 500) / 1_000
}

#[test]
fn restart_counts_only_if_it_works() {
    let folder = Folder::new();
    folder.file("design.toml", &design(HDFS, Layout::SingleSite));
    folder.file("crash.toml", &fault("kill", "namenode", NEVER));
    let run = "run design.toml --under crash.toml --set run.horizon=20m";
    folder.expect(run, 3, "30 min = manual restart 30 min");

    // With one DataNode cut off, the restarted NameNode stays in safe mode until it is forced out.
    let stuck = "--set config.hdfs.dfs.namenode.safemode.min.datanodes=3";
    let cut = fault("network-partition", "host:dn1", NEVER);
    folder.file("crash.toml", &(fault("kill", "namenode", NEVER) + &cut));
    folder.expect(&format!("{run} {stuck}"), 3, "manual restart 30 min + forced start");

    // No command helps if all DataNodes are cut off.
    let cut = fault("network-partition", "datanode", NEVER);
    folder.file("crash.toml", &(fault("kill", "namenode", NEVER) + &cut));
    folder.expect(&format!("{run} {stuck}"), 3, "unknown: hdfs-write does not recover");
    folder.expect(
        &format!("compare design.toml crash.toml --runs 1 --rto 9d {stuck}"),
        3,
        "does not recover",
    );
}

#[test]
fn forced_start_reports_the_writes_that_it_gives_up() {
    let design = "include = 'builtin/cases/data/safe-mode-is-left-by-hand.toml'\nfault = []\n";
    let power_cut = "[[fault]]\nkind = 'power-loss'\ntarget = 'servers'\nat = '0s'\nfor = '30s'\n";
    let cell = Case::new([design, power_cut].map(str::to_owned), 0).assess(|it| it).cells.remove(0);
    // The power cut, the restart, and ten minutes' wait of which five are part of the restart.
    assert!((35 * 60..37 * 60).contains(&seconds(cell.rto())), "{cell:?}");
    // Linux writes dirty pages back after about 30 s.
    assert!((1..=40).contains(&seconds(cell.rpo())), "{cell:?}");
}

#[test]
fn dead_clients_leave_the_rto_unknown() {
    let case = Case::new([SMALL.to_owned(), fault("kill", "everything", NEVER)], 0);
    assert_eq!(case.assess(|it| it).cells[0].rto(), Some(Figure::UNKNOWN));
}

#[test]
fn stretched_cluster_loses_what_only_the_lost_site_held() {
    let case =
        Case::new([design(KAFKA, Layout::Stretched), fault("power-loss", "site:remote", NEVER)], 0);
    let [one, three] = [1, 3].map(|replicas| {
        let set = format!("config.kafka.default.replication.factor={replicas}");
        case.assess(|it| it.set(&set)).cells.remove(0)
    });
    assert_eq!((one.rpo(), one.aftermath().protected_again), (Some(Figure::PERMANENT), None));
    // The site is rebuilt in 30 days. 5 Gbit/s carry 54 TB a day, of which 5 TB are new.
    assert_eq!(
        seconds(three.aftermath().protected_again),
        30 * 86_400 + (500 * 86_400_u64).div_ceil(49)
    );
}

#[test]
fn deleted_files_are_copied_back_unless_they_are_in_the_trash() {
    let more = "config.core.fs.trash.interval = 60\n\
                data = { stored_tb = 90, deleted_percent = 10, copy_gbit_s = 20 }\n";
    let design = design(HDFS, Layout::SingleSite) + SNAPSHOTS + more;
    let case =
        Case::new([design, deletion("hdfs-delete-written"), deletion("hdfs-dfs-rm-written")], 0);
    let cells = case.assess(|it| it).cells;

    // The operator starts after a minute, and 9 TB at 20 Gbit/s take an hour.
    assert_eq!([0, 1].map(|at| seconds(cells[at].rto()) / 60), [61, 1]);
    assert_eq!((computed(&cells[0]), computed(&cells[1])), (vec!["copy-back"], vec![]));
    assert!(
        cells.iter().all(|cell| Some(hadr_recovery::Seconds(cell.figures().unwrap().downtime))
            == cell.rto().unwrap().s),
        "{cells:?}"
    );
}

#[test]
fn worst_moment_rpo_is_the_same_for_every_seed() {
    for seed in 0..8 {
        let found = Case::new([design(HDFS, Layout::Warm), site_loss()], seed).assess(|it| it);
        // The interval, the longest job start, and 5 TB a day over a link that carries 54.
        assert_eq!(seconds(found.cells[0].rpo()), 120 + 60 + 120 * 5 / 54);
    }
}

#[test]
fn service_objectives_include_provisioning_and_restore() {
    let folder = Folder::new();
    folder.file("cold.toml", &(design(HDFS, Layout::Cold) + &site_loss()));
    let run = "run cold.toml --set run.horizon=1h --set 'objectives=[\"service_rto < 3d\"]'";
    folder.expect(run, 1, "service_rto < 3d: measured");
    folder.expect(&format!("{run} --set data.restore_gbit_s=0.001"), 1, "more than ten years");
    assert!(!folder.run(&format!("{run} --set data.stored_tb=1")).1.contains("3d: measured"));
}

#[test]
fn cloud_prices_bring_their_own_provisioning_time() {
    let case = Case::new([design(HDFS, Layout::Cold), site_loss()], 0);
    let [default, own] = ["recovery.replace_host=9h", "recovery.provision=3h"]
        .map(|set| seconds(case.assess(|it| it.prices("cloud").set(set)).cells[0].rto()));
    assert_eq!(own - default, 2 * 3_600);
}

#[test]
fn run_is_repeated_until_a_pending_consequence_has_come() {
    // Routers enter safe mode only minutes after they lose their state store.
    let design = "include = 'builtin/architectures/hdfs/routers.toml'
        run = { horizon = '45s', jitter = '0s' }
        workload = [{ service = 'hdfs-meta-write', clients = 1, pace = '12s' }]\n";
    let case = Case::new([design.to_owned(), fault("kill", "zookeeper", NEVER)], 0);
    assert_eq!(computed(&case.assess(|it| it).cells[0]), ["manual-restart"]);
}

#[test]
fn unreadable_blocks_need_a_repair_at_both_levels() {
    let design = design(HDFS, Layout::SingleSite) + "config.hdfs.dfs.replication = 1\n";
    let cells = Case::new([design, fault("kill", "host:dn1", NEVER)], 0).assess(|it| it).cells;
    assert_eq!(
        [cells[0].rto(), cells[0].figures().map(|all| all.p95_service_rto)].map(seconds),
        [1_800; 2]
    );
}
