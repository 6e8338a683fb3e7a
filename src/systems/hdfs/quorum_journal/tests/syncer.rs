//! Syncer tests: what JournalNodes fetch from each other beside a writer.
//!
//! Here: what it fetches, from whom.
//! Never here: a recovery's downloads (`tests`).
//! Modelled on: Hadoop `TestJournalNodeSync.java`.

use super::*;

/// 2.6: the syncer begins with the first call after the start, and then has what was finalized.
#[test]
fn the_syncer_fetches_finalized_segments_that_a_journal_missed() {
    let mut cluster = Cluster::writing(4);
    cluster.world.kill(cluster.journals[2]);
    cluster.advance(500);
    cluster.say(0, Order::Write(1));
    cluster.say(0, Order::Finalize);
    cluster.say(0, Order::Start(6));
    cluster.say(0, Order::Write(3));
    cluster.say(0, Order::Finalize);
    let mut uncalled = cluster.clone();
    cluster.world.start(cluster.journals[2]);
    cluster.advance(30_000); // what waits in its channel reaches it
    assert!(cluster.durable(2).ends_with(&[6, 7, 8, 9]));
    assert!(cluster.durable(2).contains(&5));

    let nn1 = uncalled.world.host_of(uncalled.scribes[0]);
    uncalled.world.power_off(nn1);
    uncalled.world.start(uncalled.journals[2]);
    uncalled.advance(300_000);
    assert_eq!(uncalled.durable(2), [1, 2, 3, 4]);
    uncalled.say(1, Order::Read { from: 1, in_progress_ok: false });
    uncalled.advance(300_000);
    assert_eq!(uncalled.durable(2), [1, 2, 3, 4]); // no writer told it that 5 is committed
}

/// `GetJournalEditServlet` with `inProgressOk=false`: jn3 was restarted within the segment and has
/// fetched it since, so that it lies there twice. The syncer of jn5 gets it all the same.
#[test]
fn a_finalized_segment_is_served_beside_a_stale_one() {
    let mut cluster = Cluster::with(&Config::stock(HADOOP_3_4), 5);
    let [first, second, third, _, fifth] = cluster.journals[..] else { panic!("five journals") };
    cluster.world.kill(fifth);
    cluster.say(0, Order::Recover);
    cluster.say(0, Order::Start(1));
    cluster.say(0, Order::Write(3));
    cluster.world.kill(third);
    cluster.world.start(third);
    cluster.advance(3_000);
    cluster.say(0, Order::Write(1)); // jn3 misses 5
    cluster.say(0, Order::Finalize);
    cluster.say(0, Order::Start(6));
    cluster.advance(130_000); // a round of its syncer
    assert!(cluster.durable(2).contains(&5));

    [first, second].iter().for_each(|journal| assert!(cluster.world.kill(*journal)));
    cluster.world.start(fifth);
    cluster.advance(3_000);
    cluster.tell(1, Order::Recover, 30_000);
    cluster.say(1, Order::Start(7));
    cluster.say(1, Order::Write(1)); // tells the journals that 7 is committed
    cluster.advance(250_000); // jn1 and jn2 do not answer it; jn3 is the third in turn
    assert!(cluster.durable(4).contains(&5), "{:?}", cluster.durable(4));
}

/// The name of a finalized file says where it ends. A recovery believes it, and a reader that finds
/// less goes to another journal.
#[test]
fn a_finalized_segment_that_has_lost_its_end_goes_by_its_name() {
    let mut cluster = Cluster::writing(4);
    cluster.say(0, Order::Finalize);
    let [first, _, third] = cluster.journals[..] else { panic!("three journals") };
    [first, third].iter().for_each(|journal| assert!(cluster.world.kill(*journal)));
    assert!(cluster.world.corrupt_disk(first, 2));
    cluster.world.start(first);
    cluster.advance(3_000);
    assert_eq!(cluster.say(1, Order::Recover), [("recovered", 2_004)]);
    let read = cluster.say(1, Order::Read { from: 1, in_progress_ok: false });
    assert_eq!(read, [("selected", 1), ("read", 1_004)]);
}
