//! Scripted tests for injected bugs that need a specific event sequence, each run with and without
//! the bug.
//!
//! Based on the ZooKeeper issues and the tests that accompanied their fixes.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::Outbox;

use super::super::bugs::BUGS;
use super::super::interface::{Effect, Input, Timer, ToLeader, ToLearner};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{Epoch, Link, Settings, Sid, Zxid};
use super::super::verifier::QuorumVerifier;
use super::disk::{Disk, RecordingMachine};
use super::effect_labels::tickets;
use super::transitions::{Harness, logged, z};
use super::world::{TestFault, World};
use super::{Options, options};

/// The 3.9 rules with the named bug injected.
fn with_bug(name: &str) -> Rules {
    let mut rules = Rules::V3_9;
    let bug = BUGS.iter().find(|bug| bug.name == name).expect("the bug is registered");
    (bug.inject)(&mut rules);
    rules
}

const NEW_LEADER: ToLearner<RecordingMachine> =
    ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC };

#[test]
fn commits_proposal_received_before_newleader() {
    let leaves = |rules| {
        let mut harness = Harness::syncing_with(rules);
        harness.leader_sends(ToLearner::Diff { zxid: z(1, 2) });
        harness.leader_sends(ToLearner::Proposal(logged(1, 3)));
        harness.leader_sends(NEW_LEADER);
        while !harness.writes.is_empty() {
            harness.complete_write();
        }
        let effects = harness.leader_sends(ToLearner::Commit { zxid: z(1, 3) });
        effects.iter().any(|effect| effect.starts_with("leave"))
    };
    assert!(!leaves(Rules::V3_9));
    assert!(leaves(Rules::V3_8_4)); // ZOOKEEPER-4394
}

#[test]
fn aborted_trunc_sync_discards_applied_txns() {
    let votes_with = |rules| {
        let mut harness = Harness::syncing_with(rules);
        harness.leader_sends(ToLearner::Trunc { zxid: z(1, 1) });
        harness.disk.truncate(z(1, 1));
        harness.leader_sends(ToLearner::Proposal(logged(2, 1)));
        harness.leader_sends(ToLearner::Commit { zxid: z(2, 1) });
        harness.input(Input::LeaderLost);
        harness.input(Input::ShutDown);
        harness.peer.database().last_processed()
    };
    assert_eq!(votes_with(Rules::V3_9), z(1, 1));
    assert_eq!(votes_with(with_bug("ZOOKEEPER-5094")), z(2, 1)); // no disk has it
}

#[test]
fn learner_exits_if_truncation_fails() {
    let mut harness = Harness::syncing_with(Rules::V3_9);
    harness.disk.full = true;
    let effects = harness.leader_sends(ToLearner::Trunc { zxid: z(1, 1) });
    assert_eq!(effects, ["exit: Not able to truncate the log"]);

    let mut harness = Harness::syncing_with(with_bug("ZOOKEEPER-3701"));
    harness.disk.full = true;
    harness.leader_sends(ToLearner::Trunc { zxid: z(1, 1) });
    harness.disk.full = false;
    harness.input(Input::ShutDown);
    harness.follow_again();
    harness.leader_sends(ToLearner::Snap { zxid: z(2, 3), state: RecordingMachine::default() });
    assert_eq!(harness.leader_sends(NEW_LEADER), ["currentEpoch:=2"]); // and no snapshot
}

#[test]
fn rewrites_accepted_epoch_after_failed_write() {
    let second = |rules| {
        let mut harness = Harness::syncing_with(rules);
        harness.input(Input::LeaderLost);
        harness.input(Input::ShutDown);
        harness.dial_again();
        harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(3) });
        let failed = harness.writes.pop_back().expect("acceptedEpoch");
        harness.input(Input::Written(failed, false));
        harness.input(Input::ShutDown);
        harness.dial_again();
        harness.leader_sends(ToLearner::LeaderInfo { epoch: Epoch(3) })
    };
    assert_eq!(second(Rules::V3_9), ["acceptedEpoch:=3"]);
    assert_eq!(second(with_bug("ZOOKEEPER-2307")), ["ACKEPOCH - 1.2"]); // but the file says 2
}

/// The learner saves its state at NEWLEADER, so proposals sent before it must not already be in the
/// snapshot.
#[test]
fn snapshot_is_taken_before_newleader() {
    let sent = |rules| {
        let mut harness = Harness::broadcasting_with(rules);
        harness.input(Input::Propose(1));
        let info =
            ToLeader::FollowerInfo { sid: Sid(1), accepted_epoch: Epoch(1), version: Zxid::ZERO };
        harness.learner_sends(2, info);
        let ack = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: z(0, 9) };
        let mut sent = harness.learner_sends(2, ack);
        sent.extend(harness.after(SimDuration::from_millis(2), Timer::Handler(Link(2))));
        sent.extend(harness.learner_sends(1, ToLeader::Ack { zxid: z(2, 1) }));
        sent.extend(harness.complete_write()); // committed
        sent.extend(harness.after(SimDuration::from_millis(2), Timer::Handler(Link(2))));
        sent.retain(|effect| effect.starts_with("2<"));
        sent
    };
    let correct = ["2<SNAP 2.0", "2<PROPOSAL 2.1", "2<NEWLEADER 2", "2<COMMIT 2.1"];
    assert_eq!(sent(Rules::V3_9), correct);
    let early = ["2<SNAP 2.1", "2<PROPOSAL 2.1", "2<NEWLEADER 2", "2<COMMIT 2.1"];
    assert_eq!(sent(with_bug("ZOOKEEPER-3104")), early);
}

#[test]
fn snapshot_contains_its_own_zxid() {
    let holds = |rules| {
        let settings = Settings { snap_count: 0, ..Settings::sample(1, 1) };
        let mut peer: Peer<RecordingMachine> = Peer::recover(settings, rules, &Disk::default());
        let (mut disk, mut found) = (Disk::default(), Vec::new());
        let mut inputs = std::collections::VecDeque::from([Input::ShutDown]);
        let mut out = Outbox::default();
        peer.start(&mut out);
        for txn in 1..=200 {
            let effects = std::mem::take(&mut out).effects;
            let written = tickets(&effects).into_iter().map(|ticket| Input::Written(ticket, true));
            inputs.extend(written);
            for effect in effects {
                if let Effect::Notify { notification, .. } = effect {
                    inputs.push_back(Input::Notification(notification));
                } else if let Effect::WriteSnapshot(zxid, state, _) = effect {
                    let last = state.applied.last().map_or(Zxid::ZERO, |last| last.0);
                    found.push(last == zxid || zxid.counter() == 0);
                } else if let Effect::Append(logged) = effect {
                    disk.log.push(logged);
                } else if let Effect::OpenQuorumPort = effect {
                    inputs.push_back(Input::LeaderLoaded);
                } else if let Effect::StartServer { .. } = effect {
                    inputs.push_back(Input::ServerStarted);
                }
            }
            let idle = match peer.next_zxid() {
                Some(_) => Input::Propose(txn),
                None => Input::Timer { timer: Timer::Poll, delivered: true },
            };
            let input = inputs.pop_front().unwrap_or(idle);
            peer.step(Monotonic::default(), input, &disk, &mut out);
        }
        assert!(!found.is_empty());
        found.into_iter().all(|holds| holds)
    };
    assert!(holds(Rules::V3_9));
    assert!(!holds(with_bug("ZOOKEEPER-3144")));
}

#[test]
fn wiped_server_votes_with_unknown_zxid() {
    let zxid = |rules, wiped| {
        let settings = Settings { autocreate: false, ..Settings::sample(1, 3) };
        let disk = Disk { wiped, ..Disk::default() };
        Peer::<RecordingMachine>::recover(settings, rules, &disk).current_vote().ballot.zxid
    };
    assert_eq!(zxid(Rules::V3_9, false), Zxid::ZERO); // zkServer-initialize.sh was run
    assert_eq!(zxid(Rules::V3_9, true), Zxid::UNKNOWN);
    assert_eq!(zxid(with_bug("ZOOKEEPER-261"), true), Zxid::ZERO);
}

#[test]
fn refuses_log_without_snapshot() {
    let starts = |rules| {
        let disk = Disk {
            log: vec![logged(2, 4)],
            wiped: true,
            accepted_epoch: Some(Epoch(2)),
            current_epoch: Some(Epoch(2)),
            ..Disk::default()
        };
        Peer::<RecordingMachine>::recover(Settings::sample(1, 3), rules, &disk).may_start(&disk)
    };
    assert!(!starts(Rules::V3_9));
    assert!(starts(with_bug("ZOOKEEPER-2325")));
}

#[test]
fn zxid_counter_does_not_overflow_into_epoch() {
    let violates = |rules| {
        let mut steps = (300..900).step_by(50);
        steps.any(|step| {
            let options = options(rules, 1, vec![(step, TestFault::Kill(2))]);
            !World::run(Options { transactions: 60, ..options }).violations.is_empty()
        })
    };
    assert!(!violates(Rules::V3_9));
    assert!(violates(with_bug("ZOOKEEPER-1277")));
}
