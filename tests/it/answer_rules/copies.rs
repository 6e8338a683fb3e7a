//! Checks that figures rest only on copies that exist.

use hadr::compare::Figure;

use super::designs::Layout::{Cold, EmptyStandby, SingleSite, Stretched, Warm};
use super::designs::{HDFS, KAFKA, SYSTEMS};
use super::repairs::{design, seconds};
use super::{Case, NEVER, SNAPSHOTS, admin, computed, fault, site_loss};

#[test]
fn deletion_is_not_permanent_while_snapshots_survive() {
    let texts = [design(HDFS, Warm) + SNAPSHOTS, admin("hdfs-delete-written", "5s")];
    let cell = Case::new(texts, 0).assess(|it| it).cells.remove(0);
    assert_eq!([cell.rto(), cell.rpo()], [Some(Figure::UNKNOWN); 2]);
}

#[test]
fn lower_bound_is_no_rpo() {
    let wipe = fault("disk-wipe", "datanode@site:main", "for = '10s'");
    let without_job = fault("kill", "distcp", NEVER) + &wipe.replace("5s", "3m");
    let case = Case::new([design(HDFS, Warm), wipe, without_job], 0);
    for warm_up in ["run.warm_up=4m", "run.warm_up=20m"] {
        let cells = case.assess(|it| it.set(warm_up)).cells;
        assert_eq!(seconds(cells[0].rpo()), 120 + 60 + 120 * 5 / 54);
        assert_eq!(cells[1].rpo(), Some(Figure::UNKNOWN));
    }
}

#[test]
fn only_copy_on_a_lost_host_leaves_the_rpo_unknown() {
    for (system, target, key) in [
        (HDFS, "busiest-datanode", "hdfs.dfs.replication"),
        (KAFKA, "partition-leader", "kafka.default.replication.factor"),
    ] {
        let case = Case::new([design(system, SingleSite), fault("power-loss", target, NEVER)], 0);
        let [one, three] = [1, 3].map(|count| {
            case.assess(|it| it.set(&format!("config.{key}={count}"))).cells.remove(0)
        });
        let reason = one
            .judged()
            .samples
            .rpo
            .unmeasured()
            .map(|undecided| undecided.reason.english.as_str());
        assert!(reason.is_some_and(|reason| reason.contains("only copy")), "{one:?}");
        assert!(seconds(three.rpo()) < 10);
    }
}

#[test]
fn lost_metastore_tables_leave_the_rto_unknown() {
    let metastore = SYSTEMS.into_iter().find(|system| system.roles[0].0 == "database").unwrap();
    let case = Case::new([design(metastore, SingleSite), admin("database-damage", "5s")], 0);
    let cell = case.assess(|it| it).cells.remove(0);
    assert_eq!([cell.rto(), cell.rpo()], [Figure::UNKNOWN, Figure::PERMANENT].map(Some));
}

#[test]
fn loss_of_a_standby_gives_no_tier() {
    let tiers = [fault("power-loss", "site:remote", NEVER), site_loss()].map(|disaster| {
        Case::new([design(HDFS, EmptyStandby), disaster], 0).assess(|it| it).designs[0].tier
    });
    assert_eq!(tiers, [None, Some(0)]);
}

#[test]
fn stretched_cluster_has_the_bandwidth_that_it_pays_for() {
    let busy = design(HDFS, Stretched) + "data.written_tb_per_day = 100\n";
    let thin = busy.clone() + "data.replication_gbit_s = 5\n";
    let found =
        Case::new([busy, thin, fault("power-loss", "site:remote", NEVER)], 0).assess(|it| it);
    assert!(found.designs[1].annual_cost < found.designs[0].annual_cost);
    let carried = [0, 1].map(|at| found.designs[at].link_carries_percent);
    assert_eq!(carried, [None, Some(54)]);
}

#[test]
fn cold_standby_gives_an_rpo_only_if_it_is_ready_in_time() {
    let case = Case::new([design(HDFS, Cold), fault("power-loss", "site:main", "for = '20m'")], 0);
    let [late, ready] = ["recovery.provision=1d", "recovery.provision=1m"]
        .map(|set| case.assess(|it| it.set(set).set("data.stored_tb=0.001")).cells.remove(0));
    assert_eq!((computed(&late), late.rpo()), (vec!["fault-duration"], Some(Figure::UNKNOWN)));
    assert_eq!((computed(&ready)[0], seconds(ready.rpo())), ("provisioning", 191));
}
