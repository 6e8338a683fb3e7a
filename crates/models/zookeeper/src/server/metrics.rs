//! The values of ZooKeeper's `mntr` command, as the common Prometheus exporters publish them.

use hadr_core::engine::meters::MeterKey;
use hadr_core::engine::metrics::{LabelValue, Metric, Scrape};

use super::ZooKeeperServer;
use super::roles::Serving;

pub(super) const ELECTIONS: MeterKey = ("elections", 0);
pub(super) const SERVING_SINCE: MeterKey = ("serving since", 0);

const fn gauge(name: &'static str, help: &'static str) -> Metric {
    Metric::gauge("", name, help)
}

impl ZooKeeperServer {
    pub(super) fn scrape(&self, scrape: &mut Scrape) {
        // Without a quorum, `mntr` only answers that the server is not serving requests.
        let database = self.database().filter(|_| !matches!(self.serving, Serving::Stopped));
        scrape.add(gauge("zk_up", "1 if the server is serving requests"), database.is_some());
        let Some(database) = database else { return };
        let is_leader = matches!(self.serving, Serving::AsLeader(_));
        let (meters, tree, clients) = (scrape.meters(), database.tree(), &self.clients);
        let state = if is_leader { "leader" } else { "follower" };
        let state = ("state", LabelValue::Text(state.to_string()));
        scrape.add_labelled(gauge("zk_server_state", "1 for the current state"), state, 1);
        let samples = [
            (gauge("zk_server_leader", "1 on the leader").plotted(), is_leader.into()),
            (
                gauge("zk_uptime", "Time since it began to serve, in ms"),
                meters.monotonic_ms().saturating_sub(meters.get(SERVING_SINCE)),
            ),
            (
                gauge("zk_num_alive_connections", "Client connections").plotted(),
                clients.conns.len() as u64,
            ),
            (gauge("zk_outstanding_requests", "Queued requests"), clients.commit.len() as u64),
            (gauge("zk_znode_count", "Znodes"), tree.node_count()),
            (gauge("zk_ephemerals_count", "Ephemeral znodes"), tree.owned().count() as u64),
            (gauge("zk_watch_count", "Watches on this server"), clients.watches.count() as u64),
            (gauge("zk_global_sessions", "Open sessions"), tree.sessions().count() as u64),
            (
                gauge("zk_approximate_data_size", "The size of the tree in bytes"),
                tree.bytes() + self.large_tree.bytes,
            ),
            (Metric::counter("", "zk_looking_count", "Elections entered"), meters.get(ELECTIONS)),
        ];
        scrape.add_all(None, &samples);
        if let Some(leader) = self.peer.as_ref().and_then(|peer| peer.leader()) {
            let (connected, synced) = leader.learner_counts();
            let syncs: usize = clients.syncs.values().map(Vec::len).sum();
            scrape.add(gauge("zk_learners", "Connected followers"), connected);
            scrape.add(gauge("zk_followers", "The name of zk_learners before 3.6"), connected);
            scrape.add(gauge("zk_synced_followers", "Followers in sync").plotted(), synced);
            scrape.add(gauge("zk_pending_syncs", "Waiting sync() calls"), syncs);
        }
    }
}
