//! Counts the shards that no reachable server is serving.
//!
//! Asks the servers and not their master, which learns of a failure only after a timeout.

use hadr_core::engine::id::ProcessId;

use crate::{Access, Condition, Probe, Report, ShardSet, Shortfall, View};

/// The probe of a store whose servers export [`Report::Shards`].
#[derive(Clone, Debug)]
pub struct ShardProbe {
    servers: Vec<ProcessId>,
    access: Access,
    is_forwarding: bool,
}

impl ShardProbe {
    pub const fn new(servers: Vec<ProcessId>, access: Access) -> ShardProbe {
        ShardProbe { servers, access, is_forwarding: false }
    }

    /// For a store in which any server forwards a request to the one that has the shard.
    #[must_use]
    pub fn forwarding(self) -> ShardProbe {
        ShardProbe { is_forwarding: true, ..self }
    }

    fn is_reachable(&self, view: &dyn View, user: ProcessId, server: ProcessId) -> bool {
        let forwards = |via: &ProcessId| view.reaches(user, *via) && view.reaches(*via, server);
        view.reaches(user, server) || self.is_forwarding && self.servers.iter().any(forwards)
    }
}

#[derive(Default)]
struct Bitmap(Vec<u64>);

impl Bitmap {
    fn add(&mut self, shards: &ShardSet) {
        for &(index, word) in &shards.0 {
            self.0.resize(self.0.len().max(index + 1), 0);
            self.0[index] |= word;
        }
    }

    fn missing_of(&self, total: u64) -> u64 {
        total.saturating_sub(self.0.iter().map(|word| u64::from(word.count_ones())).sum())
    }
}

fn is_met(condition: &Condition, server: ProcessId, view: &dyn View) -> bool {
    let reached = condition.peers.iter().filter(|peer| view.reaches(server, ProcessId(**peer)));
    condition.needed <= reached.count()
}

impl Probe for ShardProbe {
    fn servers(&self) -> &[ProcessId] {
        &self.servers
    }

    fn shortfall(&mut self, view: &dyn View, user: ProcessId) -> Option<Shortfall> {
        let [mut served, mut eligible, mut usable] = <[Bitmap; 3]>::default();
        let (mut total, mut is_any_loading) = (0, false);
        for &server in self.servers.iter().filter(|one| self.is_reachable(view, user, **one)) {
            let reports = view.reports(server);
            is_any_loading |= !reports.iter().any(|one| matches!(one, Report::Loaded { .. }));
            for report in reports {
                if let Report::Loaded { shards } = report {
                    total = total.max(shards);
                } else if let Report::Unneeded { access, shards } = &report
                    && *access == self.access
                {
                    [&mut served, &mut eligible, &mut usable]
                        .into_iter()
                        .for_each(|it| it.add(shards));
                }
                let Report::Shards { shards, conditions } = report else { continue };
                for condition in conditions.iter().filter(|one| is_met(one, server, view)) {
                    usable.add(&shards);
                    if condition.access == self.access {
                        eligible.add(&shards);
                        if condition.is_serving {
                            served.add(&shards);
                        }
                    }
                }
            }
        }

        let unavailable = served.missing_of(total);
        // A server that is still loading may turn out to have any shard.
        let stranded = if is_any_loading { 0 } else { eligible.missing_of(total) };
        let under_replicated = stranded.saturating_sub(usable.missing_of(total));
        let shortfall =
            Shortfall { unavailable, stranded, under_replicated, total, is_estimate: false };
        (total == 0 || 0 < unavailable).then_some(shortfall)
    }

    fn clone_box(&self) -> Box<dyn Probe> {
        Box::new(self.clone())
    }
}
