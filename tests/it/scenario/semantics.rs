//! Tests that valid scenario files load as docs/reference/scenarios.md describes.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Direction, End, Group, Kind, Trigger};
use hadr_hdfs::keys::{
    DFS_HA_FENCING_METHODS, DFS_HA_LOG_ROLL_PERIOD, DFS_NAMENODE_CHECKPOINT_PERIOD, HADOOP_3_3,
    HADOOP_3_4,
};
use hadr_scenario::model::{Arrival, Restart};
use hadr_scenario::{Document, load};

use super::{CLUSTER, Files, read, scenario, test_vocabulary};

fn secs(s: u64) -> SimDuration {
    SimDuration::from_secs(s)
}

#[test]
fn roles_get_own_hosts_except_zkfc() {
    let topology = scenario(CLUSTER).topology;
    let names: Vec<&str> = topology.processes.iter().map(|p| p.name.as_str()).collect();
    let all = ["zk1", "zk2", "zk3", "jn1", "jn2", "jn3", "nn1", "nn2", "zkfc1", "zkfc2"];
    assert_eq!(names, all);
    assert_eq!(topology.hosts.len(), 8);
    let host = |name: &str| topology.processes.iter().find(|p| p.name == name).unwrap().host;
    assert_eq!(host("zkfc2"), host("nn2"));
    assert_eq!(topology.processes[0].restart, Restart::None);
}

#[test]
fn places_roles_on_racks_sites_and_named_hosts() {
    let topology = scenario(
        "
[[topology.site]]
name = \"beijing\"
racks = [\"b1\", \"b2\"]
[[topology.site]]
name = \"shanghai\"
[[topology.host]]
name = \"master1\"
rack = \"b2\"
runs = [\"zookeeper\", { role = \"namenode\", name = \"nnA\", group = \"ns1\" }, \"zkfc\"]
[topology.roles]
journalnode = { count = 3, on = [\"site:beijing\", \"rack:shanghai\"] }
[[network.pair]]
between = [\"shanghai\", \"beijing\"]
latency_min = \"13ms\"
",
    )
    .topology;
    let placed: Vec<String> = topology
        .processes
        .iter()
        .map(|p| {
            let host = &topology.hosts[p.host];
            format!("{} {} {}", p.name, host.name, topology.racks[host.rack].name)
        })
        .collect();
    let expected = [
        "zk1 master1 b2",
        "jn1 jn1 b1",
        "jn2 jn2 shanghai",
        "jn3 jn3 b2",
        "nnA master1 b2",
        "zkfc1 master1 b2",
    ];
    assert_eq!(placed, expected);
    assert_eq!(topology.processes[4].group.as_deref(), Some("ns1"));
    assert_eq!(topology.network.pairs[&(0, 1)].latency.shortest(), SimDuration::from_millis(13));
}

#[test]
fn resolves_deprecated_suffixed_and_overridden_keys() {
    let scenario = scenario(&format!(
        "{CLUSTER}
[config.core]
dfs.ha.log-roll.period = \"10m\"
[config.hdfs]
dfs.ha.log-roll.period = 60
fs.checkpoint.period = 120
\"dfs.ha.fencing.methods.ns1.nn1\" = \"shell(/bin/true)\"
[override.nn2]
profile = \"hadoop-3.3\"
\"dfs.ha.log-roll.period\" = 5
"
    ));
    let process = |name: &str| scenario.topology.processes.iter().find(|p| p.name == name);
    let config = |name: &str| scenario.settings.config_of(process(name).unwrap());
    assert_eq!(config("nn1").get(DFS_HA_LOG_ROLL_PERIOD), secs(60), "hdfs-site wins over core");
    assert_eq!(config("nn2").get(DFS_HA_LOG_ROLL_PERIOD), secs(5));
    assert_eq!(config("nn1").get(DFS_NAMENODE_CHECKPOINT_PERIOD), secs(120));
    let nn1 = config("nn1").scoped(Some("ns1"), Some("nn1"));
    assert_eq!(nn1.get(DFS_HA_FENCING_METHODS), "shell(/bin/true)");
    assert_eq!((config("nn1").profile(), config("nn2").profile()), (HADOOP_3_4, HADOOP_3_3));
}

#[test]
fn reports_unused_key_with_line() {
    let text = format!("{CLUSTER}[config.hdfs]\n\"dfs.datanode.max.transfer.threads\" = 8192\n");
    assert_eq!(read(&text).unwrap().unused, ["a.toml:8: dfs.datanode.max.transfer.threads"]);
}

#[test]
fn parses_workload_clients_and_rate() {
    let scenario = scenario(&format!(
        "{CLUSTER}
[[workload]]
service = \"hdfs-meta-write\"
clients = 2
rate = \"3/m\"
mix = {{ mkdir = 3, create = 1 }}
[[workload]]
service = \"hdfs-meta-write\"
clients = 1
threads = 4
pace = \"50ms\"
on = \"host:nn1\"
"
    ));
    assert_eq!(scenario.loads[0].arrival, Arrival::Open { mean_gap: secs(20) });
    assert_eq!(scenario.loads[0].mix, [("create".to_string(), 1), ("mkdir".to_string(), 3)]);
    let pace = SimDuration::from_millis(50);
    assert_eq!(scenario.loads[1].arrival, Arrival::Closed { pace });
    let clients: Vec<_> = scenario.topology.processes.iter().filter(|p| p.load.is_some()).collect();
    let loads: Vec<_> = clients.iter().map(|p| (p.name.as_str(), p.load)).collect();
    assert_eq!(loads, [("client1", Some(0)), ("client2", Some(0)), ("client3", Some(1))]);
    assert_eq!(scenario.topology.hosts[clients[2].host].name, "nn1");
}

#[test]
fn parses_fault_trigger_scope_and_end() {
    let faults = scenario(&format!(
        "{CLUSTER}
[[fault]]
kind = \"cut\"
target = \"active-namenode\"
from = [\"zookeeper\", \"journalnode\"]
direction = \"outgoing\"
at = \"60s\"
for = \"50s\"
[[fault]]
kind = \"power-loss\"
target = \"host:jn1\"
on = {{ mark = \"qjm/accept-recovery:sent\", nth = 2, by = \"namenode\", after = \"5ms\" }}
until = {{ claimed = \"active\" }}
[[fault]]
kind = \"pause\"
target = \"nn1\"
at = \"1s\"
until = \"never\"
[[fault]]
kind = \"clock-jump\"
target = \"nn1\"
at = \"1s\"
by = \"-5s\"
"
    ))
    .faults;
    let Kind::Cut(reach) = &faults[0].kind else { panic!("{:?}", faults[0]) };
    let role = |name: &str| Group::Role(name.to_string());
    assert_eq!(reach.from, [role("zookeeper"), role("journalnode")]);
    assert_eq!(reach.direction, Direction::Outgoing);
    assert_eq!(faults[0].name, "cut active-namenode");
    assert_eq!((&faults[0].until, faults[0].when.after), (&End::After(secs(50)), secs(60)));
    let Trigger::Tracepoint { nth: 2, by: Some(by), .. } = &faults[1].when.trigger else {
        panic!()
    };
    assert_eq!(*by, role("namenode"));
    assert!(matches!(&faults[1].until, End::On(when) if when.trigger.by().is_none()));
    assert_eq!((&faults[2].kind, &faults[2].until), (&Kind::Stop, &End::Never));
    assert_eq!(
        (&faults[3].kind, &faults[3].until),
        (&Kind::ClockJump { by_ns: -5_000_000_000 }, &End::Act)
    );
}

#[test]
fn disaster_requires_its_targets() {
    let text =
        "[[fault]]\nkind = \"kill\"\ntarget = \"zk-leader\"\nat = \"1s\"\nuntil = \"never\"\n";
    let Document::Disaster(disaster) = read(text).unwrap().document else { panic!() };
    let with = scenario(CLUSTER);
    let without = scenario("[topology.roles]\nnamenode = 1\n");
    let combined = with.with_disaster(&disaster, &test_vocabulary()).unwrap();
    assert_eq!(combined.faults, disaster.faults);
    assert_ne!(combined.hash, with.hash);
    assert_eq!(
        without.with_disaster(&disaster, &test_vocabulary()),
        Err("it has no zookeeper".to_string())
    );
}

#[test]
fn scenario_hash_covers_only_simulation_inputs() {
    let hash = |text: &str| scenario(&format!("{text}{CLUSTER}")).hash;
    assert_eq!(hash(""), hash("# a remark\nabout = \"words\"\nobjectives = [\"rto < 1s\"]\n"));
    assert_ne!(hash(""), hash("run.horizon = \"5m\"\n"));
}

#[test]
fn json_and_toml_are_equivalent() {
    let toml = scenario("name = \"a\"\n[topology.roles]\nnamenode = 2\n[run]\nhorizon = \"5m\"\n");
    let json = r#"{"name": "a", "topology": {"roles": {"namenode": 2}}, "run": {"horizon": "5m"}}"#;
    let files = Files::of(&[("b.json", json)]);
    let loaded = load("b.json", &[], &files, &test_vocabulary()).unwrap();
    assert_eq!(loaded.document, Document::Scenario(Box::new(toml)));
}

#[test]
fn hardware_presets_supply_defaults_that_fields_override() {
    let topology = scenario(
        r#"
disk = { preset = "hdd", bandwidth = "50m" }
network = { preset = "1gbe", site.latency_min = "3ms" }
[[topology.host]]
name = "slow"
runs = ["namenode"]
[[topology.host]]
name = "fast"
disk.preset = "nvme"
runs = ["journalnode"]
"#,
    )
    .topology;
    let disks = [0, 1].map(|host| topology.hosts[host].disk).map(|disk| {
        (disk.sync_min.as_nanos() + disk.sync_excess_mean.as_nanos(), disk.bandwidth_bytes_s >> 20)
    });
    assert_eq!(disks, [(10_000_000, 50), (25_000, 1_000)]);
    let links = [topology.network.rack, topology.network.site];
    let links = links.map(|link| (link.latency.shortest().as_nanos(), link.bandwidth_bytes_s));
    assert_eq!(links, [(80_000, 125_000_000), (3_000_000, 125_000_000)]);
}
