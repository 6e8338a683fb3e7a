//! Tests of the JournalNode syncer.
//!
//! Upstream: Hadoop `TestJournalNodeSync.java`.

use super::*;

/// The syncer starts with the first RPC after a restart.
#[test]
fn syncer_fetches_missed_finalized_segments() {
    let mut cluster = Cluster::with_open_segment(4);
    cluster.world.kill(cluster.journals[2]);
    cluster.advance(500);
    cluster.run(0, Command::Write(1));
    cluster.run(0, Command::Finalize);
    cluster.run(0, Command::Start(6));
    cluster.run(0, Command::Write(3));
    cluster.run(0, Command::Finalize);
    let mut uncalled = cluster.clone();
    cluster.world.start(cluster.journals[2]);
    cluster.advance(30_000); // queued calls reach jn3
    assert!(cluster.durable(2).ends_with(&[6, 7, 8, 9]));
    assert!(cluster.durable(2).contains(&5));

    let nn1 = uncalled.world.host_of(uncalled.clients[0]);
    uncalled.world.power_off(nn1);
    uncalled.world.start(uncalled.journals[2]);
    uncalled.advance(300_000);
    assert_eq!(uncalled.durable(2), [1, 2, 3, 4]);
    uncalled.run(1, Command::Read { from: 1, in_progress_ok: false });
    uncalled.advance(300_000);
    // jn3 never learned that 5 is committed
    assert_eq!(uncalled.durable(2), [1, 2, 3, 4]);
}

/// `GetJournalEditServlet` with `inProgressOk=false`. jn3 restarted mid-segment and then synced it,
/// so it has both an in-progress and a finalized file. jn5 can still download it.
#[test]
fn serves_finalized_segment_despite_stale_file() {
    let mut cluster = Cluster::with(&Config::defaults(HADOOP_3_4), 5);
    let [first, second, third, _, fifth] = cluster.journals[..] else { panic!("five journals") };
    cluster.world.kill(fifth);
    cluster.run(0, Command::Recover);
    cluster.run(0, Command::Start(1));
    cluster.run(0, Command::Write(3));
    cluster.world.kill(third);
    cluster.world.start(third);
    cluster.advance(3_000);
    cluster.run(0, Command::Write(1)); // jn3 misses 5
    cluster.run(0, Command::Finalize);
    cluster.run(0, Command::Start(6));
    cluster.advance(130_000); // a round of its syncer
    assert!(cluster.durable(2).contains(&5));

    [first, second].iter().for_each(|journal| assert!(cluster.world.kill(*journal)));
    cluster.world.start(fifth);
    cluster.advance(3_000);
    cluster.run_timed(1, Command::Recover, 30_000);
    cluster.run(1, Command::Start(7));
    cluster.run(1, Command::Write(1)); // tells the journals that 7 is committed
    cluster.advance(250_000); // jn1 and jn2 are down, so jn3 is tried third
    assert!(cluster.durable(4).contains(&5), "{:?}", cluster.durable(4));
}

/// Recovery trusts the end txid in a finalized file's name. A reader that finds fewer edits tries
/// another JournalNode.
#[test]
fn recovery_trusts_name_of_truncated_segment() {
    let mut cluster = Cluster::with_open_segment(4);
    cluster.run(0, Command::Finalize);
    let [first, _, third] = cluster.journals[..] else { panic!("three journals") };
    [first, third].iter().for_each(|journal| assert!(cluster.world.kill(*journal)));
    assert!(cluster.world.corrupt_disk(first, 2));
    cluster.world.start(first);
    cluster.advance(3_000);
    assert_eq!(cluster.run(1, Command::Recover), [("recovered", 2_004)]);
    let read = cluster.run(1, Command::Read { from: 1, in_progress_ok: false });
    assert_eq!(read, [("selected", 1), ("read", 1_004)]);
}
