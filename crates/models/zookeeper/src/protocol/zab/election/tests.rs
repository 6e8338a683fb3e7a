//! Tests of one server's election transitions, driven by scripted notifications.

use super::*;
use crate::invariants;
use crate::protocol::zab::bugs::BUGS;
use crate::protocol::zab::verifier::QuorumVerifier;

const MS_200: SimDuration = SimDuration::from_millis(200);

fn ballot(epoch: u32, counter: u32, leader: u32) -> Ballot {
    let epoch = Epoch(epoch);
    Ballot { epoch, zxid: Zxid::of(epoch, counter), leader: Sid(leader) }
}

fn notification_from(from: u32, ballot: Ballot, round: u64, state: PeerState) -> Notification {
    Notification {
        from: Sid(from),
        ballot,
        round: Round(round),
        state,
        config: QuorumVerifier::STATIC,
    }
}

fn looking(from: u32, ballot: Ballot, round: u64) -> Notification {
    notification_from(from, ballot, round, PeerState::Looking)
}

struct Harness(Election);

impl Harness {
    /// Server 1 of three, LOOKING in round 1 with zxid (1, 5), its own vote not yet looped back.
    fn looking() -> Harness {
        Harness::with_rules(Rules::V3_9)
    }

    fn with_rules(rules: Rules) -> Harness {
        let own = ballot(1, 5, 1);
        let mut election = Election::new(&Settings::sample(1, 3), rules, own);
        election.enter(own, &mut Outbox::default());
        Harness(election)
    }

    fn receive(&mut self, n: Notification) -> Vec<Effect> {
        let mut out = Outbox::default();
        self.0.receive(&n, &mut out);
        out.effects
    }

    fn poll_timeout(&mut self, delivered: bool) -> Vec<Effect> {
        let mut out = Outbox::default();
        self.0.poll_empty(delivered, &mut out);
        out.effects
    }
}

fn sends(effects: &[Effect]) -> Vec<(u32, u32, u64)> {
    let sent = |effect: &Effect| match effect {
        Effect::Send { to, notification } => {
            Some((to.0, notification.ballot.leader.0, notification.round.0))
        }
        Effect::ConnectAll | Effect::ArmPoll(_) | Effect::Elected(_) => None,
    };
    effects.iter().filter_map(sent).collect()
}

fn elected(effects: &[Effect]) -> Option<u32> {
    effects.iter().find_map(|effect| match effect {
        Effect::Elected(vote) => Some(vote.ballot.leader.0),
        Effect::Send { .. } | Effect::ConnectAll | Effect::ArmPoll(_) => None,
    })
}

fn with_bug(bug: &str) -> Rules {
    let mut rules = Rules::V3_9;
    let bug = BUGS.iter().find(|known| known.name == bug).expect("the bug is registered");
    (bug.inject)(&mut rules);
    rules
}

#[test]
fn new_round_broadcasts_self_vote() {
    let own = ballot(1, 5, 1);
    let mut election = Election::new(&Settings::sample(1, 3), Rules::V3_8_4, own);
    let mut out = Outbox::default();
    election.enter(own, &mut out);
    assert_eq!(sends(&out.effects), [(1, 1, 1), (2, 1, 1), (3, 1, 1)]);
    assert_eq!(out.effects.last(), Some(&Effect::ArmPoll(MS_200)));
}

#[test]
fn poll_timeout_resends_and_backs_off() {
    let mut harness = Harness::looking();
    let effects = harness.poll_timeout(true);
    assert_eq!(sends(&effects).len(), 3);
    assert_eq!(effects.last(), Some(&Effect::ArmPoll(MS_200.times(2))));
    let effects = harness.poll_timeout(false);
    assert_eq!(effects, [Effect::ConnectAll, Effect::ArmPoll(MS_200.times(4))]);
    // Sends at 0.2, 0.6, 1.4, 3.0, 6.2, 12.6 ... seconds; the step is capped.
    for _ in 0..12 {
        harness.poll_timeout(true);
    }
    let cap = SimDuration::from_millis(60_000);
    assert_eq!(harness.poll_timeout(true).last(), Some(&Effect::ArmPoll(cap)));
}

#[test]
fn notification_restarts_poll_and_keeps_backoff() {
    let mut harness = Harness::looking();
    harness.poll_timeout(true);
    assert_eq!(harness.receive(looking(1, ballot(1, 5, 1), 1)), [Effect::ArmPoll(MS_200.times(2))]);
}

#[test]
fn adopts_better_vote_and_reaches_quorum() {
    let mut harness = Harness::looking();
    let effects = harness.receive(looking(3, ballot(1, 5, 3), 1));
    assert_eq!(sends(&effects), [(1, 3, 1), (2, 3, 1), (3, 3, 1)]);
    assert_eq!(effects.last(), Some(&Effect::ArmPoll(MS_200))); // own vote not yet looped back
    let effects = harness.receive(looking(1, ballot(1, 5, 3), 1));
    assert_eq!(effects, [Effect::ArmPoll(FINALIZE_WAIT)]);
    assert_eq!(elected(&harness.poll_timeout(true)), Some(3));
    assert_eq!(harness.0.state(), PeerState::Following);
}

#[test]
fn upstream_does_not_reply_to_worse_vote() {
    let mut harness = Harness::with_rules(Rules::V3_8_4);
    let effects = harness.receive(looking(2, ballot(1, 4, 2), 1));
    assert_eq!(effects, [Effect::ArmPoll(MS_200)]);
}

/// Server 2 was still FOLLOWING when server 1's vote arrived, so it dropped that vote.
#[test]
fn patched_rules_reply_only_to_worse_vote() {
    let mut harness = Harness::looking();
    assert_eq!(sends(&harness.receive(looking(2, ballot(1, 4, 2), 1))), [(2, 1, 1)]);
    // An equal vote gets no reply, or two servers would reply to each other forever.
    assert_eq!(sends(&harness.receive(looking(2, ballot(1, 5, 1), 1))), []);
    // Neither does the server's own initial vote when it loops back late.
    harness.receive(looking(3, ballot(1, 5, 3), 1));
    assert_eq!(sends(&harness.receive(looking(1, ballot(1, 5, 1), 1))), []);
}

#[test]
fn later_round_resets_tally_and_proposal() {
    let mut harness = Harness::looking();
    harness.receive(looking(3, ballot(1, 5, 3), 1)); // proposal is 3
    let effects = harness.receive(looking(2, ballot(1, 4, 2), 7));
    // votes for itself again
    assert_eq!(sends(&effects), [(1, 1, 7), (2, 1, 7), (3, 1, 7)]);
}

#[test]
fn stale_round_is_answered_but_not_tallied() {
    let mut harness = Harness::looking();
    harness.receive(looking(3, ballot(1, 5, 3), 4));
    let effects = harness.receive(looking(2, ballot(9, 9, 2), 2));
    assert_eq!(sends(&effects), [(2, 3, 4)]);
    assert_eq!(effects.last(), Some(&Effect::ArmPoll(MS_200)));
}

#[test]
fn finalize_wait_restarts_unless_vote_is_better() {
    let mut harness = Harness::looking();
    harness.receive(looking(2, ballot(1, 5, 2), 1));
    harness.receive(looking(1, ballot(1, 5, 2), 1)); // quorum for 2
    // A follower's reply is also dropped during the final wait.
    let answer = notification_from(3, ballot(1, 5, 2), 1, PeerState::Following);
    assert_eq!(harness.receive(answer), [Effect::ArmPoll(FINALIZE_WAIT)]);
    let effects = harness.receive(looking(3, ballot(1, 5, 3), 1));
    assert_eq!(sends(&effects).len(), 3); // back in the poll, adopted
    assert_eq!(harness.receive(looking(1, ballot(1, 5, 3), 1)), [Effect::ArmPoll(FINALIZE_WAIT)]);
}

#[test]
fn stale_better_vote_aborts_finalize_wait() {
    let mut harness = Harness::looking();
    harness.receive(looking(2, ballot(1, 5, 2), 3));
    harness.receive(looking(1, ballot(1, 5, 2), 3));
    let effects = harness.receive(looking(3, ballot(1, 9, 3), 2));
    assert_eq!(sends(&effects), [(3, 2, 3)]);
    // The quorum is checked again only when another vote of this round is tallied.
    assert_eq!(effects.last(), Some(&Effect::ArmPoll(MS_200)));
    assert_eq!(elected(&harness.poll_timeout(true)), None);
    assert_eq!(harness.receive(looking(2, ballot(1, 5, 2), 3)), [Effect::ArmPoll(FINALIZE_WAIT)]);
}

#[test]
fn joiner_needs_quorum_including_leader() {
    let mut harness = Harness::looking();
    let of_2 = ballot(4, 0, 2);
    assert_eq!(
        elected(&harness.receive(notification_from(3, of_2, 9, PeerState::Following))),
        None
    );
    assert_eq!(
        elected(&harness.receive(notification_from(2, of_2, 9, PeerState::Leading))),
        Some(2)
    );
    assert_eq!(harness.0.round(), Round(9));
}

#[test]
fn settled_votes_must_match_in_epoch() {
    let mut harness = Harness::looking();
    // Not yet synced.
    harness.receive(notification_from(3, ballot(3, 7, 2), 9, PeerState::Following));
    let effects = harness.receive(notification_from(2, ballot(4, 0, 2), 9, PeerState::Leading));
    assert_eq!(elected(&effects), None);
}

#[test]
fn same_round_votes_match_by_leader() {
    let mut harness = Harness::looking();
    harness.receive(notification_from(3, ballot(3, 7, 2), 1, PeerState::Following));
    let effects = harness.receive(notification_from(2, ballot(4, 0, 2), 1, PeerState::Leading));
    assert_eq!(elected(&effects), Some(2));
}

#[test]
fn follower_replies_with_current_vote() {
    let mut harness = Harness::looking();
    harness.receive(looking(3, ballot(1, 5, 3), 1));
    harness.receive(looking(1, ballot(1, 5, 3), 1));
    harness.poll_timeout(true);
    let effects = harness.receive(looking(2, ballot(8, 8, 2), 5));
    assert_eq!(sends(&effects), [(2, 3, 1)]); // still names the old leader
    harness.0.update_vote(Epoch(2));
    let effects = harness.receive(looking(2, ballot(8, 8, 2), 5));
    let Some(Effect::Send { notification, .. }) = effects.first() else { panic!("no answer") };
    assert_eq!(notification.ballot.epoch, Epoch(2));
    assert_eq!(notification.state, PeerState::Following);
    // Notifications from settled peers are ignored.
    assert_eq!(harness.receive(notification_from(2, ballot(1, 5, 2), 5, PeerState::Leading)), []);
}

/// A leader restarted quickly, and its followers still name it with the round that elected it.
#[test]
fn restarted_leader_ignores_stale_followers() {
    let leads = |rules| {
        let mut harness = Harness::with_rules(rules);
        harness.receive(notification_from(2, ballot(4, 0, 1), 9, PeerState::Following));
        let mut out = Outbox::default();
        harness
            .0
            .receive(&notification_from(3, ballot(4, 0, 1), 9, PeerState::Following), &mut out);
        (elected(&out.effects), out.broken)
    };
    assert_eq!(leads(Rules::V3_9), (None, vec![]));
    let buggy = (Some(1), vec![invariants::ZAB_LEADS_IN_ITS_ROUND]);
    assert_eq!(leads(with_bug("ZOOKEEPER-1514")), buggy);
}

/// Server 2 was elected with the previous epoch. Server 3 joined later with the new one.
#[test]
fn late_joiner_finds_leader_despite_differing_votes() {
    let reported_vote = |rules, joined: Ballot| {
        let mut follower = Harness::with_rules(rules).0;
        follower.done(joined, &mut Outbox::default());
        follower.update_vote(Epoch(4));
        follower.current_vote()
    };
    let finds = |rules| {
        let (leader, later) =
            (reported_vote(rules, ballot(3, 7, 2)), reported_vote(rules, ballot(4, 0, 2)));
        let mut harness = Harness::with_rules(rules);
        harness.receive(notification_from(3, later.ballot, 9, PeerState::Following));
        elected(&harness.receive(notification_from(2, leader.ballot, 8, PeerState::Leading)))
    };
    assert_eq!(finds(Rules::V3_9), Some(2));
    assert_eq!(finds(with_bug("ZOOKEEPER-1732")), None);
    assert_eq!(finds(with_bug("ZOOKEEPER-1805")), None);
}

/// With `db.autocreate=false`, a server that lost its data neither votes nor is counted.
#[test]
fn server_without_data_does_not_count_for_quorum() {
    let lost = Ballot { zxid: Zxid::UNKNOWN, ..ballot(0, 0, 3) };
    let mut harness = Harness::looking();
    assert_eq!(sends(&harness.receive(looking(3, lost, 1))), []);
    harness.receive(looking(1, ballot(1, 5, 1), 1));
    assert_eq!(elected(&harness.poll_timeout(true)), None); // one of three
    let own = Ballot { leader: Sid(1), ..lost };
    harness.0.enter(own, &mut Outbox::default());
    assert_eq!(sends(&harness.receive(looking(2, ballot(1, 5, 2), 2))), []);
    // It can still join an established leader.
    harness.receive(notification_from(3, ballot(4, 0, 2), 9, PeerState::Following));
    assert_eq!(
        elected(&harness.receive(notification_from(2, ballot(4, 0, 2), 9, PeerState::Leading))),
        Some(2)
    );
}

fn one_of_two(oracle: Option<bool>) -> Harness {
    let oracle = oracle.map(|grants| Oracle::new(grants, 2));
    let (settings, own) = (Settings { oracle, ..Settings::sample(1, 2) }, ballot(1, 5, 1));
    let mut harness = Harness(Election::new(&settings, Rules::V3_8_4, own));
    harness.0.enter(own, &mut Outbox::default());
    harness.receive(looking(1, own, 1));
    harness
}

#[test]
fn oracle_decides_two_node_election() {
    let answers = [None, Some(false), Some(true)];
    assert_eq!(
        answers.map(|oracle| elected(&one_of_two(oracle).poll_timeout(false))),
        [None, None, Some(1)]
    );
    let leads = notification_from(2, ballot(2, 0, 2), 7, PeerState::Leading);
    assert_eq!(
        answers.map(|oracle| elected(&one_of_two(oracle).receive(leads))),
        [None, Some(2), Some(2)]
    );
}

#[test]
fn oracle_quorum_survives_stale_better_vote() {
    let mut harness = one_of_two(Some(true));
    harness.receive(looking(2, ballot(1, 9, 2), 0));
    assert_eq!(elected(&harness.poll_timeout(true)), Some(1));
}
