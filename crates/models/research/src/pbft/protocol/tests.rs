//! Replicas on a network that delivers at once, or not at all.

use super::*;
use crate::journal::edit_log::Op;
use crate::journal::edit_log::tests::request;
use crate::pbft::messages::StableCheckpoint;

struct Cluster {
    replicas: Vec<Replica>,
    disks: Vec<Vec<Entry>>,
}

impl Cluster {
    fn new(size: usize, rules: Rules) -> Cluster {
        let replicas = (0..size).map(|me| Replica::new(me, Group(size), 4, rules)).collect();
        Cluster { replicas, disks: vec![Vec::new(); size] }
    }

    fn submit(&mut self, epoch: u64) {
        self.replicas[0].on_request(request(epoch, epoch, Op::NewEpoch));
    }

    /// Returns the number of messages that were delivered.
    fn settle(&mut self, reaches: impl Fn(usize, &Message) -> bool) -> usize {
        let mut delivered = 0;
        while let Some(from) = self.replicas.iter().position(|it| !it.effects.is_empty()) {
            let effect = self.replicas[from].effects.remove(0);
            if let Effect::Log(entry) = effect {
                self.disks[from].push(entry);
            } else if let Effect::RewriteLog(entries) = effect {
                self.disks[from] = entries;
            } else if let Effect::Send(to, message) = effect {
                let peers = match to {
                    To::Peers => 0..self.replicas.len(),
                    To::Replica(peer) => peer..peer + 1,
                    To::Client(_) => continue,
                };
                for peer in peers.filter(|peer| *peer != from && reaches(*peer, &message)) {
                    self.replicas[peer].on_message(from, message.clone());
                    delivered += 1;
                }
            }
        }
        delivered
    }

    fn executed(&self) -> Vec<u64> {
        self.replicas.iter().map(|replica| replica.executed).collect()
    }
}

#[test]
fn message_count_matches_closed_form() {
    for size in [4, 5, 7, 10] {
        let mut cluster = Cluster::new(size, Rules::CORRECT);
        cluster.submit(1);
        assert_eq!(cluster.settle(|_, _| true), 2 * size * (size - 1));
        assert_eq!(cluster.executed(), vec![1; size]);
    }
}

#[test]
fn request_executed_by_one_replica_survives_restarts_and_view_change() {
    let mut broken = Rules::CORRECT;
    (crate::pbft::bugs::BUGS[1].inject)(&mut broken);
    for (rules, expected) in [(Rules::CORRECT, [1; 4]), (broken, [1, 0, 0, 0])] {
        let mut cluster = Cluster::new(4, rules);
        cluster.submit(1);
        cluster.settle(|to, message| to == 0 || !matches!(message, Message::Commit(_)));
        for me in 1..4 {
            cluster.replicas[me] = Replica::new(me, Group(4), 4, rules);
            cluster.replicas[me].recover(cluster.disks[me].clone());
            cluster.replicas[me].on_timeout();
        }
        cluster.settle(|to, _| to != 0);
        assert_eq!(cluster.executed(), expected);
    }
}

#[test]
fn lagging_replica_accepts_only_proven_state() {
    let mut cluster = Cluster::new(4, Rules::CORRECT);
    for epoch in 1..=10 {
        cluster.submit(epoch);
        cluster.settle(|to, _| to != 3);
    }
    assert_eq!(cluster.replicas[0].durable.committed.len(), 2);
    let (proof, state) = (cluster.replicas[0].durable.stable.clone(), Arc::<EditLog>::default());
    let unsigned = StableCheckpoint { sequence: 8, digest: state.digest(), signers: [0].into() };
    for proof in [proof, unsigned] {
        cluster.replicas[3].on_state(0, proof, Arc::clone(&state));
    }
    assert_eq!(cluster.executed(), [10, 10, 10, 0]);
    cluster.replicas[3].on_tick();
    cluster.settle(|_, _| true);
    assert_eq!(cluster.replicas[3].state.digest(), cluster.replicas[0].state.digest());
}
