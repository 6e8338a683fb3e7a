//! Tests the QJM client against JournalNode processes over the simulated network: timeouts,
//! recovery and reading.
//!
//! Upstream: Hadoop `TestQuorumJournalManager`, `TestJournalNodeSync`.
#![expect(clippy::wildcard_enum_match_arm, reason = "tests match only relevant variants")]

use hadr_core::engine::config::Config;
use hadr_core::engine::encoded_event::{EncodedEvent, Stamped};
use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Interface, Process};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::trigger::{Crash, TracepointTrigger};
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::{HistoryEvent, ResourceName};

use super::*;
use crate::api::qjournal::{JournalId, edits_bytes};
use crate::journalnode;
use crate::journalnode::{JournalNode, JournalNodeSetup, JournalSetup};
use crate::keys::{HADOOP_3_4, HADOOP_3_4_PATCHED};
use crate::protocol::namenode::edit::EditOp;
use crate::protocol::qjm::bugs::Rules;
use crate::protocol::qjm::journal::JournalRules;

mod syncer;

const NAMESPACE: u64 = 5;
const JOURNAL: JournalId = JournalId(0);
const LOG: ResourceName = ResourceName(0);

/// A command to a [`TestClient`].
#[derive(Clone, Copy, Debug)]
enum Command {
    /// An operator formats through a new writer.
    Format,
    /// A new writer recovers.
    Recover,
    /// Opens a segment and writes its first edit.
    Start(u64),
    /// Writes this many edits in one batch.
    Write(u64),
    /// Writes an edit, and the next one 50 ms after its acknowledgement, and so on.
    Load,
    Finalize,
    Close,
    Read {
        from: u64,
        in_progress_ok: bool,
    },
}

struct Commands;

impl Interface for Commands {
    const NAME: &'static str = "Orders";
    type Message = Command;
    fn kind(_message: &Command) -> &'static str {
        "order"
    }
    fn bytes(_message: &Command) -> u32 {
        0
    }
}

const PACE: Tag = Tag::new(90);
/// The event kind for outcomes. Its fields are an index into `OUTCOME_NAMES` and a value.
const OUTCOME_EVENT: u16 = 901;

#[derive(Clone)]
struct TestClient {
    log: QuorumJournal,
    segment: u64,
    next: u64,
    load: bool,
    runs: VecDeque<Readable>,
}

impl TestClient {
    fn write(&mut self, count: u64, ctx: &mut Ctx<'_>) {
        let edit = |txid| Edit::new(txid, EditOp::StartLogSegment, None);
        let edits: Arc<[Edit]> = (self.next..self.next + count).map(edit).collect();
        let bytes = edits_bytes(&edits);
        self.log.flush(TxId(self.segment), (TxId(self.next), edits), bytes, ctx);
        self.next += count;
    }

    fn command(&mut self, command: Command, ctx: &mut Ctx<'_>) {
        match command {
            Command::Format => {
                self.log.open_for_write(ctx);
                self.log.format(ctx);
            }
            Command::Recover => {
                self.log.open_for_write(ctx);
                self.log.recover(ctx);
            }
            Command::Start(txid) => {
                (self.segment, self.next) = (txid, txid);
                self.log.start_log_segment(TxId(txid), ctx);
            }
            Command::Write(count) => self.write(count, ctx),
            Command::Load => {
                self.load = true;
                self.write(1, ctx);
            }
            Command::Finalize => {
                self.load = false;
                self.log.finalize(TxId(self.segment), TxId(self.next - 1), ctx);
            }
            Command::Close => self.log.close_writer(ctx),
            Command::Read { from, in_progress_ok } => {
                self.log.select(TxId(from), in_progress_ok, true, ctx);
            }
        }
    }

    fn drain_events(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(event) = self.log.event() {
            let (name, number) = match event {
                QuorumEvent::Written(Outcome::Recovered { epoch, segment }) => {
                    (0, epoch.0 * 1_000 + segment.map_or(0, |found| found.end.0))
                }
                QuorumEvent::Written(Outcome::SegmentStarted) => {
                    self.write(1, ctx);
                    (1, self.segment)
                }
                QuorumEvent::Written(Outcome::Flushed { last }) => {
                    if self.load {
                        ctx.arm(SimDuration::from_millis(50), PACE);
                    }
                    (2, last.0)
                }
                QuorumEvent::Written(Outcome::Finalized) => (3, self.next - 1),
                QuorumEvent::Written(Outcome::Formatted) => (4, 0),
                QuorumEvent::Written(Outcome::Failed(QuorumFailure::TimedOut)) => (5, 0),
                QuorumEvent::Written(Outcome::Failed(QuorumFailure::TooManyFailures {
                    successes,
                })) => (6, successes as u64),
                QuorumEvent::Written(Outcome::Failed(QuorumFailure::Assertion(_))) => (7, 0),
                QuorumEvent::Selected(Ok(runs)) => {
                    self.runs = runs.into();
                    let count = self.runs.len() as u64;
                    if let Some(run) = self.runs.pop_front() {
                        self.log.fetch(run, ctx);
                    }
                    (8, count)
                }
                QuorumEvent::Selected(Err(_)) => (9, 0),
                QuorumEvent::Fetched(Ok(edits)) => {
                    if let Some(run) = self.runs.pop_front() {
                        self.log.fetch(run, ctx);
                    }
                    let ends = edits.first().zip(edits.last());
                    (10, ends.map_or(0, |(first, last)| first.txid * 1_000 + last.txid))
                }
                QuorumEvent::Fetched(Err(_)) | QuorumEvent::BrokeOff(_) => (11, 0),
            };
            ctx.record(EncodedEvent { kind: OUTCOME_EVENT, fields: [name, number, 0, 0, 0] });
        }
    }
}

const OUTCOME_NAMES: [&str; 12] = [
    "recovered",
    "started",
    "acked",
    "finalized",
    "formatted",
    "timed out",
    "failed",
    "contradicted",
    "selected",
    "no selection",
    "read",
    "unreadable",
];

impl Process for TestClient {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Admin(slot) => {
                let command = ctx.take::<Commands>(slot);
                self.command(command, ctx);
            }
            Input::Timer(PACE) => {
                if self.load {
                    self.write(1, ctx);
                }
            }
            input => {
                self.log.on_input(input, ctx);
            }
        }
        self.drain_events(ctx);
    }
}

/// Two clients and some JournalNodes, each on its own host.
#[derive(Clone)]
struct Cluster {
    world: World,
    journals: Vec<ProcessId>,
    hosts: Vec<HostId>,
    clients: [ProcessId; 2],
    events: Vec<Stamped>,
}

impl Cluster {
    fn with(config: &Config, journals: u32) -> Cluster {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let names = (1..=journals).map(|n| format!("jn{n}"));
        let placed: Vec<(ProcessId, HostId)> = names
            .map(|name| {
                let host = world.add_host(&name, rack, HostOptions::default());
                (world.reserve(&name, host, ProcessOptions::default()), host)
            })
            .collect();
        let nodes: Vec<ProcessId> = placed.iter().map(|(process, _)| *process).collect();
        for node in &nodes {
            let peers = nodes.iter().copied().filter(|peer| peer != node).collect();
            let formatted_for = Some(NAMESPACE);
            let journals = vec![JournalSetup { id: JOURNAL, resource: LOG, formatted_for, peers }];
            let (config, rules) = (config.clone(), JournalRules::CORRECT);
            let setup = JournalNodeSetup { config, journals, rules };
            world.install(*node, Box::new(JournalNode::new(setup)));
        }
        let clients = ["nn1", "nn2"].map(|name| {
            let setup = QuorumJournalSetup {
                config: config.clone(),
                journal: JOURNAL,
                resource: LOG,
                namespace: NAMESPACE,
                journal_nodes: nodes.clone(),
                rules: Rules::CORRECT,
            };
            let log = QuorumJournal::new(setup, 10);
            let client =
                TestClient { log, segment: 0, next: 1, load: false, runs: VecDeque::new() };
            let host = world.add_host(name, rack, HostOptions::default());
            world.add_process(name, host, ProcessOptions::default(), Box::new(client))
        });
        let hosts = placed.into_iter().map(|(_, host)| host).collect();
        let mut cluster = Cluster { world, journals: nodes, hosts, clients, events: Vec::new() };
        cluster.advance(5_000);
        cluster
    }

    fn with_defaults() -> Cluster {
        Cluster::with(&Config::defaults(HADOOP_3_4), 3)
    }

    fn now(&mut self) -> SimTime {
        self.world.now()
    }

    fn advance(&mut self, ms: u64) {
        let until = self.now() + SimDuration::from_millis(ms);
        self.world.advance(until);
        self.events.extend(self.world.drain_history());
        assert_eq!(self.world.take_violations(), []);
    }

    /// Sends a command and waits. Returns each outcome's name, value and delay in ms.
    fn run_timed(
        &mut self,
        client: usize,
        command: Command,
        wait_ms: u64,
    ) -> Vec<(&'static str, u64, u64)> {
        let from = self.now();
        let seen = self.events.len();
        assert!(self.world.command::<Commands>(self.clients[client], command));
        self.advance(wait_ms);
        self.outcomes(client, seen, from)
    }

    fn outcomes(&self, client: usize, seen: usize, from: SimTime) -> Vec<(&'static str, u64, u64)> {
        let by = self.clients[client];
        let own_events = self.events[seen..].iter().filter(|stamped| stamped.by == by);
        own_events
            .filter(|stamped| stamped.note.kind == OUTCOME_EVENT)
            .map(|stamped| {
                let [name, number, ..] = stamped.note.fields;
                let label = OUTCOME_NAMES[usize::try_from(name).unwrap()];
                (label, number, stamped.at.since(from).as_millis())
            })
            .collect()
    }

    /// Like `run_timed`, but waits one second and omits the delays.
    fn run(&mut self, client: usize, command: Command) -> Vec<(&'static str, u64)> {
        let outcomes = self.run_timed(client, command, 1_000);
        outcomes.into_iter().map(|(label, number, _)| (label, number)).collect()
    }

    /// A cluster whose first client has written txids 1 to `edits` to an open segment.
    fn with_open_segment(edits: u64) -> Cluster {
        let mut cluster = Cluster::with_defaults();
        cluster.run(0, Command::Recover);
        cluster.run(0, Command::Start(1));
        if 1 < edits {
            cluster.run(0, Command::Write(edits - 1));
        }
        cluster
    }

    /// The txids that a JournalNode recorded as durable, in recording order.
    fn durable(&self, journal: usize) -> Vec<u64> {
        let own_events = self.events.iter().filter(|stamped| stamped.by == self.journals[journal]);
        own_events
            .filter_map(|stamped| match HistoryEvent::read(&stamped.note)? {
                HistoryEvent::Durable { position, .. } => Some(position.0),
                _ => None,
            })
            .collect()
    }

    /// When the load ended, in milliseconds after `from`.
    fn load_failed(&self, from: SimTime) -> Option<(&'static str, u64)> {
        let outcomes = self.outcomes(0, 0, SimTime::START);
        let since = from.since_start().as_millis();
        outcomes
            .iter()
            .rev()
            .find(|(label, ..)| ["failed", "timed out"].contains(label))
            .map(|(label, _, at)| (*label, at - since))
    }
}

#[test]
fn replicates_edits_to_all_journalnodes() {
    let mut cluster = Cluster::with_defaults();
    cluster.world.count_messages();
    assert_eq!(cluster.run(0, Command::Recover), [("recovered", 1_000)]); // epoch 1, no segment
    assert_eq!(cluster.run(0, Command::Start(1)), [("started", 1), ("acked", 1)]);
    assert_eq!(cluster.run(0, Command::Write(3)), [("acked", 4)]);
    assert_eq!(cluster.run(0, Command::Finalize), [("finalized", 4)]);
    for journal in 0..3 {
        assert_eq!(cluster.durable(journal), [1, 2, 3, 4]);
    }
    let methods =
        ["getJournalState", "newEpoch", "startLogSegment", "journal", "finalizeLogSegment"];
    for (kind, count) in methods.into_iter().zip([3, 3, 3, 6, 3]) {
        let rows = cluster.world.message_counts();
        let matching = rows.iter().filter(|row| row.kind == kind);
        assert_eq!(matching.map(|row| row.count).sum::<u64>(), count, "{kind}");
    }
}

/// Formatting needs every JournalNode, and clears what the log held.
#[test]
fn format_needs_all_journals_and_clears_them() {
    let mut cluster = Cluster::with_open_segment(3);
    assert_eq!(cluster.run(1, Command::Format), [("formatted", 0)]);
    // epochs restart at 1
    assert_eq!(cluster.run(1, Command::Recover), [("recovered", 1_000)]);
    cluster.world.stop(cluster.journals[2]);
    let outcomes = cluster.run_timed(1, Command::Format, 100_000);
    assert_eq!(outcomes[0].0, "timed out");
    assert!((60_000..60_010).contains(&outcomes[0].2), "{outcomes:?}");
}

#[test]
fn new_qjm_writer_recovers_and_fences_old_writer() {
    let mut cluster = Cluster::with_open_segment(10);
    assert_eq!(cluster.run(1, Command::Recover), [("recovered", 2_010)]);
    assert_eq!(cluster.run(1, Command::Start(11)), [("started", 11), ("acked", 11)]);
    // The old writer discovers that it is fenced only when it writes.
    assert_eq!(cluster.run(0, Command::Write(1)), [("failed", 0)]);
}

/// Recovery may commit edits that only one JournalNode has. The others download them.
#[test]
fn recovery_commits_minority_edits() {
    let mut cluster = Cluster::with_open_segment(3);
    let partition = {
        let nn1 = cluster.world.host_of(cluster.clients[0]);
        cluster.world.partition(&[nn1], &cluster.hosts[1..], true)
    };
    cluster.run_timed(0, Command::Write(2), 100); // 4 and 5 reach jn1 only
    assert_eq!(cluster.durable(0), [1, 2, 3, 4, 5]);
    cluster.world.heal(partition);
    let host = cluster.world.host_of(cluster.clients[0]);
    cluster.world.power_off(host);
    // A quorum without jn1 would end at 3. Killing jn3 forces jn1 into the quorum.
    cluster.world.kill(cluster.journals[2]);
    assert_eq!(cluster.run(1, Command::Recover), [("recovered", 2_005)]);
    // the whole segment is downloaded
    assert_eq!(cluster.durable(1), [1, 2, 3, 1, 2, 3, 4, 5]);
}

/// A kill leaves edits only in the page cache, recovery accepts them, and then the power fails. See
/// docs/upstream-bugs/README.md.
#[test]
fn recovered_edits_survive_power_loss_only_when_patched() {
    let found = |profile| {
        let mut cluster = Cluster::with(&Config::defaults(profile), 3);
        cluster.run(0, Command::Recover);
        cluster.run(0, Command::Start(1));
        let journals = cluster.journals.clone();
        journals.iter().for_each(|journal| cluster.world.stall_disk(*journal, true));
        cluster.run_timed(0, Command::Write(20), 100);
        for journal in &journals {
            cluster.world.kill(*journal);
            cluster.world.stall_disk(*journal, false);
            cluster.world.start(*journal);
        }
        cluster.advance(2_000);
        let recovered = cluster.run(1, Command::Recover);
        assert_eq!(recovered, [("recovered", 2_021)]);
        let hosts = cluster.hosts.clone();
        hosts.iter().for_each(|host| cluster.world.power_off(*host));
        let boot = SimDuration::from_secs(1);
        hosts.iter().for_each(|host| cluster.world.power_on(*host, boot, true));
        cluster.advance(5_000);
        cluster.run(1, Command::Recover); // on connections that are dead
        cluster.run(1, Command::Recover);
        cluster.run(1, Command::Read { from: 1, in_progress_ok: false }).contains(&("read", 1_021))
    };
    assert_eq!([HADOOP_3_4, HADOOP_3_4_PATCHED].map(found), [false, true]);
}

/// With two unresponsive JournalNodes, only the 20 s write timeout ends the call.
#[test]
fn paused_journals_time_out_write_after_20_s() {
    let mut cluster = Cluster::with_open_segment(1);
    cluster.world.stop(cluster.journals[1]);
    cluster.world.stop(cluster.journals[2]);
    let outcomes = cluster.run_timed(0, Command::Write(1), 30_000);
    assert_eq!(outcomes.len(), 1);
    assert_eq!(outcomes[0].0, "timed out");
    assert!((20_000..20_010).contains(&outcomes[0].2), "{outcomes:?}");
}

/// Under load, the first killed JournalNode's channel is blocked in a heartbeat's ten connect
/// retries. The second, killed shortly after, fails immediately. The write fails only when that
/// heartbeat ends.
#[test]
fn staggered_journal_kills_fail_write_after_10_s() {
    let mut cluster = Cluster::with_open_segment(1);
    cluster.run_timed(0, Command::Load, 2_000);
    let from = cluster.now();
    cluster.world.kill(cluster.journals[0]);
    cluster.advance(120);
    cluster.world.kill(cluster.journals[1]);
    cluster.advance(30_000);
    let (label, at) = cluster.load_failed(from).unwrap();
    assert_eq!(label, "failed");
    assert!((10_000..10_200).contains(&at), "{at}");
}

/// `JournalNode.ErrorReporter`: a full disk is fatal at the start of a segment, but not within one.
#[test]
fn a_journalnode_that_cannot_create_a_segment_exits() {
    let mut cluster = Cluster::with_open_segment(1);
    let full = cluster.journals[0];
    cluster.world.fill_disk(full, true);
    assert_eq!(cluster.run(0, Command::Write(1)), [("acked", 2)]);
    assert!(cluster.world.is_alive(full));
    cluster.run(0, Command::Finalize);
    assert_eq!(cluster.run(0, Command::Start(3)), [("started", 3), ("acked", 3)]);
    assert!(!cluster.world.is_alive(full));
}

#[test]
fn writer_tolerates_one_killed_journalnode() {
    let mut cluster = Cluster::with_open_segment(1);
    cluster.run_timed(0, Command::Load, 2_000);
    cluster.world.kill(cluster.journals[0]);
    let seen = cluster.events.len();
    let from = cluster.now();
    cluster.advance(20_000);
    let acked: Vec<u64> = cluster.outcomes(0, seen, from).iter().map(|(.., at)| *at).collect();
    assert!(380 < acked.len());
    assert!(acked.windows(2).all(|pair| pair[1] - pair[0] < 100));
}

/// A restarted JournalNode accepts no edits until the next segment, so a second restart within the
/// same segment loses the quorum.
#[test]
fn rolling_restart_within_segment_loses_quorum() {
    let mut cluster = Cluster::with_open_segment(2);
    for journal in [0, 1] {
        cluster.world.kill(cluster.journals[journal]);
        cluster.advance(500);
        cluster.world.start(cluster.journals[journal]);
        cluster.advance(5_000);
    }
    assert_eq!(cluster.run(0, Command::Write(1)), [("failed", 1)]);

    let mut rolled = Cluster::with_open_segment(2);
    for journal in [0, 1] {
        rolled.world.kill(rolled.journals[journal]);
        rolled.advance(500);
        rolled.world.start(rolled.journals[journal]);
        rolled.advance(5_000);
        assert_eq!(rolled.run(0, Command::Write(1)).len(), 1);
        assert_eq!(rolled.run(0, Command::Finalize).len(), 1);
        let next = 4 + 2 * journal as u64;
        assert_eq!(rolled.run(0, Command::Start(next)), [("started", next), ("acked", next)]);
    }
    assert_eq!(rolled.run(0, Command::Write(1)).len(), 1);
    assert!(rolled.durable(0).ends_with(&[6, 7]));
}

/// `IPCLoggerChannel#close` lets the executor drain its queue.
#[test]
fn closed_writer_drains_queue_to_slow_journal() {
    let mut cluster = Cluster::with_open_segment(1);
    cluster.world.stop(cluster.journals[2]);
    for _ in 0..3 {
        cluster.run(0, Command::Write(1));
    }
    assert_eq!(cluster.run(0, Command::Finalize), [("finalized", 4)]);
    cluster.run(0, Command::Close);
    assert_eq!(cluster.durable(2), [1]);
    cluster.world.resume(cluster.journals[2]);
    cluster.advance(1_000);
    assert_eq!(cluster.durable(2), [1, 2, 3, 4]);
    cluster.world.count_messages();
    cluster.advance(5_000);
    assert_eq!(cluster.world.message_counts().len(), 0, "and nothing more is sent");
}

/// Recovery without a quorum fails after 10 s if connections are refused, or 120 s if there is no
/// response.
#[test]
fn recovery_without_a_quorum() {
    let mut killed = Cluster::with_open_segment(1);
    killed.world.kill(killed.journals[0]);
    killed.world.kill(killed.journals[1]);
    let outcomes = killed.run_timed(1, Command::Recover, 200_000);
    assert_eq!(outcomes[0].0, "failed");
    assert!((10_000..10_050).contains(&outcomes[0].2), "{outcomes:?}");

    let mut stopped = Cluster::with_open_segment(1);
    stopped.world.stop(stopped.journals[0]);
    stopped.world.stop(stopped.journals[1]);
    let outcomes = stopped.run_timed(1, Command::Recover, 200_000);
    assert!((120_000..120_050).contains(&outcomes[0].2), "{outcomes:?}");
}

/// HDFS-3955: the decision is persisted but the segment is not yet renamed. The next recovery
/// renames it.
#[test]
fn crash_between_accept_and_rename_rolls_forward() {
    let mut cluster = Cluster::with_open_segment(3);
    let nn1 = cluster.world.host_of(cluster.clients[0]);
    let partition = cluster.world.partition(&[nn1], &cluster.hosts[1..2], true);
    cluster.run_timed(0, Command::Write(2), 100); // jn2 has 3, the others 5
    cluster.world.heal(partition);
    cluster.world.power_off(nn1);
    cluster.world.kill(cluster.journals[2]);
    cluster.advance(100);
    // jn1 decides first, it needs no download; jn2 dies before the first effect of its decision.
    let mark = journalnode::tracepoints::DECIDED.tracepoint();
    let crash = Crash { effects: 0, power: false };
    cluster.world.arm_trigger(TracepointTrigger {
        mark,
        nth: Some(2),
        by: None,
        crash: Some(crash),
    });
    let outcomes = cluster.run_timed(1, Command::Recover, 50_000); // jn3: 4 calls of 10 connects
    assert_eq!(outcomes[0].0, "failed");
    assert!(!cluster.world.is_alive(cluster.journals[1]));
    assert_eq!(cluster.durable(1), [1, 2, 3]);
    cluster.world.start(cluster.journals[1]);
    cluster.advance(5_000);
    assert_eq!(cluster.run(1, Command::Recover), [("recovered", 3_005)]);
    assert_eq!(cluster.durable(1), [1, 2, 3, 1, 2, 3, 4, 5]);
}

#[test]
fn reader_tolerates_one_killed_journalnode() {
    let mut cluster = Cluster::with_open_segment(3);
    cluster.run(0, Command::Finalize);
    cluster.run(0, Command::Start(4));
    cluster.run(0, Command::Write(2));
    let finalized = Command::Read { from: 2, in_progress_ok: false };
    assert_eq!(cluster.run(1, finalized), [("selected", 1), ("read", 2_003)]);
    let all = Command::Read { from: 1, in_progress_ok: true };
    assert_eq!(cluster.run(1, all), [("selected", 2), ("read", 1_003), ("read", 4_004)]);
    cluster.world.kill(cluster.journals[0]);
    cluster.advance(100);
    assert_eq!(cluster.run(1, finalized), [("selected", 1), ("read", 2_003)]);
    cluster.world.kill(cluster.journals[1]);
    cluster.advance(100);
    let outcomes = cluster.run_timed(1, finalized, 30_000);
    assert_eq!(outcomes[0].0, "no selection");
    assert!((10_000..10_050).contains(&outcomes[0].2), "{outcomes:?}"); // refused ten times
}

#[test]
fn in_progress_tailing_reads_over_rpc() {
    let config = Config::defaults(HADOOP_3_4).with("dfs.ha.tail-edits.in-progress", "true");
    let mut cluster = Cluster::with(&config, 3);
    cluster.world.count_messages();
    cluster.run(0, Command::Recover);
    cluster.run(0, Command::Start(1));
    cluster.run(0, Command::Write(4));
    let command = Command::Read { from: 3, in_progress_ok: true };
    assert_eq!(cluster.run(1, command), [("selected", 1), ("read", 3_005)]);
    let rows = cluster.world.message_counts();
    assert!(rows.iter().all(|row| row.kind != "getEditLogManifest"));
}
