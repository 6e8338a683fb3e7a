//! Reports of server state travel in a scrape, beside the metrics of the real daemon.

use hadr::engine::net::LinkClasses;
use hadr::engine::{Ctx, HostOptions, Input, Process, ProcessOptions, World};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};
use hadr_status::{Access, Condition, Report, ShardSet};

const METRIC: Metric = Metric::gauge("", "zk_znode_count", "An ordinary metric");

#[derive(Clone)]
struct Server(Vec<Report>);

impl Process for Server {
    fn step(&mut self, _: Input, _: &mut Ctx<'_>) {}

    fn export_metrics(&self, scrape: &mut Scrape) {
        // This label has the form of a report.
        scrape.add_labelled(METRIC, ("report", LabelValue::Text("\"Starting\"".into())), 1);
        self.0.iter().cloned().for_each(|report| report.export(scrape));
    }
}

#[test]
fn reports_round_trip_through_a_scrape() {
    let conditions = vec![Condition::eligible(Access::Replicated).with(1, [ProcessId(4)])];
    let reports = vec![
        Report::Loaded { shards: 3 },
        Report::Shards { shards: ShardSet::of([0, 63, 199_999]), conditions },
        Report::Blocks { count: u64::MAX, holders: vec![1, 2] },
        Report::OpenBlock { id: 1 << 30, generation: 1_001, holders: vec![3] },
        Report::Voters(vec![1, 2, 3]),
        Report::Executors(Vec::new()),
        Report::Starting,
        Report::SafeMode { blocks: 1, blocks_total: 2, datanodes: 3, unreported: vec![4] },
        Report::LowOnSpace,
        Report::LockWaits(5),
        Report::ReplicaWaits(6),
        Report::LoginFailed,
        Report::HandshakeFailed { server: 7, error: "a \"quoted\"\nerror".to_owned() },
    ];
    let mut world = World::new(0, LinkClasses::default());
    let site = world.add_site("lab");
    let rack = world.add_rack("r1", site);
    let host = world.add_host("h1", rack, HostOptions::default());
    let server = Box::new(Server(reports.clone()));
    let server = world.add_process("server", host, ProcessOptions::default(), server);
    world.step();

    let samples = world.scrape(server).expect("the server is running");
    assert_eq!(world.reports::<Report>(server), reports);
    assert_eq!(Vec::from_iter(samples.iter().map(|sample| sample.metric)), [METRIC]);
}
