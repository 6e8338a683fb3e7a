//! Tests what is read or derived from a DR design without running it.

use hadr_core::engine::time::SimDuration;
use hadr_recovery::layout::replication_links;

use crate::test_support::Case;

fn design(name: &str, sets: &[&str]) -> Result<Case, String> {
    Case::load(&format!("../architectures/sites/{name}"), sets)
}

#[test]
fn reads_volumes_and_recovery_times() {
    let sets = ["data.stored_tb=5_000", "data.written_tb_per_day=0.25", "data.restore_gbit_s=2.5"];
    let scenario = design("warm-standby", &sets).expect("a design").scenario;
    let data = scenario.data;
    assert_eq!(data.stored_bytes, Some(5_000_000_000_000_000));
    assert_eq!(data.written_bytes_per_day, Some(250_000_000_000));
    assert_eq!((data.restore_bytes_s, data.replication_bytes_s), (Some(312_500_000), None));
    assert_eq!(scenario.recovery().cold_standby, None);
    assert!(scenario.runbook_has("fence") && !scenario.runbook_has("prepare"));

    let sets = ["topology.site.1.name=zurich", "recovery.provision=90m"];
    let recovery = design("cold-standby", &sets).expect("a design").scenario.recovery();
    assert_eq!(recovery.cold_standby.map(|cold| (cold.site, cold.object_storage)), Some((1, true)));
    assert_eq!(recovery.provision, SimDuration::from_secs(5_400));
}

#[test]
fn rejects_invalid_volumes_and_runbooks() {
    for (set, cause) in [
        ("data.stored_tb=0", "from 0.001 to 1000000"),
        ("data.stored_tb=5PB", "without the unit"),
        ("data.written_tb_per_day=-1", "from 0 to"),
        ("data.restore_gbit_s=nan", "Gbit/s"),
        ("recovery.cold_standby=remot", "unknown site"),
        ("runbook.failover=[]", "never moves the applications"),
        ("runbook.failover.1.action=redirect", "more than one `redirect`"),
        ("runbook.failover.1.action=catch-up", "unknown action"),
        ("runbook.failover.1.timeout=1m", "has no `timeout`"),
        ("runbook.failback.0.on_failure=abort", "needs a `timeout`"),
    ] {
        let error = design("warm-standby", &[set]).err().unwrap_or_default();
        assert!(error.contains(cause), "{set}: {error}");
    }
}

/// One store's links, as `from=to` if synchronous and otherwise `from>to/interval`.
fn links(name: &str, store: &str, sets: &[&str]) -> String {
    let links = replication_links(&design(name, sets).expect("a design").scenario);
    let links = links.iter().filter(|link| link.store == store).map(|link| {
        let interval = link.interval_s.map(|seconds| format!("/{seconds}")).unwrap_or_default();
        format!("{}{}{}{interval}", link.from, if link.synchronous { '=' } else { '>' }, link.to)
    });
    Vec::from_iter(links).join(" ")
}

#[test]
fn derives_replication_links() {
    for (name, store, expected) in [
        ("single-site-ha", "HDFS", ""),
        ("cold-standby", "Database", "main>remote/7200"),
        ("warm-standby", "Database", "main>remote"),
        ("warm-standby", "Kudu", "main>remote/900"),
        ("active-active", "Kudu", "main>remote/900 remote>main/900"),
        ("metro-active-active-remote-warm", "HDFS", "main=metro main>remote/900"),
        ("metro-active-active-remote-warm", "Database", "main=metro main>remote"),
        (
            "three-city-five-centre",
            "Database",
            "main=metro main=remote main=remote-metro main=witness",
        ),
        (
            "three-city-five-cluster",
            "HDFS",
            "main=metro main>metro/900 main>remote/900 metro>remote-metro/900 main>witness/900",
        ),
    ] {
        assert_eq!(links(name, store, &[]), expected, "{name}");
    }
    let hourly = ["override.distcp1.hadr.distcp.interval=3600"];
    assert_eq!(links("warm-standby", "HDFS", &hourly), "main>remote/3600");
}
