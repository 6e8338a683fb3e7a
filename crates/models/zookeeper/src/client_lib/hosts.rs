//! The order in which a client tries servers: ZooKeeper 3.8.4 `client/StaticHostProvider.java`.
//! Rebalancing by `updateServerList` is not modelled.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Port;
use hadr_core::engine::random::rng::below;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct HostProvider {
    servers: Vec<(ProcessId, Port)>,
    current: Option<usize>,
    /// The last server with which a session was set up; before that, the first of the list.
    last: Option<usize>,
}

impl HostProvider {
    /// Shuffles the servers (Fisher-Yates). `word` supplies a random word for each index above 0.
    pub(super) fn shuffled(
        mut servers: Vec<(ProcessId, Port)>,
        mut word: impl FnMut(u64) -> u64,
    ) -> HostProvider {
        assert!(!servers.is_empty(), "a client knows at least one server");
        for index in (1..servers.len()).rev() {
            let other = below(word(index as u64), index as u64 + 1);
            servers.swap(index, usize::try_from(other).expect("the index fits in usize"));
        }
        HostProvider { servers, current: None, last: None }
    }

    /// The number of servers, by which the connect timeout is divided.
    pub(super) fn count(&self) -> u64 {
        self.servers.len() as u64
    }

    /// Returns the next server and whether to sleep first. Upstream sleeps on returning to the last
    /// server used, except on the first attempt.
    pub(super) fn next(&mut self) -> ((ProcessId, Port), bool) {
        let index = self.current.map_or(0, |current| (current + 1) % self.servers.len());
        self.current = Some(index);
        let round_over = self.last == Some(index);
        self.last = self.last.or(Some(0));
        (self.servers[index], round_over)
    }

    /// A session was set up with the current server.
    pub(super) fn on_connected(&mut self) {
        self.last = self.current;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn three() -> HostProvider {
        let servers = (1..4).map(|id| (ProcessId(id), Port(2_181))).collect();
        HostProvider::shuffled(servers, |_| u64::MAX) // keeps the original order
    }

    #[test]
    fn retries_lost_server_last_after_pause() {
        let mut hosts = three();
        let mut next = || {
            let ((server, _), pause) = hosts.next();
            (server.0, pause)
        };
        // No pause before the first attempt, then one at each wrap-around.
        let first_rounds = [next(), next(), next(), next()];
        assert_eq!(first_rounds, [(1, false), (2, false), (3, false), (1, true)]);
        assert_eq!(next(), (2, false));
        hosts.on_connected();
        let after_loss: Vec<_> = (0..4).map(|_| hosts.next()).map(|(s, p)| (s.0.0, p)).collect();
        assert_eq!(after_loss, [(3, false), (1, false), (2, true), (3, false)]);
    }

    #[test]
    fn single_server_pauses_before_each_retry() {
        let mut hosts = HostProvider::shuffled(vec![(ProcessId(1), Port(2_181))], |_| 0);
        let pauses: Vec<_> = (0..3).map(|_| hosts.next().1).collect();
        assert_eq!(pauses, [false, true, true]);
    }

    #[test]
    fn host_shuffle_reaches_every_order() {
        let servers: Vec<_> = (1..4).map(|id| (ProcessId(id), Port(1))).collect();
        let words = [u64::MAX, u64::MAX / 2, 0];
        let mut orders = hadr_core::collections::OrdSet::new();
        for second in words {
            for third in words {
                let word = |index| if index == 1 { second } else { third };
                let hosts = HostProvider::shuffled(servers.clone(), word);
                orders.insert(hosts.servers.iter().map(|s| s.0).collect::<Vec<_>>());
            }
        }
        assert_eq!(orders.len(), 6);
    }
}
