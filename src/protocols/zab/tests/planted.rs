//! Planted: bugs that need a story of their own, beside the same story as it should go.
//!
//! Here: one peer or one volume, by hand.
//! Never here: what any few blows show (`ablations`).
//! Modelled on: ZooKeeper's issues and the tests that came with their fixes.

use super::super::bugs::BUGS;
use super::super::interface::{Effect, Input, Timer, ToLeader, ToLearner};
use super::super::peer::Peer;
use super::super::rules::Rules;
use super::super::types::{Epoch, Link, Settings, Sid, Zxid};
use super::super::verifier::QuorumVerifier;
use super::disk::{Counted, Disk};
use super::rows::{Stage, logged, z};
use super::words::tickets;
use super::world::{Blow, World};
use super::{Options, options};
use crate::engine::time::{Monotonic, SimDuration};
use crate::protocols::Outbox;

/// 3.9 with a bug.
fn with(name: &str) -> Rules {
    let mut rules = Rules::V3_9;
    let bug = BUGS.iter().find(|bug| bug.name == name).expect("it is there");
    (bug.plant)(&mut rules);
    rules
}

const NEW_LEADER: ToLearner<Counted> =
    ToLearner::NewLeader { epoch: Epoch(2), config: QuorumVerifier::STATIC };

#[test]
fn a_commit_finds_the_proposal_that_came_before_newleader() {
    let leaves = |rules| {
        let mut stage = Stage::syncing_by(rules);
        stage.leader_says(ToLearner::Diff { zxid: z(1, 2) });
        stage.leader_says(ToLearner::Proposal(logged(1, 3)));
        stage.leader_says(NEW_LEADER);
        while !stage.writes.is_empty() {
            stage.durable();
        }
        let said = stage.leader_says(ToLearner::Commit { zxid: z(1, 3) });
        said.iter().any(|word| word.starts_with("leave"))
    };
    assert!(!leaves(Rules::V3_9));
    assert!(leaves(Rules::V3_8_4)); // ZOOKEEPER-4394
}

#[test]
fn what_was_applied_after_a_cut_goes_with_the_sync_that_breaks_off() {
    let votes_with = |rules| {
        let mut stage = Stage::syncing_by(rules);
        stage.leader_says(ToLearner::Trunc { zxid: z(1, 1) });
        stage.disk.truncate(z(1, 1));
        stage.leader_says(ToLearner::Proposal(logged(2, 1)));
        stage.leader_says(ToLearner::Commit { zxid: z(2, 1) });
        stage.hears(Input::LeaderLost);
        stage.hears(Input::ShutDown);
        stage.peer.database().last_processed()
    };
    assert_eq!(votes_with(Rules::V3_9), z(1, 1));
    assert_eq!(votes_with(with("ZOOKEEPER-5094")), z(2, 1)); // no disk has it
}

#[test]
fn a_learner_that_cannot_cut_its_log_says_no_more() {
    let mut stage = Stage::syncing_by(Rules::V3_9);
    stage.disk.full = true;
    let said = stage.leader_says(ToLearner::Trunc { zxid: z(1, 1) });
    assert_eq!(said, ["exit: Not able to truncate the log"]);

    let mut stage = Stage::syncing_by(with("ZOOKEEPER-3701"));
    stage.disk.full = true;
    stage.leader_says(ToLearner::Trunc { zxid: z(1, 1) });
    stage.disk.full = false;
    stage.hears(Input::ShutDown);
    stage.follow_again();
    stage.leader_says(ToLearner::Snap { zxid: z(2, 3), state: Counted::default() });
    assert_eq!(stage.leader_says(NEW_LEADER), ["currentEpoch:=2"]); // and no snapshot
}

#[test]
fn a_promise_that_did_not_reach_the_disk_is_made_again() {
    let second = |rules| {
        let mut stage = Stage::syncing_by(rules);
        stage.hears(Input::LeaderLost);
        stage.hears(Input::ShutDown);
        stage.dial_again();
        stage.leader_says(ToLearner::LeaderInfo { epoch: Epoch(3) });
        let failed = stage.writes.pop_back().expect("acceptedEpoch");
        stage.hears(Input::Written(failed, false));
        stage.hears(Input::ShutDown);
        stage.dial_again();
        stage.leader_says(ToLearner::LeaderInfo { epoch: Epoch(3) })
    };
    assert_eq!(second(Rules::V3_9), ["acceptedEpoch:=3"]);
    assert_eq!(second(with("ZOOKEEPER-2307")), ["ACKEPOCH - 1.2"]); // but the file says 2
}

/// The learner saves what it has at NEWLEADER: what is sent before must not lie behind the state.
#[test]
fn a_state_is_read_before_newleader_ends_it() {
    let sent = |rules| {
        let mut stage = Stage::broadcasting_by(rules);
        stage.hears(Input::Propose(1));
        let info =
            ToLeader::FollowerInfo { sid: Sid(1), accepted_epoch: Epoch(1), version: Zxid::ZERO };
        stage.learner_says(2, info);
        let ack = ToLeader::AckEpoch { current_epoch: Some(Epoch(1)), last_zxid: z(0, 9) };
        let mut sent = stage.learner_says(2, ack);
        sent.extend(stage.after(SimDuration::from_millis(2), Timer::Handler(Link(2))));
        sent.extend(stage.learner_says(1, ToLeader::Ack { zxid: z(2, 1) }));
        sent.extend(stage.durable()); // committed
        sent.extend(stage.after(SimDuration::from_millis(2), Timer::Handler(Link(2))));
        sent.retain(|word| word.starts_with("2<"));
        sent
    };
    let honest = ["2<SNAP 2.0", "2<PROPOSAL 2.1", "2<NEWLEADER 2", "2<COMMIT 2.1"];
    assert_eq!(sent(Rules::V3_9), honest);
    let early = ["2<SNAP 2.1", "2<PROPOSAL 2.1", "2<NEWLEADER 2", "2<COMMIT 2.1"];
    assert_eq!(sent(with("ZOOKEEPER-3104")), early);
}

#[test]
fn a_snapshot_holds_the_transaction_that_it_is_named_after() {
    let holds = |rules| {
        let settings = Settings { snap_count: 0, ..Settings::sample(1, 1) };
        let mut peer: Peer<Counted> = Peer::recover(settings, rules, &Disk::default());
        let (mut disk, mut found) = (Disk::default(), Vec::new());
        let mut inputs = std::collections::VecDeque::from([Input::ShutDown]);
        let mut out = Outbox::default();
        peer.start(&mut out);
        for txn in 1..=200 {
            let asked = std::mem::take(&mut out).effects;
            let written = tickets(&asked).into_iter().map(|ticket| Input::Written(ticket, true));
            inputs.extend(written);
            for effect in asked {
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
    assert!(!holds(with("ZOOKEEPER-3144")));
}

#[test]
fn a_server_that_lost_its_files_does_not_begin_anew() {
    let zxid = |rules, wiped| {
        let settings = Settings { autocreate: false, ..Settings::sample(1, 3) };
        let disk = Disk { wiped, ..Disk::default() };
        Peer::<Counted>::recover(settings, rules, &disk).current_vote().ballot.zxid
    };
    assert_eq!(zxid(Rules::V3_9, false), Zxid::ZERO); // zkServer-initialize.sh was run
    assert_eq!(zxid(Rules::V3_9, true), Zxid::UNKNOWN);
    assert_eq!(zxid(with("ZOOKEEPER-261"), true), Zxid::ZERO);
}

#[test]
fn a_log_without_a_snapshot_is_no_history() {
    let starts = |rules| {
        let disk = Disk {
            log: vec![logged(2, 4)],
            wiped: true,
            accepted_epoch: Some(Epoch(2)),
            current_epoch: Some(Epoch(2)),
            ..Disk::default()
        };
        Peer::<Counted>::recover(Settings::sample(1, 3), rules, &disk).may_start(&disk)
    };
    assert!(!starts(Rules::V3_9));
    assert!(starts(with("ZOOKEEPER-2325")));
}

#[test]
fn a_counter_does_not_run_into_the_next_epoch() {
    let goes_wrong = |rules| {
        let mut steps = (300..900).step_by(50);
        steps.any(|step| {
            let options = options(rules, 1, vec![(step, Blow::Kill(2))]);
            !World::run(Options { transactions: 60, ..options }).wrongs.is_empty()
        })
    };
    assert!(!goes_wrong(Rules::V3_9));
    assert!(goes_wrong(with("ZOOKEEPER-1277")));
}
