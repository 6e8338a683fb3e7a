//! The operations on shared nodes that locks, elections and queues rely on, and a session's checks
//! of what ZooKeeper guarantees for each.

use hadr_core::collections::OrdMap;
use hadr_core::engine::random::rng::below;
use hadr_core::protocol::action_check::{Checked, require};

use crate::api::{ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodePath};
use crate::invariants;

/// An operation of `zk-shared`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recipe {
    /// A plain read, update, creation or deletion.
    Any,
    /// A read that sets a watch.
    Watch,
    /// An update that names the version that the session last saw.
    Conditional,
    /// The creation of an ephemeral sequential node.
    Sequential,
    /// A `multi` whose second part fails, so that its update must have no effect.
    FailingMulti,
}

/// The names in a workload's `mix`, in the order of `RECIPES`.
pub(crate) const OPERATIONS: [&str; 5] = ["any", "watch", "conditional", "sequential", "multi"];
const RECIPES: [Recipe; 5] =
    [Recipe::Any, Recipe::Watch, Recipe::Conditional, Recipe::Sequential, Recipe::FailingMulti];

/// The weight of each recipe.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Mix([u64; 5]);

impl Mix {
    pub(crate) fn of(weights: &[(String, u32)]) -> Mix {
        let weight = |operation| weights.iter().find(|(name, _)| name == operation);
        Mix(OPERATIONS.map(|operation| weight(operation).map_or(0, |found| found.1.into())))
    }

    pub(super) fn pick(self, random: u64) -> Recipe {
        let mut roll = below(random, self.0.iter().sum::<u64>().max(1));
        for (recipe, weight) in RECIPES.into_iter().zip(self.0) {
            match roll.checked_sub(weight) {
                Some(rest) => roll = rest,
                None => return recipe,
            }
        }
        Recipe::Any
    }
}

/// What one session has seen of the shared nodes. Responses and events arrive in order.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionChecks {
    /// The `mzxid` of each node whose watch has not fired.
    watched: OrdMap<ZnodePath, u64>,
    versions: OrdMap<ZnodePath, u32>,
    /// The numbers have ten digits, so names sort like them.
    last_sequential: Option<ZnodePath>,
}

impl SessionChecks {
    pub(super) fn version_of(&self, path: &ZnodePath) -> u32 {
        self.versions.get(path).copied().unwrap_or(0)
    }

    pub(super) fn on_watch_event(&mut self, path: &ZnodePath) {
        self.watched.remove(path);
    }

    /// Watches end with their session, but survive a change of server.
    pub(super) fn on_expired(&mut self) {
        self.watched.clear();
    }

    pub(super) fn on_response(&mut self, request: &ZkRequest, result: &ZkResult) -> Checked {
        if let Ok(ZkAnswer::Data(_, stat) | ZkAnswer::Stat(stat)) = result
            && let ZkRequest::GetData { path, .. } | ZkRequest::SetData { path, .. } = request
        {
            self.versions.insert(path.clone(), stat.version);
        }
        match (request, result) {
            (ZkRequest::GetData { path, watch }, Ok(ZkAnswer::Data(_, stat))) => {
                let watched = self.watched.get(path).copied();
                if *watch {
                    self.watched.insert(path.clone(), stat.mzxid);
                }
                require(
                    invariants::ZK_WATCH_PRECEDES_DATA,
                    watched.is_none_or(|mzxid| mzxid == stat.mzxid),
                )
            }
            (ZkRequest::GetData { path, .. }, Err(ZkError::NoNode)) => {
                require(invariants::ZK_WATCH_PRECEDES_DATA, !self.watched.contains_key(path))
            }
            (ZkRequest::SetData { version: Some(expected), .. }, Ok(ZkAnswer::Stat(stat))) => {
                require(invariants::ZK_UPDATE_MATCHES_VERSION, stat.version == expected + 1)
            }
            (ZkRequest::Create { mode, .. }, Ok(ZkAnswer::Created(name))) if mode.sequential => {
                let last = self.last_sequential.replace(name.clone());
                require(invariants::ZK_SEQUENCE_INCREASES, last.is_none_or(|last| last < *name))
            }
            (_, _) => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{ZnodeData, ZnodeMode, ZnodeStat};

    #[test]
    fn watched_node_may_change_only_after_its_event() {
        let (path, mut checks) = (ZnodePath::from("/a"), SessionChecks::default());
        let read = ZkRequest::GetData { path: path.clone(), watch: true };
        let data =
            |mzxid| Ok(ZkAnswer::Data(ZnodeData::default(), ZnodeStat { mzxid, ..<_>::default() }));
        assert_eq!(checks.on_response(&read, &data(5)), Ok(()));
        assert_eq!(checks.on_response(&read, &data(5)), Ok(()));
        assert_eq!(
            checks.clone().on_response(&read, &data(6)),
            Err(invariants::ZK_WATCH_PRECEDES_DATA)
        );
        assert_eq!(
            checks.on_response(&read, &Err(ZkError::NoNode)),
            Err(invariants::ZK_WATCH_PRECEDES_DATA)
        );
        checks.on_watch_event(&path);
        assert_eq!(checks.on_response(&read, &data(6)), Ok(()));
    }

    #[test]
    fn versions_match_and_sequence_numbers_increase() {
        let (path, data) = (ZnodePath::from("/a"), ZnodeData::default());
        let mut checks = SessionChecks::default();
        let update = ZkRequest::SetData { path: path.clone(), data, version: Some(3) };
        let results = [4, 6].map(|version| {
            let stat = ZnodeStat { version, ..ZnodeStat::default() };
            checks.on_response(&update, &Ok(ZkAnswer::Stat(stat)))
        });
        assert_eq!(results, [Ok(()), Err(invariants::ZK_UPDATE_MATCHES_VERSION)]);

        let mode = ZnodeMode { ephemeral: true, sequential: true };
        let create = ZkRequest::Create { path, data, mode };
        let results = ["/a03", "/a10", "/a10"]
            .map(|name| checks.on_response(&create, &Ok(ZkAnswer::Created(name.into()))));
        assert_eq!(results, [Ok(()), Ok(()), Err(invariants::ZK_SEQUENCE_INCREASES)]);
    }
}
