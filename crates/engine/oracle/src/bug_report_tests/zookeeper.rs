//! Histories taken from ZooKeeper issues and their regression tests, each with the property that
//! must detect it.

use super::history_dsl::{assert_detected, violated};

const SURVIVES: &str = "log/committed-survives";
const CONVERGES: &str = "state/converges";
const REJOINS: &str = "process/rejoins";
const RETURNS: &str = "service/returns-after-heal";

/// An acknowledged transaction is missing from the next leader's initial history.
#[test]
fn detects_lost_committed_transactions() {
    assert_detected(&[
        (
            "ZOOKEEPER-1282",
            SURVIVES,
            "zk1 leads 2 from 1.4; zk1 acknowledges 2.1 a; zk1 dies; zk2 leads 3 from 1.9",
        ),
        (
            "ZOOKEEPER-1277",
            SURVIVES,
            "zk1 leads 1 from 0.0; zk1 acknowledges 2.1 a; zk1 dies; zk2 leads 2 from 2.1; \
             zk2 acknowledges 2.1 b",
        ),
        (
            "ZOOKEEPER-2845",
            SURVIVES,
            "zk1 leads 1 from 0.0; zk1 acknowledges 1.5 a; zk1 looks; zk2 leads 2 from 1.4",
        ),
        (
            "ZOOKEEPER-2872",
            SURVIVES,
            "zk1 leads 1 from 0.0; zk1 acknowledges 1.5 a; zk1 acknowledges 1.6 b; zk1 dies; \
             zk3 leads 2 from 1.4",
        ),
        (
            "ZOOKEEPER-3911",
            SURVIVES,
            "zk1 leads 2 from 1.5; zk1 acknowledges 2.1 x; zk1 dies; zk2 leads 3 from 1.4",
        ),
        (
            "ZOOKEEPER-4643",
            SURVIVES,
            "zk3 leads 2 from 1.9; zk3 acknowledges 2.1 x; zk3 dies; zk2 leads 3 from 1.3",
        ),
        (
            "RAFT-STALE-CANDIDATE",
            SURVIVES,
            "zk3 leads 2 from 1.4; zk3 acknowledges 2.6 x; zk3 dies; zk2 leads 3 from 1.4",
        ),
        (
            "ZOOKEEPER-4646",
            SURVIVES,
            "zk3 leads 2 from 1.9; zk3 acknowledges 2.1 x; zk3 dies; zk1 leads 3 from 1.8",
        ),
        (
            "ZOOKEEPER-261",
            SURVIVES,
            "zk1 leads 1 from 0.0; zk1 acknowledges 1.5 a; zk1 dies; zk3 leads 2 from 0.0",
        ),
    ]);
}

/// The advisory describes only the unauthorised join. The consequence is inferred: a non-member's
/// ACK completes a quorum, and the members later lose that transaction.
#[test]
fn detects_non_member_in_quorum() {
    assert_detected(&[(
        "CVE-2023-44981",
        SURVIVES,
        "zk1 leads 1 from 0.0; eve4 follows 1 from 1.4; zk1 stores 1.5 a; eve4 stores 1.5 a; \
         eve4 confirms 1.5; zk1 acknowledges 1.5 a; zk1 dies; zk2 leads 2 from 1.4",
    )]);
}

/// Two successive leaders issue the same zxids.
#[test]
fn detects_two_leaders_in_one_epoch() {
    assert_detected(&[(
        "ZOOKEEPER-335",
        "log/one-writer-per-term",
        "zk1 leads 2 from 1.4; zk1 stores 2.1 a; zk1 dies; zk2 leads 2 from 1.4",
    )]);
}

/// A leader-to-be proposes an epoch, dies, and proposes it again to another quorum.
#[test]
fn detects_epoch_proposed_twice() {
    assert_detected(&[(
        "ZOOKEEPER-1291",
        "log/promises-once",
        "zk1 promises 2; zk2 promises 2; zk1 dies; zk2 dies; zk1 starts; zk1 promises 2",
    )]);
}

/// A server's data tree differs from the others' at the same zxid, or would after a restart.
#[test]
fn detects_divergent_data_trees() {
    let differs = |bug, history| (bug, CONVERGES, history);
    assert_detected(&[
        differs(
            "ZOOKEEPER-1154",
            "zk1 holds good at 2.4; zk2 holds good at 2.4; zk3 holds tail at 2.4",
        ),
        differs("ZOOKEEPER-1319", "zk1 holds full at 3.2; zk4 holds empty at 3.2"),
        differs("ZOOKEEPER-1489", "zk1 holds good at 2.4; zk1 rebuilds hole at 2.4"),
        differs(
            "ZOOKEEPER-1558",
            "zk1 holds good at 2.4; zk2 holds good at 2.4; zk2 rebuilds dead at 2.4",
        ),
        differs("ZOOKEEPER-2325", "zk1 holds full at 2.4; zk2 holds part at 2.4"),
        differs("ZOOKEEPER-2926", "zk1 holds ghost at 2.4; zk2 holds good at 2.4"),
        differs("ZOOKEEPER-3104", "zk1 holds three at 1.3; zk2 holds two at 1.3"),
        differs(
            "ZOOKEEPER-3127",
            "zk1 holds both at 1.3; zk2 dies; zk2 starts; zk2 holds one at 1.3",
        ),
        differs("ZOOKEEPER-3144", "zk1 holds all at 1.9; zk1 rebuilds less at 1.9"),
        differs("ZOOKEEPER-3642", "zk2 holds all at 2.1; zk2 rebuilds hole at 2.1"),
        differs("ZOOKEEPER-3701", "zk2 holds all at 2.7; zk2 rebuilds old at 2.7"),
        differs("ZOOKEEPER-4712", "zk2 holds good at 2.3; zk2 rebuilds dead at 2.3"),
        differs("ZOOKEEPER-4837", "zk1 holds good at 1.6; zk3 holds dead at 1.6"),
        differs("ZOOKEEPER-4882", "zk2 holds all at 1.9; zk2 rebuilds hole at 1.9"),
        differs("ZOOKEEPER-5094", "zk2 holds all at 2.9; zk2 rebuilds hole at 2.9"),
    ]);
}

/// A new member serves with the voter set from before it was added. The configuration is part of
/// the state.
#[test]
fn detects_divergent_voter_sets() {
    assert_detected(&[(
        "ZOOKEEPER-2172",
        CONVERGES,
        "zk1 leads 1 from 0.0; zk1 holds three at 1.1; zk1 holds four at 1.2; \
         zk4 follows 1 from 1.2; zk4 holds three at 1.2",
    )]);
}

/// A server continues past transactions that it never received.
#[test]
fn detects_skipped_transactions() {
    assert_detected(&[
        (
            "ZOOKEEPER-962",
            "log/complete",
            "zk2 follows 1 from 1.1; zk1 leads 1 from 0.0; zk1 acknowledges 1.2 b; \
             zk1 acknowledges 1.3 c; zk2 applies 1.3 c",
        ),
        (
            "ZOOKEEPER-4925",
            "log/complete",
            "zk1 leads 1 from 0.0; zk1 acknowledges 1.1 a; zk1 acknowledges 1.2 b; zk1 looks; \
             zk2 leads 2 from 1.2; zk2 acknowledges 2.1 c; zk3 follows 2 from 1.1; \
             zk3 applies 2.1 c",
        ),
    ]);
}

#[test]
fn detects_orphaned_ephemeral_nodes() {
    assert_detected(&[(
        "ZOOKEEPER-1208",
        "session/ephemerals",
        "zk1 leads 1 from 0.0; zk1 acknowledges 1.1 close; zk1 acknowledges 1.2 create; \
         zk1 owns lock of ann",
    )]);
}

/// After the faults heal, one server cannot start or cannot find the leader.
#[test]
fn detects_servers_that_never_rejoin() {
    let alone = "zk1 leads 1 from 0.0; zk2 follows 1 from 0.0; zk3 follows 1 from 0.0; zk3 looks";
    let out = format!("{alone}; fault heals");
    let out = [("ZOOKEEPER-1732", REJOINS, &*out), ("ZOOKEEPER-1805", REJOINS, &*out)];
    assert_detected(&out);
    assert_detected(&[("ZOOKEEPER-2164", REJOINS, out[0].2)]);

    let settled = "fault heals; ".repeat(181);
    let refused = format!("zk1 starts; {settled} zk3 starts; zk3 exits");
    assert_detected(&[("ZOOKEEPER-1653", "process/restarts", &refused)]);
    assert_detected(&[("ZOOKEEPER-2307", "process/restarts", &refused)]);
}

/// All servers are up, but no request succeeds.
#[test]
fn detects_hung_ensembles() {
    let hangs = "zk1 leads 1 from 0.0; client asks a; client fails a; fault heals; client asks b";
    for bug in ["ZOOKEEPER-1514", "ZOOKEEPER-2247", "ZOOKEEPER-2930", "ZOOKEEPER-4685"] {
        let history = format!("{hangs}; client fails b");
        let violated = violated(&history);
        assert!(violated.contains(RETURNS), "{bug}: {violated:?}");
    }
}
