//! Tests fault injection in small scenarios, including overlapping faults and crashes within a
//! step.

use std::sync::Arc;

use hadr_runner::record::{Gap, Record};
use hadr_runner::{Session, Watch};
use hadr_scenario::{Document, FileReader, Vocabulary, load};

use crate::test_support::Case;

struct Text<'a>(&'a str);

impl FileReader for Text<'_> {
    fn read(&self, _path: &str) -> Result<Vec<u8>, String> {
        Ok(self.0.as_bytes().to_vec())
    }
}

/// Runs one ZooKeeper server and one writer with the given faults.
pub(crate) fn run(faults: &str) -> Record {
    run_on("zookeeper = 1", "zk-write", faults)
}

/// Runs the given roles and one writer with the given faults.
pub(crate) fn run_on(roles: &str, service: &str, faults: &str) -> Record {
    run_seed(roles, service, faults, 0)
}

pub(crate) fn run_seed(roles: &str, service: &str, faults: &str, seed: u64) -> Record {
    let text = format!(
        "[run]\nwarm_up = \"20s\"\nhorizon = \"5m\"\njitter = \"0s\"\n\
         [topology.roles]\n{roles}\n\
         [[workload]]\nservice = \"{service}\"\nclients = 1\nrate = \"10/s\"\n{faults}"
    );
    let registry = Arc::new(hadr_integrations::registry());
    let loaded = load("faults.toml", &[], &Text(&text), &Vocabulary::of(&registry));
    let loaded = loaded.unwrap_or_else(|diagnostic| panic!("{diagnostic}"));
    let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
    let watch = Watch { story: true, ..Watch::default() };
    Session::open(Arc::new(*scenario), registry, seed, watch).expect("it can be built").finish()
}

/// The longest gap between acknowledged writes, in whole seconds.
pub(crate) fn ack_gap_s(record: &Record) -> u64 {
    let writes = &record.services[0].measure;
    writes.ack_gap.expect("writes before and after").as_nanos() / 1_000_000_000
}

/// Damage often occurs after a host returns, for example when an old primary accepts writes.
#[test]
fn run_waits_for_boot_without_outage() {
    let plan = fault("power-loss", "zk-follower", "at = \"1s\"\nfor = \"10s\"");
    let record = run_on("zookeeper = 3", "zk-write", &plan);
    let has_power = record.faults[0].until.expect("it ends");
    // A minute to boot, and a stability window.
    assert!(90 <= record.ended_at.since(has_power).as_nanos() / 1_000_000_000);
}

#[test]
fn host_recovers_after_last_overlapping_fault() {
    for kind in ["silence", "new-address", "freeze", "stop", "cut", "disk-stall", "power-loss"] {
        let fault = |at: u64, span: u64| {
            let what = format!("[[fault]]\nkind = \"{kind}\"\ntarget = \"zk1\"\n");
            format!("{what}at = \"{at}s\"\nfor = \"{span}s\"\n")
        };
        let boot = if kind == "power-loss" { 60 } else { 0 };
        for faults in [[fault(5, 15), fault(10, 40)], [fault(5, 45), fault(10, 10)]] {
            let record = run(&faults.concat());
            let ack_gap = ack_gap_s(&record);
            let expected = 44 + boot..60 + boot;
            assert!(expected.contains(&ack_gap), "{kind}: silent for {ack_gap} s");
            assert!(record.gaps.is_empty(), "{kind}: {:?}", record.gaps);
        }
    }
}

#[test]
fn process_stays_down_for_fault_duration() {
    let zk1 = |kind, fields| fault(kind, "zk1", fields);
    for (plan, downtime_s) in [
        (
            vec![
                zk1("supervise", "at = '1s'\nuntil = 'never'"),
                zk1("restart", "at = '5s'\ndown = '40s'"),
            ],
            40,
        ),
        (
            vec![
                zk1("kill", "at = '1s'\nuntil = 'never'"),
                zk1("restart", "at = '2s'\ndown = '1s'"),
                zk1("kill", "at = '20s'\nfor = '20s'\nname = 'again'"),
            ],
            20,
        ),
    ] {
        let record = run(&plan.concat());
        assert!((downtime_s..downtime_s + 6).contains(&ack_gap_s(&record)), "{plan:?}");
    }
}

#[test]
fn restored_disk_is_not_full() {
    let plan = fault("disk-full", "zk1", "at = '5s'\nfor = '5s'")
        + &fault("restore", "zk1", "taken = '8s'\nat = '20s'");
    let record = run_on("zookeeper = 3", "zk-write", &plan);
    let since = record.timeline.iter().filter(|line| record.faults[1].at < Some(line.at));
    let tries =
        since.filter(|line| line.who == "zk1" && line.what == "started leader election (LOOKING)");
    assert_eq!(tries.count(), 1);
}

#[test]
fn selector_matches_role_just_lost() {
    let plan = fault("kill", "zk-leader", "at = '5s'\nfor = '5s'")
        + &fault(
            "stop",
            "zookeeper",
            "on = { lost = 'leader', by = 'zk-leader' }\nfor = '1s'\npick = 'all'",
        );
    assert!(run_on("zookeeper = 3", "zk-write", &plan).faults[1].at.is_some());
}

#[test]
fn within_randomises_start_and_keeps_spacing() {
    let fault = |name: &str, at: u64, within: &str| {
        let what = format!("[[fault]]\nname = \"{name}\"\nkind = \"pause\"\ntarget = \"zk1\"\n");
        format!("{what}at = \"{at}s\"\nwithin = \"{within}\"\nfor = \"1s\"\n")
    };
    let plan = [fault("a", 0, "40s"), fault("b", 5, "40s"), fault("c", 0, "41s")].concat();
    let mut late = Vec::new();
    for seed in 0..24 {
        let record = run_seed("zookeeper = 1", "zk-write", &plan, seed);
        let injected = record.faults.iter().map(|fault| fault.at.expect("it strikes").as_nanos());
        let [a, b, c] = injected.map(|at| at - 20_000_000_000).collect::<Vec<_>>()[..] else {
            panic!("three faults")
        };
        assert_eq!(b - a, 5_000_000_000);
        assert!(a < 40_000_000_000 && c < 41_000_000_000 && c != a);
        late.push(a / 10_000_000_000);
    }
    // A quarter is empty by chance in only one of 250 such samples.
    assert!((0..4).all(|quarter| late.contains(&quarter)), "{late:?}");
}

#[test]
fn address_change_breaks_connections_silently() {
    for (kind, ack_gap) in [("kill", 0..6), ("new-address", 7..12)] {
        let record = run(&fault(kind, "zk1", "at = \"5s\"\nfor = \"1s\""));
        let found = ack_gap_s(&record);
        assert!(ack_gap.contains(&found), "{kind}: silent for {found} s");
    }
}

#[test]
fn triggered_end_respects_deadline() {
    // No election takes place.
    let until = "until = { mark = \"zk/elected\", before = \"30s\" }";
    let ack_gap = ack_gap_s(&run(&fault("stop", "zk1", &format!("at = \"5s\"\n{until}"))));
    assert!((24..32).contains(&ack_gap), "silent for {ack_gap} s");
}

#[test]
fn crash_point_fires_mid_step_or_is_reported() {
    let crash = |kind: &str, on: &str| {
        run(&format!(
            "[[fault]]\nkind = \"{kind}\"\ntarget = \"zk1\"\non = {{ {on} }}\nfor = \"10s\"\n"
        ))
    };
    for (kind, ack_gap) in [("kill", 10..14), ("power-loss", 70..85)] {
        let record = crash(kind, "mark = \"engine/disk-write\", nth = 50, effects = 1");
        let fault = &record.faults[0];
        assert!(ack_gap.contains(&ack_gap_s(&record)), "{kind}: {}", ack_gap_s(&record));
        assert_eq!((&*fault.kind, &*fault.target), (kind, "zk1"));
        assert!(record.gaps.is_empty() && fault.at.is_some() && fault.until.is_some());
        assert_eq!(record.services[0].measure.loss.map(|loss| loss.lost_ops), Some(0));
    }
    let never = crash("kill", "mark = \"engine/disk-write\", nth = 1000000, effects = 0");
    assert_eq!(never.faults[0].at, None);
    assert_eq!(never.gaps.len(), 1, "{:?}", never.gaps);
}

pub(crate) fn fault(kind: &str, target: &str, fields: &str) -> String {
    format!("[[fault]]\nkind = \"{kind}\"\ntarget = \"{target}\"\n{fields}\n")
}

#[test]
fn degradation_faults_delay_acknowledgements() {
    let fault_free = run("");
    assert!(ack_gap_s(&fault_free) < 2);
    // Each direction takes two seconds longer, so the first response arrives after four.
    for (kind, fields, ack_gap) in [
        ("delay", "by = \"2s\"", 4..6),
        ("delay", "by = \"2s\"\ndirection = \"incoming\"", 2..4),
        ("loss", "share = 0.9", 2..200),
        ("throttle", "bandwidth = \"20\"", 5..60),
        ("disk-slow", "times = 10000", 3..60),
    ] {
        let record = run(&fault(kind, "zk1", &format!("{fields}\nat = \"5s\"\nfor = \"30s\"")));
        let found = ack_gap_s(&record);
        assert!(ack_gap.contains(&found), "{kind}, {fields}: silent for {found} s");
        assert!(record.gaps.is_empty(), "{kind}: {:?}", record.gaps);
        assert_eq!(record.faults[0].kind, kind);
    }
}

/// A write takes at least four hops: to the leader, to a follower, and back.
#[test]
fn all_to_all_delay_applies_but_partition_does_not() {
    let among_all = |kind, more| {
        let fields = format!("from = [\"everything\"]\nat = \"0s\"\nfor = \"30s\"\n{more}");
        run_on("zookeeper = 3", "zk-write", &fault(kind, "everything", &fields))
    };
    assert!(2 <= ack_gap_s(&among_all("delay", "by = \"600ms\"")));
    assert!(matches!(among_all("cut", "").gaps[..], [Gap::FaultNeverStruck { .. }]));
}

#[test]
fn worst_overlapping_slowdown_applies() {
    let slow = |times: u32, at: u32, span: u32| {
        fault("disk-slow", "zk1", &format!("times = {times}\nat = \"{at}s\"\nfor = \"{span}s\""))
    };
    let alone = run(&slow(10_000, 10, 20));
    let both = run(&(slow(10_000, 10, 20) + &slow(2, 5, 60)));
    assert!(3 <= ack_gap_s(&alone) && 3 <= ack_gap_s(&both));
    let after = run(&(slow(2, 5, 60) + &slow(3, 10, 20)));
    assert!(ack_gap_s(&after) < 2, "and once it is over, the other");
}

#[test]
fn message_faults_apply_or_are_reported() {
    let with = |kind: &str, fields: &str| {
        run(&fault(kind, "zk1", &format!("at = \"5s\"\nmessage = \"ZkClient.{fields}")))
    };
    let late = with("message-late", "setData\"\nby = \"4s\"\npart = \"reply\"\nnth = 3");
    assert_eq!(ack_gap_s(&late), 4, "the third reply, and all behind it");
    let (at, until) = (late.faults[0].at, late.faults[0].until);
    assert!(at.is_some() && at == until, "it strikes with the message, and is over");
    let lost = with("message-lost", "setData\"\npart = \"reply\"\nnth = 3");
    let writes = &lost.services[0].measure;
    assert!(0 < writes.unknown + writes.failed, "{writes:?}");
    assert!(lost.gaps.is_empty(), "{:?}", lost.gaps);
    assert_eq!(lost.faults[0].target, "zk1");
    let any = run(&fault("message-lost", "zk1", "at = \"5s\"\nmessage = \"any\"\nnth = 1"));
    assert!(any.faults[0].at.is_some() && any.faults[0].at < lost.faults[0].at);
    let unmatched = with("message-lost", "setWatches\"\nfor = \"20s\"");
    assert_eq!((unmatched.faults[0].at, unmatched.gaps.len()), (None, 1), "{:?}", unmatched.gaps);
}

#[test]
fn partition_shapes_determine_quorum() {
    let part = |servers: u32, shape: &str| {
        let fields = format!("shape = \"{shape}\"\nat = \"5s\"\nfor = \"40s\"");
        let faults = fault("partition", "zookeeper", &fields);
        run_on(&format!("zookeeper = {servers}"), "zk-write", &faults)
    };
    for (servers, shape, ack_gap) in [(4, "halves", 35..90), (5, "one", 0..15)] {
        let found = ack_gap_s(&part(servers, shape));
        assert!(ack_gap.contains(&found), "{shape} of {servers}: silent for {found} s");
    }
    let ring = part(3, "ring");
    assert_eq!((ring.faults[0].at, ring.gaps.len()), (None, 1), "{:?}", ring.gaps);
}

#[test]
fn swizzle_isolates_and_heals_hosts_in_turn() {
    let fields = "pause = \"5s\"\nat = \"5s\"\nfor = \"30s\"";
    let record = run_on("zookeeper = 3", "zk-write", &fault("swizzle", "zookeeper", fields));
    let fault = &record.faults[0];
    let lasted = fault.until.expect("it ends").since(fault.at.expect("it struck"));
    assert_eq!(lasted.as_nanos() / 1_000_000_000, 40, "30 s, and two more hosts to connect");
    let ack_gap = ack_gap_s(&record);
    assert!((25..60).contains(&ack_gap), "silent for {ack_gap} s");
}

#[test]
fn restoring_old_disk_loses_later_writes() {
    let restore =
        |taken: &str| run(&fault("restore", "zk1", &format!("taken = \"{taken}\"\nat = \"30s\"")));
    let record = restore("10s");
    let found: Vec<&str> = record.violations.iter().map(|found| found.property).collect();
    assert_eq!(found, ["log/committed-survives", "audit/acked-writes-survive"]);
    let early = restore("60s");
    let message = "the backup to restore had not been taken yet".to_string();
    assert!(
        early.gaps.contains(&Gap::FaultNeverStruck { index: 0, why: message }),
        "{:?}",
        early.gaps
    );
}

#[test]
fn corrupt_log_stops_zookeeper_but_not_journalnode() {
    let corrupt =
        |target: &str| fault("disk-corrupt", target, "records = 3\nat = \"10s\"\nfor = \"5s\"");
    let exits = |record: &Record| record.exits.iter().map(|exit| exit.reason.clone()).collect();
    let server = run_on("zookeeper = 3", "zk-write", &corrupt("zk1"));
    let exits_of_server: Vec<String> = exits(&server);
    assert_eq!(exits_of_server, ["Unable to load database on disk"]);
    let journal = run_on(HDFS, "hdfs-meta-write", &corrupt("jn1"));
    let exits_of_journal: Vec<String> = exits(&journal);
    assert_eq!(exits_of_journal, [""; 0]);
    assert_eq!(journal.services[0].measure.loss.as_ref().map(|loss| loss.lost_ops), Some(0));
}

#[test]
fn clock_drift_changes_timer_rate() {
    let drift = |ppm: i32| {
        let fields = format!("ppm = {ppm}\nat = \"0s\"\nfor = \"100s\"");
        let record = run(&fault("clock-drift", "everything", &fields));
        record.services[0].measure.requests()
    };
    let (fast, slow) = (drift(100_000), drift(-100_000));
    assert!(slow * 11 / 10 < fast, "{slow} and {fast} requests");
}

/// Ten requests per second for 20 s, then five times as many for 100 s. The larger of two surges
/// applies.
#[test]
fn surge_multiplies_request_rate() {
    let surge = |times: u32| {
        let fields = format!("name = \"{times}\"\ntimes = {times}\nat = \"0s\"\nfor = \"100s\"");
        fault("surge", "everything", &fields)
    };
    for (roles, service) in [
        ("zookeeper = 1", "zk-write"),
        ("namenode = 1", "hdfs-meta-write"),
        ("kudu-master = 1\nkudu-tserver = 3", "kudu-upsert"),
    ] {
        let calls = |plan: &str| run_on(roles, service, plan).services[0].measure.requests();
        let more = calls(&(surge(5) + &surge(3))) - calls(&surge(2));
        // Five standard deviations of 84.
        assert!((2_580..=3_420).contains(&more), "{service}: {more}");
    }
}

/// Only the clients know which writes were acknowledged.
#[test]
fn server_power_loss_spares_clients_and_audit() {
    let unread = |target: &str| {
        let record = run(&fault("power-loss", target, "at = \"1s\"\nfor = \"1s\""));
        record.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. }))
    };
    assert!(unread("everything") && !unread("servers"));
}

#[test]
fn targets_actor_last_writer_and_colocated_process() {
    let mark = "on = { mark = \"engine/disk-write\", nth = 50 }\nfor = \"5s\"";
    let by_tracepoint = run_on("zookeeper = 3", "zk-write", &fault("kill", "actor", mark));
    let clock = "at = \"5s\"\nfor = \"5s\"";
    let stored = run_on("zookeeper = 3", "zk-write", &fault("kill", "zk-storing", clock));
    for record in [by_tracepoint, stored] {
        let target = &*record.faults[0].target;
        assert!(["zk1", "zk2", "zk3"].contains(&target), "{target}");
        assert!(record.faults[0].at.is_some() && record.gaps.is_empty());
    }
    let beside = run_on(HDFS, "hdfs-meta-write", &fault("stop", "sshd@active-namenode", clock));
    assert!(beside.faults[0].target.starts_with("sshd-nn"), "{:?}", beside.faults);
}

#[test]
fn selector_respects_location_and_topology_order() {
    let roles = "zookeeper = { count = 5, on = [\"rack:a\", \"rack:b\"] }\n\
                 [[topology.site]]\nname = \"dc\"\nracks = [\"a\", \"b\"]";
    let injected = |target, pick: &str| {
        let when = format!("pick = \"{pick}\"\nat = \"5s\"\nfor = \"1s\"");
        run_on(roles, "zk-write", &fault("kill", target, &when)).faults.remove(0).target
    };
    assert_eq!(injected("zk-storing", "first"), "zk1");
    assert_eq!(injected("zk-storing@rack:b", "first"), "zk2");
    assert_eq!(injected("zk-storing@rack:b", "all").split(' ').count(), 2);
    assert_eq!(injected("zk-majority@rack:a", "all").split(' ').count(), 2);
}

const HDFS: &str = "zookeeper = 3\njournalnode = 3\nnamenode = 2\nzkfc = 2\n\
                    [config.hdfs]\ndfs.ha.automatic-failover.enabled = true\n\
                    dfs.ha.fencing.methods = \"shell(/usr/local/bin/fence)\"";

#[test]
fn hung_fencing_script_blocks_failover() {
    let freeze = fault("freeze", "active-namenode", "at = \"10s\"\nuntil = \"never\"");
    let broken = |behaviour: &str| {
        let admin =
            format!("at = \"5s\"\ncommand = \"fencing-scripts\"\narguments = [\"{behaviour}\"]");
        let faults = fault("admin", "zkfc", &admin) + &freeze;
        run_on(HDFS, "hdfs-meta-write", &faults).failovers.len()
    };
    assert_eq!(["success", "hang", "failure"].map(broken), [1, 0, 0]);
}

#[test]
fn sent_message_kinds_are_registered() {
    let registry = hadr_integrations::registry();
    let known: Vec<String> = registry.messages().map(|(name, _)| name).collect();
    for case in ["graceful-failover", "secondary-namenode-restore", "nfs-sshfence-partition"] {
        let case = Case::load(case, &[]).expect("a scenario");
        let record = case.open(0, Watch { census: true, ..Watch::default() }).finish();
        let unknown = record.census.iter().find(|row| !known.contains(&row.kind));
        assert_eq!(unknown, None);
    }
}

/// A three-second pause expires a two-second session but not a ten-second one. A second
/// misconfiguration is applied and reverted in between.
#[test]
fn misconfiguration_applies_until_reverted() {
    let expiries = |typo_for: &str| {
        let faults = format!(
            "[config.zookeeper]\ntickTime = 500\n\
             [[fault]]\nkind = \"typo\"\ntarget = \"zk1\"\nkey = \"maxSessionTimeout\"\n\
             value = 2000\nat = \"0s\"\n{typo_for}\n\
             [[fault]]\nkind = \"stop\"\ntarget = \"zk-client\"\nat = \"60s\"\nfor = \"3s\"\n\
             [[fault]]\nkind = \"typo\"\ntarget = \"zk1\"\nkey = \"snapCount\"\n\
             value = 99999\nat = \"25s\"\nfor = \"5s\"\n"
        );
        let record = run(&faults);
        let late = record.timeline.iter().filter(|line| 75 < line.at.as_nanos() / 1_000_000_000);
        late.filter(|line| line.what.starts_with("expired session")).count()
    };
    assert_eq!([expiries("until = \"never\""), expiries("for = \"20s\"")], [1, 0]);
}

#[test]
fn misconfiguration_skips_dead_and_unrelated_processes() {
    let typo = |key: &str| {
        format!(
            "[[fault]]\nkind = \"typo\"\ntarget = \"zk1\"\nkey = \"{key}\"\nvalue = 3000\n\
             at = \"0s\"\nfor = \"10s\"\n"
        )
    };
    let kill = "[[fault]]\nkind = \"kill\"\ntarget = \"zk1\"\nat = \"5s\"\nfor = \"60s\"\n";
    assert!(60 <= ack_gap_s(&run(&(typo("tickTime") + kill))));
    assert_eq!(run(&typo("dfs.image.transfer.timeout")).faults[0].at, None);
}

#[test]
fn ineffective_fault_reports_skip_reason() {
    let command = "command = \"fencing-scripts\"\narguments = [\"fail\"]\nat = \"1s\"";
    let lasts = "at = \"1s\"\nfor = \"1s\"";
    for (plan, reason) in [
        (fault("cut", "everything", lasts), "no host on the other side"),
        (fault("cut", "zk1", &format!("from = \"zk1\"\n{lasts}")), "no host on the other side"),
        (
            fault("swizzle", "zk1", &format!("from = \"zk1\"\npause = \"1s\"\n{lasts}")),
            "no host on the other side",
        ),
        (fault("surge", "zk1", &format!("times = 2\n{lasts}")), "no workload client"),
        (fault("admin", "zk1", command), "rejected its arguments"),
        (
            fault("disk-wipe", "jn1", &format!("files = \"snapshot\"\n{lasts}")),
            "no files of that kind",
        ),
    ] {
        let gaps = run_on("zookeeper = 1\njournalnode = 1", "zk-write", &plan).gaps;
        assert!(gaps.iter().any(|gap| gap.to_string().contains(reason)), "{plan}: {gaps:?}");
    }
    let at_once = run(&fault("restore", "zk1", "taken = \"5s\"\nat = \"5s\""));
    assert!(at_once.faults[0].at.is_some());
}

#[test]
fn supervisor_is_not_outage_onset() {
    let killed = fault("kill", "zk1", "at = \"1s\"\nfor = \"10s\"");
    let record =
        run(&(killed + &fault("supervise", "everything", "at = \"1100ms\"\nuntil = \"never\"")));
    assert_eq!(Some(record.services[0].measure.outages[0].onset), record.faults[0].at);
}

#[test]
fn rejects_zero_flap_period() {
    let flap = r#"fault=[{kind="flap",target="nn1",down="0s",up="0s",at="1s",for="1s"}]"#;
    assert!(Case::load("nn-process-kill", &[flap]).is_err_and(|message| message.contains("1ms")));
}

#[test]
fn flap_resolves_targets_once() {
    let fields = "from = 'zk-leader'\ndown = '20s'\nup = '10s'\nat = '5s'\nfor = '110s'";
    let plan = |target| fault("flap", target, fields);
    let plan = ["zk1", "zk2", "zk3"].map(plan).concat();
    let record = run_on("zookeeper = 3", "zk-write", &plan);
    assert_eq!(record.failovers.len(), 1, "the second leader keeps its other follower");
}

#[test]
fn boot_skips_process_held_by_disk_fault() {
    for kind in ["disk-wipe", "disk-corrupt"] {
        let power_loss = fault("power-loss", "zk1", "at = '5s'\nfor = '10s'");
        let record = run(&(power_loss + &fault(kind, "zk1", "at = '10s'\nfor = '150s'")));
        let starts =
            record.timeline.iter().filter(|line| line.who == "zk1" && line.what == "started");
        assert_eq!(starts.map(|line| line.at).nth(1), record.faults[1].until, "{kind}");
    }
}

#[test]
fn rejects_out_of_range_drift() {
    let drift = "fault=[{kind='clock-drift',target='nn1',ppm=-2147483648,at='1s',for='1s'}]";
    assert!(
        Case::load("nn-process-kill", &[drift])
            .is_err_and(|message| message.contains("from -100000"))
    );
}
